/**
 * A frequency standard is a free-running rubidium or caesium clock. It never gives the time: the node measures it against the reference
 * (./link.ts), and extrapolates that measurement while the reference is silent.
 *
 *   TAI − oscillator  =  (TAI − standard)  +  (standard − oscillator)
 *   the carried range     the link              the count, read every 16 s
 *
 * The link holds only while the standard does not step. So the node compares each reading of the count with the one before, and drops the
 * link if they disagree, unless the peers blame the host's oscillator (./step-arbiter.ts).
 *
 * After a restart, a new epoch or a silence there is no reading to compare with, and the link is *unconfirmed*. It
 * is confirmed by a range that overlaps it: the clock's own bound, or that of another voter. The link then becomes the hull of the two,
 * which is right if either of them is right.
 *
 * Invariant: the standard narrows the bound only while the reference is silent, so it cannot spoil normal service.
 */

import { taiMinusUtcAt } from '#base/time/leap-table.js';
import { DAY, monoNs, NS_PER_S, taiNs, type MonoNs, type TaiNs } from '#base/time/types.js';
import { boundFromSample, intersectSample, scaleUp, type Bound } from '../bound.js';
import type { LeapTracker } from '../leap/leap-tracker.js';
import { claimAt } from '../own-view.js';
import { claimsExclude, excludes, hull, type Range } from '../peer-relation.js';
import type { RoundViews } from '../peer-verdict.js';
import { tuning, type ClockProfile } from '../profile.js';
import type { Sample } from '../sample.js';
import type { Timekeeper } from '../timekeeper.js';
import {
  describeIdentity,
  isAsDeclared,
  isDeclared,
  type DeclaredIdentity,
  type Identity,
} from './identity.js';
import { leapStepBetween, leapStepNear } from './leap-steps.js';
import {
  assumedPpb,
  firstLink,
  linkAt,
  observedNs,
  rebased,
  stepped,
  widthOf,
  withMeasurement,
  type Link,
  type Measurement,
} from './link.js';
import { StepArbiter } from './step-arbiter.js';

export interface StandardConfig extends DeclaredIdentity {
  readonly name: string;
  /** The largest rate error that the operator declares, parts per billion. */
  readonly ratePpb: bigint;
  readonly profile: ClockProfile;
}

export interface StandardMemory {
  /** Name of the source. A link says nothing about another standard. */
  readonly name: string;
  readonly link: Link;
  /** The standard's count when it was last read with a confirmed link. */
  readonly lastCount: bigint;
  /** The last sample of the reference in the link, and the TAI − UTC with which it was converted. */
  readonly lastSample: TaiNs;
  readonly taiMinusUtc: number;
}

export interface StandardStatus {
  readonly name: string;
  readonly state:
    | 'ready'
    | 'carrying'
    | 'silent'
    | 'unexpected'
    | 'unmeasured'
    | 'unconfirmed'
    | 'notEnabled';
  readonly declaredPpb: bigint;
  /** Null while there is no link. */
  readonly assumedPpb: bigint | null;
  readonly observedNs: bigint;
  /** Why the link was dropped, for a day and for as long as there is no new one; otherwise null. */
  readonly dropped: string | null;
  /** What its last answer stated; null before the first. */
  readonly identity: Identity | null;
  /** The configuration names both the stratum and the refid that are expected. */
  readonly isDeclared: boolean;
}

/** No promise reaches further, whatever rate is declared. */
const MAX_PROMISE_NS = 365n * DAY;

const sum = (a: Range, b: Range): Range => ({ lo: a.lo + b.lo, hi: a.hi + b.hi });

const shifted = (sample: Sample, link: Range): Sample => ({
  ...sample,
  ...sum(sample, link),
  theta: sample.theta + (link.lo + link.hi) / 2n,
});

export class FrequencyStandard {
  readonly #config: StandardConfig;
  readonly #time: Timekeeper;
  readonly #leap: LeapTracker;
  readonly #rhoColdPpb: bigint;
  readonly #onOscillatorJump: (detail: string) => void;
  readonly #arbiter = new StepArbiter();
  #identity: Identity | null = null;
  #measured: StandardMemory | null;
  #isConfirmed = false;
  /** Standard − oscillator at the last reading; null if that is too old to compare the next one with. */
  #count: Bound | null = null;
  /** The bound has not been narrowed by that reading yet. */
  #isCountNew = false;
  /** The jump of the count about which the arbiter decides. */
  #stepNs = 0n;
  /** The last round among the peers. */
  #round: { readonly views: RoundViews; readonly mono: MonoNs } | null = null;
  /** From this instant on, a clock that does not serve takes the reference to be silent. */
  #referenceSilentMono: bigint;
  #dropped: { readonly why: string; readonly mono: MonoNs } | null = null;

  /**
   * @param reference profile of the references
   * @param onOscillatorJump must end the epoch
   */
  constructor(
    config: StandardConfig,
    time: Timekeeper,
    leap: LeapTracker,
    reference: ClockProfile,
    memory: StandardMemory | undefined,
    onOscillatorJump: (detail: string) => void,
  ) {
    this.#onOscillatorJump = onOscillatorJump;
    this.#config = config;
    this.#time = time;
    this.#leap = leap;
    this.#rhoColdPpb = reference.rhoColdPpb;
    this.#measured = memory?.name === config.name ? memory : null;
    // At a start the reference has as long to answer as a whole acquisition takes.
    const { startPollNs, samplesNeeded, addressesNeeded } = reference;
    this.#referenceSilentMono =
      time.now.mono + (startPollNs * BigInt(samplesNeeded)) / BigInt(addressesNeeded);
  }

  // ── inputs ─────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Takes a sample of standard − oscillator. @returns the same as TAI − oscillator; null without a confirmed link */
  onSample(sample: Sample): Sample | null {
    this.#identity = { stratum: sample.stratum, refid: sample.refid ?? 0 };
    if (!isAsDeclared(this.#identity, this.#config)) {
      this.#count = null;
      if (this.#measured !== null)
        this.#drop(
          'standardDropped',
          `it has answered with ${describeIdentity(this.#identity)}, which is not as declared`,
        );
      return null;
    }
    this.#forgetOldCount();
    const joined = this.#count && this.#join(this.#count, sample);
    this.#count = joined ?? boundFromSample(sample, sample.m4, ...this.#countRate());
    this.#isCountNew = true;
    if (this.#measured === null || !this.#isConfirmed) return null;
    const lastCount = sample.mid + sample.theta;
    this.#measured = { ...this.#measured, lastCount };
    return shifted(sample, linkAt(this.#measured.link, lastCount, this.#config.ratePpb));
  }

  /** A reference has answered, whether its sample is accepted or not. */
  onReferenceHeard(): void {
    this.#referenceSilentMono = this.#time.now.mono + this.#time.limits.staleAfterNs;
  }

  /** Measures the standard against an accepted sample of the reference. A clock that does not serve may never follow that sample. */
  onReferenceSample(sample: Sample): void {
    this.#forgetOldCount();
    const { isServing, now } = this.#time;
    if (this.#count === null || !isServing || (this.#measured !== null && !this.#isConfirmed)) return;
    const { name, ratePpb } = this.#config;
    const measured = this.#measurementOf(boundFromSample(sample, now.mono, 0n, 0n), this.#count);
    const link =
      this.#measured === null ? firstLink(measured) : withMeasurement(this.#measured.link, measured, ratePpb);
    if (link === null) {
      this.#drop(
        'standardDropped',
        `the reference shows that its rate is off by more than the declared ${ratePpb.toString()} ppb`,
      );
      return;
    }
    const lastSample = taiNs(sample.mid + sample.theta);
    this.#measured = {
      name,
      link,
      lastCount: measured.at,
      lastSample,
      taiMinusUtc: this.#taiMinusUtcOf(lastSample),
    };
    this.#isConfirmed = true;
  }

  onRound(views: RoundViews): void {
    this.#round = { views, mono: this.#time.now.mono };
    this.#arbiter.onRound(views, this.#count, this.#time.now.mono);
  }

  /**
   * The last round stops this clock, and its oscillator is not the reason. Voters that do not serve prove nothing against the standard,
   * because they may be acquiring a false time from the reference.
   */
  onContradicted(): void {
    if (this.#round === null || this.#measured === null || !this.#hasCarried) return;
    const { self, voters } = this.#round.views;
    if (voters.some((voter) => voter.serving && claimsExclude(self, voter)))
      this.#drop('standardDisproved', 'the other clocks contradict the time that it carried');
  }

  epochEnded(): void {
    this.#count = null;
    this.#isConfirmed = false;
    this.#round = null;
    this.#arbiter.reset();
  }

  /** Called after every input, before the state of the clock is assessed. */
  update(): void {
    this.#forgetOldCount();
    this.#settleDispute();
    if (this.#measured === null || this.#count === null || this.#arbiter.isOpen) return;
    if (!this.#isConfirmed) this.#confirm(this.#measured, this.#count);
    if (this.#isConfirmed && this.#isCountNew && this.#mayCarry) this.#carry(this.#count);
  }

  // ── results ────────────────────────────────────────────────────────────────────────────────────────────────────

  /** What a clock without a bound states to its peers, so that voters which have all restarted can confirm each other. */
  get claim(): Bound | null {
    const measured = this.#measured;
    const count = this.#count;
    if (measured === null || count === null || this.#arbiter.isOpen || !this.#mayCarry) return null;
    // Standards that have all stepped for a leap second would confirm each other's wrong second.
    const [link, other] = this.#possibleLinks(measured, count);
    if (link === undefined || other !== undefined) return null;
    return {
      ...this.#carriedRange(link, count),
      mono: this.#time.now.mono,
      ratePpb: 0n,
      rhoPpb: this.#rhoColdPpb,
    };
  }

  get isCarrying(): boolean {
    return this.#isConfirmed && this.#hasCarried;
  }

  /**
   * The instant up to which time is served if the reference stays silent and the standard keeps answering.
   * @param byOscillator the same without the standard
   */
  servesUntil(byOscillator: MonoNs): MonoNs {
    const { limits, tracker, now } = this.#time;
    const link = this.#measured?.link;
    const count = this.#count;
    const { known } = tracker;
    if (link === undefined || count === null || known === null) return byOscillator;
    if (!this.#isConfirmed || limits.mayCarry !== true) return byOscillator;
    const { ratePpb, profile } = this.#config;
    const takesOver = this.#hasCarried ? count.mono : known.lastSampleMono + limits.staleAfterNs;
    if (byOscillator < takesOver + profile.staleAfterNs) return byOscillator;
    // The bound grows between two readings, and later readings may take longer than this one.
    const reserve = scaleUp(profile.staleAfterNs, tracker.growthPpb) + widthOf(count);
    const room = limits.holdNs - reserve - widthOf(linkAt(link, now.mono + count.lo, ratePpb)) / 2n;
    const lasts = (room * NS_PER_S) / assumedPpb(link, ratePpb);
    const until = now.mono + (lasts < MAX_PROMISE_NS ? lasts : MAX_PROMISE_NS);
    return until > byOscillator ? monoNs(until) : byOscillator;
  }

  status(): StandardStatus {
    const { name, ratePpb } = this.#config;
    const link = this.#measured?.link;
    const dropped = this.#dropped;
    const stands = dropped !== null && (link === undefined || this.#time.now.mono - dropped.mono < DAY);
    return {
      name,
      state: this.#state(),
      declaredPpb: ratePpb,
      assumedPpb: link === undefined ? null : assumedPpb(link, ratePpb),
      observedNs: link === undefined ? 0n : observedNs(link),
      dropped: stands ? dropped.why : null,
      identity: this.#identity,
      isDeclared: isDeclared(this.#config),
    };
  }

  #state(): StandardStatus['state'] {
    if (this.#identity !== null && !isAsDeclared(this.#identity, this.#config)) return 'unexpected';
    if (this.#count === null) return 'silent';
    if (this.#measured === null) return 'unmeasured';
    if (this.#time.limits.mayCarry !== true) return 'notEnabled';
    if (!this.#isConfirmed) return 'unconfirmed';
    return this.#hasCarried && this.#time.isServing ? 'carrying' : 'ready';
  }

  memory(): { readonly standard?: StandardMemory } {
    return this.#measured === null ? {} : { standard: this.#measured };
  }

  // ── the count ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** The rate of the standard against the oscillator, and the bound of its error. */
  #countRate(): readonly [bigint, bigint] {
    const { ratePpb = 0n, rhoPpb = this.#rhoColdPpb } = this.#time.tracker.bound ?? {};
    return [ratePpb, rhoPpb + this.#config.ratePpb];
  }

  #forgetOldCount(): void {
    if (this.#count === null || this.#time.now.mono - this.#count.mono <= this.#config.profile.staleAfterNs)
      return;
    this.#count = null;
    this.#isConfirmed = false;
  }

  /** Intersects a reading with the one before. @returns null if the standard or the oscillator has jumped, other than for a leap second */
  #join(before: Bound, sample: Sample): Bound | null {
    const [ratePpb, rhoPpb] = this.#countRate();
    const joinedAfter = (stepNs: bigint): Bound | null =>
      intersectSample({ ...before, lo: before.lo + stepNs, hi: before.hi + stepNs, ratePpb, rhoPpb }, sample);
    const joined = joinedAfter(0n);
    const measured = this.#measured;
    if (joined !== null) this.#arbiter.onSteadyReading();
    if (joined !== null || measured === null) return joined;
    const stepNs = leapStepNear(this.#leap.table, sample.mid + sample.theta + measured.link.known.lo);
    const afterLeap = stepNs === null ? null : joinedAfter(stepNs);
    if (stepNs === null || afterLeap === null) {
      const { lo, hi } = claimAt(before, sample.m4);
      if (!this.#arbiter.isOpen) this.#stepNs = sample.theta - (lo + hi) / 2n;
      this.#isConfirmed = false;
      if (!this.#arbiter.open({ ...before, ratePpb, rhoPpb }, sample.m4)) this.#dropForStep('unknown');
      return null;
    }
    this.#measured = { ...measured, link: stepped(measured.link, stepNs) };
    // The earlier rounds were compared with the count before the leap second.
    this.#arbiter.reset();
    return afterLeap;
  }

  #settleDispute(): void {
    const outcome = this.#arbiter.decide(this.#count, this.#time.now.mono);
    if (outcome === null) return;
    if (outcome.culprit === 'oscillator')
      this.#onOscillatorJump(
        `the oscillator has moved by ${outcome.gapNs.toString()} ns against the frequency standard ${this.#config.name}, and the other voters agree with the standard`,
      );
    else this.#dropForStep(outcome.culprit);
  }

  #dropForStep(culprit: 'standard' | 'unknown'): void {
    const caveat = culprit === 'standard' ? '' : " (or the host's oscillator has: no other voter could tell)";
    this.#drop('standardDropped', `it has stepped by about ${this.#stepNs.toString()} ns${caveat}`);
  }

  // ── the link ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** TAI − standard, from the present range of TAI − oscillator. */
  #measurementOf(range: Range, count: Bound): Measurement {
    const { mono } = this.#time.now;
    const { lo, hi } = claimAt(count, mono);
    return { at: mono + lo, lo: range.lo - hi, hi: range.hi - lo };
  }

  /** The present range of TAI − oscillator. */
  #carriedRange(link: Link, count: Bound): Range {
    const { mono } = this.#time.now;
    const range = claimAt(count, mono);
    return sum(range, linkAt(link, mono + range.lo, this.#config.ratePpb));
  }

  /** The margin makes a sample just before a leap second count as after it, as for the clock's own samples. */
  #taiMinusUtcOf(sample: TaiNs): number {
    return taiMinusUtcAt(taiNs(sample + tuning.leapGuardNs + NS_PER_S), this.#leap.table);
  }

  /** Two links if a leap second passed unobserved; none if the link was measured without knowing of an earlier leap second. */
  #possibleLinks(
    { link, lastCount, lastSample, taiMinusUtc }: StandardMemory,
    count: Bound,
  ): readonly Link[] {
    if (this.#isConfirmed) return [link];
    if (this.#taiMinusUtcOf(lastSample) !== taiMinusUtc) return [];
    const stepNs = leapStepBetween(
      this.#leap.table,
      { lo: lastCount, hi: count.mono + count.hi },
      link.known.lo,
    );
    return stepNs === null ? [link] : [link, stepped(link, stepNs)];
  }

  /** What the other voters claimed in a round that has just ended. Older claims would make the hull needlessly wide. */
  #claimsOfVoters(): readonly Range[] {
    const { mono } = this.#time.now;
    const round = this.#round;
    if (round === null || mono - round.mono > NS_PER_S) return [];
    const since = { mono: round.mono, ratePpb: 0n, rhoPpb: BigInt(tuning.maxRatePpb) };
    return round.views.voters.flatMap(({ claim }) =>
      claim === null ? [] : [claimAt({ ...claim, ...since }, mono)],
    );
  }

  #confirm(measured: StandardMemory, count: Bound): void {
    const { isServing, tracker, now } = this.#time;
    if (!isServing && !this.#mayCarry) return;
    const links = this.#possibleLinks(measured, count).map((link) => ({
      link,
      range: this.#carriedRange(link, count),
    }));
    const hullsWith = (other: Range): typeof links =>
      links
        .filter(({ range }) => !excludes(range, other))
        .map(({ link, range }) => ({ link, range: hull(range, other) }));
    const own = isServing && tracker.bound !== null ? hullsWith(claimAt(tracker.bound, now.mono)) : null;
    if (own?.length === 0) {
      this.#drop('standardDropped', 'it has stepped or drifted while it was not observed');
      return;
    }
    // A range that overlaps both possible links does not tell whether the standard stepped for the leap second.
    const [narrowest] = [own ?? [], ...this.#claimsOfVoters().map(hullsWith)]
      .filter((hulls) => hulls.length === 1)
      .flat()
      .sort((a, b) => Number(widthOf(a.range) - widthOf(b.range)));
    if (narrowest === undefined || !(isServing || this.#canResumeWith(narrowest.range))) return;
    const known = this.#measurementOf(narrowest.range, count);
    this.#measured = { ...measured, link: rebased(narrowest.link, known), lastCount: known.at };
    this.#isConfirmed = true;
  }

  #drop(code: 'standardDropped' | 'standardDisproved', why: string): void {
    const { out, now } = this.#time;
    this.#measured = null;
    this.#isConfirmed = false;
    this.#arbiter.reset();
    this.#dropped = { why, mono: now.mono };
    out.anomaly(
      code,
      this.#config.name,
      `${why}; it carries nothing until it is measured against the reference again`,
    );
    out.requestPersist();
  }

  // ── carrying ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** The standard has narrowed the bound since the last sample of the reference. */
  get #hasCarried(): boolean {
    return this.#time.tracker.known?.standardPpb !== undefined;
  }

  /** The cluster allows it, the reference is silent, and nothing else keeps the clock from serving. */
  get #mayCarry(): boolean {
    const { limits, isServing, takesSamples, waitsForOperator, tracker, now } = this.#time;
    if (limits.mayCarry !== true) return false;
    if (!isServing) return takesSamples && !waitsForOperator && now.mono >= this.#referenceSilentMono;
    return this.#hasCarried || now.mono - (tracker.known?.lastSampleMono ?? now.mono) > limits.staleAfterNs;
  }

  /** A clock that would stop again before the next readings does not resume. */
  #canResumeWith(range: Range): boolean {
    const reserve = scaleUp(this.#config.profile.staleAfterNs, 2n * this.#rhoColdPpb);
    return widthOf(range) / 2n + reserve <= this.#time.limits.holdNs;
  }

  #carry(count: Bound): void {
    const measured = this.#measured;
    if (measured === null) return;
    const { name, ratePpb } = this.#config;
    const { isServing, tracker, now, out } = this.#time;
    const range = this.#carriedRange(measured.link, count);
    this.#isCountNew = false;
    if (!isServing && !this.#canResumeWith(range)) return;
    if (tracker.bound !== null && excludes(range, claimAt(tracker.bound, now.mono))) {
      if (isServing) this.#drop('standardDropped', "it contradicts the host's oscillator");
      return;
    }
    const begins = !this.#hasCarried;
    const standardPpb = assumedPpb(measured.link, ratePpb);
    this.#time.carry(range, Number(standardPpb), monoNs(measured.lastSample - range.hi));
    if (begins)
      out.anomaly(
        'standardCarries',
        name,
        `the reference is silent; the bound grows by ${standardPpb.toString()} ppb`,
      );
  }
}
