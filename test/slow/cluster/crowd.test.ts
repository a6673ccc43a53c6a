/** Clients must never cost an election: a crowd of TSAs connects at one moment, while the processors have other work. */

import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '../../../src/lab/lab-cluster.js';
import { until } from '../../support/cluster/until.js';
import { Crowd, registerMany } from '../../support/crowd/crowd.js';
import { directoryFor } from '../../support/directory-for.js';

const TSAS = 100;
const PROCESSES = 4;
const TIMEOUT_MS = 180_000;

/**
 * As a service runs: with a session of its own, and before other programs. Where that is not permitted, nothing else may keep the
 * processors busy, since no program can then be sure of its share.
 */
const isService = process.platform === 'linux' && process.getuid?.() === 0;

test.serial(
  'a crowd of TSAs causes no election, neither at its start nor after all nodes have restarted',
  async (t) => {
    t.timeout(2 * TIMEOUT_MS);
    const directory = directoryFor(t, 'taa-crowd-');
    const cluster = await LabCluster.start({
      directory,
      policy: new Map(),
      process: { wrapper: isService ? ['nice', '-n', '-10', 'setsid'] : [] },
    });
    t.teardown(() => cluster.close());
    const holders = await registerMany(
      cluster,
      Array.from({ length: TSAS }, (_, n) => `tsa-${n}`),
    );
    const crowd = await Crowd.start(cluster, holders, {
      processes: PROCESSES,
      directory: join(directory, 'stores'),
    });
    t.teardown(() => crowd.close());
    const busy = Array.from({ length: isService ? availableParallelism() : 0 }, () =>
      spawn(process.execPath, ['-e', 'for (;;);'], { stdio: 'ignore', detached: true }),
    );
    t.teardown(() => busy.forEach((child) => child.kill('SIGKILL')));

    const { value: before } = await cluster.status();
    crowd.connect();
    t.is(await crowd.allServed(TIMEOUT_MS), TSAS);
    const { value: after } = await cluster.status();
    t.deepEqual([after.term, after.leader], [before.term, before.leader]);

    for (const child of busy) child.kill('SIGKILL');
    // The crowd is held back until a leader is elected, because elections among starting nodes are no fault of the crowd.
    await Promise.all(cluster.names.map((name) => cluster.process(name).kill()));
    await until('all have lost their sessions', () => crowd.served === 0);
    const signal = (name: NodeJS.Signals): void => crowd.pids.forEach((pid) => process.kill(pid, name));
    signal('SIGSTOP');
    const restarted = await Promise.all(cluster.names.map((name) => cluster.startNode(name)))
      .then(() => cluster.status())
      .finally(() => signal('SIGCONT'));
    t.is(await crowd.allServed(TIMEOUT_MS), TSAS);
    const { value: last } = await cluster.status();
    t.deepEqual([last.term, last.leader], [restarted.value.term, restarted.value.leader]);
  },
);
