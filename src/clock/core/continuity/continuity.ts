/** Holds the reference against the time that this clock served before: after an outage, and after a jump. */

import type { LeapTracker } from '../leap/leap-tracker.js';
import type { Bound } from '../bound.js';
import type { ClockProfile } from '../profile.js';
import type { RoundViews } from '../peers.js';
import type { Sample } from '../sample.js';
import type { SourceSet } from '../sources/source-set.js';
import type { Timekeeper } from '../timekeeper.js';
import { CarriedTime, isSameCount, type CarriedMemory } from './carried-time.js';
import { JumpMonitor, type Jump } from './jump-monitor.js';
import { OutageMonitor, type ReferenceAnswer } from './outage-monitor.js';

export interface ContinuityMemory extends CarriedMemory {
  readonly isInOutage: boolean;
  readonly jump: Jump | null;
}

export class Continuity {
  readonly #time: Timekeeper;
  readonly #sources: SourceSet;
  readonly #leap: LeapTracker;
  readonly #carried: CarriedTime;
  readonly #outages: OutageMonitor;
  readonly #jumps: JumpMonitor;
  /** The last round had an answer. A clock that then changes its claim waits for the next round. */
  #hasPeers = false;

  constructor(
    time: Timekeeper,
    sources: SourceSet,
    leap: LeapTracker,
    profile: ClockProfile,
    memory: ContinuityMemory | undefined,
  ) {
    const { now } = time;
    this.#time = time;
    this.#sources = sources;
    this.#leap = leap;
    this.#carried = new CarriedTime(memory, now);
    this.#outages = new OutageMonitor(profile, this.#carried, memory?.isInOutage ?? false, now.mono);
    const jump = memory?.jump && (isSameCount(memory, now) ? memory.jump : { ...memory.jump, says: null });
    this.#jumps = new JumpMonitor(this.#carried, jump ?? null);
    time.waitsAfterJump = this.jumpNs !== null;
  }

  /** Reference − earlier time, while the clock waits after a jump; otherwise null. */
  get jumpNs(): bigint | null {
    return this.#jumps.jump?.byNs ?? null;
  }

  /** The bound that this clock states to its peers. After a jump that is the earlier one, which also holds back a peer that has rebooted. */
  get claim(): Bound | null {
    return this.#jumps.jump === null
      ? this.#time.tracker.bound
      : this.#carried.trustedBound(this.#leap.table);
  }

  /** Takes every answer of a reference, before the answer is judged. */
  onAnswer(answer: ReferenceAnswer): void {
    const { out, tracker, limits, waitsAfterJump } = this.#time;
    const end = this.#outages.onAnswer(answer);
    if (end !== null) {
      out.emit({ kind: 'outageEnded', ...this.#time.eventTime(), ...end });
      out.requestPersist();
    }
    // Otherwise the samples from before a silence would count as agreeing with the first one after it.
    const silence = answer.sample.m4 - (tracker.known?.lastSampleMono ?? answer.sample.m4);
    if (waitsAfterJump && silence > limits.staleAfterNs) this.#time.step({ kind: 'reacquire' }, '');
  }

  paused(forNs: bigint): void {
    this.#outages.paused(forNs);
  }

  onAccepted(sample: Sample): void {
    this.#carried.onAccepted(sample, this.#leap.table);
  }

  onRound(views: RoundViews): void {
    const { isServing, tracker, now } = this.#time;
    this.#hasPeers = views.voters.length > 0;
    this.#jumps.onRound(views, isServing ? null : tracker.bound, now.mono);
  }

  /** The oscillator may have stopped, moved or been replaced, so a difference from the earlier time says nothing about the reference. */
  oscillatorDoubted(): void {
    this.#carried.distrust();
  }

  epochEnded(): void {
    this.#carried.epochEnded();
    this.#jumps.epochEnded();
  }

  /** The clock may follow the reference, whatever time it served before. */
  acceptReference(why: string): void {
    const waited = this.#time.waitsAfterJump;
    this.#jumps.forget();
    if (waited) this.#endWait(why);
  }

  /** Decides after every input whether time may be served, and remembers what is served. */
  assess(isAgreed: boolean): void {
    this.#checkJump();
    this.#time.assess(this.#jumps.forbidsServing);
    const { isServing, inDoubt, tracker, now, out } = this.#time;
    if (isServing && tracker.bound !== null) this.#carried.onServed(tracker.bound, isAgreed && !inDoubt);
    if (this.#outages.check(now.mono, isServing)) out.requestPersist();
  }

  memory(): { readonly continuity?: ContinuityMemory } {
    const carried = this.#carried.memory(this.#time.now);
    if (carried === null) return {};
    return { continuity: { ...carried, isInOutage: this.#outages.isInOutage, jump: this.#jumps.jump } };
  }

  #checkJump(): void {
    const { machine, tracker, limits, now, out } = this.#time;
    if (machine.state !== 'acquiring' || tracker.bound === null) return;
    const samples = {
      bound: tracker.bound,
      areEnough: tracker.samples >= limits.samplesNeeded && tracker.addresses >= limits.addressesNeeded,
      areFromMostAddresses: 2 * tracker.addresses > this.#sources.answeringReferences(now.wallNs),
      monitors: this.#sources
        .recentlyActive(now.mono)
        .flatMap(({ monitor }) => (monitor?.authenticated === true ? [monitor] : [])),
    };
    const finding = this.#jumps.check(samples, this.#leap.table, now.mono);
    if (finding?.kind === 'ended') this.#endWait(finding.why);
    if (finding?.kind !== 'jumped') return;
    this.#time.waitsAfterJump = true;
    const detail = `the reference has jumped by ${finding.byNs.toString()} ns, and the peers show that no oscillator has`;
    out.anomaly('referenceJumped', null, detail);
    out.requestPersist();
  }

  #endWait(why: string): void {
    this.#time.waitsAfterJump = false;
    this.#time.inDoubt = this.#hasPeers;
    this.#time.out.anomaly('jumpResolved', null, why);
    this.#time.out.requestPersist();
  }
}
