/** Tests that the agent's process keeps working, and can be stopped, while the files of its TLS keys lie on a mount that hangs. */

import { join } from 'node:path';
import test from 'ava';
import { keyPairScene, writePair } from '../../support/agent/key-pair-scene.js';
import { until } from '../../support/cluster/until.js';
import { hangFile } from '../../support/platform/hung-file.js';

test('the gate and SignServer go on while their keys hang, and SIGTERM closes SignServer and ends the agent', async (t) => {
  const { ca, folders, inSync, start, stamp } = await keyPairScene(t);
  for (const folder of Object.values(folders)) writePair(folder, ca.issue({ daysLeft: 5 }));
  const agent = await start();
  for (const folder of Object.values(folders)) t.teardown(hangFile(join(folder, 'tls.key')));

  // One read for each of these signals would take all four threads that Node has for files.
  for (let i = 0; i < 5; i++) {
    agent.child.kill('SIGHUP');
    const updates = inSync.length;
    await until('a new time status', () => inSync.slice(updates).includes(true));
  }
  await until('a token', async () => (await stamp()).isGranted);

  agent.child.kill('SIGTERM');
  await agent.exited;
  t.is(agent.child.signalCode, 'SIGTERM');
  t.is(inSync.at(-1), false);
});
