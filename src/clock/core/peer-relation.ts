/**
 * Evaluates an exchange with a peer, and decides whether two nodes' clocks can both be right. Uses only integers, rounded outward.
 *
 * Each pair gets two tests, and failing either proves a fault:
 * - *claims*: both nodes state a range for TAI. If the ranges do not overlap, one of them is wrong.
 * - *oscillators*: both nodes assume a rate within f ± ρ, so the difference of their oscillators can change only at a rate within (f₁ − f₂)
 *   ± (ρ₁ + ρ₂). If it moved further, one of them was paused, stepped or slewed beyond ρ. This detects any error larger than half a round
 *   trip, even while the claims still overlap.
 */

import type { ClockState, MonoNs } from '#base/time/types.js';
import { scaleDown, scaleUp } from './bound.js';
import { NOTHING_KNOWN, type PeerStamp } from './packets/peer-packet.js';
import { tuning } from './profile.js';

/** A quantity in [lo, hi], nanoseconds. */
export interface Range {
  readonly lo: bigint;
  readonly hi: bigint;
}

/** One request and its response, as seen by the requesting node. */
export interface PeerExchange {
  /** Own oscillator just before the request left and just after the response arrived. */
  readonly m1: MonoNs;
  readonly m4: MonoNs;
  /** The peer's clock when it received the request and just before its response left. */
  readonly received: PeerStamp;
  readonly sent: PeerStamp;
  readonly state: ClockState;
  readonly disputed: boolean;
  readonly epoch: number;
  readonly ratePpb: bigint;
  readonly rhoPpb: bigint;
}

/** One node's clock at one instant of the observing node's oscillator. */
export interface NodeView {
  readonly name: string;
  readonly epoch: number;
  /** The node serves time. Only then does it guarantee its claim. */
  readonly serving: boolean;
  /** TAI − the observer's oscillator, according to this node; null if it knows no time. */
  readonly claim: Range | null;
  /** This node's oscillator − the observer's. */
  readonly oscillator: Range;
  /** Assumed rate of TAI against this node's oscillator, minus one, and the bound of its error. */
  readonly ratePpb: bigint;
  readonly rhoPpb: bigint;
}

const MAX_RATE_PPB = BigInt(tuning.maxRatePpb);

export const isServing = (state: ClockState): boolean => state === 'synchronised' || state === 'holdover';

/**
 * The peer's clock at `at`, which is not before the exchange's m4. The request left after m1 and arrived before `received` was
 * read; the response left after `sent` was read and arrived before m4. So any delay on the path only makes the ranges wider.
 */
export function peerViewAt(name: string, exchange: PeerExchange, at: MonoNs): NodeView {
  const { m1, m4, received, sent, state, epoch, ratePpb, rhoPpb } = exchange;
  const sinceAsked = at - m1;
  const sinceAnswered = at - m4;
  const known =
    sent.earliest !== NOTHING_KNOWN.earliest &&
    received.earliest !== NOTHING_KNOWN.earliest &&
    received.latest !== NOTHING_KNOWN.latest;
  return {
    name,
    epoch,
    serving: isServing(state),
    claim: known
      ? {
          lo: sent.earliest - m4 + scaleDown(sinceAnswered, -MAX_RATE_PPB),
          hi: received.latest - m1 + scaleUp(sinceAsked, MAX_RATE_PPB),
        }
      : null,
    oscillator: {
      lo: sent.mono - m4 + scaleDown(sinceAnswered, -2n * MAX_RATE_PPB),
      hi: received.mono - m1 + scaleUp(sinceAsked, 2n * MAX_RATE_PPB),
    },
    ratePpb,
    rhoPpb,
  };
}

export const excludes = (a: Range, b: Range): boolean => a.lo > b.hi || b.lo > a.hi;

/** The intersection; null if it is empty. */
export function intersect(a: Range, b: Range): Range | null {
  return excludes(a, b) ? null : { lo: a.lo > b.lo ? a.lo : b.lo, hi: a.hi < b.hi ? a.hi : b.hi };
}

/** The smallest range that contains both. */
export const hull = (a: Range, b: Range): Range => ({
  lo: a.lo < b.lo ? a.lo : b.lo,
  hi: a.hi > b.hi ? a.hi : b.hi,
});

/** The claims of the two nodes cannot both be true. */
export function claimsExclude(a: NodeView, b: NodeView): boolean {
  return a.claim !== null && b.claim !== null && excludes(a.claim, b.claim);
}

/** Follows the difference of two oscillators, and the range that the assumptions about both allow for it. */
export class OscillatorTrack {
  /** The range in which the difference must lie if both rate assumptions held in these epochs. */
  #expected: Range | null = null;
  /**
   * Range of the difference since it left the expected range. Over a long path most single measurements are too coarse to show the move.
   * Their intersection keeps showing it, so one node's finding lasts until a majority has found the same.
   */
  #moved: Range | null = null;
  #last: { readonly at: MonoNs; readonly rates: Range; readonly epochs: readonly [number, number] } | null =
    null;

  /** @returns by how much the difference has moved beyond what both assumptions allow; null if it has not */
  update(a: NodeView, b: NodeView, at: MonoNs): Range | null {
    const measured = { lo: b.oscillator.lo - a.oscillator.hi, hi: b.oscillator.hi - a.oscillator.lo };
    // The assumptions of a new epoch do not extend to the time before it.
    if (this.#last?.epochs[0] !== a.epoch || this.#last.epochs[1] !== b.epoch) this.#last = null;
    const rates = ratesOf(a, b);
    const expected = this.#extend(this.#expected, at, rates);
    const moved = this.#extend(this.#moved, at, rates);
    this.#last = { at, rates, epochs: [a.epoch, b.epoch] };
    const seen = intersect(moved ?? expected ?? measured, measured) ?? measured;
    if (expected === null || !excludes(expected, seen)) {
      this.#expected = seen;
      this.#moved = null;
      return null;
    }
    this.#expected = expected;
    this.#moved = seen;
    return { lo: seen.lo - expected.hi, hi: seen.hi - expected.lo };
  }

  /**
   * Extends a range to `at`. The assumed rates may have changed since the last measurement, so both the old and the new ones
   * are allowed.
   */
  #extend(range: Range | null, at: MonoNs, rates: Range): Range | null {
    if (range === null || this.#last === null) return null;
    const age = at - this.#last.at;
    const { lo, hi } = this.#last.rates;
    const slowest = lo < rates.lo ? lo : rates.lo;
    const fastest = hi > rates.hi ? hi : rates.hi;
    return { lo: range.lo + scaleDown(age, slowest), hi: range.hi + scaleUp(age, fastest) };
  }
}

/**
 * Rate of (b's oscillator − a's) against the observer's. TAI runs at 1 + r against each of them. Products of two rates are
 * neglected: 200 ppm squared is 40 ppb, which the last term covers.
 */
function ratesOf(a: NodeView, b: NodeView): Range {
  const middle = a.ratePpb - b.ratePpb;
  const spread = a.rhoPpb + b.rhoPpb + 100n;
  return { lo: middle - spread, hi: middle + spread };
}
