/**
 * `taactl check` on PDFs with P-256 tokens: its time beside `openssl sha256` with an evidence file, its memory for a tenth of the files and
 * for one large PDF, and its time with validation data and with a cluster. `--beside` applies to the tokens that no statement covers, and
 * to the checks with a published folder.
 */

import { createHash, randomBytes } from 'node:crypto';
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { hexOf } from '#base/bytes.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { DAY, NS_PER_S } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { coveredTsa, type CoveredTsa } from '../../test/support/evidence/covered-tsa.js';
import { optIn, publishedEvidence } from '../../test/support/evidence/coverage.js';
import { LongLog } from '../../test/support/evidence/long-log.js';
import { withValidationData } from '../../test/support/verifier/documents/pdf-updates.js';
import { buildsOf, compared, inTurns, type Build, type Figures } from '../support/builds.js';
import { BenchError } from '../support/errors.js';
import { whenInterrupted } from '../support/interrupt.js';
import { optionsOf, positive } from '../support/options.js';
import { print, ratiosTo } from '../support/print.js';
import { rounded } from '../support/statistics.js';
import { measureByAddress, measureOnPage } from './by-address.js';
import { measureFresh } from './fresh.js';
import { invoiceFiller, writePdfs } from './pdfs.js';
import { measureScattered } from './scattered.js';
import { TAACTL, timed, timedCheck, timedScript } from './timed.js';
import { measureValidity } from './validity.js';

const USAGE =
  '--files 10000, --large-mb 1000, --cluster-files 1000, --month-files 1000, --bracket-files 1720, --fresh-files 2000, --address-hours 500, --page-hours 500, --roots-files 200 (0 leaves a part out), --rounds 3 (of those three), --pyhanko PYTHON, --delay 0 (such as 0,10), --beside CHECKOUT, --dir /var/tmp';
/** Three certificates, an OCSP response and a revocation list. */
const VALIDATION_BYTES = [1_500, 1_500, 1_500, 2_000, 20_000];
const MONTH_ROUNDS = 5;

export async function check(args: readonly string[]): Promise<void> {
  const values = optionsOf(
    args,
    {
      files: '10000',
      'large-mb': '1000',
      'cluster-files': '1000',
      'month-files': '1000',
      'bracket-files': '1720',
      'fresh-files': '2000',
      'address-hours': '500',
      'page-hours': '500',
      'roots-files': '200',
      pyhanko: '',
      rounds: '3',
      delay: '0',
      beside: '',
      dir: '/var/tmp',
    },
    USAGE,
  );
  const [files = 0, megabytes = 0, clusterFiles = 0, monthFiles = 0, bracketFiles = 0, freshFiles = 0] = (
    ['files', 'large-mb', 'cluster-files', 'month-files', 'bracket-files', 'fresh-files'] as const
  ).map((name) => Math.floor(positive(name, values[name], 0, USAGE)));
  const [addressHours = 0, pageHours = 0] = (['address-hours', 'page-hours'] as const).map((name) =>
    Math.floor(positive(name, values[name], 0, USAGE)),
  );
  const rootsFiles = Math.floor(positive('roots-files', values['roots-files'], 0, USAGE));
  const rounds = Math.floor(positive('rounds', values.rounds, 1, USAGE));
  const delaysMs = values.delay.split(',').map((delay) => positive('delay', delay, 0, USAGE));
  const builds = buildsOf(values.beside);
  const folder = mkdtempSync(resolve(values.dir, 'taa-check-'));
  whenInterrupted(() => rmSync(folder, { recursive: true, force: true }));
  const tsa = await coveredTsa(folder);
  if (files > 0) await measureMany(join(folder, 'many'), files, tsa);
  if (megabytes > 0) {
    const path = join(folder, 'large.pdf');
    writeLargePdf(path, megabytes, tsa);
    print({ bench: 'check', of: 'one large PDF', megabytes, ...(await timedCheck(path, 1, tsa.flags)) });
  }
  if (clusterFiles > 0)
    await measureScattered(mkdtempSync(join(folder, 'scattered-')), clusterFiles, builds, delaysMs);
  if (monthFiles > 0) await measureMonths(folder, monthFiles);
  if (bracketFiles > 0) await measureBrackets(mkdtempSync(join(folder, 'brackets-')), bracketFiles, builds);
  if (freshFiles > 0) await measureFresh(mkdtempSync(join(folder, 'fresh-')), freshFiles, builds);
  if (addressHours > 0) await measureByAddress(join(folder, 'address'), addressHours, builds, rounds);
  if (pageHours > 0) await measureOnPage(join(folder, 'page'), pageHours, builds, rounds);
  if (rootsFiles > 0) await measureValidity(join(folder, 'roots'), rootsFiles, rounds, values.pyhanko);
}

/** A subscriber checks recorded tokens, ten to an audit. Each build's `taactl` asks the same node, and must give the same answers. */
async function measureBrackets(folder: string, files: number, builds: readonly Build[]): Promise<void> {
  const log = new LongLog();
  const documents = join(folder, 'documents');
  log.registerUnit(true);
  log.audits(2);
  for (let stamped = 0; stamped < files; log.audit())
    log.recordTokens(
      Array.from({ length: Math.min(10, files - stamped) }, () => {
        log.wait(6n * NS_PER_S);
        return log.stamp(documents, String(stamped++).padStart(7, '0'));
      }),
    );
  log.audits(12);
  log.wait(3n * DAY);
  log.audits(2);
  const ends: (() => unknown)[] = [];
  const { subscriber, used } = await log.listen({ teardown: (end) => void ends.push(end) }, folder);
  const answers = new Set<string>();
  try {
    const results = await inTurns(builds, 3, async ({ name, root }) => {
      used.calls = 0;
      const taactl = join(root, 'dist', 'cmd', 'taactl.js');
      const { output, ...figures } = await timedScript(taactl, [
        'check',
        documents,
        '--output',
        'json',
        ...subscriber,
      ]);
      const { rows } = JSON.parse(output) as { readonly rows: readonly Record<string, unknown>[] };
      answers.add(
        JSON.stringify(rows.map(({ file, answer, basis, recordedAt }) => [file, answer, basis, recordedAt])),
      );
      print({ bench: 'check', of: 'brackets', build: name, files, ...figures, calls: used.calls });
      return { ...figures, calls: used.calls };
    });
    if (builds.length > 1)
      print({
        bench: 'check',
        of: 'brackets',
        files,
        ...compared(results),
        areAnswersIdentical: answers.size === 1,
      });
  } finally {
    for (const end of ends) await end();
  }
}

async function measureMany(folder: string, files: number, { ask, flags }: CoveredTsa): Promise<void> {
  const tenth = Math.ceil(files / 10);
  await writePdfs(join(folder, 'tenth'), tenth, ask);
  await writePdfs(folder, files - tenth, ask);
  const few = await timedCheck(join(folder, 'tenth'), tenth, flags);
  // Node hashes with OpenSSL too. Some builds of sha256sum have slower code of their own, which would flatter the ratio.
  const hashing = await timed('find', [folder, '-type', 'f', '-exec', 'openssl', 'sha256', '{}', '+']);
  const all = await timedCheck(folder, files, flags);
  print({
    bench: 'check',
    of: 'an evidence file',
    files,
    ...all,
    hashingSeconds: hashing.seconds,
    ratios: ratiosTo('openssl sha256', 'an evidence file', { seconds: all.seconds / hashing.seconds }),
    tenthPeakMiB: few.peakMiB,
    memoryRatio: rounded(all.peakMiB / few.peakMiB),
  });
  const items = VALIDATION_BYTES.map((length) => randomBytes(length).toString('latin1'));
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' }))
    if (name.endsWith('.pdf'))
      writeFileSync(join(folder, name), withValidationData(readFileSync(join(folder, name)), items));
  const extended = await timedCheck(folder, files, flags);
  print({
    bench: 'check',
    of: 'PDFs with validation data',
    files,
    ...extended,
    ratioToPlain: rounded(extended.seconds / all.seconds),
  });
}

/** A recording unit and a plain unit take turns, so that a change of the machine's speed does not pass for the cost of recording. */
async function measureMonths(folder: string, files: number): Promise<void> {
  const ends: (() => unknown)[] = [];
  try {
    const months: (() => Promise<Figures>)[] = [];
    for (const isRecording of [true, false])
      months.push(await serveMonth(mkdtempSync(join(folder, 'month-')), files, isRecording, ends));
    const rounds = await inTurns(months, MONTH_ROUNDS, (measure) => measure());
    const { this: recorded, beside: unrecorded, ratio } = compared(rounds);
    print({ bench: 'check', of: 'a month in a cluster', files, recorded, unrecorded, ratio });
  } finally {
    for (const end of ends) await end();
  }
}

/**
 * A month cannot pass in a real cluster, so its log is in memory, behind the listeners and the rate limit of a node.
 * @param ends receives the functions that close the listeners
 * @returns a function that times one check with the cluster and one with the evidence file
 */
async function serveMonth(
  folder: string,
  files: number,
  isRecording: boolean,
  ends: (() => unknown)[],
): Promise<() => Promise<Figures>> {
  const log = new LongLog();
  const documents = join(folder, 'documents');
  const site = join(folder, 'site');
  log.registerUnit(isRecording);
  optIn(log);
  if (isRecording)
    log.order({ command: 'setListPublication', device: log.device, choice: 'public', reason: 'benchmark' });
  mkdirSync(documents);
  const ask = (request: Uint8Array): Uint8Array => {
    const response = log.ask(request);
    if (isRecording) log.recordTokens([response]);
    return response;
  };
  for (let i = 0; i < files; i++) {
    // Ten documents are stamped in a row, each in a list of its own.
    if (i % 10 === 0) log.wait((300n * DAY) / BigInt(files));
    log.audits(1);
    writeFileSync(join(documents, `${i}.pdf`), (await stampedPdf(ask, invoiceFiller())) ?? '');
  }
  log.audits(1);
  // The list of the last hour is published only after audits in a later hour.
  log.wait(DAY);
  log.audits(2);
  await publishedEvidence(log);
  const { auditor, genesis, used } = await log.listen({ teardown: (end) => void ends.push(end) }, folder);
  await timed(process.execPath, [TAACTL, 'coverage', 'publish', '--out', site, ...auditor]);
  const evidence = ['--evidence', join(site, `${log.name}.evidence`), ...genesis];
  return async () => {
    used.calls = 0;
    const evidenceFileSeconds = (await timedCheck(documents, files, evidence)).seconds;
    const { seconds } = await timedCheck(documents, files, auditor);
    const figures = { seconds, calls: used.calls, evidenceFileSeconds };
    print({ bench: 'check', of: 'a month in a cluster', files, isRecording, ...figures });
    return figures;
  };
}

/**
 * A stamped page with one large stream, and then validation data, so that the revisions are compared. It is written in pieces, because a
 * string cannot hold a gigabyte.
 */
function writeLargePdf(path: string, megabytes: number, { ask }: CoveredTsa): void {
  const hash = createHash('sha256');
  const filler = randomBytes(1e6);
  const digits = 8_192;
  const tailBytes = 500;
  const entryAt = (offset: number): string => `${String(offset).padStart(10, '0')} 00000 n \n`;
  const catalog = '1 0 obj << /Type /Catalog /Pages 2 0 R /AcroForm << /Fields [<< /FT /Sig /V 5 0 R >>] >>';
  let size = 0;
  let table = 'xref\n0 6\n0000000000 65535 f \n';
  for (const piece of [
    '%PDF-1.7\n',
    `${catalog} >> endobj\n`,
    '2 0 obj << /Type /Pages /Kids [3 0 R] /Count 1 >> endobj\n',
    '3 0 obj << /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R >> endobj\n',
    `4 0 obj << /Length ${megabytes * 1e6} >> stream\n`,
    ...Array<Buffer>(megabytes).fill(filler),
    '\nendstream endobj\n',
    '5 0 obj << /Contents ',
  ]) {
    if (typeof piece === 'string' && /^\d 0 obj/.test(piece)) table += entryAt(size);
    appendFileSync(path, piece);
    hash.update(piece);
    size += piece.length;
  }
  const ending = (start: number, keys = ''): string =>
    `trailer << /Size 6 /Root 1 0 R ${keys} >>\nstartxref\n${start}\n%%EOF\n`;
  const gapEnd = size + digits + 2;
  const range = `/ByteRange [0 ${size} ${gapEnd} ${tailBytes}] >> endobj\n`;
  const tableStart = gapEnd + range.length;
  const stampedEnd = gapEnd + tailBytes;
  const tail = (range + table + ending(tableStart)).padEnd(tailBytes, '\n');
  const response = readTimeStampResponse(
    ask(encodeTimeStampRequest({ digest: hash.update(tail).digest(), nonce: 1n })),
  );
  if (response?.status !== 'granted') throw new BenchError('the TSA refused to stamp the large PDF');
  appendFileSync(path, `<${hexOf(response.token).padEnd(digits, '0')}>${tail}`);
  const update = `${catalog} /DSS << /Certs [] >> >> endobj\n`;
  appendFileSync(
    path,
    `${update}xref\n1 1\n${entryAt(stampedEnd)}${ending(stampedEnd + update.length, `/Prev ${tableStart}`)}`,
  );
}
