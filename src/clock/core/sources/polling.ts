/**
 * The polling schedule of one source: when it is asked, within its budget. ./address-rotation.ts chooses the address. Nothing is sent here:
 * `due` returns the address to poll.
 *
 * | the clock                   | asks                                                      | as long as the budget keeps |
 * | serves                      | at the profile's interval                                 | nothing                     |
 * | doubts a sample, or lost it | again after the interval of a start, a few times          | the share for starts        |
 * | is contradicted             | the addresses that `askAtOnce` names                      | the requests of one start   |
 * | starts                      | at the interval of a start                                | nothing                     |
 * | starts, and nobody answers  | each address once, and then more and more slowly          | the requests of one start   |
 *
 * A fast poll slows down while its server is silent, because the poll itself may be the cause (./rate-limit.ts).
 *
 * Invariant: two requests to one address are at least the interval of a start apart, also as the server sees them.
 */

import { max, min } from '#base/time/arithmetic.js';
import { HOUR } from '#base/time/types.js';
import {
  afterKiss,
  relaxBackOff,
  fullBudget,
  hasToSpare,
  isLow,
  isOnTrial,
  excludeAddress,
  withoutDenials,
  mayAsk,
  noBackOff,
  readmitAddress,
  refill,
  refund,
  spend,
  waitFor,
  limitBackOff,
  type BackOff,
  type Budget,
} from '../budget.js';
import type { SourceMemory } from '../memory.js';
import { tuning, type ClockProfile } from '../profile.js';
import type { SampleDoubt } from '../tracker.js';
import { AddressRotation } from './address-rotation.js';
import { LONGEST_PAUSE_NS, RateLimitDetector } from './rate-limit.js';

/** Pause before a request that need not wait for a polling interval: the first one, one to another route, or one of `askAtOnce`. */
const SHORT_PAUSE_NS = 100_000_000n;

/** After this many responses without a RATE, the server is assumed to accept twice as many requests. */
const RESPONSES_TO_RELAX = 24;

type FollowUpCause = SampleDoubt['kind'] | 'unanswered';

/** Maximum number of follow-up requests in a row after a doubtful sample or a timeout. */
const maxFollowUps: Readonly<Record<FollowUpCause, number>> = { late: 3, displaced: 1, unanswered: 4 };

/** On a path with jitter, late samples would use up every spare request. They leave this many for what matters more. */
const KEPT_FROM_LATE_SAMPLES = 20;

/** After this many unanswered requests in a row, a starting clock keeps the requests of one start, and two for lost packets. */
const UNANSWERED_TO_KEEP = 3;
const KEPT_FOR_LOSSES = 2;

/** So often in one silence are the excluded addresses tested. Later the bound has grown, and would hide their error. */
const RETESTS_IN_SILENCE = 3;

export class SourcePolling {
  readonly #profile: ClockProfile;
  readonly #rotation: AddressRotation;
  readonly #rateLimit = new RateLimitDetector();
  #budget: Budget;
  #backOff: BackOff;
  #nextMono: bigint;
  /** When this run sent its last request; null if none. */
  #askedMono: bigint | null = null;
  /** For the addresses that were asked lately, when they may be asked again. */
  readonly #restsUntil = new Map<string, bigint>();
  /** The addresses of `askAtOnce` that are still to be asked, and when the next one is due. */
  #urgent: { readonly addresses: readonly string[]; readonly mono: bigint } | null = null;
  /** When the present start began; null while the clock does not start. */
  #startedMono: bigint | null = null;
  /** The last request was one of `askAtOnce`. */
  #wasUrgent = false;
  #wanted: number;
  #canWait = true;
  #exhausted = false;
  /** The next request follows up a doubtful sample or a timeout. */
  #isFollowUp = false;
  /** Number of follow-up requests in a row. */
  #followUps = 0;
  /** Requests since the last sample that have left the host and got none. */
  #unanswered: number;
  #retests = 0;
  /** This run has got a sample. */
  #hasAnswered = false;
  /** Responses since the last RATE, or since the back-off factor last changed. */
  #responsesSinceRate = 0;

  constructor(profile: ClockProfile, memory: SourceMemory | undefined, mono: bigint, wallNs: bigint) {
    this.#profile = profile;
    this.#rotation = new AddressRotation(memory?.heard ?? []);
    this.#unanswered = memory?.unanswered ?? 0;
    this.#wanted = profile.addressesNeeded;
    // The memory written at start records the present as the time of the last request, because one may be sent before the next write.
    this.#budget =
      memory === undefined ? fullBudget(profile, wallNs) : refill(memory.budget, profile, wallNs);
    this.#backOff = limitBackOff(memory?.backOff ?? noBackOff, profile);
    this.#nextMono =
      memory === undefined ? mono : mono + this.#restOfPause(wallNs - memory.budget.updatedWallNs);
  }

  /**
   * Rest of the pause after the previous run's last request, `sinceNs` ago. A restart must not ask earlier than that run would
   * have.
   */
  #restOfPause(sinceNs: bigint): bigint {
    const pause = this.#startInterval(0n);
    // If the wall clock was set back, the time of that request is unknown.
    return sinceNs < 0n ? pause : max(pause - sinceNs, 0n);
  }

  get addresses(): readonly string[] {
    return this.#rotation.addresses;
  }

  get budget(): Budget {
    return this.#budget;
  }

  get isBudgetLow(): boolean {
    return isLow(this.#budget, this.#profile);
  }

  /** The longer interval at which the server is asked, because it seems to drop requests at the configured one. */
  get rateLimitedPollNs(): bigint | undefined {
    const { intervalNs } = this.#rateLimit;
    return intervalNs > this.#profile.pollNs ? intervalNs : undefined;
  }

  get backOff(): BackOff {
    return this.#backOff;
  }

  /**
   * True from when the budget runs out until the share for starts has been refilled. A long start spends each request as soon as it is
   * available, and that must be reported once, not hundreds of times.
   */
  get exhausted(): boolean {
    return this.#exhausted;
  }

  /** Monotonic instant at which `due` is to be called next. */
  get nextMono(): bigint {
    return min(this.#nextMono, this.#urgent?.mono ?? this.#nextMono);
  }

  memory(): SourceMemory {
    const { heard } = this.#rotation;
    return { budget: this.#budget, backOff: this.#backOff, heard, unanswered: this.#unanswered };
  }

  setAddresses(addresses: readonly string[]): void {
    this.#rotation.setAddresses(addresses);
  }

  /** Addresses that may be asked and answered their last request with a sample. */
  answering(wallNs: bigint): readonly string[] {
    return this.#rotation.answering(this.#askable(wallNs));
  }

  missedOnce(wallNs: bigint): readonly string[] {
    return this.#rotation.missedOnce(this.#askable(wallNs));
  }

  #askable(wallNs: bigint): readonly string[] {
    return this.addresses.filter((address) => mayAsk(this.#backOff, address, wallNs));
  }

  // ── outcomes of requests ───────────────────────────────────────────────────────────────────────────────────────

  kiss(code: string, address: string, mono: bigint, wallNs: bigint): void {
    const { pollFactor } = this.#backOff;
    this.#backOff = afterKiss(this.#backOff, code, address, this.#profile, wallNs);
    if (code === 'RATE') this.#responsesSinceRate = 0;
    // Postpone the next request, which was scheduled with the shorter interval.
    if (this.#backOff.pollFactor > pollFactor) this.#nextMono = max(this.#nextMono, mono + this.#interval());
  }

  /** Excludes an address because its server gives a wrong time. It is then on trial. */
  exclude(address: string, wallNs: bigint): void {
    this.#backOff = excludeAddress(this.#backOff, address, wallNs + tuning.retestAfterNs);
  }

  isOnTrial(address: string): boolean {
    return isOnTrial(this.#backOff, address);
  }

  /** If no other address answers, tests the excluded ones before their day is over. They may have been repaired. */
  retestIfSilent(mono: bigint, wallNs: bigint): void {
    if (this.#retests >= RETESTS_IN_SILENCE || this.#urgent !== null || this.answering(wallNs).length > 0)
      return;
    const excluded = this.addresses.filter((address) => this.isOnTrial(address));
    if (this.askAtOnce(excluded, mono, wallNs).length > 0) this.#retests++;
  }

  readmit(address: string): void {
    if (this.isOnTrial(address)) this.#rotation.forgetSilence(address);
    this.#backOff = readmitAddress(this.#backOff, address);
  }

  forgetDenials(): void {
    this.#backOff = withoutDenials(this.#backOff);
  }

  /** There was no usable response from this address. */
  unanswered(address: string): void {
    this.#rotation.unanswered(address);
    this.#unanswered++;
  }

  /** There was no response at all. */
  timedOut(address: string, mono: bigint, wallNs: bigint): void {
    this.unanswered(address);
    if (!this.#profile.mayMeetRateLimit) return;
    const areAllSilent = this.answering(wallNs).length === 0;
    this.#nextMono = max(this.#nextMono, this.#rateLimit.timedOut(areAllSilent, mono));
  }

  /** The server responded with a sample. */
  answered(address: string): void {
    const { updatedWallNs } = this.#budget;
    // The answer of an excluded address does not end the silence of the others.
    if (!mayAsk(this.#backOff, address, updatedWallNs)) return;
    this.#rotation.answered(address, this.#askable(updatedWallNs));
    this.#unanswered = 0;
    this.#hasAnswered = true;
    this.#rateLimit.answered();
    if (!this.isOnTrial(address)) this.#retests = 0;
    if (this.#startedMono !== null) this.#cutPauseShort(updatedWallNs);
    this.#responsesSinceRate++;
    if (this.#responsesSinceRate < RESPONSES_TO_RELAX) return;
    this.#responsesSinceRate = 0;
    this.#backOff = relaxBackOff(this.#backOff);
  }

  /** A request has reached its server by now, if ever. Only a pause from now on is certain to be that long at the server. */
  ended(address: string, mono: bigint, wallNs: bigint): void {
    this.#rest(address, mono);
    this.#budget = refill(this.#budget, this.#profile, wallNs);
  }

  /** The request could not leave the host. It costs nothing, and another address takes its place. */
  notSent(address: string, mono: bigint, wallNs: bigint): void {
    this.#budget = refund(this.#budget);
    this.#restsUntil.delete(address);
    const hasOther = this.#rotation.unsent(address, this.#askable(wallNs));
    if (this.#wasUrgent) return;
    this.#nextMono = min(this.#nextMono, mono + (hasOther ? SHORT_PAUSE_NS : this.#profile.startPollNs));
  }

  // ── intervals ──────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * Polling interval of a synchronised clock, before jitter. It is a quarter longer while the budget is being refilled, unless the bound
   * would then grow too wide to serve.
   */
  #interval(isRefilling = this.#canWait && this.isBudgetLow): bigint {
    const interval = this.#paced(this.#profile.pollNs * BigInt(this.#backOff.pollFactor));
    return isRefilling ? (interval * 5n) / 4n : interval;
  }

  /**
   * Polling interval at a start; it is short only if no server has demanded a lower rate. The profile states the interval per server.
   * Several servers are polled in rotation, so the interval is divided by their number.
   */
  #startInterval(wallNs: bigint): bigint {
    if (this.#backOff.pollFactor > 1) return this.#interval();
    const { startPollNs, addressesNeeded } = this.#profile;
    const rotation = this.#rotation.inRotation(this.#askable(wallNs), this.#wanted).length;
    return this.#paced(startPollNs) / BigInt(Math.max(1, Math.min(rotation, addressesNeeded)));
  }

  #paced(intervalNs: bigint): bigint {
    return max(intervalNs, this.#rateLimit.intervalNs);
  }

  /**
   * Polling interval at a start while no address answers: as long as the start has lasted, up to a limit. With the public servers, a
   * start ends about 80 s after its first answer. The limit of 150 s thus brings the service back within 5 minutes of the uplink. It
   * spends more than the budget gains, so after an hour it becomes 270 s, for 7 minutes.
   */
  #silentInterval(startedForNs: bigint, wallNs: bigint): bigint {
    const limit = (this.#profile.pollNs * (startedForNs < HOUR ? 5n : 9n)) / 8n;
    return max(this.#startInterval(wallNs), min(startedForNs, limit));
  }

  /** A source without a sample for this long counts as silent: three intervals, but at least the time in the profile. */
  staleAfter(): bigint {
    return max(3n * this.#interval(), this.#profile.staleAfterNs);
  }

  // ── requests ───────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * The address to poll now, or null. Returning one spends one request of the budget.
   *
   * @param random in [0, 1), for the jitter of the next interval
   * @param wanted no address is skipped while fewer than this many answer
   * @param canWait the clock can keep serving over the longer interval that refills a low budget
   */
  due(
    mono: bigint,
    wallNs: bigint,
    startingUp: boolean,
    random: number,
    wanted = startingUp ? this.#profile.addressesNeeded : 1,
    canWait = true,
  ): string | null {
    this.#wanted = wanted;
    this.#canWait = canWait;
    if (startingUp && this.#startedMono === null) this.#cutPauseShort(wallNs);
    this.#startedMono = startingUp ? (this.#startedMono ?? mono) : null;
    if (mono < this.nextMono) return null;
    this.#budget = refill(this.#budget, this.#profile, wallNs);
    return this.#urgentAddress(mono, wallNs) ?? this.#scheduledAddress(mono, wallNs, random);
  }

  #scheduledAddress(mono: bigint, wallNs: bigint, random: number): string | null {
    if (mono < this.#nextMono) return null;
    const needed = this.#neededToAsk(wallNs);
    const isLast = needed > 1 && waitFor(this.#budget, this.#profile, needed + 1) > 0n;
    const askable = this.#askable(wallNs);
    // The last request that can be spared must not go to an address that has never answered.
    const candidates = isLast ? this.#rotation.likely(askable) : askable;
    const isThrifty =
      this.#startedMono === null && !hasToSpare(this.#budget, this.#profile, KEPT_FROM_LATE_SAMPLES);
    const turn = this.#rotation.peek(candidates, this.#wanted, isThrifty);
    if (turn === null) {
      this.#nextMono = mono + (this.addresses.length === 0 ? SHORT_PAUSE_NS : this.#profile.startPollNs);
      return null;
    }
    const unaffordableNs = waitFor(this.#budget, this.#profile, needed);
    if (unaffordableNs > 0n && needed === 1) this.#exhausted = true;
    this.#nextMono = max(mono + unaffordableNs, this.#restsUntil.get(turn.address) ?? mono);
    if (this.#nextMono > mono) return null;
    const interval = this.#intervalAfter(turn.isRetry, mono, wallNs);
    const jitter = (interval * BigInt(Math.round((random * 2 - 1) * this.#profile.jitterPermille))) / 1000n;
    this.#nextMono = mono + interval + jitter;
    this.#followUps = this.#isFollowUp ? this.#followUps + 1 : 0;
    this.#isFollowUp = false;
    this.#rotation.take(turn, askable, this.#wanted);
    return this.#send(turn.address, mono, false);
  }

  #intervalAfter(isRetry: boolean, mono: bigint, wallNs: bigint): bigint {
    if (this.#startedMono === null) return this.#interval();
    // A retry must not delay the request to an address that is likely to answer.
    if (isRetry || this.answering(wallNs).length > 0) return this.#startInterval(wallNs);
    return this.#silentInterval(mono - this.#startedMono, wallNs);
  }

  /** Number of requests that the budget must hold before the next one is sent. */
  #neededToAsk(wallNs: bigint): number {
    if (this.#startedMono === null || this.#unanswered < UNANSWERED_TO_KEEP) return 1;
    // A few dead addresses in a row are no outage.
    const isAnswering = this.#hasAnswered && this.answering(wallNs).length > 0;
    return isAnswering ? 1 : this.#keptForOneStart + 1;
  }

  get #keptForOneStart(): number {
    return this.#profile.samplesNeeded + KEPT_FOR_LOSSES;
  }

  #send(address: string, mono: bigint, isUrgent: boolean): string {
    this.#budget = spend(this.#budget) ?? this.#budget;
    if (hasToSpare(this.#budget, this.#profile)) this.#exhausted = false;
    this.#askedMono = mono;
    this.#wasUrgent = isUrgent;
    this.#rest(address, mono);
    return address;
  }

  /** A server that may be asked again before a request has timed out is the site's own, and needs no rest. */
  #rest(address: string, mono: bigint): void {
    const { startPollNs, windowNs } = this.#profile;
    for (const [other, until] of this.#restsUntil) if (until <= mono) this.#restsUntil.delete(other);
    if (startPollNs > windowNs) this.#restsUntil.set(address, mono + startPollNs);
  }

  /** A clock that has just lost its time, or has found its reference again, does not wait for the end of a long interval. */
  #cutPauseShort(wallNs: bigint): void {
    if (this.#askedMono !== null)
      this.#nextMono = min(this.#nextMono, this.#askedMono + this.#startInterval(wallNs));
  }

  /**
   * Schedules an early request after a doubtful sample or a timeout, if the budget has one to spare.
   *
   * @returns whether it was scheduled
   */
  scheduleFollowUp(cause: FollowUpCause, mono: bigint, wallNs: bigint): boolean {
    if (cause === 'unanswered') {
      // A profile that polls faster than a request times out has asked again already, and a start has its own pace.
      if (this.#profile.pollNs <= this.#profile.windowNs || this.#startedMono !== null) return false;
      // An outage gets one series of follow-ups, not one in each interval.
      if (this.#unanswered > maxFollowUps.unanswered) return false;
    }
    if (this.#followUps >= maxFollowUps[cause]) return false;
    if (!this.#canSpare(wallNs, cause === 'late' ? KEPT_FROM_LATE_SAMPLES : 0)) return false;
    this.#nextMono = min(this.#nextMono, mono + this.#paced(this.#profile.startPollNs));
    this.#isFollowUp = true;
    return true;
  }

  #canSpare(wallNs: bigint, kept: number): boolean {
    this.#budget = refill(this.#budget, this.#profile, wallNs);
    return this.#backOff.pollFactor === 1 && hasToSpare(this.#budget, this.#profile, kept);
  }

  /**
   * Asks these addresses beside the schedule, each as soon as it has rested, in place of those of an earlier call. That includes an
   * address which was excluded for its wrong time. The requests of one start stay. Keeping the whole share for starts would let
   * a vote, during which nobody is audited, last most of an hour after two rounds of reboots and a power cut.
   *
   * @returns the addresses that the budget allows, from the beginning of the list
   */
  askAtOnce(addresses: readonly string[], mono: bigint, wallNs: bigint): readonly string[] {
    const afforded = addresses
      .filter((address) => this.#mayAskAtOnce(address, wallNs))
      .filter((_address, before) => this.#canVote(wallNs, before));
    this.#urgent = afforded.length === 0 ? null : { addresses: afforded, mono };
    return afforded;
  }

  #canVote(wallNs: bigint, promised: number): boolean {
    const ofFurtherStarts = Math.max(0, this.#profile.budgetStartShare - this.#keptForOneStart);
    return this.#canSpare(wallNs, promised - ofFurtherStarts);
  }

  #mayAskAtOnce(address: string, wallNs: bigint): boolean {
    return this.#backOff.denied?.includes(address) !== true || mayAsk(this.#backOff, address, wallNs);
  }

  #urgentAddress(mono: bigint, wallNs: bigint): string | null {
    if (this.#urgent === null || mono < this.#urgent.mono) return null;
    const askable = this.#urgent.addresses.filter((each) => this.#mayAskAtOnce(each, wallNs));
    const waiting = this.#canVote(wallNs, 0) ? askable : [];
    const restedAt = (address: string): bigint => this.#restsUntil.get(address) ?? mono;
    const address = waiting.find((each) => restedAt(each) <= mono);
    const addresses = waiting.filter((each) => each !== address);
    this.#urgent =
      addresses.length === 0
        ? null
        : { addresses, mono: max(mono + SHORT_PAUSE_NS, addresses.map(restedAt).reduce(min)) };
    return address === undefined ? null : this.#send(address, mono, true);
  }

  // ── waits ──────────────────────────────────────────────────────────────────────────────────────────────────────

  /**
   * The longest time that a start needs for this many samples, if the source's servers answer from now on. Null while there is no address
   * to poll. It allows for the jitter, and for a request to each address that has never answered, such as one without a route.
   */
  timeFor(samples: number, mono: bigint, wallNs: bigint): bigint | null {
    if (this.#askable(wallNs).length === 0) return null;
    if (samples <= 0) return 0n;
    const { jitterPermille, windowNs } = this.#profile;
    const { requests, unknown, isAnyHeard } = this.#costOf(samples, wallNs);
    // Without an address that is known to answer, a silent source has to try each of them at the slow pace.
    const isSearching = !isAnyHeard && this.#unanswered > 0;
    const pause = this.#profile.mayMeetRateLimit ? windowNs + LONGEST_PAUSE_NS : 0n;
    const search = isSearching ? BigInt(unknown) * max(pause, this.#silentInterval(HOUR, wallNs)) : 0n;
    const interval = this.#backOff.pollFactor > 1 ? this.#interval(true) : this.#startInterval(wallNs);
    const first = max(this.#nextMono - mono, this.#waitFor(this.#neededToAsk(wallNs), wallNs));
    const paced = ((search + BigInt(requests - 1) * interval) * BigInt(1000 + jitterPermille)) / 1000n;
    return max(first + paced, this.affordedIn(samples, wallNs)) + windowNs;
  }

  /** Time until the budget allows a start that needs this many samples, whatever the interval of its requests. */
  affordedIn(samples: number, wallNs: bigint): bigint {
    const { requests, unknown, isAnyHeard } = this.#costOf(samples, wallNs);
    const kept = !isAnyHeard && unknown >= UNANSWERED_TO_KEEP ? KEPT_FOR_LOSSES : 0;
    return this.#waitFor(requests + kept, wallNs);
  }

  /** `unknown` addresses may never answer. Each costs a request, and one of them a retry. */
  #costOf(samples: number, wallNs: bigint): { requests: number; unknown: number; isAnyHeard: boolean } {
    const askable = this.#askable(wallNs);
    const heard = askable.filter((address) => this.#rotation.heard.includes(address)).length;
    const unknown = Math.max(0, askable.length - Math.max(heard, this.#profile.addressesNeeded));
    return { requests: samples + unknown + Math.min(unknown, 1), unknown, isAnyHeard: heard > 0 };
  }

  #waitFor(requests: number, wallNs: bigint): bigint {
    return waitFor(refill(this.#budget, this.#profile, wallNs), this.#profile, requests);
  }
}
