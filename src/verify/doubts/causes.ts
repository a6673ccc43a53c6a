/**
 * Derives doubts from records. The state machine applies `doubtsAfter` to its own records, and readers of the log apply it to the same
 * records, so both arrive at the same doubts. Its result for a record of version 7 is therefore frozen with that version.
 */

import { equalBytes } from '../../base/bytes.js';
import type { CborMap, CborValue } from '../../base/cbor.js';
import { orNull, readMap } from '../../base/cbor-reader.js';
import { sha256 } from '../../base/crypto.js';
import { clamp, NS_PER_S, taiNs, type TaiNs } from '../../time/types.js';
import { firstVersionWith, hasFeature } from '../features.js';
import { countOf, hasRoomFor, isOfSameClock, MAX_CLOCK_DOUBTS_EACH, MAX_WRONG_TIME_LENGTH } from './caps.js';
import { readClockHistory, withEarlierClock, withEarlierKeys } from './clock-history.js';
import {
  covers,
  intersects,
  isOpenEnded,
  isWithdrawn,
  provingKeyIn,
  spanning,
  readDoubt,
  type Amendment,
  type Doubt,
  type DoubtPeriod,
} from './doubt.js';
import { holdersAfter, holdersOf, withHeirs, type KeyHolder } from './key-holders.js';
import { MAX_DOUBTS } from './lists.js';
import { measuredErrorIn } from './measured-error.js';
import { withMergedProposal, withoutProposals, withProposal, type Proposal } from './proposals.js';
import { instantIn, listOf, mapIn, storable } from './record-fields.js';

/** How long a clock fault may go unnoticed. With the slowest profile, this covers two samples of the reference. */
export const CLOCK_FAULT_PERIOD = 600n * NS_PER_S;

export interface KnownDoubts {
  /** In the order of their ids. */
  readonly doubts: readonly Doubt[];
  /** Leaf index of the newest record up to which causes of doubt may be missing here; null if none is missing. */
  readonly unknownUntil: number | null;
  /** Doubts that wait for people's decision. One may have the id of a doubt in force, and would then lengthen it. */
  readonly proposed?: readonly Proposal[] | undefined;
  /** A recovery may have lost doubts, and people have not confirmed its review yet. */
  readonly awaitsReview?: true | undefined;
  /** From version 10 on, the devices with the keys that they have and had. */
  readonly holders?: readonly KeyHolder[] | undefined;
  /** Leaf index of the raise to version 10, until people have entered the history before it (./clock-history.ts). */
  readonly historyUnknownUntil?: number | undefined;
}

/** Whether a wrong clock may have written times that are not in doubt for all holders of its key. */
export const lacksClockHistory = ({ historyUnknownUntil, doubts, proposed = [] }: KnownDoubts): boolean =>
  historyUnknownUntil !== undefined && [...doubts, ...proposed].some(({ cause }) => cause === 'wrongTime');

export const areComplete = ({ unknownUntil, awaitsReview }: KnownDoubts): boolean =>
  unknownUntil === null && awaitsReview !== true;

export const NO_DOUBTS: KnownDoubts = { doubts: [], unknownUntil: null };

/** Uses of a key that the state cannot determine: it knows units only by a hash, and forgets replaced issuing keys. */
export interface KeyUses {
  /** The devices that ever had a time-stamping unit with this key, sorted. */
  readonly units: readonly string[];
  /** The node whose issuing key it is or was. */
  readonly node: string | null;
  /** When the last of these uses ended; null if the key is still in use. */
  readonly retired: TaiNs | null;
  /** The signer of the report could not read all of the log, so there may be further uses. */
  readonly partial?: true | undefined;
}

/**
 * The doubts after one more record. Returns `known` itself if the record changes nothing. Never throws.
 * @param version of the state machine that wrote the record
 */
export function doubtsAfter(
  known: KnownDoubts,
  leaf: number,
  record: CborMap,
  version: number = firstVersionWith.doubts,
): KnownDoubts {
  const next = afterCause(known, leaf, record, version);
  if (!hasFeature(version, 'keyDoubts')) return next;
  if (record.get('type') === 'heldKeys') return afterHeldKeys(known, record);
  return withAllHeirs(known, withFinding(next, leaf, record));
}

function afterCause(known: KnownDoubts, leaf: number, record: CborMap, version: number): KnownDoubts {
  const time = instantIn(record, 'time') ?? taiNs(0n);
  const head = { id: leaf, devices: [], node: null, key: null, reported: time, amendment: null };
  switch (record.get('type')) {
    case 'credential':
      return afterCredential(known, leaf, record, head);
    case 'keyCompromised': {
      const next = withDoubts(known, leaf, doubtsOfKey(leaf, record, usesIn(record)));
      return record.get('unattributed') === true ? { ...next, unknownUntil: leaf } : next;
    }
    case 'clockTransition':
      return isClockFault(record) ? afterClockFault(known, record, head, version) : known;
    case 'wrongTime':
    case 'tokenFault':
      return afterWrongTime(known, record, head, version);
    case 'wrongReference':
      return proposedUnlessKnown(known, leaf, addedDoubtOf(record, head));
    case 'recovery': {
      const until = later(time, instantIn(record, 'at') ?? time);
      const next = withDoubts(known, leaf, [
        { ...head, cause: 'recovery', since: time, until, reported: until },
      ]);
      return hasFeature(version, 'wrongTimeDoubts') ? { ...next, awaitsReview: true } : next;
    }
    case 'holdRelease':
      return known.awaitsReview === true ? { ...known, awaitsReview: undefined } : known;
    case 'doubtAdded':
      return withDoubts(known, leaf, [addedDoubtOf(record, head)]);
    case 'doubtCorrected': {
      const ends = mapIn(record, 'claimed') ?? record;
      const period = { since: instantIn(ends, 'since'), until: instantIn(ends, 'until') ?? time };
      return amendDoubt(known, record.get('doubt'), { kind: 'corrected', time, leaf }, period);
    }
    case 'doubtWithdrawn':
      return amendDoubt(known, record.get('doubt'), { kind: 'withdrawn', time, leaf }, null);
    case 'doubtsEntered':
      return afterEnteredHistory(afterEntering(known, leaf, record), record, time);
    default:
      return known;
  }
}

type Head = Omit<Doubt, 'cause' | 'since' | 'until'>;

// ---- keys ----------------------------------------------------------------------------------------------------------

/** The period ends with the report, because the key is refused from then on. A later start is clamped to the report. */
function keyPeriod(record: CborMap, reported: TaiNs): DoubtPeriod {
  const since = instantIn(record, 'since');
  return { since: since === null || since < reported ? since : reported, until: reported };
}

function afterCredential(known: KnownDoubts, leaf: number, record: CborMap, head: Head): KnownDoubts {
  const [device, spki, first] = [record.get('device'), record.get('spki'), record.get('extends')];
  if (record.get('change') !== 'compromised' || typeof device !== 'string' || !(spki instanceof Uint8Array))
    return known;
  // Each further device with the same key has a record that names the first.
  const id = typeof first === 'number' ? first : leaf;
  const period = keyPeriod(record, head.reported);
  return withDoubts(known, leaf, [
    { ...head, ...period, id, cause: 'deviceKey', devices: [device], key: sha256(spki) },
  ]);
}

/** The doubts that a `keyCompromised` record causes. Those about devices' own keys come from their `credential` records. */
export function doubtsOfKey(leaf: number, record: CborMap, uses: KeyUses | null): readonly Doubt[] {
  const [spki, holder, reported] = [record.get('spki'), record.get('holder'), instantIn(record, 'time')];
  if (!(spki instanceof Uint8Array) || reported === null) return [];
  const { since } = keyPeriod(record, reported);
  const signs = record.get('issuing') === true && typeof holder === 'string';
  const retired = signs ? null : (uses?.retired ?? null);
  const until = retired !== null && retired < reported ? retired : reported;
  const common = { id: leaf, key: sha256(spki), since, reported, amendment: null };
  const [node, units] = [signs ? holder : (uses?.node ?? null), uses?.units ?? []];
  const doubts: Doubt[] = [];
  // An issuing key that was stolen after it had been replaced cannot bring a certificate into the log.
  if (node !== null && (since === null || since <= until))
    doubts.push({ ...common, cause: 'nodeKey', devices: [], node, until });
  if (units.length > 0)
    doubts.push({
      ...common,
      cause: 'unitKey',
      devices: units,
      node: null,
      until: later(until, since ?? until),
    });
  return doubts;
}

function usesIn(record: CborMap): KeyUses | null {
  const uses = mapIn(record, 'uses');
  if (uses === null) return null;
  const [units, node] = [uses.get('units'), uses.get('node')];
  return {
    units: [...new Set(listOf(units).filter((device) => typeof device === 'string'))].sort(),
    node: typeof node === 'string' ? node : null,
    retired: instantIn(uses, 'retired'),
  };
}

// ---- clocks --------------------------------------------------------------------------------------------------------

const isServing = (state: CborValue | undefined): boolean => state === 'synchronised' || state === 'holdover';

/**
 * Whether a `clockTransition` record says that the clock may have been wrong while it served. A bound that grew too wide for lack of samples
 * was true all along, and a suspended machine is noticed before it serves again: these cause no doubt.
 */
export function isClockFault(record: CborMap): boolean {
  const [from, to, reason] = [record.get('from'), record.get('to'), record.get('reason')];
  if (from === to || reason === 'suspended' || reason === 'machineDisrupted') return false;
  if (reason === 'excessRate') return true;
  if (reason === 'leapLearnt') return isServing(from);
  // A record without a reason, from a clock that was not serving, means that it started with an earlier fault still latched.
  return (to === 'disrupted' || to === 'quarantined') && (reason !== undefined || isServing(from));
}

function afterClockFault(known: KnownDoubts, record: CborMap, head: Head, version: number): KnownDoubts {
  const node = record.get('node');
  const period = faultPeriod(record, head.reported);
  if (typeof node !== 'string' || node === '' || period === null) return known;
  const own = known.doubts.filter((doubt) => doubt.cause === 'clockFault' && doubt.node === node);
  const last = own.at(-1);
  if (last !== undefined && last.amendment === null) {
    // The same fault goes on: the node has certified nothing since it reported it.
    if (!isServing(record.get('from')) && last.until >= period.since) return known;
    if (!hasFeature(version, 'wrongTimeDoubts') && own.length >= MAX_CLOCK_DOUBTS_EACH)
      return last.until >= period.until ? known : replaceDoubt(known, last, { ...last, until: period.until });
  }
  const doubt: Doubt = { ...head, ...period, cause: 'clockFault', node };
  if (!hasFeature(version, 'wrongTimeDoubts') || hasRoomFor(known.doubts, doubt))
    return withDoubts(known, doubt.id, [doubt]);
  return hasFeature(version, 'proposedDoubts')
    ? withProposal(known, doubt.id, doubt)
    : withMergedProposal(known, doubt);
}

/**
 * The period of a clock fault. Certificates are dated by the faulty clock, so the period extends to that clock's own reading, if it is
 * ahead by a plausible amount. The reading's bounds are not used, because a disrupted clock has none.
 * @returns null in a new cluster in which no node has known the time yet
 */
function faultPeriod(
  record: CborMap,
  recorded: TaiNs,
): { readonly since: TaiNs; readonly until: TaiNs } | null {
  const happened = instantIn(mapIn(record, 'happened'), 'earliest') ?? 0n;
  // A node that never knew the time reports zero or less.
  const noticed = happened > 0n && happened < recorded + CLOCK_FAULT_PERIOD ? happened : recorded;
  if (noticed <= 0n) return null;
  const reading = instantIn(mapIn(record, 'clock'), 'best') ?? noticed;
  return {
    since: taiNs(noticed - CLOCK_FAULT_PERIOD),
    until: taiNs(clamp<bigint>(reading, noticed, noticed + CLOCK_FAULT_PERIOD)),
  };
}

/** A `tokenFault` record states its period once. A run of failed audits restates it in each of its `wrongTime` records. */
function afterWrongTime(known: KnownDoubts, record: CborMap, head: Head, version: number): KnownDoubts {
  const [device, run] = [record.get('device'), record.get('doubt')];
  const since = storable(instantIn(record, 'since') ?? instantIn(record, 'from') ?? 0n);
  const until = storable(instantIn(record, 'until') ?? 0n);
  if (typeof device !== 'string') return known;
  const id = typeof run === 'number' ? run : head.id;
  const unit = hasFeature(version, 'keyDoubts') ? provingKeyIn(record) : undefined;
  const doubt: Doubt = {
    ...head,
    id,
    cause: 'wrongTime',
    devices: [device],
    since,
    until,
    ...(unit && { unit }),
  };
  // No answer is yes while a clock fails its audits, so that time does not count against the cap.
  const within = (key: string): bigint => clamp(instantIn(record, key) ?? since, since, until);
  const isTooLong = until - since - (within('failingUntil') - within('failingSince')) > MAX_WRONG_TIME_LENGTH;
  if (!hasFeature(version, 'lastingDoubts')) return withWrongTimeOfVersion8(known, head.id, doubt, isTooLong);
  if (record.get('type') === 'tokenFault') {
    // From version 10 on, a proposal outlasts the lease. Only a report that begins or confirms a run covers as much.
    const replaces = record.has('unchecked') || !hasFeature(version, 'openLeaseRuns');
    return withReportedTimes(replaces ? withoutUnconfirmed(known, doubt) : known, doubt, isTooLong);
  }
  if (record.get('unconfirmed') === true) return withUnconfirmedTimes(known, head.id, doubt, record, version);
  // The clock wrote the first part first.
  const part = isTooLong ? { ...doubt, until: taiNs(since + MAX_WRONG_TIME_LENGTH) } : doubt;
  return withWrongTime(known, head.id, doubt, part);
}

/**
 * A *report* is a device's own `tokenFault`. It watches its clock all the time, so it knows the period better than audits do.
 *
 * Invariant: a fault that the device reports needs no decision, whether the report or the failed audit is recorded first.
 *
 *   proposed by a failed audit   [────────────────]       dropped
 *   reported                           [──────────]       in force
 */
const withoutUnconfirmed = (known: KnownDoubts, report: Doubt): KnownDoubts =>
  withoutProposals(known, (other) => other.kind === 'unconfirmed' && isSameFault(other, report));

function withReportedTimes(known: KnownDoubts, doubt: Doubt, isTooLong: boolean): KnownDoubts {
  const part = isTooLong ? { ...doubt, since: taiNs(doubt.until - MAX_WRONG_TIME_LENGTH) } : doubt;
  return withWrongTime(known, doubt.id, doubt, part);
}

const isSameFault = (a: Doubt, b: Doubt): boolean => isOfSameClock(a, b) && intersects(a, b);

function withUnconfirmedTimes(
  known: KnownDoubts,
  leaf: number,
  doubt: Doubt,
  record: CborMap,
  version: number,
): KnownDoubts {
  if (known.doubts.some((other) => isSameDoubt(other, doubt)))
    return withWrongTime(known, leaf, doubt, doubt);
  const passed = instantIn(record, 'failingSince') ?? 0n;
  const isReport = (other: Doubt): boolean =>
    other.reported >= passed && !isWithdrawn(other) && isSameFault(other, doubt);
  // A TSA that is audited by token reports nothing. From version 10 on, a report confirms the run instead.
  if (!record.has('unit') && !hasFeature(version, 'openLeaseRuns') && known.doubts.some(isReport))
    return known;
  return proposedUnlessKnown(known, leaf, { ...doubt, kind: 'unconfirmed' });
}

const isOfSameKey = ({ unit: a }: Doubt, { unit: b }: Doubt): boolean =>
  a === undefined || b === undefined ? a === b : equalBytes(a, b);

/** A doubt without an end does not count, because it will be shortened. Nor does one of another key, which has other heirs. */
function proposedUnlessKnown(known: KnownDoubts, leaf: number, doubt: Proposal): KnownDoubts {
  const isKnown = [
    ...known.doubts,
    ...(known.proposed ?? []).filter(({ cause }) => cause === 'clockFault'),
  ].some(
    (other) =>
      isOfSameClock(other, doubt) &&
      isOfSameKey(other, doubt) &&
      !isWithdrawn(other) &&
      !isOpenEnded(other) &&
      covers(other, doubt),
  );
  return isKnown
    ? withoutProposals(known, (other) => isSameDoubt(other, doubt))
    : withProposal(known, leaf, doubt);
}

/**
 * States or restates a doubt about wrong times. Its *part* is as much of it as the caps allow without an order.
 *
 * Invariant: each time of the period is in force, or proposed, or was decided by people.
 *
 *   period      [──────────────────────────▶        after a pass    [────]
 *   in force    [── 12 hours ──]                                    [────]
 *   proposed    [──────────────────────────▶                        nothing
 */
function withWrongTime(known: KnownDoubts, leaf: number, doubt: Doubt, part: Doubt): KnownDoubts {
  const existing = known.doubts.find((other) => isSameDoubt(other, doubt));
  const proposing = (next: KnownDoubts, period: DoubtPeriod | null): KnownDoubts =>
    period === null
      ? withoutProposals(next, (other) => isSameDoubt(other, doubt))
      : withProposal(next, leaf, { ...doubt, since: period.since, until: period.until, kind: undefined });
  const rest = part === doubt ? null : doubt;
  if (existing === undefined)
    return hasRoomFor(known.doubts, doubt)
      ? proposing(withDoubts(known, leaf, [part]), rest)
      : proposing(known, doubt);
  const { amendment } = existing;
  if (amendment === null)
    return proposing(
      replaceDoubt(known, existing, { ...existing, since: part.since, until: part.until }),
      rest,
    );
  const further = beyond(spanning(existing, amendment.original), doubt);
  if (!isOpenEnded(existing) || isOpenEnded(doubt)) return proposing(known, further);
  // People have left the end open, so the run still gives it.
  const until = later(doubt.until, existing.since ?? doubt.until);
  const original = isOpenEnded(amendment.original) ? { ...amendment.original, until } : amendment.original;
  return proposing(
    replaceDoubt(known, existing, { ...existing, until, amendment: { ...amendment, original } }),
    further,
  );
}

/** What people have decided stands, and they are asked again only about further time. Null if there is none. */
function beyond(decided: DoubtPeriod, period: DoubtPeriod): DoubtPeriod | null {
  if (covers(decided, period)) return null;
  if (period.until <= decided.until) return { since: period.since, until: decided.since ?? period.until };
  return covers(decided, { ...period, until: decided.until })
    ? { since: decided.until, until: period.until }
    : period;
}

function withWrongTimeOfVersion8(
  known: KnownDoubts,
  leaf: number,
  doubt: Doubt,
  isTooLong: boolean,
): KnownDoubts {
  const { since, until } = doubt;
  const existing = known.doubts.find((other) => isSameDoubt(other, doubt));
  if (existing === undefined) {
    if (!hasRoomFor(known.doubts, doubt)) return withMergedProposal(known, doubt);
    if (!isTooLong) return withDoubts(known, leaf, [doubt]);
    const lastPart = { ...doubt, since: taiNs(until - MAX_WRONG_TIME_LENGTH) };
    return withMergedProposal(withDoubts(known, leaf, [lastPart]), doubt);
  }
  if (existing.amendment !== null)
    return covers(spanning(existing, existing.amendment.original), doubt)
      ? known
      : withMergedProposal(known, doubt);
  return isTooLong
    ? withMergedProposal(known, doubt)
    : replaceDoubt(known, existing, { ...existing, since, until });
}

// ---- following the key (./key-holders.ts) --------------------------------------------------------------------------

/** Keeps with a doubt what its record says about the key and the error. */
function withFinding(known: KnownDoubts, leaf: number, record: CborMap): KnownDoubts {
  const [id, measured, unit] = [record.get('doubt') ?? leaf, measuredErrorIn(record), provingKeyIn(record)];
  if (measured === undefined) return known;
  // An overflow stands for many findings.
  return changeDoubts(known, (doubt) =>
    doubt.id === id && doubt.kind !== 'overflow' ? { ...doubt, measured, ...(unit && { unit }) } : doubt,
  );
}

/** Gives their heirs to the doubts that have changed since `before`; to all doubts if the holders have changed. */
function withAllHeirs(before: KnownDoubts, known: KnownDoubts): KnownDoubts {
  if (known === before) return known;
  const { doubts, proposed = [] } = before.holders === known.holders ? before : NO_DOUBTS;
  const unchanged = new Set([...doubts, ...proposed]);
  return changeDoubts(known, (doubt) =>
    unchanged.has(doubt) ? doubt : withHeirs(doubt, known.holders ?? []),
  );
}

/** The raise to version 10 makes such a record for each of thousands of devices, so only the holders of its keys are searched for heirs. */
function afterHeldKeys(known: KnownDoubts, record: CborMap): KnownDoubts {
  const next = { ...known, holders: holdersAfter(known.holders ?? [], record) };
  let related: readonly KeyHolder[] | undefined;
  return changeDoubts(next, (doubt) =>
    doubt.cause === 'wrongTime'
      ? withHeirs(doubt, (related ??= holdersOf(next.holders, next.holders.at(-1)?.keys ?? [])))
      : doubt,
  );
}

function afterEnteredHistory(known: KnownDoubts, record: CborMap, time: TaiNs): KnownDoubts {
  const history = orNull(() => readMap(record.get('history') ?? null, 'history', readClockHistory));
  if (history === null) return known;
  const { holders = [], historyUnknownUntil } = known;
  const isComplete = Number(record.get('logSize') ?? 0) > (historyUnknownUntil ?? 0);
  return {
    ...changeDoubts(known, (doubt) => withEarlierClock(doubt, history.clocks)),
    holders: withEarlierKeys(holders, history.holders, time),
    historyUnknownUntil: isComplete ? undefined : historyUnknownUntil,
  };
}

// ---- orders about doubts -------------------------------------------------------------------------------------------

function addedDoubtOf(record: CborMap, head: Head): Doubt {
  const [device, node] = [record.get('device'), record.get('faulty')];
  const period = { since: instantIn(record, 'since'), until: instantIn(record, 'until') ?? head.reported };
  return typeof device === 'string'
    ? { ...head, ...period, cause: 'wrongTime', devices: [device] }
    : { ...head, ...period, cause: 'clockFault', node: typeof node === 'string' ? node : null };
}

/** An order about a proposed doubt decides it: the doubt enters the lists, corrected or withdrawn. */
function amendDoubt(
  known: KnownDoubts,
  id: CborValue | undefined,
  amendment: Omit<Amendment, 'original'>,
  period: DoubtPeriod | null,
): KnownDoubts {
  const amend = ({ kind: _kind, ...doubt }: Proposal): Doubt => {
    const original = doubt.amendment?.original ?? { since: doubt.since, until: doubt.until };
    return { ...doubt, ...period, amendment: { ...amendment, original } };
  };
  const next = withDoubts(known, amendment.leaf, known.proposed?.filter((doubt) => doubt.id === id) ?? []);
  return {
    ...next,
    doubts: next.doubts.map((doubt) => (doubt.id === id ? amend(doubt) : doubt)),
    ...(known.proposed && { proposed: known.proposed.filter((doubt) => doubt.id !== id) }),
  };
}

/** The doubts that a `doubtsEntered` record lists. */
export const enteredDoubtsOf = (record: CborMap): readonly Doubt[] =>
  listOf(record.get('doubts')).flatMap((item) => orNull(() => readMap(item, 'doubt', readDoubt)) ?? []);

function afterEntering(known: KnownDoubts, leaf: number, record: CborMap): KnownDoubts {
  const next = withDoubts(known, leaf, enteredDoubtsOf(record));
  const logSize = record.get('logSize');
  // The signers cannot have seen what was recorded after they read the log.
  const isComplete = typeof logSize === 'number' && next.unknownUntil !== null && next.unknownUntil < logSize;
  return isComplete ? { ...next, unknownUntil: null } : next;
}

// ---- the list ------------------------------------------------------------------------------------------------------

/** One key can be that of a node and of a unit, and its report then causes two doubts with one id. */
export const isSameDoubt = (a: Doubt, b: Doubt): boolean => a.id === b.id && a.cause === b.cause;

/** Adds doubts; a known doubt only gains devices. A doubt beyond `MAX_DOUBTS` is dropped, and makes all findings "unknown". */
export function withDoubts(known: KnownDoubts, leaf: number, added: readonly Doubt[]): KnownDoubts {
  return added.reduce((before: KnownDoubts, doubt): KnownDoubts => {
    const same = before.doubts.find((other) => isSameDoubt(other, doubt));
    const devices = [...new Set([...(same?.devices ?? []), ...doubt.devices])].sort();
    if (devices.length === same?.devices.length) return before;
    const after =
      same === undefined
        ? { ...before, doubts: [...before.doubts, doubt].sort((a, b) => a.id - b.id) }
        : replaceDoubt(before, same, { ...same, devices });
    return countOf(after.doubts) > MAX_DOUBTS ? { ...before, unknownUntil: leaf } : after;
  }, known);
}

const replaceDoubt = (known: KnownDoubts, old: Doubt, doubt: Doubt): KnownDoubts => ({
  ...known,
  doubts: known.doubts.map((other) => (other === old ? doubt : other)),
});

/** Changes doubts and proposals. Readers compare by identity, so whatever has not changed stays the same object. */
function changeDoubts(known: KnownDoubts, change: (doubt: Proposal) => Proposal): KnownDoubts {
  const changed = (list: readonly Proposal[]): readonly Proposal[] => {
    const next = list.map(change);
    return next.every((doubt, i) => doubt === list[i]) ? list : next;
  };
  const [doubts, proposed] = [changed(known.doubts), known.proposed && changed(known.proposed)];
  return doubts === known.doubts && proposed === known.proposed
    ? known
    : { ...known, doubts, ...(proposed && { proposed }) };
}

const later = (a: TaiNs, b: TaiNs): TaiNs => (a > b ? a : b);
