/** Tests that the parsers of the small evidence formats refuse inputs that differ from a valid input in one place. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import { context, DerReader, explicit, sequence, setOf, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { decodeCoverageStatement } from '#evidence/coverage/statement.js';
import { readingsOf } from '#evidence/device-statements.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { formatIdentity, type Role } from '#evidence/identity.js';
import { parseCheckpointText } from '#evidence/log/checkpoint.js';
import { leafHash, nodeHash, verifyInclusion } from '#evidence/log/merkle.js';
import { MAX_NOTE_BYTES } from '#evidence/log/note.js';
import { formatTlogProof, parseTlogProof } from '#evidence/log/tlog-proof.js';
import { PeerRefusedError, serverRefusal } from '#evidence/peer.js';
import { listOf } from '#evidence/validity/signed.js';
import { assembleSigned, certificateToBeSigned, encodeName } from '#platform/pki/certificate-encoding.js';
import { generateKey, softwareSigner, spkiOf } from '#platform/pki/signer.js';
import { readTimeStampToken, verifyReport } from '#verifier/index.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { makeToken } from '../../support/evidence/token-maker.js';
import { askAudits } from '../../support/evidence/asking.js';

const golden = (name: string): Uint8Array => readFileSync(fixture(`formats/${name}`));
const trustOf = (name: string) => trustOfGenesis(verifyGenesis(golden(name), nodeVerifier).genesis);

test('a coverage statement has one encoding', (t) => {
  const withUnit = (change: object): Uint8Array => {
    const unit = { periods: [[1, 2, 3]], registrations: [], withoutInterlock: false, group: [], ...change };
    return encode({ v: 1, device: 'd-1', day: 20_000, offsets: [], units: [unit] });
  };
  t.notThrows(() => decodeCoverageStatement(withUnit({})));
  const changes = [
    [{ periods: [[1, 2]] }, 'wrongType'],
    [{ periods: [[1, 2, 3, 4]] }, 'wrongType'],
    [{ periods: [1] }, 'wrongType'],
    [{ recording: false }, 'outOfRange'],
  ] as const;
  for (const [change, code] of changes)
    t.throws(() => decodeCoverageStatement(withUnit(change)), { code }, JSON.stringify(change));
});

test('a device’s statement of another version, or with a reading of another shape, has no readings', (t) => {
  const audit = {
    cluster: 'taa.test',
    device: 'd-1',
    session: new Uint8Array(16),
    request: 1,
    timescale: 'tai',
  } as const;
  const nonce = new Uint8Array(16);
  const read = (change: object) =>
    readingsOf(encode({ v: 1, ...audit, readings: [[nonce, 1, 2]], ...change }), audit);
  t.like(read({}), [{ received: 1n, transmitted: 2n }]);
  for (const change of [{ v: 2 }, { readings: [[nonce, 1, 2, 3]] }, { readings: [1] }])
    t.is(read(change), null);
});

test('no identity is written with an unknown role', (t) => {
  t.throws(() => formatIdentity({ clusterId: 'taa.test', role: 'root' as Role, name: 'n1' }), {
    code: 'IDENTITY_MALFORMED',
  });
});

test('a checkpoint names its membership only by canonical Base64', (t) => {
  const zeros = `${'A'.repeat(43)}=`;
  const withMembers = (hash: string) => parseCheckpointText(`log\n1\n${zeros}\nmembers 2 ${hash}\n`);
  t.like(withMembers(zeros), { membership: { version: 2 } });
  // The last digit has two bits that belong to no byte.
  t.throws(() => withMembers(zeros.replace('A=', 'B=')), { code: 'NOTE_MALFORMED' });
});

test('a tlog-proof far larger than any checkpoint is refused', (t) => {
  const parse = (bytes: number) =>
    parseTlogProof(formatTlogProof({ index: 0, path: [], checkpoint: new Uint8Array(bytes) }));
  t.notThrows(() => parse(MAX_NOTE_BYTES));
  t.throws(() => parse(2 * MAX_NOTE_BYTES), { code: 'NOTE_MALFORMED' });
});

test('a server is refused if its identity is malformed, or its key is not the registered one', (t) => {
  const key = softwareSigner(generateKey('ecdsa-p256'));
  const certificateOf = (uri: string): Uint8Array => {
    const toBeSigned = certificateToBeSigned({
      serial: 1n,
      issuer: encodeName('Root'),
      subject: encodeName('n1'),
      notBefore: 1_795_000_000,
      notAfter: 1_796_000_000,
      spki: key.spki,
      issuerSpki: key.spki,
      authority: null,
      keyUsage: ['digitalSignature'],
      extendedKeyUsage: [oids.serverAuth],
      uris: [uri],
      dnsNames: [],
      addresses: [],
    });
    return assembleSigned(toBeSigned, key.algorithm, key.signNow(toBeSigned));
  };
  const expected = { clusterId: 'taa.test', role: 'node', name: 'n1', spki: key.spki } as const;
  const sound = certificateOf('taa://taa.test/node/n1');
  t.is(serverRefusal(sound, expected), null);
  const withOtherKey = { ...expected, spki: spkiOf(generateKey('ecdsa-p256')) };
  t.true(serverRefusal(sound, withOtherKey) instanceof PeerRefusedError);
  t.true(serverRefusal(certificateOf('taa://taa.test/node/n1/more'), expected) instanceof PeerRefusedError);
});

test('a report verifies only with a receipt, and only with its own', (t) => {
  const trust = trustOf('tsa/report-genesis.cbor');
  const report = golden('tsa/report.cbor');
  const receipt = golden('tsa/report.cbor.receipt');
  t.like(verifyReport(report, receipt, trust, nodeVerifier), { ok: true });
  t.like(verifyReport(report, golden('receipt.cbor'), trust, nodeVerifier), { ok: false });
  t.like(verifyReport(report.subarray(1), receipt, trust, nodeVerifier), { ok: false });
});

test('a token with a second signature is refused, because the answer would cover only the first', (t) => {
  const sound = makeToken(generateKey('ecdsa-p256'));
  const contentInfo = DerReader.whole(sound, Tag.sequence);
  const type = contentInfo.any().bytes;
  const signedData = contentInfo.into(context(0, true)).into(Tag.sequence);
  const fields = listOf(signedData, () => signedData.any());
  const signer = fields.at(-1)?.content ?? t.fail();
  const head = fields.slice(0, -1).map(({ bytes }) => bytes);
  const readWith = (...signers: readonly Uint8Array[]) =>
    readTimeStampToken(sequence(type, explicit(0, sequence(...head, setOf(...signers)))));
  t.not(readWith(signer), null);
  t.is(readWith(signer, signer), null);
});

test('a question about a file that is no token is refused', (t) => {
  const asked = { token: bytesOf('Dear court') };
  t.like(askAudits([golden('bracket.cbor')], asked, trustOf('bracket-genesis.cbor'), nodeVerifier), {
    ok: false,
    codes: ['TOKEN_UNREADABLE'],
  });
});

test('an inclusion proof that is longer than the tree is high proves nothing', (t) => {
  const left = leafHash(bytesOf('left'));
  const right = leafHash(bytesOf('right'));
  const root = nodeHash(left, right);
  t.true(verifyInclusion(1, 2, right, [left], root));
  t.false(verifyInclusion(0, 1, right, [left], root), 'the second leaf does not pass for the first');
});
