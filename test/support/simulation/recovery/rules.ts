/**
 * Checks that a recovery never lifts a restriction on a TSA. The checker remembers everything that happened in a simulated cluster,
 * including the records that were lost. Its inputs are the orders that people sign and the messages that nodes send to TSAs.
 */
import { isDeepStrictEqual } from 'node:util';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import type {
  NoticeMessage,
  OutcomeMessage,
  SessionResponse,
  StopOrderMessage,
} from '#platform/wire/messages.js';
import type { RenderedNotice } from '#reporting/notices/index.js';
import { demand } from '../violation.js';

/** Stops are told apart by their reasons, because a lost one may have had the number of a later one. */
const numberOf = (reason: string): number => Number(/^stop (\d+)$/.exec(reason)?.[1] ?? 0);

/** Without a wire in between, a message still has all fields of the rendered notice. */
type SentNotice = NoticeMessage & Partial<Pick<RenderedNotice, 'recordedTime'>>;

/** A node that has read more records may judge a notice's time otherwise, and only that may change the text. */
const isSameNotice = (one: SentNotice, other: SentNotice): boolean =>
  one.subject === other.subject &&
  isDeepStrictEqual(one.values, other.values) &&
  (one.text === other.text || one.recordedTime !== other.recordedTime);

/** What one TSA has been told, across all histories. */
export class TsaRules {
  readonly name: string;
  /** The stop that it obeys. */
  stop: StopOrderMessage | null = null;
  checks = 0;
  #isHeld = false;
  /** Numbers jump at a recovery only from version 7 on. */
  #numbersJump = true;
  #stopsOrdered = 0;
  #stopsReleased = 0;
  readonly #certificates = new Map<number, string>();
  readonly #notices = new Map<number, SentNotice[]>();
  #lastNotice = -1;
  /** Notices of lost records that were passed on to its program since the last recovery. */
  #toldOfLoss = 0;

  constructor(name: string) {
    this.name = name;
  }

  /** The reason for the next stop order. */
  nextStop(): string {
    this.#stopsOrdered += 1;
    return `stop ${this.#stopsOrdered}`;
  }

  recovered(version: number): void {
    this.#isHeld = true;
    this.#numbersJump &&= version >= 7;
    this.#toldOfLoss = 0;
  }

  /** People sign that the hold ends. */
  signedHoldRelease(): void {
    this.#isHeld = false;
  }

  /** People release the stop with this reason. That also ends the earlier ones that it replaced, but no later one that was lost. */
  signedStopRelease(reason: string): void {
    this.#stopsReleased = Math.max(this.#stopsReleased, numberOf(reason));
  }

  told(message: SessionResponse): void {
    this.checks += 1;
    // A stop that is not committed yet has no number, and may be refused in the end.
    if (message.kind === 'stopOrder' && message.order !== 0)
      this.#obey({ order: message.order, reason: message.reason });
    else if (message.kind === 'stopRelease' && message.order === this.stop?.order) this.#drop();
    else if (message.kind === 'welcome') this.#welcomed(message);
    else if (message.kind === 'outcome' && message.receipt.length > 0) this.#certified(message);
    else if (message.kind === 'notice') this.#noticed(message);
  }

  /** SubscribersAreTold: an SDK passes a notice on only if its number is higher than all before. */
  get wasToldOfLoss(): boolean {
    return !this.#numbersJump || this.#toldOfLoss > 0;
  }

  /** HeldUntilReleased: no session opens after a recovery before people have signed for the device. */
  #welcomed({ stop, released }: Extract<SessionResponse, { kind: 'welcome' }>): void {
    demand(
      !this.#isHeld,
      'HeldUntilReleased',
      () => `${this.name} is welcomed, but nobody has signed for it`,
    );
    if (stop !== null) this.#obey(stop);
    else if (released?.order === this.stop?.order) this.#drop();
  }

  /** An older stop does not stand for a newer one. */
  #obey(stop: StopOrderMessage): void {
    if (numberOf(stop.reason) < numberOf(this.stop?.reason ?? '')) this.#drop();
    this.stop = stop;
  }

  /** StopEndsByRelease: a TSA drops a stop only after people have signed a release that is newer. */
  #drop(): void {
    const number = numberOf(this.stop?.reason ?? '');
    demand(number <= this.#stopsReleased, 'StopEndsByRelease', () => `${this.name} drops stop ${number}`);
    this.stop = null;
  }

  /** NumberNamesOneAudit, TenDigits. */
  #certified({ sequence, receipt }: OutcomeMessage): void {
    const certificate = hexOf(sha256(decodeReceipt(receipt).certificate));
    const known = this.#certificates.get(sequence) ?? certificate;
    demand(
      !this.#numbersJump || known === certificate,
      'NumberNamesOneAudit',
      () => `${this.name} has two certificates of audit ${sequence}`,
    );
    demand(sequence < 1e10, 'TenDigits', () => `${this.name} has audit ${sequence}`);
    this.#certificates.set(sequence, certificate);
  }

  /** NumberNamesOneNotice. */
  #noticed(sent: SentNotice): void {
    const { notice, topic } = sent;
    const known = this.#notices.getOrInsert(notice, []);
    demand(
      !this.#numbersJump || known.every((earlier) => isSameNotice(earlier, sent)),
      'NumberNamesOneNotice',
      () => `${this.name} has two notices ${notice}`,
    );
    known.push(sent);
    if (notice <= this.#lastNotice) return;
    this.#lastNotice = notice;
    if (topic === 'recordsLost') this.#toldOfLoss += 1;
  }
}
