/**
 * The logic of a node's clock. From the answers of time sources and peers, it works out the time, the error
 * bound of that time, and whether the node may serve it. docs/internals/clock.md explains the method and the
 * terms.
 *
 * The class is deterministic and has no sockets or timers: it takes inputs and returns effects. The clock's
 * thread (../worker.ts) feeds it real network exchanges, and tests and the simulator feed it simulated ones.
 *
 * This file connects the following parts, and itself handles leap seconds and operators' releases:
 * - ./sources/poller.ts decides which source to poll next.
 * - ./sources/response-handler.ts evaluates the responses.
 * - ./peers.ts compares the clock with the clocks of the other nodes.
 * - ./continuity/ compares the reference with the time that was served before, to detect a jump.
 * - ./timekeeper.ts decides whether time is served.
 *
 * Invariant: a restriction takes effect in the same call of `handle` that finds the reason for it. For
 * example, if a round shows that the peers outvote this clock, `published` already shows a stopped clock when
 * that call returns.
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

/**
 * How often the clock's memory is written to disk while time is served. The memory holds the high-water mark,
 * which leads the served time by only `LEASE_NS` (./high-water.ts), so it is written twice in that time.
 */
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
  /**
   * How long a node that restarted now would have to wait for the references' polling budgets before it could
   * serve time, in nanoseconds. Null if no reference can be polled.
   */
  readonly delayOfRestartNs: bigint | null;
  /** Sum of the absolute slews and steps of the served time within the last 24 hours, nanoseconds. */
  readonly correctionsNs: bigint;
  /**
   * When the present holdover began. In any other state, this is the instant of this status. If the clock's
   * thread stalls afterwards, readers see a holdover that the thread never entered, and can then tell its age
   * too.
   */
  readonly holdoverSinceMono: MonoNs;
  /** Monotonic instant up to which time is served if no further sample of a reference comes; null while no time is served. */
  readonly servesUntilMono: MonoNs | null;
  /** Null if the node has no frequency standard. */
  readonly standard: StandardStatus | null;
  /** Names of the authenticated monitors that keep contradicting the reference. */
  readonly contradictingMonitors: readonly string[];
  /**
   * The size of the jump (reference − earlier time) while the clock waits because its reference has jumped. 0
   * if the size is unknown, and null if the clock does not wait.
   */
  readonly referenceJumpNs: bigint | null;
  /**
   * What keeps the clock from serving time, in the cases where neither an operator's release nor missing
   * samples explain it. Null otherwise.
   */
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
  /**
   * True if the stored memory does not say which of the operators' releases the earlier runs of this node
   * have carried out.
   */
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
    // The reference has just contradicted this clock. The cause may be that our own oscillator has jumped
    // since the last round, so ask the peers at once: they would then stop this clock.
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

  /** Whether the clock still waits for chronyd on the host, and so needs further `hostView` inputs. */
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

  /**
   * Tells all parts that a new epoch has begun. Earlier measurements of peers and sources cannot be compared
   * with later ones.
   */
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

  /** The state from which any thread computes readings (./reading.ts). */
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
    // A peer takes `synchronised` to mean that this clock has found nothing wrong with the reference. So
    // state `holdover` while the latest samples do not all fit the served time.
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
    // The frequency standard extends the service only while the reference is silent, and a reference that has
    // jumped is not silent.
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

  /**
   * What the clock must remember across a restart, for the caller to write to disk.
   * @param stopping true if no more time will be served after this call
   */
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

  /**
   * This clock as it is compared with its peers. A clock that cannot decide between two bounds, as after a
   * jump of the reference, serves their *hull*: the smallest interval that contains both. Such a clock is
   * wrong only if its peers contradict the whole hull, so the comparison uses the served bound.
   */
  #ownView(at: MonoNs): NodeView {
    const { isServing, tracker, machine } = this.#time;
    const claim = isServing ? tracker.servedBound : this.#claim;
    return ownView(toPeerClockState(machine, claim, this.#rhoColdPpb), claim, at);
  }

  /**
   * Acts on the outcome of a round of comparisons with the peers. ./peer-verdict.ts defines the verdicts. If this
   * clock is outvoted or disputed:
   * - A clock that serves time stops at once.
   * - A clock that does not serve yet is only kept from serving. But if the round also puts its oscillator in
   *   doubt, its samples are inconsistent too, and it begins a new epoch.
   * - A clock without any time, such as a witness's, has nothing to stop. It still begins a new epoch
   *   (`moved`) if it is outvoted because its oscillator moved. Otherwise its peers would find the same
   *   movement in every round, and some of them could not rule out that their own oscillator had moved.
   *
   * A clock that has enough samples, and that only a doubt about its oscillator keeps from serving, also
   * begins a new epoch. Otherwise every later comparison would refer to the old difference.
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
   * Applies a new leap table. The table converts the UTC of each sample to TAI, so a wrong table gives wrong
   * samples. If the old table was wrong for the last sample, all samples are dropped before the doubt about
   * that leap second is settled. That does not count as a disruption, because no assumption about the clock
   * was broken. If the last sample was read before the leap second, it was converted correctly, and the
   * samples stay valid.
   */
  #onLeapKnowledge(knowledge: LeapKnowledge): void {
    const { now, instant, tracker, out } = this.#time;
    const since = now.mono - (tracker.known?.lastSampleMono ?? now.mono);
    // `read` is when the last sample was read, plus a margin that makes an instant close to the leap second
    // count as after it. The margin is needed because a table that lacks an inserted second gives a TAI one
    // second early, and because servers differ in how they report that second.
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

  /**
   * Carries out the releases that were on the node's disk at its start. A release is an operator's order that
   * lifts a block of the clock, such as a quarantine. If the clock does not know which releases it has
   * carried out, it treats all of them as done, so that an old release cannot lift a new block.
   */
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

  /**
   * Lifts the *latches*, which are the stops that last until an operator releases the clock, such as a
   * quarantine.
   */
  #releaseLatches(): void {
    const { waitsForOperator, waitsAfterJump, inDoubt } = this.#time;
    this.#responses.released();
    this.#continuity.released();
    this.#sources.forgetDenials();
    // After a jump of the reference, keep the samples: they are sound, and collecting them again would use up
    // the polling budget.
    this.#time.step({ kind: 'released', inDoubt: inDoubt && !waitsAfterJump }, 'released by an operator');
    // Ask the excluded addresses again. The operator may have found that the majority which outvoted them was
    // the wrong side.
    if (waitsForOperator) this.#sources.readmitAll();
    // Accept the reference's new time only if the clock was already waiting after the jump. A release
    // approves only a jump that the operator could see.
    if (waitsAfterJump) this.#continuity.acceptReference('release', 'released by an operator');
    if (this.#responses.references.isQuestioned && !this.#time.isServing)
      this.#time.step({ kind: 'reacquire' }, 'released by an operator');
  }
}
