/** Tests `taactl report …` on a copied data directory: anybody who has the log can reproduce the monthly report that was recorded. */

import { createHash } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { encodeRecord, type RecordType } from '#state-machine/records.js';
import { sha256 } from '#base/crypto.js';
import { deriveReport } from '#reporting/reports/derive.js';
import { scannedLog } from '#reporting/reports/scan.js';
import { parseMonth } from '#base/time/month.js';
import { MonthLog, at } from '../../../support/reporting/reports/month-log.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { copiedDirectory } from '../../../support/taactl/copied-directory.js';
import { isOneSentence, taactl } from '../../../support/taactl/run.js';

const month = parseMonth('2026-11') ?? 0;

const record = (type: RecordType, node: string, fields: object): Uint8Array =>
  encodeRecord({ type, time: at('2026-12-20'), index: 9, node, rnd: new Uint8Array(16) }, fields);

/** @param isRight whether the node that made the report put its real hash on record */
async function copy(isRight = true): Promise<string> {
  const log = new MonthLog('2026-11-01');
  const device = log.register('tsa', '2026-11-02');
  log.audit(device, 'tsa', '2026-11-03');
  log.audit(device, 'tsa', '2026-11-04', 700n);
  log.synchronised('n1', '2026-12-02');
  const { path } = await copiedDirectory({
    hasSnapshot: true,
    records: async (birth) => {
      const leaves = [...birth, ...log.cluster.leaves.slice(1)];
      const size = leaves.length;
      const read = (start: number, count: number) => Promise.resolve(leaves.slice(start, start + count));
      const derived = await deriveReport(scannedLog(read, size), { subscriber: 's-1', month });
      if (typeof derived === 'string') throw new Error(derived);
      const hash = isRight ? derived.hash : sha256(derived.hash);
      const name = { subscriber: 's-1', month: '2026-11', number: 1, hash };
      return [
        ...leaves.slice(birth.length),
        record('report', 'n1', { ...name, size, says: derived.says, document: hash }),
        record('reportConfirmed', 'n2', { ...name, report: size }),
      ];
    },
  });
  return path;
}

const right = copy();
const named = (path: string): readonly string[] => ['--data-dir', path, '--genesis', join(path, 'genesis')];
const scratch = mkdtempSync(join(tmpdir(), 'taa-report-'));
test.after.always(() => rmSync(scratch, { recursive: true, force: true }));

test('an auditor lists, verifies and prints the reports of a copied directory', async (t) => {
  const data = ['--data-dir', await right];
  const listed = await taactl(['report', 'list', ...data]);
  t.regex(listed.out, /2026-11 +s-1 +1 +[0-9a-f]{16} +n1 +n2\n/);
  const verified = await taactl(['report', 'verify', 's-1', '2026/11', ...named(await right), '-o', 'json']);
  t.is(verified.code, 0, verified.err);
  t.is(verified.json()['confirmedBy'], 'n2');
  const hash = verified.json()['sha256'] as string;
  for (const format of ['cbor', 'csv', 'html', 'pdf']) {
    const out = join(scratch, `report.${format}`);
    const got = await taactl(['report', 'get', 's-1', '2026-11', '--format', format, '--out', out, ...data]);
    t.is(got.code, 0, got.err);
    const bytes = readFileSync(out);
    t.regex(
      got.out,
      new RegExp(`^SHA-256 of the file +${createHash('sha256').update(bytes).digest('hex')}$`, 'm'),
    );
    t.regex(got.out, new RegExp(`^SHA-256 on record +${hash} `, 'm'));
    if (format === 'cbor') t.is(Buffer.from(sha256(new Uint8Array(bytes))).toString('hex'), hash);
    if (format === 'html' || format === 'csv') t.true(bytes.includes(hash));
  }
  const compared = await taactl([
    'report',
    'verify',
    's-1',
    '2026-11',
    '--file',
    join(scratch, 'report.cbor'),
    ...named(await right),
  ]);
  t.is(compared.code, 0, compared.err);
});

test.serial(
  'the second language of a report is written beside the first, and no file is overwritten',
  async (t) => {
    const data = await right;
    const before = process.cwd();
    process.chdir(scratch);
    t.teardown(() => process.chdir(before));
    const get = (language: string) =>
      taactl([
        'report',
        'get',
        's-1',
        '2026-11',
        '--format',
        'html',
        '--language',
        language,
        '--data-dir',
        data,
      ]);
    t.regex((await get('ja')).out, /^file +report-s-1-2026-11-1\.html$/m);
    t.regex((await get('en')).out, /^file +report-s-1-2026-11-1\.en\.html$/m);
    t.regex(readFileSync('report-s-1-2026-11-1.html', 'utf8'), /<html lang="ja">/);
    t.regex(readFileSync('report-s-1-2026-11-1.en.html', 'utf8'), /<html lang="en">/);
    for (const language of ['ja', 'en']) {
      const again = await get(language);
      t.is(again.code, 1);
      t.regex(again.err, /^taactl: FILE_EXISTS: report-\S+ exists and is not overwritten; choose another/);
    }
  },
);

test('a report is derived from an archive as from the directory that was exported', async (t) => {
  const data = await right;
  const archive = join(scratch, 'archive');
  // This log was made without its detached bodies.
  t.regex((await taactl(['archive', 'export', archive, '--data-dir', data])).out, /MISSING/);
  const verify = (path: string) => taactl(['report', 'verify', 's-1', '2026-11', ...named(path)]);
  t.like(await verify(archive), { code: 0, out: (await verify(data)).out });
});

test('a report is verified by a directory only if the TAA that the reader names has published its record', async (t) => {
  const verify = async (...flags: readonly string[]) =>
    taactl(['report', 'verify', 's-1', '2026-11', '--data-dir', await right, ...flags]);
  t.like(await verify(), { code: 2, out: '' });
  t.like(await verify('--genesis', join(await copy(), 'genesis')), { code: 4, out: '' });
  const { fingerprint } = hashGenesisFile(readFileSync(join(await right, 'genesis')));
  t.like(await verify('--genesis-hash', fingerprint), { code: 0 });
});

test('a report that does not follow from the log is detected', async (t) => {
  const ran = await taactl(['report', 'verify', 's-1', '2026-11', ...named(await copy(false))]);
  t.is(ran.code, 4);
  t.true(isOneSentence(ran.err), ran.err);
  t.regex(ran.err, /one of them is wrong/);
});

test('a request for a report that does not exist is refused in one sentence', async (t) => {
  const data = named(await right);
  const page = join(scratch, 'page.html');
  writeFileSync(page, '<html>');
  const cases: readonly (readonly [readonly string[], number, RegExp])[] = [
    [['verify', 's-1', 'November'], 2, /write it like 2026-11/],
    [['verify', 's-1', '2026-13'], 2, /write it like 2026-11/],
    [['verify', 's-1', '2026-10'], 1, /no report on 2026-10/],
    [['get', 's-1', '2026-11', '--number', '2'], 1, /no report of number 2/],
    [['get', 's-1', '2026-11', '--number', '0'], 2, /whole number/],
    [['verify', 's-1', '2026-11', '--file', page], 2, /is not a report/],
  ];
  for (const [args, code, says] of cases) {
    const ran = await taactl(['report', ...args, ...data]);
    t.is(ran.code, code, ran.err);
    t.regex(ran.err, says);
    t.true(isOneSentence(ran.err), ran.err);
  }
});
