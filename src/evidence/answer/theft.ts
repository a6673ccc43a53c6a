/** Finds the reports that the key of a time-stamping unit was stolen. */

import type { TaiNs } from '#base/time/types.js';
import { isAboutKey, isWithdrawn, type Doubt } from '../doubts/doubt.js';
import type { VerifiedDoubts } from '../doubts/file.js';
import { isSameDoubt } from '../doubts/known-doubts.js';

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

/** Whether a file that is newer than `asOf` shows that people have withdrawn this report. */
export const isWithdrawnSince = (theft: Doubt, asOf: TaiNs, files: readonly VerifiedDoubts[]): boolean =>
  files
    .filter((file) => file.asOf > asOf)
    .flatMap(({ doubts }) => doubts)
    .some((doubt) => isWithdrawn(doubt) && isSameDoubt(doubt, theft) && doubt.reported === theft.reported);
