/**
 * Before a token leaves the TSA, its time is *checked* against the SDK's time. This file afterwards *compares* the SDK's time at that check
 * with the time of the nodes. No local clock reveals that a virtual machine was paused, because all of its clocks stop together. Only a node
 * that is asked *after* the check can reveal the pause. A token ends up *confirmed*, *refuted* (shown to be wrong), or *plain* (recorded
 * without confirmation):
 *
 *   monotonic clock    ── check ── token leaves ───── query ── answers of two sites ──
 *   compared               [◄─────────── their time, carried back ───────────┘
 *
 *   the difference is wholly within half the limit     confirmed, even at the slew that ./assumed-slew.ts allows for
 *   the difference is wholly beyond the limit          refuted
 *   neither                                            plain
 *   no second site answers                             plain, unless ./tolerated-tokens.ts gets a later reply
 *
 * A pause between the check and the answers refutes a right token, and never confirms a wrong one. So comparisons are frequent. The
 * monotonic clock runs on while the program restarts or stalls, so the comparison stays open across both. A reboot or a suspend ends the
 * comparison.
 *
 * One node alone, or the TSA's own clock, cannot refute a token, but can *contradict* it by disagreeing with the SDK's time. Invariant: such
 * a token is recorded only after a proof that its time was within the limit, by two sites or by each node that objected. The token is refuted
 * once such a proof has become impossible.
 */

import { NS_PER_S, type MonoNs, type TaiInterval } from '#base/time/types.js';
import type { DatedInterval } from '../time-bound.js';
import type { AssumedSlew } from './assumed-slew.js';
import { errorOfCheck, type TimeCheck } from './token-entry.js';

/** A slow answer or a silent site gets further comparisons for so long. `close` waits five seconds for the last tokens. */
export const COMPARISON_TIMEOUT = (5n * NS_PER_S) / 2n;

/** Stands for the TSA's own clock among the names of nodes. */
const OWN_CLOCK = '';
const NOBODY: readonly string[] = [];

export type Confirmation = 'confirmed' | 'refuted' | 'plain';

/** What nodes have said about the time. */
export interface Comparison {
  /** No query for it was sent earlier. */
  readonly askedAt: MonoNs;
  /** The time now. */
  readonly time: TaiInterval;
  /** The node whose word it is; null if two sites agree on it, or the cluster has only one. */
  readonly onlyNode: string | null;
}

export interface Decided<T> {
  readonly token: T;
  readonly confirmation: Confirmation;
  /** When the token began to wait. */
  readonly since: MonoNs;
  /** The token's check, if the token is plain only because no second site has answered. */
  readonly unproven?: TimeCheck | undefined;
}

interface Waiting<T> {
  readonly token: T;
  readonly check: TimeCheck;
  /** The check had ended by then. */
  readonly since: MonoNs;
  /** When one node first had no objection; null if none has answered. */
  toleratedAt: MonoNs | null;
  /** When two sites first left the contradicted token undecided. */
  undecidedAt: MonoNs | null;
  objectors: readonly string[];
}

/** The tokens that wait for a comparison. */
export class WaitingTokens<T> {
  readonly #ratePpb: bigint;
  readonly #slew: AssumedSlew;
  #waiting: Waiting<T>[] = [];
  /** The monotonic clock has not jumped since. */
  #steadySince = 0n;
  /** What a token has missed while it was written to the journal. */
  #lastWord: { readonly node: string; readonly time: DatedInterval } | null = null;
  #isOwnClockAhead = false;
  #newlyContradicted: T[] = [];

  /** @param ratePpb bound of the monotonic clock's rate error */
  constructor(ratePpb: bigint, slew: AssumedSlew) {
    this.#ratePpb = ratePpb;
    this.#slew = slew;
  }

  canCompare(check: TimeCheck | undefined): check is TimeCheck {
    return check !== undefined && check.at > this.#steadySince;
  }

  /** @returns false if no comparison could decide about the token */
  add(token: T, check: TimeCheck | undefined, since: MonoNs): boolean {
    if (!this.canCompare(check)) return false;
    const waiting = { token, check, since, toleratedAt: null, undecidedAt: null, objectors: NOBODY };
    this.#waiting.push(waiting);
    if (this.#isOwnClockAhead) this.#object(waiting, OWN_CLOCK);
    this.#applyLastWord(waiting);
    return true;
  }

  get hasContradicted(): boolean {
    return this.#waiting.some(({ objectors }) => objectors.length > 0);
  }

  /** The tokens that were contradicted since the last call. */
  takeContradicted(): readonly T[] {
    return this.#newlyContradicted.splice(0);
  }

  /** A clock that is corrected after a pause is ahead of distributed time. A token that a node has tolerated came before any such pause. */
  setOwnClockAhead(isAhead: boolean): void {
    if (isAhead && !this.#isOwnClockAhead)
      for (const waiting of this.#waiting) if (waiting.toleratedAt === null) this.#object(waiting, OWN_CLOCK);
    this.#isOwnClockAhead = isAhead;
  }

  some(matches: (token: T) => boolean): boolean {
    return this.#waiting.some(({ token }) => matches(token));
  }

  /** @returns the tokens that wait no longer, oldest first */
  decide({ askedAt, time: { earliest, latest }, onlyNode }: Comparison, now: MonoNs): readonly Decided<T>[] {
    const time = { at: now, earliest, latest };
    this.#lastWord = onlyNode === null ? null : { node: onlyNode, time };
    const decided: Decided<T>[] = [];
    this.#waiting = this.#waiting.filter((waiting) => {
      this.#applyLastWord(waiting);
      if (waiting.since >= askedAt) return true;
      const confirmation =
        onlyNode === null ? this.#judge(waiting, time) : this.#judgeByOneNode(waiting, time, onlyNode);
      if (confirmation === null) return true;
      const unproven = onlyNode !== null && confirmation === 'plain' ? waiting.check : undefined;
      decided.push({ token: waiting.token, confirmation, since: waiting.since, unproven });
      return false;
    });
    return decided;
  }

  /** The monotonic clock has jumped, so no time can be carried back to an earlier check. @returns all tokens */
  forget(now: MonoNs): readonly Decided<T>[] {
    this.#steadySince = now;
    this.#lastWord = null;
    return this.#waiting.splice(0).map(({ token, since, objectors }) => ({
      token,
      confirmation: objectors.length > 0 ? 'refuted' : 'plain',
      since,
    }));
  }

  #applyLastWord(waiting: Waiting<T>): void {
    if (this.#lastWord === null) return;
    const { check } = waiting;
    const { low, high } = errorOfCheck(check, this.#lastWord.time, this.#ratePpb);
    if (low > check.limit || high < -check.limit) this.#object(waiting, this.#lastWord.node);
  }

  #object(waiting: Waiting<T>, objector: string): void {
    if (waiting.objectors.length === 0) this.#newlyContradicted.push(waiting.token);
    if (!waiting.objectors.includes(objector)) waiting.objectors = [...waiting.objectors, objector];
  }

  /** Null if the token goes on waiting. */
  #judge(waiting: Waiting<T>, time: DatedInterval): Confirmation | null {
    const { check, since } = waiting;
    const { low, high } = errorOfCheck(check, time, this.#ratePpb);
    if (low > check.limit || high < -check.limit) return 'refuted';
    // Time alone widens the interval until it contradicts nothing.
    if (waiting.objectors.length > 0 && (-low > check.limit || high > check.limit)) {
      waiting.undecidedAt ??= time.at;
      return time.at - waiting.undecidedAt >= COMPARISON_TIMEOUT ? 'refuted' : null;
    }
    waiting.objectors = NOBODY;
    if (check.allowsBackdating === true) return 'plain';
    if (this.#slew.confirms(check, time)) return 'confirmed';
    return time.at - since >= COMPARISON_TIMEOUT ? 'plain' : null;
  }

  #judgeByOneNode(waiting: Waiting<T>, time: DatedInterval, node: string): Confirmation | null {
    const { check, objectors } = waiting;
    if (objectors.length > 0) {
      const { low, high } = errorOfCheck(check, time, this.#ratePpb);
      // No answer can prove the token right any more, and it would hold the audits back for ever.
      if ((time.at - check.at) * this.#ratePpb > check.limit * NS_PER_S) return 'refuted';
      if (-low > check.limit || high > check.limit) return null;
      waiting.objectors = objectors.filter((objector) => objector !== node && objector !== OWN_CLOCK);
      if (waiting.objectors.length > 0) return null;
    }
    waiting.toleratedAt ??= time.at;
    return time.at - waiting.toleratedAt >= COMPARISON_TIMEOUT ? 'plain' : null;
  }
}
