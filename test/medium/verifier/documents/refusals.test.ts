/** Tests that a signature file or ZIP file that is malformed or exceeds a limit gets a result row that names the cause. */

import test from 'ava';
import { MAX_BER_ELEMENTS } from '#base/ber.js';
import { bytesOf, concat } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { explicit, integer, octetString, oid, sequence, setOf } from '#base/der.js';
import { oids } from '#base/oids.js';
import { MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import { TaaPools } from '#evidence/proof/taa-pools.js';
import { MAX_TOKEN_BYTES } from '#evidence/token/envelope.js';
import { generateKey } from '#platform/pki/signer.js';
import { FileEvidence } from '#verifier/examination/file-evidence.js';
import { MAX_CADES_BYTES, ZIP_LIMITS } from '#verifier/documents/limits.js';
import { bytesSource, type ByteSource, type DocumentFile } from '#verifier/documents/source.js';
import { makeToken } from '../../../support/evidence/token-maker.js';
import { april, trustingJudge, eachRow } from '../../../support/verifier/documents/documents.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { signingCluster } from '../../../support/verifier/pages/signed-status.js';

const fileOf = (name: string, source: ByteSource | Uint8Array): DocumentFile => ({
  name,
  open: () => Promise.resolve(source instanceof Uint8Array ? bytesSource(source) : source),
});

/** A file of so many zeros and then `tail`, which takes no memory. */
const afterZeros = (zeros: number, tail: Uint8Array = new Uint8Array(0)): ByteSource => ({
  size: zeros + tail.length,
  read: (offset, length) => {
    const bytes = new Uint8Array(length);
    const part = tail.subarray(Math.max(0, offset - zeros), Math.max(0, offset + length - zeros));
    bytes.set(part, length - part.length);
    return Promise.resolve(bytes);
  },
});

/** The reasons of the rows that call a file unreadable. */
async function refusalsOf(...files: readonly DocumentFile[]): Promise<string> {
  const reasons: string[] = [];
  for await (const { answer, reason } of eachRow(files, trustingJudge))
    if (answer === 'unreadable') reasons.push(reason.en);
  return reasons.join('\n');
}

const DATA = oid('1.2.840.113549.1.7.1');
const SIGNATURE_TIME_STAMP = oid('1.2.840.113549.1.9.16.2.14');
const letter = octetString(bytesOf('Dear court'));

const signatureOf = (content: readonly Uint8Array[], signers: readonly Uint8Array[]): Uint8Array =>
  sequence(
    oid(oids.signedData),
    explicit(0, sequence(integer(1), setOf(), sequence(DATA, ...content), setOf(...signers))),
  );

/** A signer with a time-stamp. Its signature value is empty, because each refusal here comes before that value is checked. */
const signerWith = (...attributes: readonly Uint8Array[]): Uint8Array =>
  sequence(
    integer(1),
    sequence(sequence(), integer(1)),
    sequence(oid(oids.sha256)),
    ...attributes,
    sequence(oid(oids.ecdsaSha256)),
    octetString(new Uint8Array(0)),
    explicit(1, sequence(SIGNATURE_TIME_STAMP, setOf(makeToken(generateKey('ecdsa-p256'))))),
  );

test('a signature file that is malformed or too large is unreadable', async (t) => {
  const digests = [0, 1].map((byte) => octetString(new Uint8Array(32).fill(byte)));
  const twoDigests = signerWith(explicit(0, sequence(oid(oids.messageDigest), setOf(...digests))));
  const crowd = Array.from({ length: MAX_BER_ELEMENTS + 1 }, () => sequence());
  const files = [
    [sequence(oid('1.2'), oid(oids.signedData)), /it is not CMS SignedData/],
    [signatureOf([explicit(0, concat([letter, letter]))], [signerWith()]), /more than one document/],
    [signatureOf([explicit(0, letter)], [twoDigests]), /more than one digest/],
    [signatureOf([explicit(0, letter)], crowd), /a list has more than 20000 elements/],
    [afterZeros(MAX_CADES_BYTES + 1), /limit of 100 MB for CAdES/],
    [afterZeros(MAX_TOKEN_BYTES + 1), /limit of 10 MB for CAdES as text/],
  ] as const;
  for (const [source, cause] of files) t.regex(await refusalsOf(fileOf('a.p7m', source)), cause);
});

test('a document is not loaded whole beyond the limit, as a signature without signed attributes would need', async (t) => {
  const document = fileOf('a.txt', afterZeros(MAX_CADES_BYTES + 1));
  const signature = fileOf('a.txt.p7s', signatureOf([], [signerWith()]));
  t.regex(await refusalsOf(document, signature), /limit of 100 MB for a signature without signed attributes/);
});

test('a file that shrinks while it is read is unreadable', async (t) => {
  const shrunk = { ...bytesSource(bytesOf('%PDF-1.7')), size: 1_000 };
  t.regex(await refusalsOf(fileOf('a.pdf', shrunk)), /its size changed while it was read/);
});

/** The last record of a ZIP file that consists of a directory of this length. */
function endAfter(directoryBytes: number): Buffer {
  const end = zipOf([]);
  end.writeUInt32LE(directoryBytes, 12);
  return end;
}

/** Adds the records of ZIP64 before the end record. */
function withZip64(zip: Buffer, extension = Buffer.alloc(0)): Buffer {
  const end = zip.subarray(-22);
  const record = Buffer.alloc(56);
  record.writeUInt32LE(0x06064b50);
  for (const at of [24, 32]) record.writeUInt16LE(end.readUInt16LE(10), at);
  record.writeUInt32LE(end.readUInt32LE(12), 40);
  record.writeUInt32LE(end.readUInt32LE(16), 48);
  const locator = Buffer.alloc(20);
  locator.writeUInt32LE(0x07064b50);
  locator.writeUInt32LE(zip.length - end.length, 8);
  return Buffer.concat([zip.subarray(0, -22), record, extension, locator, end]);
}

test('a ZIP file is unreadable if its end records can lead programs to different directories', async (t) => {
  const zip = zipOf([['a.txt', letter]]);
  const sound = withZip64(zip);
  const isRefused = async (file: Uint8Array) =>
    /damaged or incomplete/.test(await refusalsOf(fileOf('a.zip', file)));
  t.false(await isRefused(sound));
  t.false(await isRefused(Buffer.from(sound).fill(0xff, sound.length - 18, sound.length - 2)));
  t.true(await isRefused(withZip64(zip, Buffer.alloc(56))), 'there is room for a second record');
  for (const at of [4, 6, 8, 10, 12, 16]) t.true(await isRefused(sound.with(at - 22, 7)), `byte ${at}`);
});

test('a ZIP file whose directory is damaged or too large is unreadable', async (t) => {
  const locatorOfZip64 = Buffer.alloc(20);
  locatorOfZip64.writeUInt32LE(0x07064b50);
  const entry = Buffer.alloc(46);
  entry.writeUInt32LE(0x02014b50);
  const entries = Buffer.alloc(entry.length * (ZIP_LIMITS.entries + 1), entry);
  const tooLong = ZIP_LIMITS.directoryBytes + 1;
  const files = [
    // This size says that the real one stands in an extra field, which is missing.
    [zipOf([['a.txt', letter]], { size: 0xffffffff }), /damaged or incomplete/],
    [Buffer.concat([locatorOfZip64, endAfter(0)]), /damaged or incomplete/],
    [afterZeros(tooLong, endAfter(tooLong)), /limit of 50 MB of names/],
    [Buffer.concat([entries, endAfter(entries.length)]), /limit of 100000 files/],
  ] as const;
  for (const [source, cause] of files) t.regex(await refusalsOf(fileOf('a.zip', source)), cause);
});

test('a file of evidence above the limit is refused unread', async (t) => {
  const evidence = new FileEvidence(new TaaPools([signingCluster().trusted], nodeVerifier, april(30), {}));
  const huge = { size: MAX_PROOF_BYTES + 1, read: () => Promise.reject(new Error('it was read')) };
  t.is(await evidence.add(fileOf('a.proof', huge)), null);
  t.deepEqual(evidence.refused.get('a.proof'), {
    reason: { code: 'FILE_UNREADABLE', detail: 'it is larger than 64 MiB' },
    isPartlyUsed: false,
    isUnreadable: true,
  });
});
