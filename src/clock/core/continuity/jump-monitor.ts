/**
 * UTC(NICT) never steps, so a clock does not follow a jump of its reference by itself. Only this file lets a clock accept a step.
 *
 * Terms: the *earlier bound* is the one with which the clock last served (./carried-time.ts). The *new bound* is what the samples since
 * then say. A serving clock holds each sample against its bound, and learns of a jump from a vote among the addresses
 * (../sources/reference-samples.ts). Any other clock is judged here, where it would begin to serve:
 *
 * 1. A clock with other voters begins to serve only if the new bound overlaps the earlier one, or it has no earlier one. While a voter
 *    waits after a jump, the clock must also form a majority with synchronised voters.
 * 2. Otherwise the clock waits, until the step is approved (`Approval`) or the reference steps back by as much as it has jumped. A clock
 *    that has only joined the wait of others leaves that wait with them.
 * 3. Apart from an approval, only evidence about the clock's own oscillator (`OscillatorEvidence`) drops the earlier bound. Samples of the
 *    reference, silent peers and the reboot of a peer are no such evidence.
 * 4. A dispute (../peers.ts) ends without a release only if monitors that were asked since then agree with the new bound. To two clocks,
 *    "B was paused" looks exactly like "A leapt ahead, and the reference jumped equally", so it takes a further source. A pause only sets an
 *    oscillator back, so the clock that ran ahead goes first: once, promptly, and only if the new bound continues its earlier one. The
 *    other clock follows when its own samples agree with that *witness*.
 * 5. Disputed clocks have dropped their earlier bounds, and would report no jump. So while a majority is disputed, no other clock begins
 *    to serve.
 *
 * Invariant: no wait ends because two bounds overlap. The earlier bound widens by 54 ms an hour, and so grows over any jump in the end.
 */

import { abs } from '#base/time/arithmetic.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { canStopClock } from '#base/time/monitor-votes.js';
import type { MonoNs } from '#base/time/types.js';
import { boundsExclude, middleOf, scaleUp, withRate, type Bound } from '../bound.js';
import { claimAt, waitsAfterJump } from '../own-view.js';
import { excludes, type Range } from '../peer-relation.js';
import type { RoundViews } from '../peer-verdict.js';
import { everyPeerHasAskedNs, tuning, type ClockProfile } from '../profile.js';
import type { MonitorView } from '../sources/monitors.js';
import type { CarriedTime } from './carried-time.js';
import { OscillatorCheck, type OscillatorFinding } from './oscillator-check.js';
import type { PeerWaits } from './peer-waits.js';

export interface Jump {
  /** Reference − earlier time. */
  readonly byNs: bigint;
  /** The new bound, narrowed by each later sample; null after a reboot, until there are enough samples again. */
  readonly says: Bound | null;
}

/** Who says that the reference is right, whatever time the clock served before. */
export type Approval = 'release' | 'leapSecond' | 'monitors' | 'servingMajority';

/** What shows, without the reference, that this host's oscillator may have stopped, moved or been replaced. */
export type OscillatorEvidence =
  | 'suspended'
  | 'machineDisrupted'
  | 'chronydUnsettled'
  | 'movedAgainstStandard'
  | 'movedAgainstPeers';

/** `returned`: the reference has stepped back. `left`: the clock had only joined the wait of others. */
export type WaitEnd = Approval | 'returned' | 'left';

export interface Wait {
  readonly jump: Jump;
  /** The voter whose wait the clock joins; null if the clock has proved the jump itself. */
  readonly voter: string | null;
}

/** What the samples of this epoch amount to. */
export interface NewSamples {
  readonly bound: Bound;
  /** There are enough of them to serve time. */
  readonly areEnough: boolean;
  readonly areFromMostAddresses: boolean;
}

/** Who shows that the new bound is right. */
export interface Support {
  readonly approval: Approval;
  readonly why: string;
  /** The reference has not jumped for anybody else, or is proved right. So the earlier time was wrong. */
  readonly blamesEarlierTime: boolean;
  /** The support is for the reference as it is now, which may have stepped back since this clock's last sample. */
  readonly needsNewSamples: boolean;
}

/** Why a dispute is over. */
export interface DisputeEnd {
  readonly why: string;
  /** For the witness, the new bound at the rate that was proved before the dispute. Null for a clock that follows a witness. */
  readonly keptBound: Bound | null;
}

const widthOf = ({ lo, hi }: Range): bigint => hi - lo;
const shifted = ({ lo, hi }: Range, byNs: bigint): Range => ({ lo: lo + byNs, hi: hi + byNs });

/** Whether a claim tells the two times apart, in favour of the first. A hull never does. */
const tells = (claim: Range, right: Range, wrong: Range): boolean =>
  !excludes(claim, right) && excludes(claim, wrong);

export class JumpMonitor {
  readonly #carried: CarriedTime;
  readonly #peers: PeerWaits;
  readonly #profile: ClockProfile;
  readonly #oscillators = new OscillatorCheck();
  #jump: Jump | null;
  /** When the wait began, or this run. */
  #sinceMono: MonoNs;
  #hasCompany = false;
  #isUndecided = false;
  /** The last wait has ended with proof or approval, so the waits of others do not hold the clock back. Lasts until the clock serves. */
  #isVouched = false;
  /** The present service began with such an end, or a majority has agreed with it since. */
  #isAdmitted = false;
  #lastRound: RoundViews | null = null;
  /** In some round since the first sample of this epoch. One lost datagram must not decide. */
  #isServedByMajority = false;
  /** In the last round, a majority had asked the reference since the wait began, and had found no jump. */
  #isMajorityContent = false;
  /** When the oscillator was last in doubt. What was measured before then may be off by a pause. */
  #doubtedMono = -1n;
  /**
   * The last time that oscillators moved apart without a majority, and the earlier bound if this one ran ahead. Null once the clock has
   * had its try as a witness. It is not stored, because nothing watches the oscillator between two runs.
   */
  #parted: { readonly mono: MonoNs; readonly boundAhead: Bound | null } | null = null;
  /** Until then, the clock stops whenever a voter waits. It has followed a witness, and its cold oscillator hides small jumps. */
  #followsUntil = 0n;
  /** A person or rule 4 has let the clock go on, so the disputes of others do not hold it back. Lasts until the clock serves. */
  #isPastDispute = false;

  constructor(carried: CarriedTime, peers: PeerWaits, profile: ClockProfile, jump: Jump | null, now: MonoNs) {
    this.#carried = carried;
    this.#peers = peers;
    this.#profile = profile;
    this.#jump = jump;
    this.#sinceMono = now;
  }

  /** The jump that the clock waits after; null if there is none. */
  get jump(): Jump | null {
    return this.#jump;
  }

  /** Whether a clock that does not serve must not begin to. */
  get forbidsServing(): boolean {
    return this.#jump !== null || this.#isUndecided || this.isHeldByDispute;
  }

  /** Rule 5. It also holds for a clock that began to serve before it could hear of the dispute. */
  get isHeldByDispute(): boolean {
    const isMajorityDisputed = this.#peers.disputedVoters >= (this.#lastRound?.majority ?? Infinity);
    return isMajorityDisputed && !this.#isAdmitted && !this.#isPastDispute;
  }

  /** A majority that includes another voter shows that this oscillator keeps pace. */
  get isOscillatorSteady(): boolean {
    return this.#oscillators.isSteady;
  }

  /** In the last round, this clock formed a majority with synchronised voters. */
  get isBacked(): boolean {
    if (this.#lastRound === null) return false;
    const { voters, selfVotes, majority } = this.#lastRound;
    return voters.filter(({ name }) => this.#peers.isContent(name)).length + Number(selfVotes) >= majority;
  }

  /** The clock may step. The reason is demanded so that the two lists name every way to a step. */
  #dropEarlierBound(_reason: Approval | OscillatorEvidence): void {
    this.#carried.distrust();
    this.#parted = null;
  }

  oscillatorDoubted(evidence: OscillatorEvidence, now: MonoNs): void {
    this.#dropEarlierBound(evidence);
    this.#doubtedMono = now;
    // If it has moved as far as the reference, this clock sees no jump. So it stops for a waiting voter until a majority agrees again.
    this.#isAdmitted = false;
  }

  /** The voter whose wait keeps this clock from serving; null if there is none. */
  get heldBackBy(): string | null {
    return this.#isVouched || this.#isAdmitted || this.isBacked ? null : this.#peers.waitingSince(0n);
  }

  /** Called after every input. @param isAgreed a majority of the cluster agrees with the clock */
  onAssessed(isServing: boolean, isAgreed: boolean, now: MonoNs): void {
    const isAdmitted = this.#isAdmitted || this.#isVouched || isAgreed;
    this.#isAdmitted = isServing && isAdmitted && now >= this.#followsUntil;
    this.#isVouched &&= !isServing;
    this.#isPastDispute &&= !this.#isAdmitted;
  }

  /** An operator has released the clock. That approves no step, because the operator may not have been shown one. */
  released(): void {
    this.#isPastDispute = true;
  }

  epochEnded(): void {
    this.#isUndecided = false;
    this.#isServedByMajority = false;
  }

  begin(jump: Jump, now: MonoNs): void {
    this.#jump = jump;
    this.#sinceMono = now;
    this.#hasCompany = false;
    this.#isVouched = false;
    this.#isMajorityContent = false;
    this.#isServedByMajority = false;
  }

  /** The wait is over, or need not begin. After `returned` and `left`, the earlier bound still guards the next samples. */
  end(how: WaitEnd): void {
    if (how !== 'returned' && how !== 'left') this.#dropEarlierBound(how);
    this.#isVouched = how !== 'left';
    this.#jump = null;
    this.#isUndecided = false;
    this.#isMajorityContent = false;
    this.#isServedByMajority = false;
  }

  /** @param newBound what the samples of this epoch say; null while the clock serves, or has no sample */
  onRound(views: RoundViews, newBound: Bound | null, table: LeapTable, now: MonoNs): OscillatorFinding {
    const finding = this.#oscillators.onRound(views, now);
    if (finding === 'fellBehind' || finding === 'ranAhead') {
      const earlier = this.#carried.trustedBound(table) ?? this.#parted?.boundAhead ?? null;
      this.oscillatorDoubted('movedAgainstPeers', now);
      this.#parted = { mono: now, boundAhead: finding === 'ranAhead' ? earlier : null };
    }
    this.#hasCompany ||= this.#peers.isAnyWaiting;
    this.#lastRound = views;
    this.#countVoters(views, newBound, now);
    return finding;
  }

  #countVoters(views: RoundViews, newBound: Bound | null, now: MonoNs): void {
    const jump = this.#jump;
    const earlier = this.#carried.bound;
    const says = jump === null ? newBound : jump.says;
    if (says === null) return;
    const after = claimAt(says, now);
    const before = jump === null ? earlier && claimAt(earlier, now) : shifted(after, -jump.byNs);
    const serving = views.voters.flatMap((voter) =>
      voter.serving && voter.claim !== null && !waitsAfterJump(voter)
        ? [{ ...voter.claim, name: voter.name }]
        : [],
    );
    const telling = serving.filter((claim) => before !== null && tells(claim, after, before));
    this.#isServedByMajority ||= telling.length >= views.majority;
    // Over a long path no claim tells a small jump from none. But a voter that has asked the reference since would have noticed it.
    const haveAsked = jump !== null && now - this.#sinceMono >= everyPeerHasAskedNs(this.#profile);
    const content = serving.filter((claim) => !excludes(claim, after) && this.#peers.isContent(claim.name));
    this.#isMajorityContent = haveAsked && content.length >= views.majority;
  }

  /** Called after every input while the clock acquires time. @returns the wait that must begin; otherwise null */
  check(samples: NewSamples, monitors: readonly MonitorView[], table: LeapTable, now: MonoNs): Wait | null {
    this.#isUndecided = false;
    this.#isAdmitted = false;
    if (!samples.areEnough) return null;
    if (this.#jump !== null) {
      if (this.#jump.says === null) this.narrow(samples.bound);
      return null;
    }
    // To a single site, a pause of its machine looks exactly like a jump.
    if (!this.#peers.hasVoters) return null;
    const wait = this.#provedWait(samples.bound, table, now) ?? this.#joinedWait(samples.bound, now);
    if (wait === null) return null;
    const support = this.supportFor(wait.jump, monitors, now);
    if (support !== null) {
      this.end(support.approval);
      return null;
    }
    this.#isUndecided = !samples.areFromMostAddresses;
    return this.#isUndecided ? null : wait;
  }

  #provedWait(newBound: Bound, table: LeapTable, now: MonoNs): Wait | null {
    const earlier = this.#carried.trustedBound(table);
    if (earlier === null || !boundsExclude(earlier, newBound)) return null;
    const says = withRate(newBound, now, earlier.ratePpb, earlier.rhoPpb);
    return { jump: { byNs: middleOf(says) - middleOf(claimAt(earlier, now)), says }, voter: null };
  }

  /** The size of the jump is taken from the earlier bound that a waiting voter states, and is 0 if none does. */
  #joinedWait(says: Bound, now: MonoNs): Wait | null {
    const voter = this.heldBackBy;
    if (voter === null) return null;
    const after = claimAt(says, now);
    const before = this.#lastRound?.voters.find((each) => waitsAfterJump(each) && each.claim !== null)?.claim;
    return { jump: { byNs: middleOf(after) - middleOf(before ?? after), says }, voter };
  }

  /** A later sample agrees with the new bound. */
  narrow(says: Bound): void {
    if (this.#jump !== null) this.#jump = { byNs: this.#jump.byNs, says };
  }

  /**
   * Most addresses contradict the new bound, so the reference has stepped again.
   * @returns whether it has stepped back to the earlier time
   */
  onMoved(to: Bound, table: LeapTable): boolean {
    const jump = this.#jump;
    if (jump === null || jump.says === null) return false;
    const from = jump.says;
    const step = middleOf(to) - middleOf(claimAt(from, to.mono));
    const byNs = jump.byNs + step;
    // An oscillator that has left its rate shows such a step every few polls. The steps would use up the requests, and add up to a return.
    this.#jump = { byNs, says: { ...to, ratePpb: 0n, rhoPpb: this.#profile.rhoColdPpb } };
    this.#isServedByMajority = false;
    const earlier = this.#carried.trustedBound(table);
    if (earlier === null) return false;
    // Each of the two steps is known to the width of a bound and the drift between two samples. A silence does not widen this allowance.
    const allowance = widthOf(from) + widthOf(to) + 2n * scaleUp(this.#profile.pollNs, earlier.rhoPpb);
    const isUndone = [allowance, step, jump.byNs].every((limit) => abs(byNs) < abs(limit));
    return isUndone && !boundsExclude(earlier, to);
  }

  /** Null if nobody shows that the new bound is right. @param monitors the authenticated ones that answer */
  supportFor({ byNs, says }: Jump, monitors: readonly MonitorView[], now: MonoNs): Support | null {
    if (says === null) return null;
    if (this.#isServedByMajority || this.#isMajorityContent) {
      const why = 'a majority of the voters serves the time of the reference';
      return {
        approval: 'servingMajority',
        why,
        blamesEarlierTime: !this.#hasCompany,
        needsNewSamples: true,
      };
    }
    // A pause during the wait looks like a further step, and the monitors would then be held against a time that nobody has served.
    if (this.#jump !== null && this.#doubtedMono > this.#sinceMono) return null;
    const after = claimAt(says, now);
    const before = shifted(after, -byNs);
    const telling = (right: Range, wrong: Range): readonly MonitorView[] =>
      monitors.filter(
        ({ says: said }) => said.mono > this.#doubtedMono && tells(claimAt(said, now), right, wrong),
      );
    const supporting = telling(after, before);
    if (!canStopClock(supporting, telling(before, after))) return null;
    const names = supporting.map(({ name }) => name).join(', ');
    return {
      approval: 'monitors',
      why: `the monitors ${names} agree with the reference`,
      blamesEarlierTime: true,
      needsNewSamples: false,
    };
  }

  // ── disputes ───────────────────────────────────────────────────────────────────────────────────────────────────

  /** Whether rule 4 can still end a dispute, as far as this clock can tell. @param monitors the authenticated ones that answer */
  mayEndDispute(monitors: readonly MonitorView[], now: MonoNs): boolean {
    const isRecent = this.#parted !== null && now - this.#parted.mono <= this.#profile.staleAfterNs;
    return isRecent && canStopClock(monitors);
  }

  /**
   * Rule 4.
   * @param newBound from enough fresh samples
   * @param monitors the authenticated ones that were asked since the dispute began
   * @returns null if the dispute stays
   */
  endDispute(newBound: Bound, monitors: readonly MonitorView[], now: MonoNs): DisputeEnd | null {
    const agreeing = monitors.filter(({ says }) => !boundsExclude(says, newBound));
    const contradicting = monitors.filter((monitor) => !agreeing.includes(monitor));
    if (!canStopClock(agreeing, contradicting)) return null;
    const end = this.#endAsWitness(newBound, now) ?? this.#followWitness(newBound, now);
    if (end === null) return null;
    this.#isPastDispute = true;
    const names = agreeing.map(({ name }) => name).join(', ');
    return { ...end, why: `the monitors ${names} agree with the reference, which ${end.why}` };
  }

  /** One try, and a prompt one, because the earlier bound grows over any jump. */
  #endAsWitness(newBound: Bound, now: MonoNs): DisputeEnd | null {
    const earlier = this.#parted?.boundAhead ?? null;
    if (earlier === null) return null;
    this.#parted = null;
    const middle = middleOf(claimAt(newBound, now));
    const isStale = now - earlier.mono > this.#profile.staleAfterNs;
    if (isStale || excludes(claimAt(earlier, now), { lo: middle, hi: middle })) return null;
    this.#carried.trust();
    return {
      why: 'continues the earlier time of this clock; the other oscillator fell behind',
      keptBound: withRate(newBound, now, earlier.ratePpb, earlier.rhoPpb),
    };
  }

  #followWitness(newBound: Bound, now: MonoNs): DisputeEnd | null {
    if (this.#lastRound === null) return null;
    const { voters, selfVotes, majority } = this.#lastRound;
    const says = claimAt(newBound, now);
    const witnesses = voters.filter(
      (voter) => this.#peers.hasEndedDispute(voter) && voter.claim !== null && !excludes(voter.claim, says),
    );
    if (witnesses.length === 0 || witnesses.length + Number(selfVotes) < majority) return null;
    this.#followsUntil = now + tuning.disruptionWindowNs;
    const names = witnesses.map(({ name }) => name).join(' and ');
    return { why: `agrees with the unbroken time of ${names}`, keptBound: null };
  }
}
