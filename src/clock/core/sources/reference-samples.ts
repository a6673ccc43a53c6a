/**
 * Decides what a sample of a reference does to the clock. While the peers show that the oscillator is steady, no single sample stops it:
 *
 * | the sample                                          | the clock                                                                    |
 * | fits the bound and the estimate                     | takes it                                                                     |
 * | fits the bound, but not the estimate                | sets it aside. Two in a row are a change of route: it serves the hull        |
 * | contradicts the bound, or a sample that is aside    | audits nobody, and lets the addresses vote (./inquiry.ts)                    |
 *
 * | most addresses                                      | the clock                                                                    |
 * | confirm the bound without the outvoted samples      | goes on with that bound, and excludes the outvoted addresses                 |
 * | contradict it                                       | waits after a jump (../continuity/jump-monitor.ts), and serves the hull      |
 *
 * Without such peers the oscillator may be at fault, so a contradiction, or two samples that are set aside, disrupt the clock. The addresses
 * then vote while it acquires time again.
 *
 * Invariant: a sample that is set aside, or that says a jumped time, never narrows the bound and never steers the served time.
 */

import { abs } from '#base/time/arithmetic.js';
import { NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { boundFromSample, boundsExclude, intersectSample, scaleUp, type Bound } from '../bound.js';
import type { SampleContinuity } from '../continuity/continuity.js';
import type { LeapTracker } from '../leap/leap-tracker.js';
import type { SmearMonitor } from '../leap/smear-monitor.js';
import { everyPeerHasAskedNs, type ClockProfile, tuning } from '../profile.js';
import type { Sample } from '../sample.js';
import type { FrequencyStandard } from '../standard/standard.js';
import type { Timekeeper } from '../timekeeper.js';
import { ADDRESSES_TO_VOTE, AddressVote } from './address-vote.js';
import { joined, sideOf, type Majority, type Side } from './inquiry.js';
import type { Answer, SampleReports } from './sample-reports.js';
import type { SourceSet } from './source-set.js';

/** A step this near to one second, across the end of a month, may be a leap second that nobody announced. */
const NEAR_SECOND_NS = 100n * NS_PER_MS;

export interface ReferenceParts {
  readonly time: Timekeeper;
  readonly sources: SourceSet;
  readonly leap: LeapTracker;
  readonly continuity: SampleContinuity;
  readonly standard: FrequencyStandard | null;
  readonly smear: SmearMonitor;
  readonly reports: SampleReports;
  readonly profile: ClockProfile;
}

export class ReferenceSamples {
  readonly #parts: ReferenceParts;
  readonly #time: Timekeeper;
  readonly #vote: AddressVote;
  /** The latest samples, if the tracker has not taken them. From two on, the clock serves their hull with its bound. */
  #aside: Side<Answer> | null = null;
  /** Why it serves that hull; null while it serves none. */
  #hull: { readonly cause: 'route' | 'jump'; readonly sinceMono: bigint } | null = null;
  /** The addresses that were outvoted during a wait. They may be the first that are right again, so they are not excluded. */
  #dissenters = new Set<string>();
  /** The addresses whose last sample was set aside. One that is always a little off gets follow-ups only from a full budget. */
  readonly #displaced = new Set<string>();
  /** A contradiction of the serving clock, until the next round among the peers has ended. */
  #awaitsRound: { readonly answer: Answer; readonly said: string } | null = null;

  constructor(parts: ReferenceParts) {
    this.#parts = parts;
    this.#time = parts.time;
    this.#vote = new AddressVote(parts.time, parts.sources, parts.profile);
  }

  /** A sample has contradicted the clock, and the addresses have not decided yet. */
  get isQuestioned(): boolean {
    return this.#vote.isOpen;
  }

  get needsVotes(): boolean {
    return this.#vote.needsAnswers;
  }

  /** The latest samples do not all fit the time that is served. */
  get hasReservations(): boolean {
    return this.#vote.isOpen || this.#aside !== null;
  }

  epochEnded(): void {
    this.#vote.close();
    this.#awaitsRound = null;
    this.#aside = null;
    this.#hull = null;
  }

  onAnswer(answer: Answer): void {
    this.#updateHull();
    const says = this.#parts.continuity.jump?.says ?? null;
    if (this.#hasMissedLeap(answer)) return;
    if (this.#vote.isOpen) this.#onVote(answer);
    else if (says !== null) this.#onAnswerInWait(answer, says);
    else if (this.isOnlyTested(answer)) this.#retest(answer);
    else if (this.#aside !== null && intersectSample(this.#aside.bound, answer.sample) === null) {
      this.#vote.open(this.#time.tracker.bound, this.#aside);
      this.#onVote(answer);
    } else this.#judge(answer);
  }

  /** The oscillator may have jumped since the round before a contradiction. So the next round must find it steady too. */
  onRound(isSteady: boolean): void {
    const contradiction = this.#awaitsRound;
    this.#awaitsRound = null;
    if (contradiction !== null && this.#vote.isOpen && !isSteady)
      this.#disrupt(contradiction.answer, contradiction.said);
  }

  /** Called after every input, before the state of the clock is assessed. */
  update(): void {
    if (this.#awaitsRound === null) this.#vote.closeIfUnanswered();
    this.#decide();
    this.#updateHull();
    this.#vote.askOn();
  }

  #updateHull(): void {
    const aside = this.#aside;
    const hull = this.#hull;
    if (aside === null || hull === null) return;
    const { continuity, profile } = this.#parts;
    const { isServing, tracker, limits, now } = this.#time;
    if (!tracker.servesHull) {
      // Others have ended the wait, and the hull has become the bound.
      this.epochEnded();
      return;
    }
    if (hull.cause === 'jump' && !(isServing && continuity.jump !== null)) {
      this.#acquireFrom(aside.answers);
      return;
    }
    tracker.serveHullWith(aside.bound, now.mono);
    if (hull.cause === 'jump' || this.#vote.isOpen) return;
    // From far away, a small jump of the reference looks like a change of route. A voter that is nearer to the reference can tell.
    if (isServing && continuity.joinWait(aside.bound, hull.sinceMono)) this.#serveHull('jump', aside);
    else if (!isServing || now.mono - hull.sinceMono >= everyPeerHasAskedNs(profile)) this.#adoptRoute(aside);
    else if (4n * this.#time.halfWidthNs > 3n * limits.holdNs) {
      // A heuristic must not stop the clock, and the new samples are proofs by themselves.
      this.#adoptRoute(aside);
      tracker.rebuildFrom(aside.bound);
    }
  }

  // ── one sample ─────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Whether the peers rule out this oscillator, so that a sample which does not fit concerns the reference or the path. They cannot see
   * every wrong rate, so a clock that was disrupted lately does not rely on them.
   */
  get #isSteady(): boolean {
    const { waitsAfterJump, machine, now } = this.#time;
    const wasDisrupted = machine.disruptions.some((at) => now.wallNs - at < tuning.disruptionWindowNs);
    return !waitsAfterJump && !wasDisrupted && this.#parts.continuity.isSteady;
  }

  #judge(answer: Answer): void {
    const { source, address, sample } = answer;
    const { tracker } = this.#time;
    const verdict = tracker.judgeSample(sample, address, source.config.profile.innovationFloorNs);
    const isDisplaced = verdict.kind === 'suspect' || tracker.excludesEstimate(sample);
    if (verdict.kind === 'excluded') this.#onContradiction(answer, verdict.detail);
    else if (isDisplaced && (this.#hull !== null || this.#isSteady)) this.#setAside(answer);
    else if (verdict.kind === 'suspect') this.#onSuspect(answer, verdict.inARow);
    else {
      this.#aside = null;
      this.#hull = null;
      this.#take(answer, verdict.bound);
      if (!this.#followUpIfDoubtful(answer)) this.#updateEstimate(sample);
    }
  }

  #onContradiction(answer: Answer, detail: string): void {
    const { source, address, sample } = answer;
    const { isServing, tracker, out } = this.#time;
    const said = `${source.config.name} (${address}) ${detail}`;
    const known = tracker.bound;
    if (
      known === null ||
      this.#mayBeLeapSecond(sample) ||
      !(this.#isSteady || (this.#canVote && !isServing))
    ) {
      this.#disrupt(answer, said);
      return;
    }
    out.anomaly('suspectSample', source.config.name, said);
    this.#vote.open(known, sideOf(answer, known));
    if (isServing) this.#awaitsRound = { answer, said };
  }

  get #canVote(): boolean {
    return !this.#time.waitsAfterJump && (this.#parts.sources.referenceAddresses() ?? 0) >= ADDRESSES_TO_VOTE;
  }

  #disrupt(answer: Answer, said: string): void {
    this.#time.disrupt('emptyIntersection', said);
    if (this.#canVote && this.#time.takesSamples)
      this.#vote.open(null, sideOf(answer, { ratePpb: 0n, rhoPpb: this.#parts.profile.rhoColdPpb }));
  }

  /** After an unannounced leap second the clock has served a wrong UTC, which only a disruption puts in doubt. */
  #mayBeLeapSecond(sample: Sample): boolean {
    const { tracker, instant, now } = this.#time;
    const offset = tracker.compare(sample)?.offset;
    const lastMono = tracker.known?.lastSampleMono;
    if (offset === undefined || lastMono === undefined) return false;
    const fromSecond = abs(offset) - NS_PER_S;
    const lastSample = taiNs(instant - (now.mono - lastMono) - NS_PER_S);
    const isAcrossMidnight = this.#parts.leap.nextMidnight(lastSample).midnight <= instant + NS_PER_S;
    return isAcrossMidnight && -NEAR_SECOND_NS <= fromSecond && fromSecond <= NEAR_SECOND_NS;
  }

  #describe({ source, address, sample }: Answer): string {
    const offNs = this.#time.tracker.offLine(sample);
    return `${source.config.name} (${address}) lies ${offNs.toString()} ns from the expected time`;
  }

  #onSuspect(answer: Answer, inARow: number): void {
    const detail = this.#describe(answer);
    this.#parts.reports.rejected(answer.source, answer.address, 'innovation');
    if (inARow >= 2) this.#time.disrupt('innovation', `${detail}, for the second time in a row`);
    else this.#time.out.anomaly('suspectSample', answer.source.config.name, detail);
  }

  /** The next sample follows soon, so that the drift between the two cannot hide a contradiction. */
  #setAside(answer: Answer): void {
    const { source, address } = answer;
    const { tracker, now, out } = this.#time;
    const more = this.#aside && joined(this.#aside, answer);
    const isTooFar = more !== null && this.#hull === null && !this.#canServeHullWith(answer.sample);
    // Before the clock serves, there is no time to protect. Its estimate may rest on the answers of a long vote, and would never fit again.
    if (isTooFar && !this.#time.isServing) {
      this.#acquireFrom(more.answers);
      return;
    }
    if (more === null || isTooFar) {
      this.#aside = tracker.bound && sideOf(answer, tracker.bound);
      this.#parts.reports.rejected(source, address, 'innovation');
      source.polling.scheduleFollowUp(
        this.#displaced.has(address) ? 'late' : 'displaced',
        now.mono,
        now.wallNs,
      );
      this.#displaced.add(address);
      out.anomaly('suspectSample', source.config.name, this.#describe(answer));
      return;
    }
    if (this.#hull === null)
      out.anomaly('routeChanged', source.config.name, `${this.#describe(answer)}, as did the sample before`);
    this.#serveHull('route', more);
    this.#confirmHull(answer);
  }

  /** A very late sample says too little for a hull that lasts until the next one. */
  #canServeHullWith(sample: Sample): boolean {
    const { offset = 0n, uncertainty = 0n } = this.#time.tracker.compare(sample) ?? {};
    const growth = scaleUp(everyPeerHasAskedNs(this.#parts.profile), this.#parts.profile.rhoColdPpb);
    return abs(offset) + uncertainty + growth <= this.#time.limits.holdNs;
  }

  /** A clock that has no time, or no other address, takes the answer of an excluded address like any other. */
  isOnlyTested({ source: { polling }, address }: Answer): boolean {
    const { isServing, now } = this.#time;
    if (!isServing || !polling.isOnTrial(address)) return false;
    const others = [...polling.addresses, ...this.#parts.sources.answeringReferences(now.wallNs)];
    return others.some((other) => !polling.isOnTrial(other));
  }

  #readmit({ source, address }: Answer): void {
    if (!source.polling.isOnTrial(address)) return;
    source.polling.readmit(address);
    this.#time.out.anomaly(
      'addressReadmitted',
      source.config.name,
      `${address} agrees with this clock again`,
    );
    this.#time.out.requestPersist();
  }

  /**
   * An excluded address returns only with a sample that fits. While others answer, the sample must also be too quick to hide an error.
   * That sample is not used, and another address is asked.
   */
  #retest(answer: Answer): void {
    const { source, address, sample } = answer;
    const { tracker, now, out } = this.#time;
    const { bound } = tracker;
    const doubt = tracker.doubtAbout(sample)?.kind;
    const isWrong =
      bound === null || intersectSample(bound, sample) === null || tracker.excludesEstimate(sample);
    if (isWrong || doubt === 'displaced') {
      source.polling.exclude(address, now.wallNs);
      this.#parts.reports.rejected(source, address, 'innovation');
      out.requestPersist();
    } else if (doubt === undefined || this.#parts.sources.answeringReferences(now.wallNs).length === 0)
      this.#readmit(answer);
    source.polling.scheduleFollowUp('unanswered', now.mono, now.wallNs);
  }

  /** Rejects a server that has been a second off since the last leap second, and excludes it until any smear is over. */
  #hasMissedLeap({ source, address, sample }: Answer): boolean {
    const { tracker, instant, now, out } = this.#time;
    const { smear, leap, reports } = this.#parts;
    const offset = tracker.compare(sample)?.offset;
    if (offset === undefined || !smear.hasMissedLeap(leap.table, instant, address, offset)) return false;
    reports.rejected(source, address, 'notSmeared');
    // The host's chronyd is not excluded: with `leapsecmode ignore` it may only be waiting for its next update.
    if (source.config.references !== undefined) return true;
    source.polling.exclude(address, now.wallNs);
    const detail = `${address} is a second off since the leap second: it smears it, or has missed it. It is not asked for a day`;
    out.anomaly('smearSuspected', source.config.name, detail);
    out.requestPersist();
    return true;
  }

  // ── hulls ──────────────────────────────────────────────────────────────────────────────────────────────────────

  #serveHull(cause: 'route' | 'jump', side: Side<Answer>): void {
    const { tracker, now } = this.#time;
    this.#aside = side;
    this.#hull = { cause, sinceMono: this.#hull?.sinceMono ?? now.mono };
    tracker.serveHullWith(side.bound, now.mono);
  }

  /** The sample lies in the hull, so it confirms the measurements that were made with the hull. */
  #confirmHull(answer: Answer): void {
    this.#time.confirmHull(answer.sample);
    this.#parts.reports.compared(answer);
  }

  /** The hull becomes the bound, which is right whether the path has changed or something has stepped. */
  #adoptRoute({ answers }: Side<Answer>): void {
    this.#time.tracker.adoptHull();
    this.#aside = null;
    this.#hull = null;
    for (const { sample } of answers) this.#updateEstimate(sample);
  }

  #onAnswerInWait(answer: Answer, says: Bound): void {
    const narrowed = intersectSample(says, answer.sample);
    if (narrowed !== null) {
      this.#dissenters.delete(answer.address);
      this.#followInWait({ bound: narrowed, answers: [answer] });
    } else if (this.#dissenters.has(answer.address))
      this.#parts.reports.rejected(answer.source, answer.address, 'innovation');
    else this.#vote.open(says, sideOf(answer, says));
  }

  /** Takes answers that agree with the jumped time. A clock that does not serve collects them, so that a release takes effect at once. */
  #followInWait({ bound, answers }: Side<Answer>): void {
    this.#parts.continuity.onJumpedTime(bound);
    for (const answer of answers) {
      if (this.#hull === null) this.#judge(answer);
      else {
        const kept = [...(this.#aside?.answers ?? []), answer].slice(-2 * this.#time.limits.samplesNeeded);
        this.#serveHull('jump', { bound, answers: kept });
        this.#confirmHull(answer);
      }
    }
  }

  // ── votes ──────────────────────────────────────────────────────────────────────────────────────────────────────

  #onVote(answer: Answer): void {
    this.#vote.add(answer);
    if (this.#time.machine.state === 'disrupted') this.#time.step({ kind: 'sample' }, '');
    this.#decide();
  }

  #decide(): void {
    const majority = this.#vote.takeMajority();
    if (majority === null) return;
    for (const { source, address } of majority.outvoted)
      this.#parts.reports.rejected(source, address, 'innovation');
    if (this.#parts.continuity.jump !== null) this.#onMajorityInWait(majority);
    else if (this.#time.isServing) this.#onMajorityWhileServing(majority);
    else {
      if (majority.isIncumbent) this.#goOnWith(this.#time.tracker.bound, majority.answers);
      else this.#acquireFrom(majority.answers);
      this.#vote.excludeOutvoted(majority);
    }
  }

  #onMajorityWhileServing(majority: Majority<Answer>): void {
    const { isIncumbent, firstSaid, bound, answers, outvoted } = majority;
    const { tracker } = this.#time;
    const rest = tracker.boundWithout(outvoted.map(({ address }) => address));
    const fits = (known: Bound | null): boolean =>
      known !== null && (isIncumbent || ![firstSaid, bound].some((said) => boundsExclude(known, said)));
    if (fits(rest)) {
      // A measurement that waits for its confirmation may rest on the outvoted samples.
      if (!fits(tracker.bound))
        this.#time.revise('addressOutvoted', 'the bound is rebuilt from the addresses that agree');
      this.#goOnWith(rest, answers);
      this.#vote.excludeOutvoted(majority);
    } else if (answers.some(({ sample }) => this.#hasCreptTo(sample))) {
      // A change of route before a jump looks the same, so the earlier bound stays, and judges the next acquisition.
      this.#time.forgetDrift();
      this.#time.disrupt('emptyIntersection', `${majority.addresses.join(', ')} drift away from this clock`);
    } else if (this.#isSteady) {
      this.#parts.continuity.beginWait(bound);
      this.#waitWith(majority);
    } else this.#time.disrupt('emptyIntersection', `${majority.addresses.join(', ')} contradict this clock`);
  }

  /** Whether an earlier poll had gone a part of the way to this sample. A reference jumps at once, but a wrong rate creeps. */
  #hasCreptTo(later: Sample): boolean {
    const { tracker } = this.#time;
    const reached = tracker.offLine(later);
    return (this.#aside?.answers ?? []).some(({ sample }) => {
      const part = tracker.offLine(sample);
      const rest = reached < 0n ? part - reached : reached - part;
      const isEarlier = 2n * (later.m4 - sample.m4) > this.#parts.profile.pollNs;
      return isEarlier && part * reached > 0n && 2n * rest > sample.delay + later.delay;
    });
  }

  #onMajorityInWait(majority: Majority<Answer>): void {
    const { isIncumbent, bound, answers, outvoted } = majority;
    const { isServing, tracker } = this.#time;
    if (isIncumbent) {
      for (const { address } of outvoted) this.#dissenters.add(address);
      this.#followInWait(majority);
    } else if (!this.#parts.continuity.onMoved(bound)) this.#waitWith(majority);
    else if (isServing) this.#goOnWith(tracker.bound, answers);
    else this.#acquireFrom(answers);
  }

  /** The reference now says what this majority says, and the clock does not follow. */
  #waitWith(majority: Majority<Answer>): void {
    this.#dissenters = new Set(majority.outvoted.map(({ address }) => address));
    if (this.#time.isServing) {
      this.#serveHull('jump', majority);
      for (const answer of majority.answers) this.#confirmHull(answer);
    } else this.#acquireFrom(majority.answers);
  }

  #goOnWith(bound: Bound | null, answers: readonly Answer[]): void {
    this.#aside = null;
    this.#hull = null;
    if (bound !== null) this.#time.tracker.rebuildFrom(bound);
    // These answers fit the bound, but may still be a change of route, or a jump that is too small to prove.
    for (const answer of answers) if (answer.sample.m1 >= this.#time.disruptedMono) this.#judge(answer);
  }

  /**
   * Begins a new epoch with these answers, unless the epoch has no sample yet. An answer from before a disruption has had a vote, but its
   * time stamps may straddle a jump of the oscillator.
   */
  #acquireFrom(answers: readonly Answer[]): void {
    if (this.#time.tracker.bound !== null) this.#time.step({ kind: 'reacquire' }, '');
    this.#parts.continuity.awaitRound();
    for (const answer of answers) {
      const { sample } = answer;
      const { takesSamples, tracker, disruptedMono } = this.#time;
      const bound =
        tracker.bound === null
          ? boundFromSample(sample, sample.m4, 0n, this.#parts.profile.rhoColdPpb)
          : intersectSample(tracker.bound, sample);
      if (!takesSamples || bound === null || sample.m1 < disruptedMono) continue;
      this.#take(answer, bound);
      this.#updateEstimate(sample);
    }
  }

  // ── accepted samples ───────────────────────────────────────────────────────────────────────────────────────────

  #take(answer: Answer, bound: Bound): void {
    const { source, address, sample } = answer;
    const { continuity, standard, smear, leap, reports } = this.#parts;
    this.#time.accept(sample, address, bound);
    this.#displaced.delete(address);
    if (this.#time.isServing) this.#readmit(answer);
    continuity.onAccepted(sample);
    standard?.onReferenceSample(sample);
    if (source.isReceiver) this.#time.tracker.heardReceiver();
    if (this.#time.firstStart.isWaiting) this.#forgetRate();
    smear.recordAgreement(address, this.#time.instant);
    leap.confirmed(this.#time.instant, this.#time.machine.epoch);
    reports.compared(answer);
  }

  /** A chronyd that has not settled will change the oscillator's rate, which is then neither a fault nor a smeared leap second. */
  #forgetRate(): void {
    this.#time.tracker.forgetRateProof();
    this.#parts.smear.forgetRate();
  }

  /**
   * Schedules another request after a doubtful sample. Returns true if the sample may have been displaced by a step: the best
   * time then ignores it until the next response. A doubt that the next response does not resolve is reported, and the sample
   * is used.
   */
  #followUpIfDoubtful({ source, sample }: Answer): boolean {
    const { now, out, tracker } = this.#time;
    const doubt = tracker.doubtAbout(sample);
    if (doubt === null) return false;
    const soon = source.polling.scheduleFollowUp(doubt.kind, now.mono, now.wallNs);
    if (doubt.kind === 'late') return false;
    if (soon) return true;
    const { name } = source.config;
    const detail = `${name} lies ${doubt.offNs.toString()} ns from the expected time: a step, or an oscillator that changed its rate`;
    out.anomaly('suspectSample', name, detail);
    return false;
  }

  #updateEstimate(sample: Sample): void {
    const fit = this.#time.tracker.refit(sample, this.#time.now.mono);
    if (fit.kind === 'absurdRate') {
      const detail = `the oscillator seems to be off by ${fit.ratePpb.toFixed(0)} ppb`;
      this.#time.step({ kind: 'excessRate' }, detail);
      return;
    }
    const { driftPpb, skewPpb } = fit;
    if (!this.#isSmeared(driftPpb, skewPpb)) this.#time.steer(driftPpb, skewPpb);
  }

  /** A reference that smears a leap second is refused, because it does not give UTC(NICT). */
  #isSmeared(driftPpb: number | null, skewPpb: number): boolean {
    if (driftPpb === null) return false;
    const { smear, leap } = this.#parts;
    const detail = smear.checkRate(leap.table, this.#time.instant, driftPpb, skewPpb);
    if (detail === null) return false;
    this.#time.out.anomaly('smearSuspected', null, detail);
    this.#time.step({ kind: 'referenceAnomaly' }, detail);
    return true;
  }
}
