/**
 * Tests two faults with real processes:
 *
 * - A node is paused. Its peers record the pause while it lasts, and the node itself records the pause after resuming.
 * - A node loses all its peers. The node still serves time, marked as uncertified, but issues no certificate. Its stops and faults wait in
 *   the spool, survive `kill -9`, and later reach the log with the times at which they happened. Repeated disruptions quarantine the node's
 *   clock, which then serves no time, even after a restart, until an administrator releases the clock.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test from 'ava';
import { peerTuning } from '#clock/core/peers.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { rebootHost } from '#lab/skipped-time/rebooted-host.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { readSpool } from '#node/runtime/spool-file.js';
import { signAndSubmit } from '#operations/operator/submit-order.js';
import type { VerifiedCertificate } from '#sdk/index.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import type { CborMap } from '#base/cbor.js';
import { clockOf, recordsOf, statusOf, timeOf } from '../../../support/cluster/one-node.js';
import { until } from '../../../support/cluster/until.js';
import type { Clock } from '#operations/cluster-client/messages.js';

const HOUR_NS = 3600n * NS_PER_S;
const AUDIT_EVERY = 400n * NS_PER_MS;
const directory = mkdtempSync(join(tmpdir(), 'taa-alone-'));
let cluster: LabCluster;

test.before(async () => {
  cluster = await LabCluster.start({ directory, policy: LAB_POLICY });
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  rmSync(directory, { recursive: true, force: true });
});

async function anomalies(code: string): Promise<readonly CborMap[]> {
  return (await recordsOf(cluster, 'tokyo')).filter((record) => record.get('code') === code);
}

const inState = (state: Clock['state']) => async (): Promise<boolean> =>
  (await clockOf(cluster, 'tokyo')).state === state;

/** Records of `tokyo` of one type, in the order of the log. */
async function ofTokyo(type: string): Promise<readonly CborMap[]> {
  return (await recordsOf(cluster, 'osaka')).filter(
    (record) => record.get('type') === type && [record.get('node'), record.get('clock')].includes('tokyo'),
  );
}

/** The complete items in the file of `tokyo`. */
function spooled(): readonly string[] {
  try {
    const { items } = readSpool(readFileSync(join(cluster.dataDirectory('tokyo'), 'spool', 'records')));
    return items.map((item) => Buffer.from(item).toString('latin1'));
  } catch {
    return [];
  }
}

const happenedAt = (record: CborMap): bigint => (record.get('happened') as CborMap).get('earliest') as bigint;

test.serial('every node agrees with the others, in rounds that go on', async (t) => {
  for (const name of cluster.names)
    await until(`${name} agrees`, async () => (await clockOf(cluster, name)).peers === 'agree');
  const before = Number((await clockOf(cluster, 'osaka')).peerRounds);
  await t.notThrowsAsync(
    until('more rounds', async () => Number((await clockOf(cluster, 'osaka')).peerRounds) >= before + 5),
  );
});

test.serial(
  'when all threads of a node stall, its peers notice at once, and the node notices when it resumes',
  async (t) => {
    const peers = ['tokyo', 'fukuoka'];
    const toldOfOsaka = (code: string) => async (): Promise<boolean> => {
      const told = (await anomalies(code)).filter((record) => record.get('source') === 'osaka');
      return peers.every((peer) => told.some((record) => record.get('node') === peer));
    };
    cluster.process('osaka').signal('SIGSTOP');
    await until('both peers call osaka silent', toldOfOsaka('peerSilent'));
    // Its own clock thread counts only what it missed beyond half a second: by now that may be next to nothing.
    await sleep(1_000);
    cluster.process('osaka').signal('SIGCONT');
    await until('both peers hear osaka again', toldOfOsaka('peerBack'));
    await until('osaka says that it stood still', async () =>
      (await anomalies('processPaused')).some((record) => record.get('node') === 'osaka'),
    );
    for (const record of await anomalies('peerSilent')) {
      if (record.get('source') !== 'osaka') continue;
      const silence = Number(/for (\d+) ns/.exec(record.get('detail') as string)?.[1]);
      const peer = record.get('node') as string;
      t.log(`${peer} noticed after ${(silence / 1e6).toFixed(0)} ms`);
      // test/medium/clock/core/peers.test.ts checks the upper limit, in virtual time.
      t.true(silence >= Number(peerTuning.silentNs), `after ${silence} ns`);
    }
  },
);

/** Asks a node for the time, once. */
test.serial('a node without peers serves uncertified time, and issues nothing', async (t) => {
  await until('synchronised', inState('synchronised'));
  const registered = await cluster.register('tsa');
  // During an election it is uncertified, too.
  await until('certified time', async () => !(await timeOf(cluster, 'tokyo', registered)).uncertified);
  const certificates: VerifiedCertificate[] = [];
  const tsa = cluster.connectTsa(registered, {
    endpoints: cluster.clientEndpoints().filter(({ node }) => node === 'tokyo'),
    discover: false,
    auditEveryNs: AUDIT_EVERY,
  });
  t.teardown(() => tsa.close());
  tsa.on('certificate', (certificate) => certificates.push(certificate));
  tsa.on('error', () => undefined);
  await until('certificates while there is a quorum', () => certificates.length > 1);

  for (const name of ['osaka', 'fukuoka']) cluster.process(name).signal('SIGKILL');
  await Promise.all(['osaka', 'fukuoka'].map((name) => cluster.process(name).exited));
  await until('it knows that it is alone', async () => (await statusOf(cluster, 'tokyo')).leader === '');
  const told = await timeOf(cluster, 'tokyo', registered);
  t.true(told.uncertified);
  t.true(BigInt(told.transmitted?.earliestTaiNs ?? 0) > 0n, 'it says the time all the same');
  const issued = certificates.length;
  await until('the permission ends, since no audit brings another one', () => !tsa.state().interlock.open);
  t.is(certificates.length, issued, 'nothing was issued meanwhile');
});

test.serial('faults without a quorum are spooled, survive a kill, and are recorded as delayed', async (t) => {
  // Only a clock with which no majority has agreed yet follows a jump, as at a first start.
  await cluster.process('tokyo').stop();
  rebootHost(cluster.dataDirectory('tokyo'), { isTrusted: false });
  cluster.launch('tokyo');
  await until('synchronised alone', inState('synchronised'));
  // The reference jumps an hour ahead. The time that is then served raises the high-water mark, below which time is never
  // served again.
  const { epoch } = await clockOf(cluster, 'tokyo');
  cluster.jumpReference(HOUR_NS);
  await until('synchronised an hour ahead', async () => {
    const clock = await clockOf(cluster, 'tokyo');
    return clock.state === 'synchronised' && clock.epoch !== epoch;
  });
  const ahead = await clockOf(cluster, 'tokyo');
  cluster.jumpReference(0n);
  await until('the clock does not go back by itself', inState('acquiring'));
  cluster.jumpReference(200_000_000n);
  await until('three disruptions within an hour', inState('quarantined'));
  // Without a quorum nothing can be committed: each of these waits in the synced file.
  for (const what of ['highWaterAhead', 'quarantined'])
    await until(`${what} is in the file`, () => spooled().some((item) => item.includes(what)));
  await until('the latch is in the memory of the clock', () =>
    readFileSync(join(cluster.dataDirectory('tokyo'), 'clock', 'memory'), 'utf8').includes(
      '"quarantined":true',
    ),
  );

  cluster.process('tokyo').signal('SIGKILL');
  await cluster.process('tokyo').exited;
  const kept = spooled().length;
  t.true(kept >= 5, `${kept.toString()} whole items in the file of the killed node`);
  cluster.jumpReference(0n);
  for (const name of cluster.names) cluster.launch(name);

  await until('the delayed records', async () =>
    (await ofTokyo('clockTransition')).some(
      (record) => record.get('to') === 'quarantined' && record.get('delayed') === true,
    ),
  );
  await until('the file is empty again', () => spooled().length === 0);
  const delayed = (await ofTokyo('clockTransition')).filter((record) => record.get('delayed') === true);
  const different = new Set(
    delayed.map(
      (record) => `${happenedAt(record)} ${record.get('from') as string} ${record.get('to') as string}`,
    ),
  );
  t.is(different.size, delayed.length, 'each once');
  // The third one within an hour quarantines.
  const disruptions = delayed.filter((record) =>
    ['disrupted', 'quarantined'].includes(record.get('to') as string),
  );
  t.true(disruptions.length >= 3, `${disruptions.length.toString()} delayed disruptions`);
  // Original times: the second disruption happened while the clock was an hour ahead, the first before.
  const [first, second] = disruptions.map(happenedAt);
  const apart = (second ?? 0n) - (first ?? 0n);
  t.true(apart > HOUR_NS && apart < HOUR_NS + HOUR_NS / 2n, `${apart.toString()} ns apart`);
  const since = (second ?? 0n) - BigInt(ahead.now?.latestTaiNs ?? 0);
  t.true(since > -NS_PER_S && since < HOUR_NS / 2n, 'as the clock told it before the disruption');
  const marks = (await ofTokyo('clockAnomaly')).filter((r) => r.get('code') === 'highWaterAhead');
  t.true(marks.some((record) => record.get('delayed') === true));
});

test.serial('a latch survives kill -9, and a release is recorded before the clock resumes', async (t) => {
  t.is((await clockOf(cluster, 'tokyo')).state, 'quarantined');
  const { operator, files } = cluster;
  const release = (what: 'latch' | 'highWater') =>
    signAndSubmit(operator, files.administrator, {
      command: 'releaseClock',
      clock: 'tokyo',
      what,
      reason: 'the reference was repaired',
    });
  const latch = await release('latch');
  await until('it collects samples again', inState('acquiring'));
  await until('the mark is still an hour ahead', async () =>
    (await ofTokyo('clockAnomaly')).some(
      (record) => record.get('code') === 'highWaterAhead' && Number(record.get('index')) > latch.raftIndex,
    ),
  );
  t.is((await clockOf(cluster, 'tokyo')).state, 'acquiring');
  // The status of the clock's worker is up to a second old.
  await until(
    'it waits for an operator',
    async () => (await clockOf(cluster, 'tokyo')).toSynchronisationNs === -1n,
  );
  const mark = await release('highWater');
  await until('time is served again', inState('synchronised'));
  await until('osaka has both releases', async () => (await ofTokyo('clockRelease')).length >= 2);
  const releases = await ofTokyo('clockRelease');
  t.deepEqual(
    releases.map((record) => [record.get('what'), Number(record.get('index'))]),
    [
      ['latch', latch.raftIndex],
      ['highWater', mark.raftIndex],
    ],
  );
  await until('the clock said that it carried them out', async () => {
    const carried = (await ofTokyo('clockAnomaly')).filter((record) => record.get('code') === 'released');
    return (
      carried.length === 2 &&
      carried.every((record, i) => Number(record.get('index')) > Number(releases[i]?.get('index')))
    );
  });
});
