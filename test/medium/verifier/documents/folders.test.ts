/** Tests which files of a folder are opened or skipped, and stamp files that the scenes of ./scenes.test.ts cannot spell. */

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { readSignedData, readSignerInfo } from '#verifier/documents/signatures/signed-data.js';
import { CHUNK_BYTES, bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import { directoryFor } from '../../../support/directory-for.js';
import { needs } from '../../../support/needs.js';
import { hasOpenssl } from '../../../support/openssl.js';
import {
  april,
  askOn,
  recordOf,
  replaced,
  sample,
  tokenOver,
  trustingJudge,
  eachRow,
  type Files,
} from '../../../support/verifier/documents/documents.js';
import {
  newPdf,
  withAmountChanged,
  withValidationData,
} from '../../../support/verifier/documents/pdf-updates.js';
import { unicodePathField, withoutLastListing, zipOf } from '../../../support/verifier/documents/zip.js';

/** Each document with the answers of its rows. */
const linesOf = async (files: Files): Promise<string> =>
  (await recordOf(files)).documents
    .map(({ file, rows }) => [file, ...rows.map(({ answer }) => answer)].join(' '))
    .sort()
    .join(', ');
const reasonOf = async (files: Files, name: string): Promise<string> =>
  (await recordOf(files)).documents.find(({ file }) => file === name)?.reason.en ?? '';

const edited = (bytes: Uint8Array): Buffer => replaced(bytes, '10000 yen', '90000 yen');
const contentsOf = (file: Uint8Array): Buffer =>
  Buffer.from(/\/Contents <(\w+)>/.exec(Buffer.from(file).toString('latin1'))?.[1] ?? '', 'hex');
const overSignature = (cms: Uint8Array): Uint8Array =>
  tokenOver(readSignerInfo(readSignedData(cms).signers[0]).signature);

const invoice = sample('invoice.txt');
const tsr = sample('invoice.txt.tsr');
const pdf = sample('stamped.pdf');
const signed = sample('signed.pdf');
const other = Buffer.from('other');
/** A deleted entry has left zeros behind. */
function withUnusedRoom(bytes: number): Buffer {
  const entries = [
    ['a.pdf', pdf],
    ['deleted', Buffer.alloc(bytes)],
  ] as const;
  const file = withoutLastListing(zipOf(entries, { method: 0 }));
  const header = file.lastIndexOf('PK\x03\x04');
  return file.fill(0, header, header + 4);
}

const zip = zipOf([
  ['a.pdf', pdf],
  ['b.txt', other],
]);
/** A response with the status "rejection". */
const refusal = Buffer.from('30053003020102', 'hex');
const catalog = (entries: string): string => `<< /Type /Catalog ${entries} >>`;

/** Makes the extra field of the first local header a part of its name. */
function withLongerLocalName(file: Buffer): Buffer {
  file.writeUInt16LE(file.readUInt16LE(26) + file.readUInt16LE(28), 26);
  file.writeUInt16LE(0, 28);
  return file;
}

const folders: readonly (readonly [string, Files, string])[] = [
  [
    'a token over the signature in a PDF',
    { 'a.pdf': signed, 'a.tst': overSignature(contentsOf(signed)) },
    'a.pdf yes yes',
  ],
  [
    'a token over the signature in an edited PDF',
    { 'a.pdf': edited(signed), 'a.tst': overSignature(contentsOf(signed)) },
    'a.pdf altered altered',
  ],
  [
    'an edited document whose original has the name of litter',
    { 'a.txt': edited(invoice), 'a.tsr': tsr, 'Thumbs.db': invoice },
    'Thumbs.db yes, a.txt noStamp',
  ],
  [
    'too many tokens for one document',
    {
      a: invoice,
      ...Object.fromEntries(Array.from({ length: 201 }, (_, i) => [`${i}.tsr`, tokenOver(invoice, i)])),
    },
    'a unreadable',
  ],
  [
    'other containers',
    { 'a.eml': other, 'b.tsd': other, 'c.7z': other },
    'a.eml notOpened, b.tsd notOpened, c.7z notOpened',
  ],
  ['a stamped e-mail', { 'a.eml': other, 'a.tsr': tokenOver(other) }, 'a.eml yes'],
  [
    'a PDF with an attachment',
    { 'a.pdf': newPdf({ 1: catalog('/Names << /EmbeddedFiles << /Names [(a) << /EF << >> >>] >> >>') }) },
    'a.pdf notOpened',
  ],
  [
    'a PDF that was saved anew with compression',
    {
      'a.pdf': newPdf(
        {
          1: catalog('/AcroForm << /Fields [<< /FT /Sig /V 2 0 R >>] >>'),
          2: `<< /ByteRange [0 1 2 3] /Contents <${contentsOf(pdf).toString('hex')}> >>`,
        },
        { format: 'objectStream' },
      ),
    },
    'a.pdf altered',
  ],
  ['a ZIP file', { 'x.ZIP': zip }, 'x.ZIP/a.pdf yes, x.ZIP/b.txt noStamp'],
  ['a ZIP file in another', { 'x.zip': zipOf([['y.zip', zip]]) }, 'x.zip/y.zip notOpened'],
  ['an empty ZIP file', { 'x.zip': zipOf([]) }, 'x.zip noStamp'],
  [
    'a ZIP file with names in Shift_JIS',
    { 'x.zip': zipOf([['\x95\x5c\\\x83\x5c.pdf', pdf]]) },
    'x.zip/表/ソ.pdf yes',
  ],
  [
    'one name in two encodings',
    {
      'x.zip': zipOf([
        ['\x95\x5c', invoice],
        ['\x95\x5c.tsr', tsr],
        ['\xe8\xa1\xa8', edited(invoice)],
      ]),
    },
    'x.zip/表 noStamp, x.zip/表 yes',
  ],
  [
    'one name in two encodings, with a token each',
    {
      'x.zip': zipOf([
        ['\x95\x5c', invoice],
        ['\x95\x5c.tsr', tsr],
        ['\xe8\xa1\xa8', other],
        ['\xe8\xa1\xa8.tsr', tokenOver(other)],
      ]),
    },
    'x.zip/表 yes, x.zip/表 yes',
  ],
  [
    'a token with the name of a signature',
    { 'a.txt': invoice, 'a.txt.p7s': contentsOf(pdf), 'b.pdf': pdf },
    'a.txt altered, b.pdf yes yes',
  ],
  [
    'a refusal of the same stem as a signature',
    { 'a.p7m': sample('attached.p7m'), 'a.tsr': refusal },
    'a.p7m yes, a.tsr unreadable',
  ],
  [
    'a token for a file that is named like a token',
    { 'a.tsr': other, 'a.tsr.tsr': tokenOver(other) },
    'a.tsr yes unreadable',
  ],
  [
    'a folder in a ZIP file',
    {
      'x.zip': zipOf([
        ['y/', new Uint8Array(0)],
        ['y/a.pdf', pdf],
      ]),
    },
    'x.zip/y/a.pdf yes',
  ],
  ['an empty file in a ZIP file', { 'x.zip': zipOf([['a', new Uint8Array(0)]]) }, 'x.zip/a noStamp'],
  [
    'a ZIP file whose two headers name different files',
    { 'x.zip': replaced(zipOf([['a.pdf', pdf]]), 'a.pdf', 'b.pdf') },
    'x.zip/a.pdf unreadable',
  ],
  [
    'a ZIP file whose local header has a longer name',
    { 'x.zip': withLongerLocalName(zipOf([['a.pdf', pdf, Buffer.from('.htm')]])) },
    'x.zip/a.pdf unreadable',
  ],
  [
    'a ZIP file whose Unicode path has another ending',
    { 'x.zip': zipOf([['a.htm', pdf, unicodePathField('a.htm', 'a.pdf')]]) },
    'x.zip/a.pdf unreadable',
  ],
  [
    'a ZIP file whose second Unicode path has another ending',
    {
      'x.zip': zipOf([
        ['a.pdf', pdf, Buffer.concat(['a.pdf', 'a.htm'].map((name) => unicodePathField('a.pdf', name)))],
      ]),
    },
    'x.zip/a.pdf unreadable',
  ],
  [
    'a ZIP file whose local header has another size',
    { 'x.zip': zip.with(18, 0).with(19, 0) },
    'x.zip unreadable',
  ],
  ['a ZIP file whose local header has another method', { 'x.zip': zip.with(8, 0) }, 'x.zip unreadable'],
  [
    'a ZIP file whose sizes follow the data',
    { 'x.zip': zipOf([['a.pdf', pdf]], { flags: 8 }).fill(0, 14, 26) },
    'x.zip/a.pdf yes',
  ],
  [
    'a ZIP file with an entry that is not listed',
    {
      'x.zip': withoutLastListing(
        zipOf([
          ['a.pdf', pdf],
          ['a.pdf', edited(pdf)],
        ]),
      ),
    },
    'x.zip unreadable',
  ],
  ['a ZIP file with megabytes of unused room', { 'x.zip': withUnusedRoom(2_000_000) }, 'x.zip/a.pdf yes'],
  [
    'a ZIP file that lists a document as litter',
    { 'x.zip': replaced(zipOf([['Thumbs.db', pdf]]), 'Thumbs.db', 'order.pdf') },
    'x.zip/order.pdf unreadable',
  ],
  [
    'a symbolic link in a ZIP file',
    { 'x.zip': zipOf([['a.pdf', pdf]], { mode: 0o120777 }) },
    'x.zip/a.pdf unreadable',
  ],
  [
    'a ZIP file with a zero byte in a name',
    { 'x.zip': zipOf([['a.htm\0.pdf', pdf]]) },
    'x.zip/a.htm unreadable',
  ],
  [
    'a ZIP file with bytes after its directory',
    { 'x.zip': Buffer.concat([zip.subarray(0, -22), other, zip.subarray(-22)]) },
    'x.zip unreadable',
  ],
  ['a PDF with the name of litter', { '._a.pdf': edited(pdf) }, '._a.pdf altered'],
];
for (const [title, files, expected] of folders)
  test(`a folder with ${title} gets: ${expected}`, async (t) => void t.is(await linesOf(files), expected));

test('the line of a document that does not match names the copy that does', async (t) => {
  const files = { 'a.txt': other, 'a.bak': invoice };
  t.regex(await reasonOf({ ...files, 'a.txt.tsr': tsr }, 'a.txt'), /a\.bak matches the stamp/);
  t.regex(await reasonOf({ ...files, 'a.tsr': tsr }, 'a.txt'), /a\.tsr is not for this file, but for a\.bak/);
});

test('a token over an earlier revision counts only if the document has not changed since', async (t) => {
  const first = (await stampedPdf(askOn(1))) ?? pdf;
  for (const token of [tokenOver(first), contentsOf(first)]) {
    t.is(await linesOf({ 'a.pdf': withValidationData(first), 'a.pdf.tsr': token }), 'a.pdf yes yes');
    t.is(await linesOf({ 'a.pdf': withAmountChanged(first), 'a.pdf.tsr': token }), 'a.pdf changed changed');
  }
});

test('the line of a document says that its TSA refused to stamp it', async (t) => {
  t.regex(await reasonOf({ 'stamp.txt': invoice, 'stamp.tsr': refusal }, 'stamp.txt'), /the TSA refused/);
});

test('a stamped ZIP file lists every file in it, with its hash unless it has a password', async (t) => {
  const entries = [
    ['x/a.txt', invoice],
    ['x/a.txt.tsr', tsr],
    ['b.txt', other],
  ] as const;
  const hashOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');
  for (const [flags, lines] of [
    [0, ['x.zip yes', 'x.zip/x/a.txt yes']],
    [1, ['x.zip yes']],
  ] as const) {
    const packed = zipOf(entries, { flags });
    const { documents } = await recordOf(
      { 'x.zip': packed, 'x.zip.tsr': tokenOver(packed) },
      { withHashes: true },
    );
    t.deepEqual(
      documents.map(({ file, answer }) => `${file} ${answer}`),
      [...lines],
    );
    t.deepEqual(
      documents[0]?.contents,
      entries.map(([file, bytes]) => ({ file, sha256: flags === 0 ? hashOf(bytes) : null })),
    );
    t.is(documents[0]?.reason.en.includes('password'), flags === 1);
  }
});

test("the stamp of a ZIP file vouches for a supplier's invoice in it, but not for an edited one", async (t) => {
  const packed = zipOf([
    ['a.pdf', pdf],
    ['b.pdf', edited(pdf)],
  ]);
  const judge: AskTaas = (token, bytes) =>
    token.genTime.startsWith('20260401') ? trustingJudge(token, bytes) : null;
  const { documents } = await recordOf({ 'x.zip': packed, 'x.zip.tsr': tokenOver(packed) }, {}, judge);
  t.like(documents, [
    { answer: 'yes' },
    { file: 'x.zip/a.pdf', answer: 'yes', time: april(1) },
    { answer: 'altered' },
  ]);
});

test('the litter of operating systems is skipped and named', async (t) => {
  const litter = [
    'Thumbs.db',
    'x/desktop.ini',
    '.DS_Store',
    '._a.pdf',
    '._a.tsr',
    '._x.zip',
    'a.tsq',
    '~$a.docx',
  ];
  const { documents, skipped } = await recordOf({
    'a.pdf': pdf,
    ...Object.fromEntries(litter.map((name) => [name, other])),
  });
  t.deepEqual([documents.length, skipped], [1, litter]);
});

test('each file is read once, however many tokens seek their document', async (t) => {
  let bytesRead = 0;
  const fileOf = (name: string, bytes: Uint8Array): DocumentFile => {
    const { size, read } = bytesSource(bytes);
    return {
      name,
      open: () => Promise.resolve({ size, read: (at, length) => ((bytesRead += length), read(at, length)) }),
    };
  };
  const files = [1, 2, 3]
    .map((fill) => Buffer.alloc(CHUNK_BYTES + 1, fill))
    .flatMap((bytes, i) => [
      fileOf(`${i}.dat`, bytes),
      fileOf(`${(i + 1) % 3}.tsr`, tokenOver(bytes)),
      fileOf(`ts/${i}.tsr`, tokenOver(bytes)),
    ]);
  for await (const { answer } of eachRow(files, trustingJudge, { withHashes: true })) t.is(answer, 'yes');
  t.is(Math.round(bytesRead / CHUNK_BYTES), 3);
});

test('a ZIP file that cannot be unpacked is unreadable, with the cause', async (t) => {
  for (const [claimed, cause] of [
    [{ flags: 1 }, /password/],
    [{ method: 14 }, /Deflate/],
    [{ crc: 1 }, /damaged/],
    [{ size: 10 }, /damaged/],
    [{ size: 100_000_001 }, /larger than 100 MB/],
    [{ size: 4_000_000_001 }, /limit of 4 GB/],
  ] as const) {
    const [result] = (await recordOf({ 'x.zip': zipOf([['a.pdf', pdf]], claimed) })).documents;
    t.is(result?.answer, 'unreadable');
    t.regex(result?.reason.en ?? '', cause);
  }
});

test('damage to a ZIP file never loses a document in silence, and never accuses it', async (t) => {
  const small = zipOf([['a', other]]);
  const token = tokenOver(other);
  for (let at = 0; at < small.length; at++)
    for (const damaged of [small.subarray(0, at), small.map((byte, i) => (i === at ? ~byte : byte))])
      t.regex(
        await linesOf({ 'x.zip': damaged, 'a.tsr': token }),
        /^x\.zip\/a yes$|^a\.tsr contentMissing, x\.zip\S* unreadable$/,
        `byte ${at}`,
      );
});

const testWith = (program: string, flag: string) =>
  spawnSync(program, [flag]).status === 0 ? test : needs(program, test.skip);

testWith('python3', '--version')('ZIP64 that Python writes into a pipe is opened', async (t) => {
  const script = `import sys, zipfile
zipfile.ZIP64_LIMIT = 1
with zipfile.ZipFile(sys.stdout.buffer, 'w', zipfile.ZIP_DEFLATED) as z:
    z.comment = b'invoices'
    for name, data in [('x/', b''), ('x/\\u8868.pdf', sys.stdin.buffer.read())]:
        with z.open(name, 'w', force_zip64=True) as entry: entry.write(data)`;
  t.is(
    await linesOf({ 'a.zip': spawnSync('python3', ['-c', script], { input: pdf }).stdout }),
    'a.zip/x/表.pdf yes',
  );
});

(hasOpenssl ? test : needs('openssl', test.skip))(
  'a signature of openssl cms without -binary holds for text, and only for text',
  async (t) => {
    const cwd = directoryFor(t);
    const openssl = (words: string): void =>
      void t.is(spawnSync('openssl', words.split(' '), { cwd }).status, 0);
    openssl(
      'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:named_curve -nodes -subj /CN=a -keyout key -out crt',
    );
    for (const [text, answer] of [
      ['date,amount\n1,10000 yen\n', 'yes'],
      ['a\0b\r\r\n10000 yen', 'notShown'],
    ] as const) {
      writeFileSync(join(cwd, 'a'), text);
      openssl('cms -sign -md sha256 -in a -signer crt -inkey key -outform DER -out a.p7s');
      const signature = readFileSync(join(cwd, 'a.p7s'));
      const beside = { 'a.p7s': signature, 'a.tsr': tokenOver(signature) };
      t.is(await linesOf({ 'a.csv': Buffer.from(text), ...beside }), `a.csv ${answer}`);
      t.is(await linesOf({ 'a.csv': edited(Buffer.from(text)), ...beside }), 'a.csv altered');
    }
  },
);
