/** Tests the index file of a folder of published evidence, and that no name in the index can lead a verifier out of that folder. */

import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { readFileSync } from 'node:fs';
import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { encodeIndex, readIndex, TsaFinder, type IndexedTsa } from '#evidence/published/index-file.js';
import { maxBytesOfPublished } from '#evidence/published/names.js';
import {
  readTimeStampToken,
  readUnitCertificate,
  type TimeStampToken,
  type UnitCertificate,
} from '#evidence/time-stamp-token.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { makeToken, unitCertificate, type TokenOptions } from '../../../support/evidence/token-maker.js';

const newKey = () => generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const shared = newKey();
const other = newKey();
const fingerprint = new Uint8Array(32).fill(7);

const tsa = (name: string, key: KeyObject, serial: number): IndexedTsa => ({
  name,
  device: `d-${name}`,
  certificates: [readUnitCertificate(unitCertificate(key, { serial })) as UnitCertificate],
});

/** The standby has a renewed certificate of the same key. */
const tsas = [tsa('main', shared, 1), tsa('standby', shared, 2), tsa('other', other, 3)];

test('an index is read as it was written', (t) => {
  t.deepEqual(readIndex(encodeIndex({ fingerprint, tsas })), { fingerprint, tsas });
});

test('an index that is cut off, or is a web page, is not read', (t) => {
  t.is(readIndex(encodeIndex({ fingerprint, tsas }).subarray(0, -1)), null);
  t.is(readIndex(Buffer.from('<!DOCTYPE html><h1>Not found</h1>')), null);
});

const unsafeNames = [
  '',
  '..',
  '../a',
  'a/b',
  'a\\b',
  '//host',
  'c:',
  'a?b',
  'a#b',
  '%2e%2e',
  'a\n',
  'a'.repeat(65),
];

test('no name of an index leads out of the folder', (t) => {
  for (const name of unsafeNames) {
    for (const field of ['name', 'device'])
      t.is(
        readIndex(encodeIndex({ fingerprint, tsas: [{ ...tsa('a', other, 1), [field]: name }] })),
        null,
        name,
      );
    t.is(maxBytesOfPublished(`${name}.evidence`), null, name);
    t.is(maxBytesOfPublished(`${name}.2027-01-08T14.tokens`), null, name);
  }
  for (const name of ['genesis', 'evidence.index', 'tsa-1.jp.evidence', 'd-0a.2027-01-08T14.tokens'])
    t.not(maxBytesOfPublished(name), null, name);
});

const lookUps: Record<string, [key: KeyObject, options: TokenOptions, found: string[]]> = {
  'carries its certificate': [other, { certificate: { serial: 3 } }, ['other']],
  'only names its certificate': [other, { certificate: { serial: 3 }, withoutCertificate: true }, ['other']],
  'is of a shared unit': [
    shared,
    { certificate: { serial: 1 }, withoutCertificate: true },
    ['main', 'standby'],
  ],
  'carries an unlisted certificate of a listed key': [other, { certificate: { serial: 9 } }, ['other']],
  'names an unlisted certificate of a listed key': [
    other,
    { certificate: { serial: 9 }, withoutCertificate: true },
    ['other'],
  ],
  'is forged in the name of a listed certificate': [newKey(), { certificate: { serial: 3 } }, ['other']],
  'is of an unknown TSA': [newKey(), { certificate: { serial: 9 } }, []],
};

for (const [what, [key, options, found]] of Object.entries(lookUps))
  test(`the index finds the evidence files for a token that ${what}`, (t) => {
    const finder = new TsaFinder({ tsas }, nodeVerifier);
    const tokenOf = (...args: Parameters<typeof makeToken>) =>
      readTimeStampToken(makeToken(...args)) as TimeStampToken;
    // What the finder remembers of one signer does not serve for another.
    finder.tsasOf(tokenOf(shared, { certificate: { serial: 2 } }));
    t.deepEqual(
      finder.tsasOf(tokenOf(key, options)).map(({ name }) => name),
      found,
    );
  });

test('the golden index finds the evidence file of the golden token', (t) => {
  const golden = (name: string) => new Uint8Array(readFileSync(fixture(`formats/coverage/${name}`)));
  const finder = new TsaFinder({ tsas: readIndex(golden('evidence.index'))?.tsas ?? [] }, nodeVerifier);
  t.like(finder.tsasOf(readTimeStampToken(golden('token.tst')) as TimeStampToken), [{ name: 'tsa' }]);
});
