/**
 * The differences from the last release that are intended. Any other difference fails `npm run compare`. Keep each condition narrow: name
 * the fields that may differ, both values, and the circumstances. The commit that moves `LAST_RELEASE` empties this list.
 */

import { isDeepStrictEqual } from 'node:util';
import type { JudgedMoment } from '#evidence/moment/index.js';
import type { Difference, EvidenceChoice, ReportDifference } from './difference.js';
import { awaitsSuspendedKey, hasNoReadyTsa } from './months.js';

export interface IntendedDifference {
  /** Words of the line in CHANGELOG.md that tells users about the difference. */
  readonly changelog: string;
  readonly covers: (difference: Difference) => boolean;
}

/** The release that the list is about. */
export const INTENDED_SINCE = 'a4db64ff4';

// ---- answers about a token ------------------------------------------------------------------------------------------

/** Covers differences between two answers about a token, of which neither is a Yes or Provisional. */
const uncoveredAnswers =
  (covers: (released: JudgedMoment, current: JudgedMoment, evidence: EvidenceChoice) => boolean) =>
  (difference: Difference): boolean => {
    if (difference.subject !== 'answer') return false;
    const released = difference.released.judgement;
    const current = difference.current.judgement;
    if (released?.ok !== true || current?.ok !== true || released.covered || current.covered) return false;
    return covers(released, current, difference.evidence);
  };

/** The answer of each device whose evidence is given. */
const answersIn = (judged: JudgedMoment): readonly JudgedMoment[] =>
  judged.group.length === 0 ? [judged] : judged.group.flatMap((member) => member.judged ?? []);

const inAnswers: readonly IntendedDifference[] = [
  {
    changelog: 'beside a standby that was never started',
    // The idle host's own bracket is empty. The bracket of another moment may add an old audit of that host.
    covers: uncoveredAnswers(
      (released, current, evidence) =>
        released.isOfAnotherMoment === true &&
        released.group.some(
          ({ state, judged }) =>
            state === 'closed' && (judged?.before === null || evidence === 'own and other'),
        ) &&
        isDeepStrictEqual(released.group, current.group) &&
        (current.answer === 'no'
          ? current.assumesOwnBracket === true
          : current.answer === released.answer && current.askAgainAt !== undefined),
    ),
  },
  {
    changelog: 'bracket of a replaced host',
    covers: uncoveredAnswers((released, current, evidence) => {
      const isNoLongerProven = (now: JudgedMoment, at: number): boolean =>
        answersIn(released)[at]?.answer === 'no' && (now.isOfAnotherMoment ?? now.assumesOwnBracket) === true;
      const lacksOwnEvidence = evidence === 'other' || evidence === 'early and other';
      const losesNo = lacksOwnEvidence && released.answer === 'no';
      const keepsAnswer = evidence.endsWith('other') && released.answer === current.answer;
      return (losesNo || keepsAnswer) && answersIn(current).some(isNoLongerProven);
    }),
  },
  {
    changelog: 'No about a pair of hosts',
    covers: uncoveredAnswers(
      (released, current) =>
        released.group.some(({ state, judged }) => state === 'closed' && judged?.assumesOwnBracket) &&
        isDeepStrictEqual({ ...released, assumesOwnBracket: true }, current),
    ),
  },
];

// ---- monthly reports ------------------------------------------------------------------------------------------------

const gains = ({ released, current }: ReportDifference, key: string): boolean =>
  current.advice.includes(key) && !released.advice.includes(key);

const advisesStart = (month: ReportDifference): boolean =>
  gains(month, 'start') && hasNoReadyTsa(month.facts);

const advisesKey = (month: ReportDifference): boolean =>
  gains(month, 'suspendedKey') && month.facts.tsas.some(awaitsSuspendedKey);

const excusesDrill = ({ facts, released, current }: ReportDifference): boolean =>
  facts.tsas.some(({ wasDrilled }) => wasDrilled) && released.colour === 'bad' && current.colour === 'good';

/** One month can have several of these differences, so each entry admits the others. */
function isExplained(month: ReportDifference): boolean {
  const { fields, released, current } = month;
  const added = [...(advisesStart(month) ? ['start'] : []), ...(advisesKey(month) ? ['suspendedKey'] : [])];
  const replaced = [
    ...(added.length > 0 ? ['nothing'] : []),
    ...(advisesStart(month) ? ['notCertified'] : []),
  ];
  const expected = [...released.advice.filter((key) => !replaced.includes(key)), ...added].sort();
  const changing = excusesDrill(month) ? ['advice', 'colour'] : ['advice'];
  return fields.every((field) => changing.includes(field)) && expected.join() === current.advice.join();
}

const whenReport =
  (condition: (month: ReportDifference) => boolean) =>
  (difference: Difference): boolean =>
    difference.subject === 'report' && condition(difference) && isExplained(difference);

const inReports: readonly IntendedDifference[] = [
  { changelog: 'advises starting a TSA', covers: whenReport(advisesStart) },
  { changelog: 'advises restoring a suspended key', covers: whenReport(advisesKey) },
  { changelog: 'calls a stop drill a drill', covers: whenReport(excusesDrill) },
];

// ---- the compliance table -------------------------------------------------------------------------------------------

const inTables: readonly IntendedDifference[] = [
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

export const intendedDifferences: readonly IntendedDifference[] = [...inAnswers, ...inReports, ...inTables];
