/** Tests that many TSAs which connect at the same moment cause no Raft election, even while the processors have other work. */

import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { isPausedDuring } from '../../support/cluster/machine-pauses.js';
import { until } from '../../support/cluster/until.js';
import { Crowd, registerMany } from '../../support/crowd/crowd.js';
import { directoryFor } from '../../support/directory-for.js';

const TSAS = 100;
const PROCESSES = 4;
const ATTEMPTS = 3;
const TIMEOUT_MS = 180_000;

/**
 * As a service runs: with a session of its own, and before other programs. Where that is not permitted, nothing else may keep the
 * processors busy, since no program can then be sure of its share.
 */
const isService = process.platform === 'linux' && process.getuid?.() === 0;

/** @returns whether an election came with a pause of the whole machine, and so says nothing about the crowd */
async function serveCrowd(t: ExecutionContext): Promise<boolean> {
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

  async function isSpoiledAfter(before: { term: bigint; leader: string }): Promise<boolean> {
    const isPaused = await isPausedDuring(async () => void t.is(await crowd.allServed(TIMEOUT_MS), TSAS));
    const { value: after } = await cluster.status();
    if (isPaused && after.term !== before.term) {
      await crowd.close();
      await cluster.close();
      return true;
    }
    const log = readFileSync(cluster.process(before.leader).options.logFile, 'utf8');
    t.deepEqual([after.term, after.leader], [before.term, before.leader], log.slice(-2_000));
    return false;
  }

  const { value: first } = await cluster.status();
  crowd.connect();
  const isSpoiled = await isSpoiledAfter(first);
  for (const child of busy) child.kill('SIGKILL');
  if (isSpoiled) return true;

  // The crowd is held back until a leader is elected, because elections among starting nodes are no fault of the crowd.
  await Promise.all(cluster.names.map((name) => cluster.process(name).kill()));
  await until('all have lost their sessions', () => crowd.served === 0);
  const signal = (name: NodeJS.Signals): void => crowd.pids.forEach((pid) => process.kill(pid, name));
  signal('SIGSTOP');
  const restarted = await Promise.all(cluster.names.map((name) => cluster.startNode(name)))
    .then(() => cluster.status())
    .finally(() => signal('SIGCONT'));
  return isSpoiledAfter(restarted.value);
}

test.serial(
  'a crowd of TSAs causes no election, neither at its start nor after all nodes have restarted',
  async (t) => {
    t.timeout(2 * ATTEMPTS * TIMEOUT_MS);
    let spoiled = 0;
    while (spoiled < ATTEMPTS && (await serveCrowd(t))) spoiled++;
    t.true(spoiled < ATTEMPTS, 'each attempt had an election while the host of this machine paused it');
  },
);
