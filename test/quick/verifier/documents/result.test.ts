/** Compares `judgeDocument` with the table "The result of a document" in docs/reference/check.md, for all documents of one or two stamps. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { StampJudge } from '#verifier/documents/judging.js';
import { documentRules } from '#verifier/documents/result.js';
import { checkStampToken, type StampFinding } from '#verifier/documents/stamp.js';
import type { Answer, RowAnswer } from '#verifier/index.js';
import { namesOf } from '../../../support/evidence/rules.js';
import { april, tokenOver } from '../../../support/verifier/documents/documents.js';

const revisions = ['unchanged', 'changed', 'visibleSignature', 'cannotTell'] as const;

interface Stamp {
  /** What the later revisions of the PDF did. */
  readonly later: (typeof revisions)[number];
  /** The answer for its token. Absent if the evidence does not know its TSA. */
  readonly clock?: Answer | 'valid';
  /** `foreign`: it is not shown to be for this document. The last three leave no token to read. */
  readonly fault?: 'altered' | 'foreign' | 'unstampedBytes' | 'malformed' | 'overLimit';
}

const clocks = ['yes', 'provisional', 'valid', 'notShown', 'inDoubt', 'no'] as const;

const kindsOfStamp: readonly Stamp[] = [
  ...revisions.flatMap((later) => [{ later }, ...clocks.map((clock) => ({ later, clock }))]),
  { later: 'unchanged', clock: 'yesWithoutInterlock' },
  { later: 'unchanged', fault: 'altered' },
  { later: 'unchanged', fault: 'foreign', clock: 'yes' },
  { later: 'unchanged', fault: 'unstampedBytes' },
  { later: 'unchanged', fault: 'overLimit' },
  { later: 'unchanged', fault: 'malformed' },
  { later: 'changed', fault: 'malformed' },
];

/** The first stamp is of 1 April, and the second of 2 April. */
const documents = [
  ...kindsOfStamp.map((only) => [only]),
  ...kindsOfStamp.flatMap((first) => kindsOfStamp.map((second) => [first, second])),
];

const hasToken = ({ fault }: Stamp): boolean =>
  fault === undefined || fault === 'altered' || fault === 'foreign';
const coversPresent = ({ later, fault }: Stamp): boolean => later === 'unchanged' && fault === undefined;
const isYes = ({ clock }: Stamp): boolean => clock === 'yes' || clock === 'yesWithoutInterlock';
const isGood = (stamp: Stamp): boolean =>
  coversPresent(stamp) && (isYes(stamp) || stamp.clock === 'provisional' || stamp.clock === 'valid');

/** The result, and the position of the stamp that gives it. */
type Result = readonly [answer: RowAnswer, position: number] | undefined;

/** A stamp without a token has no date, and counts as the earliest. */
const byDate = (stamps: readonly Stamp[]): readonly (readonly [number, Stamp])[] =>
  [...stamps.entries()].sort(([, a], [, b]) => Number(hasToken(a)) - Number(hasToken(b)));

function earliest(stamps: readonly Stamp[], resultOf: (stamp: Stamp) => RowAnswer | false): Result {
  for (const [position, stamp] of byDate(stamps)) {
    const answer = resultOf(stamp);
    if (answer !== false) return [answer, position];
  }
  return undefined;
}

function lastBefore(stamps: readonly Stamp[], revision: 'changed' | 'visibleSignature'): Result {
  const found = byDate(stamps).findLast(([, { later }]) => later === revision);
  return found && [revision, found[0]];
}

/** Each row of the table: how its column "Result" begins, and what the row says. */
const table: readonly (readonly [string, (stamps: readonly Stamp[]) => Result])[] = [
  ['Altered', (stamps) => earliest(stamps, ({ fault }) => fault === 'altered' && 'altered')],
  ['Changed after the stamp', (stamps) => lastBefore(stamps, 'changed')],
  [
    'Visible signature added',
    (stamps) => (stamps.some(isGood) ? undefined : lastBefore(stamps, 'visibleSignature')),
  ],
  [
    'Cannot tell; Unstamped bytes',
    (stamps) =>
      earliest(stamps, ({ later, fault }) =>
        fault === 'unstampedBytes' ? fault : later === 'cannotTell' && later,
      ),
  ],
  [
    'the gravest of these answers',
    (stamps) =>
      earliest(stamps, ({ clock }) => clock === 'no' && clock) ??
      earliest(stamps, ({ clock }) => clock === 'inDoubt' && clock) ??
      earliest(stamps, ({ fault }) => fault === 'overLimit' && 'unreadable') ??
      earliest(stamps, ({ clock, fault }) =>
        fault === 'foreign' ? 'cannotTell' : clock === 'notShown' && clock,
      ),
  ],
  [
    'the Yes and the date of the earliest such stamp',
    (stamps) => earliest(stamps, (stamp) => coversPresent(stamp) && isYes(stamp) && (stamp.clock ?? false)),
  ],
  [
    'Provisional',
    (stamps) =>
      earliest(stamps, (stamp) => coversPresent(stamp) && stamp.clock === 'provisional' && stamp.clock),
  ],
  ['Valid', (stamps) => earliest(stamps, (stamp) => isGood(stamp) && 'valid')],
  [
    'No evidence',
    (stamps) => earliest(stamps, (stamp) => coversPresent(stamp) && 'noEvidence') ?? ['unreadable', 0],
  ],
];

const why = { code: 'FORM_DIFFERS' } as const;

const faults = {
  altered: { answer: 'altered', reasons: [why] },
  foreign: { answer: 'notShown', reasons: [why] },
  unstampedBytes: { answer: 'unstampedBytes', reasons: [why] },
  malformed: { answer: 'unreadable', reasons: [why], isUnjudged: true },
  overLimit: { answer: 'unreadable', reasons: [why] },
} as const;

const tokenOf = (day: number): Promise<StampFinding> =>
  checkStampToken('token', tokenOver(Buffer.from('a'), day), () => Promise.resolve(null));

function findingOf(stamp: Stamp, token: StampFinding): StampFinding {
  const fault = stamp.fault === undefined ? null : faults[stamp.fault];
  const verdict = stamp.later;
  const later =
    verdict === 'changed' || verdict === 'cannotTell' ? { verdict, reason: why } : { verdict, additions: [] };
  if (fault !== null && !hasToken(stamp)) return { ...fault, later };
  return { ...token, fault, later };
}

const judgeOf =
  (stamps: readonly Stamp[]): AskTaas =>
  ({ time }) => {
    const answer = stamps[time < april(2) ? 0 : 1]?.clock;
    if (answer === undefined) return null;
    // Valid comes from the step after the judge, which this stands in for.
    if (answer === 'valid') return { answer, reasons: [why], isOfUnknownTsa: true } as never;
    return { answer, reasons: [why], tsa: 'TSA', certificateEnds: 2e9, device: 'd-1', knownAt: null };
  };

/** The cells of each row. */
function rowsInManual(): readonly (readonly string[])[] {
  const page = readFileSync(join(findPackageRoot(), 'docs/reference/check.md'), 'utf8');
  const block = page.split('\n\n').find((one) => one.startsWith('| Rule | Applies if | Result |')) ?? '';
  const [, , ...rows] = block.split('\n');
  return rows.map((row) =>
    row
      .split('|')
      .slice(1)
      .map((cell) => cell.trim()),
  );
}

test('check.md has a table of the rules for a document, in the order of the code and of the model', (t) => {
  const rows = rowsInManual();
  t.deepEqual(
    rows.map(([name]) => name),
    namesOf(documentRules).map((name) => `\`${name}\``),
  );
  t.deepEqual(
    rows.map(([, , result = ''], i) => result.slice(0, table[i]?.[0].length)),
    table.map(([result]) => result),
  );
});

test('the first rule of the table that applies gives a document its answer and its date', async (t) => {
  const firstToken = await tokenOf(1);
  const secondToken = await tokenOf(2);
  const differences = [];
  const rowsUsed = new Set<string>();
  for (const stamps of documents) {
    const [[row, [answer, position]]] = table.flatMap(([name, rule]) => {
      const result = rule(stamps);
      return result === undefined ? [] : [[name, result] as const];
    }) as [readonly [string, NonNullable<Result>]];
    rowsUsed.add(row);
    const time = hasToken(stamps[position] as Stamp) ? april(position + 1) : null;
    // The order in the file need not be that of the dates.
    const findings = stamps.map((stamp, i) => findingOf(stamp, i === 0 ? firstToken : secondToken));
    if (stamps.every(hasToken)) findings.reverse();
    const got = await new StampJudge(judgeOf(stamps)).judgeDocument('a.pdf', { findings, sha256: null });
    if (got.answer !== answer || got.time !== time) differences.push({ stamps, row, got: got.answer });
  }
  t.deepEqual(differences.slice(0, 5), []);
  t.is(rowsUsed.size, table.length);
});

test('an unexpected error of the judge is thrown, and does not become an answer', async (t) => {
  const findings = [findingOf({ later: 'unchanged' }, await tokenOf(1))];
  const error = new Error('the evidence cannot be read');
  await t.throwsAsync(
    new StampJudge(() => Promise.reject(error)).judgeDocument('a.pdf', { findings, sha256: null }),
    { is: error },
  );
});
