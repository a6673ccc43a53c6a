/** Tests the function that decides whether a doubt applies, and the file that proves the doubts of a device. */

import test from 'ava';
import { doubtsFileFromLog } from '#operations/auditor/evidence/doubts-from-log.js';
import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { taiNs, type TaiInterval } from '#base/time/types.js';
import { doubtsAfter } from '#evidence/doubts/causes.js';
import { NO_DOUBTS, withDoubts } from '#evidence/doubts/known-doubts.js';
import {
  doubtsAbout,
  doubtsAboutList,
  liftedDoubtsAbout,
  type Doubt,
  type DoubtQuery,
} from '#evidence/doubts/doubt.js';
import { decodeDoubtsFile, encodeDoubtsFile, verifyDoubts } from '#evidence/doubts/file.js';
import { DoubtTree, MAX_DOUBTS } from '#evidence/doubts/lists.js';
import { leafHash, verifyInclusion } from '#evidence/log/merkle.js';
import { NaiveTree } from '../../support/audit/naive-tree.js';
import { clusterId, S, START } from '../../support/state-machine/cluster.js';
import { clockChange } from '../../support/state-machine/doubt-stories.js';
import { AuditedDevice, DAY } from '../../support/evidence/audited-device.js';
import { amended, doubtOf } from '../../support/evidence/stories/plain-doubts.js';
import { Random, text } from '../../support/evidence/random.js';
import { runs } from '../../support/runs.js';

// ---- the decision --------------------------------------------------------------------------------------------------

const STOLEN = sha256(text('stolen'));
const at = (time: number): TaiInterval => ({ earliest: taiNs(BigInt(time)), latest: taiNs(BigInt(time)) });

const deviceKey = doubtOf({ cause: 'deviceKey', devices: ['d-1'], key: STOLEN });
const unitKey = doubtOf({ cause: 'unitKey', devices: ['d-1'], key: STOLEN });
const nodeKey = doubtOf({ cause: 'nodeKey', node: 'n1', key: STOLEN });
const clockFault = doubtOf({ cause: 'clockFault', node: 'n1' });
const wrongTime = doubtOf({ cause: 'wrongTime', devices: ['d-1'] });
const recovery = doubtOf({ cause: 'recovery' });

const certificate = (time: number, node = 'n1', device = 'd-1'): DoubtQuery => ({
  device,
  certificates: [{ node, measured: at(time) }],
});

/** A moment with the audits before and after it. */
const moment = (before: number, time: number, after: number, tokenKey?: Uint8Array): DoubtQuery => ({
  device: 'd-1',
  certificates: [before, after].map((measured) => ({ node: 'n1', measured: at(measured) })),
  moment: at(time),
  tokenKey,
});

/** An audit by token, whose tokens this key has signed. */
const byToken = (time: number, key?: Uint8Array): DoubtQuery => ({
  device: 'd-1',
  certificates: [{ node: 'n1', measured: at(time), byToken: true, unitKey: key }],
});

const decisions: readonly (readonly [what: string, Doubt, DoubtQuery, isInDoubt: boolean])[] = [
  ['a certificate at the beginning of the period', deviceKey, certificate(100), true],
  ['a certificate at the end of the period', deviceKey, certificate(200), true],
  ['a certificate before the period', deviceKey, certificate(99), false],
  ['a certificate after the key was refused', deviceKey, certificate(201), false],
  [
    'every earlier certificate if the time of the theft is unknown',
    { ...deviceKey, since: null },
    certificate(1),
    true,
  ],
  ['a certificate of another device', deviceKey, certificate(150, 'n1', 'd-2'), false],
  ['a moment before the period if the next audit is in the period', deviceKey, moment(80, 90, 110), true],
  [
    'a moment after the period if the previous audit is in the period',
    deviceKey,
    moment(190, 210, 220),
    true,
  ],
  ['the node’s certificates for any device', nodeKey, certificate(150, 'n1', 'd-2'), true],
  ['a certificate by another node', nodeKey, certificate(150, 'n2'), false],
  ['a certificate by the faulty node', clockFault, certificate(150), true],
  ['a moment in the period between two sound audits', clockFault, moment(90, 150, 210), false],
  ['a certificate in the period', unitKey, certificate(150), false],
  [
    'a token in the period, even if both audits are outside the period',
    unitKey,
    moment(90, 150, 210, STOLEN),
    true,
  ],
  ['a token before the period', unitKey, moment(80, 90, 110, STOLEN), true],
  ['a token that the stolen key signed long after its report', unitKey, moment(900, 950, 990, STOLEN), true],
  ['a token of another unit after the report', unitKey, moment(190, 210, 220, sha256(text('sound'))), false],
  ['an audit in the period by tokens of the stolen key', unitKey, byToken(150, STOLEN), true],
  ['an audit in the period by tokens of an unknown key', unitKey, byToken(150), true],
  ['an audit in the period by tokens of another key', unitKey, byToken(150, sha256(text('sound'))), false],
  ['an audit by tokens of the key before its theft', unitKey, byToken(99, STOLEN), false],
  ['a moment in the period, without a token', unitKey, moment(90, 150, 210), true],
  ['a moment after the period, without a token', unitKey, moment(190, 210, 220), false],
  ['a moment that the clock may have written', wrongTime, moment(90, 150, 210), true],
  ['another moment, even if its audit is in the period', wrongTime, moment(190, 210, 220), false],
  ['a certificate alone', wrongTime, certificate(150), false],
  ['a moment in the lost period', recovery, moment(90, 150, 210), true],
  ['a certificate whose record was lost', recovery, certificate(150, 'n2', 'd-2'), true],
  ['a moment before the lost period', recovery, moment(80, 90, 95), false],
];

for (const [what, one, query, isInDoubt] of decisions)
  test(`a ${one.cause} doubt ${isInDoubt ? 'applies' : 'does not apply'} to ${what}`, (t) => {
    t.deepEqual(doubtsAbout([one], query), isInDoubt ? [one] : []);
  });

test('a list of tokens is void only if it was recorded during a doubt in force about the key that signed it', (t) => {
  const list = { device: 'd-1', key: STOLEN, time: 150n };
  t.deepEqual(doubtsAboutList([deviceKey], list), [deviceKey]);
  for (const other of [{ device: 'd-2' }, { key: sha256(text('sound')) }, { time: 99n }, { time: 201n }])
    t.deepEqual(doubtsAboutList([deviceKey], { ...list, ...other }), []);
  t.deepEqual(doubtsAboutList([amended(deviceKey, 'withdrawn'), wrongTime, recovery], list), []);
});

test('a withdrawn or narrowed doubt is still shown for the times that it no longer covers', (t) => {
  const change = { time: taiNs(300n), leaf: 9, original: { since: taiNs(100n), until: taiNs(200n) } };
  const withdrawn: Doubt = { ...deviceKey, amendment: { kind: 'withdrawn', ...change } };
  const corrected: Doubt = { ...deviceKey, since: taiNs(180n), amendment: { kind: 'corrected', ...change } };
  const both = [withdrawn, corrected];
  const answers = (time: number) => [
    doubtsAbout(both, certificate(time)),
    liftedDoubtsAbout(both, certificate(time)),
  ];
  t.deepEqual(answers(150), [[], both]);
  t.deepEqual(answers(190), [[corrected], [withdrawn]]);
  t.deepEqual(answers(50), [[], []]);
});

test('the list of doubts is marked incomplete when it has no room for a new doubt', (t) => {
  const devices = Array.from({ length: MAX_DOUBTS }, (_, i) => `d-${i}`);
  const full = withDoubts(NO_DOUBTS, 7, [{ ...unitKey, devices }]);
  t.is(full.unknownUntil, null);
  t.is(doubtsAfter(full, 8, new Map([['type', 'recovery']])).unknownUntil, 8);
});

// ---- the tree ------------------------------------------------------------------------------------------------------

test('the Merkle tree of the doubt lists follows RFC 6962 for any number of devices', (t) => {
  for (let count = 0; count <= 18; count++) {
    const devices = Array.from({ length: count }, (_, i) => `d-${i}`);
    const tree = new DoubtTree({ seed: new Uint8Array(16), devices, doubts: [deviceKey, recovery] });
    const lists = [tree.common(), ...devices.flatMap((device) => tree.of(device) ?? [])];
    const naive = new NaiveTree();
    for (const { leaf } of lists) naive.push(leaf);
    t.is(hexOf(tree.root), hexOf(naive.root(count + 1)));
    t.true(
      lists.every(({ leaf, index, path }) =>
        verifyInclusion(index, tree.size, leafHash(leaf), path, tree.root),
      ),
    );
  }
});

// ---- the file ------------------------------------------------------------------------------------------------------

class World extends AuditedDevice {
  constructor() {
    super(7);
  }

  register(name: string): string {
    const identity = `taa://${clusterId}/client/${name}`;
    const spki = spkiOf(generateKey('ecdsa-p256'));
    this.order({ command: 'registerClient', subscriber: name, identity, spki, policy: {}, details: null });
    return this.cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
  }

  reportUnit(name: string, ...units: readonly string[]): void {
    const uses = { units: [...units].sort(), node: null, retired: null };
    this.order({ command: 'compromiseKey', spki: text(name), since: null, uses, reason: 'stolen' });
  }

  /** As from a backup that is made now. */
  fetch(device = this.device, published = this.cluster.leaves.length) {
    return doubtsFileFromLog({ ...this.log(), stateMachine: this.cluster.stateMachine, published }, device);
  }

  async file(device = this.device): Promise<Uint8Array> {
    const fetched = await this.fetch(device);
    if (!fetched.ok) throw new Error(fetched.message);
    return fetched.file;
  }

  verify(file: Uint8Array) {
    return verifyDoubts(file, this.trust, nodeVerifier);
  }
}

test('a doubts file proves the doubts about its device and the doubts that concern all devices', async (t) => {
  const world = new World();
  const other = world.register('other');
  world.reportUnit('unit', world.device);
  world.cluster.propose('n1', clockChange(START, 'synchronised', 'disrupted', 'outvoted'));
  world.wait(30n * S);
  const { doubts } = world.cluster.stateMachine.doubts();
  t.like(world.verify(await world.file()), { ok: true, device: world.device, asOf: START, complete: true });
  const doubtsFor = async (device: string) => {
    const verified = world.verify(await world.file(device));
    return verified.ok ? verified.doubts : null;
  };
  t.deepEqual(await doubtsFor(world.device), doubts);
  t.deepEqual(await doubtsFor(other), doubts.slice(1));
});

test('a doubts file is dated no later than its cosignatures, even if cluster time ran ahead', async (t) => {
  const world = new World();
  world.wait(400n * DAY);
  world.cluster.propose('n1', { kind: 'doubtRoot' });
  world.wait(-399n * DAY);
  t.like(world.verify(await world.file()), { asOf: START + DAY });
});

test('a doubts file reveals nothing about other devices, not even that their lists changed', async (t) => {
  const world = new World();
  const others = ['a', 'b', 'c'].map((name) => world.register(name));
  world.reportUnit('shared unit', world.device, others[0] as string);
  const before = decodeDoubtsFile(await world.file());
  world.reportUnit('their unit', others[1] as string);
  const file = await world.file();
  for (const secret of [...others.map(text), sha256(text('their unit'))])
    t.false(Buffer.from(file).includes(Buffer.from(secret)));
  const hashes = [before, decodeDoubtsFile(file)].map(({ own, common }) =>
    [...own.path, ...common.path].map(hexOf),
  );
  t.deepEqual(
    hashes[0]?.filter((hash) => hashes[1]?.includes(hash)),
    [],
    'every hash changes, whoever was concerned',
  );
});

test('a doubts file is refused if a doubt was left out or a list was swapped', async (t) => {
  const world = new World();
  world.cluster.propose('n1', { kind: 'doubtRoot' });
  const empty = decodeDoubtsFile(await world.file());
  world.reportUnit('unit', world.device);
  world.cluster.propose('n1', clockChange(START, 'synchronised', 'disrupted', 'outvoted'));
  const file = decodeDoubtsFile(await world.file());
  const emptied = {
    ...file.own,
    leaf: encode({ salt: new Uint8Array(16), device: world.device, doubts: [] }),
  };
  const changes = [
    { own: emptied },
    { own: empty.own },
    { common: empty.common },
    { common: file.own },
    { own: file.common },
  ];
  for (const change of changes)
    t.like(world.verify(encodeDoubtsFile({ ...file, ...change })), { ok: false, codes: ['DOUBTS_ALTERED'] });
  const oldRecord = { ...empty, checkpoint: file.checkpoint };
  t.like(world.verify(encodeDoubtsFile(oldRecord)), { ok: false, codes: ['NOT_IN_LOG'] });
  t.like(new World().verify(encodeDoubtsFile(file)), { ok: false }, 'another cluster');
});

test('a damaged doubts file never verifies with other contents, and never crashes the verifier', async (t) => {
  const world = new World();
  world.reportUnit('unit', world.device);
  world.wait(5n * S);
  const file = await world.file();
  const honest = world.verify(file);
  const random = new Random(35);
  for (let round = 0; round < runs(300); round++) {
    const changed = file.slice(0, round % 10 === 0 ? random.below(file.length) : file.length);
    const place = random.below(file.length);
    changed[place] = (changed[place] ?? 0) ^ (1 << random.below(8));
    // The note format ignores a signature line whose key is not known, and the others may still suffice.
    const verified = world.verify(changed);
    if (verified.ok) t.deepEqual(verified, honest);
  }
  t.true(honest.ok);
});

test('a copy of the log gives the last published doubts file, or says why there is no such file', async (t) => {
  const old = new AuditedDevice(6);
  const copy = { ...old.log(), stateMachine: old.cluster.stateMachine, published: old.cluster.leaves.length };
  t.like(await doubtsFileFromLog(copy, old.device), { ok: false, reason: 'NOT_KEPT' });
  const world = new World();
  t.like(await world.fetch(), { ok: false, reason: 'NO_ROOT' });
  const { leaf } = world.cluster.propose('n1', { kind: 'doubtRoot' });
  t.like(await world.fetch(world.register('newcomer')), { ok: false, reason: 'NO_ROOT' });
  const published = world.cluster.leaves.length;
  world.reportUnit('unit', world.device);
  const fetched = await world.fetch(world.device, published);
  t.like(fetched.ok && world.verify(fetched.file), { leaf });
});
