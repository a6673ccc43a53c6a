/** Tests that the verification of a log finds records that a quorum falsified about token lists, recording units or a device's signed checks. */

import test from 'ava';
import { DevicesInLog } from '#operations/auditor/checks/devices.js';
import { JudgementsInLog } from '#operations/auditor/checks/judgements.js';
import { DeviceHistoriesInLog } from '#operations/auditor/checks/device-histories.js';
import { concat } from '#base/bytes.js';
import type { CborMap, CborValue } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { MINUTE } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { S, START, bornAt } from '../../../../support/state-machine/cluster.js';
import { GATE, ListingDevice, hashOf, recordIn } from '../../../../support/state-machine/recording.js';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';

const device = ListingDevice.recording();
const { cluster } = device;
cluster.now += MINUTE;
device.audit();
device.audit(GATE);
cluster.now += 10n * MINUTE;
const list = recordIn(device.list(), 'tokenList');

/** The first fault in the log, after a field of the last record of a type was changed or removed. */
function faultWith(type = '', field = '', value?: CborValue): string {
  const records = cluster.leaves.map((leaf) => new Map(recordOf(leaf)));
  const forged = records.findLast((record) => record.get('type') === type);
  if (value === undefined) forged?.delete(field);
  else forged?.set(field, value);
  const histories = new DeviceHistoriesInLog(cluster.genesis);
  const judgements = new JudgementsInLog();
  const faults = records.map((record, leaf) => {
    const kind = record.get('type') as string;
    return (
      histories.inspect(kind, record) ?? judgements.inspect(leaf, kind, record, cluster.stateMachine.policy())
    );
  });
  return faults.find((fault) => fault !== null) ?? '';
}

test('the auditor finds a widened window, a hidden recording unit and checks that a device did not sign', (t) => {
  t.is(faultWith(), '');
  t.regex(faultWith('tokenList', 'since', START - 15n * MINUTE), /window/);
  t.regex(faultWith('tokenList', 'until', START + 4n * MINUTE + S), /window/);
  t.regex(faultWith('tokenList', 'count', 2), /number of hashes/);
  for (const type of ['units', 'standing', 'measurement'])
    t.regex(faultWith(type, 'recording'), /which units/);
  t.regex(faultWith('measurement', 'interlock'), /about its checks/);
  t.regex(
    faultWith(
      'measurement',
      'interlock',
      new Map(Object.entries({ checks: 'clock', probed: true, records: true })),
    ),
    /about its checks/,
  );
});

test('the auditor leaves the mark of a confirmed list out of the count only from version 11 on', (t) => {
  const faultOf = (version: number, count: number): string => {
    const marking = ListingDevice.recording(bornAt(version));
    marking.list({ hashes: concat([new Uint8Array(32), hashOf(1)]) });
    const histories = new DeviceHistoriesInLog(marking.cluster.genesis);
    const records = marking.cluster.leaves.map((leaf) => new Map(recordOf(leaf)));
    records.findLast((record) => record.get('type') === 'tokenList')?.set('count', count);
    return records.map((record) => histories.inspect(record.get('type') as string, record)).join('');
  };
  t.deepEqual([faultOf(10, 2), faultOf(11, 1)], ['', '']);
  for (const fault of [faultOf(10, 1), faultOf(11, 2)]) t.regex(fault, /number of hashes/);
});

test('the auditor finds a list that the key which it names did not sign', (t) => {
  const signer = softwareSigner(generateKey('ecdsa-p256'));
  const changed = (fields: Record<string, CborValue>): CborMap =>
    new Map([...list, ...Object.entries(fields)]);
  const devices = new DevicesInLog(cluster.genesis);
  devices.inspect('registration', changed({ spki: signer.spki }));
  const signed = { key: sha256(signer.spki), signature: signer.signNow(list.get('statement') as Uint8Array) };
  t.is(devices.inspect('tokenList', changed(signed)), null);
  for (const forged of [
    { key: hashOf(1) },
    { statement: device.signedList({ hashes: hashOf(1) }).statement },
  ])
    t.regex(devices.inspect('tokenList', changed({ ...signed, ...forged })) ?? '', /did not sign/);
});
