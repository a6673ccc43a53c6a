/**
 * The differences from the last release that are intended. Any other difference fails `npm run compare`. ./intended-difference.ts explains
 * the parts of an entry. The commit that moves `LAST_RELEASE` empties this list.
 */

import { changesBetween, type AnswerDifference } from './difference.js';
import { intend, type IntendedDifference } from './intended-difference.js';

/** The release that the list is about. */
export const INTENDED_SINCE = '260876f72';

const neverFinal = intend({
  changelog: 'A Provisional that can never become final exits with 6',
  subject: 'answer',
  circumstances: ({ facts }) => facts.hasClosed === true,
  verdicts: [{ before: 'provisional', after: 'provisional' }],
  change: ({ released, current }) =>
    changesBetween(released, current).join() === 'judgement.overdue: absent -> "neverFinal"',
  example: { kind: 'histories', seed: 30 },
  neighbours: [{ kind: 'stories', title: 'nothing happens around it' }],
});

const latestBeginning = intend({
  changelog: 'gives No only from the latest time at which it can have begun',
  subject: 'answer',
  circumstances: ({ facts }) => facts.hasStandingTime === true,
  verdicts: [
    { before: 'no', after: 'notShown' },
    { before: 'no', after: 'inDoubt' },
    { before: 'no', after: 'no' },
    { before: 'notShown', after: 'notShown' },
    { before: 'inDoubt', after: 'inDoubt' },
    { before: 'altered', after: 'altered' },
  ],
  change: ({ current: { judgement } }) =>
    judgement?.ok === true &&
    [judgement, ...judgement.group.flatMap((member) => member.judged ?? [])].some(
      ({ issuing }) => !issuing.permitted && issuing.restriction?.undated !== undefined,
    ),
  example: { kind: 'histories', seed: 1018 },
  // Both have a stop while time runs.
  neighbours: [
    { kind: 'histories', seed: 977 },
    { kind: 'histories', seed: 32 },
  ],
});

/** Joining two parts must not invent a good answer: one part alone gave that answer in the release, and neither part spoke against it. */
function isSupportedByParts({ evidence, current, releasedWith }: AnswerDifference): boolean {
  if (!['yes', 'yesWithoutInterlock', 'provisional'].includes(current.answer)) return true;
  const ofParts = [releasedWith('early'), releasedWith(evidence === 'early and other' ? 'other' : 'own')];
  return ofParts.includes(current.answer) && !ofParts.includes('no') && !ofParts.includes('inDoubt');
}

const acrossRecovery = intend({
  changelog: 'Evidence from before and after a recovery',
  subject: 'answer',
  circumstances: ({ facts, evidence }) => facts.hasRecovery === true && evidence.startsWith('early and '),
  verdicts: [
    { before: 'notShown', after: 'notShown' },
    { before: 'notShown', after: 'inDoubt' },
    { before: 'notShown', after: 'no' },
    { before: 'notShown', after: 'altered' },
    // The token's own evidence gives these answers in both releases, as in the histories 544 and 1361, and in world 90.
    { before: 'notShown', after: 'provisional' },
    { before: 'notShown', after: 'yes' },
    { before: 'notShown', after: 'yesWithoutInterlock' },
  ],
  change: (difference) =>
    difference.released.judgement?.ok === false &&
    difference.released.judgement.codes.join() === 'NOT_ONE_CHECKPOINT' &&
    difference.current.judgement?.ok === true &&
    isSupportedByParts(difference),
  example: { kind: 'histories', seed: 145 },
  neighbours: [{ kind: 'histories', seed: 32 }],
});

/** If two moments have the same bracket, the release took its second copy as a sign that the token's own files are among the files. */
const copyCountsOnce = intend({
  changelog: 'The same files give the same answer',
  subject: 'answer',
  circumstances: ({ facts, evidence }) => facts.isUneventful !== true && evidence === 'own and other',
  verdicts: [{ before: 'notShown', after: 'notShown' }],
  change: ({ released, current }) =>
    changesBetween(released.judgement, current.judgement)
      .map((change) => change.split(' -> ', 1).join())
      .join() === 'askAgainAt: absent,isOfAnotherMoment: absent',
  example: { kind: 'histories', seed: 50 },
  neighbours: [{ kind: 'stories', title: 'nothing happens around it' }],
});

export const intendedDifferences: readonly IntendedDifference[] = [
  neverFinal,
  acrossRecovery,
  copyCountsOnce,
  latestBeginning,
];
