/** Tests how `taad backup` asks the running node for the current size of the log, and gets the response, through real files. */

import { mkdirSync, readdirSync } from 'node:fs';
import test, { type ExecutionContext } from 'ava';
import { answerCurrentSize, askCurrentSize, type CurrentLog } from '#node/runtime/backup/current-size.js';
import { BackupRecorder } from '#node/runtime/backup/records.js';
import { backupWorkDirectoryOf } from '#node/store/index.js';
import type { Freshness } from '#platform/wire/consistency.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { until } from '../../../../support/rpc/fake-node.js';
import { skipPauses } from '../../../../support/skipped-pauses.js';

const PUBLISHED_SIZE = 42;
const IN_ELECTION = { logSize: 40, ageSeconds: 1, isWorthRetrying: true };
const WITHOUT_QUORUM = { ...IN_ELECTION, isWorthRetrying: false };

const logThatIs = (freshness: () => Freshness): CurrentLog => ({
  freshness: () => Promise.resolve(freshness() as Awaited<ReturnType<CurrentLog['freshness']>>),
  checkpoint: () =>
    Promise.resolve({ note: new Uint8Array(0), size: PUBLISHED_SIZE, members: new Uint8Array(0) }),
});

function dataDirectory(t: ExecutionContext) {
  const data = directoryFor(t);
  const work = backupWorkDirectoryOf(data);
  mkdirSync(work);
  return { data, work };
}

/** The state of the node at each look, of which the last one stays; none for a node that is stopped. */
const nodes: Readonly<
  Record<string, { readonly states: readonly Freshness[]; readonly size: number | null }>
> = {
  'a current node': { states: ['current'], size: PUBLISHED_SIZE },
  'a node after its election': { states: [IN_ELECTION, IN_ELECTION, 'current'], size: PUBLISHED_SIZE },
  'a node without a quorum': { states: [WITHOUT_QUORUM], size: null },
  'a node whose election never ends': { states: [IN_ELECTION], size: null },
  'a stopped node': { states: [], size: null },
};

for (const [node, { states, size }] of Object.entries(nodes))
  test.serial(
    `a backup learns ${size === null ? 'no' : 'the'} current size from ${node}, and leaves no file`,
    async (t) => {
      const { data, work } = dataDirectory(t);
      skipPauses(t, async (look) => {
        const state = states[look - 1] ?? states.at(-1);
        if (state !== undefined)
          await answerCurrentSize(
            work,
            readdirSync(work),
            logThatIs(() => state),
          );
      });
      t.is(await askCurrentSize(data), size);
      t.deepEqual(readdirSync(work), []);
    },
  );

test.serial('the recorder of a running node answers the question of a backup', async (t) => {
  const { data, work } = dataDirectory(t);
  const node = {
    stateMachine: { stateMachineVersion: () => 1 },
    nodeCommands: { backupMade: () => t.fail() },
  };
  const recorder = new BackupRecorder(
    data,
    node,
    logThatIs(() => 'current'),
  );
  t.teardown(() => recorder.close());
  skipPauses(t, () => until(() => readdirSync(work).some((name) => name.includes('.')), 'the answer'));
  t.is(await askCurrentSize(data), PUBLISHED_SIZE);
});
