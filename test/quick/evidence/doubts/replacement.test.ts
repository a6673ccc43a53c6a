/** Tests when a newer doubts file or evidence file may replace one that is already published. */

import test from 'ava';
import type { VerifiedDoubts } from '#evidence/doubts/file.js';
import { divergenceOf, mayReplaceDoubts, mayReplaceEvidence } from '#evidence/doubts/replacement.js';

const doubt = { id: 7, cause: 'wrongTime', reported: 5n, node: null, key: null, amendment: null };
const file = (changes: object = {}): VerifiedDoubts =>
  ({ ok: true, device: 'd-1', leaf: 10, asOf: 100n, recoveries: [{}], doubts: [doubt], ...changes }) as never;

for (const [what, changes, may] of [
  ['the same file', {}, true],
  ['the same record with an earlier date', { asOf: 1n }, true],
  ['a later record, although the published one has a false later date', { leaf: 11, asOf: 1n }, true],
  ['a withdrawal of its doubt', { leaf: 12, doubts: [{ ...doubt, amendment: { leaf: 11 } }] }, true],
  ['a later recovery, although its log is shorter', { leaf: 3, recoveries: [{}, {}], doubts: [] }, true],
  ['a later device of the same name', { leaf: 11, device: 'd-2', doubts: [] }, true],
  ['an earlier device of the same name', { leaf: 9, device: 'd-0', doubts: [] }, false],
  ['an earlier record with a later date', { leaf: 9, asOf: 999n }, false],
  ['a longer log without its doubt', { leaf: 99, asOf: 999n, doubts: [] }, false],
  ['a node that has missed the recovery', { leaf: 99, asOf: 999n, recoveries: [] }, false],
] as const)
  test(`a published doubts file is ${may ? '' : 'not '}replaced by ${what}`, (t) => {
    t.is(mayReplaceDoubts(file(), file(changes)), may);
  });

test('published evidence loses neither a day nor a doubt of a partner', (t) => {
  const evidence = (days: readonly number[], partner: object = {}) => ({
    device: 'd-1',
    recoveries: 1,
    statements: new Map(days.map((day) => [day, {}])),
    doubts: [file(), file({ device: 'd-2', ...partner })],
  });
  const offered = [evidence([1, 2, 3]), evidence([1]), evidence([1, 2], { leaf: 11, doubts: [] })];
  t.deepEqual(
    offered.map((next) => mayReplaceEvidence(evidence([1, 2]), next)),
    [true, false, false],
  );
});

test('published evidence gives way to that of a later recovery or of a later device, although days are lost', (t) => {
  const held = { device: 'd-1', recoveries: 1, statements: new Map([[1, {}]]), doubts: [file()] };
  const statements = new Map<number, object>();
  const ofSuccessor = (leaf: number) => ({
    ...held,
    device: 'd-2',
    statements,
    doubts: [file({ device: 'd-2', leaf })],
  });
  t.true(mayReplaceEvidence(held, { ...held, recoveries: 2, statements }));
  t.false(mayReplaceEvidence(held, { ...held, recoveries: 0 }));
  t.true(mayReplaceEvidence(held, ofSuccessor(11)));
  t.false(mayReplaceEvidence(held, ofSuccessor(9)));
});

for (const [divergence, published, inLog] of [
  ['rollback', [], []],
  ['rollback', [1n], [1n]],
  ['repeatedRecovery', [1n], [2n]],
  ['repeatedRecovery', [1n, 2n], [3n]],
  ['repeatedRecovery', [1n, 2n], [1n, 3n]],
  ['missedRecovery', [1n], []],
  ['missedRecovery', [2n], [1n]],
  ['missedRecovery', [1n, 2n], [1n]],
] as const)
  test(`recoveries at [${published.join()}] in a file and at [${inLog.join()}] in the log mean ${divergence}`, (t) => {
    const recovered = (times: readonly bigint[]) => [
      file({ doubts: [doubt, ...times.map((reported) => ({ cause: 'recovery', reported }))] }),
    ];
    t.is(divergenceOf(recovered(published), recovered(inLog)), divergence);
  });
