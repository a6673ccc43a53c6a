/**
 * Packs the hashes of a TSA's tokens into token lists, with separate lists for confirmed and unconfirmed tokens. Each list is kept until a
 * node proves that the log contains it. The oldest list that is not in flight is sent first.
 */

import { max, min } from '#base/time/arithmetic.js';
import { concat } from '#base/bytes.js';
import type { MonoNs } from '#base/time/types.js';
import type { TokenList } from '#evidence/device-reports.js';
import { CONFIRMED_MARK, MAX_LISTS_IN_FLIGHT, MAX_LIST_HASHES } from '#evidence/token-lists.js';
import type { JournalledToken } from './journal-writer.js';

export type ListKind = 'confirmed' | 'plain';

const MAX_TOKENS: Readonly<Record<ListKind, number>> = {
  confirmed: MAX_LIST_HASHES - 1,
  plain: MAX_LIST_HASHES,
};

/** The tokens that do not fill a list yet. */
interface OpenList {
  readonly since: MonoNs;
  readonly tokens: JournalledToken[];
}

export interface QueuedList extends Omit<TokenList, 'at'> {
  readonly kind: ListKind;
  readonly tokens: readonly JournalledToken[];
}

export class ListQueue {
  readonly #open = new Map<ListKind, OpenList>();
  /** Oldest first, each with the date under which it is in flight, or null. */
  readonly #lists = new Map<QueuedList, bigint | null>();
  #lastDate = 0n;

  get hasLists(): boolean {
    return this.#lists.size > 0;
  }

  /** @param since when the token began to wait for its record */
  add(token: JournalledToken, kind: ListKind, since: MonoNs): void {
    const open = this.#open.get(kind) ?? { since, tokens: [] };
    this.#open.set(kind, open);
    if (open.tokens.push(token) === MAX_TOKENS[kind]) this.#seal(kind, open);
  }

  /**
   * Makes lists of the tokens that do not fill one.
   * @param waitingBy only if one of them has waited since then
   */
  seal(waitingBy?: bigint): void {
    for (const [kind, open] of this.#open)
      if (open.since <= (waitingBy ?? open.since)) this.#seal(kind, open);
  }

  #seal(kind: ListKind, { tokens }: OpenList): void {
    const hashes = concat([
      ...(kind === 'confirmed' ? [CONFIRMED_MARK] : []),
      ...tokens.map(({ hash }) => hash),
    ]);
    const times = tokens.map(({ time }) => time);
    const earliest = times.reduce(min);
    const latest = times.reduce(max);
    this.#lists.set({ kind, tokens, hashes, earliest, latest }, null);
    this.#open.delete(kind);
  }

  /** Whether a token with a time in this period waits for its proof. */
  hasTokenIn(since: bigint, until: bigint): boolean {
    const isIn = ({ time }: JournalledToken): boolean => since <= time && time <= until;
    for (const { earliest, latest, tokens } of this.#lists.keys())
      if (earliest <= until && since <= latest && tokens.some(isIn)) return true;
    return [...this.#open.values()].some(({ tokens }) => tokens.some(isIn));
  }

  /** Dates the lists to send now, and counts them as in flight. */
  takeSendable(time: bigint): readonly TokenList[] {
    const sendable: TokenList[] = [];
    let places = MAX_LISTS_IN_FLIGHT;
    for (const [list, date] of this.#lists) {
      if (places-- === 0) break;
      if (date !== null) continue;
      this.#lastDate = time > this.#lastDate ? time : this.#lastDate + 1n;
      this.#lists.set(list, this.#lastDate);
      sendable.push({
        at: this.#lastDate,
        earliest: list.earliest,
        latest: list.latest,
        hashes: list.hashes,
      });
    }
    return sendable;
  }

  isOldest(at: bigint): boolean {
    return this.#lists.values().next().value === at;
  }

  /** The list that was sent under this date. It is sent again unless it is removed. */
  takeAnswered(at: bigint): QueuedList | null {
    for (const [list, date] of this.#lists) {
      if (date !== at) continue;
      this.#lists.set(list, null);
      return list;
    }
    return null;
  }

  remove(list: QueuedList): void {
    this.#lists.delete(list);
  }

  /** A new session answers nothing that was sent before. The last date is forgotten, because a false time may have set it far ahead. */
  resendAll(): void {
    for (const list of this.#lists.keys()) this.#lists.set(list, null);
    this.#lastDate = 0n;
  }
}
