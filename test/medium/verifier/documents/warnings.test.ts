/** Tests that stamping an edited document again does not hide the edit: the document fails or gets a warning. An unedited document gets no warning. */

import { createHash } from 'node:crypto';
import test from 'ava';
import { exitCodeOfCheck, printReport } from '../../../../cmd/taactl/commands/check/output.js';
import { CHUNK_BYTES } from '#verifier/documents/source.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { resultHeadline } from '#verifier/documents/output/report/check-report.js';
import { reportPage } from '#verifier/documents/output/report/html.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import {
  april,
  askOn,
  recordOf,
  replaced,
  sample,
  tokenOver,
  trustingJudge,
  withLastStampBroken,
  type Files,
} from '../../../support/verifier/documents/documents.js';
import { contract, Draft } from '../../../support/verifier/documents/pdf-edits.js';
import { handlers, protect } from '../../../support/verifier/documents/pdf-protection.js';
import {
  appendRevision,
  emptyStamp,
  fillStamp,
  newPdf,
  pdfText,
  stream,
  withAmountChanged,
  withEntries,
  withStamp,
} from '../../../support/verifier/documents/pdf-updates.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import {
  emptySignature,
  fillSignature,
  signatureOver,
  withoutSigners,
} from '../../../support/verifier/documents/signatures.js';

const plain = (text: string): string => text.replace(/[\u2068\u2069]/g, '');
const edited = (bytes: Uint8Array): Buffer => replaced(bytes, '10000 yen', '90000 yen');
const restamped = (pdf: Uint8Array): Promise<Buffer> => withStamp(pdf, askOn(2));
const beside = (name: string, bytes: Uint8Array): Files => ({
  [name]: bytes,
  'new.tsr': tokenOver(bytes, 2),
});

const newInvoice = async (): Promise<Uint8Array> => (await stampedPdf(askOn(1))) ?? new Uint8Array(0);
const contentsOf = (pdf: Uint8Array): string => /\/Contents (<\w+>)/.exec(pdfText(pdf))?.[1] ?? '';
const zeroed = (pdf: Uint8Array): Buffer =>
  replaced(pdf, contentsOf(pdf), contentsOf(pdf).replace(/\w/g, '0'));
const covered = (pdf: Uint8Array): Promise<Buffer> => withStamp(pdf, askOn(2), { rect: [72, 700, 300, 740] });

/** The signatures of pyHanko and OpenSSL, with another type for the attribute that holds their time-stamp. */
const signed = replaced(sample('signed.pdf'), /(?<=2A864886F70D01091002)0E/i, '7F');
const signedCades = replaced(sample('attached.p7m'), '\x01\x09\x10\x02\x0e', '\x01\x09\x10\x02\x7f');
const signedAndEdited = appendRevision(signed, { 3: stream('BT (Amount: 90000 yen) Tj ET') });

/** Adds a field with a picture to the page of `signed`, or of the invoice. */
function withSeal(pdf: Uint8Array, entries: string): Buffer {
  const text = pdfText(pdf);
  const lists = [...text.matchAll(/\n(\d+) 0 obj\n((?:(?!endobj).)*\/(?:Annots|Fields) \[.*?)\nendobj/gs)];
  return appendRevision(pdf, {
    ...Object.fromEntries(
      lists.map(([, number, body = '']) => [number, body.replace(/\/(Annots|Fields) \[[^\]]*/, '$& 90 0 R')]),
    ),
    90: `<< /Subtype /Widget /FT /Sig /T (Seal) /Rect [72 700 300 740] ${entries} >>`,
  });
}

const signedVisibly = (pdf: Uint8Array): Buffer => fillSignature(withSeal(pdf, `/V ${emptySignature}`));

function withContents(pdf: Uint8Array, contents: Uint8Array): Buffer {
  const old = contentsOf(pdf);
  return replaced(
    pdf,
    old,
    `<${Buffer.from(contents)
      .toString('hex')
      .padEnd(old.length - 2, '0')}>`,
  );
}

const signedWith = (sign: (range: Uint8Array) => Uint8Array): Buffer =>
  fillSignature(newPdf({ ...contract, 40: emptySignature }), sign);
/** adbe.pkcs7.sha1 */
const overSha1 = (range: Uint8Array): Uint8Array =>
  signatureOver(createHash('sha1').update(range).digest(), { isAttached: true });
/** adbe.x509.rsa_sha1 */
const bareRsa = (): Uint8Array => Uint8Array.of(4, 1, 1);

const bill = sample('invoice.txt');
const ofSupplier = signatureOver(bill);

/** As pdf-lib saves a stamped invoice after an edit. */
const savedAnew = newPdf(
  { ...contract, 40: `<< /ByteRange [0 716 8910 289] /Contents ${contentsOf(sample('stamped.pdf'))} >>` },
  { format: 'objectStream' },
);
const withNewStamp = (pdf: Uint8Array): Promise<Buffer> =>
  fillStamp(appendRevision(pdf, { 50: emptyStamp }, { format: 'stream' }), askOn(2));

const compressed = newPdf(contract, { format: 'objectStream' });
const withPassword = newPdf(contract, {
  format: 'objectStream',
  protection: protect(handlers['AES-256'], { password: 'secret' }),
});

/** A form that Adobe's signature unlocks for filling in, and that was filled in. */
function filledInForm(permission: string): Buffer {
  return newPdf({
    ...contract,
    1: withEntries(contract[1] ?? '', `/Perms << /${permission} 40 0 R >>`),
    40: `<< /ByteRange [0 1 2 3] /Contents ${contentsOf(signed)} >>`,
  });
}

const attaching = (...names: readonly string[]): Buffer =>
  newPdf({
    ...contract,
    1: withEntries(contract[1] ?? '', '/Names << /EmbeddedFiles << /Kids [40 0 R] >> >>'),
    40: `<< /Names [${names.map((name) => `(key) << /UF ${name} >>`).join(' ')}] >>`,
  });

/** The MAC of ISO/TS 32004 has a byte range that ends its revision, as that of a stamp does. */
function withMac(): Buffer {
  const space = ' '.repeat(20);
  const pdf = newPdf(contract, { trailer: `/Root 1 0 R /AuthCode << /ByteRange [${space}] /MAC <3000> >>` });
  const start = pdf.indexOf('<3000>');
  const end = pdf.indexOf('<3000>') + '<3000>'.length;
  pdf.write(`0 ${start} ${end} ${pdf.length - end}`, pdf.indexOf(space));
  return pdf;
}

/** Makes the files of a check, perhaps from an invoice that was stamped on 1 April. */
type History = (invoice: Uint8Array) => Files | Promise<Files>;

const histories: readonly (readonly [string, History, string])[] = [
  ['a renewed stamp', async (invoice) => ({ 'a.pdf': await restamped(invoice) }), 'yes'],
  ['object streams without an old stamp', async () => ({ 'a.pdf': await withNewStamp(compressed) }), 'yes'],
  ['an old stamp in an object stream', async () => ({ 'a.pdf': await withNewStamp(savedAnew) }), 'altered'],
  ['an old stamp in an object stream, and a new token file', () => beside('a.pdf', savedAnew), 'altered'],
  [
    'an old stamp in an object stream that a later revision frees',
    async () => ({
      'a.pdf': await withNewStamp(appendRevision(savedAnew, { 40: null, 1000: null }, { format: 'stream' })),
    }),
    'altered',
  ],
  [
    'a sound stamp that a later revision repeats in an object stream',
    (invoice) => ({
      'a.pdf': appendRevision(
        invoice,
        { 40: `<< /ByteRange [0 1 2 3] /Contents ${contentsOf(invoice)} >>` },
        { format: 'objectStream' },
      ),
    }),
    'yes',
  ],
  [
    'an erased token and a later edit',
    async (invoice) => ({ 'a.pdf': await restamped(withAmountChanged(zeroed(invoice))) }),
    'changed',
  ],
  [
    'a token that is not hexadecimal and a later edit',
    async (invoice) => ({ 'a.pdf': await restamped(withAmountChanged(replaced(invoice, '00>', 'zz>'))) }),
    'changed',
  ],
  [
    'a token under another key and a later edit',
    async (invoice) => ({
      'a.pdf': await restamped(withAmountChanged(replaced(invoice, '/Contents <', '/Comments <'))),
    }),
    'changed',
  ],
  [
    'an erased token and an edit in place',
    async (invoice) => ({ 'a.pdf': await restamped(edited(zeroed(invoice))) }),
    'yes notCompared',
  ],
  [
    'an erased token and an edit that moves bytes',
    (invoice) => beside('a.pdf', replaced(zeroed(invoice), '10000 yen', '100000 yen')),
    'yes notCompared',
  ],
  [
    'a broken token and an edit in place',
    async (invoice) => ({ 'a.pdf': await restamped(edited(withLastStampBroken(invoice))) }),
    'yes notCompared',
  ],
  [
    'the stale range of a merged file',
    () => beside('a.pdf', newPdf({ ...contract, 40: '<< /ByteRange [0 716 800 289] /Contents (0\\202) >>' })),
    'yes notCompared',
  ],
  [
    'space that is reserved for a signature',
    () => beside('a.pdf', newPdf({ ...contract, 40: '<< /ByteRange [0 0 0 0] /Contents <0000> >>' })),
    'yes',
  ],
  ['a MAC', () => beside('a.pdf', withMac()), 'yes'],
  ['no more than an erased token', (invoice) => ({ 'a.pdf': zeroed(invoice) }), 'noStamp'],
  ['no more than a signature', () => ({ 'a.pdf': edited(signed) }), 'noStamp'],
  ['a sound signature', () => beside('a.pdf', signed), 'yes'],
  ['a signature and an edit in place', () => beside('a.pdf', edited(signed)), 'yes signatureMismatch'],
  ['a signature and a later edit', () => beside('a.pdf', signedAndEdited), 'yes changedAfterSignature'],
  [
    'a signature and bytes that are not understood',
    () => beside('a.pdf', Buffer.concat([signed, Buffer.from('garbage')])),
    'yes notCompared',
  ],
  ['a signature over the SHA-1 of its range', () => beside('a.pdf', signedWith(overSha1)), 'yes'],
  [
    'a signature over the SHA-1 of its range, and an edit in place',
    () => beside('a.pdf', edited(signedWith(overSha1))),
    'yes signatureMismatch',
  ],
  ['a bare RSA signature', () => beside('a.pdf', signedWith(bareRsa)), 'yes notCompared'],
  [
    'a bare RSA signature and an edit that moves bytes',
    () => beside('a.pdf', replaced(signedWith(bareRsa), '10000 yen', '100000 yen')),
    'yes signatureMismatch',
  ],
  [
    'an erased signature',
    () =>
      beside(
        'a.pdf',
        signedWith(() => new Uint8Array(0)),
      ),
    'yes notCompared',
  ],
  [
    'an erased signature and an edit that moves bytes',
    () =>
      beside(
        'a.pdf',
        replaced(
          signedWith(() => new Uint8Array(0)),
          '10000 yen',
          '100000 yen',
        ),
      ),
    'yes notCompared',
  ],
  [
    'reserved space in an object stream',
    () =>
      beside(
        'a.pdf',
        newPdf(
          { ...contract, 40: '<< /ByteRange [0 0 0 0] /Contents <0000> >>' },
          { format: 'objectStream' },
        ),
      ),
    'yes',
  ],
  [
    'an old stamp in an object stream, under an escaped key',
    (invoice) =>
      beside(
        'a.pdf',
        newPdf(
          { ...contract, 40: `<< /Byte#52ange [0 1 2 3] /Contents ${contentsOf(invoice)} >>` },
          { format: 'objectStream' },
        ),
      ),
    'altered',
  ],
  [
    'a note in an object stream beside reserved space',
    () =>
      beside(
        'a.pdf',
        newPdf({ ...contract, 40: '[<< /Contents (Paid) >> /ByteRange]' }, { format: 'objectStream' }),
      ),
    'yes',
  ],
  ['a sound CAdES signature', () => beside('a.p7m', signedCades), 'yes'],
  ['an edit in a CAdES signature', () => beside('a.p7m', edited(signedCades)), 'yes signatureMismatch'],
  ['an outdated signature for usage rights', () => beside('a.pdf', filledInForm('UR3')), 'yes'],
  [
    'an outdated signature beside one for usage rights',
    () => {
      const another = contentsOf(signedWith(signatureOver));
      const form = appendRevision(filledInForm('UR3'), {
        41: `<< /ByteRange [0 1 2 4] /Contents ${another} >>`,
      });
      return beside('a.pdf', form);
    },
    'yes signatureMismatch',
  ],
  [
    'an outdated certifying signature',
    () => beside('a.pdf', filledInForm('DocMDP')),
    'yes signatureMismatch',
  ],
  [
    'a matching token over SHA-1',
    () => ({ ...beside('a', sample('invoice.txt')), 'a.tsr': sample('sha1.tsr') }),
    'yes',
  ],
  [
    'a time-stamp that draws on a stamped page',
    async (invoice) => ({ 'a.pdf': await covered(invoice) }),
    'yes visibleStamp',
  ],
  [
    'a time-stamp that draws on a signed page',
    () => beside('a.pdf', withSeal(signed, '/V << /SubFilter /ETSI.RFC3161 >>')),
    'yes visibleStamp',
  ],
  ['a visible signature', (invoice) => beside('a.pdf', signedVisibly(invoice)), 'yes'],
  ['an empty field that only reserves a place', (invoice) => beside('a.pdf', withSeal(invoice, '')), 'yes'],
  [
    'an unsigned field that draws',
    (invoice) => beside('a.pdf', withSeal(invoice, '/AP << /N 4 0 R >>')),
    'yes visibleField',
  ],
  [
    'a picture whose signature is a dummy',
    (invoice) => beside('a.pdf', withSeal(invoice, '/V << /ByteRange [0 1 2 99999] >>')),
    'yes visibleField',
  ],
  [
    'a picture that repeats an earlier signature',
    () => beside('a.pdf', withSeal(signed, `/V << ${/\/ByteRange[^\]]*]/.exec(pdfText(signed))?.[0]} >>`)),
    'yes visibleField',
  ],
  [
    'a token that is made to look like a signature, and a later edit',
    async (invoice) => ({
      'a.pdf': await restamped(withAmountChanged(withContents(invoice, Uint8Array.of(4, 1, 1)))),
    }),
    'changed',
  ],
  [
    'CMS without signers in place of its token, and a later edit',
    async (invoice) => ({
      'a.pdf': await restamped(withAmountChanged(withContents(invoice, withoutSigners))),
    }),
    'changed',
  ],
  [
    'CMS without signers in place of its signature',
    () => beside('a.pdf', edited(withContents(signed, withoutSigners))),
    'yes notCompared',
  ],
  [
    'an erased token and an erased range',
    (invoice) => beside('a.pdf', replaced(zeroed(invoice), /ByteRange \[[^\]]*/, 'ByteRange [0 0 0 0')),
    'yes notCompared',
  ],
  [
    'a sound signature beside it',
    () => ({ ...beside('a.txt', bill), 'a.txt.p7s': ofSupplier }),
    'yes noStamp',
  ],
  [
    'an outdated signature beside it',
    () => ({ ...beside('a.txt', edited(bill)), 'a.txt.p7s': ofSupplier }),
    'yes signatureMismatch noStamp',
  ],
  [
    'an outdated signature under its stem',
    () => ({ ...beside('a.txt', edited(bill)), 'a.p7s': ofSupplier }),
    'yes signatureMismatch noStamp',
  ],
  [
    "another file's signature under its stem",
    () => ({ ...beside('a.txt', edited(bill)), 'a.p7s': ofSupplier, 'b.txt': bill }),
    'yes noStamp noStamp',
  ],
  [
    'a damaged signature beside it',
    () => ({ ...beside('a.txt', bill), 'a.txt.p7s': ofSupplier.subarray(1) }),
    'yes notCompared unreadable',
  ],
  [
    'an outdated signature in its ZIP file',
    () =>
      beside(
        'a.zip',
        zipOf([
          ['a.txt', edited(bill)],
          ['a.txt.p7s', ofSupplier],
        ]),
      ),
    'yes signatureMismatch',
  ],
  [
    'a plain PDF within its signature',
    () => beside('a.pdf.p7m', signatureOver(compressed, { isAttached: true })),
    'yes',
  ],
  [
    'a stamped PDF within its signature',
    (invoice) => beside('a.p7m', signatureOver(edited(invoice), { isAttached: true })),
    'yes notSearched',
  ],
  [
    'a signature within its signature',
    () => beside('a.p7m', signatureOver(edited(signedCades), { isAttached: true })),
    'yes notSearched',
  ],
  ['the form of an office file', () => beside('a.docx', zipOf([['word/document.xml', bill]])), 'yes'],
  [
    'the signature of an office file',
    () => beside('a.docx', zipOf([['_xmlsignatures/sig1.xml', bill]])),
    'yes notSearched',
  ],
  ['object streams behind a password', () => beside('a.pdf', withPassword), 'yes notSearched'],
  [
    'a password but no object streams',
    () =>
      beside('a.pdf', newPdf(contract, { protection: protect(handlers['AES-256'], { password: 'secret' }) })),
    'yes',
  ],
  [
    'an attached PDF',
    async () => ({ 'a.pdf': await withNewStamp(attaching('(a.xml)', '(a.pdf)')) }),
    'yes notSearched',
  ],
  [
    'attached data',
    async () => ({ 'a.pdf': await withNewStamp(attaching('(a.xml)', '<feff8868002e006300730076>')) }),
    'yes',
  ],
  ['the form of an e-mail', () => beside('a.eml', Buffer.from('Subject: invoice')), 'yes notSearched'],
  ['the form of a ZIP file', () => beside('a.zip', zipOf([['a.pdf', signed]])), 'yes'],
  [
    'a ZIP file within',
    (invoice) => beside('a.zip', zipOf([['b.zip', zipOf([['a.pdf', edited(invoice)]])]])),
    'yes notSearched',
  ],
  [
    'a ZIP password',
    (invoice) => beside('a.zip', zipOf([['a.pdf', invoice]], { flags: 1 })),
    'yes notSearched',
  ],
  [
    'a damaged ZIP directory',
    (invoice) => beside('a.zip', zipOf([['a.pdf', invoice]]).subarray(1)),
    'yes notSearched',
  ],
  [
    'an edited PDF in its ZIP file',
    () => beside('a.zip', zipOf([['a.pdf', signedAndEdited]])),
    'yes changedAfterSignature',
  ],
];
for (const [title, history, expected] of histories)
  test(`a document with ${title} gets: ${expected}`, async (t) => {
    const { documents } = await recordOf(await history(await newInvoice()));
    const results = documents.map(({ answer, warnings }) => [answer, ...warnings.map(({ code }) => code)]);
    t.is(results.flat().join(' '), expected);
  });

const knowingOnlyTheSecondTsa: AskTaas = (token, bytes) =>
  token.genTime.startsWith('20260402') ? trustingJudge(token, bytes) : null;

test('the matching stamp of an unknown TSA is a remark, and no warning', async (t) => {
  const invoice = await newInvoice();
  const [result] = (await recordOf({ 'a.pdf': await restamped(invoice) }, {}, knowingOnlyTheSecondTsa))
    .documents;
  t.deepEqual(result?.warnings, []);
  t.regex(result?.reason.en ?? '', /another stamp, of 2026-04-01/);
});

test('a first stamp may draw on its page, because no earlier version has a date', async (t) => {
  const draft = new Draft();
  draft.addField(`/Subtype /Widget /FT /Sig /V ${draft.add(emptyStamp)} /Rect [5 5 50 50]`);
  const pdf = await fillStamp(draft.saveOnto(newPdf(contract)), askOn(1));
  t.like((await recordOf({ 'a.pdf': pdf })).documents, [{ answer: 'yes', warnings: { length: 0 } }]);
});

test('the version that a warning or a remark names is the stamped or signed file', async (t) => {
  const invoice = await newInvoice();
  for (const [files, earlier] of [
    [{ 'a.pdf': await covered(invoice) }, invoice],
    [beside('a.pdf', signedAndEdited), signed],
    [beside('a.pdf', signedVisibly(invoice)), invoice],
    [beside('a.pdf', signedVisibly(signed)), signed],
  ] as const) {
    const [result] = (await recordOf(files)).documents;
    const { en, ja } = result?.warnings[0]?.text ?? result?.reason ?? { en: '', ja: '' };
    t.true(en.includes(`the first ${earlier.length} bytes`), en);
    t.true(ja.includes(`先頭 ${earlier.length} バイト`), ja);
  }
});

test('the warning of a ZIP file names a file in it, and counts the others', async (t) => {
  const zip = zipOf(['a.pdf', 'b.pdf', 'c.pdf'].map((name) => [name, edited(signed)]));
  const [result] = (await recordOf(beside('x.zip', zip))).documents;
  t.regex(plain(result?.warnings[0]?.text.en ?? ''), /^a\.pdf and 2 other files: a signature no longer/);
});

test("a document is also listed in the period of any TSA's earlier stamp, but not in that of a renewal", async (t) => {
  const invoice = await newInvoice();
  const files = { 'a.pdf': await withStamp(await covered(invoice), askOn(3)) };
  const daysListed = async (judge: AskTaas): Promise<readonly number[]> => {
    const days = [];
    for (const day of [1, 2, 3])
      if ((await recordOf(files, { from: april(day), until: april(day + 1) }, judge)).documents.length > 0)
        days.push(day);
    return days;
  };
  t.deepEqual(await daysListed(trustingJudge), [1, 2]);
  t.deepEqual(await daysListed(knowingOnlyTheSecondTsa), [1, 2]);
});

test('table, CSV, JSON and report show a warning, the banner counts it, and the exit code stays 0', async (t) => {
  const invoice = await newInvoice();
  const record = await recordOf({ 'a.pdf': invoice, 'b.pdf': await covered(invoice) });
  const report = { ...record, fileCount: 2, proofs: [] };
  const printed = (format: 'table' | 'csv' | 'json'): string => {
    let text = '';
    const stdout = { write: (part: string) => void (text += part) };
    printReport(
      { environment: { TAACTL_COLUMNS: '1000' }, stdout, stderr: { write: () => undefined } },
      format,
      'en',
      report,
    );
    return text;
  };
  const version = `with the version of 2026-04-01 00:00:00 UTC, which is the first ${invoice.length} bytes of the file`;
  const text = `A later time-stamp draws on a page, and may cover text\\. Compare ${version}\\.`;
  const clauses = `a later time-stamp draws on a page, and may cover text; compare ${version}`;
  t.regex(
    printed('table'),
    new RegExp(
      `\nb\\.pdf .* Warning: ${text} .*\n2 documents: 2 Yes, by audits\\. 1 document has a warning\\.`,
    ),
  );
  t.regex(printed('csv'), new RegExp(`,Warning\r\na\\.pdf.*,Yes,\r\n(b\\.pdf.*,Yes,"${text}"\r\n){2}$`));
  t.like(JSON.parse(printed('json')), {
    result: 'yes',
    documentsWithWarnings: 1,
    documents: [{ warnings: { length: 0 } }, { warnings: [{ code: 'visibleStamp', text: clauses }] }],
  });
  t.is(exitCodeOfCheck(report, true), 0);
  const { tone, title, lead } = resultHeadline(record);
  t.deepEqual([tone, title.en], ['doubt', 'The TAA vouches for every date, but read the warnings']);
  t.regex(plain(lead.en), /^Warning: b\.pdf\n2 documents: 2 Yes, by audits\. 1 document has a warning\./);
  t.regex(
    reportPage(record, 'en'),
    new RegExp(`With a warning</strong></th><td>1<.*b\\.pdf.*${text}.*a\\.pdf.*edited before that stamp`),
  );
  t.regex(reportPage(record, 'ja'), /警告のある文書は 1 件です.*ページに描画.*用語の説明.*問題なし.*警告/);
});

test('the banner names the documents that failed, the gravest first, and only good documents have a green Yes', async (t) => {
  const invoice = await newInvoice();
  const changed = withAmountChanged(invoice);
  const files = { 'good.pdf': invoice, 'x.pdf': edited(invoice) };
  const record = await recordOf({
    ...files,
    ...Object.fromEntries([1, 2, 3, 4].map((i) => [`${i}.pdf`, changed])),
  });
  t.regex(
    plain(resultHeadline(record).lead.en),
    /^Altered: x\.pdf\nChanged after the stamp: 1\.pdf, 2\.pdf, 3\.pdf and 1 more\n6 documents/,
  );
  const rows = reportPage(record, 'en').split('id="rows"')[1] ?? '';
  t.is(rows.split('<strong class="good">Yes, by audits<').length - 1, 1);
});

test('an old token says that it does not match the document after which it is named', async (t) => {
  const changed = edited(sample('invoice.txt'));
  const files = {
    'x/a.txt': changed,
    'x/a.txt.tsr': tokenOver(changed, 2),
    'x/a.tsr': sample('invoice.txt.tsr'),
  };
  const old = (await recordOf(files)).documents.find(({ file }) => file === 'x/a.tsr');
  t.is(old?.answer, 'contentMissing');
  t.regex(plain(old?.reason.en ?? ''), /^It is named after a\.txt, which it does not match/);
});

test('a text file with converted line ends is altered, with a hint', async (t) => {
  // The first line end lies across the border of two chunks.
  const lines = ['x'.repeat(CHUNK_BYTES - 1), '1,10000 yen', ''];
  const lf = Buffer.from(lines.join('\n'));
  const crLf = Buffer.from(lines.join('\r\n'));
  for (const [stamped, file, hint] of [
    [lf, crLf, /stamped\. Only its line ends differ.*has LF\.$/],
    [crLf, lf, /stamped\. Only its line ends differ.*has CR LF\.$/],
    [lf, edited(crLf), /that was stamped\.$/],
  ] as const) {
    const [result] = (await recordOf({ 'a.csv': file, 'a.csv.tsr': tokenOver(stamped) })).documents;
    t.is(result?.answer, 'altered');
    t.regex(result?.reason.en ?? '', hint);
  }
});

test('a document is called unchanged only under a good token, and never said to match a forged one', async (t) => {
  const token = tokenOver(bill);
  const backdated = replaced(token, '20260401', '20260301');
  // A token ends with its signature.
  const forged = token.map((byte, i) => (i === token.length - 1 ? byte ^ 1 : byte));
  const withoutEvidence: AskTaas = () => null;
  const cases = [
    [bill, token, trustingJudge, { answer: 'yes', integrity: 'unchanged' }],
    [bill, token, withoutEvidence, { answer: 'noEvidence', integrity: 'matches' }],
    [bill, forged, trustingJudge, { answer: 'altered', integrity: 'altered' }],
    [bill, backdated, trustingJudge, { answer: 'altered', integrity: 'altered' }],
    [edited(bill), token, trustingJudge, { answer: 'altered', integrity: 'altered' }],
    [edited(bill), token, withoutEvidence, { answer: 'altered', integrity: 'altered' }],
  ] as const;
  for (const [i, [document, stamp, judge, expected]] of cases.entries()) {
    const { documents } = await recordOf({ 'a.txt': document, 'a.txt.tsr': stamp }, {}, judge);
    t.like(documents, [expected], `case ${i}`);
  }
});
