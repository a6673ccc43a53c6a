/** Tests the device's state that each measurement records from state machine version 6 on, including the count of stops and other restrictions. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { Order } from '#state-machine/orders/index.js';
import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { concat } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { decodeUnits, encodeUnits, unitsOf } from '#evidence/moment/units.js';
import { text } from '../../../support/evidence/random.js';
import {
  MS,
  S,
  factsOf,
  keyOf,
  registration,
  type Cluster,
  bornAt,
} from '../../../support/state-machine/cluster.js';

const DAY = 86_400n * S;

function stage(version = SUPPORTED_VERSION) {
  const cluster = bornAt(version);
  const device = cluster.device('tsa1');
  let request = 0;
  const measure = (offset = 0n, name = 'tsa1'): CborMap => {
    const step = cluster.measure('n1', factsOf(device, name, ++request, offset));
    if (!step.accepted) throw new Error(step.reason);
    return step.records[0] as CborMap;
  };
  const said = (record: CborMap): readonly unknown[] =>
    ['restrictions', 'lastFailure', 'units'].map((key) => record.get(key));
  return { cluster, device, measure, said };
}

/** Registers these certificates as the device's time-stamping units. */
function units(cluster: Cluster, device: string, replaces: Uint8Array | null, body: Uint8Array) {
  const bodySalt = cluster.random.bytes(16);
  const details = sha256(concat([bodySalt, body]));
  const act: Order = { command: 'registerUnits', device, replaces, details };
  return { step: cluster.order('olga', act, { body, bodySalt }), details, salt: bodySalt };
}

test('each measurement states the count of earlier stops, releases and suspended keys, and the last failed audit', (t) => {
  const { cluster, device, measure, said } = stage();
  t.deepEqual(said(measure()), [0, undefined, undefined]);
  t.deepEqual(said(measure(700n * MS)), [0, undefined, undefined], 'the failed one says how it was before');
  t.deepEqual(said(measure()), [0, 2, undefined]);
  const stop = cluster.order('olga', { command: 'stopClient', device, reason: 'drill' });
  t.is(stop.records[0]?.get('restriction'), 1);
  cluster.restart();
  const release = cluster.order('ada', { command: 'releaseClient', device, reason: 'over' });
  t.is(release.records[0]?.get('restriction'), 2);
  cluster.order('sven', { command: 'addCredential', device, spki: keyOf('next') });
  t.deepEqual(said(measure()), [2, 2, undefined]);
  cluster.order('sven', { command: 'suspendCredential', device, spki: keyOf('next'), reason: 'too early' });
  const back = cluster.order('sven', {
    command: 'restoreCredential',
    device,
    spki: keyOf('next'),
    reason: 'now',
  });
  t.false(back.records[0]?.has('restriction'));
  cluster.restart();
  t.deepEqual(said(measure()), [3, 2, undefined]);
});

test('version 5 neither records nor keeps a device’s restrictions; counting begins when the version is raised', (t) => {
  const { cluster, device, measure, said } = stage(5);
  measure(700n * MS);
  const stop = cluster.order('olga', { command: 'stopClient', device, reason: 'drill' });
  t.false(stop.records[0]?.has('restriction'));
  cluster.order('ada', { command: 'releaseClient', device, reason: 'over' });
  t.deepEqual(said(measure()), [undefined, undefined, undefined]);
  t.is(cluster.stateMachine.device(device)?.standing, undefined);
  for (const node of ['n1', 'n2', 'w1'])
    cluster.propose(node, { kind: 'nodeStarted', run: new Uint8Array(16), version: '1', supports: 6 });
  t.true(cluster.order('ada', { command: 'raiseVersion', version: 6 }).accepted);
  cluster.now += S;
  t.deepEqual(said(measure()), [0, undefined, undefined]);
});

test('the certificates of time-stamping units are kept beside the log; state and measurements hold their salted hash', (t) => {
  const { cluster, device, measure, said } = stage();
  const body = encodeUnits([text('certificate of unit 1'), text('certificate of unit 2')]);
  const { step, details, salt } = units(cluster, device, null, body);
  t.true(step.accepted);
  t.deepEqual(step.bodies, [{ hash: details, salt, bytes: body }]);
  cluster.restart();
  t.deepEqual(said(measure()), [0, undefined, details]);
  t.is(unitsOf(details, { salt, body })?.length, 2);
  t.is(unitsOf(details, { salt: new Uint8Array(16), body }), null);
  t.is(units(cluster, device, null, body).step.reason, 'UNITS_CHANGED', 'somebody else was faster');
  t.is(units(cluster, device, details, text('no list')).step.reason, 'UNITS_INVALID');
  t.is(units(cluster, device, details, encodeUnits([])).step.reason, 'UNITS_INVALID');
  const none: Order = { command: 'registerUnits', device, replaces: details, details: null };
  t.is(cluster.order('sven', none).reason, 'ROLE_NOT_ALLOWED');
  t.true(cluster.order('ada', none).accepted);
  t.deepEqual(said(measure()), [0, undefined, undefined]);
  t.is(decodeUnits(new Uint8Array(0)), null);
});

test('a compromised key of a device cannot be restored or registered again', (t) => {
  const { cluster, device } = stage();
  const key = { device, spki: keyOf('tsa1') };
  cluster.order('sven', { command: 'suspendCredential', ...key, reason: 'lost' });
  t.true(cluster.order('sven', { command: 'restoreCredential', ...key, reason: 'found' }).accepted);
  cluster.order('sven', { command: 'suspendCredential', ...key, reason: 'lost again' });
  const revoked = cluster.order('sven', { command: 'revokeCredential', ...key, reason: 'stolen' });
  t.is(revoked.records[0]?.get('change'), 'compromised');
  cluster.restart();
  for (const signer of ['sven', 'ada'])
    t.is(
      cluster.order(signer, { command: 'restoreCredential', ...key, reason: 'found' }).reason,
      'KEY_COMPROMISED',
    );
  t.is(cluster.order('ada', { ...registration('tsa2'), spki: keyOf('tsa1') }).reason, 'KEY_COMPROMISED');
  t.is(cluster.order('sven', { command: 'addCredential', ...key }).reason, 'KEY_COMPROMISED');
  const before = stage(5);
  const old = { device: before.device, spki: keyOf('tsa1') };
  t.is(before.cluster.order('sven', { command: 'revokeCredential', ...old, reason: '' }).reason, 'MALFORMED');
});

test('a stop order that is valid for more than a day is not acted on, so all stops are known two days later', (t) => {
  for (const [version, reason] of [
    [5, ''],
    [6, 'EXPIRY_TOO_FAR'],
  ] as const) {
    const { cluster, device } = stage(version);
    const act: Order = { command: 'stopClient', device, reason: 'no quorum' };
    const order = cluster.signed('olga', act, { expires: cluster.now + 3n * DAY });
    const happened = { earliest: taiNs(cluster.now), latest: taiNs(cluster.now) };
    t.is(cluster.stateMachine.orderedStop(order, happened) === null, version === 6);
    cluster.now += 3n * DAY + S;
    t.is(cluster.propose('n1', order, happened).reason, reason);
  }
});

test('a stop that one node carried out before another recorded it gets its earlier time on record, once', (t) => {
  const { cluster, device, measure, said } = stage();
  measure();
  const act: Order = { command: 'stopClient', device, reason: 'no quorum' };
  const first = cluster.signed('olga', act);
  const second = cluster.signed('olga', act);
  const happened = { earliest: taiNs(cluster.now), latest: taiNs(cluster.now + S) };
  cluster.now += 40n * S;
  const stop = cluster.propose('n2', second);
  cluster.now += 20n * S;
  for (const order of [first, second]) {
    const late = cluster.propose('n1', order, happened);
    t.true(late.accepted);
    t.is(late.records[0]?.get('extends'), stop.leaf);
    t.is((late.records[0]?.get('happened') as CborMap).get('earliest'), happened.earliest);
    cluster.restart();
    t.deepEqual(cluster.propose('n1', order, happened).records, [], 'once');
  }
  t.is(cluster.stateMachine.device(device)?.stop?.leaf ?? null, stop.leaf);
  t.deepEqual(said(measure()), [3, undefined, undefined]);
  const never = { earliest: taiNs(-(1n << 62n)), latest: taiNs(1n << 62n) };
  t.deepEqual(cluster.propose('n2', second, never).records, [], 'of a node that never knew the time');
  cluster.order('ada', { command: 'releaseClient', device, reason: 'over' });
  const earlier = { earliest: taiNs(happened.earliest - S), latest: happened.latest };
  t.is(cluster.propose('w1', second, earlier).records[0]?.get('restriction'), 5);
  t.is(cluster.stateMachine.device(device)?.stop, null, 'what was released stays released');
});

test('a stolen key is refused for every device that has it', (t) => {
  const { cluster, device } = stage();
  const spki = keyOf('tsa1');
  cluster.order('ada', registration('tsa0'));
  cluster.order('ada', { ...registration('tsa2'), spki });
  const other = cluster.stateMachine.deviceByIdentity('taa://taa.test/client/tsa2')?.id ?? '';
  cluster.restart();
  const revoked = cluster.order('sven', { command: 'revokeCredential', device, spki, reason: 'stolen' });
  const credentials = revoked.records.filter((record) => record.get('type') === 'credential');
  t.deepEqual(
    credentials.map((record): unknown => [
      record.get('device'),
      record.get('restriction'),
      record.get('extends'),
    ]),
    [
      [device, 1, undefined],
      [other, 1, revoked.leaf],
    ],
  );
  const restore: Order = { command: 'restoreCredential', device: other, spki, reason: 'found' };
  t.is(cluster.order('sven', restore).reason, 'KEY_COMPROMISED');
  for (const id of [device, other])
    t.is(
      cluster.order('ada', { command: 'deregisterClient', device: id, reason: 'a mistake' }).reason,
      'KEY_COMPROMISED',
    );
});
