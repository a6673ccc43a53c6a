/** The rows of commands that an auditor runs on a copy of the log. */

import { cpSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseMonth, type Month } from '#base/time/month.js';
import { NS_PER_S } from '#base/time/types.js';
import { deriveReport } from '#reporting/reports/derive.js';
import { scannedLog } from '#reporting/reports/scan.js';
import { encodeRecord } from '#state-machine/records.js';
import { writeAuditLogs } from '../../test/support/operations/auditor/audit-log.js';
import { at, MonthLog } from '../../test/support/reporting/reports/month-log.js';
import { copiedDirectory } from '../../test/support/taactl/copied-directory.js';
import { MONTH, MonthRecords, period, SUBSCRIBER } from '../logs/month-records.js';
import { timedVerify } from '../verify.js';
import type { Cost, Run, Trial } from './trial.js';

const DAYS_WITH_AUDITS = 20;
/** In a report's CSV. */
const CERTIFIED_COLUMN = 5;

export async function verifyLog(trial: Trial, audits: number): Promise<Cost> {
  const logs = await trial.input(`log-${audits}`, (folder) => void writeAuditLogs(folder, [audits], 1));
  // This throws unless every certificate was counted.
  const { cpuSeconds, peakMiB } = await timedVerify(trial.build.root, logs, audits, []);
  return { cpuSeconds, peakMiB, done: audits };
}

/** The report of one TSA is derived from the log again. */
export async function verifyReport(trial: Trial, audits: number): Promise<Cost> {
  const directory = await trial.input(`month-${audits}`, (folder) => {
    const everySeconds = Number((period.to - period.from) / NS_PER_S) / audits;
    return writeWithReport(folder, [...new MonthRecords(1, everySeconds).rounds()].flat());
  });
  const source = ['--data-dir', directory, '--genesis', join(directory, 'genesis')];
  const run = await trial.taactl('report', 'verify', SUBSCRIBER, MONTH, ...source);
  const [certified = 0] = await readCertifiedAudits(trial, directory);
  return { ...run, done: run.output.includes('the log gives the report on record') ? certified : 0 };
}

/** The PDF of a subscriber with many TSAs, each of which has failed one audit. */
export async function getReport(trial: Trial, tsas: number): Promise<Cost> {
  const directory = await trial.input(`subscriber-${tsas}`, (folder) => {
    const log = new MonthLog('2026-10-30');
    const names = Array.from({ length: tsas }, (_, n) => `tsa-${n}`);
    const devices = names.map((name) => log.register(name, '2026-10-30', SUBSCRIBER));
    for (let day = 1; day <= DAYS_WITH_AUDITS; day++)
      for (const [n, device] of devices.entries()) {
        const time = new Date(Date.parse(MONTH) + day * 86_400_000 + n * 2_000).toISOString();
        log.audit(device, `tsa-${n}`, time, day === DAYS_WITH_AUDITS ? 700n : 0n);
      }
    log.synchronised('n1', '2026-12-02');
    return writeWithReport(folder, log.cluster.leaves);
  });
  const run = await writeReport(trial, directory, 'pdf');
  return { ...run, done: (await readCertifiedAudits(trial, directory)).length };
}

async function writeReport(
  trial: Trial,
  directory: string,
  format: string,
): Promise<Run & { readonly file: string }> {
  const file = join(trial.folder, `${basename(directory)}.${format}`);
  const flags = ['--data-dir', directory, '--format', format, '--out', file];
  return { ...(await trial.taactl('report', 'get', SUBSCRIBER, MONTH, ...flags)), file };
}

/** For each TSA in the report. */
async function readCertifiedAudits(trial: Trial, directory: string): Promise<readonly number[]> {
  const { file } = await writeReport(trial, directory, 'csv');
  const rows = readFileSync(file, 'utf8').match(/^device,.*/gm) ?? [];
  return rows.map((row) => Number(row.split(',')[CERTIFIED_COLUMN]));
}

/** Writes a data directory with these records, and with the record of their report. */
async function writeWithReport(folder: string, records: readonly Uint8Array[]): Promise<void> {
  const withReport = async (birth: readonly Uint8Array[]): Promise<readonly Uint8Array[]> => {
    const leaves = [...birth, ...records.slice(birth.length)];
    const size = leaves.length;
    const log = scannedLog((start, count) => Promise.resolve(leaves.slice(start, start + count)), size);
    const derived = await deriveReport(log, { subscriber: SUBSCRIBER, month: parseMonth(MONTH) as Month });
    if (typeof derived === 'string') throw new Error(derived);
    const { hash, says } = derived;
    const report = encodeRecord(
      { type: 'report', time: at('2026-12-20'), index: size, node: 'n1', rnd: new Uint8Array(16) },
      { subscriber: SUBSCRIBER, month: MONTH, number: 1, hash, size, says, document: hash },
    );
    return [...leaves.slice(birth.length), report];
  };
  const { path } = await copiedDirectory({ hasSnapshot: true, records: withReport });
  cpSync(path, folder, { recursive: true });
}
