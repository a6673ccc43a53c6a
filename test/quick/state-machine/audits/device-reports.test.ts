/** Tests a device's reports about its tokens and units: which reports are recorded, and that neither the device nor a node can abuse them. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodeDeviceReport, type DeviceReport } from '#evidence/device-reports.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { S, bornAt, clusterId, keyOf, sign, typesOf } from '../../../support/state-machine/cluster.js';
import { mlDsaUnit } from '../../../support/evidence/ml-dsa.js';

const { certificate } = createUnit('TSU');
const salt = new Uint8Array(16);

function reporting(version = SUPPORTED_VERSION) {
  const cluster = bornAt(version);
  const device = cluster.device('tsa1');
  /** @returns the type of its record, or why it was refused */
  const report = (
    content: DeviceReport,
    { body = encodeUnits([certificate]), key = 'tsa1', of = device } = {},
  ): unknown => {
    const statement = encodeDeviceReport(clusterId, of, content);
    const step = cluster.propose('n1', {
      kind: 'deviceReport',
      device,
      statement,
      signature: sign(keyOf(key), statement),
      salt,
      body,
    });
    return step.accepted ? typesOf(step)[0] : step.reason;
  };
  const at = cluster.now;
  const fault = { report: 'tokenFault', at, from: at - 60n * S, until: at, offset: S } as const;
  return { cluster, device, report, at, fault };
}

test('a fault is recorded once, from version 8 on, and only as its own device signed it', (t) => {
  const { report, at, fault } = reporting(8);
  t.not(reporting(7).report(fault), 'tokenFault');
  t.is(report(fault, { key: 'tsa2' }), 'NOT_SIGNED_BY_DEVICE');
  t.is(report(fault, { of: 'd-other' }), 'NOT_SIGNED_BY_DEVICE');
  t.is(report({ ...fault, from: at + 1n }), 'PERIOD_NOT_ALLOWED');
  t.is(report({ ...fault, until: at + 7_200n * S }), 'PERIOD_NOT_ALLOWED');
  t.is(report({ ...fault, at: at + 120n * S }), 'DEVICE_REPORT_NOT_ALLOWED');
  t.deepEqual([report(fault), report(fault)], ['tokenFault', 'DEVICE_REPORT_NOT_ALLOWED']);
});

test('an announcement holds at most four certificates, outlasts a restart, and registers nothing', (t) => {
  const { cluster, device, report, at } = reporting();
  const announce = (body: Uint8Array, details = sha256(concat([salt, body]))): unknown =>
    report({ report: 'unitReport', at, details, signerProblem: 'expired' }, { body });
  t.is(announce(encodeUnits(Array.from({ length: 5 }, () => certificate))), 'UNITS_INVALID');
  t.is(announce(encodeUnits([salt])), 'UNITS_INVALID');
  t.is(announce(encodeUnits([certificate]), new Uint8Array(32)), 'UNITS_INVALID');
  t.is(announce(encodeUnits([certificate])), 'unitReport');
  const { unitReport, standing: history } = cluster.stateMachine.device(device) ?? {};
  t.like(unitReport, { at, signerProblem: 'expired' });
  t.falsy(history?.units);
  cluster.restart();
  t.deepEqual(cluster.stateMachine.device(device)?.unitReport, unitReport);
});

test('a device announces a certificate above 8 kB from version 11 on', (t) => {
  const body = encodeUnits([mlDsaUnit('87').der]);
  const outcomes = [10, 11].map((version) => {
    const { report, at } = reporting(version);
    return report({ report: 'unitReport', at, details: sha256(concat([salt, body])) }, { body });
  });
  t.deepEqual(outcomes, ['UNITS_INVALID', 'unitReport']);
});

test('twelve reports of a kind are recorded in an hour', (t) => {
  const { cluster, device, report, at, fault } = reporting();
  const results = Array.from({ length: 13 }, (_, i) => report({ report: 'unitReport', at: at + BigInt(i) }));
  t.is(results.indexOf('DEVICE_REPORT_NOT_ALLOWED'), 12);
  t.is(report(fault), 'tokenFault');
  cluster.now += 3_600n * S;
  report({ report: 'unitReport', at: cluster.now });
  t.like(cluster.stateMachine.device(device)?.unitReport, { count: 1 });
});
