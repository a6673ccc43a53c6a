/** Tests that the verification of a log requires an authorised person's signature on each order, so that nodes alone cannot forge an order. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { Order } from '#state-machine/orders/index.js';
import test from 'ava';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { taiNs } from '#base/time/types.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import { S, clusterId, runOf } from '../../../../support/state-machine/cluster.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';

const identity = `taa://${clusterId}/client/tsa1`;
const newKey = (): Uint8Array => softwareSigner(generateKey('ecdsa-p256')).spki;

/** A log in which an administrator ordered one thing of each kind. */
function ordered() {
  const { genesis, cluster, order, signed, newToken } = keyedCluster(SUPPORTED_VERSION - 1);
  const spki = newKey();
  order({ command: 'registerClient', subscriber: 's-1', identity, spki, policy: {}, details: null });
  const device = cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
  const acts: readonly Order[] = [
    { command: 'setDevicePolicy', device, policy: {} },
    { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, sourceName: 'UTC(NICT)' } },
    { command: 'stopClient', device, reason: 'drill' },
    { command: 'releaseClient', device, reason: 'over' },
    { command: 'addCredential', device, spki: newKey() },
    { command: 'suspendCredential', device, spki, reason: 'stolen' },
    { command: 'restoreCredential', device, spki, reason: 'found' },
    { command: 'preferSite', site: 'tokyo' },
    { command: 'releaseClock', clock: 'n1', what: 'latch', reason: 'repaired' },
    { command: 'enterLeap', midnight: 2_019_686_400n, change: 0, reference: 'Bulletin C 99' },
  ];
  for (const act of acts) order(act);
  for (const { id } of genesis.members)
    cluster.propose(id, { kind: 'nodeStarted', run: runOf(id), version: '1', supports: SUPPORTED_VERSION });
  order({ command: 'raiseVersion', version: SUPPORTED_VERSION });
  const mistaken = `taa://${clusterId}/client/tsa2`;
  order({
    command: 'registerClient',
    subscriber: 's-1',
    identity: mistaken,
    spki: newKey(),
    policy: {},
    details: null,
  });
  const second = cluster.stateMachine.deviceByIdentity(mistaken)?.id ?? '';
  order({ command: 'deregisterClient', device: second, reason: 'a mistake' });
  order({ command: 'registerUnits', device, replaces: null, details: null });
  order({ command: 'setSubscriber', subscriber: 's-1', replaces: null, details: null, again: null });
  order({ command: 'registerSubscriberPerson', name: 's-1-a', subscriber: 's-1', spki: newKey() });
  order({ command: 'setNoticeText', kind: 'deviceStopped', language: 'en', details: null });
  const from = taiNs(cluster.now + S);
  const toAll = { subscriber: null, site: null, until: null, details: null };
  order({ command: 'sendNotice', about: 'disclosure', from, ...toAll });
  const shared = `taa://${clusterId}/client/tsa3`;
  order({
    command: 'registerClient',
    subscriber: 's-1',
    identity: shared,
    spki,
    policy: {},
    details: null,
  });
  order({ command: 'revokeCredential', device, spki, reason: 'stolen after all' });
  newToken();
  const stop = signed({ command: 'stopClient', device, reason: 'with the new token' });
  const carriedOut = { earliest: taiNs(cluster.now - S), latest: taiNs(cluster.now) };
  cluster.propose('n1', stop);
  cluster.propose('n2', stop, carriedOut);
  return { genesis, leaves: [...cluster.leaves], bodies: cluster.steps.flatMap((step) => step.bodies) };
}

const recordIn = (leaf: Uint8Array): CborMap => {
  const record = decode(leaf);
  return isMap(record) ? record : new Map();
};

test('the auditor accepts each kind of order only from a signer who may give it', (t) => {
  const { genesis, leaves, bodies } = ordered();
  const findings = (altered: readonly Uint8Array[]): readonly string[] => {
    const checks = new RecordChecks(genesis);
    const found = altered.flatMap((leaf, i) => checks.inspect(i, leaf) ?? []);
    const beside = bodies.flatMap(({ hash, bytes }) => checks.inspectBody(hexOf(hash), bytes)?.detail ?? []);
    return [...found, ...beside];
  };
  t.deepEqual(findings(leaves), []);

  const orders = leaves.flatMap((leaf, i) => (recordIn(leaf).has('signer') ? [i] : []));
  t.is(new Set(orders.map((i) => recordIn(leaves[i] as Uint8Array).get('type'))).size, 16);
  /** What somebody with the nodes' keys could write in the place of what was ordered. */
  const forgeries: Readonly<Record<string, CborValue>> = {
    signature: new Uint8Array(70),
    signer: 'nobody',
    reason: 'none',
    device: 'd-0000000000000000',
    spki: newKey(),
    policy: new Map([['limit', 1n]]),
    site: null,
    what: 'highWater',
    version: 7,
    midnight: 2_035_324_800n,
    subscriber: 's-2',
    statementHash: new Uint8Array(0),
  };
  for (const i of orders) {
    const record = recordIn(leaves[i] as Uint8Array);
    for (const [field, value] of Object.entries(forgeries)) {
      if (!record.has(field)) continue;
      // What follows from it elsewhere may be found as well.
      const forged = encode(new Map([...record, [field, value]]));
      const found = findings(leaves.with(i, forged));
      t.true(found.length > 0, `leaf ${i} with another ${field}`);
    }
  }
});

test('an order is not carried out twice, and not after it has expired', (t) => {
  const { genesis, leaves } = ordered();
  const judge = (log: readonly Uint8Array[]): readonly string[] => {
    const checks = new RecordChecks(genesis);
    return log.flatMap((leaf, i) => checks.inspect(i, leaf) ?? []);
  };
  const order = (type: string): Uint8Array =>
    leaves.find((leaf) => recordIn(leaf).get('type') === type) as Uint8Array;
  // As long as the administrator has the key with which they were signed.
  const before = leaves.slice(0, leaves.indexOf(order('person')));
  for (const type of ['credential', 'stopRelease', 'clockRelease'])
    t.deepEqual(judge([...before, order(type)]), [
      `the ${type} rests on an order that was carried out before`,
    ]);
  t.deepEqual(judge([...before, order('registration')]), ['two registrations rest on one statement']);
  const isLate = (type: string, fields: Readonly<Record<string, CborValue>>): boolean => {
    const late = encode(new Map([...recordIn(order(type)), ...Object.entries(fields)]));
    return judge(leaves.with(leaves.indexOf(order(type)), late)).includes(
      `the ${type} rests on an order that had expired`,
    );
  };
  const YEARS = 1n << 62n;
  const happened = (earliest: bigint): CborMap => new Map([['earliest', earliest]]);
  t.true(isLate('stopRelease', { time: YEARS }));
  t.true(
    isLate('stopRelease', { time: YEARS, happened: happened(0n) }),
    'only a stop order is recorded later',
  );
  const said = recordIn(recordIn(order('stopOrder')).get('statement') as Uint8Array);
  const expires = BigInt(said.get('expires') as number | bigint);
  t.false(isLate('stopOrder', { time: expires + 1n, happened: happened(expires - 1n) }));
  t.true(isLate('stopOrder', { time: expires + 1n, happened: happened(expires) }));
  t.true(isLate('stopOrder', { time: YEARS, happened: happened(0n) }), 'a day later at most');
});

test('the auditor finds an order under a false name, and one by a signer without the right', (t) => {
  const { genesis, leaves } = ordered();
  const stop = leaves.findIndex((leaf) => recordIn(leaf).get('type') === 'stopOrder');
  const record = recordIn(leaves[stop] as Uint8Array);
  const judge = (leaf: Uint8Array): string | null => {
    const checks = new RecordChecks(genesis);
    return (
      leaves.slice(0, stop).flatMap((before, i) => checks.inspect(i, before) ?? [])[0] ??
      checks.inspect(stop, leaf)
    );
  };
  t.is(judge(leaves[stop] as Uint8Array), null);
  const asRelease = encode(new Map([...record, ['type', 'stopRelease']]));
  t.is(judge(asRelease), 'root-admin ordered stopClient, but the log says stopRelease');
  const unreadable = encode(new Map([...record, ['statement', bytesOf('no statement')]]));
  t.is(judge(unreadable), 'root-admin did not sign the stopOrder');
});
