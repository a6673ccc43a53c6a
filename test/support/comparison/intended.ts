/**
 * The differences from the last release that are intended. Any other difference fails `npm run compare`. ./intended-difference.ts explains
 * the parts of an entry. The commit that moves `LAST_RELEASE` empties this list.
 */

import { isDeepStrictEqual } from 'node:util';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { AnswerDifference } from './difference.js';
import { intend, type IntendedDifference } from './intended-difference.js';

/** The release that the list is about. */
export const INTENDED_SINCE = '3bc185b7b';

/** A permission for a part of the moment no longer counts, if no audit in the evidence states the leap second. */
function losesPartialPermission(difference: AnswerDifference): boolean {
  const released = difference.released.judgement;
  const current = difference.current.judgement;
  if (released?.ok !== true || current?.ok !== true) return false;
  const wasPermittedInPart = released.issuing.permitted && released.issuing.inPart === true;
  const isLeapSecondUnstated = isDeepStrictEqual(current.leapTable, builtinLeapTable);
  return wasPermittedInPart && isLeapSecondUnstated && !current.issuing.permitted && !current.covered;
}

export const intendedDifferences: readonly IntendedDifference[] = [
  intend({
    changelog: 'near a leap second',
    subject: 'answer',
    circumstances: ({ facts }) => facts.followsLeapSecond,
    change: losesPartialPermission,
    example: {
      kind: 'stories',
      title: 'its lease ended within its accuracy, and a leap second may have preceded it',
    },
    neighbours: [
      { kind: 'stories', title: 'its lease ended within its accuracy, after an ordinary end of a month' },
      { kind: 'stories', title: 'its gate opened within its accuracy, after an ordinary end of a month' },
    ],
  }),
];
