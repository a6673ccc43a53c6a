/**
 * Tests which cause is reported when an evidence record (RFC 4998), or a time-stamp token in it, cannot be verified. The cause `damaged`
 * blames the file, so it must not be reported for a file that may be sound but is unsupported.
 */

import { sign } from 'node:crypto';
import test from 'ava';
import { MAX_BER_DEPTH } from '#base/ber.js';
import { bytesOf } from '#base/bytes.js';
import { context, encode, explicit, integer, octetString, oid, sequence, setOf, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { readEvidenceRecord } from '#evidence/renewal/evidence-record.js';
import { readOutsideToken, verifyOutsideToken } from '#evidence/renewal/outside-token.js';
import { encodeGenTime, signToken, type TokenSigning } from '#lab/rfc3161/token.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodeName } from '#platform/pki/certificate-encoding.js';

const unit = createUnit('TSA', { notBefore: 1e9, notAfter: 2e9 });
const DIGEST_BYTES = { sha256: 32, sha512: 64 };

function tokenWith(hash: keyof typeof DIGEST_BYTES, change: Partial<TokenSigning> = {}): Uint8Array {
  const imprint = sequence(sequence(oid(oids[hash])), octetString(new Uint8Array(DIGEST_BYTES[hash])));
  const info = sequence(
    integer(1),
    oid('1.2.3'),
    imprint,
    integer(1),
    encodeGenTime(1_800_000_000n * 10n ** 9n, 0),
  );
  return signToken(info, {
    hash: { name: 'sha256', oid: oids.sha256 },
    signerId: sequence(encodeName('TSA root'), integer(1)),
    algorithm: sequence(oid(oids.ecdsaSha256)),
    attributes: [],
    certificate: unit.certificate,
    sign: (message) => sign('sha256', message, unit.key),
    ...change,
  });
}

const token = tokenWith('sha256');
const chains = sequence(sequence(sequence(token)));
const recordOf = (...fields: readonly Uint8Array[]): Uint8Array =>
  sequence(integer(1), sequence(), ...fields);
/** A record of one chain. @param stamps the fields of each archive time-stamp */
const withStamps = (...stamps: readonly (readonly Uint8Array[])[]): Uint8Array =>
  recordOf(sequence(sequence(...stamps.map((fields) => sequence(...fields)))));
const treeOf = (bytes: number): Uint8Array => explicit(2, sequence(octetString(new Uint8Array(bytes))));
const nested = (depth: number): Uint8Array => (depth === 0 ? integer(0) : sequence(nested(depth - 1)));

test('a record that cannot be read is unsupported if it may be sound, and otherwise damaged', (t) => {
  t.like(readEvidenceRecord(recordOf(chains)), { chains: [{ hash: 'sha256' }] });
  t.like(readEvidenceRecord(withStamps([explicit(0, oid(oids.sha256)), treeOf(32), token])), {
    chains: [{ hash: 'sha256' }],
  });
  const contentTypeAgain = sequence(oid(oids.contentType), setOf(oid(oids.timeStampToken)));
  const longSerial = sequence(encodeName('TSA root'), encode(Tag.integer, new Uint8Array(65).fill(1)));
  const records = [
    ['version 2', sequence(integer(2), sequence(), chains), 'unsupported'],
    ['encrypted data', recordOf(encode(context(1, true), oid('1.2.3')), chains), 'unsupported'],
    ['two hashes in a chain', withStamps([token], [tokenWith('sha512')]), 'unsupported'],
    ['a tree of another hash', withStamps([explicit(0, oid(oids.sha512)), token]), 'unsupported'],
    ['XML', bytesOf('<?xml version="1.0"?><EvidenceRecord/>'), 'unsupported'],
    ['XML without a declaration', bytesOf('\n<EvidenceRecord/>'), 'unsupported'],
    ['an unknown hash', withStamps([explicit(0, oid('1.2.3')), token]), 'unsupported'],
    ['no chain', recordOf(sequence()), 'damaged'],
    ['an empty chain', withStamps(), 'damaged'],
    ['a short hash in a tree', withStamps([treeOf(31), token]), 'damaged'],
    [
      'a signed attribute twice',
      withStamps([tokenWith('sha256', { attributes: [contentTypeAgain] })]),
      'damaged',
    ],
    ['an overlong serial number', withStamps([tokenWith('sha256', { signerId: longSerial })]), 'damaged'],
    ['endless nesting', recordOf(explicit(0, nested(MAX_BER_DEPTH)), chains), 'damaged'],
  ] as const;
  for (const [what, record, cause] of records) t.like(readEvidenceRecord(record), { cause }, what);
});

test('a token is not trusted if its certificate has a critical extension that is not understood', (t) => {
  const verdictWith = (certificate: Uint8Array) => {
    const read = readOutsideToken(tokenWith('sha256', { certificate }));
    return typeof read === 'string' ? read : verifyOutsideToken(read, null);
  };
  t.like(verdictWith(unit.certificate), { name: 'TSA' });
  const changed = Buffer.from(unit.certificate);
  changed.set(oid('2.5.29.99'), changed.indexOf(oid(oids.keyUsage)));
  t.like(verdictWith(changed), { cause: 'unsupported' });
});
