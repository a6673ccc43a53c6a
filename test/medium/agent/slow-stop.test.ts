/** Tests that the agent, however it ends, first waits until a slow TSA has stopped, and that the audits of the clock continue meanwhile. */

import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { startAgent } from '#agent/agent.js';
import { closeAfterEnd } from '#agent/closing.js';
import { readAgentConfig } from '#agent/config.js';
import { AgentProcess, writeAgentFiles } from '../../support/agent/setup.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

/** While the agent ends, the TSA stops only once the file `may-stop` exists, or the test has removed the directory. */
const CLOSE_SCRIPT = `
  [ "$TAA_CODE" = AGENT_STOPPED ] || exit 0
  touch "$0/stopping"
  while [ -d "$0" ] && [ ! -e "$0/may-stop" ]; do sleep 0.05; done
  touch "$0/stopped"`;

async function slowTsa(t: ExecutionContext) {
  const { cluster, options } = await startCluster(t, ['n1']);
  const directory = directoryFor(t, 'taa-agent-');
  const onClose = ['sh', '-c', CLOSE_SCRIPT, directory];
  const file = writeAgentFiles(directory, options, {
    onClose,
    onOpen: ['touch', join(directory, 'started')],
  });
  const has = (name: string): boolean => existsSync(join(directory, name));
  return {
    file,
    has,
    started: () => until('the start of the TSA', () => has('started')),
    letStop: () => writeFileSync(join(directory, 'may-stop'), ''),
    /** Waits for two audits during the closing command, unless the agent ends before. */
    async auditedWhileStopping(hasEnded: () => boolean): Promise<void> {
      await until('the closing command', () => has('stopping') || hasEnded());
      const sequence = cluster.sequence + 2;
      await until('two audits', () => cluster.sequence >= sequence || hasEnded());
    },
  };
}

test.serial('after SIGTERM the agent exits only when its closing command has ended', async (t) => {
  const tsa = await slowTsa(t);
  const agent = new AgentProcess(tsa.file);
  t.teardown(() => agent.kill());
  await tsa.started();
  agent.child.kill('SIGTERM');
  const hasEnded = (): boolean => agent.child.exitCode !== null || agent.child.signalCode !== null;
  await tsa.auditedWhileStopping(hasEnded);
  t.false(hasEnded());
  t.true(tsa.has('store/LOCK'), 'no standby takes the store while this TSA may issue');
  tsa.letStop();
  t.is(await agent.exited, 0);
  t.true(tsa.has('stopped'));
});

test.serial('a failure of the agent is fatal only when its closing command has ended', async (t) => {
  const tsa = await slowTsa(t);
  const stoppedAtFatal: boolean[] = [];
  const agent = await startAgent(readAgentConfig(tsa.file), {
    log: () => undefined,
    fatal: () => void stoppedAtFatal.push(tsa.has('stopped')),
  });
  await tsa.started();
  const failed = agent.fail(new Error('a thread has failed'));
  await tsa.auditedWhileStopping(() => stoppedAtFatal.length > 0);
  tsa.letStop();
  await failed;
  t.deepEqual(stoppedAtFatal, [true]);
});

test.serial('taa-agent close reports success only when its closing command has ended', async (t) => {
  const tsa = await slowTsa(t);
  const closed = closeAfterEnd(tsa.file, undefined, () => undefined).then(
    (isClosed) => isClosed && tsa.has('stopped'),
  );
  await until('the closing command', () => tsa.has('stopping'));
  tsa.letStop();
  t.true(await closed);
});
