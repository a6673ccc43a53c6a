/** Tests extracting the evidence from the PDF of an audit certificate: the original, copies saved by other programs, and forgeries. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { readPrintedCertificate, type PrintedCertificate } from '#verifier/documents/printed-certificate.js';
import { bytesSource } from '#verifier/documents/source.js';
import { directoryFor } from '../../../support/directory-for.js';
import { saveAttachments } from '../../../support/reporting/printed-certificates.js';
import { testWith } from '../../../support/test-with.js';
import {
  contractWith,
  stamped,
  withAttachments,
  type Attached,
} from '../../../support/verifier/documents/attachments.js';
import { recordOf, replaced, sample } from '../../../support/verifier/documents/documents.js';
import { handlers, protect } from '../../../support/verifier/documents/pdf-protection.js';
import {
  appendRevision,
  deflatedStream,
  stream,
  xrefFormats,
} from '../../../support/verifier/documents/pdf-updates.js';

const read = (pdf: Uint8Array): Promise<PrintedCertificate> =>
  readPrintedCertificate({ name: 'sheet.pdf', open: () => Promise.resolve(bytesSource(pdf)) });

/** The attachments in Base64, or the code of the fault. */
async function contentsOf(pdf: Uint8Array): Promise<unknown> {
  const { evidence } = await read(pdf);
  if (!evidence.ok) return evidence.code;
  const { certificate, receipt, doubts, genesis } = evidence;
  return [certificate, receipt, ...doubts, genesis].map(
    (bytes) => bytes && Buffer.from(bytes).toString('base64'),
  );
}

const parts = {
  'cert-6.p7m': Buffer.from('certificate'),
  'cert-6.receipt': Buffer.from('receipt'),
  'cert-6.doubts': Buffer.from('doubts'),
  'cert-6.2.doubts': Buffer.from('more doubts'),
  'cert-6.genesis': Buffer.from('genesis'),
};
const allParts = Object.values(parts).map((bytes) => bytes.toString('base64'));

const numbered = (count: number, nameOf: (i: number) => string, data: string): Attached =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [nameOf(i), data]));

const zeros = (megabytes: number): string => deflatedStream('\0'.repeat(megabytes * 1e6));

testWith(
  'qpdf',
  'mutool',
  'pdfdetach',
)(
  'a certificate that release 0.13.0 printed keeps its attachments when qpdf or MuPDF saves it anew',
  async (t) => {
    const cwd = directoryFor(t, 'taa-resaved-');
    writeFileSync(join(cwd, 'in.pdf'), sample('printed-certificate.pdf'));
    const { folder } = saveAttachments(join(cwd, 'in.pdf'));
    const expected = ['p7m', 'receipt', 'doubts', 'genesis'].map((part) =>
      readFileSync(join(folder, `cert-6.${part}`), 'base64'),
    );
    const cases = [
      ['cp', expected],
      ['qpdf --object-streams=generate', expected],
      ['qpdf --linearize --object-streams=generate', expected],
      ['qpdf --qdf', expected],
      ['qpdf --encrypt  owner 256 -- --object-streams=generate', expected],
      ['mutool clean -gggg -z', expected],
      ['mutool clean -d', expected],
      ['mutool clean -E aes-128 -O owner', expected],
      ['qpdf --encrypt secret owner 256 --', 'encrypted'],
      ['qpdf --encrypt secret owner 256 -- --object-streams=generate', 'encrypted'],
      ['qpdf --remove-attachment=cert-6.receipt', 'noCertificate'],
    ] as const;
    for (const [command, contents] of cases) {
      const [program = '', ...words] = command.split(' ');
      execFileSync(program, [...words, 'in.pdf', 'out.pdf'], { cwd, stdio: 'pipe' });
      t.deepEqual(await contentsOf(readFileSync(join(cwd, 'out.pdf'))), contents, command);
    }
  },
);

test('attachments are read in each layout of a PDF, and under each encryption without a password', async (t) => {
  for (const format of xrefFormats)
    t.deepEqual(await contentsOf(contractWith(parts, { format })), allParts, format);
  for (const name of ['RC4 of 128 bits', 'AES-128'] as const) {
    const protection = protect(handlers[name]);
    t.deepEqual(await contentsOf(contractWith(parts, { protection })), allParts, name);
  }
});

test('a PDF without exactly one readable certificate gives the cause', async (t) => {
  const cases = [
    [contractWith({}), 'noCertificate'],
    [sample('stamped.pdf'), 'noCertificate'],
    [contractWith({ 'dinner.receipt': Buffer.from('receipt') }), 'noCertificate'],
    [contractWith({ ...parts, 'cert-7.receipt': Buffer.from('another') }), 'severalCertificates'],
    [contractWith({ ...parts, 'cert-7.p7m': Buffer.from('another') }), 'severalCertificates'],
    [contractWith(parts, { protection: protect(handlers['AES-128'], { password: 'secret' }) }), 'encrypted'],
    [contractWith({ ...parts, 'cert-7.genesis': Buffer.from('another') }), 'severalCertificates'],
    [contractWith(parts).subarray(0, -20), 'unreadable'],
    // A doubts file that cannot be read is never left out.
    [contractWith({ ...parts, 'cert-6.doubts': stream('damaged', '/Filter /FlateDecode') }), 'unreadable'],
    [contractWith({ ...parts, 'cert-6.doubts': stream('00>', '/Filter /ASCIIHexDecode') }), 'unusual'],
    [contractWith({ ...parts, 'cert-6.doubts': 'null' }), 'unreadable'],
  ] as const;
  for (const [i, [pdf, code]] of cases.entries()) t.is(await contentsOf(pdf), code, `case ${i}`);
});

test('the attachments of a certificate are limited in size, in total and in number', async (t) => {
  const doubtsName = (i: number): string => `cert-6.${i + 3}.doubts`;
  const beyond = [
    { 'cert-6.receipt': zeros(11) },
    { 'cert-6.receipt': zeros(70) },
    numbered(8, doubtsName, zeros(9)),
    numbered(99, doubtsName, stream('doubts')),
  ];
  for (const files of beyond) t.is(await contentsOf(contractWith({ ...parts, ...files })), 'limit');
  const hundredDoubts = contractWith({ ...parts, ...numbered(98, doubtsName, stream('doubts')) });
  t.true((await read(hundredDoubts)).evidence.ok);
});

test('other attachments are never opened, and only plain ones leave a PDF a mere certificate', async (t) => {
  const damaged = stream('damaged', '/Filter /FlateDecode');
  const withNotes = contractWith({ ...numbered(2_000, (i) => `note-${i}.txt`, damaged), ...parts });
  const withContract = contractWith({ 'contract.pdf': damaged, ...parts });
  t.deepEqual([await contentsOf(withNotes), await contentsOf(withContract)], [allParts, allParts]);
  t.like(await read(withNotes), { holdsOnlyCertificate: true, isStamped: false });
  t.like(await read(withContract), { holdsOnlyCertificate: false, isStamped: false });
});

test('a stamped PDF gives its attachments only while it is unchanged', async (t) => {
  t.like(await read(await stamped(sample('printed-certificate.pdf'))), {
    isStamped: true,
    evidence: { ok: true },
  });
  t.is(await contentsOf(replaced(await stamped(contractWith(parts)), '10000 yen', '90000 yen')), 'changed');
  t.is(await contentsOf(withAttachments(await stamped(contractWith({})), parts)), 'changed');
  const withStrayText = Buffer.concat([await stamped(contractWith(parts)), Buffer.from('Total 90000\n')]);
  t.is(await contentsOf(appendRevision(withStrayText, {})), 'changed');
});

test('the check of documents does not open a printed certificate, and names the command that does', async (t) => {
  const { documents } = await recordOf({
    'sheet.pdf': sample('printed-certificate.pdf'),
    'other.pdf': contractWith({ 'contract.pdf': Buffer.from('contract') }),
    'signed.pdf': contractWith({ 'birth-cert-2024.p7m': Buffer.from('signed') }),
    'cover.pdf': contractWith({ ...parts, 'contract.pdf': Buffer.from('contract') }),
  });
  t.deepEqual(
    documents.map(({ file, answer, reason }) => [
      file,
      answer,
      reason.en.includes('taactl cert verify'),
      reason.ja.includes('taactl cert verify'),
    ]),
    [
      ['sheet.pdf', 'notOpened', true, true],
      ['other.pdf', 'notOpened', false, false],
      ['signed.pdf', 'notOpened', false, false],
      ['cover.pdf', 'notOpened', false, false],
    ],
  );
});
