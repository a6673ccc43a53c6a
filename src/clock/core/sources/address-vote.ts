/** Runs an inquiry (./inquiry.ts): asks all addresses at once, says when their answers suffice, and excludes the outvoted ones. */

import { clamp, MINUTE } from '#base/time/types.js';
import type { Bound } from '../bound.js';
import type { ClockProfile } from '../profile.js';
import type { Timekeeper } from '../timekeeper.js';
import { Inquiry, type Majority, type Side } from './inquiry.js';
import type { Answer } from './sample-reports.js';
import type { SourceSet } from './source-set.js';

/** With fewer addresses, two that contradict each other leave no majority. */
export const ADDRESSES_TO_VOTE = 3;

/** This many addresses must agree before another is excluded. So at least this many stay in use. */
const ADDRESSES_TO_EXCLUDE = 2;

interface OpenVote {
  readonly inquiry: Inquiry<Answer>;
  /** When the addresses were last asked, and the number of answers until then; null before the first time. */
  asked: { readonly mono: bigint; readonly answers: number } | null;
  answeredMono: bigint;
  isReported: boolean;
}

export class AddressVote {
  readonly #time: Timekeeper;
  readonly #sources: SourceSet;
  readonly #profile: ClockProfile;
  #open: OpenVote | null = null;

  constructor(time: Timekeeper, sources: SourceSet, profile: ClockProfile) {
    this.#time = time;
    this.#sources = sources;
    this.#profile = profile;
  }

  get isOpen(): boolean {
    return this.#open !== null;
  }

  /** Addresses that stay divided are left to the usual polling, because more requests would only use up the budget. */
  get needsAnswers(): boolean {
    return this.#open !== null && this.#open.inquiry.answers < 2 * this.#profile.samplesNeeded;
  }

  /** @param incumbent what the clock knew; null if it has dropped that */
  open(incumbent: Bound | null, challenger: Side<Answer>): void {
    const inquiry = new Inquiry(incumbent, challenger, this.#profile.rhoColdPpb);
    this.#open = { inquiry, asked: null, answeredMono: this.#time.now.mono, isReported: false };
  }

  close(): void {
    if (this.#open !== null) this.#sources.askAtOnce(() => [], this.#time.now);
    this.#open = null;
  }

  /** One answer in an outage must not pause the audits until the outage ends. The next contradiction opens a new vote. */
  closeIfUnanswered(): void {
    if (this.#open === null) return;
    const { mono, wallNs } = this.#time.now;
    const { staleAfterNs } = this.#profile;
    // A few lost packets can make all addresses look silent. They must neither restart a vote nor end a tie.
    const seemsSilent = this.needsAnswers && this.#sources.answeringReferences(wallNs).length === 0;
    const timeoutNs = seemsSilent ? clamp(staleAfterNs, 0n, MINUTE) : 2n * staleAfterNs;
    if (mono - this.#open.answeredMono > timeoutNs) this.close();
  }

  add(answer: Answer): void {
    if (this.#open === null) return;
    this.#open.inquiry.add(answer);
    this.#open.answeredMono = this.#time.now.mono;
  }

  /** Asks every address, those without a vote first, and again for as long as that brings answers. */
  askOn(): void {
    if (this.#open === null || !this.needsAnswers) return;
    const { inquiry, asked } = this.#open;
    const { now } = this.#time;
    const { startPollNs } = this.#profile;
    if (asked !== null && (inquiry.answers === asked.answers || now.mono - asked.mono < startPollNs)) return;
    this.#open.asked = { mono: now.mono, answers: inquiry.answers };
    const hasHeard = (address: string): number => Number(inquiry.hasHeard(address));
    this.#sources.askAtOnce((addresses) => addresses.toSorted((a, b) => hasHeard(a) - hasHeard(b)), now);
  }

  /** Closes the vote if it is decided. @returns null until then */
  takeMajority(): Majority<Answer> | null {
    if (this.#open === null) return null;
    const { inquiry, isReported } = this.#open;
    const { isServing, waitsAfterJump, now, out } = this.#time;
    const answering = this.#sources.answeringReferences(now.wallNs);
    const majority = inquiry.majorityOf(answering, this.#sources.referencesMissedOnce(now.wallNs));
    const isComplete =
      inquiry.answers >= this.#profile.samplesNeeded &&
      answering.every((address) => inquiry.hasHeard(address));
    // Overturning a time that was served takes as much as a start, and the word of every address that may have shaped that time.
    const overturns = (isServing || waitsAfterJump) && majority?.isIncumbent === false;
    if (majority !== null && (!overturns || (isComplete && this.#hasEnoughAddresses(majority)))) {
      this.close();
      return majority;
    }
    if (isComplete && !this.needsAnswers && answering.length > 0 && !isReported) {
      this.#open.isReported = true;
      const detail =
        `of the addresses that answer (${answering.join(', ')}), too few agree on one time, so nobody is audited here: ` +
        'add another server of UTC(NICT) to the addresses of the reference, or remove the one that is wrong';
      out.anomaly('tooFewAddresses', null, detail);
    }
    return null;
  }

  #hasEnoughAddresses({ addresses, answers }: Majority<Answer>): boolean {
    return (
      addresses.length >= this.#profile.addressesNeeded || answers.some(({ source }) => source.isReceiver)
    );
  }

  /** A majority may be wrong too, so each exclusion is recorded, and tested again within a day. */
  excludeOutvoted({ addresses, outvoted }: Majority<Answer>): void {
    const { now, out } = this.#time;
    if (addresses.length < ADDRESSES_TO_EXCLUDE) return;
    for (const { source, address } of outvoted) {
      const isNews = !source.polling.isOnTrial(address);
      source.polling.exclude(address, now.wallNs);
      const detail = `${address} is contradicted by ${addresses.join(', ')}: it is not used until it agrees again`;
      if (isNews) out.anomaly('addressOutvoted', source.config.name, detail);
      out.requestPersist();
    }
  }
}
