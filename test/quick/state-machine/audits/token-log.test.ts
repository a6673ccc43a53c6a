/** Tests recording units and their token lists in the state machine. */

import test from 'ava';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { DAY, MINUTE } from '#base/time/types.js';
import { measurementIn } from '#evidence/log/audit-records.js';
import { includesHash, isConfirmedList, recordingKeysIn, tokenListIn } from '#evidence/token-lists.js';
import {
  S,
  START,
  bornAt,
  clusterId,
  detailOf,
  keyOf,
  runOf,
  sign,
  type Step,
} from '../../../support/state-machine/cluster.js';
import {
  FULL_LIST,
  GATE,
  ListingDevice,
  hashOf,
  newUnit,
  recordIn,
  registerUnits,
  unitKeyOf,
} from '../../../support/state-machine/recording.js';

const { certificate: first, root } = newUnit('first');
const second = newUnit('second').certificate;
const third = newUnit('third').certificate;

const recordingAfter = (step: Step) => recordingKeysIn(recordIn(step, 'standing'));
const listOf = (step: Step) => tokenListIn(recordIn(step, 'tokenList'));

test('a recording key stays one when it is removed, registered again, or given to a partner', (t) => {
  const device = new ListingDevice();
  const keys = [unitKeyOf(first)];
  t.deepEqual(recordingAfter(device.register([first, second], [first])), keys);
  device.cluster.restart();
  t.deepEqual(recordingKeysIn(recordIn(device.audit(GATE), 'measurement')), keys);
  t.deepEqual(recordingAfter(device.register([second])), []);
  device.cluster.restart();
  t.deepEqual(recordingAfter(new ListingDevice(device.cluster, 'tsa2').register([first])), keys);
  t.deepEqual(recordingAfter(device.register([first])), keys);
});

test('a key that a device has or had cannot become a recording one, also if it dates from version 8', (t) => {
  const device = new ListingDevice(bornAt(8));
  const { cluster } = device;
  t.false(device.register([first], [first]).accepted);
  device.register([first]);
  for (const node of ['n1', 'n2', 'w1'])
    cluster.propose(node, { kind: 'nodeStarted', run: runOf(node), version: '1', supports: 9 });
  t.true(cluster.order('ada', { command: 'raiseVersion', version: 9 }).accepted);
  const partner = new ListingDevice(cluster, 'tsa2');
  t.regex(detailOf(partner.register([first], [first])), /has had this key/);
  device.register([second]);
  device.register([third], [third]);
  cluster.restart();
  for (const unit of [first, second]) t.regex(detailOf(partner.register([unit], [unit])), /has had this key/);
  t.regex(detailOf(partner.register([first, root], [root])), /not that of a unit/);
});

test('from version 11 on, a first hash of zeros marks a confirmed list and is not counted as a token', (t) => {
  const zeros = new Uint8Array(32);
  const read = (version: number, ...hashes: Uint8Array[]): string => {
    const device = ListingDevice.recording(bornAt(version));
    const list = listOf(device.list({ hashes: concat(hashes) }));
    const total = device.cluster.stateMachine.device(device.id)?.tokenLog?.count;
    return [list && isConfirmedList(list), list?.count, total].join();
  };
  t.is(read(11, zeros, hashOf(1)), 'true,1,1');
  t.is(read(10, zeros, hashOf(1)), 'false,2,2');
  t.is(read(11, hashOf(1), zeros), 'false,2,2');
  t.is(read(11, zeros), 'false,1,1');
});

test('a device that is audited by token gets no recording unit', (t) => {
  const device = new ListingDevice();
  const { cluster } = device;
  const identity = `taa://${clusterId}/client/sampled`;
  device.register([first], [first]);
  cluster.order('ada', {
    command: 'registerTokenClient',
    subscriber: 's-1',
    identity,
    url: 'http://127.0.0.1/tsa',
    policy: {},
  });
  const sampled = cluster.stateMachine.deviceByIdentity(identity)?.id ?? '';
  t.is(registerUnits(cluster, sampled, [first]).reason, 'RECORDING_NOT_ALLOWED');
  t.is(registerUnits(cluster, sampled, [second], [second]).reason, 'RECORDING_NOT_ALLOWED');
  t.true(registerUnits(cluster, sampled, [second]).accepted);
});

test('a device with a recording unit passes only while it states that it records', (t) => {
  const device = ListingDevice.recording();
  const verdictOf = (step: Step) => measurementIn(recordIn(step, 'measurement'))?.judgement.verdict;
  t.is(verdictOf(device.audit()), 'inconclusive');
  t.is(verdictOf(device.audit({ ...GATE, records: false })), 'inconclusive');
  t.is(device.cluster.stateMachine.evidenceGap(device.id), 'notRecording');
  t.is(verdictOf(device.audit(undefined, 5n * S)), 'fail');
  t.is(verdictOf(device.audit(GATE)), 'pass');
  device.register([first]);
  t.is(verdictOf(device.audit()), 'pass');
  t.true(device.list().accepted, 'the last tokens of the removed unit');
});

test('an order is refused if a unit in use would stay only as the issuer of another', (t) => {
  const device = new ListingDevice();
  const earlier = new ListingDevice(bornAt(8));
  for (const each of [device, earlier]) each.register([root]);
  t.is(device.register([root, first]).reason, 'UNIT_IS_ISSUER');
  t.true(earlier.register([root, first]).accepted);
  t.true(device.register([first]).accepted);
  t.true(device.register([first, root]).accepted, 'a chain');
});

test('at version 9, the window of a list follows the last certificate, the lease and the time of its record', (t) => {
  const device = ListingDevice.recording(bornAt(9));
  const { cluster } = device;
  t.like(listOf(device.list()), {
    since: START - 15n * MINUTE,
    until: START + MINUTE,
    key: sha256(keyOf('tsa1')),
  });
  cluster.now += DAY;
  device.audit(GATE, 5n * S);
  cluster.restart();
  t.like(listOf(device.list()), { since: START - 15n * MINUTE, until: START + 3n * MINUTE });
  cluster.now += 2n * DAY;
  t.like(listOf(device.list()), { since: START + DAY, until: START + 3n * MINUTE });
  device.audit(GATE);
  cluster.order('ada', { command: 'stopClient', device: device.id, reason: 'maintenance' });
  t.like(listOf(device.list()), { since: cluster.now - 15n * MINUTE });
});

test('a list is recorded once, whole, and only as a recording device signed it', (t) => {
  t.is(new ListingDevice().list().reason, 'NO_RECORDING_UNIT');
  const device = ListingDevice.recording();
  const signed = device.signedList();
  t.is(
    device.propose({ ...signed, signature: sign(keyOf('n1'), signed.statement) }).reason,
    'NOT_SIGNED_BY_DEVICE',
  );
  t.true(device.propose(signed).accepted);
  t.is(device.propose(signed).reason, 'DEVICE_REPORT_NOT_ALLOWED');
  t.is(device.list({ at: START + DAY }).reason, 'DEVICE_REPORT_NOT_ALLOWED');
  t.is(device.list({ latest: START - S }).reason, 'PERIOD_NOT_ALLOWED');
  for (const bytes of [0, 33, 257 * 32]) t.false(device.list({ hashes: new Uint8Array(bytes) }).accepted);
  t.true(concat(device.list({ hashes: FULL_LIST }).leaves).length < 256 * 34);
  t.is(device.cluster.stateMachine.device(device.id)?.tokenLog?.count, 257);
});

test('bytes across two hashes of a list are no hash of it', (t) => {
  t.true(includesHash({ hashes: FULL_LIST }, hashOf(255)));
  t.false(includesHash({ hashes: FULL_LIST }, FULL_LIST.subarray(16, 48)));
});

test('a flood gets its burst and five minutes of its rate, and service resumes when it ends', (t) => {
  const device = ListingDevice.recording();
  const { cluster } = device;
  const setQuota = (rate: number, burst: number) =>
    cluster.order('olga', { command: 'setTokenQuota', device: device.id, rate, burst });
  const flood = (): number =>
    Array.from({ length: 12 }, () => device.list({ hashes: FULL_LIST }).reason).indexOf(
      'TOKEN_QUOTA_EXCEEDED',
    );
  t.is(setQuota(0, 1).reason, 'TOKEN_QUOTA_NOT_ALLOWED');
  setQuota(4, 848);
  t.is(flood(), (1.25 * (848 + 4 * 300)) / 256);
  cluster.restart();
  t.is(flood(), 0);
  cluster.now += 256n * S;
  t.is(flood(), 1.25 * 4);
  cluster.now += DAY;
  t.is(flood(), 10, 'idle time saves up no more');
  setQuota(1, 20);
  t.is(Array.from({ length: 30 }, () => device.list().accepted).indexOf(false), (1.25 * 320) / 16);
});

test('lists are public only by an order of their own', (t) => {
  const { cluster, id: device } = ListingDevice.recording();
  const isPublicAfter = (command: 'setCoverage' | 'setListPublication', choice: 'public' | 'private') => {
    t.true(cluster.order('olga', { command, device, choice, reason: '' }).accepted);
    cluster.restart();
    return cluster.stateMachine.device(device)?.tokenLog?.isPublic;
  };
  t.false(isPublicAfter('setCoverage', 'public'));
  t.true(isPublicAfter('setListPublication', 'public'));
  t.false(isPublicAfter('setListPublication', 'private'));
});
