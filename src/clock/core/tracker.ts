/**
 * Tracks time within one epoch: the guaranteed bound, the line fitted to the samples, and the served time. A new epoch starts with a new
 * tracker; only the drift is carried over.
 *
 * Invariant: a sample enters the bound only after `judgeSample` has found that it does not contradict any earlier one.
 */

import { abs } from '#base/time/arithmetic.js';
import { describeGap } from '#base/time/interval.js';
import { clamp, taiNs, type MonoNs } from '#base/time/types.js';
import {
  advance,
  boundAt,
  boundFromSample,
  intersectSample,
  rhoFor,
  scaleUp,
  withRate,
  type Bound,
} from './bound.js';
import { delaysExplain, innovation, isSuspicious, isTooSlow, leastDelay, newestResidual } from './gate.js';
import { isFirmRate } from './leap/leap-policy.js';
import { overlayAt, seedOverlay, steer, type Overlay } from './overlay.js';
import { tuning, type ClockProfile } from './profile.js';
import { hull, intersect, type Range } from './peer-relation.js';
import { RateProof } from './rate-proof.js';
import { RateMonitor } from './rate-monitor.js';
import type { PublishedClockState } from './reading.js';
import { estimate, predict, type Estimate } from './regression.js';
import { sampleDistance, type Sample } from './sample.js';

export type SampleVerdict =
  | { readonly kind: 'fits'; readonly bound: Bound }
  /** The sample contradicts the bound, which proves that an assumption is broken. */
  | { readonly kind: 'excluded'; readonly detail: string }
  /** The sample is possible, but neither noise nor delay explains it. */
  | { readonly kind: 'suspect'; readonly inARow: number };

/**
 * `displaced`: the sample is so far off that it would take much of a polling interval's possible drift to explain it. `late`: its delay is
 * long enough to hide such a displacement.
 */
export type SampleDoubt = { readonly kind: 'displaced'; readonly offNs: bigint } | { readonly kind: 'late' };

export type FitOutcome =
  /** `driftPpb` is null while no rate is known; `skewPpb` is then infinite. */
  | { readonly kind: 'learned'; readonly driftPpb: number | null; readonly skewPpb: number }
  | { readonly kind: 'absurdRate'; readonly ratePpb: number };

/** Served time minus a sample's time. */
export interface Comparison {
  readonly offset: bigint;
  /** The true difference lies within offset ± uncertainty. */
  readonly uncertainty: bigint;
}

/** The range of TAI − mono at `mono` that a frequency standard has carried on from a sample of the reference. */
interface CarriedRange extends Range {
  readonly mono: MonoNs;
  readonly standardPpb: number;
  readonly lastSampleMono: MonoNs;
}

/** What a clock goes on with after a restart (./continuity/resumption.ts). */
export interface ResumedTime {
  readonly bound: Bound;
  readonly lastSampleMono: MonoNs;
  /** The rate error assumed for the frequency standard that carried the earlier bound; null if none did. */
  readonly standardPpb: number | null;
  /** Those whose bounds are part of it. */
  readonly voters: readonly string[];
}

/** An accepted sample, with the bound that it has narrowed. */
interface Narrowing {
  readonly address: string;
  readonly sample: Sample;
  readonly before: Bound;
}

/** So many samples can be taken out of the bound again. Older ones no longer narrow it. */
const NARROWINGS_KEPT = 8;

/**
 * How fast the oscillator may depart from the line, parts per billion. This is ρ, unless the line itself is less certain: a
 * bound can be carried over into a new epoch with the ρ of a known oscillator, while the new line has only a few samples.
 */
function maxDriftRate(fit: Estimate, { rhoPpb }: Bound): bigint {
  const skewPpb = BigInt(Math.ceil(fit.skewPpb));
  return skewPpb > rhoPpb ? skewPpb : rhoPpb;
}

/** How far the oscillator may have drifted from the line since the line's newest sample. */
function driftSince(fit: Estimate, sample: Sample, bound: Bound): bigint {
  return scaleUp(sample.m4 > fit.mono ? sample.m4 - fit.mono : 0n, maxDriftRate(fit, bound));
}

export class Tracker {
  readonly #profile: ClockProfile;
  /** Rate from earlier epochs, ppb: a start value for the best time, never for the bound. */
  #driftPpb: number;
  readonly #addresses = new Set<string>();
  #bound: Bound | null = null;
  #overlay: Overlay | null = null;
  #estimate: Estimate | null = null;
  #window: readonly Sample[] = [];
  #narrowings: readonly Narrowing[] = [];
  /** A second time that is served together with the bound; null if there is none. */
  #rival: Bound | null = null;
  #rateMonitor = new RateMonitor();
  #rateProof: RateProof;
  #hasReceiver = false;
  #suspects = 0;
  #slowInARow = 0;
  #absurdInARow = 0;
  #samples = 0;
  #firstMono: MonoNs | null = null;
  #lastMono: MonoNs | null = null;
  #standardPpb: number | null = null;
  #resumedWith: readonly string[] | null = null;

  constructor(profile: ClockProfile, driftPpb: number | null) {
    this.#profile = profile;
    this.#driftPpb = driftPpb ?? 0;
    this.#rateProof = new RateProof(profile.coldForNs / 2n);
  }

  get bound(): Bound | null {
    return this.#bound;
  }

  /** The voters that have confirmed the bound of the previous run; null if this epoch has acquired its time. */
  get resumedWith(): readonly string[] | null {
    return this.#resumedWith;
  }

  get servesHull(): boolean {
    return this.#rival !== null;
  }

  /** The bound, or its hull with a second time. */
  get servedBound(): Bound | null {
    const bound = this.#bound;
    const rival = this.#rival;
    if (bound === null || rival === null) return bound;
    const mono = bound.mono > rival.mono ? bound.mono : rival.mono;
    return { ...bound, ...hull(boundAt(bound, mono), boundAt(rival, mono)), mono };
  }

  get overlay(): Overlay | null {
    return this.#overlay;
  }

  /** Fitted rate and its standard error, ppb; null while too few samples are known. */
  get rate(): { readonly ratePpb: number; readonly skewPpb: number } | null {
    const fit = this.#fitted();
    return fit === null || !Number.isFinite(fit.skewPpb)
      ? null
      : { ratePpb: fit.ratePpb, skewPpb: fit.skewPpb };
  }

  get samples(): number {
    return this.#samples;
  }

  /** Number of different addresses that samples came from. A receiver counts as enough of them, because no network lies before it. */
  get addresses(): number {
    return Math.max(this.#addresses.size, this.#hasReceiver ? this.#profile.addressesNeeded : 0);
  }

  /** The last accepted sample came from a receiver on this host. */
  heardReceiver(): void {
    this.#hasReceiver = true;
  }

  /** The oscillator's rate may be about to change, so the samples so far must not prove a narrower assumption. */
  forgetRateProof(): void {
    this.#rateProof = new RateProof(this.#profile.coldForNs / 2n);
  }

  /** Everything a reading needs, or null before the first sample. */
  get known(): PublishedClockState['known'] {
    const bound = this.servedBound;
    if (bound === null || this.#overlay === null || this.#lastMono === null) return null;
    const known = { bound, overlay: this.#overlay, lastSampleMono: this.#lastMono };
    return this.#standardPpb === null ? known : { ...known, standardPpb: this.#standardPpb };
  }

  /** How fast the longer side of the interval grows while nothing narrows it, ppb. */
  get growthPpb(): bigint {
    if (this.#bound === null) return this.#profile.rhoColdPpb;
    const apart = this.#servedRate(this.#bound) - this.#bound.ratePpb;
    return this.#bound.rhoPpb + abs(apart);
  }

  judgeSample(sample: Sample, address: string, innovationFloorNs: bigint): SampleVerdict {
    if (this.#bound === null) {
      return { kind: 'fits', bound: boundFromSample(sample, sample.m4, 0n, this.#profile.rhoColdPpb) };
    }
    const joined = intersectSample(this.#bound, sample);
    if (joined === null) return { kind: 'excluded', detail: this.#contradiction(this.#bound, sample) };
    const fit = this.#fitted();
    if (fit === null) return { kind: 'fits', bound: joined };
    const offLine = newestResidual(fit, this.#window) + driftSince(fit, sample, this.#bound);
    if (
      isSuspicious(fit, this.#window, sample, innovationFloorNs, offLine) ||
      !this.#rateMonitor.checkSample(sample, address, this.#bound, innovationFloorNs)
    ) {
      this.#suspects++;
      return { kind: 'suspect', inARow: this.#suspects };
    }
    this.#suspects = 0;
    return { kind: 'fits', bound: joined };
  }

  /** Whether an accepted sample is doubtful in a way that another sample would resolve; null if not. */
  doubtAbout(sample: Sample): SampleDoubt | null {
    const fit = this.#fitted();
    if (this.#bound === null || fit === null) return null;
    const { pollNs, innovationFloorNs } = this.#profile;
    const halfPollDrift = scaleUp(pollNs, maxDriftRate(fit, this.#bound)) / 2n;
    const since = driftSince(fit, sample, this.#bound);
    const offNs = innovation(fit, sample);
    // Make no allowance here for the newest sample's residual, because a small step looks like a change of rate.
    if (
      isSuspicious(
        fit,
        this.#window,
        sample,
        innovationFloorNs,
        since < halfPollDrift ? since : halfPollDrift,
      )
    )
      return { kind: 'displaced', offNs };
    // The largest step that the delay may hide.
    const hidden = abs(offNs) + (sample.delay - leastDelay(this.#window)) / 2n;
    return hidden > (halfPollDrift > innovationFloorNs ? halfPollDrift : innovationFloorNs)
      ? { kind: 'late' }
      : null;
  }

  /** Distance of a sample from the estimate; 0 while there is none. */
  offLine(sample: Sample): bigint {
    return this.#estimate === null ? 0n : innovation(this.#estimate, sample);
  }

  /** Whether the sample would cut the estimate out of the bound. If its server is wrong, it would cut out the true time too. */
  excludesEstimate(sample: Sample): boolean {
    const estimated = this.#estimate;
    const bound = this.#bound;
    if (estimated === null || bound === null) return false;
    // Without a recent line, the rate is only known to lie within the assumption.
    const age = sample.m4 - estimated.mono;
    const drift =
      this.#fitted() === null || age > this.#profile.staleAfterNs ? scaleUp(age, bound.rhoPpb) : 0n;
    const off = innovation(estimated, sample);
    return abs(off) > sampleDistance(sample) + drift + this.#profile.innovationFloorNs;
  }

  /** The bound as it would be if these addresses had not answered lately. */
  boundWithout(addresses: readonly string[]): Bound | null {
    const first = this.#narrowings.findIndex(({ address }) => addresses.includes(address));
    const bound = this.#bound;
    const before = this.#narrowings[first]?.before;
    if (bound === null || before === undefined) return bound;
    const rebuilt = this.#narrowings
      .slice(first)
      .filter(({ address }) => !addresses.includes(address))
      .reduce((known, { sample }) => intersectSample(known, sample) ?? known, before);
    return withRate(rebuilt, bound.mono, bound.ratePpb, bound.rhoPpb);
  }

  /** Goes on with this bound alone, which must be true by itself. */
  rebuildFrom(bound: Bound): void {
    this.#bound = bound;
    this.#narrowings = [];
    this.#rival = null;
    this.#suspects = 0;
  }

  /**
   * Serves the hull of the bound and a second time, and leaves the served time to the old line. The two may differ because the oscillator
   * has left f ± ρ, so the second time is carried at the rate of any oscillator. Call it again as time passes.
   */
  serveHullWith(other: Bound, now: MonoNs): void {
    const { ratePpb, rhoPpb } = other;
    const widest = abs(ratePpb) + rhoPpb;
    const { rhoColdPpb } = this.#profile;
    this.#rival = advance({ ...other, ratePpb: 0n, rhoPpb: widest > rhoColdPpb ? widest : rhoColdPpb }, now);
  }

  confirmHull(sample: Sample): void {
    this.#lastMono = sample.m4;
    this.#standardPpb = null;
  }

  /**
   * Makes the hull the bound, which later samples narrow to whichever time is right. A jump of the rate looks like a change of route, so
   * the bound grows at the rate of any oscillator until new samples prove a narrower one.
   */
  adoptHull(): void {
    const served = this.servedBound;
    const rival = this.#rival;
    if (served !== null) {
      const { ratePpb, rhoPpb } = rival ?? served;
      this.rebuildFrom({ ...served, ratePpb, rhoPpb });
    }
    this.forgetRateProof();
    this.#restartEstimate();
  }

  /** Forgets the line and the paths of the addresses. The bound and the rate stay. */
  #restartEstimate(): void {
    const { rate } = this;
    if (rate !== null && isFirmRate(rate.skewPpb)) this.#driftPpb = rate.ratePpb;
    this.#estimate = null;
    this.#window = [];
    this.#rateMonitor = new RateMonitor();
    this.#slowInARow = 0;
  }

  /** Takes an accepted sample with the new bound. */
  accept(sample: Sample, address: string, bound: Bound): void {
    if (this.#bound !== null)
      this.#narrowings = [...this.#narrowings, { address, sample, before: this.#bound }].slice(
        -NARROWINGS_KEPT,
      );
    // No estimate could tell whether the first sample of a resumed clock is from a wrong address.
    const isUnchecked = this.#resumedWith !== null && this.#samples === 0;
    this.#bound = isUnchecked && this.#bound !== null ? advance(this.#bound, bound.mono) : bound;
    this.#rival = null;
    this.#rateProof.add(sample);
    this.#samples++;
    this.#addresses.add(address);
    this.#firstMono ??= sample.mid;
    this.#lastMono = sample.m4;
    this.#standardPpb = null;
  }

  /**
   * Narrows the bound to a range that overlaps it, and steers the served time to its middle. The line through the old samples would leave
   * the bound within hours.
   */
  carry({ mono, standardPpb, lastSampleMono, ...carried }: CarriedRange, serving: boolean): void {
    const before = this.#bound ?? { ...carried, mono, ratePpb: 0n, rhoPpb: this.#profile.rhoColdPpb };
    const range = intersect(boundAt(before, mono), carried);
    if (range === null) throw new RangeError('the carried range contradicts the bound');
    this.#bound = { ...before, ...range, mono };
    this.#narrowings = [];
    this.#lastMono ??= lastSampleMono;
    this.#standardPpb = standardPpb;
    this.#serveTowards(mono, (range.lo + range.hi) / 2n, this.#bound, serving);
  }

  /** Goes on with the bound of the previous run. The few samples so far stay in the estimate, but do not narrow that bound. */
  resume({ bound, lastSampleMono, standardPpb, voters }: ResumedTime): void {
    this.rebuildFrom(bound);
    this.#resumedWith = voters;
    if (this.#samples === 0) {
      this.#lastMono = lastSampleMono;
      this.#standardPpb = standardPpb;
    }
    this.#serveTowards(bound.mono, (bound.lo + bound.hi) / 2n, bound, false);
  }

  /** Refits the line and, from it, the assumptions about the oscillator's rate. */
  refit(sample: Sample, now: MonoNs): FitOutcome {
    const previous = this.#fitted();
    if (previous !== null && isTooSlow(previous, this.#window, sample)) {
      this.#slowInARow++;
      // Several slow samples in a row are not outliers: the path has changed, and this is its new normal delay.
      if (this.#slowInARow < tuning.slowToAdopt)
        return { kind: 'learned', driftPpb: null, skewPpb: Infinity };
    } else {
      this.#slowInARow = 0;
    }
    this.#window = [...this.#window, sample].slice(-tuning.maxSamples);
    const fit = estimate(this.#window, this.#driftPpb, Number(this.#profile.rhoColdPpb));
    if (this.#rateIsAbsurd(fit, previous)) {
      this.#absurdInARow++;
      // A growing queue on the path can bend the line just as much, and must not make the clock wait for an operator.
      if (
        this.#absurdInARow >= tuning.absurdToHold &&
        !delaysExplain(this.#window, BigInt(tuning.maxRatePpb))
      )
        return { kind: 'absurdRate', ratePpb: fit.ratePpb };
      return { kind: 'learned', driftPpb: null, skewPpb: Infinity };
    }
    this.#absurdInARow = 0;
    this.#estimate = fit;
    // Keep only the samples that still fit the line. The others will not fit again.
    if (fit.samples >= tuning.minRegressionSamples) this.#window = this.#window.slice(-fit.samples);
    if (!Number.isFinite(fit.skewPpb)) return { kind: 'learned', driftPpb: null, skewPpb: Infinity };
    this.#assumeRate(fit, now);
    return { kind: 'learned', driftPpb: fit.ratePpb, skewPpb: fit.skewPpb };
  }

  /** Slews the served time towards the estimate, limited to the bound. While no time is served it is set directly. */
  serve(now: MonoNs, serving: boolean): void {
    const { mono, expected } = this.#expectedAt(now);
    if (expected !== null && this.#bound !== null) this.#serveTowards(mono, expected, this.#bound, serving);
  }

  /** With a rate outside f ± ρ the served time would leave the bound while no sample comes. */
  #servedRate({ ratePpb, rhoPpb }: Bound): bigint {
    return clamp(
      BigInt(Math.round(this.#estimate?.ratePpb ?? this.#driftPpb)),
      ratePpb - rhoPpb,
      ratePpb + rhoPpb,
    );
  }

  #serveTowards(mono: MonoNs, expected: bigint, bound: Bound, serving: boolean): void {
    const rate = this.#servedRate(bound);
    this.#overlay =
      this.#overlay !== null && serving
        ? steer(this.#overlay, mono, mono + expected, rate)
        : seedOverlay(mono, taiNs(mono + expected), rate);
  }

  /** Served time − sample's time at the middle of the exchange; null if no time is known. */
  compare(sample: Sample): Comparison | null {
    const overlay = this.#overlay;
    if (overlay === null) return null;
    const rho = this.#bound?.rhoPpb ?? this.#profile.rhoColdPpb;
    const half = (sample.hi - sample.lo + 1n) / 2n;
    // If the current piece of served time began after the middle of the exchange, compare at its beginning.
    const at = overlay.mono > sample.mid ? overlay.mono : sample.mid;
    return {
      offset: overlayAt(overlay, at) - (at + sample.theta),
      uncertainty: (half > 0n ? half : 0n) + scaleUp(sample.m4 - sample.m1 + at - sample.mid, rho) + 1n,
    };
  }

  #fitted(): Estimate | null {
    const fit = this.#estimate;
    return fit !== null && fit.samples >= tuning.minRegressionSamples ? fit : null;
  }

  #contradiction(bound: Bound, sample: Sample): string {
    const known = boundAt(bound, sample.m4 > bound.mono ? sample.m4 : bound.mono);
    return (
      `is ${describeGap(sample, known)} what this clock knows: ` +
      `by it, TAI − mono is in [${sample.lo.toString()}, ${sample.hi.toString()}] ns, ` +
      `but it must be in [${known.lo.toString()}, ${known.hi.toString()}] ns`
    );
  }

  /** The estimate's prediction of TAI − mono, limited to the bound. */
  #expectedAt(now: MonoNs): { mono: MonoNs; expected: bigint | null } {
    if (this.#bound === null || this.#estimate === null) return { mono: now, expected: null };
    const mono = now > this.#bound.mono ? now : this.#bound.mono;
    const { lo, hi } = boundAt(this.#bound, mono);
    const expected = predict(this.#estimate, mono);
    return { mono, expected: clamp(expected, lo, hi) };
  }

  #rateIsAbsurd(fit: Estimate, previous: Estimate | null): boolean {
    if (!Number.isFinite(fit.skewPpb)) return false;
    if (Math.abs(fit.ratePpb) - fit.skewPpb > tuning.maxRatePpb) return true;
    // While the oscillator is unknown, fits are too uncertain to compare with each other.
    if (previous === null || this.#bound === null || this.#bound.rhoPpb >= this.#profile.rhoColdPpb)
      return false;
    const change = Math.abs(fit.ratePpb - previous.ratePpb) - fit.skewPpb - previous.skewPpb;
    // A change from one end of f ± ρ to the other is still within the assumption.
    return change > 2 * Number(this.#bound.rhoPpb);
  }

  /**
   * A cold oscillator is assumed to run at its nominal rate ± ρ_cold, a warm one at the measured rate ± ρ. The measured rate is
   * only a proposal: the assumed range becomes narrower, or moves, only if the samples prove that the rate lies within the new
   * one.
   */
  #assumeRate(fit: Estimate, now: MonoNs): void {
    const bound = this.#bound;
    const { coldForNs, samplesNeeded, rhoColdPpb, rhoFloorPpb } = this.#profile;
    if (bound === null || this.#firstMono === null) return;
    if (now - this.#firstMono < coldForNs || this.#samples < samplesNeeded) return;
    const measured = BigInt(Math.round(fit.ratePpb));
    const skew = BigInt(Math.ceil(fit.skewPpb));
    const excess = measured > bound.ratePpb ? measured - bound.ratePpb : bound.ratePpb - measured;
    const at = now > bound.mono ? now : bound.mono;
    const assume = (ratePpb: bigint, rhoPpb: bigint): void => {
      this.#bound = withRate(bound, at, ratePpb, rhoPpb);
      this.#rateMonitor.assume(this.#bound);
    };
    const cold = bound.rhoPpb === rhoColdPpb;
    const moved = rhoFor(rhoFloorPpb, skew, 0n);
    // The assumed rate changes only if the measured one has moved far enough and is well known.
    const mayFollow = (cold || excess * 3n > rhoFloorPpb) && skew * 3n <= rhoFloorPpb;
    if (mayFollow && this.#rateProof.proves(measured, moved)) {
      assume(measured, moved);
      return;
    }
    const admitted = rhoFor(rhoFloorPpb, skew, excess);
    const rho = admitted < rhoColdPpb ? admitted : rhoColdPpb;
    if (rho > bound.rhoPpb || (rho < bound.rhoPpb && this.#rateProof.proves(bound.ratePpb, rho)))
      assume(bound.ratePpb, rho);
  }
}
