/** `taactl client history`: the past audits of one device. */

import {
  doubtsOfAudit,
  instantOf,
  reasonOf,
  resultOf,
  results,
  type AuditRow,
} from '#reporting/history/audit-row.js';
import { csvOf } from '#base/csv.js';
import { abs, min } from '#base/time/arithmetic.js';
import { formatRoughly } from '#base/time/duration-text.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { taiNs, type TaiNs, DAY, NS_PER_S } from '#base/time/types.js';
import { formatJstOf, formatUtcOf } from '#base/time/utc-label.js';
import { hasFeature } from '#evidence/features.js';
import { isErrorReason } from '#platform/wire/reasons.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import type { ListedDoubts } from '#operations/cluster-client/doubts.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { dataDir, warnOfLogScan, type LogFlags } from '../audit/index.js';
import { pastMeaningOf } from '../audit/past-reasons.js';
import { warnOfStaleLeapTable } from '../clock/answers.js';
import { lookUpDevice, nameOf, selectDevice } from '#operations/cluster-client/device-lookup.js';
import type { AuditQuery } from '#operations/cluster-client/log/log.js';
import { periodOf, periodOptions } from '../../cli/period.js';
import type { Json } from '../../../shared/output/output.js';
import { deviceId, print, withConnection, type Session } from '../../cli/settings.js';
import { printable, renderTable, type TableColumn } from '../../../shared/output/table.js';
import { command } from '../../cli/options.js';
import { utc } from '#operations/operator/time-text.js';
import { flag } from '../../../shared/options.js';
import { isScreen } from '../../../shared/output/layout.js';
import { runsOf, withPauses, type AuditRun, type Pause } from './audit-runs.js';
import { doubtText } from './doubt-text.js';

const DOUBTS_UNKNOWN =
  'Not all doubts are known, so a certificate without a mark may be in doubt, too. The cluster knows them from state machine version 7 on, once earlier ones are entered (taactl doubt enter) and any recovery is reviewed.';

interface Audit extends AuditRow {
  /** The doubts in force that concern this audit's certificate. */
  readonly doubts: readonly Doubt[];
}

export const historyCommand = command(
  'history <device>',
  {
    summary: 'List the past audits of a TSA, with offset, limit and outcome',
    details:
      'By default it lists the last 24 hours. On a terminal, consecutive audits with the same outcome share a row, a pause has a row of its own, and -o wide shows every audit.',
    examples: [
      'taactl client history tsa-1',
      'taactl client history tsa-1 --since 2026-11 --until 2026-11 --failed --csv',
    ],
  },
  (sub) =>
    periodOptions(sub.positional('device', deviceId))
      .option('failed', flag('only audits without a certificate: failed, inconclusive or voided'))
      .option('csv', flag('print CSV for a spreadsheet'))
      .option('json', flag('the same as --output json'))
      .option('data-dir', dataDir),
  async (flags, session) => {
    const now = taiFromDate(Date.now());
    const given = periodOf(flags, now);
    const from = given.from ?? taiNs((given.to ?? now) - DAY);
    const query: HistoryQuery = { device: flags.device, from, to: given.to, now, failed: flags.failed };
    const { device, name, byToken, to, newest, rows, known } = await (flags.dataDir === undefined
      ? fromCluster(flags, session, query)
      : fromDirectory(flags.dataDir, session, query));
    const audits = rows.map((row) => ({ ...row, doubts: doubtsOfAudit(known?.doubts ?? [], device, row) }));
    const areDoubtsKnown = known?.complete === true;
    if (flags.csv) {
      if (!areDoubtsKnown) session.stderr.write(`taactl: ${DOUBTS_UNKNOWN}\n`);
      session.stdout.write(csvOfAudits(device, audits));
      return;
    }
    const output = flags.json ? 'json' : flags.output;
    const isOneYear = utc(from).slice(0, 4) === utc(to).slice(0, 4);
    const foldedTable = (): string => {
      const runs = runsOf(audits, outcomeOf);
      // The log knows nothing beyond its own time, whatever this computer's clock says.
      const logged = { from, to: min(to, newest) };
      return runTable(flags.failed ? runs : withPauses(runs, logged), isOneYear);
    };
    print(
      session,
      { ...flags, output },
      documentOf(device, { from, to }, audits, areDoubtsKnown, byToken),
      () =>
        [
          `${printable(name)}${byToken ? ' (audited by token, without interlock)' : ''}: ${summaryOf(audits)}\nfrom ${readableLabel(utc(from))} to ${readableLabel(utc(to))} UTC\n`,
          withMeanings(
            audits,
            isScreen(session.stdout, output) ? foldedTable() : renderTable(columns, audits),
          ),
          ...(areDoubtsKnown ? [] : [`${DOUBTS_UNKNOWN}\n`]),
        ].join('\n'),
    );
  },
);

interface HistoryQuery extends Pick<AuditQuery, 'device' | 'failed'> {
  readonly from: TaiNs;
  /** Excluded. Null if the period lasts until now. */
  readonly to: TaiNs | null;
  /** By this computer's clock. */
  readonly now: TaiNs;
}

/**
 * The log may be ahead of this computer, as after the laboratory has skipped days.
 * @param newest the cluster time of its last record. An audit's own time may be a little later, because cluster time is a lower bound
 */
function auditQueryOf(
  { from, to, now, failed }: HistoryQuery,
  device: string,
  newest: bigint,
): readonly [AuditQuery, to: TaiNs] {
  const end = to ?? (newest > now ? taiNs(newest + NS_PER_S) : now);
  return [{ device, failed, period: { from, to: end - 1n } }, end];
}

interface DeviceHistory {
  /** The end of the period. */
  readonly to: TaiNs;
  /** The cluster time of the log's last record. */
  readonly newest: bigint;
  /** The device's id; the query has the name as the person typed it. */
  readonly device: string;
  readonly name: string;
  readonly byToken: boolean;
  readonly rows: readonly AuditRow[];
  readonly known: ListedDoubts | null;
}

const fromCluster = (flags: LogFlags, session: Session, query: HistoryQuery): Promise<DeviceHistory> =>
  withConnection(flags, session, async (connected) => {
    const { connection } = connected;
    const { listDoubts } = await import('#operations/cluster-client/doubts.js');
    await warnOfStaleLeapTable(connected, session);
    const { device, identity, tokenAudit } = await lookUpDevice(connected, query.device);
    const newest = (await connection.call('GetStatus', {})).value.clusterTimeTaiNs;
    const [audits, to] = auditQueryOf(query, device, newest);
    const rows = await fetchAudits(connection, session, audits);
    return {
      to,
      newest,
      device,
      name: nameOf({ identity }),
      byToken: tokenAudit != null,
      rows,
      known: await listDoubts(connection),
    };
  });

async function fetchAudits(
  connection: Connection,
  session: Session,
  query: AuditQuery,
): Promise<readonly AuditRow[]> {
  const { openLog } = await import('#operations/cluster-client/log/open-log.js');
  const { scanning, WHOLE_LOG } = await import('#operations/auditor/scanning.js');
  return scanning(openLog(connection), WHOLE_LOG, () => warnOfLogScan(session)).audits(query);
}

async function fromDirectory(path: string, session: Session, query: HistoryQuery): Promise<DeviceHistory> {
  const { withDirectoryLog } = await import('#operations/auditor/offline/log.js');
  const { scanning, WHOLE_LOG } = await import('#operations/auditor/scanning.js');
  const { timeAt } = await import('#operations/cluster-client/log/log.js');
  const { areComplete } = await import('#evidence/doubts/known-doubts.js');
  const { listedDoubts } = await import('#evidence/doubts/proposals.js');
  return withDirectoryLog(path, async (log) => {
    const { device, identity, byToken } = selectDevice(log.devices, query.device);
    const newest = await timeAt(log, (await log.size()) - 1);
    const [audits, to] = auditQueryOf(query, device, newest);
    const rows = await scanning(log, WHOLE_LOG, () => warnOfLogScan(session)).audits(audits);
    const known = log.stateMachine.doubts();
    const isKept = hasFeature(log.stateMachine.stateMachineVersion(), 'doubts');
    return {
      to,
      newest,
      device,
      name: nameOf({ identity }),
      byToken,
      rows,
      known: isKept
        ? {
            doubts: listedDoubts(known, log.stateMachine.stateMachineVersion()),
            complete: areComplete(known),
          }
        : null,
    };
  });
}

const shownResult = (audit: Audit): string => (audit.doubts.length > 0 ? 'in doubt' : resultOf(audit));

const summaryOf = (audits: readonly Audit[]): string => {
  const counts = [...results, 'in doubt'].map((result) => {
    const count = audits.filter((audit) => shownResult(audit) === result).length;
    return count === 0 ? '' : `, ${count} ${result}`;
  });
  return `${audits.length} ${audits.length === 1 ? 'audit' : 'audits'}${counts.join('')}`;
};

/** Milliseconds, rounded to the microsecond; the JSON has the exact values. */
const msOf = (ns: bigint): number => Math.round(Number(ns) / 1_000) / 1_000;

const signedMs = (ns: bigint): string => `${ns > 0n ? '+' : ''}${msOf(ns).toFixed(3)}`;

/** The midpoint and half-width of the measured interval. */
const offsetOf = ({ found }: AuditRow): { readonly offset: bigint; readonly uncertainty: bigint } | null =>
  found && { offset: (found.low + found.high) / 2n, uncertainty: (found.high - found.low + 1n) / 2n };

const labelled = (row: AuditRow) => ({ best: instantOf(row), taiMinusUtc: row.taiMinusUtc });

/** Shortens `2026-12-31T23:59:60.123456789Z` to `2026-12-31 23:59:60`. */
const readableLabel = (label: string): string => label.slice(0, 19).replace('T', ' ');

const jstOf = (row: AuditRow): string => readableLabel(formatJstOf(labelled(row)));

const shownReason = (audit: Audit): string =>
  audit.doubts.map(({ id }) => `doubt ${id}`).join(', ') || reasonOf(audit);

const columns: readonly TableColumn<Audit>[] = [
  { title: 'time (UTC)', detail: true, value: (row) => readableLabel(formatUtcOf(labelled(row))) },
  { title: 'time (JST)', value: jstOf },
  { title: 'result', value: shownResult },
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
  { title: 'reason', value: shownReason },
];

const signedOrNone = (ns: bigint | undefined): string => (ns === undefined ? '-' : signedMs(ns));
const msText = (ns: bigint | undefined): string => (ns === undefined ? '-' : msOf(ns).toFixed(3));

const outcomeOf = (audit: Audit): string =>
  [shownResult(audit), shownReason(audit)].filter(Boolean).join(': ');

/** The offset that is farthest from zero; undefined if no audit of the run measured one. */
function worstOffset(run: AuditRun<Audit>): bigint | undefined {
  const offsets = run.flatMap((audit) => offsetOf(audit)?.offset ?? []);
  return offsets.length === 0 ? undefined : offsets.reduce((a, b) => (abs(b) > abs(a) ? b : a));
}

/** A row of the table on a terminal. Its times are UTC labels. */
interface FoldedRow {
  readonly from: string;
  readonly to: string;
  readonly audits: number;
  readonly worst: bigint | undefined;
  readonly result: string;
}

function foldedRowOf(row: AuditRun<Audit> | Pause): FoldedRow {
  if ('from' in row) {
    const result = `no audit for ${formatRoughly(row.to - row.from)}`;
    return { from: utc(taiNs(row.from)), to: utc(taiNs(row.to)), audits: 0, worst: undefined, result };
  }
  const [first] = row;
  return {
    from: formatUtcOf(labelled(first)),
    to: formatUtcOf(labelled(row.at(-1) ?? first)),
    audits: row.length,
    worst: worstOffset(row),
    result: outcomeOf(first),
  };
}

/** @param isOneYear whether the period above the table lies within one year, which a narrow table may then leave out */
function runTable(rows: readonly (AuditRun<Audit> | Pause)[], isOneYear: boolean): string {
  const timeColumn = (end: 'from' | 'to'): TableColumn<FoldedRow> => ({
    title: `${end} (UTC)`,
    value: (row) => readableLabel(row[end]),
    short: (row) => readableLabel(row[end]).slice(isOneYear ? 'YYYY-'.length : 0),
  });
  const table = renderTable<FoldedRow>(
    [
      timeColumn('from'),
      timeColumn('to'),
      { title: 'audits', value: ({ audits }) => String(audits), right: true },
      { title: 'worst (ms)', value: ({ worst }) => signedOrNone(worst), right: true },
      { title: 'result', value: ({ result }) => result },
    ],
    rows.map(foldedRowOf),
  );
  return `${table}(WORST: TSA - UTC at its largest. -o wide: every audit, with its node and JST)\n`;
}

/** The table of audits, followed by the meaning of every reason and doubt in it. */
function withMeanings(audits: readonly Audit[], table: string): string {
  if (audits.length === 0) return '';
  const reasons = [...new Set(audits.map(reasonOf))].filter(isErrorReason).sort();
  const meanings = [
    ...reasons.map((reason) => `${reason}: ${pastMeaningOf(reason)}\n`),
    ...[...new Set(audits.flatMap(({ doubts }) => doubts))].map((doubt) => `${doubtText(doubt)}\n`),
  ];
  return [table, ...(meanings.length === 0 ? [] : ['\n', ...meanings])].join('');
}

const csvOfAudits = (device: string, audits: readonly Audit[]): string =>
  csvOf([
    ['device', ...columns.map(({ title }) => title), 'certificate (leaf)'],
    ...audits.map((row) => [
      device,
      ...columns.map(({ value }) => String(value(row))),
      row.end?.kind === 'certified' ? String(row.end.leaf) : '',
    ]),
  ]);

/** Plain numbers for reading, and beside them the exact values as decimal strings. */
const documentOf = (
  device: string,
  { from, to }: { readonly from: TaiNs; readonly to: TaiNs },
  audits: readonly Audit[],
  doubtsKnown: boolean,
  withoutInterlock: boolean,
): Json => ({
  device,
  withoutInterlock,
  from: utc(from),
  to: utc(to),
  doubtsKnown,
  audits: audits.map(auditJson),
});

function auditJson(row: Audit): Json {
  const { found, end } = row;
  const difference = offsetOf(row);
  return {
    sequence: row.sequence,
    utc: formatUtcOf(labelled(row)),
    jst: formatJstOf(labelled(row)),
    result: resultOf(row),
    inDoubt: row.doubts.length > 0,
    doubts: row.doubts.map(({ id }) => String(id)),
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
