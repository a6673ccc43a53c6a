/**
 * Tests that the checks of `taactl doctor`'s overall verdict (test/support/diagnosis) find planted bugs. Each check runs from an altered
 * copy of the build.
 */

import { symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { alteredBuild } from '../../../support/cluster/builds/altered-build.js';
import type * as agreement from '../../../support/diagnosis/agreement.js';
import type * as gateScenes from '../../../support/diagnosis/gate-scenes.js';
import { sceneMutants, situationMutants, type Mutant } from '../../../support/diagnosis/mutants.js';

async function load<Module>(t: ExecutionContext, { alterations }: Mutant, name: string): Promise<Module> {
  t.timeout(10 * 60_000);
  const build = alteredBuild(alterations, ['src', 'cmd', 'test/support']);
  t.teardown(() => build.remove());
  // The laboratory reads the unit file of a node.
  symlinkSync(resolve('deploy'), join(build.directory, 'deploy'));
  return (await import(
    pathToFileURL(join(build.directory, 'dist/test/support/diagnosis', name)).href
  )) as Module;
}

for (const [bug, mutant] of Object.entries(situationMutants))
  test.serial(`the generated situations find the bug that ${bug}`, async (t) => {
    const { checkSituations } = await load<typeof agreement>(t, mutant, 'agreement.js');
    t.regex(checkSituations(500).faults.join(), mutant.shows);
  });

for (const [bug, mutant] of Object.entries(sceneMutants))
  test.serial(`the interlocks find the bug that ${bug}`, async (t) => {
    const { playGateScenes } = await load<typeof gateScenes>(t, mutant, 'gate-scenes.js');
    t.regex((await playGateScenes([mutant.scene])).join(), mutant.shows);
  });
