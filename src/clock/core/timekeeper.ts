/**
 * Owns the served time: the tracker of the current epoch, the state that decides whether time may be served, and the data that outlives
 * epochs and restarts. Every change of state goes through `step`, which emits the event and drops the tracker with its time.
 *
 * Invariant: the served time never goes back, and jumps only between epochs.
 */

import { monoNs, taiNs, type ClockState, type MonoNs, type TaiNs } from '#base/time/types.js';
import type { Bound } from './bound.js';
import { Corrections } from './corrections.js';
import type { EventTime } from './events.js';
import { HighWater } from './high-water.js';
import { FirstStart } from './host-clock/first-start.js';
import type { DisciplineConfig, InputTime } from './inputs.js';
import { isFirmRate } from './leap/leap-policy.js';
import {
  machineStep,
  type DisruptionReason,
  type ClockMachine,
  type MachineEvent,
  type MachineLimits,
  type PolicyLimits,
  type RevisionReason,
} from './machine.js';
import type { ClockMemory } from './memory.js';
import { EffectQueue } from './effect-queue.js';
import { overlayAt } from './overlay.js';
import { isServing, type Range } from './peer-relation.js';
import type { ClockProfile } from './profile.js';
import { halfWidthOf, knownAt, lastWithin } from './reading.js';
import type { Sample } from './sample.js';
import { Tracker, type ResumedTime } from './tracker.js';

/** The part of the memory that concerns the served time. */
type TimeMemory = Pick<
  ClockMemory,
  | 'driftPpb'
  | 'highWaterTai'
  | 'epoch'
  | 'quarantined'
  | 'rateHeld'
  | 'disputed'
  | 'disruptions'
  | 'limits'
  | 'awaitsChronyd'
>;

export class Timekeeper {
  readonly out = new EffectQueue(() => this.eventTime());
  readonly firstStart: FirstStart;
  readonly #profile: ClockProfile;
  readonly #epochEnded: () => void;
  readonly #highWater: HighWater;
  readonly #corrections = new Corrections();
  #limits: MachineLimits;
  #now: InputTime;
  #machine: ClockMachine;
  #tracker: Tracker;
  #driftPpb: number | null;
  #accepted = 0;
  #disruptedMono: MonoNs;
  #stateSinceMono: MonoNs;
  /** In the last round this clock's bound contradicted the bound that a peer serves. */
  inDoubt = false;
  /** The reference has jumped, and the clock does not follow (./continuity/jump-monitor.ts). */
  waitsAfterJump = false;

  /** @param epochEnded called when an epoch ends, after which earlier measurements cannot be compared with later ones */
  constructor(
    { profile, limits, hasChronyd = false }: Pick<DisciplineConfig, 'profile' | 'limits' | 'hasChronyd'>,
    memory: TimeMemory,
    now: InputTime,
    epochEnded: () => void,
  ) {
    const { samplesNeeded, addressesNeeded, staleAfterNs } = profile;
    this.#limits = { samplesNeeded, addressesNeeded, staleAfterNs, ...(memory.limits ?? limits) };
    this.firstStart = new FirstStart(profile, hasChronyd, memory, now.mono);
    this.#profile = profile;
    this.#epochEnded = epochEnded;
    this.#machine = {
      state: rememberedState(memory),
      // Each run begins a new epoch, because its readings cannot be compared with those of an earlier run.
      epoch: memory.epoch + 1,
      disruptions: memory.disruptions,
      rateHeld: memory.rateHeld,
      disputed: memory.disputed,
    };
    this.#driftPpb = memory.driftPpb;
    this.#tracker = new Tracker(profile, memory.driftPpb);
    this.#highWater = new HighWater(memory.highWaterTai);
    this.#disruptedMono = now.mono;
    this.#stateSinceMono = now.mono;
    this.#now = now;
  }

  get now(): InputTime {
    return this.#now;
  }

  /** Sets the current time. A monotonic instant earlier than the previous one is ignored. */
  advance({ mono, wallNs }: InputTime): void {
    this.#now = { mono: mono >= this.#now.mono ? mono : this.#now.mono, wallNs };
  }

  get limits(): MachineLimits {
    return this.#limits;
  }

  /** The next assessment applies the new limits. */
  setLimits(limits: PolicyLimits): void {
    this.#limits = { ...this.#limits, ...limits };
    this.out.requestPersist();
  }

  get machine(): ClockMachine {
    return this.#machine;
  }

  get isServing(): boolean {
    return isServing(this.#machine.state);
  }

  /** True if no time will be served until an operator releases the clock. */
  get waitsForOperator(): boolean {
    const { state, rateHeld, disputed } = this.#machine;
    return (
      state === 'quarantined' ||
      rateHeld ||
      disputed ||
      this.waitsAfterJump ||
      this.#highWater.waitsForRelease
    );
  }

  /** False while the oscillator is in such doubt that samples of the reference prove nothing. */
  get takesSamples(): boolean {
    const { state, rateHeld } = this.#machine;
    return state !== 'quarantined' && !rateHeld && !this.firstStart.isRateUnbounded;
  }

  /** Bound, estimate and served time of the current epoch. */
  get tracker(): Tracker {
    return this.#tracker;
  }

  /** Accepted reference samples since start. */
  get accepted(): number {
    return this.#accepted;
  }

  /** Time of the last disruption. Responses to earlier requests are not used. */
  get disruptedMono(): MonoNs {
    return this.#disruptedMono;
  }

  /** The served time; the host's wall clock while none is known, which is good enough for looking up leap seconds. */
  get instant(): TaiNs {
    const { overlay } = this.#tracker;
    return overlay === null ? taiNs(this.#now.wallNs) : overlayAt(overlay, this.#now.mono);
  }

  eventTime(): EventTime {
    const { known } = this.#tracker;
    const instants = known === null ? null : knownAt(known, this.#now.mono);
    return {
      mono: this.#now.mono,
      tai: instants === null ? null : { earliest: instants.earliest, latest: instants.latest },
      epoch: this.#machine.epoch,
    };
  }

  /** Sum of the absolute slews and steps of the served time within the last 24 hours, nanoseconds. */
  corrections(): bigint {
    return this.#corrections.total(this.#now.mono);
  }

  /** @param stopping true if no more time will be served after this call */
  memory(stopping: boolean): TimeMemory {
    const { state, epoch, rateHeld, disputed, disruptions } = this.#machine;
    const { policyVersion, syncNs, holdNs, mayCarry } = this.#limits;
    const limits = { syncNs, holdNs, ...(mayCarry === true ? { mayCarry } : {}) };
    return {
      driftPpb: this.#driftPpb,
      highWaterTai: this.#highWater.memory(!stopping && this.isServing),
      epoch,
      quarantined: state === 'quarantined',
      rateHeld,
      disputed,
      disruptions,
      ...(policyVersion === undefined ? {} : { limits: { policyVersion, ...limits } }),
      ...(this.firstStart.isWaiting ? { awaitsChronyd: true } : {}),
    };
  }

  // ── samples ────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Takes a reference's sample that does not contradict the bound, with the new bound. */
  accept(sample: Sample, address: string, bound: Bound): void {
    // This step may begin a new epoch. The bound stays valid, since nothing contradicts it, and the served time starts anew.
    this.step({ kind: 'sample' }, '');
    this.#tracker.accept(sample, address, bound);
    this.#accepted++;
  }

  /** Counts a reference's sample that lies in the served hull. It confirms measurements, and steers nothing. */
  confirmHull(sample: Sample): void {
    this.#tracker.confirmHull(sample);
    this.#accepted++;
  }

  /** Slews the served time towards the estimate, and keeps the rate if it is well known. */
  steer(driftPpb: number | null, skewPpb: number): void {
    if (driftPpb !== null && isFirmRate(skewPpb)) this.#driftPpb = driftPpb;
    const piece = this.#tracker.overlay;
    if (piece !== null && this.isServing) this.#corrections.slewed(piece, this.#now.mono);
    this.#tracker.serve(this.#now.mono, this.isServing);
  }

  /**
   * Narrows the bound to the present range of TAI − mono that a frequency standard has carried, which must overlap it.
   * @param lastSampleMono the last sample of the reference, in case that was taken before this epoch
   */
  carry(range: Range, standardPpb: number, lastSampleMono: MonoNs): void {
    this.step({ kind: 'sample' }, 'from the frequency standard');
    const piece = this.#tracker.overlay;
    if (piece !== null && this.isServing) this.#corrections.slewed(piece, this.#now.mono);
    this.#tracker.carry({ ...range, mono: this.#now.mono, standardPpb, lastSampleMono }, this.isServing);
  }

  resume(resumed: ResumedTime): void {
    this.step({ kind: 'sample' }, 'from the previous run');
    this.#tracker.resume(resumed);
  }

  /** Whether a rate was measured for this very oscillator. */
  get knowsOscillator(): boolean {
    return this.#driftPpb !== null;
  }

  /** Forgets the measured rate, because the oscillator may now be a different one. */
  forgetDrift(): void {
    this.#driftPpb = null;
  }

  // ── state ──────────────────────────────────────────────────────────────────────────────────────────────────────

  disrupt(reason: DisruptionReason, detail: string): void {
    this.#disruptedMono = this.#now.mono;
    if (this.waitsAfterJump && (reason === 'emptyIntersection' || reason === 'innovation'))
      this.step({ kind: 'reacquire' }, detail);
    else this.step({ kind: 'disruption', reason, wallNs: this.#now.wallNs }, detail);
  }

  /** Voids the measurements that wait for their confirmation, while time is served without a break. */
  revise(reason: RevisionReason, detail: string): void {
    this.step({ kind: 'revised', reason }, detail);
  }

  step(event: MachineEvent, detail: string): void {
    const before = this.#machine;
    const { machine, reason } = machineStep(before, event, this.limits);
    this.#machine = machine;
    if (reason === null) return;
    this.#stateSinceMono = this.#now.mono;
    // Take the event's time before the tracker of this epoch is dropped.
    const time = this.eventTime();
    // Readers have served time since the high-water mark was last raised.
    if (isServing(before.state)) this.#raiseHighWater();
    const dropsTime = machine.epoch !== before.epoch && event.kind !== 'revised';
    this.#countCorrection(isServing(before.state), dropsTime);
    if (dropsTime) this.#tracker = new Tracker(this.#profile, this.#driftPpb);
    if (machine.epoch !== before.epoch) {
      this.inDoubt = false;
      this.#epochEnded();
    }
    this.out.emit({ kind: 'transition', ...time, from: before.state, to: machine.state, reason, detail });
    this.out.requestPersist();
  }

  #raiseHighWater(): void {
    const { known } = this.#tracker;
    if (known !== null) this.#highWater.served(knownAt(known, this.#now.mono).best);
  }

  #countCorrection(served: boolean, epochEnds: boolean): void {
    const piece = this.#tracker.overlay;
    if (piece === null) return;
    if (served && epochEnds) this.#corrections.epochEnded(piece, this.#now.mono);
    if (!served && this.isServing) this.#corrections.servingBegan(piece, this.#now.mono);
  }

  /** Decides after every input whether time may be served. @param isJumping the samples may show a jump of the reference */
  assess(isJumping: boolean): void {
    const { known, samples, addresses, resumedWith } = this.#tracker;
    if (known === null) return;
    const instants = knownAt(known, this.#now.mono);
    const facts = {
      samples,
      addresses,
      ageNs: this.#now.mono - known.lastSampleMono,
      halfWidthNs: halfWidthOf(instants),
      isCarried: known.standardPpb !== undefined,
      isResumed: resumedWith !== null,
      waitsAfterJump: this.waitsAfterJump,
      aboveHighWater: this.#highWater.allows(instants.best),
      inDoubt: this.inDoubt || isJumping,
    };
    const resumes = resumedWith !== null && this.#machine.state === 'acquiring';
    const detail = resumes
      ? `resumed from the hull of its earlier bound with ${resumedWith.join(' and ')}`
      : '';
    this.step({ kind: 'assess', facts }, detail);
    if (this.isServing) this.#highWater.served(instants.best);
    else if (this.#machine.state === 'acquiring' && !isJumping) this.#checkHighWater(instants.best);
  }

  #checkHighWater(best: TaiNs): void {
    const ahead = this.#highWater.takeExcessLead(best);
    if (ahead === null) return;
    this.out.anomaly(
      'highWaterAhead',
      null,
      `a time ${ahead.toString()} ns ahead of the reference was served before; nothing is served until then. See taactl clock sources. If another clock shows that the reference is right, run taactl clock release --node NODE --what high-water --reason TEXT`,
    );
  }

  releaseHighWater(): void {
    this.#highWater.release();
  }

  /** When the present holdover began; the present instant in any other state. */
  get holdoverSinceMono(): MonoNs {
    return this.#machine.state === 'holdover' ? this.#stateSinceMono : this.#now.mono;
  }

  /** The last instant at which time is served if no further sample comes; null while no time is served. */
  servesUntil(): MonoNs | null {
    const { known } = this.#tracker;
    return known === null || !this.isServing ? null : lastWithin(known, this.#now.mono, this.#limits.holdNs);
  }

  /** The longer side of the interval now; 0 while no time is known. */
  get halfWidthNs(): bigint {
    const { known } = this.#tracker;
    return known === null ? 0n : halfWidthOf(knownAt(known, this.#now.mono));
  }

  /** Whether the bound would still be narrow enough to serve this long after the last sample. */
  canServeFor(afterLastSampleNs: bigint): boolean {
    const { known } = this.#tracker;
    if (known === null) return true;
    return (
      halfWidthOf(knownAt(known, monoNs(known.lastSampleMono + afterLastSampleNs))) <= this.limits.holdNs
    );
  }
}

/** Latches survive a restart. */
function rememberedState({ quarantined, rateHeld, disputed }: TimeMemory): ClockState {
  if (quarantined) return 'quarantined';
  if (rateHeld) return 'outOfTolerance';
  return disputed ? 'disrupted' : 'unsynchronised';
}
