/**
 * Delivers notices to the contacts of subscribers. Only the leader sends, and its successor continues from the log, so a message may be
 * sent twice (with the same number) but is never lost. Each contact gets its notices in order. Failed attempts are retried with a backoff
 * of up to an hour until the notice expires, unless the recipient is refused permanently.
 */

import type { Contact, SubscriberDetails } from '#state-machine/subscribers/details.js';
import type { Mailbox } from '#state-machine/subscribers/subscribers.js';
import { hexOf } from '#base/bytes.js';
import type { Logger } from '../../core/environment.js';
import { DeliveryAlarms, type PendingDelivery } from './alarms.js';
import type { Attachment, DeliveryAttempt, DeliveryFailure, Transport } from './transport.js';
import { HOUR_MS, DAY_MS } from '#base/time/types.js';
import { MAX_NOTICES_SENT, type NoticeSent } from '#state-machine/subscribers/delivery-results.js';
import type { ContainedFaults, Job } from '../../core/health/contained-faults.js';
import type { RenderedNotice } from '#reporting/notices/index.js';

/** What the dispatcher needs of its node. */
export interface DispatcherHost {
  readonly faults: ContainedFaults;
  readonly isLeader: () => boolean;
  /** A subscriber's value is replaced on every change, so comparing by identity detects one. */
  readonly subscribers: () => ReadonlyMap<string, object>;
  /** Leaf of the newest notice. */
  readonly newest: () => number | undefined;
  /** The number that subscribers see. It differs from the leaf after a recovery, which reuses leaf indexes. */
  readonly numberOf: (leaf: number) => number;
  readonly mailbox: (subscriber: string) => Mailbox;
  readonly details: (hash: Uint8Array) => Promise<SubscriberDetails | null>;
  readonly write: (notice: number, to: SubscriberDetails) => Promise<RenderedNotice | null>;
  /** The attachments of an e-mail; null while this node lacks them. Never rejects. */
  readonly files: (rendered: RenderedNotice, to: SubscriberDetails) => Promise<readonly Attachment[] | null>;
  /** Resolves with false if the results may not have been committed. */
  readonly record: (results: readonly NoticeSent[]) => Promise<boolean>;
  readonly close: () => void;
}

type Channel = Contact['way'];

const POLL_MS = 1_000;
/** The limit is per transport, so that a slow mail server holds up no webhook. */
const MAX_IN_FLIGHT = 8;
/** Later retries are an hour apart. Greylisting lets a second attempt through after some minutes. */
const BACKOFF_MS = [60_000, 120_000, 300_000, 600_000, 1_200_000] as const;
/** A mistaken Retry-After must not use up the 30 days until a notice expires. */
const MAX_RETRY_AFTER_MS = DAY_MS;
/** An unavailable transport recovers for all contacts at once, so it is retried more often than a single contact. */
const MAX_OUTAGE_BACKOFF_MS = 300_000;
/** A restart of the mail server is over before this many attempts have failed. */
const OUTAGE_ALARM_FAILURES = 3;
/** A transient failure raises the alarm when it has lasted this long. */
const OVERDUE_MS = HOUR_MS;
/** A record, a subscriber's details or a report that this node lacks is written or fetched within seconds. */
const DATA_RETRY_MS = 2_000;
/** After this long an e-mail is sent without its attachments, because a notice of a stop or a stolen key may be queued behind it. */
const FILES_TIMEOUT_MS = 300_000;
/** A deferral is recorded when its cause changes, but a server that answers differently each time must not fill the log. */
const MAX_DEFERRALS_A_DAY = 8;

const noMailServer = {
  reply: 'no mail server',
  cause: 'this node, which leads, has no mail server; add notices.smtp to its configuration',
};

const failedAttempt = {
  scope: 'contact',
  isAlarming: true,
  reply: 'internal error',
  cause: 'the node has met a bug, which INTERNAL_ERROR names',
} as const;

const DELIVERY: Job = { name: 'the delivery of notices', consequence: 'The node tries again' };
const deliveryTo = (subscriber: string): Job => ({
  ...DELIVERY,
  name: `the delivery of notices to subscriber ${subscriber}`,
});

/** The delivery state of one contact. Times are in ms, of the clock `now`. */
interface ContactState {
  /** Null until the subscriber's details have been read. */
  way: Channel | null;
  /** Leaf of the next notice as this node knows it: the record of the last one may not be committed yet. */
  next: number;
  failures: number;
  notBefore: number;
  /** The last failure, and when the first one since the last success happened. */
  failure: (PendingDelivery & { readonly since: number }) | null;
  /** The deferrals that were recorded in the day that began at `since`. */
  recorded: { readonly since: number; readonly count: number; readonly reply: string } | null;
  withoutFilesSince: number | null;
  /** Since when this node cannot read the notice or the subscriber's details. */
  unreadableSince: number | null;
}

/** The delivery states of one subscriber's contacts. They are dropped when its details change. */
interface SubscriberQueue {
  readonly details: string;
  readonly lanes: readonly ContactState[];
  /** Keeps polls cheap while thousands of notices wait: the subscriber is skipped until `until`, or until `state` or `newest` changes. */
  idle: { readonly state: object; readonly newest: number | undefined; readonly until: number } | null;
}

interface Outage extends DeliveryFailure {
  readonly failures: number;
  readonly notBefore: number;
  readonly isAlarming: boolean;
}

type Target = Omit<NoticeSent, 'outcome' | 'reply'>;

const newContactState = (): ContactState => ({
  way: null,
  next: 0,
  failures: 0,
  notBefore: 0,
  failure: null,
  recorded: null,
  withoutFilesSince: null,
  unreadableSince: null,
});

/** One mail server answers for all contacts. A webhook answers for itself, unless the operator's proxy blocks the request. */
function scopeOf(way: Channel, isBlocked: boolean): PendingDelivery['scope'] {
  if (way === 'email') return 'reply';
  return isBlocked ? 'transport' : 'contact';
}

export class Dispatcher {
  readonly #host: DispatcherHost;
  readonly #transports: Readonly<Record<Channel, Transport | null>>;
  readonly #alarms: DeliveryAlarms;
  readonly #now: () => number;
  /** By subscriber. */
  readonly #queues = new Map<string, SubscriberQueue>();
  readonly #inFlight = new Set<ContactState>();
  readonly #outages = new Map<Channel, Outage>();
  #results: NoticeSent[] = [];
  #isRecording = false;
  readonly #timer: NodeJS.Timeout;

  constructor(
    host: DispatcherHost,
    transports: Readonly<Record<Channel, Transport | null>>,
    logger: Logger,
    now: () => number = () => performance.now(),
  ) {
    this.#host = host;
    this.#transports = transports;
    this.#alarms = new DeliveryAlarms(logger);
    this.#now = now;
    this.#timer = setInterval(() => host.faults.attempt(DELIVERY, () => this.poll()), POLL_MS);
  }

  /** For `taactl status`. */
  get warnings(): readonly string[] {
    return this.#alarms.warnings;
  }

  /** Records results, starts the attempts that are due, and updates the alarms. */
  poll(): void {
    void this.#record();
    if (!this.#host.isLeader()) {
      // The next leader starts from the log, and so will this node when it leads again.
      this.#queues.clear();
      this.#outages.clear();
      this.#alarms.onLeadershipLost();
      return;
    }
    const subscribers = this.#host.subscribers();
    const newest = this.#host.newest();
    for (const subscriber of this.#queues.keys())
      if (!subscribers.has(subscriber)) this.#queues.delete(subscriber);
    for (const [subscriber, state] of subscribers) {
      const idle = this.#queues.get(subscriber)?.idle;
      if (idle?.state === state && idle.newest === newest && idle.until > this.#now()) continue;
      this.#host.faults.attempt(deliveryTo(subscriber), () => {
        const mailbox = this.#host.mailbox(subscriber);
        const queue = this.#queueOf(subscriber, mailbox);
        queue.idle = { state, newest, until: this.#startDue(subscriber, mailbox, queue) };
      });
    }
    this.#alarms.update(this.#failing());
  }

  /** Cancels the backoff of a transport that has just been seen to work. */
  retryNow(way: Channel): void {
    this.#outages.delete(way);
    for (const queue of this.#queues.values()) {
      queue.idle = null;
      for (const lane of queue.lanes) if (lane.way === way) lane.notBefore = 0;
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#host.close();
    for (const transport of Object.values(this.#transports)) transport?.close();
  }

  #queueOf(subscriber: string, mailbox: Mailbox): SubscriberQueue {
    const details = mailbox.details === null ? '' : hexOf(mailbox.details);
    const known = this.#queues.get(subscriber);
    if (known?.details === details) return known;
    const queue: SubscriberQueue = { details, lanes: mailbox.contacts.map(newContactState), idle: null };
    this.#queues.set(subscriber, queue);
    return queue;
  }

  /** @returns when the next attempt for this subscriber is due */
  #startDue(subscriber: string, { details, contacts }: Mailbox, queue: SubscriberQueue): number {
    if (details === null) return Infinity;
    const due = queue.lanes.map((lane, contact) => {
      const notice = contacts[contact]?.find(({ leaf }) => leaf >= lane.next)?.leaf;
      // An expired notice no longer counts as a failure.
      if (notice === undefined) lane.failure = null;
      if (notice === undefined || this.#inFlight.has(lane)) return Infinity;
      if (lane.notBefore > this.#now()) return lane.notBefore;
      if (this.#countInFlight(lane.way) >= MAX_IN_FLIGHT) return 0;
      this.#inFlight.add(lane);
      const target = { subscriber, contact, details, notice };
      void this.#attempt(target, lane)
        .catch((error: unknown) => {
          this.#host.faults.report(deliveryTo(subscriber), error);
          this.#backOff(lane);
          this.#defer(target, lane, { ...failedAttempt, way: lane.way ?? 'email' });
        })
        .finally(() => {
          this.#inFlight.delete(lane);
          queue.idle = null;
        });
      return Infinity;
    });
    return Math.min(...due, Infinity);
  }

  #countInFlight(way: Channel | null): number {
    return [...this.#inFlight].filter((lane) => lane.way === way).length;
  }

  *#failing(): Generator<PendingDelivery> {
    for (const { lanes } of this.#queues.values())
      for (const { failure } of lanes)
        if (failure !== null)
          yield { ...failure, isAlarming: failure.isAlarming || this.#now() - failure.since >= OVERDUE_MS };
  }

  async #attempt(target: Target, lane: ContactState): Promise<void> {
    const details = await this.#host.details(target.details);
    const contact = details?.contacts[target.contact];
    // The details were erased, or have not reached this node yet.
    if (details === null || contact === undefined) {
      this.#awaitRecord(target, lane);
      return;
    }
    const { way, address } = contact;
    lane.way = way;
    if (this.#countInFlight(way) > MAX_IN_FLIGHT) return;
    const transport = this.#transports[way];
    if (transport === null) {
      this.#handleResult(target, way, lane, { kind: 'blocked', ...noMailServer });
      return;
    }
    const outage = this.#outages.get(way);
    if (outage !== undefined && outage.notBefore > this.#now()) {
      this.#deferForOutage(target, way, lane, outage);
      return;
    }
    const rendered = await this.#host.write(target.notice, details);
    if (rendered === null) {
      this.#awaitRecord(target, lane);
      return;
    }
    lane.unreadableSince = null;
    const files = way === 'email' ? await this.#host.files(rendered, details) : [];
    if (files === null && this.#now() - (lane.withoutFilesSince ??= this.#now()) < FILES_TIMEOUT_MS) {
      this.#awaitData(lane);
      return;
    }
    const numbered = { ...rendered, notice: this.#host.numberOf(target.notice) };
    const to = { subscriber: target.subscriber, details: hexOf(target.details), language: details.language };
    this.#handleResult(
      target,
      way,
      lane,
      await transport.send({ ...to, letter: numbered, address, files: files ?? [] }),
    );
  }

  #handleResult(target: Target, way: Channel, lane: ContactState, attempt: DeliveryAttempt): void {
    if (attempt.kind === 'unavailable') {
      this.#deferForOutage(target, way, lane, this.#noteOutage(way, attempt));
      return;
    }
    this.#outages.delete(way);
    if (attempt.kind === 'deferred' || attempt.kind === 'blocked') {
      const { reply, cause } = attempt;
      const isBlocked = attempt.kind === 'blocked';
      this.#defer(target, lane, { way, reply, cause, scope: scopeOf(way, isBlocked), isAlarming: isBlocked });
      this.#backOff(lane, attempt.kind === 'deferred' ? attempt.retryAfterMs : 0);
      return;
    }
    Object.assign(lane, newContactState(), { way, next: target.notice + 1 });
    this.#enqueueResult(target, attempt.kind, attempt.reply);
    if (attempt.kind === 'refused') this.#alarms.refused(target, attempt.reply);
  }

  #noteOutage(
    way: Channel,
    { reply, cause, isPermanent }: Extract<DeliveryAttempt, { kind: 'unavailable' }>,
  ): Outage {
    const known = this.#outages.get(way);
    // Attempts that were in flight together count as one failure.
    if (known !== undefined && known.notBefore > this.#now()) return known;
    const failures = (known?.failures ?? 0) + 1;
    const notBefore = this.#now() + Math.min(MAX_OUTAGE_BACKOFF_MS, 5_000 * 2 ** failures);
    const outage = {
      reply,
      cause,
      failures,
      notBefore,
      isAlarming: isPermanent || failures >= OUTAGE_ALARM_FAILURES,
    };
    this.#outages.set(way, outage);
    return outage;
  }

  #deferForOutage(
    target: Target,
    way: Channel,
    lane: ContactState,
    { reply, cause, notBefore, isAlarming }: Outage,
  ): void {
    this.#defer(target, lane, { way, reply, cause, scope: 'transport', isAlarming });
    lane.notBefore = notBefore;
  }

  /** Defers the notice. The log records the first failure, each change of its cause, and one reminder a day. */
  #defer(target: Target, lane: ContactState, failure: Omit<PendingDelivery, keyof Target>): void {
    const now = this.#now();
    const { reply } = failure;
    lane.failure = { ...target, ...failure, since: lane.failure?.since ?? now };
    const today = lane.recorded !== null && now - lane.recorded.since < DAY_MS ? lane.recorded : null;
    if (today !== null && (today.reply === reply || today.count >= MAX_DEFERRALS_A_DAY)) return;
    lane.recorded = { since: today?.since ?? now, count: (today?.count ?? 0) + 1, reply };
    this.#enqueueResult(target, 'deferred', reply);
  }

  /** Waits for the notice or the address to become readable, and raises an alarm if that takes too long. */
  #awaitRecord(target: Target, lane: ContactState): void {
    this.#awaitData(lane);
    if (this.#now() - (lane.unreadableSince ??= this.#now()) < FILES_TIMEOUT_MS) return;
    this.#defer(target, lane, {
      way: lane.way ?? 'email',
      reply: 'unreadable on the leader',
      cause: `the leader cannot read notice ${target.notice} or the details of subscriber ${target.subscriber}; let another node lead. If taactl subscriber show ${target.subscriber} cannot read the details either, enter them again with taactl subscriber set`,
      scope: 'transport',
      isAlarming: true,
    });
  }

  #awaitData(lane: ContactState): void {
    lane.notBefore = this.#now() + DATA_RETRY_MS;
  }

  #backOff(lane: ContactState, retryAfterMs = 0): void {
    const pause = Math.max(BACKOFF_MS[lane.failures] ?? HOUR_MS, Math.min(retryAfterMs, MAX_RETRY_AFTER_MS));
    lane.notBefore = this.#now() + pause;
    lane.failures += 1;
  }

  /** Apply would refuse the whole batch for one reply that is too long. */
  #enqueueResult(target: Target, outcome: NoticeSent['outcome'], reply: string): void {
    this.#results.push({ ...target, outcome, reply: reply.slice(0, 32) });
  }

  async #record(): Promise<void> {
    if (this.#isRecording || this.#results.length === 0) return;
    this.#isRecording = true;
    const results = this.#results.splice(0, MAX_NOTICES_SENT);
    const isRecorded = await this.#host.record(results).catch((error: unknown) => {
      this.#host.faults.report(DELIVERY, error);
      return false;
    });
    // This leader will not send these notices again, so it must record them. Apply ignores a result that it has already.
    if (!isRecorded && this.#host.isLeader()) this.#results.unshift(...results);
    this.#isRecording = false;
  }
}
