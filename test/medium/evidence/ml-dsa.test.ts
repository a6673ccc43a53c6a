/** Tests verifying third parties' time-stamp tokens, X.509 certificates and signatures that use ML-DSA. */

import { generateKeyPairSync, sign } from 'node:crypto';
import test from 'ava';
import * as ofNode from '#base/crypto.js';
import { bitString, derNull, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { readSignedData, readSignerInfo } from '#verifier/documents/signatures/signed-data.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import { unitCertificatesIn } from '#platform/files/unit-certificates.js';
import type { TokenSigning } from '#lab/rfc3161/token.js';
import * as ofBrowser from '#verifier/pages/crypto.js';
import { verifyOutsideToken } from '#evidence/renewal/outside-token.js';
import { checkSignature, readToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { partsOf, unjudgedKey } from '#evidence/token/algorithms.js';
import { recordOf, replaced, sample, tokenOver } from '../../support/verifier/documents/documents.js';
import {
  mlDsaOid,
  mlDsaSample,
  mlDsaSets,
  mlDsaUnit,
  resigned,
  signWithMlDsa,
} from '../../support/evidence/ml-dsa.js';
import { signatureOver } from '../../support/verifier/documents/signatures.js';

const invoice = sample('invoice.txt');
const flipped = (bytes: Uint8Array, at: number): Uint8Array => bytes.with(at, (bytes.at(at) ?? 0) ^ 1);

function signatureOf(bytes: Uint8Array): string {
  const token = readToken(bytes);
  const found = 'fault' in token ? token.fault : checkSignature(token, []);
  return typeof found === 'string' ? found : `not judged: ${found.notJudged}`;
}

const answerFor = async (files: Parameters<typeof recordOf>[0]): Promise<string | undefined> =>
  (await recordOf(files)).documents[0]?.answer;

for (const name of [...mlDsaSets, 'shake256'])
  test(`the ML-DSA token ${name}.tst of OpenSSL is judged, and is altered with a flipped bit`, async (t) => {
    const token = mlDsaSample(`${name}.tst`);
    t.is(await answerFor({ a: invoice, 'a.tst': token }), 'yes');
    const { info, signer } = readToken(token) as TimeStampToken;
    const endOf = (part: Uint8Array): number => Buffer.from(token).indexOf(part) + part.length - 1;
    for (const at of [-signer.signature.length, -1_000, -1, endOf(info), endOf(signer.signed.subarray(1))])
      t.is(await answerFor({ a: invoice, 'a.tst': flipped(token, at) }), 'altered', `byte ${at}`);
  });

test('an ML-DSA token is traced to its ML-DSA root, and a forged certificate is not', (t) => {
  const roots = [mlDsaSample('root.crt')];
  for (const set of mlDsaSets) {
    const token = readToken(mlDsaSample(`${set}.tst`)) as TimeStampToken;
    t.deepEqual(verifyOutsideToken(token, roots), {
      name: `ML-DSA-${set} TSA`,
      expires: Date.UTC(2036, 0) / 1000,
    });
    t.like(verifyOutsideToken(token, [mlDsaUnit(set).der]), { name: `ML-DSA-${set} TSA` });
    const certificate = flipped(mlDsaUnit(set).der, -100);
    const forged = readToken(resigned(mlDsaSample(`${set}.tst`), set, { certificate })) as TimeStampToken;
    t.is(checkSignature(forged, []), 'sound');
    t.like(verifyOutsideToken(forged, roots), { cause: 'untrusted' });
  }
});

const ecdsaKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const named = (id: string, ...parameters: readonly Uint8Array[]): Partial<TokenSigning> => ({
  algorithm: sequence(oid(id), ...parameters),
});

const variants: readonly (readonly [string, Partial<TokenSigning>, string])[] = [
  ['a SHA-256 digest', { hash: { name: 'sha256', oid: oids.sha256 } }, 'sound'],
  ['a SHA-1 digest', { hash: { name: 'sha1', oid: '1.3.14.3.2.26' } }, 'not judged: SHA-1'],
  ['the name of another parameter set', named(mlDsaOid('44')), 'wrong'],
  ['the name of ECDSA', named(oids.ecdsaSha512), 'wrong'],
  ['a context', { sign: (message) => signWithMlDsa('65', message, Uint8Array.of(1)) }, 'wrong'],
  ['a short signature', { sign: (message) => signWithMlDsa('65', message).subarray(1) }, 'wrong'],
  ['an ECDSA signature', { sign: (message) => sign('sha512', message, ecdsaKey) }, 'wrong'],
  ['parameters', named(mlDsaOid('65'), derNull()), 'not judged: ML-DSA-65 (not as in RFC 9881)'],
  ['the name of HashML-DSA', named('2.16.840.1.101.3.4.3.33'), 'not judged: OID 2.16.840.1.101.3.4.3.33'],
  ['the name of a composite', named('1.3.6.1.5.5.7.6.45'), 'not judged: OID 1.3.6.1.5.5.7.6.45'],
];
for (const [title, changes, expected] of variants)
  test(`a token of an ML-DSA-65 unit with ${title} is ${expected}`, (t) => {
    t.is(signatureOf(resigned(mlDsaSample('65.tst'), '65', changes)), expected);
  });

test('a key of another algorithm does not make an ML-DSA signature, even with the same bytes', (t) => {
  const token = readToken(resigned(mlDsaSample('65.tst'), '65', { certificate: null })) as TimeStampToken;
  const unit = mlDsaUnit('65');
  const relabelled = (...ids: readonly string[]): Uint8Array =>
    sequence(sequence(...ids.map((id) => oid(id))), bitString(partsOf(unit.spki).bits));
  t.deepEqual(
    [relabelled(mlDsaOid('65')), relabelled(mlDsaOid('87')), relabelled(oids.ecPublicKey, oids.p256)].map(
      (spki) => checkSignature(token, [{ ...unit, spki }]),
    ),
    ['sound', { notJudged: 'ML-DSA-87 (not as in RFC 9881)' }, 'wrong'],
  );
});

test('the certificate of an ML-DSA unit can be registered and shown, also above 8 kB', (t) => {
  t.true(mlDsaUnit('87').der.length > 8_192);
  for (const set of mlDsaSets) {
    const { der, spki } = mlDsaUnit(set);
    t.deepEqual(
      [unitCertificatesIn(der)?.length, unjudgedKey(spki), subjectOf(der)],
      [1, null, `CN=ML-DSA-${set} TSA`],
    );
  }
});

test('a stamped ML-DSA signature dates its document, although it does not cover its certificate', async (t) => {
  const signed = mlDsaSample('invoice.p7m');
  const { signature } = readSignerInfo(readSignedData(signed).signers[0]);
  const stamp = { 'a.p7m.tsr': tokenOver(signature) };
  t.is(await answerFor({ 'a.p7m': signed, ...stamp }), 'yes');
  t.is(await answerFor({ 'a.p7m': replaced(signed, '10000', '90000'), ...stamp }), 'altered');
});

test('a stamped ML-DSA signature over SHAKE256 dates its document, within it or under any name beside it', async (t) => {
  for (const isAttached of [true, false]) {
    const signed = signatureOver(invoice, { hash: 'shake256', isAttached });
    const stamp = { 'a.p7s.tsr': tokenOver(readSignerInfo(readSignedData(signed).signers[0]).signature) };
    const changed = (bytes: Uint8Array) => replaced(bytes, '10000', '90000');
    t.is(await answerFor({ ...stamp, 'a.p7s': signed, ...(!isAttached && { renamed: invoice }) }), 'yes');
    t.is(
      await answerFor({ ...stamp, 'a.p7s': changed(signed), ...(!isAttached && { a: changed(invoice) }) }),
      'altered',
    );
  }
});

test('the browser computes the same SHAKE256 as Node', (t) => {
  t.deepEqual(ofBrowser.shake256(invoice), ofNode.shake256(invoice));
  for (const { createHasher } of [ofNode, ofBrowser]) {
    const hasher = createHasher('shake256');
    hasher.update(invoice);
    for (const one of [hasher.copy(), hasher])
      t.deepEqual(new Uint8Array(one.digest()), ofNode.shake256(invoice));
  }
});
