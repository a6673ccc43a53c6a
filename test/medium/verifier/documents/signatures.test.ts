/** Tests each place where a CAdES signature can hold a time-stamp: the stamp must date the signed document, but not an edited copy. */

import test from 'ava';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { encode, explicit, octetString, oid } from '#base/der.js';
import { readSignedData, readSignerInfo } from '#verifier/documents/signatures/signed-data.js';
import { mlDsaOid, mlDsaUnit } from '../../../support/evidence/ml-dsa.js';
import { replaced, rowsOf, tokenOver, type Files } from '../../../support/verifier/documents/documents.js';
import { contract } from '../../../support/verifier/documents/pdf-edits.js';
import {
  appendRevision,
  newPdf,
  withAmountChanged,
} from '../../../support/verifier/documents/pdf-updates.js';
import {
  attribute,
  bareTokenOver,
  contentAndCertificates,
  emptySignature,
  fillSignature,
  SIGNATURE_TIME_STAMP,
  signatureOf,
  signatureOver,
  signerOver,
  withSignatureStamp,
  type SignerOptions,
} from '../../../support/verifier/documents/signatures.js';

const DATA = '1.2.840.113549.1.7.1';
const COUNTERSIGNATURE = '1.2.840.113549.1.9.6';
const CADES_X = '1.2.840.113549.1.9.16.2.25';
const ARCHIVE_V2 = '1.2.840.113549.1.9.16.2.48';
const ARCHIVE_V3 = '0.4.0.1733.2.4';

const invoice = Buffer.from('Total 10000 yen');
const edited = (bytes: Uint8Array): Buffer => replaced(bytes, '10000', '90000');
const answersOf = async (files: Files): Promise<string> =>
  (await rowsOf(files)).map(({ answer }) => answer).join(' ');

type Unsigned = NonNullable<SignerOptions['unsigned']>;

/** Two archive time-stamps by TS 101 733, of which the second covers the first. @param wrap encodes the earlier attributes */
const archivedTwice =
  (isAttached: boolean, wrap: (attributes: Uint8Array) => Uint8Array): Unsigned =>
  (value, fields) => {
    const head = contentAndCertificates(isAttached ? octetString(invoice) : undefined).toSpliced(
      1,
      0,
      ...(isAttached ? [] : [invoice]),
    );
    const attributes = [...withSignatureStamp(value)];
    for (const day of [2, 3]) {
      const covered = concat([...head, ...fields, wrap(concat(attributes))]);
      attributes.push(attribute(ARCHIVE_V2, bareTokenOver(covered, day)));
    }
    return attributes;
  };

const signers: readonly (readonly [string, (isAttached: boolean) => SignerOptions, string])[] = [
  ['no signed attributes', () => ({ isDirect: true, unsigned: withSignatureStamp }), 'yes'],
  [
    'a token in an octet string',
    () => ({ unsigned: (value) => [attribute(SIGNATURE_TIME_STAMP, octetString(bareTokenOver(value)))] }),
    'yes',
  ],
  [
    'a stamped countersignature',
    () => ({
      unsigned: (value) => [attribute(COUNTERSIGNATURE, signerOver(value, { unsigned: withSignatureStamp }))],
    }),
    'yes',
  ],
  [
    'old archive stamps over the list of attributes',
    (isAttached) => ({ unsigned: archivedTwice(isAttached, (attributes) => explicit(1, attributes)) }),
    'yes yes yes',
  ],
  [
    'old archive stamps over the bare attributes',
    (isAttached) => ({ unsigned: archivedTwice(isAttached, (attributes) => attributes) }),
    'yes yes yes',
  ],
  [
    'a new archive stamp',
    () => ({
      unsigned: (_, fields) => [
        attribute(ARCHIVE_V3, bareTokenOver(concat([oid(DATA), sha256(invoice), ...fields]))),
      ],
    }),
    'yes',
  ],
  [
    'archive stamps of other data',
    () => ({
      unsigned: () => [ARCHIVE_V2, ARCHIVE_V3].map((type) => attribute(type, bareTokenOver(invoice))),
    }),
    'notShown notShown',
  ],
  [
    'a stamp of CAdES-X',
    () => ({ unsigned: (value) => [attribute(CADES_X, bareTokenOver(value))] }),
    'unsupported',
  ],
  ['an unknown algorithm', () => ({ algorithm: '1.2.3', unsigned: withSignatureStamp }), 'notShown'],
];

for (const [title, options, expected] of signers)
  test(`CAdES with ${title} gets ${expected}, and is altered by an edit`, async (t) => {
    const altered = expected.replace(/\w+/g, 'altered');
    const attached = signatureOver(invoice, { ...options(true), isAttached: true });
    t.is(await answersOf({ 'a.p7m': attached }), expected);
    t.is(await answersOf({ 'a.p7m': edited(attached) }), altered);

    const detached = signatureOver(invoice, options(false));
    t.is(await answersOf({ 'a.txt': invoice, 'a.txt.p7s': detached }), expected);
    t.is(await answersOf({ 'a.txt': edited(invoice), 'a.txt.p7s': detached }), altered);
    t.regex(await answersOf({ 'a.txt.p7s': detached }), /^((contentMissing|unsupported) ?)+$/);
  });

test('a stamped countersignature of another signature dates nothing', async (t) => {
  const foreign = attribute(COUNTERSIGNATURE, signerOver(invoice, { unsigned: withSignatureStamp }));
  t.is(
    await answersOf({ 'a.p7m': signatureOver(invoice, { isAttached: true, unsigned: () => [foreign] }) }),
    'altered',
  );
});

test('a signature with a hash function or a key that is not judged is not shown, and is not called altered', async (t) => {
  const options = { isAttached: true, unsigned: withSignatureStamp };
  const byUnknownHash = signatureOver(invoice, { ...options, hash: 'shake256', algorithm: '1.2.3' });
  t.is(await answersOf({ 'a.p7m': byUnknownHash }), 'notShown');

  const byUnknownKey = Buffer.from(signatureOver(invoice, options));
  const keyAt = byUnknownKey.indexOf(mlDsaUnit('44').spki);
  byUnknownKey.set(oid('2.16.840.1.101.3.4.3.99'), byUnknownKey.indexOf(oid(mlDsaOid('44')), keyAt));
  t.is(await answersOf({ 'a.p7m': byUnknownKey }), 'notShown');
});

test('the signature of a PDF counts as detached if its content is empty', async (t) => {
  const pdf = fillSignature(newPdf({ ...contract, 40: emptySignature }), (range) =>
    signatureOf([signerOver(range, { unsigned: withSignatureStamp })], octetString(new Uint8Array(0))),
  );
  t.is(await answersOf({ 'a.pdf': pdf }), 'yes');
});

test('a document in nested segments is signed as a whole', async (t) => {
  const segments = (...parts: readonly Uint8Array[]): Uint8Array => encode(0x24, concat(parts));
  const piece = (from: number, to?: number): Uint8Array => octetString(invoice.subarray(from, to));
  const content = segments(piece(0, 2), segments(piece(2, 4), piece(4)));
  const file = signatureOf([signerOver(invoice, { unsigned: withSignatureStamp })], content);
  t.is(await answersOf({ 'a.p7m': file }), 'yes');
  t.is(await answersOf({ 'a.p7m': edited(file) }), 'altered');
});

test('a token over the value of one signer dates a document only if that signer has signed it', async (t) => {
  const both = [signerOver(invoice), signerOver(edited(invoice))];
  const detached = signatureOf(both);
  const attached = signatureOf(both, octetString(invoice));
  const [ofFirst = invoice, ofSecond = invoice] = readSignedData(detached).signers.map((signer) =>
    tokenOver(readSignerInfo(signer).signature),
  );
  for (const files of [{ 'a.txt': invoice, 'a.p7s': detached }, { 'a.p7m': attached }]) {
    t.is(await answersOf({ ...files, 'b.tsr': ofFirst }), 'yes');
    t.is(await answersOf({ ...files, 'b.tsr': ofSecond }), 'altered');
  }
  t.is(await answersOf({ 'a.p7m': concat([attached, invoice]), 'b.tsr': ofFirst }), 'unstampedBytes');
});

test('a detached signature of an earlier revision counts only if the PDF has not changed since', async (t) => {
  const first = newPdf(contract);
  const bare = signatureOver(first);
  for (const beside of [
    { 'a.pdf.p7s': signatureOver(first, { unsigned: withSignatureStamp }) },
    { 'a.pdf.p7s': bare, 'a.pdf.p7s.tsr': tokenOver(bare) },
  ]) {
    t.is(await answersOf({ 'a.pdf': appendRevision(first, { 16: '(unused)' }), ...beside }), 'yes');
    t.is(await answersOf({ 'a.pdf': withAmountChanged(first), ...beside }), 'changed');
  }
});

test('a stamped signature of a text holds with either line end, but not for data that only look like text', async (t) => {
  const cases = [
    ['a\tb\x1b\n', 'a\tb\x1b\r\n', 'yes'],
    ['a\r\nb\n', 'a\r\nb\r\n', 'yes'],
    ['a\r\r\n', 'a\r\n', 'notShown'],
    ['a\x01\n', 'a\x01\r\n', 'notShown'],
    ['a\x0e\n', 'a\x0e\r\n', 'notShown'],
    ['a\n\0b', 'a\r\n', 'notShown'],
    ['\xff\xfe\nAN\n', '\xff\xfe\r\nAN\r\n', 'notShown'],
    ['%PDF-1.7\n', '%PDF-1.7\r\n', 'notShown'],
  ] as const;
  for (const [file, signed, expected] of cases) {
    const signature = signatureOver(Buffer.from(signed, 'latin1'), { unsigned: withSignatureStamp });
    t.is(
      await answersOf({ 'a.csv': Buffer.from(file, 'latin1'), 'a.p7s': signature }),
      expected,
      JSON.stringify(file),
    );
  }
});

const signedPdf = (options: SignerOptions = { unsigned: withSignatureStamp }): Uint8Array =>
  signatureOver(newPdf(contract), { isAttached: true, ...options });

test('a CAdES file that has kept the name of its PDF still shows an edit', async (t) => {
  t.is(await answersOf({ 'a.pdf': edited(signedPdf()) }), 'altered');
  t.is(await answersOf({ 'a.pdf': signedPdf({}) }), await answersOf({ 'a.p7m': signedPdf({}) }));
});

test('a CAdES file that is named like a PDF gets no date, because a viewer could show something unsigned', async (t) => {
  const forged = withAmountChanged(newPdf(contract));
  const hiding: Unsigned = (value) => [
    ...withSignatureStamp(value),
    attribute('1.2.3.4', octetString(forged)),
  ];
  const files = {
    'nothing but the signed PDF': signedPdf(),
    'a PDF in an unsigned attribute': signedPdf({ unsigned: hiding }),
    'a PDF after the signature': concat([signedPdf(), forged]),
    'another kind of document': signatureOver(invoice, { isAttached: true, unsigned: withSignatureStamp }),
  };
  for (const [what, file] of Object.entries(files))
    t.regex(await answersOf({ 'a.pdf': file }), /^cannotTell( unstampedBytes)?$/, what);
});
