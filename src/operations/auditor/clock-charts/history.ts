/**
 * Reads the clock history of a period from the log: comparisons with the sources, state changes, anomalies, leap seconds, starts and stops,
 * and later corrections. It orders the records by when things happened, and judges nothing.
 */

import { posixLabel } from '#base/calendar.js';
import { formatNs } from '#base/time/duration-text.js';
import { decideLeap, indicatorVotes, listVotes, operatorVotes } from '#base/time/leap-votes.js';
import { viewRecord, type RecordJson, type RecordView } from '../record-view.js';
import { scanning, WHOLE_LOG } from '../scanning.js';
import { builtinLeapTable, FINAL_LIST_DAYS, taiFromPosixNs } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { eachRecord, timeAt, type Log, type IndexedLeaf } from '../../cluster-client/log/log.js';

/** The fields that all facts share: time, node and position in the log. */
export interface ClockFact {
  readonly leaf: number;
  /** When it happened, as precisely as the record says; null if it does not. */
  readonly time: TaiNs | null;
  /** Cluster time of the record; null while the cluster had none. */
  readonly committed: TaiNs | null;
  /** True if the record could not be committed when the event happened. */
  readonly delayed: boolean;
  readonly node: string;
}

export interface ComparisonFact extends ClockFact {
  readonly kind: 'comparison';
  readonly source: string;
  readonly address: string;
  readonly role: string;
  readonly authenticated: boolean;
  /** TAA − source lies in offset ± uncertainty, nanoseconds. */
  readonly offsetNs: bigint;
  readonly uncertaintyNs: bigint;
  readonly delayNs: bigint;
  /** Bound of |served time − UTC(NICT)| at that time, nanoseconds; null if not on record. */
  readonly halfWidthNs: bigint | null;
  readonly state: string;
  /** `ok`, `alarm` or `stop`, according to the policy in force at the time. */
  readonly level: string;
}

export interface TransitionFact extends ClockFact {
  readonly kind: 'transition';
  readonly from: string;
  readonly to: string;
  readonly epoch: number;
  /** The reason for the transition and the evidence for it; empty if not recorded. */
  readonly reason: string;
  readonly detail: string;
}

export interface AnomalyFact extends ClockFact {
  readonly kind: 'anomaly';
  readonly code: string;
  readonly source: string;
  readonly detail: string;
}

export interface LeapFact extends ClockFact {
  readonly kind: 'leap';
  /** dailyCheck, preset, executed, doubtful; approved, entered. */
  readonly phase: string;
  /** The 00:00:00 UTC that follows the leap second; null if the fact is about no particular one. */
  readonly midnight: TaiNs | null;
  /** Null if undecided, because nothing is known or the sources contradict each other. */
  readonly change: number | null;
  readonly says: string;
}

/** A start or stop of the node's process, and so of its clock. A start is recorded after the clock's first records. */
export interface RunFact extends ClockFact {
  readonly kind: 'run';
  readonly phase: 'started' | 'stopping';
  /** For a start: how the previous process ended; empty if not on record. */
  readonly ended: string;
}

/** A time difference that became known later. The original records are not changed. */
export interface CorrectionFact extends ClockFact {
  readonly kind: 'correction';
  readonly what: 'TAA - UTC(NICT)' | 'UTC - UTC(NICT)';
  /** The source: common view, or Circular T with its issue number. */
  readonly from: string;
  /** The node whose site was compared; null for Circular T. */
  readonly of: string | null;
  /** The period to which the correction applies, in POSIX seconds. */
  readonly fromPosix: bigint;
  readonly toPosix: bigint;
  readonly valuePs: bigint;
  /** Spread of one difference, or the stated total uncertainty, picoseconds; null if none is stated. */
  readonly spreadPs: bigint | null;
  readonly count: number;
}

export type ClockHistoryFact =
  | ComparisonFact
  | TransitionFact
  | AnomalyFact
  | LeapFact
  | RunFact
  | CorrectionFact;

const MJD_OF_1970 = 40_587n;

/** The facts of one leaf; none for a record about something else. */
export function clockFactsOf(leaf: number, bytes: Uint8Array): readonly ClockHistoryFact[] {
  const view = viewRecord(bytes);
  return view === null ? [] : factsIn(leaf, view);
}

type FactReader = (base: ClockFact, view: RecordView) => ClockHistoryFact | readonly ClockHistoryFact[];

const correctionReaders = { commonView: commonViewFact, circularT: circularTFacts };

/** By record type. The index is asked for exactly these types. */
const factReaders = new Map(
  Object.entries<FactReader>({
    clockComparison: comparison,
    clockTransition: (base, view) => ({
      ...base,
      kind: 'transition',
      from: textOf(view['from']),
      to: textOf(view['to']),
      epoch: Number(integer(map(view['clock'])['epoch'])),
      reason: textOf(view['reason']),
      detail: textOf(view['detail']),
    }),
    clockAnomaly: (base, view) => ({
      ...base,
      kind: 'anomaly',
      code: textOf(view['code']),
      source: textOf(view['source']),
      detail: textOf(view['detail']),
    }),
    clockOutage: outageFact,
    nodeStarted: (base, view) => ({ ...base, kind: 'run', phase: 'started', ended: textOf(view['ended']) }),
    nodeStopping: (base) => ({ ...base, kind: 'run', phase: 'stopping', ended: '' }),
    leapCheck: leapFact,
    leapTable: leapFact,
    leapEntry: leapFact,
    ...correctionReaders,
  }),
);

export const correctionTypes: readonly string[] = Object.keys(correctionReaders);

function factsIn(leaf: number, view: RecordView): readonly ClockHistoryFact[] {
  const read = factReaders.get(textOf(view['type']));
  return read === undefined
    ? []
    : [read({ leaf, ...timesOf(view), node: textOf(view['node']) }, view)].flat();
}

/** While the cluster has no time yet, the clock reading in the record is used instead. */
function timesOf(view: RecordView): Pick<ClockFact, 'time' | 'committed' | 'delayed'> {
  const stamp = integer(view['time']);
  const committed = stamp === 0n ? null : taiNs(stamp);
  const delayed = view['delayed'] === true;
  const time = delayed ? middleOf(view['happened']) : (committed ?? middleOf(view['clock']));
  return { time, committed, delayed };
}

/** Records state ±2^62 where a clock knew nothing. */
const UNKNOWN = 1n << 62n;

function middleOf(range: RecordJson | undefined): TaiNs | null {
  const { earliest, latest } = map(range);
  if (earliest === undefined || latest === undefined) return null;
  const low = integer(earliest);
  const high = integer(latest);
  return low <= -UNKNOWN || high >= UNKNOWN ? null : taiNs((low + high) / 2n);
}

function comparison(base: ClockFact, view: RecordView): ComparisonFact {
  return {
    ...base,
    kind: 'comparison',
    source: textOf(view['source']),
    address: textOf(view['address']),
    role: textOf(view['role']),
    authenticated: view['authenticated'] === true,
    offsetNs: integer(view['offset']),
    uncertaintyNs: integer(view['uncertainty']),
    delayNs: integer(view['delay']),
    halfWidthNs: view['halfWidth'] === undefined ? null : integer(view['halfWidth']),
    state: textOf(view['state']),
    level: textOf(view['level']),
  };
}

function outageFact(base: ClockFact, view: RecordView): AnomalyFact {
  const seconds = (integer(view['ended']) - integer(view['lastSample'])) / NS_PER_S;
  const { offset, uncertainty } = map(view['comparison']);
  const verdict = view['contradicted'] === true ? 'which contradicts the clock' : 'no contradiction';
  const compared =
    offset === undefined
      ? 'no time was carried'
      : `carried time - reference = ${formatNs(integer(offset), true)} ±${formatNs(integer(uncertainty))}, ${verdict}`;
  const detail = `the reference answers again after ${seconds} s; ${compared}`;
  return { ...base, kind: 'anomaly', code: 'outageEnded', source: textOf(view['source']), detail };
}

function leapFact(base: ClockFact, view: RecordView): LeapFact {
  const change = Number(integer(view['change']));
  switch (view['type']) {
    case 'leapTable':
      return {
        ...base,
        kind: 'leap',
        phase: 'approved',
        midnight: null,
        change: 0,
        says: `list ${textOf(view['hash']).slice(0, 8)} (${textOf(view['source'])}), TAI - UTC ${textOf(view['taiMinusUtc'])} s`,
      };
    case 'leapEntry':
      return {
        ...base,
        kind: 'leap',
        phase: 'entered',
        midnight: taiFromPosixNs(integer(view['midnight']) * NS_PER_S, builtinLeapTable),
        change,
        says: `${textOf(view['reference'])}${view['lastMidnight'] === undefined ? '' : `, for each month until ${posixLabel(Number(integer(view['lastMidnight']))).slice(0, 10)}`}`,
      };
    default:
      return {
        ...base,
        kind: 'leap',
        phase: textOf(view['phase']),
        midnight: taiNs(integer(view['midnight'])),
        change: isInDoubt(view) ? null : change,
        says:
          `list ${textOf(view['list'])}, indicators ${textOf(view['indicator'])}, operator ${textOf(view['operator'])}; ` +
          `list ${textOf(view['table']).slice(0, 8)} ${endOfList(textOf(view['daysLeft']))}` +
          (view['approved'] === false ? ', NOT the approved one' : ''),
      };
  }
}

const endOfList = (daysLeft: string): string =>
  Number(daysLeft) === FINAL_LIST_DAYS ? 'never expires' : `ends in ${daysLeft} days`;

/** Whether the votes about that midnight led to no decision. */
function isInDoubt(view: RecordView): boolean {
  const vote = <Vote extends string>(votes: readonly Vote[], key: string): Vote | undefined =>
    votes.find((one) => one === view[key]);
  const list = vote(listVotes, 'list');
  const indicator = vote(indicatorVotes, 'indicator');
  const operator = vote(operatorVotes, 'operator');
  if (list === undefined || indicator === undefined || operator === undefined) return false;
  return decideLeap({ list, indicator, operator }).kind === 'doubt';
}

function commonViewFact(base: ClockFact, view: RecordView): CorrectionFact {
  return {
    ...base,
    kind: 'correction',
    what: 'TAA - UTC(NICT)',
    from: `common view ${textOf(map(view['own'])['laboratory'])} to ${textOf(map(view['nict'])['laboratory'])}`,
    of: textOf(view['of']),
    fromPosix: integer(view['from']),
    toPosix: integer(view['to']),
    // The record says NICT − own.
    valuePs: -integer(view['nictMinusOwnPs']),
    spreadPs: integer(view['spreadPs']),
    count: Number(integer(view['count'])),
  };
}

function circularTFacts(base: ClockFact, view: RecordView): readonly CorrectionFact[] {
  const values = Array.isArray(view['values']) ? (view['values'] as readonly RecordJson[]) : [];
  const total = map(view['uncertainty'])['u'];
  return values.map((value) => {
    const at = (integer(map(value)['mjd']) - MJD_OF_1970) * 86_400n;
    return {
      ...base,
      kind: 'correction',
      what: 'UTC - UTC(NICT)',
      from: `BIPM Circular T ${textOf(view['number'])}`,
      of: null,
      fromPosix: at,
      toPosix: at,
      valuePs: integer(map(value)['utcMinusUtcKPs']),
      spreadPs: typeof total === 'string' ? integer(total) : null,
      count: 1,
    };
  });
}

const textOf = (value: RecordJson | undefined): string => (typeof value === 'string' ? value : '');
const integer = (value: RecordJson | undefined): bigint =>
  typeof value === 'string' && /^-?\d{1,20}$/.test(value) ? BigInt(value) : 0n;
const map = (value: RecordJson | undefined): RecordView =>
  typeof value === 'object' && value !== null && !Array.isArray(value) ? (value as RecordView) : {};

export interface Period {
  readonly from: TaiNs;
  /** Exclusive. */
  readonly to: TaiNs;
}

/** Cluster time of a record; 0 if it has none. */
const stampIn = (view: RecordView | null): bigint => integer(view?.['time']);

/** Cluster time of the newest record; null if the cluster has none. */
export async function newestTime(reader: Log): Promise<TaiNs | null> {
  const stamp = await timeAt(reader, (await reader.size()) - 1);
  return stamp === 0n ? null : taiNs(stamp);
}

/** How long after the end of a period the log is searched for delayed records of that period. */
const LATE_NS = 86_400n * NS_PER_S;

/**
 * Returns the facts that happened in the period or were committed in it, in the order in which they happened. A fact without any time is
 * placed after the one before it.
 * @param isWanted filters the period's facts while reading, because years of comparisons do not fit into memory
 */
export async function readClockHistory(
  reader: Log,
  period: Period,
  isWanted: (fact: ClockHistoryFact) => boolean,
): Promise<readonly ClockHistoryFact[]> {
  const isIn = (time: bigint | null): boolean => time !== null && time >= period.from && time < period.to;
  const found: { readonly fact: ClockHistoryFact; readonly at: bigint }[] = [];
  let last = 0n;
  for await (const { index, leaf } of clockLeaves(reader, period)) {
    const view = viewRecord(leaf);
    const stamp = stampIn(view);
    if (stamp !== 0n) last = stamp;
    for (const fact of view === null ? [] : factsIn(index, view)) {
      const at = fact.time ?? last;
      const isTimeless = fact.time === null && fact.committed === null;
      const isOfPeriod = isIn(at) || isIn(fact.committed) || (isTimeless && at < period.to);
      if (isOfPeriod && isWanted(fact)) found.push({ fact, at });
      if (!fact.delayed) last = at;
    }
  }
  return found.sort((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0)).map(({ fact }) => fact);
}

async function* clockLeaves(reader: Log, period: Period): AsyncGenerator<IndexedLeaf> {
  const size = await reader.size();
  const start = await beginningOf(reader, size, period);
  const end = await reader.firstAt(period.to, size);
  const types = [...factReaders.keys()];
  const log = scanning(reader, WHOLE_LOG);
  // The genesis dates the first records, which have no time of their own.
  yield* eachRecord(log, { types: [...types, 'genesis'] }, start, end);
  if (end === size) return;
  const lateEnd = await reader.firstAt((await timeAt(reader, end)) + LATE_NS + 1n, size);
  // Nearly all clock records are comparisons, and a comparison is never delayed.
  yield* eachRecord(log, { types: types.filter((type) => type !== 'clockComparison') }, end, lateEnd);
}

/** The first leaf of a period. */
async function beginningOf(reader: Log, size: number, { from }: Period): Promise<number> {
  const first = await reader.firstAt(from, size);
  // A cluster's first records have no time, and count as part of the period that follows them.
  return first > 0 && (await timeAt(reader, first - 1)) === 0n ? 0 : first;
}
