/** Tests `taactl check` on realistic files and folders. The answers that need a running cluster are tested elsewhere. */

import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { taiNs } from '#base/time/types.js';
import { bytesSource } from '#verifier/documents/source.js';
import { checkOnPage } from '#verifier/pages/checking.js';
import { readGivenFile } from '#verifier/pages/given-files.js';
import { needs } from '../../../support/needs.js';
import { isOneSentence } from '../../../support/taactl/run.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import { coveredTsa } from '../../../support/evidence/covered-tsa.js';
import {
  askOn,
  replaced,
  requestFor,
  sample,
  type Files,
} from '../../../support/verifier/documents/documents.js';
import { withStamp } from '../../../support/verifier/documents/pdf-updates.js';

function folderWith(t: ExecutionContext, files: Files): string {
  const folder = mkdtempSync(join(tmpdir(), 'taa-check-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'inner'));
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(folder, name), bytes);
  return folder;
}

async function check(folder: string, ...names: readonly string[]): Promise<readonly (string | number)[]> {
  const ran = await taactl(['check', ...names.map((name) => join(folder, name)), '-o', 'json']);
  const rows = ran.json()['rows'] as readonly { file: string; answer: string }[];
  return [ran.code, ...rows.map(({ file, answer }) => `${file.slice(folder.length + 1)} ${answer}`)];
}

const pdf = sample('stamped.pdf');

test('check walks a folder once, goes on after an unreadable file, and lets an alteration decide the exit code', async (t) => {
  const folder = folderWith(t, { 'a.pdf': pdf, 'inner/b.pdf': replaced(pdf, '10000', '90000') });
  symlinkSync(folder, join(folder, 'inner/loop'));
  symlinkSync('nowhere', join(folder, 'dangling.pdf'));
  t.deepEqual(await check(folder, '.', 'a.pdf'), [
    4,
    'a.pdf noEvidence',
    'dangling.pdf unreadable',
    'inner/b.pdf altered',
  ]);
  t.deepEqual(await check(folder, 'missing.pdf', 'a.pdf'), [6, 'missing.pdf unreadable', 'a.pdf noEvidence']);
});

test('check finds the token of a named document, and the document of a named token', async (t) => {
  const folder = folderWith(t, {
    'a.txt': sample('invoice.txt'),
    'a.tsr': sample('invoice.txt.tsr'),
    'a.doc': Buffer.from('draft'),
    'b.pdf': pdf,
  });
  t.deepEqual(await check(folder, 'a.txt'), [6, 'a.tsr noEvidence']);
  for (const names of [['a.doc'], ['a.tsr'], ['a.txt', 'a.tsr']])
    t.deepEqual(await check(folder, ...names), [6, 'a.tsr noEvidence', 'a.doc noStamp']);
  renameSync(join(folder, 'a.txt'), join(folder, 'renamed.txt'));
  t.deepEqual(await check(folder, 'renamed.txt'), [6, 'a.tsr noEvidence']);
  t.deepEqual(await check(folder, 'a.doc'), [6, 'a.tsr noEvidence', 'a.doc noStamp']);
  t.deepEqual(await check(folder, 'inner'), [6]);
});

(process.platform === 'linux' ? test : needs('Linux', test.skip))(
  'check reads names in Shift_JIS, also of a file or a folder that is named',
  async (t) => {
    const folder = folderWith(t, {});
    const sjis = Buffer.from('90bf8b81', 'hex');
    const inner = Buffer.concat([Buffer.from(`${folder}/`), sjis]);
    const file = (extension: string): Buffer =>
      Buffer.concat([inner, Buffer.from('/'), sjis, Buffer.from(extension)]);
    mkdirSync(inner);
    writeFileSync(file('.txt'), sample('invoice.txt'));
    writeFileSync(file('.tsr'), askOn(1)(requestFor(sample('invoice.txt'))));
    // What Node makes of these bytes in an argument.
    const passed = sjis.toString();
    for (const name of ['.', '請求', passed, '請求/請求.txt', `${passed}/${passed}.txt`])
      t.deepEqual(await check(folder, name), [6, '請求/請求.tsr noEvidence'], name);
  },
);

const SYSTEM_FOLDERS = [
  '#recycle',
  '$Recycle.Bin',
  '.Spotlight-V100',
  '.Trash-1000',
  '@eaDir',
  'System Volume Information',
];

test("check skips and lists a medium's own folders, unless they are named", async (t) => {
  const folder = folderWith(t, { 'a.pdf': pdf, trashbox: pdf });
  for (const name of SYSTEM_FOLDERS) {
    mkdirSync(join(folder, name, 'old'), { recursive: true });
    writeFileSync(join(folder, name, 'old', 'draft.pdf'), pdf);
  }
  const given = ['a.pdf noEvidence', 'trashbox noEvidence'];
  const draft = '#recycle/old/draft.pdf noEvidence';
  t.deepEqual(await check(folder, '.'), [6, ...given]);
  t.deepEqual(await check(folder, '.', '#recycle'), [6, ...given, draft]);
  for (const name of ['#recycle', '#recycle/old', '#recycle/old/draft.pdf'])
    t.deepEqual(await check(folder, name), [6, draft]);
  const { skippedFolders } = (await taactl(['check', folder, join(folder, '#recycle'), '-o', 'json'])).json();
  t.deepEqual(
    skippedFolders,
    SYSTEM_FOLDERS.slice(1).map((name) => join(folder, name)),
  );
  t.regex((await taactl(['check', folder])).out, /^Skipped 6 folders, .*#recycle/m);
});

test("the page skips and lists a medium's own folders below the folder that it was given", async (t) => {
  const names = ['share/a.pdf', 'share/@eaDir/a.pdf/index', 'share/@eaDir/b', '#recycle/old/draft.pdf'];
  const files = await Promise.all(
    names.map((name) => readGivenFile({ name, open: () => Promise.resolve(bytesSource(pdf)) })),
  );
  const checked = await checkOnPage({
    files,
    trusted: [],
    pools: null,
    checkedAt: taiNs(0n),
    from: null,
    until: null,
  });
  t.deepEqual(
    checked.record.documents.map(({ file }) => file),
    ['share/a.pdf', '#recycle/old/draft.pdf'],
  );
  t.deepEqual(checked.record.skippedFolders, ['share/@eaDir']);
});

test('check says plainly that a file does not exist, and has caveats only if it has read a file', async (t) => {
  const folder = folderWith(t, { 'a.pdf': pdf });
  const missing = join(folder, 'nothere.pdf');
  const { code, out } = await taactl(['check', missing]);
  t.is(code, 6);
  t.regex(out, /The file does not exist; check its name and folder\.\n1 document: 1 Unreadable\.\n$/);
  t.regex((await taactl(['check', missing, join(folder, 'a.pdf')])).out, /^Not judged: /m);
});

test('check prints one line for each document, and CSV in Japanese with the totals apart', async (t) => {
  const folder = folderWith(t, { 'a,\n\x1b.pdf': pdf });
  const table = await taactl(['check', folder, '-o', 'wide'], { TAACTL_COLUMNS: '60' });
  t.regex(
    table.out,
    /^FILE +DOCUMENT +CLOCK RIGHT\? +TSA +TSA'S CERTIFICATE ENDS +REASON\n.*a, \ufffd\.pdf +Matches its stamp, which claims [-\d]+ [:\d]+ UTC +No evidence +tsa\.example .*\n1 document: 1 No evidence\.(\nWarning: .*)?\nNot judged: .*\n$/,
  );
  const narrow = await taactl(['check', folder], { TAACTL_COLUMNS: '' });
  t.regex(narrow.out, /\.pdf +Matches its stamp.* No evidence\n {2}TSA: tsa\.example; /);
  const csv = await taactl(['check', folder, '--csv', '--language', 'ja']);
  t.regex(
    csv.out,
    /^\ufeffファイル,時刻（日本時間）,.*\r\n"[^"]+",[-\d]+ [:\d]+,tsa\.example,証拠なし,.*\r\n$/,
  );
  t.regex(csv.err, /文書 1 件：証拠なし 1 件/);
});

test('check answers from an evidence file, but only under its own genesis', async (t) => {
  const folder = folderWith(t, { 'foreign.pdf': pdf });
  const own = join(folder, 'own.pdf');
  const foreign = join(folder, 'foreign.pdf');
  const { ask, flags } = await coveredTsa(folder);
  const other = await coveredTsa(join(folder, 'inner'));
  writeFileSync(own, (await stampedPdf(ask)) ?? '');
  const evidence = flags.slice(0, 2);
  for (const [args, exitCode, text] of [
    [[...flags, ...evidence, own], 0, /Unchanged since .* Yes, by audits +Example TSA /],
    [
      [own, foreign, ...flags, '--until', '2020-01'],
      6,
      /1 document: 1 No evidence\..*not listed: 1 document with 1 stamp/s,
    ],
    [[own, ...evidence], 2, /--genesis is missing/],
    [[own, '--evidence', own, ...flags.slice(2)], 2, /EVIDENCE_UNREADABLE/],
    [[own, ...evidence, ...other.flags.slice(2)], 4, /EVIDENCE_NOT_PROVEN/],
  ] as const) {
    const { code, out, err } = await taactl(['check', ...args]);
    t.regex(out + err, text);
    t.is(code, exitCode);
  }
});

test("check exits with 0 for a supplier's invoice under the company's own stamp", async (t) => {
  const folder = folderWith(t, {});
  const { ask, flags } = await coveredTsa(folder);
  const file = join(folder, 'a.pdf');
  writeFileSync(file, await withStamp((await stampedPdf(askOn(1))) ?? pdf, ask));
  const ran = await taactl(['check', file, ...flags, '-o', 'json']);
  t.like(ran.json(), { totals: { noEvidence: 1 }, documents: [{ integrity: 'unchanged', rows: [0, 1] }] });
  t.is(ran.code, 0);
  const until = async (month: string) => (await taactl(['check', file, ...flags, '--until', month])).out;
  t.regex(await until('2026-03'), /not listed: 1 document with 2 stamps/);
  // The supplier's stamp claims April, and the company's later stamp must not hide the invoice there.
  t.regex(await until('2026-04'), /^1 document: 1 Yes/m);
});

test('check counts a document and its token as one, passes over litter and its own files, and writes a report', async (t) => {
  const invoice = sample('invoice.txt');
  const folder = folderWith(t, { 'a.txt': invoice, 'Thumbs.db': pdf.subarray(9) });
  const { ask, flags } = await coveredTsa(folder);
  writeFileSync(join(folder, 'a.tsr'), ask(requestFor(invoice)));
  const words = ['check', folder, ...flags, '--report', join(folder, 'report.html')];
  t.regex((await taactl(words)).out, /^1 document: 1 Yes, by audits\..*^Skipped 1 file/ms);
  const again = await taactl([...words, '-o', 'json']);
  t.is(again.code, 0);
  t.like(again.json(), {
    files: 6,
    documents: [{ file: join(folder, 'a.txt'), integrity: 'unchanged', rows: [0] }],
  });
  t.regex(readFileSync(join(folder, 'report.html'), 'utf8'), /a\.txt \(\.tsr\).*SHA-256 [\da-f]{64}/);
});

test('check writes the CSV into a named file, which replaces an earlier result but never a document', async (t) => {
  const folder = folderWith(t, { '請求書.pdf': pdf, 'inner/sales.csv': Buffer.from('1,10000') });
  const file = join(folder, '結果.csv');
  const sales = join(folder, 'inner/sales.csv');
  for (const language of ['ja', 'en', 'ja']) {
    const { out } = await taactl(['check', folder, '--csv-file', file, '--language', language]);
    t.regex(out, /^(2 documents|文書 2 件)/m);
  }
  t.regex(readFileSync(file, 'utf8'), /^\ufeffファイル,.*請求書\.pdf,.*,[\da-f]{64},/s);
  const { code, err } = await taactl(['check', '--csv-file', sales, folder]);
  t.deepEqual([code, readFileSync(sales, 'utf8')], [2, '1,10000']);
  t.regex(err, /is not the result of a check/);
});

test('check takes every word after -- as a path', async (t) => {
  const file = join(folderWith(t, { 'a.pdf': pdf }), 'a.pdf');
  const { documents } = (await taactl(['check', '-o', 'json', '--', 'ls', file, '--final', 'help'])).json();
  t.like(documents, [{ file: 'ls' }, { file, answer: 'noEvidence' }, { file: '--final' }, { file: 'help' }]);
});

test('check takes a year as a period', async (t) => {
  t.like((await taactl(['check', 'a', '--since', '2020', '--until', '2020', '-o', 'json'])).json(), {
    from: '2020-01-01T00:00:00.000000000Z',
    until: '2021-01-01T00:00:00.000000000Z',
  });
});

test('check refuses a wrong command line with one sentence', async (t) => {
  for (const [args, message] of [
    [[], /missing/],
    [[''], /empty/],
    [['a', '--from', 'spring'], /--from/],
    [['a', '--since', 'spring'], /--since/],
    [['a', '--since', '2026', '--from', '2026'], /since and from/],
    [['--csv-file', 'a.pdf', 'b.pdf'], /not the name of a CSV file/],
    [['a', '--from', '2027-02', '--until', '2027-01'], /--from and --until/],
    [['--report', 'a.pdf', 'b.pdf'], /not the name of an HTML file/],
    [['a', '--report', '/nowhere/a.html'], /cannot be written/],
    [['a', '--save-proof'], /needs evidence/],
    [['a', '--csv', '-o', 'json'], /not both/],
  ] as const) {
    const { code, err } = await taactl(['check', ...args]);
    t.true(code === 2 && isOneSentence(err) && message.test(err), err);
  }
});
