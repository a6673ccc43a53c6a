/** Tests the order of a jump's steps, in a laboratory that only notes them. test/slow/cluster/first-use/lab-jumps.test.ts uses a real one. */

import test, { type ExecutionContext } from 'ava';
import { DAY, taiNs } from '#base/time/types.js';
import type { Laboratory } from '#lab/laboratory.js';
import { jump } from '#lab/skipped-time/jump.js';
import { directoryFor } from '../../support/directory-for.js';

const arrival = taiNs(20_000n * DAY);

/** Its node still serves the old time when it is first observed. */
async function stepsOfJump(t: ExecutionContext): Promise<readonly string[]> {
  const steps: string[] = [];
  const step = (name: string) => (): void => void steps.push(name);
  const times = [taiNs(arrival - 3n * DAY), arrival];
  const directory = directoryFor(t);
  const lab = {
    cluster: {
      names: ['tokyo'],
      process: () => ({ stop: step('stop node') }),
      dataDirectory: () => directory,
    },
    time: { skipTo: step('skip') },
    startNodes: step('start nodes'),
    observe: () => {
      const tai = times.shift();
      steps.push(tai === arrival ? 'new time' : 'old time');
      return { nodes: [{ name: 'tokyo', isRunning: true, answer: { clock: 'serving', time: { tai } } }] };
    },
    whileTsasAreOff: async (work: () => Promise<unknown>) => {
      steps.push('stop TSAs');
      await work();
      steps.push('start TSAs');
    },
  };
  const monitor = { tell: () => undefined, begin: () => undefined, signal: new AbortController().signal };
  await jump(lab as unknown as Laboratory, arrival, { en: '', ja: '' }, monitor);
  return steps;
}

test('the TSAs stop before the nodes and the jump, and start once the nodes serve the new time', async (t) => {
  t.deepEqual(await stepsOfJump(t), [
    'stop TSAs',
    'stop node',
    'skip',
    'start nodes',
    'old time',
    'new time',
    'start TSAs',
  ]);
});
