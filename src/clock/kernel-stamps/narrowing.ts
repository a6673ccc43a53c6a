/**
 * Converts the kernel's time stamps of packets to the monotonic clock. The stamps are on CLOCK_REALTIME. Only a step or a suspend changes
 * its difference from CLOCK_MONOTONIC, because slewing affects both clocks alike. That difference is measured before the request and after
 * the response.
 *
 *   m1 ──── sent ════════ arrived ──── m4
 *
 * Invariant: the stamps can only narrow the interval from m1 to m4, the monotonic times that the program read before sending and after
 * receiving. If the stamps do not fit into that interval, m1 and m4 are used.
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
