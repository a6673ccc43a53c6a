/**
 * What subscribers must be told. Apply decides it, so that nobody has to think of it, and nobody can keep it back. Each notice is a
 * record; its leaf is its number. The state keeps to whom it is still owed, and for how long.
 */

import type { LeafIndex } from '../../audit/types.js';
import { NS_PER_S, taiNs, type TaiNs } from '../../time/types.js';
import { versionOfNotice, type NoticeFacts, type NoticeKind } from './notice-kinds.js';
import { recordLapsed } from './lapsed-notices.js';
import type { SubscriberState } from './subscribers.js';
import type { Trouble } from './alerts.js';
import type { Turn } from '../apply-context.js';
import type { Language } from '../../base/language.js';
import type { RecordFields } from '../records.js';

/** How long a notice is owed to whom it does not reach. */
export const OWED_FOR = 30n * 86_400n * NS_PER_S;
/** Notices that are owed at once, and subscribers whom they name. The oldest end first; all of them stay in the log. */
export const MAX_NOTICES = 16_384;
export const MAX_ADDRESSED = 65_536;
/** Subscribers whom one record names; a leaf holds no more of the longest ids, which have 192 bytes. */
const MAX_NAMED = 256;

export interface Notice {
  /** Of its record. */
  readonly leaf: LeafIndex;
  /** Null: every subscriber. */
  readonly subscribers: readonly string[] | null;
  readonly until: TaiNs;
}

/** The cluster time of its record. */
export const noticeTime = ({ until }: Notice): TaiNs => taiNs(until - OWED_FOR);

export interface Outbox {
  /** In the order of their leaves. */
  readonly notices: Notice[];
  /** The same by whom they name, or null for everybody: thousands that wait for one must not be searched for each of the others. */
  readonly byAddressee: Map<string | null, Notice[]>;
  /** Subscribers whom the notices name. */
  addressed: number;
  /** Those who have contacts, or have acknowledged a notice. */
  readonly subscribers: Map<string, SubscriberState>;
  /** By kind and language: SHA-256(salt ‖ text) of the texts that operators have given. */
  readonly texts: Map<string, Uint8Array>;
  /** What was told to have begun, and has not ended for long. */
  readonly troubles: Map<string, Trouble>;
}

export const emptyOutbox = (): Outbox => ({
  notices: [],
  byAddressee: new Map(),
  addressed: 0,
  subscribers: new Map(),
  texts: new Map(),
  troubles: new Map(),
});

export const textKey = (kind: NoticeKind, language: Language): string => `${kind}/${language}`;

export interface Telling<K extends NoticeKind> {
  readonly kind: K;
  /** The record that it is about: why it is told. */
  readonly leaf: LeafIndex;
  /** Opaque ids. */
  readonly subscribers: readonly string[] | 'all';
  readonly facts: NoticeFacts[K];
}

/**
 * Tells subscribers something, if the state machine's version knows the kind. Call it after the record that it is about, when nothing can be
 * refused any more. It never fails.
 */
export function tell<K extends NoticeKind>(turn: Turn, { kind, leaf, subscribers, facts }: Telling<K>): void {
  const noticeKind: NoticeKind = kind;
  if (turn.state.version < versionOfNotice(kind)) return;
  for (const named of subscribers === 'all' ? [null] : portions(subscribers)) {
    const notice = turn.record('notice', {
      kind: noticeKind,
      about: leaf,
      subscribers: named ?? undefined,
      facts: factsBody(facts),
    });
    const until = taiNs(turn.time + OWED_FOR);
    recordLapsed(turn, owe(turn.state.outbox, { leaf: notice, subscribers: named, until }));
    turn.events.push({ kind: 'noticed', notice, subscribers: named });
  }
}

/** Each name once, sorted, in as many lists as leaves can hold. */
function portions(subscribers: readonly string[]): readonly (readonly string[])[] {
  const names = [...new Set(subscribers)].sort();
  const count = Math.ceil(names.length / MAX_NAMED);
  return Array.from({ length: count }, (_, i) => names.slice(i * MAX_NAMED, (i + 1) * MAX_NAMED));
}

const addressees = ({ subscribers }: Notice): number => subscribers?.length ?? 1;

/** @returns the oldest ones, if they had to make room */
export function owe(outbox: Outbox, notice: Notice): readonly Notice[] {
  outbox.notices.push(notice);
  for (const addressee of notice.subscribers ?? [null]) {
    const own = outbox.byAddressee.get(addressee);
    if (own === undefined) outbox.byAddressee.set(addressee, [notice]);
    else own.push(notice);
  }
  outbox.addressed += addressees(notice);
  return dropWhile(outbox, () => outbox.notices.length > MAX_NOTICES || outbox.addressed > MAX_ADDRESSED);
}

/** Ends the notices whose time has passed. @returns them */
export const lapseNotices = (outbox: Outbox, time: TaiNs): readonly Notice[] =>
  dropWhile(outbox, ({ until }) => until <= time);

function dropWhile(outbox: Outbox, isOver: (oldest: Notice) => boolean): readonly Notice[] {
  const dropped: Notice[] = [];
  for (let [oldest] = outbox.notices; oldest !== undefined && isOver(oldest); [oldest] = outbox.notices) {
    outbox.notices.shift();
    for (const addressee of oldest.subscribers ?? [null]) {
      const own = outbox.byAddressee.get(addressee);
      own?.shift();
      if (own?.length === 0) outbox.byAddressee.delete(addressee);
    }
    outbox.addressed -= addressees(oldest);
    dropped.push(oldest);
  }
  return dropped;
}

/** The oldest notices to this subscriber, from a leaf on. */
export function noticesTo(
  { byAddressee }: Outbox,
  subscriber: string,
  from: LeafIndex,
  most: number,
): readonly Notice[] {
  return [subscriber, null]
    .flatMap((addressee) => {
      const notices = byAddressee.get(addressee) ?? [];
      const first = firstFrom(notices, from);
      return notices.slice(first, first + most);
    })
    .sort((a, b) => a.leaf - b.leaf)
    .slice(0, most);
}

/** @param subscriber null: to anybody */
export function newestNotices(
  { notices }: Outbox,
  subscriber: string | null,
  most: number,
): readonly Notice[] {
  const found: Notice[] = [];
  for (let i = notices.length - 1; i >= 0 && found.length < most; i--) {
    const notice = notices[i] as Notice;
    const { subscribers } = notice;
    if (subscriber === null || subscribers === null || subscribers.includes(subscriber)) found.push(notice);
  }
  return found;
}

/** Position of the first notice whose leaf is not before this one. */
function firstFrom(notices: readonly Notice[], from: LeafIndex): number {
  let [low, high] = [0, notices.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((notices[middle] as Notice).leaf < from) low = middle + 1;
    else high = middle;
  }
  return low;
}

const factsBody = (facts: NoticeFacts[NoticeKind]): RecordFields<'notice'>['facts'] => ({ ...facts });
