/** Tests which people and devices a node admits, according to the current replicated state, and when the node's clock may be used for audits. */

import test from 'ava';
import { taiNs, type ClockReading } from '#base/time/types.js';
import { admissionRefusal, clockRefusal, leapRefusal } from '#node/core/sessions/admission.js';
import { Cluster, MS, S, START, clusterId, keyOf } from '../../../../support/state-machine/cluster.js';
import { appoint, personKey, raised } from '../../../../support/state-machine/people-story.js';

const caller = (role: string, name: string, spki: Uint8Array) => ({
  identity: `taa://${clusterId}/${role}/${name}`,
  role,
  spki,
});

test('a registered person connects only with the registered role and key; an unregistered one may read by certificate', (t) => {
  const { stateMachine } = new Cluster();
  t.is(admissionRefusal(stateMachine, caller('admin', 'ada', keyOf('ada'))), null);
  t.is(admissionRefusal(stateMachine, caller('auditor', 'guest', keyOf('guest'))), null);
  for (const other of [
    caller('admin', 'ada', keyOf('stolen')),
    caller('admin', 'olga', keyOf('olga')),
    caller('operator', 'ada', keyOf('ada')),
  ]) {
    t.is(admissionRefusal(stateMachine, other)?.reason, 'CREDENTIAL_NOT_REGISTERED', other.identity);
  }
});

test('a node is not mistaken for a person of the same name', (t) => {
  t.is(admissionRefusal(new Cluster().stateMachine, caller('node', 'ada', keyOf('n1'))), null);
});

test('a suspension and a new key count from the moment that they are applied', (t) => {
  const cluster = raised();
  const olga = caller('operator', 'olga', keyOf('olga'));
  cluster.order('ada', { command: 'suspendPerson', name: 'olga', reason: 'left' });
  t.is(admissionRefusal(cluster.stateMachine, olga)?.reason, 'CREDENTIAL_SUSPENDED');
  cluster.order('ada', { command: 'restorePerson', name: 'olga', reason: 'is back' });
  t.is(admissionRefusal(cluster.stateMachine, olga), null);
  cluster.order('ada', appoint('olaf', 'operator'));
  const rotation = {
    command: 'rotatePerson',
    name: 'olaf',
    spki: personKey('second'),
    reason: 'lost',
  } as const;
  cluster.order('ada', rotation);
  const olaf = (key: string) =>
    admissionRefusal(cluster.stateMachine, caller('operator', 'olaf', personKey(key)));
  t.is(olaf('olaf')?.reason, 'CREDENTIAL_NOT_REGISTERED');
  t.is(olaf('second'), null);
});

test('a person whose suspension awaits a second signature can still connect to read and vote', (t) => {
  const cluster = new Cluster();
  for (const name of ['bob', 'eve']) cluster.order('ada', appoint(name, 'admin'));
  const permits = { signatures: 2, roles: ['admin'] } as const;
  cluster.order('ada', {
    command: 'setClusterPolicy',
    basedOn: 1,
    change: { audit: {}, approvals: { permits } },
  });
  const suspend = { command: 'suspendPerson', name: 'eve', reason: 'stolen key' } as const;
  const eve = caller('admin', 'eve', personKey('eve'));
  t.true(cluster.order('ada', suspend).accepted);
  t.is(admissionRefusal(cluster.stateMachine, eve, false), null);
  t.is(admissionRefusal(cluster.stateMachine, eve, true)?.reason, 'CREDENTIAL_SUSPENDED');
  const waiting = cluster.order('ada', suspend).records[0]?.get('waiting') as Uint8Array;
  t.true(cluster.order('bob', { command: 'approveOrder', waiting }, { key: personKey('bob') }).accepted);
  t.is(admissionRefusal(cluster.stateMachine, eve, false)?.reason, 'CREDENTIAL_SUSPENDED');
});

test('a suspended key of a device is refused as suspended, not as unregistered', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const spki = keyOf('tsa1');
  t.is(admissionRefusal(cluster.stateMachine, caller('client', 'tsa1', spki)), null);
  cluster.order('sven', { command: 'suspendCredential', device, spki, reason: 'lost' });
  t.is(
    admissionRefusal(cluster.stateMachine, caller('client', 'tsa1', spki))?.reason,
    'CREDENTIAL_SUSPENDED',
  );
  const other = caller('client', 'tsa1', keyOf('other'));
  t.is(admissionRefusal(cluster.stateMachine, other)?.reason, 'CREDENTIAL_NOT_REGISTERED');
});

test('a node measures only with a serving clock that is within the policy, and that nothing contradicts', (t) => {
  const limit = 10n * MS;
  const sound = {
    state: 'synchronised',
    peers: 'agree',
    earliest: START - limit,
    best: START,
    latest: START + limit,
  } as ClockReading;
  const rows: [string, Partial<ClockReading>, string | undefined][] = [
    ['a bound at the limit', {}, undefined],
    ['in holdover, without news of the peers', { state: 'holdover', peers: 'unknown' }, undefined],
    ['a bound beyond the limit', { latest: taiNs(START + limit + 1n) }, 'CLOCK_OUT_OF_TOLERANCE'],
    ['a peer contradicts it', { peers: 'disagree' }, 'CLOCK_DISPUTED'],
    ['an address of the reference contradicts it', { isQuestioned: true }, 'CLOCK_DISPUTED'],
    // The state tells the operator more than the contradiction does.
    ['quarantined, against a peer', { state: 'quarantined', peers: 'disagree' }, 'CLOCK_QUARANTINED'],
    ['quarantined, against an address', { state: 'quarantined', isQuestioned: true }, 'CLOCK_QUARANTINED'],
  ];
  for (const [what, change, reason] of rows) {
    t.is<unknown, unknown>(clockRefusal({ ...sound, ...change }, limit)?.reason, reason, what);
  }
});

test('no lease is given that could last across a midnight whose leap second is in doubt', (t) => {
  const lease = 180n * S;
  const endOfMonth = (BigInt(Date.UTC(2027, 6, 1) / 1000) + 37n) * S;
  const reasonFor = (leap: ClockReading['leap'], before: bigint) => {
    const now = taiNs(endOfMonth - before);
    return leapRefusal({ leap, earliest: now, latest: now, taiMinusUtc: 37 } as ClockReading, lease)?.reason;
  };
  t.is(reasonFor('infoStale', lease + 2n * S), undefined);
  t.is(reasonFor('infoStale', lease), 'LEAP_TABLE_STALE');
  t.is(reasonFor('none', lease), undefined);
  t.is(reasonFor('doubtful', 10n * lease), 'LEAP_TABLE_STALE');
});
