/**
 * Lists the differences from the last release that are intended. Any other difference fails `npm run compare`. ./intended-difference.ts
 * explains the parts of an entry. Empty this list when `LAST_RELEASE` is set to a newer release.
 */

import type { AnswerResult } from './difference.js';
import { intend, type IntendedDifference } from './intended-difference.js';

/** The release that the list is about. */
export const INTENDED_SINCE = '49ea5bf64';

const uneventful = { kind: 'stories', title: 'nothing happens around it' } as const;
const noWithoutRecovery = { kind: 'histories', seed: 32 } as const;

const sameAnswers = [
  { before: 'yes', after: 'yes' },
  { before: 'yesWithoutInterlock', after: 'yesWithoutInterlock' },
  { before: 'provisional', after: 'provisional' },
  { before: 'notShown', after: 'notShown' },
  { before: 'inDoubt', after: 'inDoubt' },
  { before: 'no', after: 'no' },
  { before: 'altered', after: 'altered' },
] as const;

/** The advice to check again may gain its date, or give way to better advice. Every other sentence must stay. */
const sentencesOf = ({ headline }: AnswerResult): readonly string[] =>
  headline.split(/\.(?: |$)/).filter((sentence) => sentence !== 'Check again with newer evidence');

const adviceInHeadline = intend({
  changelog: 'gives the same advice as `reasonCodes`',
  subject: 'answer',
  circumstances: () => true,
  verdicts: sameAnswers,
  change: ({ fields, released, current }) =>
    fields.join() === 'headline' && sentencesOf(released).every((one) => sentencesOf(current).includes(one)),
  example: uneventful,
  neighbours: [],
});

const noAfterRecovery = intend({
  changelog: 'After a recovery, files give a No only with complete doubts',
  subject: 'answer',
  circumstances: ({ facts, evidence }) => facts.hasRecovery === true && evidence !== 'from the log',
  verdicts: [
    { before: 'no', after: 'notShown' },
    { before: 'no', after: 'inDoubt' },
  ],
  change: ({ current: { judgement } }) => judgement?.ok === true && judgement.mayBeForbidden === true,
  example: { kind: 'histories', seed: 28 },
  neighbours: [uneventful, noWithoutRecovery],
});

/** The same rule for one of two hosts that share a unit. The answer about the pair stays. */
const hostsNoAfterRecovery = intend({
  changelog: noAfterRecovery.changelog,
  subject: 'answer',
  circumstances: ({ facts, evidence }) => facts.hasRecovery === true && evidence !== 'from the log',
  verdicts: [{ before: 'notShown', after: 'notShown' }],
  change: ({ fields, current: { judgement } }) =>
    !fields.includes('reason') && judgement?.ok === true && judgement.unexplained === 'recovery',
  example: { kind: 'histories', seed: 331 },
  neighbours: [uneventful, noWithoutRecovery],
});

const wordsAfterRecovery = intend({
  changelog: 'the later history explains an answer that two histories give',
  subject: 'answer',
  circumstances: ({ facts }) => facts.hasRecovery === true,
  verdicts: sameAnswers,
  change: ({ evidence, current }) =>
    evidence.startsWith('early and ') ||
    current.headline.includes('the cluster was recovered, and no current doubts'),
  example: { kind: 'histories', seed: 40 },
  neighbours: [uneventful, noWithoutRecovery],
});

const earlierHistoryKnowsLess = intend({
  changelog: 'A bracket from before a recovery takes no Provisional away',
  subject: 'answer',
  circumstances: ({ facts, evidence }) => facts.hasRecovery === true && evidence.startsWith('early and '),
  verdicts: [
    { before: 'notShown', after: 'provisional' },
    { before: 'inDoubt', after: 'provisional' },
  ],
  change: ({ evidence, releasedWith }) =>
    releasedWith(evidence === 'early and other' ? 'other' : 'own') === 'provisional',
  example: { kind: 'histories', seed: 122 },
  neighbours: [uneventful, noWithoutRecovery],
});

export const intendedDifferences: readonly IntendedDifference[] = [
  adviceInHeadline,
  noAfterRecovery,
  hostsNoAfterRecovery,
  wordsAfterRecovery,
  earlierHistoryKnowsLess,
];
