/**
 * A reading of the standard that contradicts the one before shows that either the standard or the host's oscillator has jumped, in time or
 * in rate. The other voters tell which: their oscillators have kept pace with one of the two.
 *
 * The peer rounds alone cannot tell. They allow for the rate errors of two hosts, so a virtual machine that migrates to a crystal 28 ppm
 * away passes them, and yet contradicts its standard within a minute.
 *
 * The vote compares middles of ranges, so it is no proof. Both outcomes are safe all the same: a standard that is blamed is dropped, and a
 * clock that is blamed stops until the reference or another voter confirms its standard.
 */

import { abs } from '#base/time/arithmetic.js';
import { MINUTE, NS_PER_MS, NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { Bound } from '../bound.js';
import { claimAt } from '../own-view.js';
import type { NodeView, Range } from '../peer-relation.js';
import type { RoundViews } from '../peer-verdict.js';
import { widthOf } from './link.js';

/** The paths between the sites hide a smaller gap. */
const VISIBLE_GAP_NS = 3n * NS_PER_MS;
/** The gap of a changed rate needs this long to grow out of the noise of the readings. */
const MIN_WAIT_NS = 2n * MINUTE;
/** The standard carries nothing meanwhile, and the clock may be wrong. */
const MAX_WAIT_NS = 15n * MINUTE;

/** `unknown`: the other voters cannot tell. */
export type Culprit = 'oscillator' | 'standard' | 'unknown';

/** The other voters' oscillators and the standard at one instant, each minus this host's oscillator. */
interface Snapshot {
  readonly mono: MonoNs;
  readonly voters: readonly NodeView[];
  readonly count: Range;
  /** The assumed rate of TAI against this host's oscillator. */
  readonly ratePpb: bigint;
}

interface Dispute {
  /** The last reading before the jump, and the last round before that reading. */
  readonly before: Bound;
  readonly baseline: Snapshot;
  /** The instant of the first reading after the jump. */
  readonly since: MonoNs;
}

const shiftOf = (from: Range, to: Range): bigint => (to.lo + to.hi - from.lo - from.hi) / 2n;

/** How far a reading lies outside what the earlier one allows; negative if it lies inside. */
function gapOf(before: Bound, count: Bound): bigint {
  const expected = claimAt(before, count.mono);
  const above = count.lo - expected.hi;
  const below = expected.lo - count.hi;
  return above > below ? above : below;
}

function voteOf(voter: NodeView, then: Snapshot, now: Snapshot, gapNs: bigint): Culprit {
  const earlier = then.voters.find(({ name }) => name === voter.name);
  // A delayed datagram moves the middle by half of its delay.
  if (earlier === undefined || abs(widthOf(voter.oscillator) - widthOf(earlier.oscillator)) > gapNs / 2n)
    return 'unknown';
  const gainAt = (ppb: bigint): bigint => ((now.mono - then.mono) * ppb) / NS_PER_S;
  // How far TAI − own oscillator has moved according to each of the three.
  const byVoter = shiftOf(earlier.oscillator, voter.oscillator) + gainAt(earlier.ratePpb);
  const fromOscillator = abs(byVoter - gainAt(then.ratePpb));
  const fromStandard = abs(byVoter - shiftOf(then.count, now.count));
  if (2n * fromStandard < fromOscillator) return 'oscillator';
  return 2n * fromOscillator < fromStandard ? 'standard' : 'unknown';
}

export class StepArbiter {
  #latest: Snapshot | null = null;
  #baseline: Snapshot | null = null;
  #dispute: Dispute | null = null;

  get isOpen(): boolean {
    return this.#dispute !== null;
  }

  /** @param count standard − oscillator at the last reading */
  onRound({ self, voters }: RoundViews, count: Bound | null, mono: MonoNs): void {
    this.#latest =
      count === null || voters.length === 0
        ? null
        : { mono, voters, count: claimAt(count, mono), ratePpb: self.ratePpb };
    if (count === null) this.#baseline = null;
  }

  /** A reading agrees with the one before, so the rounds up to now have preceded any jump. */
  onSteadyReading(): void {
    this.#baseline = this.#latest;
  }

  /** A reading at `mono` contradicts the reading `before`. @returns false if no voter can be asked */
  open(before: Bound, mono: MonoNs): boolean {
    if (this.#dispute !== null) return true;
    if (this.#baseline === null) return false;
    this.#dispute = { before, baseline: this.#baseline, since: mono };
    this.#latest = null;
    return true;
  }

  /** @returns the outcome of an open dispute, with the gap between the two; null while there is none */
  decide(count: Bound | null, mono: MonoNs): { readonly culprit: Culprit; readonly gapNs: bigint } | null {
    if (this.#dispute === null) return null;
    const { before, baseline, since } = this.#dispute;
    const gapNs = count === null ? 0n : gapOf(before, count);
    const culprit = gapNs < VISIBLE_GAP_NS ? 'unknown' : this.#vote(baseline, gapNs);
    // The gap of a single step closes again, because the earlier reading allows more and more.
    const isHopeless = mono - since >= (gapNs > 0n ? MAX_WAIT_NS : MIN_WAIT_NS);
    if (culprit === 'unknown' && !isHopeless) return null;
    this.reset();
    return { culprit, gapNs };
  }

  #vote(baseline: Snapshot, gapNs: bigint): Culprit {
    const latest = this.#latest;
    const votes = latest?.voters.map((voter) => voteOf(voter, baseline, latest, gapNs)) ?? [];
    const against = (culprit: Culprit): number => votes.filter((vote) => vote === culprit).length;
    if (against('oscillator') === against('standard')) return 'unknown';
    return against('oscillator') > against('standard') ? 'oscillator' : 'standard';
  }

  reset(): void {
    this.#latest = null;
    this.#baseline = null;
    this.#dispute = null;
  }
}
