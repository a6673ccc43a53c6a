/** Tests how the state machine groups devices that share a time-stamping unit, and the records of devices that are not audited. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { DeviceHistoriesInLog } from '#operations/auditor/checks/device-histories.js';
import { commonOf } from '#state-machine/records/index.js';
import { equalBytes } from '#base/bytes.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { encodeUnits, MAX_GROUP } from '#evidence/moment/units.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { Scene, sceneOf, UNIT } from '../../../support/evidence/stories/token-stories.js';

const second = createUnit('Unit 2');

const beside = ({ keyed }: AuditedDevice, name: string, subscriber?: string): AuditedDevice =>
  new AuditedDevice(SUPPORTED_VERSION, LEASE, keyed, name, subscriber);
const groupOf = ({ cluster, device }: AuditedDevice) => cluster.stateMachine.device(device)?.units?.group;
const recordsOf = ({ cluster }: AuditedDevice): readonly CborMap[] =>
  cluster.leaves.flatMap((leaf) => recordOf(leaf) ?? []);

test('devices that share keys are one group, also through a third, until the link is removed', (t) => {
  const { tsa } = new Scene();
  const link = beside(tsa, 'link');
  const far = beside(tsa, 'far');
  far.units([second.certificate]);
  link.units([UNIT, second.certificate]);
  t.deepEqual(groupOf(far), [tsa.device, link.device].sort());
  link.units([UNIT]);
  t.deepEqual([tsa, link, far].map(groupOf), [[link.device], [tsa.device], []]);
  t.throws(() => tsa.order({ command: 'deregisterClient', device: far.device, reason: 'unused' }), {
    message: /DEVICE_IN_GROUP/,
  });
});

test('the unit of another subscriber is refused, but not the authority in its chain', (t) => {
  const { tsa } = new Scene();
  const rival = beside(tsa, 'rival', 's-2');
  t.throws(() => rival.units([UNIT]), { message: /UNIT_OF_ANOTHER_SUBSCRIBER/ });
  tsa.units([second.certificate, second.root]);
  rival.units([createUnit('Unit 2').certificate, second.root]);
  t.is(groupOf(rival), undefined);
});

test('a group has at most 32 devices', (t) => {
  const { tsa } = new Scene();
  for (let i = 1; i < MAX_GROUP; i++) beside(tsa, `host${i}`).units([UNIT]);
  t.throws(() => beside(tsa, 'further').units([UNIT]), { message: /GROUP_TOO_LARGE/ });
});

test('devices that shared a unit before version 8 become a group when a node enters their true lists', (t) => {
  const scene = new Scene(new AuditedDevice(7));
  const { tsa } = scene;
  const partner = scene.partner();
  const { cluster } = tsa;
  tsa.raiseVersion(8);
  const enter = ({ device }: AuditedDevice, body = encodeUnits([UNIT])): boolean => {
    const hash = cluster.stateMachine.device(device)?.standing?.units ?? new Uint8Array(0);
    const list = cluster.steps.flatMap(({ bodies }) => bodies).find((one) => equalBytes(one.hash, hash));
    return cluster.propose('n1', { kind: 'enterUnits', device, salt: list?.salt ?? hash, body }).accepted;
  };
  t.deepEqual(
    [enter(tsa, encodeUnits([second.certificate])), enter(tsa), enter(tsa), enter(partner)],
    [false, true, false, true],
  );
  t.deepEqual(groupOf(tsa), [partner.device]);
});

test('a device that has left costs three records, and a silent member of a group one a day', (t) => {
  const count = ({ tsa }: Scene): number =>
    recordsOf(tsa).filter(
      (one) => one.get('type') === 'standing' && one.get('device') === tsa.device && !one.has('changed'),
    ).length;
  t.is(count(new Scene().pass(0).idle(20)), 3);
  const pair = new Scene().pass(0);
  pair.partner();
  t.is(count(pair.idle(20)), 20);
});

test('the auditor of a log finds a false number of a certificate, lapse, change or group', (t) => {
  const { tsa } = sceneOf('both hosts were vouched for');
  const records = recordsOf(tsa);
  const faults = (log: readonly CborMap[]): readonly string[] => {
    const check = new DeviceHistoriesInLog(tsa.genesis);
    return log.flatMap((record) => check.inspect(commonOf(record).type ?? '', record) ?? []);
  };
  t.deepEqual(faults(records), []);
  const forgeries: readonly (readonly [string, string, CborValue])[] = [
    ['certificate', 'number', 7],
    ['standing', 'lapse', new Map(Object.entries({ since: 1, certificates: 2 }))],
    ['standing', 'restrictions', 1],
    ['measurement', 'changes', 0],
    ['measurement', 'group', []],
  ];
  for (const [type, field, value] of forgeries) {
    const at = records.findLastIndex((record) => record.get('type') === type);
    t.regex(
      faults(records.with(at, new Map(records[at]).set(field, value))).join(),
      /contradicts the log|differ from the earlier records/,
      field,
    );
  }
});
