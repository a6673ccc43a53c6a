/** Keeps a proof file that `--save-proof` is about to replace, if the new proof file proves less than the old file. */

import { existsSync, readFileSync } from 'node:fs';
import { equalBytes, hexOf } from '#base/bytes.js';
import { max } from '#base/time/arithmetic.js';
import type { TaiNs } from '#base/time/types.js';
import { isCovered, type Answer } from '#evidence/answer/answer.js';
import { leastGraveFirst } from '#evidence/answer/rankings.js';
import { isBracket } from '#evidence/file-kinds.js';
import { decodeProofFile } from '#evidence/proof/file.js';
import type { TaaPools } from '#evidence/proof/taa-pools.js';
import { tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { utc } from '#operations/operator/time-text.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { PROOF_EXTENSION } from '#verifier/documents/names.js';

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
    const verdict = pools.judge(token);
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

/**
 * Writes the earlier proof as `DOCUMENT.DATE.proof`, with the day (UTC) up to which its evidence reaches. Another proof of that day gets
 * `DATE-2`. The name ends like that of any proof, so that a later check does not take the file for a document.
 * @returns the name
 */
export async function keepEarlierProof(
  file: string,
  proof: Uint8Array,
  shown: readonly Shown[],
  mode: number,
): Promise<string> {
  const knownAt = shown.flatMap(({ knownAt }) => knownAt ?? []);
  const day = knownAt.length === 0 ? 'undated' : utc(knownAt.reduce(max)).slice(0, 'YYYY-MM-DD'.length);
  const stem = `${file.slice(0, -PROOF_EXTENSION.length)}.${day}`;
  for (let count = 1; ; count++) {
    const name = `${stem}${count === 1 ? '' : `-${count}`}${PROOF_EXTENSION}`;
    if (!existsSync(name)) await writeFileAtomically(name, proof, mode);
    // A run that was killed may have kept this proof already.
    if (equalBytes(readFileSync(name), proof)) return name;
  }
}
