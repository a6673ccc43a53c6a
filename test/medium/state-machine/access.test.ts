/** Tests access control in the state machine: people's signed orders, that a stolen node cannot forge or misuse them, and how denials are counted. */

import { orderNames, mayOrder } from '#state-machine/orders/index.js';
import { deviceIdOf } from '#state-machine/orders/register-client.js';
import test from 'ava';
import type { Role } from '#evidence/identity.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { encodeCommand, type Happened } from '#state-machine/commands/commands.js';
import { MAX_STATEMENTS, OLDEST_VERSION } from '#state-machine/state.js';
import { stopStatement } from '#sdk/core/statements.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { durNs, taiNs } from '#base/time/types.js';
import { text } from '../../support/evidence/random.js';
import {
  everyVersion,
  bornAt,
  Cluster,
  MS,
  S,
  clusterId,
  eventsOf,
  factsOf,
  genesisOf,
  keyOf,
  registration,
  sign,
  signedFacts,
  typesOf,
} from '../../support/state-machine/cluster.js';
import { appoint, personKey, raised } from '../../support/state-machine/people-story.js';

for (const version of everyVersion)
  test(`a node that forges an administrator’s command is refused and recorded, at version ${version}`, (t) => {
    const cluster = bornAt(version);
    const forged = cluster.order('ada', registration('mallory'), { key: keyOf('n1') });
    t.is(forged.reason, 'SIGNATURE_INVALID');
    t.deepEqual(typesOf(forged), ['refused']);
    t.like(Object.fromEntries(forged.records[0] ?? []), {
      node: 'n1',
      command: 'signed',
      reason: 'SIGNATURE_INVALID',
    });
    t.deepEqual(cluster.stateMachine.devices(), []);
  });

for (const version of everyVersion)
  test(`a signed statement holds for its own cluster, time, signer and nonce only, at version ${version}`, (t) => {
    const cluster = bornAt(version);
    const nonce = cluster.random.bytes(16);
    const cases: [string, string, Parameters<Cluster['order']>][] = [
      ['another cluster', 'WRONG_CLUSTER', ['ada', registration('a'), { cluster: 'other.test' }]],
      ['expired', 'EXPIRED', ['ada', registration('a'), { expires: cluster.now }]],
      [
        'expiring too late',
        'EXPIRY_TOO_FAR',
        ['ada', registration('a'), { expires: cluster.now + 86_401n * S }],
      ],
      ['nobody', 'SIGNER_UNKNOWN', ['eve', registration('a')]],
      ['an auditor', 'ROLE_NOT_ALLOWED', ['audrey', registration('a')]],
      [
        'an identity that is no client',
        'IDENTITY_NOT_ALLOWED',
        ['ada', { ...registration('a'), identity: `taa://${clusterId}/admin/a` }],
      ],
      [
        'a client of another cluster',
        'IDENTITY_NOT_ALLOWED',
        ['ada', { ...registration('a'), identity: 'taa://other.test/client/a' }],
      ],
    ];
    for (const [what, reason, order] of cases) t.is(cluster.order(...order).reason, reason, what);
    t.deepEqual(cluster.stateMachine.devices(), []);
    t.true(cluster.order('ada', registration('a'), { nonce }).accepted);
    t.is(cluster.order('ada', registration('b'), { nonce }).reason, 'NONCE_REUSED');
    t.is(cluster.order('ada', registration('a')).reason, 'ALREADY_REGISTERED');
  });

test('the signature of a suspended person permits nothing', (t) => {
  const cluster = new Cluster();
  t.is(cluster.order('ada', appoint('eve', 'admin')).reason, '');
  t.is(cluster.order('eve', registration('before'), { key: personKey('eve') }).reason, '');
  t.is(cluster.order('ada', { command: 'suspendPerson', name: 'eve', reason: 'stolen key' }).reason, '');
  t.is(cluster.order('eve', registration('after'), { key: personKey('eve') }).reason, 'SIGNER_SUSPENDED');
});

test('an order is refused if the allow-list has its algorithm only for another use', (t) => {
  const cluster = new Cluster();
  const signed = { ...cluster.signed('ada', registration('a')), algorithm: 'ed25519' };
  t.is(cluster.propose('n1', signed).reason, 'ALGORITHM_NOT_ALLOWED');
});

test('an order carried twice takes effect once, by whichever node, until it has expired', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const order = cluster.signed('ada', { command: 'stopClient', device, reason: 'drill' });
  const first = cluster.propose('n1', order);
  cluster.order('ada', { command: 'releaseClient', device, reason: 'over' });
  const again = cluster.propose('n2', order);
  t.true(again.accepted);
  t.is(again.leaf, first.leaf);
  t.is(cluster.stateMachine.device(device)?.stop, null, 'replaying the order does not stop again');
  cluster.now += 61n * S;
  t.is(
    cluster.propose('n2', order).leaf,
    first.leaf,
    'a stop order may be recorded late, and is known as long',
  );
  cluster.now += 86_400n * S;
  t.is(cluster.propose('n2', order).reason, 'EXPIRED');
  t.is(cluster.stateMachine.device(device)?.stop, null);
});

test('a refused order is used up, and cannot be submitted again later', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const early = cluster.signed('ada', { command: 'releaseClient', device, reason: 'too early' });
  t.is(cluster.propose('n1', early).reason, 'NOT_STOPPED');
  cluster.order('sven', { command: 'stopClient', device, reason: 'compromised' });
  t.is(cluster.propose('n1', early).reason, 'NOT_STOPPED');
  t.not(cluster.stateMachine.device(device)?.stop, null);
});

test('a refused stop order that never expires is remembered to the end of time, and the state can still be read back', (t) => {
  const cluster = raised();
  const stop = { command: 'stopClient', device: cluster.device('tsa1'), reason: '' } as const;
  const order = cluster.signed('audrey', stop, { expires: (1n << 63n) - 1n });
  t.is(cluster.propose('n1', order).reason, 'EXPIRY_TOO_FAR');
  cluster.restart();
  t.is(cluster.propose('n2', order).reason, 'EXPIRY_TOO_FAR');
});

test('a signer who exceeds the limit of remembered orders does not block other signers', (t) => {
  const cluster = raised();
  const device = cluster.device('tsa1');
  const flood = (): string =>
    cluster.order('audrey', { command: 'stopClient', device, reason: '' }, { expires: 1n << 62n }).reason;
  for (let i = 0; i < MAX_STATEMENTS; i++) flood();
  cluster.restart();
  t.is(flood(), 'TOO_MANY_STATEMENTS');
  t.true(cluster.order('ada', { command: 'suspendPerson', name: 'audrey', reason: 'floods' }).accepted);
});

test('each role can give only its own orders', (t) => {
  // An order that is listed behind this one says who may give it in its own test.
  const pinned = orderNames.slice(0, orderNames.indexOf('eraseSubscriber') + 1);
  const ordersOf = (role: Role) => pinned.filter((name) => mayOrder(role, name));
  t.true(orderNames.every((name) => mayOrder('admin', name)));
  const votes = ['approveOrder', 'rejectOrder', 'withdrawOrder'] as const;
  const register = ['openEntry', 'changeEntry', 'closeEntry'] as const;
  t.deepEqual(ordersOf('auditor'), ['suspendPerson', 'rotatePerson', ...votes], 'themselves: people.test.ts');
  t.deepEqual(ordersOf('operator'), [
    'registerClient',
    'setDevicePolicy',
    'stopClient',
    'suspendService',
    'registerUnits',
    'setSubscriber',
    'sendNotice',
    'setNoticeText',
    'enterLeap',
    'importCommonView',
    'importCircularT',
    'noteForReport',
    'suspendPerson',
    'rotatePerson',
    ...votes,
    ...register,
  ]);
  t.deepEqual(ordersOf('security-officer'), [
    'stopClient',
    'suspendService',
    'addCredential',
    'suspendCredential',
    'restoreCredential',
    'revokeCredential',
    'compromiseKey',
    'suspendPerson',
    'rotatePerson',
    ...votes,
    ...register,
    'eraseDocument',
    'eraseSubscriber',
  ]);
  t.deepEqual([...ordersOf('node'), ...ordersOf('client')], []);
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  t.true(cluster.order('olga', { command: 'stopClient', device, reason: '' }).accepted);
  t.is(cluster.order('olga', { command: 'releaseClient', device, reason: '' }).reason, 'ROLE_NOT_ALLOWED');
  const policy = { command: 'setClusterPolicy', basedOn: 1, change: { audit: {} } } as const;
  t.is(cluster.order('sven', policy).reason, 'ROLE_NOT_ALLOWED');
});

test('registration names the client in detached bodies only', (t) => {
  const cluster = new Cluster();
  const body = text('Example K.K., Tokyo, +81 3 0000 0000');
  const bodySalt = cluster.random.bytes(16);
  const nonce = cluster.random.bytes(16);
  const act = {
    ...registration('example-tsa'),
    spki: keyOf('it'),
    details: sha256(concat([bodySalt, body])),
  };
  t.is(cluster.order('ada', act).reason, 'DETAILS_MISMATCH');
  const signed = cluster.signed('ada', act, { nonce, body, bodySalt });
  t.is(cluster.propose('n2', { ...signed, body: text('someone else') }).reason, 'DETAILS_MISMATCH');
  const step = cluster.propose('n1', signed);
  t.true(step.accepted, 'a node that lost the body has not used the order up');
  t.is(cluster.stateMachine.deviceByIdentity(act.identity)?.id, deviceIdOf(nonce));
  t.deepEqual(
    step.bodies.map(({ bytes }) => bytes),
    [signed.statement, body],
  );
  for (const { hash, salt, bytes } of step.bodies) t.deepEqual(hash, sha256(concat([salt, bytes])));
  t.false(Buffer.from(step.leaves[0] as Uint8Array).includes('example-tsa'));
  t.deepEqual(step.records[0]?.get('statementHash'), step.bodies[0]?.hash);
});

test('a device is stopped, acknowledges and is released, and passes no audit while it is stopped', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const ordered = cluster.order('olga', { command: 'stopClient', device, reason: 'clock drifts' });
  t.like(eventsOf(ordered, 'stopOrdered')[0]?.device.stop, { leaf: ordered.leaf, reason: 'clock drifts' });
  t.is(cluster.order('olga', { command: 'stopClient', device, reason: 'again' }).reason, 'ALREADY_STOPPED');

  cluster.measure('n1', factsOf(device, 'tsa1', 1, 0n));
  t.deepEqual(cluster.audit(device, 1).outcome, { kind: 'inconclusive', reason: 'CLIENT_STOPPED' });
  cluster.measure('n1', factsOf(device, 'tsa1', 2, 700n * MS));
  t.deepEqual(cluster.audit(device, 2).outcome, { kind: 'failed' });

  const order = ordered.leaf as number;
  const acknowledge = (of: number) => {
    const statement = stopStatement(clusterId, of, null);
    const signature = sign(keyOf('tsa1'), statement);
    return cluster.propose('n2', { kind: 'stopAcknowledged', device, order: of, statement, signature });
  };
  t.is(acknowledge(order + 1).reason, 'STOP_UNKNOWN');
  const acknowledged = acknowledge(order);
  t.deepEqual(typesOf(acknowledged), ['stopAcknowledgement']);
  t.is(acknowledge(order).leaf, acknowledged.leaf, 'acknowledging twice is acknowledging once');
  t.is(cluster.stateMachine.device(device)?.stop?.acknowledgedLeaf, acknowledged.leaf);

  const released = cluster.order('ada', { command: 'releaseClient', device, reason: 'repaired' });
  t.is(released.records[0]?.get('order'), order);
  cluster.measure('n1', factsOf(device, 'tsa1', 3, 0n));
  t.is(cluster.audit(device, 3).judgement.verdict, 'pass');
});

test('a device’s keys can overlap, are suspended at commit, and can be restored', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const spki = keyOf('tsa1 next');
  t.true(cluster.order('sven', { command: 'addCredential', device, spki }).accepted);
  t.is(cluster.order('sven', { command: 'addCredential', device, spki }).reason, 'CREDENTIAL_EXISTS');
  const old = keyOf('tsa1');
  t.true(
    cluster.order('sven', { command: 'suspendCredential', device, spki: old, reason: 'renewed' }).accepted,
  );
  t.deepEqual(
    cluster.stateMachine.device(device)?.credentials.map(({ suspended }) => suspended),
    [true, false],
  );
  const byNext = (request: number) =>
    signedFacts(factsOf(device, 'tsa1', request, 0n), (said) => sign(spki, said));
  cluster.measure('n1', byNext(1));
  t.is(cluster.audit(device, 1).judgement.verdict, 'pass', 'one key is left');
  cluster.order('sven', { command: 'suspendCredential', device, spki, reason: 'lost' });
  t.like(cluster.audit(device, 1).outcome, { kind: 'voided', reason: 'CREDENTIAL_SUSPENDED' });
  t.is(cluster.measure('n1', byNext(2)).reason, 'NOT_SIGNED_BY_DEVICE');
  t.like(cluster.stateMachine.judge(byNext(2)), { verdict: 'inconclusive', reason: 'CREDENTIAL_SUSPENDED' });
  t.true(cluster.order('sven', { command: 'restoreCredential', device, spki, reason: 'found' }).accepted);
  t.is(
    cluster.order('sven', { command: 'restoreCredential', device, spki, reason: '' }).reason,
    'CREDENTIAL_UNKNOWN',
  );
});

test('a device can have 256 keys in turn, and a suspended key cannot be added again', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const renew = (year: number): boolean => {
    const spki = keyOf(`tsa1 of year ${year}`);
    const old = year === 1 ? keyOf('tsa1') : keyOf(`tsa1 of year ${year - 1}`);
    const added = cluster.order('sven', { command: 'addCredential', device, spki });
    cluster.order('sven', { command: 'suspendCredential', device, spki: old, reason: 'expired' });
    return added.accepted;
  };
  let year = 1;
  while (renew(year)) year += 1;
  t.is(year, 256);
  cluster.restart();
  const first = { command: 'addCredential', device, spki: keyOf('tsa1') } as const;
  t.is(cluster.order('sven', first).reason, 'CREDENTIAL_EXISTS');
});

test('policies have versions and per-device overrides, and invalid ones are refused', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  cluster.order('olga', { command: 'setDevicePolicy', device, policy: { limit: durNs(4n * MS) } });
  cluster.measure('n1', factsOf(device, 'tsa1', 1, 3n * MS));
  t.is(cluster.audit(device, 1).judgement.reason, 'OFFSET_NOT_DECIDED');
  cluster.order('olga', { command: 'setDevicePolicy', device, policy: {} });

  const change = { audit: { maxDelay: durNs(MS) }, taaStop: durNs(60n * MS) };
  const set = cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change });
  t.like(eventsOf(set, 'policyChanged')[0]?.policy, { version: 2, taaStop: 60n * MS });
  cluster.measure('n1', factsOf(device, 'tsa1', 2, 0n));
  t.like(cluster.audit(device, 2), { policyVersion: 2, judgement: { reason: 'DELAY_TOO_LONG' } });

  t.is(cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change }).reason, 'POLICY_CHANGED');
  const alarm = { audit: {}, taaAlarm: durNs(61n * MS) };
  t.is(
    cluster.order('ada', { command: 'setClusterPolicy', basedOn: 2, change: alarm }).reason,
    'POLICY_NOT_ALLOWED',
  );
  const official = { audit: {}, policyOid: '1.2.3' };
  t.is(
    cluster.order('ada', { command: 'setClusterPolicy', basedOn: 2, change: official }).reason,
    'POLICY_NOT_ALLOWED',
    'a laboratory cannot pretend to be none',
  );
  const zero = { audit: { limit: durNs(0n) } };
  t.is(cluster.order('ada', { command: 'setClusterPolicy', basedOn: 2, change: zero }).reason, 'MALFORMED');
});

test('an audit is certified under the policy that was in force when it was measured', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  cluster.measure('n1', factsOf(device, 'tsa1', 1, 0n));
  cluster.confirm(cluster.audit(device, 1));
  const der = cluster.certificate(cluster.audit(device, 1), keyOf('n1'));
  const change = { audit: {}, sourceName: 'another laboratory' };
  cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change });
  t.true(cluster.propose('n1', { kind: 'issue', device, sequence: 1, der }).accepted);
});

test('the version is raised one step at a time, when every member supports it', (t) => {
  const cluster = bornAt(5);
  for (const version of [OLDEST_VERSION - 1, OLDEST_VERSION, OLDEST_VERSION + 1, OLDEST_VERSION + 2]) {
    t.is(cluster.order('ada', { command: 'raiseVersion', version }).reason, 'VERSION_NOT_ALLOWED');
  }
  t.is(cluster.stateMachine.stateMachineVersion(), OLDEST_VERSION);
});

test('a flood of denials is one record a minute for each identity and reason; none is lost from the count', (t) => {
  const cluster = new Cluster();
  const deny = (identity: string, count = 1) =>
    cluster.propose('n1', { kind: 'accessDenied', identity, reason: 'CLIENT_NOT_REGISTERED', count });
  t.deepEqual(typesOf(deny('mallory')), ['accessDenied']);
  for (let i = 0; i < 50; i++) t.deepEqual(deny('mallory').leaves, []);
  t.deepEqual(typesOf(deny('trudy', 3)), ['accessDenied']);
  cluster.now += 60n * S;
  const summary = deny('mallory', 7);
  t.deepEqual(
    summary.records.map((record) => [record.get('identity'), record.get('count'), record.get('summary')]),
    [
      ['mallory', 50, true],
      ['mallory', 7, false],
    ],
  );
});

test('a flood of different identities stays bounded and is counted as others', (t) => {
  const cluster = new Cluster();
  let records = 0;
  for (let i = 0; i < 600; i++) {
    const step = cluster.propose('n1', {
      kind: 'accessDenied',
      identity: `x${i}`,
      reason: 'NOBODY',
      count: 1,
    });
    records += step.leaves.length;
  }
  t.is(records, 512);
  cluster.now += 60n * S;
  const [others] = cluster.propose('n1', { kind: 'checkpoint' }).records;
  t.deepEqual([others?.get('reason'), others?.get('count')], ['OTHERS', 88]);
});

test('a count of denials stops at the greatest safe integer, and the state can be read back', (t) => {
  const cluster = new Cluster();
  const deny = (identity: string) =>
    cluster.propose('n1', { kind: 'accessDenied', identity, reason: 'NOBODY', count: 0xffff_ffff });
  for (let i = 0; i <= 512; i++) deny(`x${i}`);
  deny('x0');
  // As after two million more of them.
  const state = decode(cluster.stateMachine.snapshot()) as CborMap;
  const denials = [...(state.get('denials') as CborMap)].map(([key, counted]) => {
    const isCounted = (counted as CborMap).get('suppressed') !== 0;
    const suppressed = isCounted ? Number.MAX_SAFE_INTEGER - 1 : 0;
    return [key, new Map([...(counted as CborMap), ['suppressed', suppressed]])] as const;
  });
  const snapshot = encode(new Map([...state, ['denials', new Map(denials)]]));
  cluster.stateMachine = restoreStateMachine(snapshot, cluster.genesis, cluster.deps);
  for (const identity of ['x0', 'yet another']) {
    deny(identity);
    t.notThrows(() => cluster.restart(), identity);
  }
  cluster.now += 60n * S;
  const { records } = cluster.propose('n1', { kind: 'checkpoint' });
  t.deepEqual(
    records.map((record) => record.get('count')),
    [Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER],
  );
});

test('laboratory records exist in a laboratory only', (t) => {
  const cluster = new Cluster(genesisOf(false));
  const step = cluster.propose('n1', { kind: 'labAppend', items: [text('x')] });
  t.is(step.reason, 'NOT_LABORATORY');
  t.deepEqual(typesOf(step), ['refused']);
});

test('an administrator releases the clock of one node, and the release is recorded first', (t) => {
  const cluster = new Cluster();
  const act = {
    command: 'releaseClock',
    clock: 'n2',
    what: 'latch',
    reason: 'the antenna was moved',
  } as const;
  t.is(cluster.order('olga', act).reason, 'ROLE_NOT_ALLOWED');
  t.is(cluster.order('ada', { ...act, clock: 'n9' }).reason, 'NODE_UNKNOWN');
  const released = cluster.order('ada', act);
  t.true(released.accepted);
  t.like(eventsOf(released, 'clockReleased')[0], { node: 'n2', what: 'latch', leaf: released.leaf });
  const record = released.records[0];
  t.is(record?.get('type'), 'clockRelease');
  t.is(record?.get('signer'), 'ada');
  t.is(record?.get('reason'), 'the antenna was moved');
});

test('only restrictions can be recorded late; each is recorded once, with the time of its event', (t) => {
  const cluster = new Cluster();
  const anomaly = { kind: 'clockAnomaly', code: 'peerSilent', source: 'n3', detail: '' } as const;
  const happened = { earliest: taiNs(cluster.now - 90n * S), latest: taiNs(cluster.now - 89n * S) };
  const nonce = new Uint8Array(16).fill(7);
  const say = (node: string, when?: Happened) =>
    cluster.applyPayload(cluster.sealed(encodeCommand(node, nonce, anomaly, when)));
  const late = say('n2', happened);
  t.true(late.accepted);
  t.is(late.records[0]?.get('delayed'), true);
  t.is((late.records[0]?.get('happened') as CborMap).get('earliest'), happened.earliest);
  // Far more than the state machine remembers of other commands.
  for (let i = 0; i < 400; i++) cluster.propose('n2', anomaly);
  cluster.restart();
  for (const step of [say('n2'), say('n2', happened)]) {
    t.true(step.accepted);
    t.is(step.records.length, 0);
  }
  t.is(say('n1').records.length, 1, 'a nonce is of its node');
  const prompt = cluster.propose('n2', anomaly);
  t.false(prompt.records[0]?.has('delayed'));
  const permits = { kind: 'nodeStopping', run: nonce } as const;
  t.is(cluster.propose('n2', permits, happened).reason, 'MALFORMED');
  const backwards = { earliest: happened.latest, latest: happened.earliest };
  t.is(cluster.propose('n2', anomaly, backwards).reason, 'MALFORMED');
});
