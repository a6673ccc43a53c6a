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
  {
    changelog: 'O1.1 is amber for a TSA that takes no time from the TAA',
    covers: (difference) =>
      difference.subject === 'row' &&
      difference.row === 'japan-taa O1.1' &&
      difference.story === 'a TSA that is only measured' &&
      difference.released.colour === 'green' &&
      difference.current.colour === 'amber',
  },
  {
    changelog: 'Monthly papers warn seven days ahead',
    covers: (difference) =>
      difference.subject === 'row' &&
      ['japan-taa F6', 'japan-taa F7.2'].includes(difference.row) &&
      difference.story === 'in service for 20 days' &&
      difference.released.colour === 'amber' &&
      difference.current.colour === 'green',
  },
];
