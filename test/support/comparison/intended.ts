/**
 * The differences from the last release that are intended. Any other difference fails `npm run compare`. Keep each condition narrow: name
 * the fields that may differ, both values, and the circumstances. The commit that moves `LAST_RELEASE` empties this list.
 */

import type { Difference } from './difference.js';
import { intendedInAnswers } from './intended-answers.js';
import { intendedInReports } from './intended-reports.js';

export interface IntendedDifference {
  /** Words of the line in CHANGELOG.md that tells users about the difference. */
  readonly changelog: string;
  readonly covers: (difference: Difference) => boolean;
}

/** The release that the list is about. */
export const INTENDED_SINCE = 'a4db64ff4';

export const intendedDifferences: readonly IntendedDifference[] = [
  ...intendedInAnswers,
  ...intendedInReports,
];
