/** Describes this node's own clock, for responses to peers and for evaluating a peer round. */

import { taiNs, type MonoNs } from '#base/time/types.js';
import { boundAt, type Bound } from './bound.js';
import type { ClockMachine } from './machine.js';
import { NOTHING_KNOWN, type PeerStamp } from './packets/peer-packet.js';
import { isServing, type NodeView, type PeerExchange, type Range } from './peer-relation.js';

/** The fields of a peer response other than its time stamps. */
export type PeerClockState = Pick<PeerExchange, 'state' | 'disputed' | 'epoch' | 'ratePpb' | 'rhoPpb'>;

/** Range of TAI − own oscillator. If `mono` was read just before the bound began, the beginning of the bound counts. */
export const claimAt = (bound: Bound, mono: MonoNs): Range =>
  boundAt(bound, mono > bound.mono ? mono : bound.mono);

/** @param bound null while the clock knows no time */
export function ownStamp(bound: Bound | null, mono: MonoNs): PeerStamp {
  if (bound === null) return { mono, ...NOTHING_KNOWN };
  const { lo, hi } = claimAt(bound, mono);
  return { mono, earliest: taiNs(mono + lo), latest: taiNs(mono + hi) };
}

/** @param rhoPpb bound of the rate error while nothing is known about the oscillator */
export function toPeerClockState(
  { state, disputed, epoch }: ClockMachine,
  bound: Bound | null,
  rhoPpb: bigint,
): PeerClockState {
  return { state, disputed, epoch, ratePpb: bound?.ratePpb ?? 0n, rhoPpb: bound?.rhoPpb ?? rhoPpb };
}

/** A clock that waits after a jump adds this to the epoch that it states. The datagram has no field of its own for that. */
const WAITS_AFTER_JUMP = 2 ** 31;

/** A peer that waits states its earlier bound and no service, also while it serves a hull, so that nobody takes it for a witness of the new time. */
export const asWaiting = (clock: PeerClockState): PeerClockState => ({
  ...clock,
  state: isServing(clock.state) ? 'acquiring' : clock.state,
  epoch: clock.epoch + WAITS_AFTER_JUMP,
});

export const waitsAfterJump = ({ epoch }: { readonly epoch: number }): boolean => epoch >= WAITS_AFTER_JUMP;

/** Placeholder for the local node's name. No member can have this name. */
export const THIS_NODE = 'this node';

export function ownView(
  { state, epoch, ratePpb, rhoPpb }: PeerClockState,
  bound: Bound | null,
  at: MonoNs,
): NodeView {
  return {
    name: THIS_NODE,
    epoch,
    serving: isServing(state),
    claim: bound === null ? null : claimAt(bound, at),
    oscillator: { lo: 0n, hi: 0n },
    ratePpb,
    rhoPpb,
  };
}
