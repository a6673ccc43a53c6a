/**
 * The differences from the last release that are intended. Any other difference fails `npm run compare`. Keep each condition narrow: name
 * the fields that may differ, both values, and the circumstances. The commit that moves `LAST_RELEASE` empties this list.
 */

import type { Difference } from './difference.js';

export interface IntendedDifference {
  /** Words of the line in CHANGELOG.md that tells users about the difference. */
  readonly changelog: string;
  readonly covers: (difference: Difference) => boolean;
}

/** The release that the list is about. */
export const INTENDED_SINCE = '3bc185b7b';

export const intendedDifferences: readonly IntendedDifference[] = [];
