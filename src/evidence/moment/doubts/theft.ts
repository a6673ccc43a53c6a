/** Finds the reports that the key of a time-stamping unit was stolen. */

import type { TaiNs } from '#base/time/types.js';
import { isAboutKey, isWithdrawn, type Doubt } from '../../doubts/doubt.js';
import type { VerifiedDoubts } from '../../doubts/file.js';

/** A report in force that a unit's key was stolen. */
export interface Theft {
  readonly doubt: Doubt;
  readonly knownAt: TaiNs;
  /** The doubts files that prove it. */
  readonly files: readonly Uint8Array[];
}

/** @param key SHA-256 of a DER SubjectPublicKeyInfo */
export const isTheftOf = (doubt: Doubt, key: Uint8Array): boolean =>
  doubt.cause === 'unitKey' && !isWithdrawn(doubt) && isAboutKey(doubt, key);

export function theftAmong(doubts: readonly Doubt[], key: Uint8Array): { readonly theftReportedAt?: TaiNs } {
  const theft = doubts.find((doubt) => isTheftOf(doubt, key));
  return theft === undefined ? {} : { theftReportedAt: theft.reported };
}

/**
 * Whether a file that is newer than `asOf` shows that people have since withdrawn the theft of this key. A report that a recovery has lost
 * has no id to withdraw, so people report the key again and withdraw that.
 */
export function isWithdrawnSince(
  { key, reported }: Doubt,
  asOf: TaiNs,
  files: readonly VerifiedDoubts[],
): boolean {
  const isLaterWithdrawal = (doubt: Doubt): boolean =>
    key !== null && isAboutKey(doubt, key) && isWithdrawn(doubt) && (doubt.amendment?.time ?? 0n) >= reported;
  return files.some((file) => file.asOf > asOf && file.doubts.some(isLaterWithdrawal));
}
