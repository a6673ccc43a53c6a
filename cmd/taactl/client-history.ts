/** `taactl client history`: the past audits of one device, for people who have to answer for them. */

import { instantOf, reasonOf, resultOf, results, type AuditRow } from '../../src/history/audit-row.js';
import { csvOf } from '../../src/base/csv.js';
import { taiFromDate } from '../../src/time/leap-table.js';
import { taiNs, type TaiNs } from '../../src/time/types.js';
import { formatJstOf, formatUtcOf } from '../../src/time/utc-label.js';
import { isErrorReason, reasonInfo } from '../../src/wire/reasons.js';
import type { PastAuditQuestion } from '../../src/auditor/past.js';
import { dataDir, tellOfReading, withLog, type LogFlags } from './audit.js';
import { warnOfOtherLabels } from './clock-answers.js';
import { deviceNamed } from './devices.js';
import { utc } from './durations.js';
import { periodOf, periodOptions } from './period.js';
import type { Json } from './output.js';
import { asksAsSubscriber, deviceId, print, withConnection, type Session } from './settings.js';
import { renderTable, type Column } from './table.js';
import { command, flag } from './options.js';

const DAY = 86_400_000_000_000n;

export const historyCommand = command(
  'history <device>',
  'its past audits, with offset, limit and outcome; by default those of the last 24 hours',
  (sub) =>
    periodOptions(sub.positional('device', deviceId))
      .option('failed', flag('only those without a certificate: failed, inconclusive, voided'))
      .option('csv', flag('the table for a spreadsheet'))
      .option('json', flag('the same as --output json'))
      .option('data-dir', dataDir),
  async (flags, session) => {
    const now = taiFromDate(Date.now());
    const given = periodOf(flags, now);
    const to = given.to ?? now;
    const from = given.from ?? taiNs(to - DAY);
    const question = { device: flags.device, period: { from, to: to - 1n }, failed: flags.failed };
    const ask = (await asksAsSubscriber(flags, session)) ? ownAudits : anyAudits;
    const { device, audits } = await ask(flags, session, question);
    if (flags.csv) {
      session.stdout.write(csvOfAudits(device, audits));
      return;
    }
    const output = flags.json ? 'json' : flags.output;
    print(session, { ...flags, output }, documentOf(device, { from, to }, audits), () =>
      [`${device}, ${utc(from)} to ${utc(to)}: ${summaryOf(audits)}\n`, auditTable(audits)].join('\n'),
    );
  },
);

/** @param question names the device as the person typed it; the answer has its id */
type AskAudits = (
  flags: LogFlags,
  session: Session,
  question: PastAuditQuestion,
) => Promise<{ readonly device: string; readonly audits: readonly AuditRow[] }>;

const anyAudits: AskAudits = (flags, session, question) =>
  withLog(flags, session, async (log, deviceIn) => {
    const { pastAudits } = await import('../../src/auditor/past.js');
    const device = await deviceIn(question.device);
    return { device, audits: await pastAudits(log, { ...question, device }, () => tellOfReading(session)) };
  });

/** Only from the history of a node: a subscriber cannot read the log instead. */
const ownAudits: AskAudits = (flags, session, question) =>
  withConnection(flags, session, async (connected) => {
    const { OwnLog } = await import('../../src/operator/own-log.js');
    const { device } = await deviceNamed(connected, question.device);
    await warnOfOtherLabels(connected, session);
    return { device, audits: await new OwnLog(connected.connection, device).audits({ ...question, device }) };
  });

const summaryOf = (audits: readonly AuditRow[]): string => {
  const counts = results.map((result) => {
    const count = audits.filter((audit) => resultOf(audit) === result).length;
    return count === 0 ? '' : `, ${count} ${result}`;
  });
  return `${audits.length} ${audits.length === 1 ? 'audit' : 'audits'}${counts.join('')}`;
};

/** To the microsecond; the exact values stand in the JSON. */
const msOf = (ns: bigint): number => Math.round(Number(ns) / 1_000) / 1_000;

const signedMs = (ns: bigint): string => `${ns > 0n ? '+' : ''}${msOf(ns).toFixed(3)}`;

/** The middle of what was found, and how far the truth may be from it. */
const offsetOf = ({ found }: AuditRow): { readonly offset: bigint; readonly uncertainty: bigint } | null =>
  found && { offset: (found.low + found.high) / 2n, uncertainty: (found.high - found.low + 1n) / 2n };

const labelled = (row: AuditRow) => ({ best: instantOf(row), taiMinusUtc: row.taiMinusUtc });

/** `2026-12-31T23:59:60.123456789Z` as people write it, to the second. */
const readableLabel = (label: string): string => label.slice(0, 19).replace('T', ' ');

const columns: readonly Column<AuditRow>[] = [
  { title: 'time (UTC)', detail: true, value: (row) => readableLabel(formatUtcOf(labelled(row))) },
  { title: 'time (JST)', value: (row) => readableLabel(formatJstOf(labelled(row))) },
  { title: 'result', value: resultOf },
  {
    title: 'TSA - UTC (ms)',
    value: (row) => signedOrNone(offsetOf(row)?.offset),
    right: true,
  },
  {
    title: '± (ms)',
    value: (row) => msText(offsetOf(row)?.uncertainty),
    right: true,
  },
  { title: 'limit (ms)', detail: true, value: ({ limit }) => String(msOf(limit)), right: true },
  { title: 'audit', detail: true, value: ({ sequence }) => String(sequence), right: true },
  { title: 'node', detail: true, value: ({ node }) => node },
  { title: 'reason', value: reasonOf },
];

const signedOrNone = (ns: bigint | undefined): string => (ns === undefined ? '-' : signedMs(ns));
const msText = (ns: bigint | undefined): string => (ns === undefined ? '-' : msOf(ns).toFixed(3));

/** With the meaning of every reason that occurs. */
function auditTable(audits: readonly AuditRow[]): string {
  if (audits.length === 0) return '';
  const reasons = [...new Set(audits.map(reasonOf))].filter(isErrorReason).sort();
  const meanings = reasons.map((reason) => `${reason}: ${reasonInfo(reason).meaning}\n`);
  return [renderTable(columns, audits), ...(meanings.length === 0 ? [] : ['\n', ...meanings])].join('');
}

const csvOfAudits = (device: string, audits: readonly AuditRow[]): string =>
  csvOf([
    ['device', ...columns.map(({ title }) => title), 'certificate (leaf)'],
    ...audits.map((row) => [
      device,
      ...columns.map(({ value }) => value(row)),
      row.end?.kind === 'certified' ? String(row.end.leaf) : '',
    ]),
  ]);

/** Plain numbers for reading, and beside them the exact values as decimal strings. */
const documentOf = (
  device: string,
  { from, to }: { readonly from: TaiNs; readonly to: TaiNs },
  audits: readonly AuditRow[],
): Json => ({ device, from: utc(from), to: utc(to), audits: audits.map(auditJson) });

function auditJson(row: AuditRow): Json {
  const { found, end } = row;
  const difference = offsetOf(row);
  return {
    sequence: row.sequence,
    utc: formatUtcOf(labelled(row)),
    jst: formatJstOf(labelled(row)),
    result: resultOf(row),
    verdict: row.verdict,
    reason: reasonOf(row),
    offsetMs: difference && msOf(difference.offset),
    uncertaintyMs: difference && msOf(difference.uncertainty),
    limitMs: msOf(row.limit),
    lowNs: found && found.low.toString(),
    highNs: found && found.high.toString(),
    limitNs: row.limit.toString(),
    earliestTaiNs: found && found.earliest.toString(),
    latestTaiNs: found && found.latest.toString(),
    node: row.node,
    policyVersion: row.policyVersion,
    leafIndex: String(row.leaf),
    certificateLeafIndex: end?.kind === 'certified' ? String(end.leaf) : null,
    recordedTaiNs: row.recorded.toString(),
    endedTaiNs: end && end.recorded.toString(),
  };
}
