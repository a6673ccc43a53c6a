/** Tests that a node neither measures nor issues certificates unless its leap-seconds.list is the approved one. */

import test from 'ava';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { LeapList, readApprovedList } from '#node/runtime/timekeeping/leap-list.js';
import type { LeapListHolder } from '#node/core/cluster-time/leap-table-monitor.js';
import type { NodeCore } from '#node/core/node.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { withInsertion } from '../../../../support/state-machine/clock-evidence-story.js';
import { leapSecondsList } from '../../../../support/base/time/transfer-files.js';
import { text } from '../../../../support/evidence/random.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';
import { tsaOf } from '../../../../support/node/core/small-tsa.js';

const fixedList = (hash: string): LeapListHolder => ({ list: { hash }, follow: () => undefined });

function approve(cluster: SmallCluster): void {
  const body = text(leapSecondsList(withInsertion));
  const bodySalt = new Uint8Array(16).fill(3);
  const details = sha256(concat([bodySalt, body]));
  cluster.order({ command: 'approveLeapTable', details, source: 'IERS Bulletin C 73' }, 9, {
    body,
    bodySalt,
  });
}

test('a node with an unapproved leap-second list neither measures nor certifies, until that list is approved', (t) => {
  const cluster = new SmallCluster(5);
  const clocksServe = (): boolean => cluster.nodes.every(({ clock }) => clock?.state === 'synchronised');
  cluster.until(() => cluster.leader !== undefined && clocksServe(), 30n * S, 'a leader, and time');
  const other = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  const of = (type: string) => cluster.records(type).filter((record) => record.get('node') === other.id);

  other.core?.useLeapList(fixedList(withInsertion.hash));
  const tsa = tsaOf(cluster, other);
  tsa.start();
  cluster.run(20n * S);
  t.deepEqual([...of('measurement'), ...of('certificate')], []);
  cluster.until(() => other.core?.impairments().length === 1, S, 'it has caught up');
  t.deepEqual(other.core?.impairments(), ['LEAP_TABLE_NOT_APPROVED']);
  t.deepEqual(
    of('clockAnomaly').map((record) => record.get('code')),
    ['leapTableNotApproved'],
  );

  approve(cluster);
  cluster.until(() => of('certificate').length > 0, 20n * S, 'a certificate of that node');
  t.deepEqual(other.core?.impairments(), []);

  const told = cluster.notices.filter((notice) => notice.startsWith(`${other.id} LEAP_TABLE_NOT_APPROVED`));
  t.regex(told.at(-1) ?? '', /is the approved one now$/);

  // What is measured already is not issued either when the list goes wrong in between.
  other.core?.useLeapList(fixedList('0 0 0 0 0'));
  cluster.run(S);
  const before = of('certificate').length;
  cluster.run(20n * S);
  t.is(of('certificate').length, before);
  tsa.stop();
  t.deepEqual(cluster.fatal, []);
});

test('a list that was approved while a node was down raises no alarm there when it comes back with it', (t) => {
  const cluster = new SmallCluster(6);
  cluster.until(() => cluster.leader !== undefined, 10n * S, 'a leader');
  const away = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  cluster.run(3n * S);
  cluster.kill(away);
  approve(cluster);
  cluster.boot(away);
  away.core?.useLeapList(fixedList(withInsertion.hash));
  cluster.run(5n * S);
  t.deepEqual(
    cluster.notices.filter((notice) => notice.includes('LEAP_TABLE_NOT_APPROVED')),
    [],
  );
});

test('every node switches to an approved list without being impaired for a single step', async (t) => {
  const cluster = new SmallCluster(7);
  const cores = cluster.nodes.map(({ core }) => core as NodeCore);
  const lists = cores.map((core) => {
    const { clockReading: reading, logger } = core.options.environment;
    const list = new LeapList({
      initial: builtinLeapTable,
      clockDirectory: directoryFor(t, 'leap-list-'),
      clock: { reading, setLeap: () => undefined },
      readApproved: (table) => readApprovedList(core, table),
      logger,
    });
    core.useLeapList(list);
    return list;
  });
  cluster.begin();
  cluster.until(() => cores.every((core) => core.impairments().length === 0), 60n * S, 'healthy nodes');
  const impairments: string[] = [];
  for (const core of cores) core.onGrowth(() => impairments.push(...core.impairments()));
  approve(cluster);
  cluster.run(S);
  await Promise.all(lists.map((list) => list.close()));
  t.deepEqual(impairments, []);
  for (const { list } of lists)
    t.deepEqual([list.hash, list.entries], [withInsertion.hash, withInsertion.entries]);
});
