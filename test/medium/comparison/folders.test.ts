/**
 * Tests that `npm run compare -- --folders` notices each kind of difference. One build stands for both, with
 * its result changed.
 */

import { compareFolder } from '../../support/comparison/folders.js';
import { opensslTest as test } from '../../support/openssl.js';
import type { Check, Checked, Line } from '../../support/verifier/folders/readers.js';
import { makeWorld } from '../../support/verifier/folders/world.js';

const row = { file: 'a.tsr', kind: 'token', time: '2026-04-01T00:00:00Z', tsa: 'Unit', clock: 'yes' };
const line: Line = {
  file: 'a',
  answer: 'yes',
  time: row.time,
  next: 'none',
  reasonCodes: [],
  warnings: [],
  rows: [row],
};

const checked = (lines: readonly object[], rest: Partial<Checked> = {}): Checked => ({
  exitCode: 0,
  lines: new Map(lines.map((changes) => ['a', { ...line, ...changes }])),
  summary: { result: 'yes', skipped: [] },
  ...rest,
});

const always =
  (result: Checked): Check =>
  () =>
    Promise.resolve(result);

test('the comparison of folders notices every change of the JSON, except a new key', async (t) => {
  const world = await makeWorld(t);
  const released = always(checked([{}]));
  const differencesTo = async (current: Check): Promise<readonly string[]> => {
    const { differences } = await compareFolder(world, { released, current }, { seed: 1 }, '');
    const named = differences.map(
      ({ file, hasPeriod, fields }) => `${file}${hasPeriod ? ' in the period' : ''}: ${fields.join()}`,
    );
    return [...new Set(named)];
  };
  t.deepEqual(await differencesTo(always(checked([{ isNew: true, rows: [{ ...row, isNew: true }] }]))), []);
  t.deepEqual(await differencesTo(always(checked([{ next: 'wait' }]))), ['a: next']);
  t.deepEqual(await differencesTo(always(checked([{ warnings: [{ code: 'stolenKey' }] }]))), ['a: warnings']);
  t.deepEqual(await differencesTo(always(checked([{ rows: [{ ...row, clock: 'no' }] }]))), ['a: rows']);
  t.deepEqual(await differencesTo(always(checked([{}], { exitCode: 6 }))), ['.: exitCode']);
  t.deepEqual(await differencesTo(always(checked([{}], { summary: { result: 'yes' } }))), ['.: skipped']);
  const withoutPeriods: Check = (_reader, _files, options) =>
    Promise.resolve(checked(options?.period === undefined ? [{}] : []));
  t.deepEqual(await differencesTo(withoutPeriods), ['a in the period: answer']);
});
