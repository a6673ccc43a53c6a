/**
 * Compares the accuracy that a token states with a coverage statement. A statement is public and must not show offsets, so it has only the
 * *error class* of a whole day: how many of five usual accuracies its audits disprove.
 *
 *   accuracy            1 ms ─── 10 ms ─── 100 ms ─── 500 ms ─── 1 s
 *   class 3           ─────── disproved ───────]  unchecked  [── no remark ──
 *
 * Invariant: where a bracket disproves the accuracy, a statement with a class never leaves it without a remark.
 */

import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { auditedOffsets, disprovesAccuracy } from '../moment/accuracy.js';
import type { JudgedMoment } from '../moment/index.js';

const ACCURACIES = [1n, 10n, 100n, 500n, 1_000n].map((ms) => ms * NS_PER_MS);
export const MAX_ERROR_CLASS = ACCURACIES.length;

export function errorClassOf(judged: JudgedMoment): number {
  const results = auditedOffsets(judged);
  return ACCURACIES.filter((accuracy) => results.some((result) => disprovesAccuracy(accuracy, result)))
    .length;
}

/** @param stated in ns; zero if the token states no accuracy */
export function judgeAccuracy(
  stated: bigint,
  errorClass: number | undefined,
): 'disproved' | 'unchecked' | null {
  if (stated === 0n) return null;
  // The criteria allow no limit above a second, and a pass lies inside its limit.
  if (errorClass === undefined) return stated < NS_PER_S ? 'unchecked' : null;
  if (stated <= (ACCURACIES[errorClass - 1] ?? 0n)) return 'disproved';
  return stated < (ACCURACIES[errorClass] ?? Infinity) ? 'unchecked' : null;
}
