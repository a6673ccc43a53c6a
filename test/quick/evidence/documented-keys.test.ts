/** Tests that formats.md names every CBOR key that our parsers read. Otherwise a verifier written from that page would refuse validly signed data. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { encode } from '#base/cbor.js';
import { CborReader } from '#base/cbor-reader.js';
import { decodeSignedMinutes, encodeSignedMinutes } from '#state-machine/register/ceremony.js';
import { decodeDoubtsFile } from '#evidence/doubts/file.js';
import { decodeDoubtList } from '#evidence/doubts/lists.js';
import { nodeVerifier, verifyGenesis } from '#verifier/index.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { decodeSupplement } from '#evidence/moment/supplement.js';
import { decodeTokenListsFile } from '#evidence/moment/list-file.js';
import { decodeProofFile } from '#evidence/proof/file.js';
import { fixture } from '../../support/evidence/fixtures.js';

const golden = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(`formats/${name}.cbor`)));

/** The keys that `read` asks any reader for, also optional ones that the data lack. */
function keysAskedBy(read: () => unknown): ReadonlySet<string> {
  const keys = new Set<string>();
  const { prototype } = CborReader;
  const originals = Object.getOwnPropertyDescriptors(prototype);
  for (const [name, { value }] of Object.entries<PropertyDescriptor>(originals))
    Reflect.set(prototype, name, function (this: CborReader, ...values: readonly unknown[]): unknown {
      if (typeof values[0] === 'string') keys.add(values[0]);
      return Reflect.apply(value as () => unknown, this, values);
    });
  try {
    read();
  } finally {
    Object.defineProperties(prototype, originals);
  }
  return keys;
}

const bracket = decodeBracket(golden('bracket'));
const key = { digest: new Uint8Array(32), algorithm: 'P-256', storage: 'token', location: 'slot 1' };
const minutes = encode({
  act: 'generated',
  at: 0,
  place: 'Tokyo',
  language: 'en',
  people: ['first', 'second'],
  keys: [key],
});

/** By the heading of the section that specifies the format. */
const readers: Readonly<Record<string, () => unknown>> = {
  '## Genesis': () => verifyGenesis(golden('supplement-genesis'), nodeVerifier),
  '## Receipt bundle': () => bracket.receipts.map((receipt) => decodeReceipt(receipt)),
  '## Bracket': () => [decodeBracket(golden('bracket-doubted')), decodeSupplement(golden('supplement'))],
  '## The answer': () => [
    decodeProofFile(readFileSync(fixture('formats/proof/token.proof'))),
    decodeTokenListsFile(readFileSync(fixture('formats/proof/hour.tokens'))),
  ],
  '## Doubts': () => decodeDoubtList(decodeDoubtsFile(golden('doubts')).own.leaf),
  '### Minutes of a key ceremony': () =>
    decodeSignedMinutes(encodeSignedMinutes({ body: minutes, signatures: [] })),
};

for (const [heading, read] of Object.entries(readers))
  test(`formats.md names every key that is read, under "${heading}"`, (t) => {
    const [, rest = ''] = readFileSync(fixture('../../docs/reference/formats.md'), 'utf8').split(
      `\n${heading}\n`,
    );
    const [section = ''] = rest.split(new RegExp(`^#{2,${heading.indexOf(' ')}} `, 'm'));
    const named = new Set(section.match(/`[^`]+`/g)?.flatMap((code) => code.split(/\W+/)));
    const asked = [...keysAskedBy(read)];
    t.true(asked.length > 5);
    t.deepEqual(
      asked.filter((one) => !named.has(one)),
      [],
    );
  });
