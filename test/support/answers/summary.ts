/** Counts the results of many simulations of `npm run answers`, and formats the report. */

import { exceptions } from './oracle/oracle.js';

export type Property =
  | 'no false Yes'
  | 'no false No'
  | 'no old No'
  | 'no lost No'
  | 'no No of another moment'
  | 'useful'
  | 'in service'
  | 'no person'
  | 'no alarm of a TSA'
  | 'no choice'
  | 'the world runs'
  | 'Python agrees';
type Counts = Record<string, number>;

const LEAST_USEFUL_SHARE = 0.99;

export interface Summary {
  worlds: number;
  tokens: number;
  /** Attempts to get a Yes by leaving out evidence or by naming another device. */
  choices: number;
  /** Answers that the Python verifier has given too. */
  compared: number;
  /** The answers from earlier prefixes of the log. */
  readonly ofPrefixes: Counts;
  /** The answers from brackets that were fetched for other tokens and times, alone or beside an old bracket. */
  readonly ofOtherMoments: Counts;
  readonly variations: Counts;
  readonly answers: Counts;
  /** The excuses of each wrong Yes that names its basis, and of each plain one. */
  readonly exceptions: Counts;
  readonly plainExceptions: Counts;
  readonly logWatches: Counts;
  /** The answers about honest tokens, with their reasons: in worlds without faults, and at quiet times of the other worlds. */
  readonly withoutFaults: Counts;
  readonly awayFromFaults: Counts;
  /** The same for the genuine tokens of recording units that were reported as stolen. */
  readonly afterTheft: Counts;
  /** The same for all tokens whose time was right and whose TSA was allowed to issue, and for the confirmed ones among them. */
  readonly right: Counts;
  readonly confirmed: Counts;
  /** Whether the tokens of recording gates get a plain Yes in worlds without faults. */
  readonly ofRecordingGates: Counts;
  /** The doubts that were proposed to people, by the faults of their world. */
  readonly decisions: Counts;
  readonly violations: { readonly seed: number; readonly property: Property; readonly detail: string }[];
}

export const emptySummary = (): Summary => ({
  worlds: 0,
  tokens: 0,
  choices: 0,
  compared: 0,
  ofPrefixes: {},
  ofOtherMoments: {},
  variations: {},
  answers: {},
  logWatches: {},
  withoutFaults: {},
  awayFromFaults: {},
  afterTheft: {},
  ofRecordingGates: {},
  plainExceptions: {},
  right: {},
  confirmed: {},
  decisions: {},
  exceptions: Object.fromEntries(exceptions.map((name) => [name, 0])),
  violations: [],
});

export function count(counts: Counts, name: string): void {
  counts[name] = (counts[name] ?? 0) + 1;
}

const totalOf = (counts: Counts): number => Object.values(counts).reduce((sum, one) => sum + one, 0);
/** Null without samples. */
const shareOfYes = (counts: Counts): number | null =>
  totalOf(counts) === 0 ? null : (counts['yes'] ?? 0) / totalOf(counts);

/** The figures of a run, each with the tokens that it is about. */
const figures = [
  ['withoutFaults', 'in worlds without faults'],
  ['awayFromFaults', 'at quiet times of the other worlds'],
  ['afterTheft', 'after the reported theft of a recording unit'],
  ['ofRecordingGates', 'of a recording gate without faults, counting only a plain Yes'],
  ['right', 'among all right tokens'],
  ['confirmed', 'among the right tokens that are confirmed'],
] as const;

/** A run of freely drawn worlds must measure every figure, because a bar without samples cannot fail. */
export const emptyFiguresOf = (summary: Summary): readonly string[] =>
  figures
    .filter(([name]) => shareOfYes(summary[name]) === null)
    .map(
      ([, where]) => `the run has no honest token ${where}, and so does not show "useful"; give more seeds`,
    );

/** One line for each violation. */
export function failuresOf({
  violations,
  withoutFaults,
  afterTheft,
  ofRecordingGates,
}: Summary): readonly string[] {
  const lines = violations.map(
    ({ seed, property, detail }) => `seed ${seed} violates "${property}": ${detail}`,
  );
  const unlessUseful = (what: string, ...samples: readonly Counts[]): readonly string[] =>
    samples.every((counts) => (shareOfYes(counts) ?? 1) >= LEAST_USEFUL_SHARE)
      ? []
      : [`the run violates "useful": fewer than ${100 * LEAST_USEFUL_SHARE} % ${what}`];
  return [
    ...lines,
    ...unlessUseful('get a final Yes', withoutFaults, afterTheft),
    ...unlessUseful('of the tokens of recording gates get a plain Yes', ofRecordingGates),
  ];
}

export function report(summary: Summary, failures = failuresOf(summary)): string {
  const listed = (counts: Counts): string[] =>
    Object.entries(counts)
      .sort(([, a], [, b]) => b - a)
      .map(([name, number]) => `${number} ${name}`);
  const useful = (where: string, counts: Counts): string[] => {
    const share = shareOfYes(counts);
    const figure =
      share === null ? 'no samples' : `${(100 * share).toFixed(2)} % of ${totalOf(counts)} honest tokens`;
    return [`final Yes ${where}: ${figure}`, ...listed(counts).map((line) => `  ${line}`)];
  };
  return [
    ...failures,
    `variations: ${listed(summary.variations).join(', ')}`,
    `the TSAs' comparisons of the log: ${listed(summary.logWatches).join(', ')}`,
    `answers: ${listed(summary.answers).join(', ')}`,
    `answers from earlier prefixes of the log: ${listed(summary.ofPrefixes).join(', ')}`,
    `answers from brackets of other moments: ${listed(summary.ofOtherMoments).join(', ')}`,
    `wrong Yes that names its basis, under an exception: ${listed(summary.exceptions).join(', ')}`,
    `wrong plain Yes under an exception: ${listed(summary.plainExceptions).join(', ') || 'none'}`,
    ...figures.flatMap(([name, where]) => useful(where, summary[name])),
    `decisions by people: ${[totalOf(summary.decisions), ...listed(summary.decisions)].join('\n  ')}`,
    `${summary.worlds} worlds, ${summary.tokens} tokens, ${summary.choices} choices of evidence, ${summary.compared} answers compared with Python, ${failures.length} violations`,
  ].join('\n');
}
