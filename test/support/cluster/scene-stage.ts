/**
 * Runs the end-to-end fault scenario of ./scene.ts on an altered copy of the build, with disks whose power can be cut. The tests that plant
 * bugs in the build also run the scenario through this file.
 */

import test from 'ava';
import type { ExecutionContext } from 'ava';
import { killAtStep } from './builds/alterations.js';
import { alteredBuild } from './builds/altered-build.js';
import type { Alteration } from './builds/altered-build.js';
import { PowerCutDisks } from './power-cut.js';
import { playScene } from './scene.js';
import type { SceneOptions, SceneResult } from './scene.js';

const power = PowerCutDisks.open();
const disks = 'disks' in power ? power.disks : null;
/** A test that proves nothing without power cuts. */
export const powerTest = disks === null ? test.serial.skip : test.serial;
/** Why it is skipped. */
export const reason = 'unavailable' in power ? ` (${power.unavailable})` : '';

test.after.always(() => disks?.close());

export async function play(
  t: ExecutionContext,
  alterations: readonly Alteration[],
  part: Pick<SceneOptions, 'kills' | 'steps' | 'pauses' | 'keep'>,
): Promise<SceneResult> {
  const build = alteredBuild([...killAtStep, ...alterations]);
  try {
    return await playScene({ taad: build.taad, disks, log: (line) => t.log(line), ...part });
  } finally {
    build.remove();
  }
}

/** Everything that went wrong in the scene: nothing in the real program, something in each control. */
export function complaints(result: SceneResult): readonly string[] {
  return [
    ...result.problems,
    ...(result.wrongInterlock === 'open' ? ['the interlock of the wrong TSA is open'] : []),
  ];
}
