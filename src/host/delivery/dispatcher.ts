/**
 * Delivers notices to the contacts of subscribers. The leader does it; its successor goes on from what is on record. So a message may be
 * sent twice, with the same number, and none is left out. Each contact gets its messages in their order. Who cannot be reached is
 * tried again after pauses that grow to an hour, for as long as the notice is owed; that is on record at the first failure, and
 * once a day from then on.
 */

import type { Contact, Language, SubscriberDetails } from '../../authority/subscriber-details.js';
import type { Mailbox } from '../../authority/subscribers.js';
import { MAX_NOTICES_SENT, type NoticeSent } from '../../authority/testimony.js';
import type { Notifier } from '../../node/environment.js';
import type { Letter } from '../../node/letters.js';

/** What became of one attempt. */
export type Attempt =
  /** The server of the contact has taken it. `reply`: its codes. */
  | { readonly kind: 'delivered'; readonly reply: string }
  /** It never will. */
  | { readonly kind: 'refused'; readonly reply: string }
  /** Not now. */
  | { readonly kind: 'later'; readonly why: string; readonly reply?: string }
  /** Nobody can be reached on this way. */
  | { readonly kind: 'away'; readonly why: string };

export interface Attachment {
  readonly name: string;
  /** Media type. */
  readonly type: string;
  readonly bytes: Uint8Array;
}

export interface Envelope {
  readonly letter: Letter;
  readonly subscriber: string;
  readonly address: string;
  readonly language: Language;
  /** Only e-mail has any. */
  readonly files: readonly Attachment[];
}

/** How messages leave this node. */
export interface Transport {
  /** Never rejects. */
  send(envelope: Envelope): Promise<Attempt>;
  close(): void;
}

export interface DispatcherHost {
  /** Whether this node is the one that sends. */
  readonly isLeader: () => boolean;
  /** With a value that is another one as soon as anything about the subscriber has changed. */
  readonly subscribers: () => ReadonlyMap<string, object>;
  /** Leaf of the newest notice. */
  readonly newest: () => number | undefined;
  readonly mailbox: (subscriber: string) => Mailbox;
  readonly details: (hash: Uint8Array) => Promise<SubscriberDetails | null>;
  readonly write: (notice: number, to: SubscriberDetails) => Promise<Letter | null>;
  /** What goes with a letter by e-mail; null: it is not at this node yet. Never rejects. */
  readonly files: (letter: Letter, to: SubscriberDetails) => Promise<readonly Attachment[] | null>;
  /** Resolves when it is on record, or was given up. */
  readonly record: (results: readonly NoticeSent[]) => Promise<void>;
  readonly close: () => void;
}

const LOOK_MS = 1_000;
/** Messages that are under way at once. */
const MOST_AT_ONCE = 8;
/** Greylisting lets a second attempt through after some minutes. */
const PAUSES_MS = [60_000, 120_000, 300_000, 600_000, 1_200_000, 3_600_000] as const;
/** While the way itself fails: it is back for everybody at once, and one message finds out. */
const LONGEST_AWAY_MS = 300_000;
/** Nodes fetch a report from each other within seconds. */
const FILES_MS = 2_000;
/** Then the letter goes alone: word of a stop or a stolen key may wait behind it. */
const WITHOUT_FILES_MS = 300_000;
const DAY_MS = 86_400_000;

type Sent = Omit<NoticeSent, 'outcome' | 'reply'>;

/** One contact of one subscriber. */
interface Lane {
  /** Identifies the details that name it. */
  readonly details: string;
  /** Leaf of the next notice, as this node knows it: the record of the last one may still be under way. */
  next: number;
  failures: number;
  /** Unit: ms, as `now`. */
  notBefore: number;
  /** When it was last put on record that this contact is not reached; null: it is. Unit: ms, as `now`. */
  deferredAt: number | null;
  /** Since when the next letter waits for what goes with it. */
  withoutFilesSince: number | null;
}

interface Rest {
  readonly state: object;
  readonly newest: number | undefined;
  /** Unit: ms, as `now`. */
  readonly until: number;
}

export class Dispatcher {
  readonly #office: DispatcherHost;
  readonly #ways: Readonly<Record<Contact['way'], Transport | null>>;
  readonly #notifier: Notifier;
  readonly #now: () => number;
  readonly #lanes = new Map<string, Lane>();
  readonly #busy = new Set<string>();
  /** Thousands of notices may wait for somebody else: who has nothing to get is not looked at again until that changes. */
  readonly #resting = new Map<string, Rest>();
  /** By way: until when nothing is tried, after so many failures. */
  readonly #away = new Map<Contact['way'], { failures: number; notBefore: number; why: string }>();
  #results: NoticeSent[] = [];
  #isRecording = false;
  #waitsForMail = false;
  readonly #timer: NodeJS.Timeout;

  constructor(
    office: DispatcherHost,
    ways: Readonly<Record<Contact['way'], Transport | null>>,
    notifier: Notifier,
    now: () => number = () => performance.now(),
  ) {
    this.#office = office;
    this.#ways = ways;
    this.#notifier = notifier;
    this.#now = now;
    this.#timer = setInterval(() => this.look(), LOOK_MS);
  }

  /** For `taactl status`. */
  get warnings(): readonly string[] {
    const away = [...this.#away].map(([way, { why }]) => `notices by ${way} wait: ${why}`);
    return this.#waitsForMail ? [NO_MAIL, ...away] : away;
  }

  look(): void {
    void this.#record();
    if (!this.#office.isLeader()) {
      // Its successor knows what is on record, and so will this node when it leads again.
      this.#lanes.clear();
      this.#resting.clear();
      this.#away.clear();
      this.#waitsForMail = false;
      return;
    }
    const newest = this.#office.newest();
    for (const [subscriber, state] of this.#office.subscribers()) {
      const rest = this.#resting.get(subscriber);
      if (rest?.state === state && rest.newest === newest && rest.until > this.#now()) continue;
      this.#resting.set(subscriber, { state, newest, until: this.#attend(subscriber) });
    }
  }

  /** Sends what is due. @returns when there may be something again, unless a new notice or other contacts come before */
  #attend(subscriber: string): number {
    const { details, contacts } = this.#office.mailbox(subscriber);
    if (details === null) return Infinity;
    const due = contacts.map((owed, contact) => {
      const lane = this.#laneOf(subscriber, contact, details);
      const notice = owed.find(({ leaf }) => leaf >= lane.next);
      const key = `${subscriber}\n${contact}`;
      if (notice === undefined) return Infinity;
      if (lane.notBefore > this.#now() || this.#busy.has(key)) return lane.notBefore;
      if (this.#busy.size >= MOST_AT_ONCE) return 0;
      this.#busy.add(key);
      void this.#send({ subscriber, contact, details }, notice.leaf, lane).finally(() => {
        this.#busy.delete(key);
        this.#resting.delete(subscriber);
      });
      return Infinity;
    });
    return Math.min(...due, Infinity);
  }

  close(): void {
    clearInterval(this.#timer);
    this.#office.close();
    for (const way of Object.values(this.#ways)) way?.close();
  }

  #laneOf(subscriber: string, contact: number, hash: Uint8Array): Lane {
    const key = `${subscriber}\n${contact}`;
    const details = Buffer.from(hash).toString('hex');
    const known = this.#lanes.get(key);
    if (known?.details === details) return known;
    const lane: Lane = {
      details,
      next: 0,
      failures: 0,
      notBefore: 0,
      deferredAt: null,
      withoutFilesSince: null,
    };
    this.#lanes.set(key, lane);
    return lane;
  }

  async #send(
    to: Pick<NoticeSent, 'subscriber' | 'contact' | 'details'>,
    notice: number,
    lane: Lane,
  ): Promise<void> {
    const sent = { ...to, notice };
    const said = await this.#office.details(to.details);
    const contact = said?.contacts[to.contact];
    // Erased, or not here yet.
    if (said === null || contact === undefined) {
      this.#pause(lane);
      return;
    }
    const way = this.#ways[contact.way];
    if (way === null) {
      this.#tellNoMail();
      this.#defer(sent, lane, 'no mail server');
      lane.notBefore = this.#now() + LONGEST_AWAY_MS;
      return;
    }
    const away = this.#away.get(contact.way)?.notBefore ?? 0;
    if (away > this.#now()) {
      this.#defer(sent, lane, UNREACHABLE);
      lane.notBefore = away;
      return;
    }
    const letter = await this.#office.write(notice, said);
    if (letter === null) {
      this.#pause(lane);
      return;
    }
    const files = contact.way === 'email' ? await this.#office.files(letter, said) : [];
    if (files === null && this.#now() - (lane.withoutFilesSince ??= this.#now()) < WITHOUT_FILES_MS) {
      lane.notBefore = this.#now() + FILES_MS;
      return;
    }
    const envelope = { letter, subscriber: to.subscriber, address: contact.address, language: said.language };
    this.#judge(sent, contact.way, await way.send({ ...envelope, files: files ?? [] }), lane);
  }

  #judge(sent: Sent, way: Contact['way'], attempt: Attempt, lane: Lane): void {
    if (attempt.kind === 'away') {
      this.#defer(sent, lane, UNREACHABLE);
      this.#becameAway(way, attempt.why);
      return;
    }
    this.#away.delete(way);
    if (attempt.kind === 'later') {
      this.#defer(sent, lane, attempt.reply ?? UNREACHABLE);
      this.#pause(lane);
      return;
    }
    lane.next = sent.notice + 1;
    lane.failures = 0;
    lane.deferredAt = null;
    lane.withoutFilesSince = null;
    this.#results.push({ ...sent, outcome: attempt.kind, reply: attempt.reply.slice(0, 32) });
    if (attempt.kind === 'refused') this.#tellRefused(sent, attempt.reply);
  }

  #defer(sent: Sent, lane: Lane, reply: string): void {
    if (lane.deferredAt !== null && this.#now() - lane.deferredAt < DAY_MS) return;
    lane.deferredAt = this.#now();
    this.#results.push({ ...sent, outcome: 'deferred', reply });
  }

  #pause(lane: Lane): void {
    lane.notBefore = this.#now() + (PAUSES_MS[lane.failures] ?? 3_600_000);
    lane.failures += 1;
  }

  #becameAway(way: Contact['way'], why: string): void {
    const failures = (this.#away.get(way)?.failures ?? 0) + 1;
    const pause = Math.min(LONGEST_AWAY_MS, 5_000 * 2 ** Math.min(failures, 10));
    this.#away.set(way, { failures, notBefore: this.#now() + pause, why });
    if (failures === 3)
      this.#notifier.notify({
        severity: 'warning',
        code: 'NOTICES_WAIT',
        message: `notices by ${way} wait: ${why}`,
      });
  }

  async #record(): Promise<void> {
    if (this.#isRecording || this.#results.length === 0) return;
    this.#isRecording = true;
    const results = this.#results.slice(0, MAX_NOTICES_SENT);
    this.#results = this.#results.slice(MAX_NOTICES_SENT);
    await this.#office.record(results);
    this.#isRecording = false;
  }

  #tellRefused({ subscriber, contact, notice }: Sent, reply: string): void {
    this.#notifier.notify({
      severity: 'warning',
      code: 'NOTICE_REFUSED',
      message:
        `notice ${notice} was refused for contact ${contact + 1} of subscriber ${subscriber} (${reply}); correct the address with ` +
        `taactl subscriber set ${subscriber}, and --again ${notice} sends it there`,
    });
  }

  #tellNoMail(): void {
    if (this.#waitsForMail) return;
    this.#waitsForMail = true;
    this.#notifier.notify({ severity: 'warning', code: 'NOTICES_WAIT', message: NO_MAIL });
  }
}

/** On record in the place of an answer. */
const UNREACHABLE = 'unreachable';

const NO_MAIL =
  'subscribers wait for e-mail, and this node, which leads, has no mail server: add notices.smtp to its configuration';
