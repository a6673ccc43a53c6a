/**
 * Tests that `npm run compare`, which compares the verdicts of the working tree with those of a release, notices each kind of difference.
 * In place of a release, these tests use the working tree with one function replaced.
 */

import test from 'ava';
import { compareAnswers } from '../../support/comparison/answers.js';
import { compareTables } from '../../support/comparison/compliance.js';
import { changesBetween, type Comparison } from '../../support/comparison/difference.js';
import { generateHistory } from '../../support/comparison/histories.js';
import { loadProgram, type Program } from '../../support/comparison/program.js';
import { compareMonth } from '../../support/comparison/reports.js';
import type { MomentFinding } from '#evidence/proof/questions.js';

type Change = (program: Program) => Program;

/** The seed of a month in which one TSA passes every audit. */
const GOOD_MONTH = 1;
/** The seed of a month with several faults. */
const MONTH_WITH_FAULTS = 32;

const unchanged: Change = (program) => ({ ...program });

const fieldsIn = ({ differences }: Comparison) => [...new Set(differences.flatMap(({ fields }) => fields))];

async function programsWith(change: Change) {
  const current = await loadProgram(process.cwd());
  return { released: change(current), current };
}

async function answerFieldsAfter(change: Change) {
  const programs = await programsWith(change);
  const question = await generateHistory(1, [programs.released, programs.current]);
  return fieldsIn(await compareAnswers(programs, [question], ''));
}

type Answers = Program['answers'];

const withAnswers =
  (change: (answers: Answers) => Partial<Answers>): Change =>
  (program) => ({ ...program, answers: { ...program.answers, ...change(program.answers) } });

const withFinding = (change: (found: MomentFinding<never>) => object): Change =>
  withAnswers(({ questions }) => {
    const askAboutMoment: typeof questions.askAboutMoment = (...given) => {
      const found = questions.askAboutMoment(...given);
      return { ...found, ...change(found as MomentFinding<never>) };
    };
    return { questions: { ...questions, askAboutMoment } };
  });

test('the comparison finds no difference between equal programs', async (t) => {
  t.deepEqual(await answerFieldsAfter(unchanged), []);
  t.deepEqual(fieldsIn(await compareTables(await programsWith(unchanged), '')), []);
});

test('the comparison notices another answer, and another reason', async (t) => {
  const withVerdict = (change: object) =>
    withFinding(({ verdict }) => ({ verdict: verdict && { ...verdict, ...change } }));
  t.deepEqual(await answerFieldsAfter(withVerdict({ answer: 'altered' })), ['answer']);
  t.deepEqual(await answerFieldsAfter(withVerdict({ reasons: [{ code: 'ASK_TSA' }] })), ['reason']);
});

test('the comparison notices a change of the judgement that leaves the answer alone', async (t) => {
  const fields = await answerFieldsAfter(
    withFinding(({ byAudits }) => ({ byAudits: byAudits && { ...byAudits, partners: ['d-other'] } })),
  );
  t.true(fields.includes('judgement'));
  t.false(fields.includes('answer'));
});

test('the comparison notices the colour, the availability, the advice and the bytes of a report', async (t) => {
  const programs = await programsWith((program) => {
    const { derive } = program.reports;
    // This release loses every audit of the month.
    const deriveReport: typeof derive.deriveReport = (log, name) =>
      derive.deriveReport({ ...log, audits: () => Promise.resolve() }, name);
    return { ...program, reports: { ...program.reports, derive: { ...derive, deriveReport } } };
  });
  const comparison = await compareMonth(programs, GOOD_MONTH, '');
  t.deepEqual(comparison.verdicts, ['good']);
  t.deepEqual(fieldsIn(comparison), [
    'colour',
    'colourWithoutLog',
    'weights',
    'weightsWithoutLog',
    'availability',
    'advice',
    'cbor',
    'csv',
  ]);
});

test('the comparison notices a fault that has become a remark, although the month stays red', async (t) => {
  const programs = await programsWith((program) => {
    const findings = program.reports.findings as NonNullable<Program['reports']['findings']>;
    const findingsOf: typeof findings.findingsOf = (...given) =>
      findings
        .findingsOf(...given)
        .map((finding, place) => (place === 0 ? finding : { ...finding, weight: 'remark' }));
    return { ...program, reports: { ...program.reports, findings: { findingsOf } } };
  });
  const comparison = await compareMonth(programs, MONTH_WITH_FAULTS, '');
  t.deepEqual(comparison.verdicts, ['bad']);
  t.deepEqual(fieldsIn(comparison), ['weights', 'weightsWithoutLog']);
});

test('the comparison notices a row that only one program has', async (t) => {
  const programs = await programsWith((program) => {
    const { table } = program.compliance;
    const rowsOf: typeof table.rowsOf = (of) => table.rowsOf(of).filter(({ id }) => id !== 'F6');
    return { ...program, compliance: { ...program.compliance, table: { ...table, rowsOf } } };
  });
  const { differences } = await compareTables(programs, '');
  t.like(differences[0], { row: 'japan-taa F6', released: { colour: 'absent' }, current: { colour: 'red' } });
});

test('a difference is listed by its innermost fields', (t) => {
  const released = { answer: 'no', judgement: { knownAt: 1n, device: 'd' } };
  const current = { answer: 'notShown', judgement: { knownAt: 1n, device: 'd', askAgainAt: 2n } };
  t.deepEqual(changesBetween(released, current), [
    'answer: "no" -> "notShown"',
    'judgement.askAgainAt: absent -> "2"',
  ]);
});
