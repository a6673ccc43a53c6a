/**
 * Tests how doubts that arose under earlier state machine versions are found in the log and added to the replicated state with `taactl
 * doubt enter`. Also tests how `taactl audit verify` checks the added doubts.
 */

import test from 'ava';
import { doubtsFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import type { Order } from '#state-machine/orders/index.js';
import { concat, hexOf } from '#base/bytes.js';
import { decode, encode, type CborInput, type CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { taiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import { decodeDoubtLists, DoubtTree, encodeDoubtLists, type DoubtLists } from '#evidence/doubts/lists.js';
import { bornAt, keyOf, runOf, S, START } from '../../../../support/state-machine/cluster.js';
import { clockChange } from '../../../../support/state-machine/doubt-stories.js';
import { recoveryFile } from '../../../../support/state-machine/people-story.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { unitCertificate } from '../../../../support/evidence/token-maker.js';
import { orderToEnter } from '#operations/procedures/doubts.js';

const SINCE = taiNs(START - 136n * S);

const report = (spki: Uint8Array, more: Partial<Order<'compromiseKey'>> = {}): Order => ({
  command: 'compromiseKey',
  spki,
  since: SINCE,
  reason: 'the safe was open',
  ...more,
});

/** A device with a time-stamping unit. */
function withUnit(version: number) {
  const world = new AuditedDevice(version);
  const key = generateKey('ecdsa-p256');
  world.units([unitCertificate(key)]);
  world.wait(10n * S);
  return { world, unit: spkiOf(key) };
}

function raise(world: AuditedDevice): void {
  for (const { id } of world.genesis.members)
    world.cluster.propose(id, { kind: 'nodeStarted', run: runOf(id), version: '1', supports: 7 });
  world.order({ command: 'raiseVersion', version: 7 });
}

/** At version 6, as its taactl reported them: a unit, the device's key and a clock. Then the version is raised. */
function upgraded(): AuditedDevice {
  const { world, unit } = withUnit(6);
  const { device, key } = world;
  world.order(report(unit));
  world.order({ command: 'revokeCredential', device, spki: key.spki, reason: 'the safe was open' });
  world.order(report(key.spki));
  world.cluster.propose('n1', clockChange(world.cluster.now, 'synchronised', 'disrupted', 'outvoted'));
  raise(world);
  return world;
}

const readLog = (world: AuditedDevice): Promise<DoubtsInLog> =>
  doubtsFromLog(world.log(), world.cluster.leaves.length, world.genesis.members);

async function nextOrder(world: AuditedDevice): Promise<Order<'enterDoubts'>> {
  const order = orderToEnter(await readLog(world), world.cluster.leaves.length);
  if (order === null) throw new Error('nothing is missing');
  return order;
}

/** What `audit verify` finds in the records and their bodies. */
function findings(
  { cluster, genesis }: AuditedDevice,
  leaves = cluster.leaves,
  more: readonly { hash: Uint8Array; bytes: Uint8Array }[] = [],
): readonly string[] {
  const checks = new RecordChecks(genesis);
  const ofLeaves = leaves.flatMap((leaf, index) => checks.inspect(index, leaf) ?? []);
  const bodies = [...cluster.steps.flatMap((step) => step.bodies), ...more];
  const ofBodies = bodies.flatMap(({ hash, bytes }) => checks.inspectBody(hexOf(hash), bytes) ?? []);
  return [...ofLeaves, ...[...ofBodies, ...checks.finalFaults()].map(({ detail }) => detail)];
}

test('doubts from version 6 are found in the log, and one order enters all of them', async (t) => {
  const world = upgraded();
  const reported = START + 10n * S;
  t.deepEqual(findings(world), [], 'to say "unknown" is no fault');
  const order = await nextOrder(world);
  t.deepEqual(
    order.doubts.map(({ cause, devices, node, since, until }) => [cause, devices, node, since, until]),
    [
      ['unitKey', [world.device], null, SINCE, reported],
      ['deviceKey', [world.device], null, SINCE, reported],
      ['clockFault', [], 'n1', reported - 600n * S, reported],
    ],
  );
  world.order(order);
  t.like(world.cluster.stateMachine.doubts(), { doubts: order.doubts, unknownUntil: null });
  t.deepEqual(findings(world), []);
  t.is(orderToEnter(await readLog(world), world.cluster.leaves.length), null);
});

test('an auditor reports a doubt that `doubt enter` left out, until another order enters the doubt', async (t) => {
  const world = upgraded();
  const order = await nextOrder(world);
  world.order({ ...order, doubts: order.doubts.slice(1) });
  t.regex(findings(world).join('\n'), /^this record causes a doubt that the cluster does not list[^\n]*$/);
  world.order(await nextOrder(world));
  t.deepEqual(findings(world), []);
});

test('an auditor reports a doubt that was entered too short or without a cause, until people correct or withdraw the doubt', async (t) => {
  const world = upgraded();
  const order = await nextOrder(world);
  const [first, ...rest] = order.doubts as [Doubt, ...Doubt[]];
  world.order({ ...order, doubts: [{ ...first, since: first.until }, ...rest, { ...first, id: 1 }] });
  t.regex(
    findings(world).join('\n'),
    /^[^\n]*shorter period[^\n]*\ndoubt 1 was entered, but the log has no such cause[^\n]*$/,
  );
  world.order({ command: 'correctDoubt', doubt: first.id, since: SINCE, until: first.until, reason: '' });
  world.order({ command: 'withdrawDoubt', doubt: 1, reason: '' });
  t.deepEqual(findings(world), []);
});

test('an auditor detects a report of a stolen key that conceals the device which used the key', (t) => {
  const { world, unit } = withUnit(7);
  world.order(report(unit, { uses: { units: [], node: null, retired: null } }));
  t.regex(findings(world).join(), /causes a doubt that the cluster does not list/);
});

test('a stolen key that an older taactl reported is no fault in the log, and its doubt can be entered later', async (t) => {
  const { world, unit } = withUnit(7);
  world.order(report(unit));
  t.deepEqual(findings(world), []);
  world.order(await nextOrder(world));
  t.like(world.cluster.stateMachine.doubts(), {
    doubts: [{ cause: 'unitKey', devices: [world.device] }],
    unknownUntil: null,
  });
});

test('the doubt about a unit that was removed before its theft was reported ends at the removal', async (t) => {
  const { world, unit } = withUnit(6);
  world.units([unitCertificate(generateKey('ecdsa-p256'))]);
  const retired = world.cluster.now;
  world.wait(1000n * S);
  world.order(report(unit));
  t.like((await readLog(world)).doubts(), [
    { cause: 'unitKey', until: retired, reported: world.cluster.now },
  ]);
});

test('200 earlier doubts are entered in two orders, and only the second makes the list complete', async (t) => {
  const world = new AuditedDevice(6);
  for (let i = 0; i < 200; i++) {
    world.wait(S);
    world.cluster.propose('n1', clockChange(world.cluster.now, 'synchronised', 'disrupted', 'innovation'));
  }
  raise(world);
  world.order(await nextOrder(world));
  t.not(world.cluster.stateMachine.doubts().unknownUntil, null);
  world.order(await nextOrder(world));
  const { doubts, unknownUntil } = world.cluster.stateMachine.doubts();
  t.deepEqual([doubts.length, unknownUntil], [200, null]);
});

test('the doubt about a recovery under version 6 ends when cluster time moves again, or at the latest when the order expires', (t) => {
  const untilAfter = (pause: bigint): readonly unknown[] => {
    const cluster = bornAt(6);
    cluster.propose('n1', { kind: 'recovery', file: recoveryFile(cluster) });
    cluster.propose('n1', clockChange(cluster.now, 'unsynchronised', 'acquiring'));
    cluster.now += pause;
    cluster.propose('n1', clockChange(cluster.now, 'acquiring', 'synchronised'));
    const found = new DoubtsInLog();
    cluster.leaves.forEach((leaf, index) => found.inspect(index, recordOf(leaf) ?? new Map()));
    return found.doubts().map(({ cause, since, until }) => [cause, since, until]);
  };
  t.deepEqual(untilAfter(20n * S), [['recovery', START, START + 20n * S]]);
  t.deepEqual(untilAfter(900n * S), [['recovery', START, START + 60n * S]]);
});

test('the theft of an issuing key from the genesis raises a doubt even after the key was replaced', (t) => {
  const cluster = bornAt(6);
  const found = new DoubtsInLog([{ id: 'n1', issuingKey: keyOf('old') }]);
  const certificate = unitCertificate(generateKey('ecdsa-p256'));
  const records = [
    { type: 'issuerRenewed', time: START, renewed: 'n1', certificate },
    { type: 'keyCompromised', time: START + S, spki: keyOf('old') },
  ];
  found.inspect(0, recordOf(cluster.leaves[0] as Uint8Array) ?? new Map());
  records.forEach((record, i) => found.inspect(i + 1, decode(encode(record)) as CborMap));
  t.like(found.doubts(), [{ id: 2, cause: 'nodeKey', node: 'n1', since: null, until: START }]);
});

// ---- roots that nodes with stolen keys could record -----------------------------------------------------------------

const withFields = (leaf: Uint8Array, fields: Readonly<Record<string, CborInput>>): Uint8Array =>
  encode(new Map<string, CborInput>([...(decode(leaf) as CborMap), ...Object.entries(fields)]));

const forgeries: readonly (readonly [string, (lists: DoubtLists) => DoubtLists])[] = [
  ['leaves out a doubt', (lists) => ({ ...lists, doubts: [] })],
  ['leaves out a device', (lists) => ({ ...lists, devices: [] })],
  [
    'shortens a period',
    (lists) => ({ ...lists, doubts: lists.doubts.map((doubt) => ({ ...doubt, since: doubt.until })) }),
  ],
];

for (const [what, forge] of forgeries)
  test(`an auditor detects a root of the doubts that ${what}`, (t) => {
    const world = new AuditedDevice();
    world.order({ command: 'revokeCredential', device: world.device, spki: world.key.spki, reason: '' });
    const { leaves, steps } = world.cluster;
    const { salt, bytes: honest } = steps.at(-1)?.bodies[0] ?? {
      salt: new Uint8Array(0),
      bytes: new Uint8Array(0),
    };
    const lists = forge(decodeDoubtLists(honest));
    const bytes = encodeDoubtLists(lists);
    const { root, size } = new DoubtTree(lists);
    const hash = sha256(concat([salt, bytes]));
    const forged = (fields: Readonly<Record<string, CborInput>>) => [
      ...leaves.slice(0, -1),
      withFields(leaves.at(-1) as Uint8Array, fields),
    ];
    const wrong = ['the root of the doubts is not that of the doubts and devices in the log'];
    t.deepEqual(findings(world), []);
    t.deepEqual(findings(world, forged({ root, size, lists: hash }), [{ hash, bytes }]), wrong);
    t.deepEqual(findings(world, forged({ root, size })), wrong, 'also beside the true body');
  });

test('an auditor detects a root of the doubts that repeats outdated lists or falsely claims to be complete', (t) => {
  const world = new AuditedDevice();
  const { cluster, device, key } = world;
  const [outdated] = cluster.propose('n1', { kind: 'doubtRoot' }).leaves as [Uint8Array];
  world.order({ command: 'revokeCredential', device, spki: key.spki, reason: '' });
  t.regex(findings(world, [...cluster.leaves, outdated]).join(), /repeats the lists of leaf/);
  world.order(report(keyOf('a unit, perhaps')));
  const hidden = withFields(cluster.leaves.at(-1) as Uint8Array, { complete: true });
  t.regex(findings(world, [...cluster.leaves.slice(0, -1), hidden]).join(), /claims to be complete/);
});
