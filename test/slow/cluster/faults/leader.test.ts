/**
 * Tests with real processes how a cluster goes on when its leader is stopped, the leader's disk stalls or fails a sync, or an old part of
 * the leader's Raft log turns out to be damaged.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { journalEngine } from '#node/store/journal/journal.js';
import { openKeyValueStore, type KeyValueStore } from '#node/store/engines/kv.js';
import { BLOCKS_END, blockKey } from '#node/store/raft-log/outline.js';
import { append, Appender } from '../../../support/cluster/appender.js';
import { handLeadershipTo, leaderOf, statusOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import { equalBytes } from '#base/bytes.js';

/**
 * A library that imitates a bad disk. Every sync of a process waits while the file named by STALL exists. If the file named by
 * BREAK exists, it is removed and one sync of the consensus log fails: a node survives that of its clock's memory. The log's files are
 * open with O_DSYNC: each write to them is a sync.
 */
const FAILING_SYNC = `
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>
static int isLog(int fd) {
  char link[64], path[4096] = {0};
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  return readlink(link, path, sizeof path - 1) > 0 && strstr(path, "/raft/");
}
static int fails(int fd) {
  const char *file = getenv("BREAK");
  if (file && isLog(fd) && unlink(file) == 0) { errno = EIO; return 1; }
  file = getenv("STALL");
  while (file && access(file, F_OK) == 0) usleep(10000);
  return 0;
}
int fdatasync(int fd) { return fails(fd) ? -1 : ((int (*)(int))dlsym(RTLD_NEXT, "fdatasync"))(fd); }
int fsync(int fd) { return fails(fd) ? -1 : ((int (*)(int))dlsym(RTLD_NEXT, "fsync"))(fd); }
ssize_t pwritev64(int fd, const struct iovec *parts, int count, off_t at) {
  if ((fcntl(fd, F_GETFL) & O_DSYNC) && fails(fd)) return -1;
  return ((ssize_t (*)(int, const struct iovec *, int, off_t))dlsym(RTLD_NEXT, "pwritev64"))(fd, parts, count, at);
}
ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t at) { return pwritev64(fd, parts, count, at); }
`;

const directory = mkdtempSync(join(tmpdir(), 'taa-leader-'));
const library = join(directory, 'sync.so');
writeFileSync(join(directory, 'sync.c'), FAILING_SYNC);
const compiled = spawnSync('cc', ['-shared', '-fPIC', '-o', library, join(directory, 'sync.c'), '-ldl'], {
  encoding: 'utf8',
});
const reason = compiled.status === 0 ? '' : ' (no C compiler)';
const withFailures = reason === '' ? test.serial : test.serial.skip;
const stallFile = (name: string): string => join(directory, `stall-${name}`);
const breakFile = (name: string): string => join(directory, `break-${name}`);

let cluster: LabCluster;

test.before(async () => {
  cluster = await LabCluster.start({
    directory,
    policy: LAB_POLICY,
    nodeEnvironment: (name): Record<string, string> =>
      reason === '' ? { LD_PRELOAD: library, STALL: stallFile(name), BREAK: breakFile(name) } : {},
  });
});

test.after.always(async () => {
  for (const name of (cluster as LabCluster | undefined)?.names ?? [])
    rmSync(stallFile(name), { force: true });
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

const othersThan = (name: string): [string, string] =>
  cluster.names.filter((other) => other !== name) as [string, string];

/** Stops the leader. @returns whether another node led before its process ended, and the longest time without a commit in ms */
async function stopLeader(): Promise<{ readonly handedOver: boolean; readonly gap: number }> {
  const leader = await leaderOf(cluster);
  const [other] = othersThan(leader);
  const appender = new Appender(cluster, other);
  const stopped = cluster.process(leader);
  try {
    await appender.append([Buffer.from('before')]);
    let last = performance.now();
    let gap = 0;
    let handedOver = false;
    stopped.signal('SIGTERM');
    while (stopped.running) {
      await appender.append([Buffer.from('meanwhile')]);
      gap = Math.max(gap, performance.now() - last);
      last = performance.now();
      const { leader: now } = await statusOf(cluster, other);
      handedOver ||= now !== '' && now !== leader && stopped.running;
    }
    return { handedOver, gap };
  } finally {
    appender.close();
  }
}

test.serial('a leader that is stopped hands over before it ends', async (t) => {
  const stops: Awaited<ReturnType<typeof stopLeader>>[] = [];
  // On a busy host the process may have ended before the status is asked for.
  while (stops.length < 5 && !stops.some(({ handedOver }) => handedOver)) {
    stops.push(await stopLeader());
    await Promise.all(
      cluster.names.filter((name) => !cluster.process(name).running).map((name) => cluster.startNode(name)),
    );
  }
  t.log(`longest time between two commits: ${stops.map(({ gap }) => gap.toFixed(0)).join(', ')} ms`);
  t.true(stops.some(({ handedOver }) => handedOver));
});

withFailures(
  `the leader's disk stalls: it hands over, another one commits, and it comes back as a follower${reason}`,
  async (t) => {
    const stalled = await leaderOf(cluster);
    const [other] = othersThan(stalled);
    await append(cluster, stalled, 1, 100);
    const begun = performance.now();
    writeFileSync(stallFile(stalled), '');
    let leader = '';
    await until('another leader', async () => {
      ({ leader } = await statusOf(cluster, other));
      return leader !== '' && leader !== stalled;
    });
    const handedOver = performance.now() - begun;
    await append(cluster, leader, 1, 100);
    const committed = performance.now() - begun;
    t.log(
      `another leader after ${handedOver.toFixed(0)} ms, a record committed by it after ${committed.toFixed(0)} ms`,
    );
    t.true(cluster.process(stalled).running, 'a disk that stalls is no disk that failed');
    await until(
      'it knows that it leads no more',
      async () => (await statusOf(cluster, stalled)).role === 'follower',
    );
    rmSync(stallFile(stalled));
    await until('the stalled one caught up', async () => {
      const behind = await statusOf(cluster, stalled);
      const ahead = await statusOf(cluster, leader);
      // On a busy host there may have been another election.
      return equalBytes(behind.root, ahead.root) && behind.leader !== '' && behind.leader === ahead.leader;
    });
  },
);

withFailures(
  `one sync of the leader's disk fails: it ends with the reason, the others go on, and it returns${reason}`,
  async (t) => {
    const broken = await leaderOf(cluster);
    const [other] = othersThan(broken);
    const process = cluster.process(broken);
    writeFileSync(breakFile(broken), '');
    // Through another node: the one that fails acknowledges nothing any more.
    await append(cluster, other, 3, 100);
    await until('it has ended', () => !process.running);
    t.deepEqual(await process.exited, { code: 70, signal: null });
    t.regex(
      readFileSync(cluster.logFile(broken), 'utf8'),
      /"code":"FATAL".*STORAGE_FAILED: .*(I\/O|Input\/output|EIO).*kernel log/i,
    );
    await append(cluster, other, 1, 100);
    await cluster.startNode(broken);
    await until('it has what was committed without it', async () => {
      const back = await statusOf(cluster, broken);
      const ahead = await statusOf(cluster, other);
      return back.impairments.length === 0 && equalBytes(back.root, ahead.root);
    });
  },
);

/**
 * Has the new leader send an old, damaged part of its log to a node that was away.
 * @returns null if another node took over before that on a busy host, and sent it instead
 */
async function meetDamage(t: ExecutionContext): Promise<{ first: string; damaged: string } | null> {
  const first = await leaderOf(cluster);
  const [damaged, away] = othersThan(first);
  await cluster.process(away).stop();
  const lacksFrom = await lastBlockKey(away);
  // More than a start verifies, so that the damage is in the old part.
  await append(cluster, first, 48, 60_000);
  // `stop` kills a node that is slow to end, and the next start would then replay the damaged block.
  cluster.process(damaged).signal('SIGTERM');
  await until('a clean stop', () => !cluster.isRunning(damaged));
  await damageAnOldBlock(damaged, lacksFrom);
  const seen = readFileSync(cluster.logFile(damaged), 'utf8').length;
  await cluster.startNode(damaged);
  await handLeadershipTo(cluster, damaged);
  const said = readFileSync(cluster.logFile(damaged), 'utf8').slice(seen);
  t.notRegex(said, /LOG_SUSPECT/, 'the start saw nothing');

  const running = cluster.process(damaged);
  cluster.launch(away);
  await until('the damage is met, or the node that was away has everything', async () => {
    if (!running.running) return true;
    const back = await statusOf(cluster, away);
    const ahead = await statusOf(cluster, first);
    return back.impairments.length === 0 && equalBytes(back.root, ahead.root);
  });
  if (running.running) {
    // The same flip mends the block, so that the next attempt begins with whole logs.
    await running.stop();
    await damageAnOldBlock(damaged, lacksFrom);
    await cluster.startNode(damaged);
    return null;
  }
  t.is((await running.exited).code, 70);
  return { first, damaged };
}

test.serial(
  'damage met while a node runs ends it with the reason; it starts as suspect and repairs itself',
  async (t) => {
    let met = await meetDamage(t);
    for (let again = 0; met === null && again < 5; again += 1) met = await meetDamage(t);
    if (met === null) return t.fail('the damaged node never led for long enough');
    const { first, damaged } = met;
    const told = readFileSync(cluster.logFile(damaged), 'utf8');
    t.regex(told, /"code":"FATAL".*LOG_RECORD_DAMAGED: .*Start the node: it looks at the whole log/);
    await leaderOf(cluster);

    cluster.launch(damaged);
    await until('it says that it is suspect', () =>
      /"code":"LOG_SUSPECT".*LOG_RECORD_DAMAGED: .*fetched again from the other nodes/.test(
        readFileSync(cluster.logFile(damaged), 'utf8'),
      ),
    );
    await until('it has repaired itself', async () => {
      const { impairments, root, role } = await statusOf(cluster, damaged);
      const others = await statusOf(cluster, first);
      return impairments.length === 0 && role !== null && equalBytes(root, others.root);
    });
    t.regex(readFileSync(cluster.logFile(damaged), 'utf8'), /"code":"LOG_REPAIRED"/);
  },
);

test.serial(
  'a node whose log lost its end stays up as suspect, and says that it must be replaced',
  async (t) => {
    const [node] = othersThan(await leaderOf(cluster));
    await cluster.process(node).stop();
    await loseTheEnd(node);
    cluster.launch(node);
    await until('it says what to do', () =>
      /"code":"LOG_SUSPECT".*LOG_TAIL_LOST: .*taactl node replace/.test(
        readFileSync(cluster.logFile(node), 'utf8'),
      ),
    );
    let says: readonly string[] = [];
    await until('it can be asked', () =>
      statusOf(cluster, node).then(
        ({ impairments }) => (says = impairments).length > 0,
        () => false,
      ),
    );
    t.deepEqual(says, ['LOG_SUSPECT']);
  },
);

const logOf = (name: string): Promise<KeyValueStore> =>
  openKeyValueStore(journalEngine(join(cluster.dataDirectory(name), 'raft')));

async function loseTheEnd(name: string): Promise<void> {
  const database = await logOf(name);
  const last: Uint8Array[] = [];
  await database.iterate({ gte: blockKey(0), lt: BLOCKS_END, reverse: true, limit: 3 }, (key) => {
    last.push(key.slice());
    return true;
  });
  await database.batch(
    last.map((key) => ({ type: 'del', key })),
    true,
  );
  await database.close();
}

async function lastBlockKey(name: string): Promise<Uint8Array> {
  const database = await logOf(name);
  let last = blockKey(0);
  await database.iterate({ gte: blockKey(0), lt: BLOCKS_END, reverse: true, limit: 1 }, (key) => {
    last = Uint8Array.from(key);
    return true;
  });
  await database.close();
  return last;
}

/** Flips one bit in a block of large records after the key `from`, far from the end of the log. */
async function damageAnOldBlock(name: string, from: Uint8Array): Promise<void> {
  const database = await logOf(name);
  const large: { readonly key: Uint8Array; readonly value: Uint8Array }[] = [];
  await database.iterate({ gte: from, lt: BLOCKS_END }, (key, value) => {
    if (value.length > 100_000) large.push({ key: key.slice(), value: value.slice() });
    return large.length < 2;
  });
  const block = large[1];
  if (block === undefined) throw new Error('the log holds no large block');
  const middle = block.value.length >> 1;
  block.value[middle] = (block.value[middle] ?? 0) ^ 1;
  await database.batch([{ type: 'put', key: block.key, value: block.value }], true);
  await database.close();
}
