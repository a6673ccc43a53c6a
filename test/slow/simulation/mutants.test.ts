/** Tests that the simulator catches some of the known bugs when they are planted in a copy of the build. This is a short run of `npm run mutants`. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { transpileModule } from 'typescript';
import { alteredTexts } from '../../support/cluster/builds/altered-build.js';
import { figureOf, huntMutant } from '../../support/simulation/mutant-table.js';
import { controls, mutants } from '../../support/simulation/mutants.js';

// A copy that does not load would be caught for the wrong reason, or not at all.
test('every mutant is valid JavaScript', (t) => {
  for (const { id, alterations } of mutants)
    for (const text of alteredTexts(alterations).values())
      t.deepEqual(transpileModule(text, { reportDiagnostics: true }).diagnostics, [], id);
});

const page = readFileSync('docs/internals/testing.md', 'utf8');

test('docs/internals/testing.md says how soon each known bug is caught', (t) => {
  const ids = [...controls, ...mutants].map(({ id }) => id);
  t.is(new Set(ids).size, ids.length);
  for (const { id } of mutants) t.regex(figureOf(page, id) ?? 'missing', /^\d+$/, id);
});

test('nothing is found in copies that are not altered', (t) => {
  for (const { id } of controls) t.regex(figureOf(page, id) ?? 'missing', /^none in \d+/, id);
});

for (const id of ['E1', 'L1', 'C1']) {
  test(`${id} is caught`, async (t) => {
    t.timeout(300_000);
    const mutant = mutants.find((one) => one.id === id);
    t.not(mutant, undefined);
    if (mutant === undefined) return;
    const [found] = await huntMutant(mutant, [1]);
    t.not(found, null);
  });
}
