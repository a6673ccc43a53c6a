/**
 * The differences from the last release that are intended. Any other difference fails `npm run compare`. ./intended-difference.ts explains
 * the parts of an entry. The commit that moves `LAST_RELEASE` empties this list.
 */

import { changesBetween, type AnswerDifference, type AnswerResult } from './difference.js';
import { intend, type IntendedDifference } from './intended-difference.js';

/** The release that the list is about. */
export const INTENDED_SINCE = '7401b28cf';

const uneventful = { kind: 'stories', title: 'nothing happens around it' } as const;

const judgedIn = ({ judgement }: AnswerResult) => (judgement?.ok === true ? judgement : null);

/** Whether nothing differs but the reason and these fields of the judgement. */
const differsOnlyIn = ({ released, current }: AnswerDifference, fields: readonly string[]): boolean =>
  released.answer === current.answer &&
  changesBetween(released.judgement, current.judgement).every((change) =>
    fields.includes(change.split(/[.:]/, 1).join()),
  );

function isNoWithheld(difference: AnswerDifference): boolean {
  const { released, current, evidence } = difference;
  const before = judgedIn(released);
  const after = judgedIn(current);
  if (before === null || after === null) return false;
  // A Yes stays as it is, apart from the own answers of the members that did not make the token.
  if (before.covered || after.covered) return differsOnlyIn(difference, ['group', 'overdue', 'formerly']);
  if (before.answer === after.answer) return true;
  return before.answer === 'no' && after.mayBeForbidden === true && evidence !== 'from the log';
}

function isOtherDeviceIgnored({ released, current }: AnswerDifference): boolean {
  const refusal = released.judgement?.ok === false ? released.judgement.codes.join() : null;
  if (refusal !== null)
    return ['OTHER_DEVICE', 'OTHER_RECORDS', 'DOUBTS_OF_ANOTHER_DEVICE'].includes(refusal);
  return judgedIn(current)?.isOfOtherDevice === true && judgedIn(released)?.covered === false;
}

export const intendedDifferences: readonly IntendedDifference[] = [
  intend({
    changelog: 'Evidence ages alike in every form',
    subject: 'answer',
    circumstances: ({ evidence, facts }) => evidence === 'old proof file' && facts.hasClosed !== true,
    change: (difference) =>
      difference.current.answer === 'provisional' && differsOnlyIn(difference, ['overdue', 'formerly']),
    example: uneventful,
    neighbours: [{ kind: 'histories', seed: 676 }],
  }),
  intend({
    changelog: "The evidence of a device that is not shown to have had the token's key gives Not shown",
    subject: 'answer',
    circumstances: ({ facts }) => facts.isUneventful !== true,
    change: isOtherDeviceIgnored,
    example: { kind: 'histories', seed: 472 },
    neighbours: [uneventful],
  }),
  intend({
    changelog: 'Files give a No only if their records prove it',
    subject: 'answer',
    circumstances: ({ facts }) => facts.isUneventful !== true,
    change: isNoWithheld,
    example: { kind: 'histories', seed: 331 },
    neighbours: [uneventful],
  }),
];
