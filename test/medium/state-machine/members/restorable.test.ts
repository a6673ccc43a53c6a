/** Tests that, even after extreme commands from people and nodes, the replicated state can be restored, and each order applies fully or is refused. */

import test from 'ava';
import { InterruptionsInLog } from '#operations/auditor/checks/interruptions.js';
import { MAX_RETIRED_KEYS } from '#state-machine/members/retired-keys.js';
import { durNs, taiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import {
  Cluster,
  keyOf,
  memberOf,
  registration,
  S,
  typesOf,
} from '../../../support/state-machine/cluster.js';

const born = (): Cluster => new Cluster();

test('the clock of a node that is still joining opens no incident', (t) => {
  const cluster = born();
  cluster.order('ada', { command: 'addNode', member: memberOf('n3', 'nagoya') });
  const { now } = cluster;
  const times = {
    earliest: taiNs(now),
    best: taiNs(now),
    latest: taiNs(now),
    taiMinusUtc: 37,
    leap: 'none',
  } as const;
  const clock = { ...times, epoch: 1, samples: 1, rhoPpb: 1, unmonitored: true, peers: 'agree' } as const;
  const step = cluster.propose('n3', {
    kind: 'clockTransition',
    from: 'synchronised',
    to: 'outOfTolerance',
    clock,
  });
  t.deepEqual(typesOf(step), ['clockTransition']);
  t.notThrows(() => cluster.restart());
});

test('a key of more subscribers than an entry can name concerns all of them', (t) => {
  const cluster = born();
  const spki = keyOf('shared');
  for (let n = 0; n < 65; n++) cluster.order('olga', { ...registration(`d${n}`), subscriber: `s${n}`, spki });
  const device = cluster.stateMachine.devices()[0]?.id ?? '';
  cluster.order('sven', { command: 'revokeCredential', device, spki, reason: 'stolen' });
  cluster.order('sven', { command: 'compromiseKey', spki, since: null, reason: 'stolen' });
  cluster.restart();
  t.deepEqual(cluster.stateMachine.register().entries.get(1)?.subscribers, ['all']);
});

test('hundreds of subscribers with long Japanese ids are told of a new limit', (t) => {
  const cluster = born();
  for (let n = 100; n < 460; n++)
    cluster.order('olga', { ...registration(`d${n}`), subscriber: `${'社'.repeat(61)}${n}` });
  const change = { audit: { limit: durNs(400_000_000n) } };
  const step = cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change });
  t.deepEqual(typesOf(step), ['clusterPolicy', 'notice', 'notice']);
});

test('a thief who reports invented keys cannot keep the stolen one from being reported', (t) => {
  const cluster = born();
  const report = (by: string, spki: Uint8Array) =>
    cluster.order(by, { command: 'compromiseKey', spki, since: null, reason: 'stolen' });
  for (let n = 0; n < MAX_RETIRED_KEYS; n++) {
    if (n % 500 === 0) cluster.now = taiNs(cluster.now + 200n * S);
    report('sven', keyOf(`invented ${n}`));
  }
  t.is(report('ada', keyOf('one more')).reason, 'TOO_MANY_CREDENTIALS');
  t.is(typesOf(report('ada', keyOf('sven')))[0], 'keyCompromised');
});

test('the auditor accepts a stop that is backdated during an interruption', (t) => {
  const cluster = born();
  const device = cluster.device('a');
  const stop = cluster.signed('olga', { command: 'stopClient', device, reason: 'repair' });
  const happened = { earliest: taiNs(cluster.now), latest: taiNs(cluster.now) };
  cluster.now = taiNs(cluster.now + 10n * S);
  cluster.propose('n1', stop);
  cluster.order('ada', { command: 'releaseClient', device, reason: 'repaired' });
  const scope = { of: 'all', name: '' } as const;
  const { leaf } = cluster.order('olga', {
    command: 'suspendService',
    scope,
    from: null,
    until: null,
    reason: 'fire',
  });
  t.true(cluster.propose('n2', stop, happened).records[0]?.has('extends'));
  cluster.order('ada', { command: 'resumeService', service: leaf ?? 0, reason: 'over' });
  const log = new InterruptionsInLog();
  const faults = cluster.leaves.flatMap((bytes, index) => {
    const record = recordOf(bytes) ?? new Map<string, never>();
    return log.follow(index, record.get('type') as string, record)?.fault ?? [];
  });
  t.deepEqual(faults, []);
});
