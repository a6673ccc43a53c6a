/**
 * The polling schedule of one source. Each source has its own interval and budget, and rotates through its addresses. Nothing is sent here:
 * `due` returns the address to poll.
 */

import {
  afterKiss,
  relaxBackOff,
  fullBudget,
  hasToSpare,
  isLow,
  excludeAddress,
  withoutDenials,
  mayAsk,
  noBackOff,
  refill,
  spend,
  waitFor,
  limitBackOff,
  type BackOff,
  type Budget,
} from '../budget.js';
import type { SourceMemory } from '../memory.js';
import type { ClockProfile } from '../profile.js';
import type { SampleDoubt } from '../tracker.js';

/** Retry interval while the source has no address yet, so that its first request does not wait for a whole polling interval. */
const NO_ADDRESS_NS = 100_000_000n;

/** After this many responses without a RATE, the server is assumed to accept twice as many requests. */
const RESPONSES_TO_RELAX = 24;

/** One in this many polls goes to a skipped address, to notice when it answers again. */
const POLLS_PER_RETRY = 8;

type FollowUpCause = SampleDoubt['kind'] | 'unanswered';

/** Maximum number of follow-up requests in a row after a doubtful sample or a timeout. */
const maxFollowUps: Readonly<Record<FollowUpCause, number>> = { late: 3, displaced: 1, unanswered: 4 };

/** On a path with jitter, late samples would use up every spare request. They leave this many for lost packets, which cost more. */
const KEPT_FOR_LOSSES = 2;

export class SourcePolling {
  readonly #profile: ClockProfile;
  #budget: Budget;
  #backOff: BackOff;
  #addresses: readonly string[] = [];
  #cursor = 0;
  /** Addresses whose last request gave no sample, in the order of these requests. */
  #silent: readonly string[] = [];
  /** Polls since a skipped address was last retried. */
  #pollsSinceRetry = 0;
  #nextMono: bigint;
  /** When this run sent its last request; null if none. */
  #askedMono: bigint | null = null;
  #startingUp = false;
  #wanted: number;
  #canWait = true;
  #exhausted = false;
  /** The next request follows up a doubtful sample or a timeout. */
  #isFollowUp = false;
  /** Number of follow-up requests in a row. */
  #followUps = 0;
  /** Responses since the last RATE, or since the back-off factor last changed. */
  #responsesSinceRate = 0;

  constructor(profile: ClockProfile, memory: SourceMemory | undefined, mono: bigint, wallNs: bigint) {
    this.#profile = profile;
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
    return sinceNs < 0n ? pause : sinceNs < pause ? pause - sinceNs : 0n;
  }

  get addresses(): readonly string[] {
    return this.#addresses;
  }

  get budget(): Budget {
    return this.#budget;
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
    return this.#nextMono;
  }

  memory(): SourceMemory {
    return { budget: this.#budget, backOff: this.#backOff };
  }

  setAddresses(addresses: readonly string[]): void {
    this.#addresses = [...addresses];
    this.#silent = this.#silent.filter((address) => addresses.includes(address));
  }

  kiss(code: string, address: string, mono: bigint, wallNs: bigint): void {
    const { pollFactor } = this.#backOff;
    this.#backOff = afterKiss(this.#backOff, code, address, this.#profile, wallNs);
    if (code === 'RATE') this.#responsesSinceRate = 0;
    // Postpone the next request, which was scheduled with the shorter interval.
    const next = mono + this.#interval();
    if (this.#backOff.pollFactor > pollFactor && next > this.#nextMono) this.#nextMono = next;
  }

  /** Excludes an address for a day because its server gives a wrong time. */
  exclude(address: string, wallNs: bigint): void {
    this.#backOff = excludeAddress(this.#backOff, address, wallNs);
  }

  forgetDenials(): void {
    this.#backOff = withoutDenials(this.#backOff);
  }

  /** There was no usable response from this address. */
  unanswered(address: string): void {
    this.#silent = [...this.#silent.filter((other) => other !== address), address];
  }

  /** The server responded with a sample. */
  answered(address: string): void {
    this.#silent = this.#silent.filter((other) => other !== address);
    this.#responsesSinceRate++;
    if (this.#responsesSinceRate < RESPONSES_TO_RELAX) return;
    this.#responsesSinceRate = 0;
    this.#backOff = relaxBackOff(this.#backOff);
  }

  /**
   * Polling interval of a synchronised clock, before jitter. It is a quarter longer while the budget's share for starts is being refilled,
   * unless the bound would then grow too wide to serve.
   */
  #interval(): bigint {
    const interval = this.#profile.pollNs * BigInt(this.#backOff.pollFactor);
    return this.#canWait && isLow(this.#budget, this.#profile) ? (interval * 5n) / 4n : interval;
  }

  /**
   * Polling interval at a start; it is short only if no server has demanded a lower rate. The profile states the interval per server.
   * Several servers are polled in rotation, so the interval is divided by their number.
   */
  #startInterval(wallNs: bigint): bigint {
    if (this.#backOff.pollFactor > 1) return this.#interval();
    const { startPollNs, addressesNeeded } = this.#profile;
    const rotation = this.#rotation(wallNs).length;
    return startPollNs / BigInt(Math.max(1, Math.min(rotation, addressesNeeded)));
  }

  /** A source without a sample for this long counts as silent: three intervals, but at least the time in the profile. */
  staleAfter(): bigint {
    const three = 3n * this.#interval();
    return three > this.#profile.staleAfterNs ? three : this.#profile.staleAfterNs;
  }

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
    if (startingUp && !this.#startingUp) this.#cutPauseShort(wallNs);
    this.#startingUp = startingUp;
    if (mono < this.#nextMono) return null;
    if (this.#addresses.length === 0) {
      this.#nextMono = mono + NO_ADDRESS_NS;
      return null;
    }
    this.#followUps = this.#isFollowUp ? this.#followUps + 1 : 0;
    this.#isFollowUp = false;
    this.#budget = refill(this.#budget, this.#profile, wallNs);
    const interval = startingUp ? this.#startInterval(wallNs) : this.#interval();
    const jitter = (interval * BigInt(Math.round((random * 2 - 1) * this.#profile.jitterPermille))) / 1000n;
    this.#nextMono = mono + interval + jitter;
    const spent = spend(this.#budget);
    if (spent === null) {
      this.#exhausted = true;
      return null;
    }
    // Choose the address after the budget check, so that the rotation does not skip an address that was not polled.
    const address = this.#nextAddress(wallNs);
    if (address === null) return null;
    if (!isLow(spent, this.#profile)) this.#exhausted = false;
    this.#budget = spent;
    this.#askedMono = mono;
    return address;
  }

  /** A clock that has just lost its time does not wait for the end of the normal interval. */
  #cutPauseShort(wallNs: bigint): void {
    if (this.#askedMono === null) return;
    const next = this.#askedMono + this.#startInterval(wallNs);
    if (next < this.#nextMono) this.#nextMono = next;
  }

  /**
   * Schedules an early request after a doubtful sample or a timeout, if the budget has one to spare.
   *
   * @returns whether it was scheduled
   */
  scheduleFollowUp(cause: FollowUpCause, mono: bigint, wallNs: bigint): boolean {
    // A profile that polls faster than a request times out has asked again already.
    if (cause === 'unanswered' && this.#profile.pollNs <= this.#profile.windowNs) return false;
    if (this.#followUps >= maxFollowUps[cause] || this.#backOff.pollFactor > 1) return false;
    this.#budget = refill(this.#budget, this.#profile, wallNs);
    if (!hasToSpare(this.#budget, this.#profile, cause === 'late' ? KEPT_FOR_LOSSES : 0)) return false;
    const soon = mono + this.#profile.startPollNs;
    if (soon < this.#nextMono) this.#nextMono = soon;
    this.#isFollowUp = true;
    return true;
  }

  /**
   * Time needed for this many requests at a start, given this source's interval and budget, if all are answered. Null while there is no
   * address to poll.
   */
  timeFor(requests: number, mono: bigint, wallNs: bigint): bigint | null {
    if (!this.#addresses.some((address) => mayAsk(this.#backOff, address, wallNs))) return null;
    if (requests <= 0) return 0n;
    const first = this.#nextMono > mono ? this.#nextMono - mono : 0n;
    const paced = first + BigInt(requests - 1) * this.#startInterval(wallNs);
    const afforded = this.affordedIn(requests, wallNs);
    return paced > afforded ? paced : afforded;
  }

  /** Time until the budget allows this many requests, whatever their interval. */
  affordedIn(requests: number, wallNs: bigint): bigint {
    return waitFor(refill(this.#budget, this.#profile, wallNs), this.#profile, requests);
  }

  /** Addresses that may be asked and answered their last request with a sample. */
  answering(wallNs: bigint): readonly string[] {
    return this.#askable(wallNs).filter((address) => !this.#silent.includes(address));
  }

  #askable(wallNs: bigint): readonly string[] {
    return this.#addresses.filter((address) => mayAsk(this.#backOff, address, wallNs));
  }

  /**
   * The addresses in rotation. Silent ones are skipped unless too few addresses answer: a host without IPv6 may have been given several
   * IPv6 addresses in a row, and between two responses the bound would grow too wide to serve.
   */
  #rotation(wallNs: bigint): readonly string[] {
    const answering = this.answering(wallNs);
    return answering.length >= this.#wanted ? answering : this.#askable(wallNs);
  }

  #nextAddress(wallNs: bigint): string | null {
    const askable = this.#askable(wallNs);
    const rotation = this.#rotation(wallNs);
    const passedOver = this.#silent.find(
      (address) => askable.includes(address) && !rotation.includes(address),
    );
    if (passedOver !== undefined && ++this.#pollsSinceRetry >= POLLS_PER_RETRY) {
      this.#pollsSinceRetry = 0;
      return this.#nextInRotation([passedOver]);
    }
    return this.#nextInRotation(rotation);
  }

  /** The next candidate in the order of the addresses. */
  #nextInRotation(candidates: readonly string[]): string | null {
    for (let tried = 0; tried < this.#addresses.length; tried++) {
      const address = this.#addresses[this.#cursor % this.#addresses.length];
      this.#cursor++;
      if (address !== undefined && candidates.includes(address)) return address;
    }
    return null;
  }
}
