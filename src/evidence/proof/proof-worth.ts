/** Says what a proof file shows by itself, so that saving a proof again never loses an answer. */

import { hexOf } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import { isCovered, isYes, type Answer } from '../moment/rules/answer.js';
import { leastGraveFirst } from '../answer/rankings.js';
import type { Verdict } from '../answer/token-verdict.js';
import { isBracket } from '../file-kinds.js';
import { tokenHash, type TimeStampToken } from '../time-stamp-token.js';
import { decodeProofFile } from './file.js';
import type { TaaPools } from './taa-pools.js';

/** What a proof file alone shows about one stamp. */
export interface Shown {
  readonly answer: Answer | null;
  readonly knownAt: TaiNs | null;
  readonly hasBracket: boolean;
}

/** @param pools hold nothing but this proof */
export function shownBy(
  proof: Uint8Array,
  pools: TaaPools,
  tokens: readonly TimeStampToken[],
): readonly Shown[] {
  const { stamps } = decodeProofFile(proof);
  return tokens.map((token) => {
    const verdict = pools.verdictFor(token);
    const parts = stamps.get(hexOf(tokenHash(token))) ?? [];
    return {
      answer: verdict?.answer ?? null,
      knownAt: verdict?.knownAt ?? null,
      hasBracket: parts.some(isBracket),
    };
  });
}

export function isLoss(earlier: Shown, next: Shown): boolean {
  if (earlier.hasBracket && !next.hasBracket) return true;
  if (earlier.answer === 'no') return next.answer !== 'no';
  // Apart from a No, only a Yes and a provisional answer are worth keeping.
  if (earlier.answer === null || !isCovered(earlier.answer)) return false;
  return next.answer === null || leastGraveFirst(earlier.answer, next.answer) < 0;
}

/** Whether no later evidence is still to come for this answer. */
export const isFinal = (verdict: Verdict | null): boolean =>
  verdict !== null && (verdict.closed !== undefined || isYes(verdict.answer) || verdict.answer === 'no');
