/**
 * The outbox of notices to subscribers. Apply creates the notices, so that nobody can forget or suppress one. Each notice is a record, and
 * its leaf is its number. The state keeps who has still to receive it, and until when.
 */

import type { LeafIndex } from '#audit/types.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { versionOfNotice, type NoticeFacts, type NoticeKind } from './notice-kinds.js';
import { recordExpiredNotices } from './expired-notices.js';
import type { SubscriberState } from './subscribers.js';
import type { SubscriberAlert } from './alerts.js';
import type { ApplyContext } from '../apply-context.js';
import type { Language } from '#base/language.js';
import type { RecordFields } from '../records.js';

/** How long an undelivered notice stays queued. */
export const NOTICE_LIFETIME = 30n * 86_400n * NS_PER_S;
/** The limits on queued notices and on the subscribers that they name. The oldest notices are dropped first; all stay in the log. */
export const MAX_NOTICES = 16_384;
export const MAX_ADDRESSED = 65_536;
/** The most subscribers that one record names. A leaf cannot hold more of the longest ids, which have 192 bytes. */
const MAX_NAMED = 256;

export interface Notice {
  /** The leaf of the notice's record. */
  readonly leaf: LeafIndex;
  /** Null: every subscriber. */
  readonly subscribers: readonly string[] | null;
  readonly until: TaiNs;
}

/** The cluster time of its record. */
export const noticeTime = ({ until }: Notice): TaiNs => taiNs(until - NOTICE_LIFETIME);

export interface Outbox {
  /** In the order of their leaves. */
  readonly notices: Notice[];
  /** An index of `notices` by subscriber (null: everybody), so that one subscriber's backlog does not slow the lookups for others. */
  readonly byAddressee: Map<string | null, Notice[]>;
  /** The total number of addressees of the queued notices. */
  addressed: number;
  /** The subscribers that have contacts or have acknowledged a notice. */
  readonly subscribers: Map<string, SubscriberState>;
  /** By kind and language: SHA-256(salt ‖ text) of the texts that operators have given. */
  readonly texts: Map<string, Uint8Array>;
  /** The alerts that are active or ended recently. */
  readonly troubles: Map<string, SubscriberAlert>;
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

export interface NoticeRequest<K extends NoticeKind> {
  readonly kind: K;
  /** The leaf of the record that caused the notice. */
  readonly leaf: LeafIndex;
  /** Opaque ids. */
  readonly subscribers: readonly string[] | 'all';
  readonly facts: NoticeFacts[K];
}

/**
 * Records and enqueues a notice, if the state machine version knows its kind. Call it after the record that the notice is about, when the
 * command can no longer be refused. It never fails.
 */
export function notify<K extends NoticeKind>(
  context: ApplyContext,
  { kind, leaf, subscribers, facts }: NoticeRequest<K>,
): void {
  const noticeKind: NoticeKind = kind;
  if (context.state.version < versionOfNotice(kind)) return;
  for (const named of subscribers === 'all' ? [null] : splitAddressees(subscribers)) {
    const notice = context.record('notice', {
      kind: noticeKind,
      about: leaf,
      subscribers: named ?? undefined,
      facts: factsBody(facts),
    });
    const until = taiNs(context.time + NOTICE_LIFETIME);
    recordExpiredNotices(
      context,
      enqueueNotice(context.state.outbox, { leaf: notice, subscribers: named, until }),
    );
    context.events.push({ kind: 'noticed', notice, subscribers: named });
  }
}

/** Sorts and deduplicates the names, and splits them into lists that each fit into a leaf. */
function splitAddressees(subscribers: readonly string[]): readonly (readonly string[])[] {
  const names = [...new Set(subscribers)].sort();
  const count = Math.ceil(names.length / MAX_NAMED);
  return Array.from({ length: count }, (_, i) => names.slice(i * MAX_NAMED, (i + 1) * MAX_NAMED));
}

const addressees = ({ subscribers }: Notice): number => subscribers?.length ?? 1;

/** @returns the oldest notices, if they had to be dropped to stay within the limits */
export function enqueueNotice(outbox: Outbox, notice: Notice): readonly Notice[] {
  outbox.notices.push(notice);
  for (const addressee of notice.subscribers ?? [null]) {
    const own = outbox.byAddressee.get(addressee);
    if (own === undefined) outbox.byAddressee.set(addressee, [notice]);
    else own.push(notice);
  }
  outbox.addressed += addressees(notice);
  return dropWhile(outbox, () => outbox.notices.length > MAX_NOTICES || outbox.addressed > MAX_ADDRESSED);
}

/** Removes and returns the notices that have expired. */
export const expireNotices = (outbox: Outbox, time: TaiNs): readonly Notice[] =>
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

/** @param subscriber null for the notices to any subscriber */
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
