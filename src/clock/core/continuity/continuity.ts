/** Holds the reference against the time that this clock served before: after an outage, and after a jump. */

import type { LeapTracker } from '../leap/leap-tracker.js';
import { boundsExclude, middleOf, type Bound } from '../bound.js';
import { asWaiting, claimAt, waitsAfterJump, type PeerClockState } from '../own-view.js';
import type { PeerExchange } from '../peer-relation.js';
import type { ClockProfile } from '../profile.js';
import type { RoundViews } from '../peer-verdict.js';
import type { PeersConfig } from '../peers.js';
import type { Sample } from '../sample.js';
import type { MonitorView } from '../sources/monitors.js';
import type { SourceSet } from '../sources/source-set.js';
import type { Timekeeper } from '../timekeeper.js';
import { CarriedTime, isSameCount, type CarriedMemory } from './carried-time.js';
import {
  JumpMonitor,
  type Approval,
  type Jump,
  type OscillatorEvidence,
  type Support,
  type WaitEnd,
} from './jump-monitor.js';
import { OutageMonitor, type ReferenceAnswer } from './outage-monitor.js';
import { PeerWaits } from './peer-waits.js';
import { Resumption } from './resumption.js';

export interface ContinuityMemory extends CarriedMemory {
  readonly isInOutage: boolean;
  readonly jump: Jump | null;
}

/** What the code that handles samples may do. It can begin a wait and report what the reference says, but never allow a step. */
export type SampleContinuity = Pick<
  Continuity,
  | 'jump'
  | 'isSteady'
  | 'onAnswer'
  | 'onAccepted'
  | 'beginWait'
  | 'joinWait'
  | 'onJumpedTime'
  | 'onMoved'
  | 'awaitRound'
>;

export class Continuity {
  readonly #time: Timekeeper;
  readonly #sources: SourceSet;
  readonly #leap: LeapTracker;
  readonly #carried: CarriedTime;
  readonly #outages: OutageMonitor;
  readonly #jumps: JumpMonitor;
  readonly #resumption: Resumption;
  readonly #peers = new PeerWaits();
  /**
   * How the present wait began. `contradicted`: most addresses contradicted the serving clock, and no disruption is on record. `joined`: this
   * clock has no proof of its own, and waits for as long as another voter does. `acquired`: the clock did not serve then, or has restarted.
   */
  #waitBegan: 'contradicted' | 'joined' | 'acquired' = 'acquired';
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
    this.#jumps = new JumpMonitor(this.#carried, this.#peers, profile, jump ?? null, now.mono);
    this.#resumption = new Resumption(time, this.#carried, leap, profile);
    time.waitsAfterJump = this.jump !== null;
  }

  /** The jump that the clock waits after; null if there is none. */
  get jump(): Jump | null {
    return this.#jumps.jump;
  }

  get #hasProvedJump(): boolean {
    return this.jump !== null && this.#waitBegan !== 'joined';
  }

  /** Whether the peers rule out a fault of this oscillator, also since the bound that is served was last agreed. */
  get isSteady(): boolean {
    const isTrusted = !this.#time.isServing || this.#carried.trustedBound(this.#leap.table) !== null;
    return this.#jumps.isOscillatorSteady && isTrusted;
  }

  /** The bound that this clock states to its peers. After a jump that is the earlier one, which also holds back a peer that has rebooted. */
  get claim(): Bound | null {
    const { isServing, tracker } = this.#time;
    const statesEarlier = this.#hasProvedJump || (this.jump !== null && !isServing);
    return statesEarlier ? this.#carried.trustedBound(this.#leap.table) : tracker.servedBound;
  }

  /** The state as the peers are told it. */
  stated(clock: PeerClockState): PeerClockState {
    return this.#hasProvedJump ? asWaiting(clock) : clock;
  }

  setPeers(peers: PeersConfig): void {
    this.#peers.setPeers(peers);
  }

  /** @returns the exchange as a round is to take it: clocks that serve a hull confirm each other by their earlier bounds */
  onPeerAnswer(peer: string, exchange: PeerExchange): PeerExchange {
    const { isServing, now } = this.#time;
    this.#peers.onAnswer(peer, exchange, now.mono);
    const isCompany = isServing && this.jump !== null && waitsAfterJump(exchange);
    return isCompany && exchange.state === 'acquiring' ? { ...exchange, state: 'holdover' } : exchange;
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

  /** @returns whether this round has found the oscillator steady */
  onRound(views: RoundViews): boolean {
    const { isServing, tracker, now } = this.#time;
    this.#hasPeers = views.voters.length > 0;
    const finding = this.#jumps.onRound(views, isServing ? null : tracker.bound, this.#leap.table, now.mono);
    this.#resumption.onRound(views);
    return finding === 'steady';
  }

  /** The oscillator may have stopped, moved or been replaced, so a difference from the earlier time says nothing about the reference. */
  oscillatorDoubted(evidence: OscillatorEvidence): void {
    this.#jumps.oscillatorDoubted(evidence, this.#time.now.mono);
  }

  epochEnded(): void {
    this.#carried.epochEnded();
    this.#jumps.epochEnded();
  }

  // ── the wait after a jump ──────────────────────────────────────────────────────────────────────────────────────

  /** Most addresses contradict the serving clock, and say this. */
  beginWait(says: Bound): void {
    this.#beginWait(this.#jumpTo(says), 'contradicted', 'and the peers show that no oscillator has');
  }

  /**
   * Waits with a voter that has proved a jump at about the time when this clock's samples moved.
   * @returns whether there is such a voter
   */
  joinWait(says: Bound, movedMono: bigint): boolean {
    const voter = this.#peers.waitingSince(movedMono - this.#time.limits.staleAfterNs);
    if (voter !== null) this.#beginWait(this.#jumpTo(says), 'joined', `as ${voter} has found too`);
    return voter !== null;
  }

  #jumpTo(says: Bound): Jump {
    const { instant, now } = this.#time;
    return { byNs: middleOf(claimAt(says, now.mono)) - (instant - now.mono), says };
  }

  #beginWait(jump: Jump, began: 'contradicted' | 'joined' | 'acquired', evidence: string): void {
    const { isServing, now, out } = this.#time;
    const size = jump.byNs === 0n ? '' : ` by ${jump.byNs.toString()} ns`;
    const detail = `the reference has jumped${size}, ${evidence}`;
    if (isServing) this.#time.revise('referenceJumped', detail);
    this.#jumps.begin(jump, now.mono);
    this.#waitBegan = began;
    this.#time.waitsAfterJump = true;
    out.anomaly('referenceJumped', null, detail);
    out.requestPersist();
  }

  /** Later samples have narrowed the new bound. */
  onJumpedTime(says: Bound): void {
    this.#jumps.narrow(says);
  }

  /** Most addresses contradict the new bound, and say this. @returns whether that has ended the wait */
  onMoved(says: Bound): boolean {
    const isBack = this.#jumps.onMoved(says, this.#leap.table) && this.#hasProvedJump;
    const earlier = this.#carried.trustedBound(this.#leap.table);
    if (this.#waitBegan === 'joined' && earlier !== null && boundsExclude(earlier, says))
      this.#waitBegan = this.#time.isServing ? 'contradicted' : 'acquired';
    if (isBack) this.#endWait('returned', 'the reference has stepped back to the earlier time');
    this.#time.out.requestPersist();
    return isBack;
  }

  /** The clock may follow the reference, whatever time it served before. */
  acceptReference(approval: Approval, why: string): void {
    if (this.jump === null) this.#jumps.end(approval);
    else this.#endWait(approval, why);
  }

  /** A clock that has changed its claim does not begin to serve before the peers have seen it. */
  awaitRound(): void {
    this.#time.inDoubt = this.#hasPeers;
  }

  /** Ends the wait if others have shown the reference to be right. Called after every input. */
  checkWait(): void {
    const { jump } = this;
    if (jump === null) return;
    const support = this.#jumps.supportFor(jump, this.#monitors(), this.#time.now.mono);
    const isJoined = this.#waitBegan === 'joined';
    if (isJoined && !this.#peers.isAnyWaiting) this.#leaveWait('no other voter waits any more');
    else if (support !== null) this.#follow(support);
    else if (isJoined && !this.#time.isServing && this.#jumps.isBacked)
      this.#leaveWait('the synchronised voters form a majority with this clock');
  }

  /** The reference may have stepped back since this clock's last sample. */
  #leaveWait(why: string): void {
    this.#endWait('left', why);
    if (this.#time.isServing) this.#time.tracker.adoptHull();
    else this.#time.step({ kind: 'reacquire' }, why);
  }

  #follow({ approval, why, blamesEarlierTime, needsNewSamples }: Support): void {
    const { isServing, tracker } = this.#time;
    const isFault = blamesEarlierTime && this.#waitBegan === 'contradicted';
    this.#endWait(approval, why);
    if (isFault) {
      // The reference has not jumped, so the oscillator has left the rate that was learnt.
      this.#time.forgetDrift();
      this.#time.disrupt('emptyIntersection', `${why}, which contradicts the earlier time`);
    } else if (isServing) tracker.adoptHull();
    else if (needsNewSamples) this.#time.step({ kind: 'reacquire' }, why);
  }

  #endWait(how: WaitEnd, why: string): void {
    this.#jumps.end(how);
    this.#time.waitsAfterJump = false;
    if (!this.#time.isServing) this.awaitRound();
    this.#time.out.anomaly('jumpResolved', null, why);
    this.#time.out.requestPersist();
  }

  #monitors(): readonly MonitorView[] {
    return this.#sources
      .recentlyActive(this.#time.now.mono)
      .flatMap(({ monitor }) => (monitor?.authenticated === true ? [monitor] : []));
  }

  // ── disputes ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** Whether the clock is disputed, and nothing else keeps it from serving. */
  get #isOnlyDisputed(): boolean {
    const { disputed, state, rateHeld } = this.#time.machine;
    return disputed && state === 'disrupted' && !rateHeld && this.jump === null;
  }

  /** Whether the clock is disputed, and its monitors may yet end the dispute. */
  get mayEndDispute(): boolean {
    return this.#isOnlyDisputed && this.#jumps.mayEndDispute(this.#monitors(), this.#time.now.mono);
  }

  /** Whether only the dispute of other clocks keeps this one from serving. */
  get isHeldByDispute(): boolean {
    return this.#time.machine.state === 'acquiring' && this.#jumps.isHeldByDispute;
  }

  released(): void {
    this.#jumps.released();
  }

  #checkDispute(): void {
    if (!this.#isOnlyDisputed) return;
    const { tracker, limits, inDoubt, disruptedMono, now } = this.#time;
    const { bound, known } = tracker;
    if (inDoubt || bound === null || known === null || !this.#hasEnoughSamples) return;
    if (now.mono - known.lastSampleMono > limits.staleAfterNs) return;
    const asked = this.#monitors().filter(({ says }) => says.mono > disruptedMono);
    const end = this.#jumps.endDispute(bound, asked, now.mono);
    if (end === null) return;
    if (end.keptBound !== null) tracker.rebuildFrom(end.keptBound);
    this.#time.step({ kind: 'disputeEnded', isWitness: end.keptBound !== null }, end.why);
  }

  // ── serving ────────────────────────────────────────────────────────────────────────────────────────────────────

  /** Decides after every input whether time may be served, and remembers what is served. */
  assess(isAgreed: boolean, isQuestioned: boolean): void {
    this.#checkLoneService();
    if (!isQuestioned) {
      this.#checkDispute();
      this.#checkJump();
    }
    this.#time.assess(isQuestioned || this.#jumps.forbidsServing);
    const { isServing, inDoubt, tracker, limits, now, out } = this.#time;
    const { standardPpb = null, lastSampleMono = now.mono } = tracker.known ?? {};
    if (isServing && tracker.bound !== null)
      this.#carried.onServed(tracker.bound, isAgreed && !inDoubt, standardPpb);
    this.#jumps.onAssessed(isServing, isAgreed, now.mono);
    if (isServing) this.#resumption.onServed();
    const lacksReference = standardPpb !== null || now.mono - lastSampleMono > limits.staleAfterNs;
    if (this.#outages.check(now.mono, isServing && lacksReference)) out.requestPersist();
  }

  memory(): { readonly continuity?: ContinuityMemory } {
    const carried = this.#carried.memory(this.#time.now);
    if (carried === null) return {};
    // A stored wait counts as proved. The next run joins the others again if they still wait.
    const jump = this.#hasProvedJump ? this.jump : null;
    return { continuity: { ...carried, isInOutage: this.#outages.isInOutage, jump } };
  }

  /** A clock may have begun to serve before it could hear of a wait, for example in a partition. What it has served is then in doubt. */
  #checkLoneService(): void {
    const { isServing, tracker, limits } = this.#time;
    if (!isServing || this.jump !== null || tracker.samples < limits.samplesNeeded) return;
    const voter = this.#jumps.heldBackBy;
    if (voter !== null)
      this.#time.disrupt(
        'outvoted',
        `${voter} waits after a jump of the reference, and no majority has agreed with this clock`,
      );
    // Nothing says that the reference has jumped, so nothing is put in doubt.
    else if (this.#jumps.isHeldByDispute)
      this.#time.step({ kind: 'reacquire' }, 'most voters are disputed, and none has agreed with this clock');
  }

  get #hasEnoughSamples(): boolean {
    const { tracker, limits } = this.#time;
    return tracker.samples >= limits.samplesNeeded && tracker.addresses >= limits.addressesNeeded;
  }

  #checkJump(): void {
    const { machine, tracker, now } = this.#time;
    if (machine.state !== 'acquiring' || tracker.bound === null) return;
    const samples = {
      bound: tracker.bound,
      areEnough: this.#hasEnoughSamples,
      areFromMostAddresses: 2 * tracker.addresses > this.#sources.answeringReferences(now.wallNs).length,
    };
    const wait = this.#jumps.check(samples, this.#monitors(), this.#leap.table, now.mono);
    if (wait === null) return;
    if (wait.voter !== null) this.#beginWait(wait.jump, 'joined', `as ${wait.voter} has found`);
    else this.#beginWait(wait.jump, 'acquired', "and nothing shows that this host's oscillator has");
  }
}
