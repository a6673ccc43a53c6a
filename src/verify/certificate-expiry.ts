/** The warning before a certificate expires: one rule for nodes and TSAs. */

import type { PosixSeconds } from '../base/calendar.js';
import { DAY_S } from '../time/types.js';

const WARNING_DAYS = 60;

/** Whole days until expiry, rounded down; negative once the certificate has expired. */
export const daysLeft = (notAfter: PosixSeconds, now: PosixSeconds): number =>
  Math.floor((notAfter - now) / DAY_S);

/** A phrase that completes a sentence about the certificate; null while it has 60 days or more left. */
export function expiryWarning(left: number): string | null {
  if (left >= WARNING_DAYS) return null;
  return left < 0 ? 'has expired' : `expires in ${left} days`;
}
