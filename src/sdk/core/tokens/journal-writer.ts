/**
 * Decides what is written to the *token journal*: the numbered files (*segments*) in which a TSA keeps token hashes until the TAA has
 * recorded them.
 *
 * Invariants: one write is under way at a time, and includes all waiting tokens, so a token waits for at most two syncs. A segment is
 * deleted only when none of its tokens needs to be kept. Nothing is appended to a segment after a failed write or a restart, since the
 * segment may end in a partial write.
 */

import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { Effects } from '../effects.js';
import type { OpenComparison, TokenEntry, TokenNote } from './token-entry.js';

/** Bounds both the number of files and the recorded tokens that a crash sends again. */
const SHORTEST_SEGMENT = NS_PER_S;

export interface JournalledToken extends TokenEntry {
  readonly segment: number;
}

/** The tokens of one caller. `done` gets none if the write has failed. */
interface Append {
  readonly tokens: readonly TokenEntry[];
  readonly open: readonly OpenComparison[];
  readonly done: (durable: readonly JournalledToken[], now: MonoNs) => void;
}

export class JournalWriter {
  readonly #effects: Effects;
  /** The tokens of each segment that are not released, including those being written. */
  readonly #held = new Map<number, number>();
  #segment = 1;
  #segmentBeganAt: MonoNs | null = null;
  #waiting: Append[] = [];
  #writing: { readonly segment: number; readonly appends: readonly Append[] } | null = null;
  #size = 0;

  constructor(effects: Effects) {
    this.#effects = effects;
  }

  /** The tokens that are in the journal or on their way to it. */
  get size(): number {
    return this.#size;
  }

  /** Takes over the segments of earlier runs. It must come before the first `append`. */
  restore(segments: ReadonlyMap<number, readonly TokenEntry[]>): readonly JournalledToken[] {
    return [...segments].flatMap(([segment, tokens]) => {
      this.#segment = Math.max(this.#segment, segment + 1);
      this.#size += tokens.length;
      this.#hold(segment, tokens.length);
      return inSegment(tokens, segment);
    });
  }

  append(append: Append): void {
    this.#size += append.tokens.length;
    this.#waiting.push(append);
    if (this.#writing === null) this.#write();
  }

  appended(isDurable: boolean, now: MonoNs): void {
    if (this.#writing === null) return;
    const { segment, appends } = this.#writing;
    this.#writing = null;
    if (!isDurable) this.#beginSegment(now);
    for (const { tokens, done } of appends) {
      const journalled = inSegment(tokens, segment);
      if (!isDurable) this.release(journalled, now);
      done(isDurable ? journalled : [], now);
    }
    if (this.#waiting.length > 0) this.#write();
  }

  /** Nothing waits for a note, and it ends with its segment. */
  note(note: TokenNote, noted: readonly JournalledToken[]): void {
    const bySegment = new Map<number, JournalledToken[]>();
    for (const token of noted) {
      const tokens = bySegment.get(token.segment) ?? [];
      bySegment.set(token.segment, tokens);
      tokens.push(token);
    }
    for (const [segment, tokens] of bySegment)
      this.#effects.add({ kind: 'noteTokens', note, segment, tokens });
  }

  release(tokens: readonly JournalledToken[], now: MonoNs): void {
    this.#size -= tokens.length;
    for (const { segment } of tokens) this.#hold(segment, -1);
    const isOld = this.#segmentBeganAt === null || now - this.#segmentBeganAt >= SHORTEST_SEGMENT;
    if (isOld || !this.#held.has(this.#segment)) this.#beginSegment(now);
  }

  #write(): void {
    const segment = this.#segment;
    const appends = this.#waiting;
    const tokens = appends.flatMap((append) => append.tokens);
    const open = appends.flatMap((append) => append.open);
    this.#waiting = [];
    this.#writing = { segment, appends };
    this.#hold(segment, tokens.length);
    this.#effects.add({ kind: 'appendTokens', segment, tokens, open });
  }

  #hold(segment: number, change: number): void {
    const held = (this.#held.get(segment) ?? 0) + change;
    if (held > 0) this.#held.set(segment, held);
    else {
      this.#held.delete(segment);
      this.#effects.add({ kind: 'dropTokens', segment });
    }
  }

  #beginSegment(now: MonoNs): void {
    this.#segment += 1;
    this.#segmentBeganAt = now;
  }
}

const inSegment = (tokens: readonly TokenEntry[], segment: number): readonly JournalledToken[] =>
  tokens.map(({ hash, time }) => ({ hash, time, segment }));
