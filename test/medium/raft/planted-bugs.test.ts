/** Tests that each Raft bug which `storyMutants` plants changes the outcome of the scripted scenario that should catch that bug. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { alteredBuild } from '../../support/cluster/builds/altered-build.js';
import { importFrom } from '../../support/cluster/builds/other-builds.js';
import type * as ScriptModule from '../../support/raft/script.js';
import { storyMutants, type StoryMutant } from '../../support/simulation/mutants.js';

const PARTS = ['src/base', 'src/raft', 'test/support/raft'];

/** @returns whether the story happens as it is written */
async function goesAsWritten({ story, alterations }: StoryMutant): Promise<boolean> {
  const written = readFileSync(`test/support/raft/scripts/${story}.txt`, 'utf8');
  const build = alteredBuild(alterations, PARTS);
  try {
    const { replay } = await importFrom<typeof ScriptModule>(build.directory, 'test/support/raft/script.js');
    return replay(written) === written;
  } finally {
    build.remove();
  }
}

for (const mutant of storyMutants)
  test(`a story notices that ${mutant.bug}`, async (t) => {
    t.false(await goesAsWritten(mutant));
  });

test('a story goes as it is written in a copy without a bug', async (t) => {
  const [mutant] = storyMutants;
  t.true(mutant !== undefined && (await goesAsWritten({ ...mutant, alterations: [] })));
});
