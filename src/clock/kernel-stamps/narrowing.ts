/**
 * Turns the kernel's stamps into instants of the oscillator. The stamps are on CLOCK_REALTIME, whose difference from CLOCK_MONOTONIC only a
 * step or a suspend changes, because slewing moves both alike. That difference is measured before the request and after the answer.
 *
 *   m1 ──── sent ════════ arrived ──── m4
 *
 * Invariant: a stamp only narrows the two times that the program has read itself. Whatever does not fit, those times stay.
 */

import { monoNs, type MonoNs } from '#base/time/types.js';
import { excludes, hull, type Range } from '../core/peer-relation.js';

export interface ExchangeInstants {
  /** Not after the request left. */
  readonly m1: MonoNs;
  /** Not before the answer arrived. */
  readonly m4: MonoNs;
}

export interface Stamps {
  /** Null if the network device gives no stamp for what it sends. */
  readonly sentWallNs: bigint | null;
  readonly arrivedWallNs: bigint;
  readonly offsetBefore: Range;
  readonly offsetAfter: Range;
}

/** @returns null if the stamps must not be used */
export function narrowed({ m1, m4 }: ExchangeInstants, stamps: Stamps): ExchangeInstants | null {
  const { sentWallNs, arrivedWallNs, offsetBefore, offsetAfter } = stamps;
  if (excludes(offsetBefore, offsetAfter)) return null;
  // A step that is too small to part the two ranges leaves each stamp's difference in one of them.
  const offset = hull(offsetBefore, offsetAfter);
  const sent = sentWallNs === null ? m1 : monoNs(sentWallNs - offset.hi);
  const arrived = monoNs(arrivedWallNs - offset.lo);
  return m1 <= sent && sent <= arrived && arrived <= m4 ? { m1: sent, m4: arrived } : null;
}
