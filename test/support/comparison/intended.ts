/**
 * The differences from the last release that are intended. Any other difference fails `npm run compare`. ./intended-difference.ts explains
 * the parts of an entry. The commit that moves `LAST_RELEASE` empties this list.
 */

import type { IntendedDifference } from './intended-difference.js';

/** The release that the list is about. */
export const INTENDED_SINCE = '49ea5bf64';

export const intendedDifferences: readonly IntendedDifference[] = [];
