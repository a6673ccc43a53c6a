/**
 * Lists the differences from the last release that are intended. Any other difference fails `npm run compare`. ./intended-difference.ts
 * explains the parts of an entry. Empty this list when `LAST_RELEASE` is set to a newer release.
 */

import type { IntendedDifference } from './intended-difference.js';

/** The release that the list is about. */
export const INTENDED_SINCE = '68ad96e2a';

export const intendedDifferences: readonly IntendedDifference[] = [];
