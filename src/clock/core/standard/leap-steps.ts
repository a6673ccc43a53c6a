/** At a leap second a frequency standard either counts on, or steps by exactly that second. The node need not be told which. */

import type { LeapTable } from '#base/time/leap-table.js';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import type { Range } from '../peer-relation.js';
import { tuning } from '../profile.js';

/** A server applies a leap second at its midnight, or with its next update. */
const STEP_WITHIN_NS = MINUTE;

interface ListedLeap {
  /** What a clock that shows UTC adds to its count: −1 s for an inserted second. */
  readonly stepNs: bigint;
  readonly tai: bigint;
  readonly posixNs: bigint;
}

const leapsOf = ({ entries }: LeapTable): readonly ListedLeap[] =>
  entries.slice(1).map(({ taiMinusUtc, sinceTai, posixSeconds }, before) => ({
    stepNs: BigInt((entries[before]?.taiMinusUtc ?? taiMinusUtc) - taiMinusUtc) * NS_PER_S,
    tai: sinceTai,
    posixNs: posixSeconds * NS_PER_S,
  }));

const isWithin = (instant: bigint, { lo, hi }: Range, marginNs: bigint): boolean =>
  lo - marginNs <= instant && instant <= hi + marginNs;

/** The step that a listed leap second explains at `tai`; null if there is none. The standard's own midnight may be hours off. */
export const leapStepNear = (table: LeapTable, tai: bigint): bigint | null =>
  leapsOf(table).find((leap) => isWithin(leap.tai, { lo: tai, hi: tai }, tuning.smearWindowNs))?.stepNs ??
  null;

/**
 * The step that the standard may have made while nobody observed it, at the true midnight or at its own; null if there is none.
 * @param counts the standard's counts before and after that time
 * @param linkNs TAI − standard
 */
export const leapStepBetween = (table: LeapTable, counts: Range, linkNs: bigint): bigint | null =>
  leapsOf(table).find(
    ({ tai, posixNs }) =>
      isWithin(tai - linkNs, counts, STEP_WITHIN_NS) || isWithin(posixNs, counts, STEP_WITHIN_NS),
  )?.stepNs ?? null;
