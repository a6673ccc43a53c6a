/** Checks that the parts of the output of `taactl doctor` and of the console's overview agree with each other, and with the cluster's true state. */

import { isDeepStrictEqual } from 'node:util';
import { assess } from '#console/routes/assessment.js';
import { textOf } from '#console/view/html.js';
import { overviewView } from '#console/view/overview/page.js';
import type { Survey } from '#operations/cluster-client/survey.js';
import { summarise, type Situation, type Summary } from '#operations/operator/doctor/summary.js';
import { doctorExitCode, doctorJson } from '../../../cmd/taactl/commands/doctor/result.js';
import { doctorText } from '../../../cmd/taactl/commands/doctor/text.js';
import { unmarkedEnglish } from './english.js';
import { diagnosisOf, withMarkers } from './markers.js';
import {
  countOf,
  hasMajority,
  isTimeServed,
  lapsedIn,
  observationsOf,
  truthOf,
  type Truth,
} from './situations.js';

interface Reading {
  readonly firstLine: string;
  /** The state of each area, in the words of the JSON. */
  readonly table: Readonly<Record<string, string>>;
  readonly text: string;
  readonly exitCode: number;
}

/** The first lines that state an outage, each with the areas of which one must then have a problem. */
const outages: readonly (readonly [RegExp, ...string[]])[] = [
  [/service (is|seems) down/, 'cluster'],
  [/^No certificates/, 'clocks'],
  [/^The TSAs are not served/, 'tsas'],
  [/^The service is impaired/, 'cluster', 'clocks', 'disks', 'signers'],
];
const otherLines: readonly (readonly [RegExp, ...exitCodes: number[]])[] = [
  [/survives the loss|could stop it/, 0],
  [/needs attention|cannot lose another site/, 1],
  [/not everything could be checked/, 6],
  [/not every TSA/, 0, 6],
  [/only a minority/, 1, 6],
  [/has ended|by order|for a limited time/, 0, 1, 6],
];

const stateWords: Readonly<Record<string, string>> = {
  ok: 'ok',
  // A TSA needs a person, which is no problem of the cluster.
  'see below': 'ok',
  PROBLEM: 'problem',
  'not checked': 'notChecked',
};

function contradictions({ firstLine, table, text, exitCode }: Reading): readonly (string | false)[] {
  const states = Object.values(table);
  const [, ...where] = outages.find(([pattern]) => pattern.test(firstLine)) ?? [];
  const [, ...codes] = otherLines.find(([pattern]) => pattern.test(firstLine)) ?? [/unknown/, -1];
  return [
    exitCode !== (states.includes('problem') ? 1 : states.includes('notChecked') ? 6 : 0) &&
      'the exit code contradicts the table',
    where.length > 0 &&
      where.every((area) => table[area] !== 'problem') &&
      'an outage is no problem in its area',
    where.length === 0 && !codes.includes(exitCode) && 'the exit code contradicts the first line',
    exitCode !== 0 && !/^\[/m.test(text) && 'no message says why',
    /^tsas +ok +not known/m.test(text) && 'unknown TSAs are ok',
    /not served[^]*^tsas +ok/m.test(text) && 'unserved TSAs are ok',
  ];
}

function untruths(truth: Truth, { firstLine, table, text, exitCode }: Reading): readonly (string | false)[] {
  const states = Object.values(truth.nodes);
  const areAll = (...allowed: readonly string[]): boolean => states.every((state) => allowed.includes(state));
  const isOutage = outages.some(([pattern]) => pattern.test(firstLine));
  const served = countOf(truth, 'served');
  const lapsed = lapsedIn(truth);
  const isNoneServed = truth.areListed && served === 0 && lapsed > 0;
  return [
    isNoneServed && !isOutage && 'no TSA is served, but the service is said to run',
    isNoneServed && table['tsas'] === 'ok' && 'no TSA is served, but their area is ok',
    /^tsas .* 0 of \d+ may issue(?!.*not known)/m.test(text) &&
      /^The service runs/.test(firstLine) &&
      'the first line hides that no TSA may issue',
    served > 0 && firstLine.startsWith('No TSA') && 'the first line denies that a TSA may issue',
    !hasMajority(truth) &&
      !truth.isFresh &&
      !isOutage &&
      'no majority is left, but the service is said to run',
    lapsed === 0 &&
      areAll('sound', 'hidden', 'unasked', 'backupFailed') &&
      isOutage &&
      'a running service is said to be out',
    lapsed === 0 && areAll('sound') && truth.areListed && exitCode !== 0 && 'a sound service is not ok',
    truth.areListed &&
      Number(/(\d+) of \d+ may issue/.exec(text)?.[1] ?? 0) !== (isTimeServed(truth) ? served : 0) &&
      'the count is wrong',
  ];
}

/** The console fails as a whole if it cannot list the TSAs. */
function consoleFaults(
  survey: Survey,
  { devices, interruptions }: Situation,
  { firstLine, exitCode }: Reading,
): readonly (string | false)[] {
  if (devices === null) return [];
  const none = { count: 0, newest: [] };
  const overview = assess(survey, devices, {
    limits: null,
    waitingOrders: 0,
    expiries: [],
    restatedWarnings: [],
    interruptions: interruptions.map(({ scope }) => ({ scope, reason: 'by order' })),
    doubts: { ...none, isLasting: false, known: 'all' },
    proposedDoubts: none,
  });
  const hasProblem = overview.concerns.some((each) => each.kind === 'finding' && each.state === 'problem');
  return [
    !textOf(overviewView(overview, 'en')).includes(firstLine) && 'the console has another verdict',
    hasProblem !== (exitCode === 1) && 'the console has other problems',
  ];
}

const japaneseStates: Readonly<Record<string, string>> = {
  正常: 'ok',
  下記参照: 'ok',
  '【問題】': 'problem',
  未確認: 'notChecked',
};

/** The Japanese output tells the same as the English output, and has no English but what it marks. */
function japaneseFaults(
  situation: Situation,
  summary: Summary,
  english: Reading,
): readonly (string | false)[] {
  const text = doctorText(situation, summary, { isWide: false, language: 'ja' });
  const wide = doctorText(situation, summary, { isWide: true, language: 'ja' });
  const states = [...text.matchAll(/^\S+ {2,}(正常|下記参照|【問題】|未確認)/gm)].map(
    ([, state = '']) => japaneseStates[state],
  );
  const commands = english.text.match(/taactl client (?:show|history|release) tsa\S*/g) ?? [];
  return [
    !isDeepStrictEqual(states, Object.values(english.table)) && 'the Japanese table has other states',
    english.exitCode !== 0 && !/^\[/m.test(text) && 'no Japanese message says why',
    commands.some((command) => !text.includes(command)) && 'the Japanese lacks a command',
    ...unmarkedEnglish(text + wide).map((line) => `English is not marked: ${line}`),
  ];
}

/** @returns a sentence for each fault, and the first lines that the situations led to */
export function checkSituations(count: number): {
  faults: readonly string[];
  firstLines: ReadonlySet<string>;
} {
  const faults = [] as string[];
  const firstLines = new Set<string>();
  for (let seed = 0; seed < count; seed += 1) {
    const truth = truthOf(seed);
    const observed = observationsOf(truth);
    if (observed === null) continue;
    const summary = summarise(observed.situation);
    const text = doctorText(observed.situation, summary, { isWide: false, language: 'en' });
    const rows = [...text.matchAll(/^([a-z]+) +(ok|see below|PROBLEM|not checked)\b/gm)];
    const table = Object.fromEntries(
      rows.map(([, area = '', state = '']) => [area, stateWords[state] ?? '']),
    );
    const reading = {
      firstLine: text.split('\n')[0] ?? '',
      table,
      text,
      exitCode: doctorExitCode(summary.findings),
    };
    const found = [
      JSON.stringify(doctorJson(summary.findings).areas) !== JSON.stringify(table) &&
        'the JSON contradicts the table',
      !isDeepStrictEqual(diagnosisOf(withMarkers(observed.situation)), diagnosisOf(observed.situation)) &&
        "the diagnosis depends on the nodes' wording",
      ...contradictions(reading),
      ...untruths(truth, reading),
      ...japaneseFaults(observed.situation, summary, reading),
      ...consoleFaults(observed.survey, observed.situation, reading),
    ].filter((fault) => fault !== false);
    faults.push(...found.map((fault) => `seed ${seed}: ${fault}: ${JSON.stringify(truth)}\n${text}`));
    firstLines.add(reading.firstLine);
  }
  return { faults, firstLines };
}
