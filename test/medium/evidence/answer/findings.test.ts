/** Tests how a file with the doubts of a device affects an answer, and how the answer describes those doubts. */

import test from 'ava';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { DAY, taiNs } from '#base/time/types.js';
import { conclude, type Judged, type PartAnswer } from '#evidence/moment/rules/answer.js';
import { doubtLines, describeDoubt, missingLines } from '#evidence/messages/details/findings.js';
import { findingsOf, type DoubtSources, type Findings } from '#evidence/moment/doubts/findings.js';
import { OPEN_END, type Doubt } from '#evidence/doubts/doubt.js';
import type { VerifiedDoubts } from '#evidence/doubts/file.js';
import {
  amended,
  doubtOf,
  doubtsFileWith,
  period,
  RECOVERY,
} from '../../../support/evidence/stories/plain-doubts.js';

const KEY = new Uint8Array(32).fill(1);
const SIGNED_AT = taiNs(5_000n);
const wrongTime = doubtOf({ cause: 'wrongTime', devices: ['d-1'] });
const theft = doubtOf({ cause: 'unitKey', id: 8, devices: ['d-1'], key: KEY });

/** About a token at 150, whose evidence shows one recovery, and a compromise in record 10. */
function findingsWith(file: Partial<VerifiedDoubts> | null, more: Partial<DoubtSources> = {}): Findings {
  const moment = { earliest: taiNs(150n), latest: taiNs(150n) };
  return findingsOf(
    { file: file && doubtsFileWith({ recoveries: [RECOVERY], ...file }), inLog: [], ...more },
    { device: 'd-1', certificates: [], moment, tokenKey: KEY },
    { time: moment.latest, recoveries: 1, leaf: 10 },
  );
}

const judgedBy = (doubts: Findings, parts: readonly PartAnswer[] = ['yes']): Judged => ({
  ok: true,
  device: 'd-1',
  leapTable: builtinLeapTable,
  ...conclude(parts, [], doubts, SIGNED_AT),
});

const later = { now: taiNs(8n * DAY) };

const provisional: readonly (readonly [string, Findings, RegExp])[] = [
  ['there is no doubts file', findingsWith(null), /A doubts file would show/],
  [
    'the doubts file is older than the moment',
    findingsWith({ asOf: taiNs(149n) }),
    /is older than the moment/,
  ],
  ['the doubts file is older than a compromise', findingsWith({ leaf: 9 }), /is older than the moment/],
  ['the doubts file is older than a recovery', findingsWith({ recoveries: [] }), /is older than the moment/],
  ['the doubts file is eight days old', findingsWith({}, later), /more than seven days old/],
  ['earlier doubts are not entered', findingsWith({ complete: false }), /has not yet entered/],
  ['a recovery is not reviewed', findingsWith({ complete: false, awaitsReview: true }), /after its review/],
];

for (const [what, findings, advice] of provisional)
  test(`an answer stays provisional, and says why, if ${what}`, (t) => {
    const judged = judgedBy(findings);
    t.is(judged.answer, 'provisional');
    t.is(judged.missing.length, 1);
    t.regex(missingLines(judged)[0]?.text.en ?? '', advice);
  });

test('a doubts file of a later recovery is current, although its log is shorter', (t) => {
  t.is(judgedBy(findingsWith({})).answer, 'yes');
  t.is(judgedBy(findingsWith({ leaf: 3, recoveries: [RECOVERY, RECOVERY] })).answer, 'yes');
});

test('an answer is dated by its doubts file, unless it rests on newer evidence', (t) => {
  const knownAt = (findings: Findings, parts?: readonly PartAnswer[]): bigint =>
    judgedBy(findings, parts).knownAt;
  t.is(knownAt(findingsWith({})), 1_000n);
  t.is(knownAt(findingsWith({ doubts: [wrongTime] })), 1_000n);
  t.is(knownAt(findingsWith({}, { inLog: [wrongTime] })), SIGNED_AT, 'only the log shows the doubt');
  t.is(knownAt(findingsWith({}), ['no']), SIGNED_AT);
  t.is(knownAt(findingsWith({ asOf: taiNs(6_000n) }), ['no']), 6_000n);
});

test('the reader is told of each doubt that applies or applied, and of none only by a current file', (t) => {
  const linesOf = (findings: Findings): string =>
    doubtLines(judgedBy(findings))
      .map(({ field, text }) => `${field}${text.en.includes('read from the log') ? ' in log' : ''}`)
      .join();
  t.is(linesOf(findingsWith({})), 'doubts');
  t.is(linesOf(findingsWith({ leaf: 9 })), '');
  t.is(linesOf(findingsWith({ doubts: [wrongTime] }, { inLog: [wrongTime] })), 'doubt');
  t.is(linesOf(findingsWith({}, { inLog: [wrongTime] })), 'doubt in log');
  t.is(linesOf(findingsWith({ doubts: [theft] })), 'doubt,stolen key');
  t.is(linesOf(findingsWith({ doubts: [amended(theft, 'withdrawn')] })), 'doubts,former doubt');
});

test('an answer awaits a decision only if every doubt that applies is a proposal', (t) => {
  const proposal: Doubt = { ...wrongTime, proposed: true };
  t.true(findingsWith({ doubts: [proposal] }).awaitsDecision);
  t.is(findingsWith({ doubts: [proposal, theft] }).awaitsDecision, undefined);
});

test('the description of a doubt says what people have decided about it', (t) => {
  const confirmed = amended(wrongTime, 'corrected');
  const descriptions: readonly (readonly [Doubt, RegExp])[] = [
    [wrongTime, /clock was found to be wrong .* at other times\.$/],
    [{ ...wrongTime, until: OPEN_END }, /The period has no end/],
    [{ ...wrongTime, proposed: true }, /questions the TSA's clock .* awaits a decision/],
    [doubtOf({ cause: 'clockFault', node: 'n1', proposed: true }), /questions the clock of node n1/],
    [confirmed, /a confirmed report .* The TAA confirmed this doubt/],
    [{ ...confirmed, ...period(120, 200) }, /found to be wrong .* The TAA corrected the period/],
    [{ ...confirmed, ...period(100, 180) }, /found to be wrong .* The TAA corrected the period/],
    [amended(wrongTime, 'withdrawn'), /found to be wrong .* The TAA withdrew this doubt/],
  ];
  for (const [doubt, text] of descriptions) t.regex(describeDoubt(doubt, builtinLeapTable).en, text);
});
