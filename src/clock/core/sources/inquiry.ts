/**
 * A vote among the addresses of the references, after one sample has contradicted what the clock knew.
 *
 * A *side* is a time that some answers agree on. The *incumbent* is the side of what the clock knew, and begins without a vote: only
 * answers since the contradiction count, because the whole reference may have changed since any earlier one. Each address has one vote,
 * that of its latest answer.
 *
 *   incumbent   [───]                 ◀ 192.0.2.1, .3, .4, .5     wins with four of five
 *   challenger            [───]       ◀ 192.0.2.2                 outvoted
 *
 * Invariant: an address is called outvoted only if its answer and the winning time are proved to exclude each other.
 */

import { boundFromSample, boundsExclude, intersectSample, middleOf, type Bound } from '../bound.js';
import { claimAt } from '../own-view.js';
import { excludes } from '../peer-relation.js';
import type { Sample } from '../sample.js';

/** A side keeps this many of its answers, which is twice what a start needs. */
const ANSWERS_KEPT = 16;

/**
 * A lost packet must not break a tie, and a server that is switched off must not keep it for ever. So a silent address still counts among
 * those of which a majority is needed, for this many further answers. It is asked again within that time.
 */
const SILENCE_COUNTS_FOR = 24;

export interface Vote {
  readonly address: string;
  readonly sample: Sample;
}

/** Answers that agree with each other, and the time that they leave possible. */
export interface Side<T extends Vote> {
  readonly bound: Bound;
  /** The oldest first. */
  readonly answers: readonly T[];
}

/** The assumption about the oscillator by which answers of different instants are compared. */
export type Rate = Pick<Bound, 'ratePpb' | 'rhoPpb'>;

export const sideOf = <T extends Vote>(answer: T, { ratePpb, rhoPpb }: Rate): Side<T> => ({
  bound: boundFromSample(answer.sample, answer.sample.m4, ratePpb, rhoPpb),
  answers: [answer],
});

/** The side with one more answer; null if the answer contradicts it. */
export function joined<T extends Vote>({ bound, answers }: Side<T>, answer: T): Side<T> | null {
  const narrowed = intersectSample(bound, answer.sample);
  return narrowed && { bound: narrowed, answers: [...answers, answer].slice(-ANSWERS_KEPT) };
}

export interface Majority<T extends Vote> extends Side<T> {
  readonly isIncumbent: boolean;
  /** The bound as it was when this side first spoke. The incumbent had not grown yet, however long the vote has taken. */
  readonly firstSaid: Bound;
  readonly addresses: readonly string[];
  /** The latest answers of the addresses that contradict this side. */
  readonly outvoted: readonly T[];
}

interface Party<T extends Vote> {
  side: Side<T>;
  readonly firstSaid: Bound;
}

export class Inquiry<T extends Vote> {
  readonly #rate: Rate;
  /** For a third side. It may mean that the oscillator has left the assumed rate, at which no two answers would ever agree. */
  readonly #anyRate: Rate;
  readonly #incumbent: Party<T> | null;
  readonly #votes = new Map<string, { readonly answer: T; readonly party: Party<T> }>();
  /** By address, the number of answers when it last voted. */
  readonly #votedAt = new Map<string, number>();
  #answers: number;

  /** @param incumbent null if the clock has dropped what it knew */
  constructor(incumbent: Bound | null, challenger: Side<T>, rhoColdPpb: bigint) {
    this.#rate = challenger.bound;
    this.#anyRate = { ratePpb: 0n, rhoPpb: rhoColdPpb };
    this.#incumbent = incumbent && { side: { bound: incumbent, answers: [] }, firstSaid: incumbent };
    const party = { side: challenger, firstSaid: challenger.bound };
    this.#answers = challenger.answers.length;
    for (const answer of challenger.answers) this.#cast(answer, party);
  }

  #cast(answer: T, party: Party<T>): void {
    this.#votes.set(answer.address, { answer, party });
    this.#votedAt.set(answer.address, this.#answers);
  }

  /** Number of answers so far, those of the challenger included. */
  get answers(): number {
    return this.#answers;
  }

  hasHeard(address: string): boolean {
    return this.#votes.has(address);
  }

  /** A late answer is wide, and a side without answers grows, so an answer may fit several sides. It then votes for the nearest. */
  add(answer: T): void {
    const { theta, m4 } = answer.sample;
    const distance = ({ bound }: Side<T>): number => Math.abs(Number(middleOf(claimAt(bound, m4)) - theta));
    const [nearest] = this.#parties()
      .filter(({ side }) => joined(side, answer) !== null)
      .sort((a, b) => distance(a.side) - distance(b.side));
    const side = (nearest && joined(nearest.side, answer)) ?? sideOf(answer, this.#anyRate);
    const party = nearest ?? { side, firstSaid: side.bound };
    party.side = side;
    this.#answers++;
    this.#cast(answer, party);
  }

  /**
   * The side for which more than half of the addresses vote; null while there is none.
   * @param missedOnce the addresses that have left only their last request unanswered
   */
  majorityOf(answering: readonly string[], missedOnce: readonly string[]): Majority<T> | null {
    const votersOf = (party: Party<T>): readonly string[] =>
      answering.filter((address) => this.#votes.get(address)?.party === party);
    const recent = [...this.#votedAt.keys(), ...missedOnce].filter(
      (address) => this.#answers - (this.#votedAt.get(address) ?? 0) < SILENCE_COUNTS_FOR,
    );
    const entitled = new Set([...answering, ...recent]);
    const winner = this.#parties().find((party) => 2 * votersOf(party).length > entitled.size);
    if (winner === undefined) return null;
    const { side, firstSaid } = winner;
    const outvoted = [...this.#votes.values()]
      .filter(({ answer, party }) => party !== winner && this.#isOutvotedBy(winner, answer))
      .map(({ answer }) => answer);
    return {
      ...side,
      firstSaid,
      isIncumbent: winner === this.#incumbent,
      addresses: votersOf(winner),
      outvoted,
    };
  }

  /** After a small jump, most answers may just touch the incumbent. An answer that just misses it is no worse than they are. */
  #isOutvotedBy({ side, firstSaid }: Party<T>, answer: T): boolean {
    const own = sideOf(answer, this.#rate).bound;
    const theirs = side.answers.map((other) => sideOf(other, this.#rate).bound);
    const isCentredApart = (other: Bound): boolean => {
      const at = other.mono > own.mono ? other.mono : own.mono;
      const middle = middleOf(claimAt(other, at));
      return excludes(claimAt(own, at), { lo: middle, hi: middle });
    };
    const isProved = [firstSaid, ...theirs].some((other) => boundsExclude(other, own));
    return isProved && 2 * theirs.filter(isCentredApart).length > theirs.length;
  }

  #parties(): readonly Party<T>[] {
    const voted = [...this.#votes.values()].map(({ party }) => party);
    return [...new Set(this.#incumbent === null ? voted : [this.#incumbent, ...voted])];
  }
}
