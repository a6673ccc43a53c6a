import test from 'ava';
import { generateKeyPairSync, privateEncrypt } from 'node:crypto';
import { createHasher, sha256 } from '#base/crypto.js';
import { encode, Tag } from '#base/der.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import * as browser from '#verifier/pages/crypto.js';
import { taiNs } from '#base/time/types.js';
import { signatureFault } from '#verifier/documents/signatures/signature.js';
import { readSignedData, readSignerInfo } from '#verifier/documents/signatures/signed-data.js';
import { CHUNK_BYTES, Content, blobSource } from '#verifier/documents/source.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { runs } from '../../../support/runs.js';
import {
  askOn,
  replaced,
  rowsOf,
  sample,
  tokenOver,
  trustingJudge,
  eachRow,
  type Files,
} from '../../../support/verifier/documents/documents.js';

const answersOf = async (...query: Parameters<typeof rowsOf>): Promise<string> =>
  (await rowsOf(...query)).map(({ answer }) => answer).join(' ');
const samples = (...names: readonly string[]): Files =>
  Object.fromEntries(names.map((name) => [name, sample(name)]));
const flipped = (bytes: Uint8Array, at: number): Uint8Array =>
  bytes.map((byte, i) => (i === at ? byte ^ 1 : byte));
const joined = (...parts: readonly (string | Uint8Array)[]): Buffer =>
  Buffer.concat(parts.map((part) => Buffer.from(part)));
const pdf = sample('stamped.pdf');
const invoice = sample('invoice.txt');
const tsr = sample('invoice.txt.tsr');

for (const [names, kinds, answer] of [
  [['stamped.pdf'], ['document'], 'yes'],
  [['signed.pdf'], ['signature'], 'yes'],
  [['signed-then-stamped.pdf'], ['signature', 'document'], 'yes'],
  [['attached.p7m'], ['signature'], 'yes'],
  [['archived.p7m'], ['signature', 'archive', 'archive'], 'yes'],
  [['invoice.txt.p7s', 'invoice.txt'], ['content', 'signature'], 'yes'],
  [['invoice.txt.tsr', 'invoice.txt'], ['token'], 'yes'],
  [['plain-rsa.p7m'], ['signature'], 'yes'],
  [['no-attributes.p7m'], ['signature'], 'yes'],
  [['plain-ec.p7m'], ['signature'], 'notShown'],
  [['plain-rsa-3.p7m'], ['signature'], 'notShown'],
  [['no-certificate.p7m'], ['signature'], 'notShown'],
] as const) {
  test(`${names[0]} gets ${answer}, and with another amount is altered, whoever its TSA is`, async (t) => {
    const rows = await rowsOf(samples(...names));
    t.deepEqual(
      rows.map((row) => `${row.kind} ${row.answer} ${row.tsa}`).sort(),
      kinds.map((kind) => `${kind} ${answer} tsa.example`).sort(),
    );
    const changed = Object.fromEntries(
      names.map((name) => [name, replaced(sample(name), '10000 yen', '90000 yen')]),
    );
    for (const judge of [trustingJudge, () => null])
      t.is(await answersOf(changed, {}, judge), kinds.map(() => 'altered').join(' '));
  });
}

const attached = sample('attached.p7m');
const { signature } = readSignerInfo(readSignedData(attached).signers[0]);
const digestText = (bytes: Uint8Array): string => {
  const hasher = createHasher('sha384');
  hasher.update(bytes);
  return Buffer.from(hasher.digest()).toString('latin1');
};
const forgedInvoice = replaced(invoice, '1', '9');
const pem = `-----BEGIN PKCS7-----\r\n${attached.toString('base64')}\r\n-----END PKCS7-----\r\n`;
const manyRanges = Array.from({ length: 201 }, (_, i) => `/ByteRange [0 ${i} 0 0]`);

const cases: readonly (readonly [string, Files, string])[] = [
  ['a PDF with an inserted digit', { 'a.pdf': replaced(pdf, '10000 yen', '100000 yen') }, 'altered'],
  [
    'a signed PDF with a deleted digit',
    { 'a.pdf': replaced(sample('signed.pdf'), '10000 yen', '1000 yen') },
    'altered',
  ],
  ['a PDF with converted line ends', { 'a.pdf': replaced(pdf, /\n/g, '\r\n') }, 'altered'],
  ['a PDF that is cut short', { 'a.pdf': pdf.subarray(0, -1) }, 'altered'],
  ['a PDF with bytes before it', { 'a.pdf': joined('\n', pdf) }, 'altered'],
  ['a PDF with a line end after it', { 'a.pdf': joined(pdf, '\n') }, 'yes'],
  ['a PDF with bytes after it', { 'a.pdf': joined(pdf, 'more') }, 'cannotTell'],
  [
    'a PDF with objects in the gap of its range',
    { 'a.pdf': replaced(pdf, '00000000>', '>/A 1 /B ') },
    'altered',
  ],
  [
    'a PDF that only has a stamped attachment',
    { 'a.pdf': joined('%PDF-1.7\n1 0 obj stream\n', pdf) },
    'noStamp',
  ],
  ['a PDF without an extension', { a: pdf }, 'yes'],
  ['a PDF with too many signatures', { 'a.pdf': joined('%PDF-', ...manyRanges) }, 'unreadable'],
  ['an empty PDF before a sound one', { 'a.pdf': joined(), 'b.PDF': pdf }, 'unreadable yes'],
  ['CAdES under the name of a PDF', { 'a.pdf': attached }, 'cannotTell'],
  ['CAdES as PEM', { 'a.p7m': joined(pem) }, 'yes'],
  [
    'CAdES as PEM with a second block',
    { 'a.p7m': joined(pem.replaceAll('PKCS7', 'X'), pem) },
    'yes unstampedBytes',
  ],
  ['CAdES as PEM within a mail', { 'a.p7m': joined('MIME-Version: 1.0\n\n', pem) }, 'yes unstampedBytes'],
  ['CAdES with bytes after it', { 'a.p7m': joined(attached, 'more') }, 'yes unstampedBytes'],
  [
    'CAdES with another signature value',
    { 'a.p7m': flipped(attached, attached.indexOf(signature) + 9) },
    'altered',
  ],
  [
    'CAdES with another document and its digest',
    {
      'a.p7m': replaced(replaced(attached, '10000', '90000'), digestText(invoice), digestText(forgedInvoice)),
    },
    'altered',
  ],
  [
    'CAdES with only an evidence record',
    { 'a.p7m': replaced(attached, '\x01\x09\x10\x02\x0e', '\x01\x09\x10\x02\x31') },
    'unsupported',
  ],
  ['a sound signature with the stamp of another', samples('foreign-stamp.p7m'), 'notShown'],
  ['CAdES without its document', samples('invoice.txt.p7s'), 'contentMissing contentMissing'],
  ['a token whose document is in another folder', { 'x/a.tsr': tsr, 'y/a.txt': invoice }, 'yes'],
  ['a token beside its request only', { 'a.tsr': tsr, 'a.tsq': joined('request') }, 'contentMissing'],
  [
    'a token for the second file of its name',
    { 'a.doc': forgedInvoice, 'a.txt': invoice, 'a.tsr': tsr },
    'yes noStamp',
  ],
  [
    'a token whose name has another case and form',
    { 'が.txt': invoice, ['が.TXT.TST'.normalize('NFD')]: tsr },
    'yes',
  ],
  ['a token with a wrong signature', { a: invoice, 'a.tsr': flipped(tsr, tsr.length - 1) }, 'altered'],
  ['a token over SHA-1', { a: invoice, 'a.tsr': sample('sha1.tsr') }, 'notShown'],
  [
    'a token over the SHA-1 of another document',
    { a: forgedInvoice, 'a.tsr': sample('sha1.tsr') },
    'altered',
  ],
  [
    'XAdES',
    { 'a.xml': joined('<a><Signature xmlns="http://www.w3.org/2000/09/xmldsig#"/></a>') },
    'unsupported',
  ],
  [
    'XAdES at the end of a long file',
    { 'a.xml': joined('\ufeff <a>', ' '.repeat(CHUNK_BYTES), '<b xmlns="http://uri.etsi.org/01903"/></a>') },
    'unsupported',
  ],
  ['a text about XAdES', { 'a.txt': joined('See http://uri.etsi.org/01903') }, 'noStamp'],
  ['a text about containers', { 'a.asice': joined('vnd.etsi.asic _xmlsignatures/sig') }, 'noStamp'],
  [
    'ASiC under another name',
    { 'a.edoc': joined('PK\x03\x04 application/vnd.etsi.asic-e+zip') },
    'unsupported',
  ],
  ['an archive that begins with a stamped PDF', { 'a.tar': joined('a.pdf\0', pdf) }, 'notOpened'],
  [
    'a PDF with white space in its token',
    { 'a.pdf': replaced(pdf, /(Contents <\w{9})(\w*)00>/, '$1\r\n$2>') },
    'yes',
  ],
  ['CAdES that is padded with zeros', { 'a.p7m': joined(attached, '\0\0\0') }, 'yes'],
  ['CAdES without an ending', { a: attached }, 'yes'],
  ['a text under the name of CAdES', { 'a.p7m': joined('AAAA') }, 'unreadable'],
  ['a response under any name', { 'a.txt': invoice, 'b.dat': tsr }, 'yes'],
  ['ASiC', { 'a.asice': joined('PK\x03\x04') }, 'unsupported'],
  ['other XML and ZIP', { 'a.xml': joined('<a/>'), 'b.docx': joined('PK\x03\x04') }, 'noStamp noStamp'],
];
for (const [title, files, expected] of cases)
  test(`${title} gets: ${expected}`, async (t) => void t.is(await answersOf(files), expected));

test('an RSA signature whose DigestInfo lacks the NULL parameter verifies, in Node and in the browser', async (t) => {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const spki = publicKey.export({ type: 'spki', format: 'der' });
  const file = sample('plain-rsa.p7m');
  file.set(spki, file.indexOf(spki.subarray(0, 32)));
  const data = readSignedData(file);
  const signer = readSignerInfo(data.signers[0]);
  const digest = sha256(encode(Tag.set, signer.signedElement?.content ?? invoice));
  const digestInfo = joined(Buffer.from('302f300b06096086480165030402010420', 'hex'), digest);
  for (const [signed, isSound] of [
    [digestInfo, true],
    [flipped(digestInfo, 20), false],
    [joined(digestInfo, 'more'), false],
  ] as const) {
    const signature = privateEncrypt(privateKey, signed);
    const fault = await signatureFault(data, { ...signer, signature }, new Content([invoice]));
    t.is(fault?.answer, isSound ? undefined : 'altered');
    t.is(browser.holdsDigestInfo(spki, digestInfo, signature), isSound);
  }
});

test('a flip of a stamped byte of a PDF is an alteration, unless it hides the stamp', async (t) => {
  for (const file of [pdf, sample('signed.pdf')]) {
    const key = file.indexOf('/Contents <');
    const range = file.indexOf('/ByteRange');
    const step = Math.ceil(2_000 / runs(2_000));
    for (let at = 0; at < file.length; at += step) {
      if (key + 10 <= at && at <= file.indexOf('>', key)) continue;
      const mayHide = (key <= at && at < key + 10) || (range <= at && at < range + 13);
      t.regex(
        await answersOf({ 'a.pdf': flipped(file, at) }),
        mayHide ? /^(altered|noStamp|unreadable)/ : /^altered/,
        `byte ${at}`,
      );
    }
  }
});

test('the brackets of the /Contents string are not stamped, and yet neither of them may change', async (t) => {
  const opening = pdf.indexOf('/Contents <') + '/Contents '.length;
  for (const at of [opening, pdf.indexOf('>', opening)])
    t.regex(await answersOf({ 'a.pdf': flipped(pdf, at) }), /^(altered|unreadable)$/, `byte ${at}`);
});

test('a range that leaves out more than the /Contents string gets no yes, although its digest is right', async (t) => {
  const answerFor = (
    start: number,
    gapEnd: number,
    key = '/Contents',
    hashedFrom = start,
  ): Promise<string> => {
    const head =
      `%PDF-1.7\n1 0 obj << /ByteRange [${start} 100 ${gapEnd} ${4_200 - gapEnd}]`.padEnd(91) + key;
    const text = `${head}<${'0'.repeat(3_998)}>`.padEnd(4_200);
    const response = readTimeStampResponse(
      tokenOver(joined(text.slice(hashedFrom, 100), text.slice(gapEnd))),
    );
    const file = joined(text);
    if (response?.status === 'granted') file.write(Buffer.from(response.token).toString('hex'), 101);
    return answersOf({ 'a.pdf': file });
  };
  t.deepEqual(
    [
      await answerFor(0, 4_100),
      await answerFor(9, 4_100),
      await answerFor(0, 4_101),
      await answerFor(0, 4_100, '/Subjects'),
    ],
    // The last file has no stamp, and like the others no end.
    ['yes', 'altered', 'altered', 'unreadable'],
  );
  t.is(await answerFor(9, 4_100, '/Contents', 0), 'altered');
});

test('a range must have four numbers and cover its own entry, and may hold comments', async (t) => {
  const answerFor = (range: string, isInside = true): Promise<string> => {
    const entry = `/ByteRange [${range}]`;
    const head = `%PDF-1.7\n1 0 obj << ${isInside ? entry : ''}`.padEnd(91);
    const text = `${head}/Contents<${'0'.repeat(3_998)}>`.padEnd(4_200);
    const response = readTimeStampResponse(tokenOver(joined(text.slice(0, 100), text.slice(4_100))));
    const file = joined(text, isInside ? '' : entry);
    if (response?.status === 'granted') file.write(Buffer.from(response.token).toString('hex'), 101);
    return answersOf({ 'a.pdf': file });
  };
  t.is(await answerFor('0 100 % the gap\n4100\x00100'), 'yes');
  t.is(await answerFor('0 100 4100 100 4200 0'), 'altered');
  t.is(await answerFor('0 100 4100 100', false), 'altered');
});

test('the row of an earlier revision says what was added', async (t) => {
  const reasons = (await rowsOf(samples('signed-then-stamped.pdf'))).map((row) =>
    row.reason.en.includes('later additions'),
  );
  t.deepEqual(reasons, [true, false]);
});

test('a period hides only sound stamps of a known TSA', async (t) => {
  const time = (await rowsOf({ 'a.pdf': pdf }))[0]?.time ?? taiNs(0n);
  const next = taiNs(time + 1n);
  t.is(await answersOf({ 'a.pdf': pdf }, { from: time, until: next }), 'yes');
  t.is(await answersOf({ 'a.pdf': pdf }, { from: next }), '');
  t.is(await answersOf({ 'a.pdf': pdf }, { until: time }), '');
  const files = {
    'a.tsr': tsr,
    'b.pdf': joined(pdf, 'more'),
    'c.pdf': flipped(pdf, 20),
    'd.txt': forgedInvoice,
    'e.pdf': forgedInvoice,
  };
  t.is(await answersOf(files, { until: taiNs(0n) }), 'contentMissing cannotTell altered noStamp unreadable');
  t.is(await answersOf({ 'a.pdf': pdf }, { from: next }, () => null), 'noEvidence');
});

test('a large PDF is read in chunks, and its range is found across their border', async (t) => {
  const make = async (length: number): Promise<Buffer> =>
    joined((await stampedPdf(askOn(1), 'x'.repeat(length))) ?? '');
  const offset = (await make(0)).indexOf('/ByteRange');
  for (const before of [0, 5, 15]) {
    const source = blobSource(new Blob([new Uint8Array(await make(2 * CHUNK_BYTES - offset - before))]));
    const read: typeof source.read = (at, length) =>
      length > 1.1 * CHUNK_BYTES ? Promise.reject(new Error('too much')) : source.read(at, length);
    for await (const row of eachRow(
      [{ name: 'a.pdf', open: () => Promise.resolve({ ...source, read }) }],
      trustingJudge,
    ))
      t.is(row.answer, 'yes');
  }
});

test('the browser computes the same digests of documents as Node', (t) => {
  for (const name of [
    'sha1',
    'sha224',
    'sha256',
    'sha384',
    'sha512',
    'ripemd160',
    'sha3-256',
    'sha3-384',
    'sha3-512',
  ] as const) {
    const [ours, theirs] = [createHasher(name), browser.createHasher(name)].map((hasher) => {
      for (const part of [pdf, invoice]) hasher.update(part);
      return [...hasher.copy().digest(), ...hasher.digest()];
    });
    t.deepEqual(ours, theirs);
  }
});
