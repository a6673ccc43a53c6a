/**
 * Decides which source to poll, and when. At a start requests are frequent and use a reserved share of the budget. Later they are only as
 * frequent as the bound requires. No address is polled more often than its operator allows.
 */

import { NS_PER_S } from '#base/time/types.js';
import { AddressMonitor } from './address-monitor.js';
import type { Continuity } from '../continuity/continuity.js';
import type { SourceFaultCode } from '../events.js';
import { ADDRESSES_TO_VOTE } from './address-vote.js';
import type { ClockProfile } from '../profile.js';
import type { ReferenceSamples } from './reference-samples.js';
import type { SourceSet } from './source-set.js';
import type { Timekeeper } from '../timekeeper.js';

type VoteState = Pick<ReferenceSamples, 'isQuestioned' | 'needsVotes'>;
type DisputeState = Pick<Continuity, 'mayEndDispute' | 'isHeldByDispute'>;

export class SourcePoller {
  readonly #time: Timekeeper;
  readonly #sources: SourceSet;
  readonly #pollNs: bigint;
  readonly #vote: VoteState;
  readonly #dispute: DisputeState;
  readonly #addresses: AddressMonitor;

  constructor(
    time: Timekeeper,
    sources: SourceSet,
    { pollNs }: Pick<ClockProfile, 'pollNs'>,
    vote: VoteState,
    dispute: DisputeState,
  ) {
    this.#time = time;
    this.#sources = sources;
    this.#pollNs = pollNs;
    this.#vote = vote;
    this.#dispute = dispute;
    this.#addresses = new AddressMonitor(time.limits);
  }

  /** A source's name was resolved. */
  onAddresses(name: string, addresses: readonly string[]): void {
    const source = this.#sources.get(name);
    source?.polling.setAddresses(addresses);
    if (addresses.length > 0) source?.setFault(null);
  }

  /** A request was answered, or has timed out. */
  onRequestEnded(name: string, address: string): void {
    const { mono, wallNs } = this.#time.now;
    this.#sources.get(name)?.polling.ended(address, mono, wallNs);
  }

  /** Reports that a source cannot be polled at all, once per fault. */
  onSourceFault(name: string, code: SourceFaultCode, detail: string): void {
    if (this.#sources.get(name)?.setFault({ code, detail }) === true)
      this.#time.out.anomaly(code, name, detail);
  }

  /**
   * Time until there are enough samples to serve time, if every request is answered: from the polling intervals and budgets of
   * the references, which are asked in parallel. 0 while time is served; null if an operator must act, a peer contradicts this
   * clock, chronyd must settle first, or no reference can be asked.
   */
  timeToSynchronisation(): bigint | null {
    const { isServing, waitsForOperator, takesSamples, inDoubt, limits, tracker, now } = this.#time;
    if (isServing) return 0n;
    const { mayEndDispute, isHeldByDispute } = this.#dispute;
    const needsPerson = (waitsForOperator && !mayEndDispute) || isHeldByDispute;
    if (needsPerson || !takesSamples || inDoubt || this.#addresses.isShort) return null;
    const missing = Math.max(1, limits.samplesNeeded - tracker.samples);
    return this.#sources.timeFor(missing, now.mono, now.wallNs);
  }

  /**
   * How long the polling budgets would delay service after a restart now. Budgets persist, so repeated restarts use them up. Null if no
   * reference can be polled.
   */
  delayOfRestart(): bigint | null {
    const { limits, now } = this.#time;
    return this.#sources.affordedIn(limits.samplesNeeded, now.mono, now.wallNs);
  }

  checkAddresses(): void {
    const { samples, addresses } = this.#time.tracker;
    const detail = this.#addresses.check({ samples, addresses, known: this.#sources.referenceAddresses() });
    if (detail !== null) this.#time.out.anomaly('tooFewAddresses', null, detail);
  }

  /** Sends all requests that are due. */
  pollDueSources(): void {
    const { now, out, disruptedMono } = this.#time;
    const due = this.#sources.due(
      now.mono,
      now.wallNs,
      this.#isStartingUp(),
      this.#addressesWanted(),
      // With a long path to the reference the bound may grow too wide to serve within the longer interval. The clock would
      // start again each time, and the budget would never be refilled.
      this.#time.canServeFor((this.#pollNs * 4n) / 3n),
      // On a leased line, the earlier bound is stale long before the monitors' next turn.
      this.#dispute.mayEndDispute ? disruptedMono : null,
    );
    for (const { source, address } of due) {
      const { name, profile } = source.config;
      if (address !== null) {
        out.push({ kind: 'ask', source: name, address });
        // Where requests are scarce, each one is stored, so that a crash loop cannot exceed the budget.
        if (profile.startPollNs >= NS_PER_S) out.requestPersist();
      }
      if (source.budgetJustExhausted()) {
        const detail = 'the polling budget is used up; polling waits until it refills';
        out.anomaly('budgetExhausted', name, detail);
      }
    }
  }

  /**
   * Whether samples are still missing, so that requests are sent at the interval of a start and from its share of the budget.
   */
  #isStartingUp(): boolean {
    const { takesSamples, isServing, tracker, limits } = this.#time;
    // A clock that its frequency standard has started serves without samples. It hurries once the reference is back.
    if (!takesSamples || (isServing && tracker.samples === 0)) return false;
    // A resumed clock only wants its estimate back, which is not worth the requests of a later start.
    if (isServing && tracker.resumedWith !== null && this.#sources.isBudgetLow) return false;
    // A tie gives no samples, and would use up the requests that the start needs once the tie is over.
    if (!isServing && this.#vote.isQuestioned) return this.#vote.needsVotes;
    return tracker.samples < limits.samplesNeeded;
  }

  /** Number of addresses that must answer before silent ones are skipped. */
  #addressesWanted(): number {
    const { isServing, limits, tracker } = this.#time;
    if (isServing && tracker.addresses >= limits.addressesNeeded) return 1;
    if (this.#vote.needsVotes) return ADDRESSES_TO_VOTE;
    return tracker.addresses < limits.addressesNeeded ? limits.addressesNeeded : 1;
  }
}
