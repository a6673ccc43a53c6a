import test from 'ava';
import { pipelineSteps } from '../../support/cluster/builds/alterations.js';
import { complaints, play } from '../../support/cluster/scene-stage.js';
import { median } from '../../support/cluster/scene.js';

/** The leader, then each node in turn. */
const KILLS = 4;

test.serial(
  'the evidence holds across three sites through kills at every step, a pause, a partition and the loss of all nodes',
  async (t) => {
    const result = await play(t, [], { kills: KILLS, steps: pipelineSteps, pauses: true, keep: true });
    const { gapsMs, usualMs, certificates, kills, leaves, outcomes } = result;
    const gap = median(gapsMs);
    t.log(
      `${certificates} certificates, ${kills} kills, ${leaves} leaves, outcomes ${JSON.stringify(outcomes)}`,
    );
    t.log(
      `time between two certificates over a fault: median ${gap} ms, maximum ${gapsMs.at(-1) ?? 0} ms; usually ${usualMs} ms`,
    );
    t.deepEqual(complaints(result), []);
    t.true(kills >= KILLS + pipelineSteps.length);
    t.true((outcomes['fail'] ?? 0) > 0, 'the wrong TSA was measured');
  },
);
