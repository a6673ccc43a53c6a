/**
 * The pure core of the clock: it turns inputs into effects, deterministically and without sockets. The worker feeds it real exchanges;
 * tests and the simulator feed it simulated ones.
 *
 * ./sources/poller.ts decides which source to poll next, ./sources/response-handler.ts evaluates responses, ./peers.ts compares the clock
 * with those of the other nodes, ./continuity/ compares the reference with the time that was served before, and ./timekeeper.ts decides
 * whether time is served. This file connects them, and adds leap seconds and operators' releases.
 *
 * Invariant: a restriction is published by the same call that found the reason for it.
 */

import { taiMinusUtcAt, type LeapTable } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type MonoNs } from '#base/time/types.js';
import { ResponseHandler } from './sources/response-handler.js';
import { Continuity } from './continuity/continuity.js';
import type { OscillatorEvidence } from './continuity/jump-monitor.js';
import type { Bound } from './bound.js';
import { LEASE_NS } from './high-water.js';
import type { HostView } from './host-clock/host-sync.js';
import type { ClockEffect, ClockInput, ClockReleaseOrder, DisciplineConfig, InputTime } from './inputs.js';
import { LeapTracker, type PossibleLeap } from './leap/leap-tracker.js';
import { mergeEarlierEntries, type LeapKnowledge } from './leap/leap-policy.js';
import type { MachineLimits } from './machine.js';
import type { ClockMemory } from './memory.js';
import { ownStamp, toPeerClockState, ownView, type PeerClockState } from './own-view.js';
import type { PeerStamp } from './packets/peer-packet.js';
import type { NodeView } from './peer-relation.js';
import { PeerMonitor, type PeerStatus, type RoundOutcome } from './peers.js';
import { tuning } from './profile.js';
import { SourcePoller } from './sources/poller.js';
import type { PublishedClockState } from './reading.js';
import type { SourceStatus } from './sources/source.js';
import { SourceSet } from './sources/source-set.js';
import { FrequencyStandard, type StandardStatus } from './standard/standard.js';
import { Timekeeper } from './timekeeper.js';
import type { Tracker } from './tracker.js';

/** While time is served the memory is written at least this often: twice per lease of the high-water mark. */
const PERSIST_EVERY_NS = LEASE_NS / 2n;

export interface DisciplineStatus {
  readonly sources: readonly SourceStatus[];
  readonly peers: readonly PeerStatus[];
  /** The next possible leap second and the decision about it. */
  readonly leap: PossibleLeap;
  /** Fitted rate of TAI against the oscillator and its standard error, ppb; null while none is known. */
  readonly rate: Tracker['rate'];
  /**
   * Nanoseconds until the clock serves time if every request is answered, given the references' polling intervals and budgets. 0 while time
   * is served; null if an operator must act or no reference can be polled.
   */
  readonly toSynchronisationNs: bigint | null;
  /** Nanoseconds by which the polling budgets would delay service after a restart now; null if no reference can be polled. */
  readonly delayOfRestartNs: bigint | null;
  /** Sum of the absolute slews and steps of the served time within the last 24 hours, nanoseconds. */
  readonly correctionsNs: bigint;
  /**
   * When the present holdover began. In any other state it is the instant of this status, so that a holdover which only a reader sees,
   * because the worker has stalled, has an age too.
   */
  readonly holdoverSinceMono: MonoNs;
  /** Monotonic instant up to which time is served if no further sample of a reference comes; null while no time is served. */
  readonly servesUntilMono: MonoNs | null;
  /** Null if the node has no frequency standard. */
  readonly standard: StandardStatus | null;
  /** Names of the authenticated monitors that keep contradicting the reference. */
  readonly contradictingMonitors: readonly string[];
  /** Reference − earlier time, while the clock waits because its reference has jumped; otherwise null. 0 if the size is unknown. */
  readonly referenceJumpNs: bigint | null;
  /** Why the clock serves no time although it needs no release and may have samples; null if there is no such reason. */
  readonly waitsFor: 'chronyd' | 'narrowerBound' | 'disputedPeers' | null;
}

export class Discipline {
  readonly #rhoColdPpb: bigint;
  readonly #time: Timekeeper;
  readonly #sources: SourceSet;
  readonly #leap: LeapTracker;
  readonly #continuity: Continuity;
  readonly #standard: FrequencyStandard | null;
  readonly #responses: ResponseHandler;
  readonly #poller: SourcePoller;
  readonly #peers: PeerMonitor | null;
  #peerRounds = 0;
  /** True if the memory does not say which releases earlier runs have carried out. */
  readonly #forgotReleases: boolean;
  /** Number of the last release that was carried out, or is assumed to have been; null if there is none. */
  #released: number | null;
  #persistedMono: bigint;

  constructor(config: DisciplineConfig, memory: ClockMemory, now: InputTime) {
    const { profile } = config;
    this.#rhoColdPpb = profile.rhoColdPpb;
    this.#time = new Timekeeper(config, memory, now, () => this.#epochEnded());
    this.#sources = new SourceSet(config.sources, memory.sources, config.seed, now.mono, now.wallNs);
    const leap = mergeEarlierEntries(config.leap, memory.leapEntries);
    this.#leap = new LeapTracker(leap, memory.leapDoubt, taiNs(memory.highWaterTai));
    this.#continuity = new Continuity(this.#time, this.#sources, this.#leap, profile, memory.continuity);
    const standard = config.sources.find(({ role }) => role === 'standard');
    this.#standard =
      standard?.ratePpb === undefined
        ? null
        : new FrequencyStandard(
            { ...standard, ratePpb: standard.ratePpb },
            this.#time,
            this.#leap,
            profile,
            memory.standard,
            (detail) => this.#onOscillatorChanged('movedAgainstStandard', detail),
          );
    this.#responses = new ResponseHandler({
      time: this.#time,
      sources: this.#sources,
      leap: this.#leap,
      continuity: this.#continuity,
      standard: this.#standard,
      profile,
      driftPpb: memory.driftPpb,
    });
    const { references } = this.#responses;
    this.#poller = new SourcePoller(this.#time, this.#sources, profile, references, this.#continuity);
    this.#peers = config.peers === undefined ? null : new PeerMonitor(config.peers, now.mono);
    if (config.peers !== undefined) this.#continuity.setPeers(config.peers);
    this.#forgotReleases = memory.released === null;
    this.#released = memory.released;
    this.#persistedMono = now.mono;
  }

  get limits(): MachineLimits {
    return this.#time.limits;
  }

  /** Processes one input and returns its effects. Inputs must not go back in time. */
  handle(input: ClockInput): readonly ClockEffect[] {
    this.#time.advance(input);
    const { references } = this.#responses;
    const wasQuestioned = references.isQuestioned;
    this.#dispatch(input);
    // The oscillator may have jumped since the last round, and the peers would then stop this clock.
    if (references.isQuestioned && !wasQuestioned) this.#peers?.requestRounds(1);
    this.#compareWithPeers();
    this.#continuity.checkWait();
    references.update();
    this.#standard?.update();
    this.#poller.checkAddresses();
    this.#continuity.assess(this.#peers?.verdict === 'agree', references.isQuestioned);
    this.#recordLeapFindings();
    this.#poller.pollDueSources();
    this.#persistIfDue();
    return this.#time.out.take();
  }

  #dispatch(input: ClockInput): void {
    const { out, now } = this.#time;
    switch (input.kind) {
      case 'tick':
        return;
      case 'addresses':
        this.#poller.onAddresses(input.source, input.addresses);
        return;
      case 'trouble':
        this.#poller.onSourceFault(input.source, input.code, input.detail);
        return;
      case 'hostReport':
        this.#responses.onHostReport(input.source, input.address, input.report);
        return;
      case 'hostView':
        this.#onHostView(input.view);
        return;
      case 'answer':
        this.#poller.onRequestEnded(input.source, input.address);
        this.#responses.onResponse(input.source, input.address, input.exchange);
        return;
      case 'noAnswer':
        this.#poller.onRequestEnded(input.source, input.address);
        this.#responses.onTimeout(input.source, input.address);
        return;
      case 'notSent':
        this.#responses.onNotSent(input.source, input.address);
        return;
      case 'peerAnswer': {
        const exchange = this.#continuity.onPeerAnswer(input.peer, input.exchange);
        this.#peers?.onResponse(input.peer, input.round, exchange, now.mono);
        return;
      }
      case 'peerSocketFailed':
        out.anomaly('peerSocketFailed', null, input.detail);
        return;
      case 'peers':
        this.#peers?.setPeers(input.peers, now.mono);
        this.#continuity.setPeers(input.peers);
        return;
      case 'peerRounds':
        this.#peers?.requestRounds(input.rounds);
        return;
      case 'machineDisrupted':
        // The virtual machine may have moved to another host with another oscillator.
        this.#onOscillatorChanged('machineDisrupted', input.detail);
        return;
      case 'paused':
        this.#continuity.paused(input.forNs);
        out.anomaly('processPaused', null, `the node stood still for ${input.forNs.toString()} ns`);
        return;
      case 'suspended':
        this.#continuity.oscillatorDoubted('suspended');
        this.#time.disrupt('suspended', `the host slept for ${input.forNs.toString()} ns`);
        return;
      case 'wallStepped': {
        const detail = `the host's wall clock was stepped by ${input.byNs.toString()} ns`;
        out.anomaly('wallClockStepped', null, detail);
        return;
      }
      case 'limits':
        this.#time.setLimits(input.limits);
        return;
      case 'leapKnowledge':
        this.#onLeapKnowledge(input.leap);
        return;
      case 'release':
        this.#onRelease(input);
        return;
      case 'releasesOnRecord':
        this.#onReleasesOnRecord(input.releases);
        return;
    }
  }

  #onOscillatorChanged(evidence: OscillatorEvidence, detail: string): void {
    this.#time.forgetDrift();
    this.#responses.oscillatorChanged();
    this.#continuity.oscillatorDoubted(evidence);
    this.#time.disrupt(evidence === 'machineDisrupted' ? evidence : 'emptyIntersection', detail);
  }

  /** Whether the clock needs further `hostView` inputs. */
  get awaitsChronyd(): boolean {
    return this.#time.firstStart.isWaiting;
  }

  #onHostView(view: HostView | null): void {
    const { firstStart, now, tracker, isServing, out } = this.#time;
    if (!firstStart.isWaiting) return;
    firstStart.onView(view, now.mono);
    if (!this.awaitsChronyd) out.requestPersist();
    if (view === null || !firstStart.isRateUnbounded || tracker.bound === null) return;
    const detail = `chronyd corrects the oscillator by ${view.tracking.frequencyPpm.toFixed(1)} ppm, and has not settled yet`;
    this.#continuity.oscillatorDoubted('chronydUnsettled');
    if (isServing) this.#time.disrupt('oscillatorDoubted', detail);
    else this.#time.step({ kind: 'moved' }, detail);
  }

  /** Measurements of peers and sources from before a new epoch cannot be compared with later ones. */
  #epochEnded(): void {
    this.#peers?.reset();
    this.#responses.references.epochEnded();
    this.#standard?.epochEnded();
    this.#continuity.epochEnded();
  }

  #persistIfDue(): void {
    const { out, now, isServing } = this.#time;
    if (isServing && now.mono - this.#persistedMono >= PERSIST_EVERY_NS) out.requestPersist();
    if (out.mustPersist) this.#persistedMono = now.mono;
  }

  // ── published state ────────────────────────────────────────────────────────────────────────────────────────────

  /** Earliest monotonic instant at which a source or the peers are due. */
  nextPollMono(): bigint {
    let next = this.#sources.nextPollMono();
    const peers = this.#peers?.nextMono();
    if (peers !== undefined && (next === null || peers < next)) next = peers;
    return next ?? this.#time.now.mono + NS_PER_S;
  }

  published(): PublishedClockState {
    const { machine, accepted, tracker, instant, limits } = this.#time;
    return {
      state: machine.state,
      epoch: machine.epoch,
      samples: accepted,
      known: tracker.known,
      limits,
      leap: this.#leap.stateAt(instant),
      unmonitored: this.#responses.isUnmonitored,
      anomaly: this.#responses.anomaly,
      peers: this.#peers?.verdict ?? 'unknown',
      peerRounds: this.#peerRounds,
      ...(this.#responses.references.isQuestioned && { isQuestioned: true }),
    };
  }

  /** The bound that this clock states to its peers. */
  get #claim(): Bound | null {
    return this.#continuity.claim ?? this.#standard?.claim ?? null;
  }

  /** This clock's time stamp at `mono`, for a peer. */
  stampAt(mono: MonoNs): PeerStamp {
    return ownStamp(this.#claim, mono);
  }

  /** Notes that a peer has queried this clock. @returns whether to tick the clock now, to query the peers in return */
  askedBy(peer: string, mono: MonoNs): boolean {
    return this.#peers?.askedBy(peer, mono) ?? false;
  }

  /** State and assumptions of this clock, which are sent to peers with the time stamps. */
  ownClockState(): PeerClockState {
    const clock = toPeerClockState(this.#time.machine, this.#claim, this.#rhoColdPpb);
    // A peer takes `synchronised` to mean that this clock has found nothing wrong with the reference.
    const isReserved = clock.state === 'synchronised' && this.#responses.references.hasReservations;
    return this.#continuity.stated(isReserved ? { ...clock, state: 'holdover' } : clock);
  }

  sourceStatus(): readonly SourceStatus[] {
    return this.#sources.status();
  }

  status(): DisciplineStatus {
    return {
      sources: this.sourceStatus(),
      peers: this.#peers?.status() ?? [],
      leap: this.#leap.nextMidnight(this.#time.instant),
      rate: this.rate,
      toSynchronisationNs: this.#poller.timeToSynchronisation(),
      delayOfRestartNs: this.#poller.delayOfRestart(),
      correctionsNs: this.#time.corrections(),
      holdoverSinceMono: this.#time.holdoverSinceMono,
      servesUntilMono: this.#servesUntil(),
      standard: this.#standard?.status() ?? null,
      contradictingMonitors: this.#responses.contradictingMonitors,
      referenceJumpNs: this.#continuity.jump?.byNs ?? null,
      waitsFor: this.#waitsFor(),
    };
  }

  #servesUntil(): MonoNs | null {
    const byOscillator = this.#time.servesUntil();
    // A reference that has jumped is not silent, so the standard does not take over.
    if (byOscillator === null || this.#time.waitsAfterJump) return byOscillator;
    return this.#standard?.servesUntil(byOscillator) ?? byOscillator;
  }

  #waitsFor(): DisciplineStatus['waitsFor'] {
    const { firstStart, machine, tracker, limits } = this.#time;
    if (firstStart.isRateUnbounded) return 'chronyd';
    if (this.#continuity.isHeldByDispute) return 'disputedPeers';
    const hasSamples = machine.state === 'acquiring' && tracker.samples >= limits.samplesNeeded;
    return hasSamples && !this.#time.canServeFor(0n) ? 'narrowerBound' : null;
  }

  get rate(): Tracker['rate'] {
    return this.#time.tracker.rate;
  }

  /** The leap table currently used to convert between TAI and UTC. */
  get table(): LeapTable {
    return this.#leap.table;
  }

  /** @param stopping true if no more time will be served after this call */
  memory(stopping = false): ClockMemory {
    return {
      ...this.#time.memory(stopping),
      ...this.#continuity.memory(),
      ...this.#standard?.memory(),
      released: this.#released,
      leapDoubt: this.#leap.doubtAt(this.#time.instant),
      leapEntries: this.#leap.entries,
      sources: this.#sources.memory(),
    };
  }

  // ── peers ──────────────────────────────────────────────────────────────────────────────────────────────────────

  #compareWithPeers(): void {
    const peers = this.#peers;
    if (peers === null) return;
    const { now, out } = this.#time;
    const outcome = peers.finishRoundIfOver(now.mono, (at) => this.#ownView(at));
    if (outcome !== null) {
      this.#time.inDoubt = outcome.inDoubt;
      if (outcome.verdict === 'agree') this.#peerRounds++;
      for (const { code, peer, detail } of outcome.notes) out.anomaly(code, peer, detail);
      const isSteady = this.#continuity.onRound(outcome.views);
      this.#standard?.onRound(outcome.views);
      this.#onRound(outcome);
      this.#responses.references.onRound(isSteady);
      if (outcome.wanted) out.push({ kind: 'peerRound' });
    }
    for (const change of peers.takeQuietChanges()) out.push({ kind: 'peerQuiet', ...change });
    const due = peers.beginRoundIfDue(now.mono);
    if (due !== null) out.push({ kind: 'askPeers', round: due.number, peers: due.peers });
  }

  /** A clock that serves a hull is wrong only if its peers contradict the whole hull. */
  #ownView(at: MonoNs): NodeView {
    const { isServing, tracker, machine } = this.#time;
    const claim = isServing ? tracker.servedBound : this.#claim;
    return ownView(toPeerClockState(machine, claim, this.#rhoColdPpb), claim, at);
  }

  /**
   * Acts on the outcome of a peer round. A serving clock that is outvoted or disputed stops at once. A clock that does not serve yet is
   * only kept from serving, unless its oscillator is in doubt: then its samples are inconsistent too, and it begins a new epoch.
   *
   * A clock without any time, such as a witness's, has nothing to stop but still begins a new epoch (`moved`). Otherwise its peers would
   * keep finding that its oscillator moved, and some could not rule out their own. The same applies to a clock that only such a finding
   * keeps from serving: every later comparison would refer to the old difference.
   */
  #onRound({ verdict, oscillators, deadlocked, detail }: RoundOutcome): void {
    const { isServing, tracker, limits } = this.#time;
    if (verdict === 'outvoted' || verdict === 'disputed') {
      if (isServing && !oscillators) this.#standard?.onContradicted();
      if (tracker.bound !== null) {
        if (isServing || oscillators) this.#time.disrupt(verdict, detail);
      } else if (verdict === 'outvoted' && oscillators) this.#time.step({ kind: 'moved' }, detail);
      return;
    }
    const isReady = !isServing && tracker.samples >= limits.samplesNeeded;
    if (deadlocked && isServing) this.#time.disrupt('oscillatorDoubted', detail);
    else if (verdict === 'doubted' && oscillators && isReady) this.#time.step({ kind: 'moved' }, detail);
  }

  // ── leap seconds ─────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Applies a new leap table, which converts the UTC of samples to TAI. If the old table was wrong for the last sample, all samples are
   * dropped before the doubt about that leap second is settled. This is not a disruption, because no assumption was broken. A sample read
   * before the leap second was converted correctly and stays valid.
   */
  #onLeapKnowledge(knowledge: LeapKnowledge): void {
    const { now, instant, tracker, out } = this.#time;
    const since = now.mono - (tracker.known?.lastSampleMono ?? now.mono);
    // A table that lacks an inserted second gives a TAI one second early, and servers differ in how they report that second. The margin
    // makes an instant close to that midnight count as after it.
    const read = taiNs(instant - since + tuning.leapGuardNs + NS_PER_S);
    const before = taiMinusUtcAt(read, this.#leap.table);
    this.#leap.learn(knowledge);
    out.requestPersist();
    const after = taiMinusUtcAt(read, this.#leap.table);
    if (before === after || tracker.bound === null) return;
    this.#time.step({ kind: 'leapLearnt' }, `TAI − UTC is ${after} s, and time was read with ${before} s`);
    this.#continuity.acceptReference('leapSecond', 'a leap second explains the jump');
  }

  #recordLeapFindings(): void {
    // While no time is served there is no instant to record.
    const { isServing, instant, machine, out } = this.#time;
    if (!isServing) return;
    for (const finding of this.#leap.collectFindings(instant, machine.epoch)) {
      if (finding.kind === 'leap') out.emit({ ...finding, ...this.#time.eventTime() });
      else out.anomaly(finding.code, finding.source, finding.detail);
    }
  }

  // ── releases ─────────────────────────────────────────────────────────────────────────────────────────────────────

  #onReleasesOnRecord(releases: readonly ClockReleaseOrder[]): void {
    if (this.#forgotReleases) {
      this.#released = Math.max(this.#released ?? -1, ...releases.map(({ number }) => number));
      this.#time.out.requestPersist();
      return;
    }
    for (const release of [...releases].sort((a, b) => a.number - b.number)) this.#onRelease(release);
  }

  #onRelease({ what, number }: ClockReleaseOrder): void {
    if (this.#released !== null && number <= this.#released) return;
    this.#released = number;
    this.#time.out.anomaly('released', null, `an operator released: ${what}`);
    switch (what) {
      case 'latch':
        this.#releaseLatches();
        break;
      case 'highWater':
        this.#time.releaseHighWater();
        break;
      case 'leap':
        this.#leap.release();
        break;
    }
    this.#time.out.requestPersist();
  }

  #releaseLatches(): void {
    const { waitsForOperator, waitsAfterJump, inDoubt } = this.#time;
    this.#responses.released();
    this.#continuity.released();
    this.#sources.forgetDenials();
    // After a jump the samples are sound, and collecting them again would use up the polling budget.
    this.#time.step({ kind: 'released', inDoubt: inDoubt && !waitsAfterJump }, 'released by an operator');
    // The majority that outvoted an address may be the one that the operator has found wrong.
    if (waitsForOperator) this.#sources.readmitAll();
    // A release approves only a jump that the operator was shown.
    if (waitsAfterJump) this.#continuity.acceptReference('release', 'released by an operator');
    if (this.#responses.references.isQuestioned && !this.#time.isServing)
      this.#time.step({ kind: 'reacquire' }, 'released by an operator');
  }
}
