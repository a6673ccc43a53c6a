/** The doubts about the times that a TSA's wrong clock wrote: which part of a period is in force, and which is only proposed. */

import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { clamp, taiNs } from '#base/time/types.js';
import { hasRoomFor, isOfSameClock, MAX_WRONG_TIME_LENGTH } from './caps.js';
import {
  covers,
  intersects,
  isOpenEnded,
  isWithdrawn,
  provingKeyIn,
  spanning,
  type Doubt,
  type DoubtPeriod,
} from './doubt.js';
import { isSameDoubt, replaceDoubt, withDoubts, type Head, type KnownDoubts } from './known-doubts.js';
import { withoutProposals, withProposal, type Proposal } from './proposals.js';
import { instantIn, later, storable } from './record-fields.js';

/** The doubt that a record states, and whether it is longer than the cap allows without an order. */
export interface StatedTimes {
  readonly doubt: Doubt;
  readonly isTooLong: boolean;
}

/** A `tokenFault` record states its period once. A run of failed audits restates it in each of its `wrongTime` records. */
export function statedTimesIn(record: CborMap, head: Head): StatedTimes | null {
  const [device, run] = [record.get('device'), record.get('doubt')];
  const since = storable(instantIn(record, 'since') ?? instantIn(record, 'from') ?? 0n);
  const until = storable(instantIn(record, 'until') ?? 0n);
  if (typeof device !== 'string') return null;
  const id = typeof run === 'number' ? run : head.id;
  // No answer is yes while a clock fails its audits, so that time does not count against the cap.
  const within = (key: string): bigint => clamp(instantIn(record, key) ?? since, since, until);
  return {
    doubt: { ...head, id, cause: 'wrongTime', devices: [device], since, until },
    isTooLong: until - since - (within('failingUntil') - within('failingSince')) > MAX_WRONG_TIME_LENGTH,
  };
}

export function afterWrongTime(known: KnownDoubts, record: CborMap, head: Head): KnownDoubts {
  const [stated, unit] = [statedTimesIn(record, head), provingKeyIn(record)];
  if (stated === null) return known;
  const doubt = { ...stated.doubt, ...(unit && { unit }) };
  if (record.get('type') !== 'tokenFault')
    return withTimesOfRun(known, head.id, record, { ...stated, doubt });
  // A proposal outlasts the lease. Only a report that begins or confirms a run covers as much.
  return withReportedTimes(record.has('unchecked') ? withoutUnconfirmed(known, doubt) : known, {
    ...stated,
    doubt,
  });
}

export function withTimesOfRun(
  known: KnownDoubts,
  leaf: number,
  record: CborMap,
  { doubt, isTooLong }: StatedTimes,
): KnownDoubts {
  if (record.get('unconfirmed') === true) return withUnconfirmedTimes(known, leaf, doubt);
  // The clock wrote the first part first.
  const part = isTooLong ? { ...doubt, until: taiNs((doubt.since ?? 0n) + MAX_WRONG_TIME_LENGTH) } : doubt;
  return withWrongTime(known, leaf, doubt, part);
}

/**
 * A *report* is a device's own `tokenFault`. It watches its clock all the time, so it knows the period better than audits do.
 *
 * Invariant: a fault that the device reports needs no decision, whether the report or the failed audit is recorded first.
 *
 *   proposed by a failed audit   [────────────────]       dropped
 *   reported                           [──────────]       in force
 */
export const withoutUnconfirmed = (known: KnownDoubts, report: Doubt): KnownDoubts =>
  withoutProposals(known, (other) => other.kind === 'unconfirmed' && isSameFault(other, report));

export function withReportedTimes(known: KnownDoubts, { doubt, isTooLong }: StatedTimes): KnownDoubts {
  const part = isTooLong ? { ...doubt, since: taiNs(doubt.until - MAX_WRONG_TIME_LENGTH) } : doubt;
  return withWrongTime(known, doubt.id, doubt, part);
}

export const isSameFault = (a: Doubt, b: Doubt): boolean => isOfSameClock(a, b) && intersects(a, b);

const withUnconfirmedTimes = (known: KnownDoubts, leaf: number, doubt: Doubt): KnownDoubts =>
  known.doubts.some((other) => isSameDoubt(other, doubt))
    ? withWrongTime(known, leaf, doubt, doubt)
    : proposedUnlessKnown(known, leaf, { ...doubt, kind: 'unconfirmed' });

const isOfSameKey = ({ unit: a }: Doubt, { unit: b }: Doubt): boolean =>
  a === undefined || b === undefined ? a === b : equalBytes(a, b);

/** A doubt without an end does not count, because it will be shortened. Nor does one of another key, which has other heirs. */
export function proposedUnlessKnown(known: KnownDoubts, leaf: number, doubt: Proposal): KnownDoubts {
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
