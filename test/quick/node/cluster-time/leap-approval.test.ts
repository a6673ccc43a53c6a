/** A node whose leap-seconds.list is not the approved one measures nothing and issues nothing; with the approved one it does. */

import test from 'ava';
import { concat } from '../../../../src/base/bytes.js';
import { sha256 } from '../../../../src/base/crypto.js';
import { withInsertion } from '../../../support/authority/clock-evidence-story.js';
import { leapSecondsList } from '../../../support/time/transfer-files.js';
import { text } from '../../../support/verify/random.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/small-cluster.js';
import { tsaOf } from '../../../support/node/small-tsa.js';

function approve(cluster: SmallCluster): void {
  const [body, bodySalt] = [text(leapSecondsList(withInsertion)), new Uint8Array(16).fill(3)];
  const details = sha256(concat([bodySalt, body]));
  cluster.order({ command: 'approveLeapTable', details, source: 'IERS Bulletin C 73' }, 9, {
    body,
    bodySalt,
  });
}

test('another list than the approved one: no measurement, no certificate; once it is approved the node issues', (t) => {
  const cluster = new SmallCluster(5);
  const clocksServe = (): boolean => cluster.nodes.every(({ clock }) => clock?.state === 'synchronised');
  cluster.until(() => cluster.leader !== undefined && clocksServe(), 30n * S, 'a leader, and time');
  const other = cluster.nodes.find((node) => node !== cluster.leader) as SmallNode;
  const of = (type: string) => cluster.records(type).filter((record) => record.get('node') === other.id);

  other.core?.useLeapTable(withInsertion.hash);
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
  other.core?.useLeapTable('0 0 0 0 0');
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
  away.core?.useLeapTable(withInsertion.hash);
  cluster.run(5n * S);
  t.deepEqual(
    cluster.notices.filter((notice) => notice.includes('LEAP_TABLE_NOT_APPROVED')),
    [],
  );
});
