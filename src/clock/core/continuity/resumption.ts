/**
 * Lets a node that restarts on a running host serve again without acquiring time. Its earlier bound (./carried-time.ts) still holds, unless
 * the oscillator stood still while nothing watched it. The voters that kept serving have watched each other meanwhile. So the clock serves
 * the hull of its bound and theirs, which is right if either is right.
 *
 *   earlier bound         ├────────┤
 *   a serving voter            ├─────────┤
 *   served                ├──────────────┤
 *
 * Invariant: a clock resumes only the service that the restart has ended. A wait, a latch or a disruption outlasts the restart.
 */

import { monoNs, NS_PER_S, type MonoNs } from '#base/time/types.js';
import { scaleUp, type Bound } from '../bound.js';
import type { LeapTracker } from '../leap/leap-tracker.js';
import { claimAt, waitsAfterJump } from '../own-view.js';
import { excludes, hull, type Range } from '../peer-relation.js';
import type { RoundViews } from '../peer-verdict.js';
import type { ClockProfile } from '../profile.js';
import type { Timekeeper } from '../timekeeper.js';
import type { CarriedTime } from './carried-time.js';

/** A clock whose last sample is stale gives its reference this long to answer. Otherwise a long stop would be recorded as an outage. */
const FIRST_ANSWER_NS = 5n * NS_PER_S;

const widthOf = ({ lo, hi }: Range): bigint => hi - lo;

export class Resumption {
  readonly #time: Timekeeper;
  readonly #carried: CarriedTime;
  readonly #leap: LeapTracker;
  readonly #profile: ClockProfile;
  readonly #startedMono: MonoNs;
  /** The voters confirmed the earlier bound in the last round. */
  #wasConfirmed = false;
  #hasServed = false;

  constructor(time: Timekeeper, carried: CarriedTime, leap: LeapTracker, profile: ClockProfile) {
    this.#time = time;
    this.#carried = carried;
    this.#leap = leap;
    this.#profile = profile;
    this.#startedMono = time.now.mono;
  }

  onServed(): void {
    this.#hasServed = true;
  }

  onRound(views: RoundViews): void {
    const { tracker, limits, now } = this.#time;
    const earlier = this.#earlierBound();
    const { lastSample, standardPpb } = this.#carried;
    if (earlier === null || lastSample === null) return;
    const own = claimAt(earlier, now.mono);
    const confirmed = confirmedBy(own, views);
    // A round does not wait for a voter that has been silent, as all are at a start. Only the next round hears that voter too.
    const isRepeated = this.#wasConfirmed;
    this.#wasConfirmed = confirmed !== null;
    if (confirmed === null || !isRepeated) return;
    // Samples that contradict the earlier bound may show a jump, which only an acquisition can judge.
    if (tracker.bound !== null && excludes(own, claimAt(tracker.bound, now.mono))) return;
    const { range, voters } = confirmed;
    // A clock that would stop again before its next sample does not resume.
    if (widthOf(range) / 2n + scaleUp((this.#profile.pollNs * 4n) / 3n, earlier.rhoPpb) > limits.holdNs)
      return;
    const lastSampleMono = monoNs(lastSample - own.hi);
    const isStale = tracker.samples === 0 && now.mono - lastSampleMono > limits.staleAfterNs;
    if (isStale && now.mono - this.#startedMono < FIRST_ANSWER_NS) return;
    this.#time.resume({
      bound: { ...earlier, ...range, mono: now.mono },
      lastSampleMono,
      standardPpb,
      voters,
    });
  }

  /** The bound with which the previous run served, if nothing but the restart keeps this clock from serving; otherwise null. */
  #earlierBound(): Bound | null {
    const { takesSamples, waitsForOperator, knowsOscillator, tracker } = this.#time;
    if (this.#hasServed || tracker.resumedWith !== null || !takesSamples || waitsForOperator) return null;
    const bound = this.#carried.hasStopped ? null : this.#carried.trustedBound(this.#leap.table);
    if (bound === null) return null;
    const { rhoColdPpb, rhoFloorPpb } = this.#profile;
    if (!knowsOscillator) return { ...bound, ratePpb: 0n, rhoPpb: rhoColdPpb };
    // The restart may have brought a wider assumption.
    return bound.rhoPpb < rhoFloorPpb ? { ...bound, rhoPpb: rhoFloorPpb } : bound;
  }
}

/** The hull of a range with the nearest serving voters that form a majority with this node; null if the voters do not confirm the range. */
function confirmedBy(
  own: Range,
  { voters, selfVotes, majority }: RoundViews,
): { readonly range: Range; readonly voters: readonly string[] } | null {
  // While a voter waits after a jump, another one may serve a hull that contains the jumped time.
  if (voters.some(waitsAfterJump)) return null;
  const serving = voters.flatMap(({ name, serving, claim }) => (serving && claim ? [{ name, claim }] : []));
  const needed = Math.max(1, majority - Number(selfVotes));
  if (serving.length < needed || serving.some(({ claim }) => excludes(own, claim))) return null;
  const nearest = serving
    .sort((a, b) => Number(widthOf(hull(own, a.claim)) - widthOf(hull(own, b.claim))))
    .slice(0, needed);
  return {
    range: nearest.reduce((range, { claim }) => hull(range, claim), own),
    voters: nearest.map(({ name }) => name),
  };
}
