/** The warning before a certificate expires: one rule for nodes and TSAs. */

import type { PosixSeconds } from '../base/calendar.js';
import { DAY_S } from '../time/types.js';

const WARNING_DAYS = 60;

/** Whole days, rounded down; negative once it has ended. */
export const daysLeft = (notAfter: PosixSeconds, now: PosixSeconds): number =>
  Math.floor((notAfter - now) / DAY_S);

/** The rest of a sentence about the certificate; null while its end is more than two months away. */
export function endWarning(left: number): string | null {
  if (left >= WARNING_DAYS) return null;
  return left < 0 ? 'has expired' : `expires in ${left} days`;
}
