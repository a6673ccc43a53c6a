/** `taactl clock history` and `plot`: what the log says of the clocks over a period. */

import type { Argv } from 'yargs';
import { abs } from '#base/time/arithmetic.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { posixLabel } from '#base/calendar.js';
import type { ClockHistoryFact, Period } from '#operations/auditor/clock-charts/history.js';
import { warnOfStaleLeapTable } from './answers.js';
import { foldComparisons, type ComparisonRun } from './comparison-runs.js';
import { formatPs } from '../../cli/durations.js';
import { periodOf, startOf } from '../../cli/period.js';
import { readDuration } from '#platform/files/written-duration.js';
import { isScreen } from '../../../shared/output/layout.js';
import type { Json } from '../../../shared/output/output.js';
import {
  fetchFrozenTimes,
  NO_FROZEN_TIMES,
  recordedTimeText,
  type FrozenTimes,
} from '#operations/operator/frozen-times.js';
import { print, printFields, withConnection, type Session } from '../../cli/settings.js';
import { renderTable } from '../../../shared/output/table.js';
import { command } from '../../cli/options.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { formatNs, formatDurationsInText } from '#base/time/duration-text.js';
import { utc } from '#operations/operator/time-text.js';
import { requiredString, optionalString } from '../../../shared/options.js';
import { writeDrawing } from './drawing-file.js';

const kinds = ['comparison', 'transition', 'anomaly', 'leap', 'run', 'correction'] as const;

const periodOptions = <T>(sub: Argv<T>) =>
  sub
    .option('since', {
      type: 'string',
      default: '24h',
      describe: 'beginning of the period, e.g. 2026-11-24 (UTC without a zone), or its length',
    })
    .option(
      'until',
      optionalString(
        'end of the period; a day or a month is included as a whole (default: the newest record)',
      ),
    )
    .option('from', optionalString('beginning of the period, instead of --since'))
    .option('to', optionalString('first moment after the period, instead of --until'))
    .conflicts('to', 'until');

export const historyCommand = command(
  'history',
  {
    summary: 'List the recorded events of the clocks',
    details:
      'The events are comparisons, state changes, anomalies, leap seconds, restarts and later corrections. On a terminal, consecutive comparisons with one source share a row, and -o wide shows every comparison.',
    examples: [
      'taactl clock history --since 24h --node tokyo',
      'taactl clock history --since 2026-11-01 --until 2026-11-24',
    ],
  },
  (sub) =>
    periodOptions(sub)
      .option('node', optionalString('only this node'))
      .option('kind', { choices: kinds, describe: 'only this kind of event' }),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const { node, kind } = flags;
      let isOnRecord = false as boolean;
      const { period, facts } = await fetchHistory(connected, session, flags, (fact) => {
        const isOfNode = node === undefined || fact.node === node || isOf(fact, node);
        isOnRecord ||= isOfNode;
        return isOfNode && (kind === undefined || fact.kind === kind);
      });
      if (node !== undefined && !isOnRecord) await requireMember(connected, node);
      const document = {
        fromTaiNs: period.from.toString(),
        toTaiNs: period.to.toString(),
        facts: facts.map(factJson),
      };
      const frozenTimes = await fetchFrozenTimes(connected.connection);
      print(session, flags, document, () =>
        (isScreen(session.stdout, flags.output) ? foldedFactTable : factTable)(facts, frozenTimes),
      );
    }),
);

export const plotCommand = command(
  'plot',
  {
    summary: 'Draw the offset, bound, limits and state of one clock over a period',
    examples: ['taactl clock plot --node tokyo --since 24h --svg tokyo.svg'],
  },
  (sub) =>
    periodOptions(sub)
      .option('svg', requiredString('file to write'))
      .option('node', optionalString('node whose clock is drawn; default: the first endpoint')),
  (flags, session) =>
    withConnection(flags, session, async (connected) => {
      const node = flags.node ?? connected.connection.nodes[0]?.endpoint.node ?? '';
      const { period, facts } = await fetchHistory(connected, session, flags, (fact) => fact.node === node);
      if (facts.length === 0) await requireMember(connected, node);
      const { value } = await connected.connection.call('GetClock', {});
      const { clockPlot } = await import('#operations/auditor/clock-charts/plot.js');
      const drawing = clockPlot({
        cluster: connected.connection.cluster,
        node,
        sourceName: value.sourceName,
        period,
        facts,
        syncLimitNs: value.syncLimitNs,
        holdLimitNs: value.holdLimitNs,
      });
      await writeDrawing(flags.svg, drawing);
      const document = {
        file: flags.svg,
        node,
        from: utc(period.from),
        to: utc(period.to),
        facts: facts.length,
        withoutTime: facts.filter(({ time }) => time === null).length,
      };
      printFields(session, flags, document);
    }),
);

/**
 * Called when the log has nothing about a node. A former member is in the log, so a name that is not a member's is a typing mistake.
 * @throws CliError usage
 */
async function requireMember({ connection }: ClusterAccess, name: string): Promise<void> {
  const { value } = await connection.call('GetStatus', {});
  const members = value.nodes.map(({ node }) => node);
  if (members.includes(name)) return;
  throw usageError(
    `--node: ${name} is not a member and has no records in this period; the members are ${members.join(', ')}`,
  );
}

const isOf = (fact: ClockHistoryFact, node: string): boolean =>
  fact.kind === 'correction' && fact.of === node;

const utcOrNull = (tai: TaiNs | null): string | null => (tai === null ? null : utc(tai));

interface PeriodFlags {
  readonly since: string;
  readonly from?: string | undefined;
  readonly until?: string | undefined;
  readonly to?: string | undefined;
}

/** A length counts back from the end of the period. @throws CliError usage */
function beginningOf({ since, from }: PeriodFlags, end: TaiNs): TaiNs {
  if (from !== undefined) return startOf('--from', from);
  try {
    return taiNs(end - readDuration(since));
  } catch {
    return startOf('--since', since);
  }
}

async function fetchHistory(
  connected: ClusterAccess,
  session: Session,
  flags: PeriodFlags,
  isWanted: (fact: ClockHistoryFact) => boolean,
): Promise<{ readonly period: Period; readonly facts: readonly ClockHistoryFact[] }> {
  const { openLog } = await import('#operations/cluster-client/log/open-log.js');
  const { newestTime, readClockHistory } = await import('#operations/auditor/clock-charts/history.js');
  await warnOfStaleLeapTable(connected, session);
  const reader = openLog(connected.connection);
  const end = flags.to === undefined ? periodOf({ until: flags.until }).to : startOf('--to', flags.to);
  // Add 1 ns so that the period includes the newest record. A cluster without records has no time yet.
  const to = end ?? taiNs(((await newestTime(reader)) ?? taiFromDate(Date.now())) + 1n);
  const from = beginningOf(flags, to);
  if (from >= to)
    throw usageError(
      `the period ends before it begins; check --${flags.from === undefined ? 'since' : 'from'} and --${flags.to === undefined ? 'until' : 'to'}`,
    );
  const period = { from, to };
  return { period, facts: await readClockHistory(reader, period, isWanted) };
}

/** All numbers become decimal strings, including leaf indexes and counts, as in other commands. */
export function factJson(fact: ClockHistoryFact): Json {
  return {
    utc: utcOrNull(fact.time),
    ...Object.fromEntries(
      Object.entries(fact).map(([key, value]): [string, Json] => [
        key,
        typeof value === 'bigint' || typeof value === 'number' ? value.toString() : (value as Json),
      ]),
    ),
  };
}

type HistoryRow = ClockHistoryFact | ComparisonRun;

const firstOf = (row: HistoryRow): ClockHistoryFact => (row.kind === 'comparisons' ? row.facts[0] : row);

function timeText(row: HistoryRow, frozenTimes: FrozenTimes, length: number): string {
  const { time } = firstOf(row);
  return time === null
    ? 'not known'
    : recordedTimeText(time, frozenTimes, (tai) => utc(tai).slice(0, length));
}

export const factTable = (rows: readonly HistoryRow[], frozenTimes = NO_FROZEN_TIMES): string =>
  renderTable<HistoryRow>(
    [
      { title: 'leaf', detail: true, value: (row) => String(firstOf(row).leaf), right: true },
      {
        title: 'time (UTC)',
        value: (row) => timeText(row, frozenTimes, 23),
        short: (row) => timeText(row, frozenTimes, 19),
      },
      { title: 'node', value: (row) => firstOf(row).node },
      { title: 'what', value: (row) => factLabel(firstOf(row)) },
      { title: 'says', value: (row) => (row.kind === 'comparisons' ? runText(row) : factText(row)) },
    ],
    rows,
  );

export function foldedFactTable(facts: readonly ClockHistoryFact[], frozenTimes = NO_FROZEN_TIMES): string {
  const rows = foldComparisons(facts);
  const hint =
    rows.length < facts.length ? '(A pause or an event ends a row. -o wide: every comparison)\n' : '';
  return factTable(rows, frozenTimes) + hint;
}

const factText = (fact: ClockHistoryFact): string =>
  `${formatDurationsInText(describeFact(fact))}${delayText(fact)}`;

/** Shows the comparison with the largest offset, and the widest bound of the whole run. */
function runText({ facts }: ComparisonRun): string {
  const worst = facts.reduce((a, b) => (abs(b.offsetNs) > abs(a.offsetNs) ? b : a));
  const { halfWidthNs } = facts.reduce((a, b) => ((b.halfWidthNs ?? -1n) > (a.halfWidthNs ?? -1n) ? b : a));
  const until = utc((facts.at(-1) ?? facts[0]).time).slice(0, 19);
  return `${facts.length} comparisons until ${until}, at worst ${factText({ ...worst, halfWidthNs, committed: null })}`;
}

function delayText({ delayed, committed, time }: ClockHistoryFact): string {
  if (!delayed) return '';
  // Cluster time stands still without a quorum, so the record may be dated before the event that it reports.
  const isAfter = committed !== null && (time === null || committed >= time);
  return `; DELAYED: nobody could commit it then${isAfter ? `, on record since ${utc(committed).slice(0, 23)}` : ''}`;
}

function factLabel(fact: ClockHistoryFact): string {
  switch (fact.kind) {
    case 'comparison':
      return `TAA - ${fact.role}`;
    case 'leap':
      return `leap ${fact.phase}`;
    case 'correction':
      return fact.what;
    case 'run':
      return 'node';
    case 'transition':
    case 'anomaly':
      return fact.kind;
  }
}

function describeFact(fact: ClockHistoryFact): string {
  switch (fact.kind) {
    case 'comparison': {
      const level = fact.level === 'ok' ? '' : ` ${fact.level.toUpperCase()}`;
      const bound = fact.halfWidthNs === null ? '' : `, bound ±${formatNs(fact.halfWidthNs)}`;
      return `${formatNs(fact.offsetNs, true)} ±${formatNs(fact.uncertaintyNs)} against ${fact.source}, ${fact.state}${bound}${level}`;
    }
    case 'transition':
      return [`${fact.from} to ${fact.to}, epoch ${fact.epoch}`, fact.reason, fact.detail]
        .filter((part) => part !== '')
        .join(': ');
    case 'anomaly':
      return `${fact.code}${fact.source === '' ? '' : ` (${fact.source})`}: ${fact.detail}`;
    case 'run':
      return fact.ended === '' ? fact.phase : `${fact.phase}; the process before it ended ${fact.ended}`;
    case 'leap': {
      if (fact.midnight === null) return fact.says;
      const change = fact.change === null ? 'IN DOUBT what happens' : leapChangeText(fact.change);
      return `${change} before ${utc(fact.midnight).slice(0, 10)}: ${fact.says}`;
    }
    case 'correction': {
      const spread = fact.spreadPs === null ? '' : ` ±${formatPs(fact.spreadPs)}`;
      const when = `${posixLabel(Number(fact.fromPosix))}${fact.toPosix === fact.fromPosix ? '' : ` to ${posixLabel(Number(fact.toPosix))}`}`;
      const of = fact.of === null ? '' : ` at ${fact.of}`;
      const count = fact.count > 1 ? `, ${fact.count} tracks` : '';
      return `${formatPs(fact.valuePs, true)}${spread}${of} at ${when}, ${fact.from}${count}; known later`;
    }
  }
}

const leapChangeText = (change: number): string =>
  change === 0 ? 'no leap second' : change > 0 ? '23:59:60 inserted' : '23:59:59 left out';
