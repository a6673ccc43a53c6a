/** The entries of ./intended.ts about monthly reports. One month can have several of these differences, so each entry admits the others. */

import type { Difference, ReportDifference } from './difference.js';
import type { IntendedDifference } from './intended.js';
import { awaitsSuspendedKey, hasNoReadyTsa, MONTH } from './months.js';

const gains = ({ released, current }: ReportDifference, key: string): boolean =>
  current.advice.includes(key) && !released.advice.includes(key);

const advisesStart = (month: ReportDifference): boolean =>
  gains(month, 'start') && hasNoReadyTsa(month.facts);

/** A report counts passes by the day, so it cannot show one on the day of the suspension, or in an earlier month. */
const advisesKey = (month: ReportDifference): boolean =>
  gains(month, 'suspendedKey') &&
  month.facts.tsas.some(
    (tsa) =>
      awaitsSuspendedKey(tsa) ||
      (tsa.lastSuspension !== null && !isShownAfter(tsa.lastPass ?? '', tsa.lastSuspension)),
  );

const isShownAfter = (pass: string, suspension: string): boolean =>
  pass >= MONTH && pass.slice(0, 10) > suspension.slice(0, 10);

const excusesDrill = ({ facts, released, current }: ReportDifference): boolean =>
  facts.tsas.some(({ wasDrilled }) => wasDrilled) && released.colour === 'bad' && current.colour === 'good';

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

export const intendedInReports: readonly IntendedDifference[] = [
  { changelog: 'advises starting a TSA', covers: whenReport(advisesStart) },
  { changelog: 'advises restoring a suspended key', covers: whenReport(advisesKey) },
  { changelog: 'calls a stop drill a drill', covers: whenReport(excusesDrill) },
];
