/** Tests that the state machine records who has read other people's data in the log. */

import test from 'ava';
import { bornAt, clusterId } from '../../support/state-machine/cluster.js';
import { raised } from '../../support/state-machine/people-story.js';

const reading = (name: string) =>
  ({
    kind: 'logRead',
    identity: `taa://${clusterId}/auditor/${name}`,
    count: 3,
    address: '192.0.2.1:7',
  }) as const;

test('a read access is recorded, with whether the reader was ever registered', (t) => {
  const cluster = raised(6);
  const registered = ['audrey', 'eve'].map((name) => {
    const [record] = cluster.propose('n1', reading(name)).records;
    t.is(record?.get('count'), 3);
    return record?.get('registered');
  });
  t.deepEqual(registered, [true, false]);
});

test('read accesses are not recorded before version 6', (t) => {
  const { accepted, reason } = bornAt(5).propose('n1', reading('eve'));
  t.deepEqual([accepted, reason], [false, 'MALFORMED']);
});
