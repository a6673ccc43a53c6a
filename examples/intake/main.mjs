// Takes in the documents that the command line names, runs the nightly job, or writes the report for a quarter. A document's token and
// proof file lie beside it, as NAME.tsr and NAME.proof.
import { readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { parseArgs } from 'node:util';
import { TrustError } from 'taa/verify';
import { Archive, readIfPresent } from './archive.mjs';
import { openVerifier, takeIn } from './intake.mjs';
import { runNightly } from './nightly.mjs';
import { parseQuarter, reportQuarter } from './report.mjs';

const USAGE = `usage: main.mjs (--taa ADDRESS --fingerprint HEX)... [--roots FILE]... --archive FOLDER [--now DATE] TASK
TASK is DOCUMENT..., or --nightly, or --report NAME.html --quarter FIRST-MONTH [--language ja], as in --quarter 2026-10`;
const exitCodes = { usage: 2, withdrawn: 4, unchecked: 6 };

const { values, positionals: paths } = parseArgs({
  allowPositionals: true,
  options: {
    taa: { type: 'string', multiple: true, default: [] },
    fingerprint: { type: 'string', multiple: true, default: [] },
    roots: { type: 'string', multiple: true, default: [] },
    archive: { type: 'string' },
    nightly: { type: 'boolean', default: false },
    report: { type: 'string' },
    quarter: { type: 'string', default: '' },
    language: { type: 'string', default: 'en' },
    now: { type: 'string' },
  },
});
const now = values.now === undefined ? new Date() : new Date(values.now);
const hasTaas = values.taa.length > 0 && values.taa.length === values.fingerprint.length;
const hasOneTask =
  [paths.length > 0, values.nightly, values.report !== undefined].filter(Boolean).length === 1;
const language = values.language === 'ja' ? 'ja' : 'en';
const quarter = parseQuarter(values.quarter, language);
const isReportComplete = values.report?.endsWith('.html') && quarter !== null && language === values.language;
const isTaskComplete = values.report === undefined || isReportComplete;
if (
  !hasTaas ||
  !hasOneTask ||
  !isTaskComplete ||
  values.archive === undefined ||
  Number.isNaN(now.getTime())
) {
  console.error(USAGE);
  process.exit(exitCodes.usage);
}

const archive = new Archive(values.archive);
// A mistyped folder would otherwise pass for an archive in which nothing was withdrawn.
if (paths.length === 0 && !archive.exists) {
  console.error(`${values.archive} is not the archive of an intake`);
  process.exit(exitCodes.usage);
}
const taas = values.taa.map((address, i) => ({ address, fingerprint: values.fingerprint[i] }));
const roots = values.roots.map((path) => readFileSync(path));
const verifier = await openVerifier(taas, archive, roots).catch((error) => {
  if (!(error instanceof TrustError)) throw error;
  console.error(error.message);
  process.exit(error.code === 'GENESIS_UNAVAILABLE' ? exitCodes.unchecked : exitCodes.usage);
});

const seenStatuses = new Set();
const seenFailures = new Set();

/** @param {import('./nightly.mjs').Finding} finding */
function print({ status, id, result, error }) {
  seenStatuses.add(status);
  if (result === undefined) {
    console.log(`${id}: ${status} (${error})`);
    return;
  }
  // The sender chose the name, which may hold a line break.
  const name = result.file.replaceAll(/\p{Cc}/gu, '?');
  const why =
    status === 'renew'
      ? `the TSA's certificate ends at ${result.certificateEnds?.replace(/\.\d+/, '')}`
      : `${result.answer}, next: ${result.next}`;
  const needsPerson = ['withdrawn', 'held', 'renew'].includes(status);
  const place = needsPerson ? ` in ${archive.has('accepted', id) ? 'accepted' : 'pending'}/${id}` : '';
  console.log(`${name}: ${status} (${why})${place}`);
  noteFailures(result.failedReads);
}

/** @param {readonly import('taa/verify').FailedRead[]} failedReads */
function noteFailures(failedReads) {
  for (const { taa, file, reason } of failedReads)
    seenFailures.add(`${file} of the TAA ${taa} cannot be read: ${reason}`);
}

if (values.report !== undefined && quarter !== null) {
  const { html, csv, summary } = await reportQuarter(verifier, archive, { ...quarter, language }, now);
  const csvPath = values.report.replace(/html$/, 'csv');
  writeFileSync(values.report, html);
  writeFileSync(csvPath, csv);
  const { documents, outsidePeriod, next, failedReads } = summary;
  console.log(
    `${values.report}, ${csvPath}: ${documents} listed, ${outsidePeriod} outside the quarter (next: ${next})`,
  );
  if (next !== 'none') process.exitCode = exitCodes.unchecked;
  noteFailures(failedReads);
} else archive.removeOldDrafts();

for (const path of paths) {
  const document = {
    name: basename(path),
    bytes: readFileSync(path),
    token: readIfPresent(`${path}.tsr`),
    proof: readIfPresent(`${path}.proof`),
  };
  print(await takeIn(verifier, document, archive, now));
}
if (values.nightly) for await (const finding of runNightly(verifier, archive, now)) print(finding);

for (const failure of seenFailures) console.error(failure);
if (seenStatuses.has('withdrawn')) process.exitCode = exitCodes.withdrawn;
else if (seenStatuses.has('unchecked') || seenFailures.size > 0) process.exitCode = exitCodes.unchecked;
