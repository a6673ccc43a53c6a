/** The summary sentence that `taactl clock status` prints first on a terminal. */

import { max } from '#base/time/arithmetic.js';
import { formatMs } from '#base/time/duration-text.js';
import { boundOf, waitsForPerson, type ClockAnswer } from '#operations/cluster-client/clocks.js';
import type { Clock } from '#operations/cluster-client/messages.js';
import { outageCauses } from '#operations/operator/doctor/outage-causes.js';
import { clockStateNames, outageCauseNames } from '#reporting/diagnosis/clock-states.js';

const SYNCHRONISED = 'synchronised';

/** What the tables can hold against a clock, whatever its state. The worst comes first. */
const faults: readonly (readonly [text: string, isTrueOf: (clock: Clock) => boolean])[] = [
  ...outageCauses.map(([cause, isTrueOf]) => [outageCauseNames.en[cause], isTrueOf] as const),
  ['a peer is silent', ({ clockPeers }) => clockPeers.some(({ silent }) => silent)],
  [
    'no majority of the peers confirms the time',
    ({ peers, clockPeers }) => peers === 'unknown' && clockPeers.length > 0,
  ],
  ['the next leap second is in doubt', ({ leap }) => ['infoStale', 'doubtful'].includes(leap ?? '')],
  ['the leap-second list is not approved', ({ leapStatus }) => leapStatus?.approved === false],
  [
    'the frequency standard is not ready',
    ({ standard }) => standard !== null && !['ready', 'carrying'].includes(standard.state),
  ],
  // A clock without monitors is the operator's decision, and no fault.
  [
    'no monitor answers',
    ({ unmonitored, sources }) => unmonitored && sources.some(({ role }) => role === 'monitor'),
  ],
];

const stateOf = (answer: ClockAnswer): string =>
  'value' in answer ? (answer.value.state ?? 'unknown') : 'no answer';

const namesOf = (answers: readonly ClockAnswer[]): string => answers.map(({ node }) => node).join(', ');

/** It names the nodes instead of saying "all", because `--endpoints` may name only some members. */
export function clockOpening(answers: readonly ClockAnswer[]): string {
  const waiting = answers.filter((answer) => 'value' in answer && waitsForPerson(answer.value));
  if (waiting.length === 0) return statesSentence(answers);
  // A clock that only starts has the same state as one that waits, and needs nobody.
  const head =
    waiting.length === 1
      ? `The clock of ${namesOf(waiting)} serves no time, and waits for a person`
      : `The clocks of ${namesOf(waiting)} serve no time, and wait for a person`;
  return `${head}: taactl doctor says why. ${statesSentence(answers)}`;
}

function statesSentence(answers: readonly ClockAnswer[]): string {
  const absent = answers.filter((answer) => 'error' in answer).map(({ node }) => node);
  // The sentence names a node that does not answer, so it need not add that the others miss this node too.
  const answered = answers
    .filter((answer) => 'value' in answer)
    .map(({ node, value }) => ({
      node,
      value: {
        ...value,
        clockPeers: value.clockPeers.filter(({ name, silent }) => !(silent && absent.includes(name))),
      },
    }));
  const faultClauses = faults.flatMap(([text, isTrueOf]) => {
    const where = answered.filter(({ value }) => isTrueOf(value));
    if (where.length === 0) return [];
    return where.length === answered.length ? [text] : [`${text} at ${namesOf(where)}`];
  });
  const states = new Set(answers.map(stateOf));
  if (states.size > 1 || !states.has(SYNCHRONISED))
    return `${[...stateClauses(answers), ...faultClauses].join('; ')}.`;
  const head =
    answers.length === 1
      ? `The clock of ${namesOf(answers)} is synchronised`
      : `The clocks of ${namesOf(answers)} are synchronised`;
  if (faultClauses.length > 0) return `${head}, but ${faultClauses.join('; ')}.`;
  const bounds = answered.map(({ value }) => boundOf(value));
  if (!bounds.every((bound) => bound !== null)) return `${head}.`;
  return `${head}, within ±${formatMs(bounds.reduce(max))}.`;
}

/** For example `No answer: tokyo` and `synchronised: osaka, fukuoka`. The synchronised clocks come last. */
function stateClauses(answers: readonly ClockAnswer[]): readonly string[] {
  const states = [...new Set(answers.map(stateOf))];
  states.sort((a, b) => Number(a === SYNCHRONISED) - Number(b === SYNCHRONISED));
  return states.map((state, place) => {
    const name = (clockStateNames.en[state] ?? state).toLowerCase();
    const label = place === 0 ? name.replace(/^./, (first) => first.toUpperCase()) : name;
    return `${label}: ${namesOf(answers.filter((answer) => stateOf(answer) === state))}`;
  });
}
