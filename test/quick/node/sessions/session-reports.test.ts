/** Which units a node names to a device. The agent decides by them whether today's tokens would get a Yes. */

import test from 'ava';
import { equalBytes } from '../../../../src/base/bytes.js';
import { createUnit } from '../../../../src/lab/rfc3161/unit.js';
import { SessionReports, type ReportsNode } from '../../../../src/node/sessions/session-reports.js';
import { spkiOf } from '../../../../src/pki/signer.js';
import { encodeUnits } from '../../../../src/verify/moment/units.js';
import { AuditedDevice } from '../../../support/verify/audited-device.js';

test('the units of a device include neither the authorities of their chain nor a stolen key', (t) => {
  const [tsa, first, second] = [new AuditedDevice(8), createUnit('First'), createUnit('Second')];
  const list = [first.certificate, first.root, second.certificate];
  tsa.units(list);
  const readBody = (_hash: Uint8Array, done: (error: null, body: object) => void): void =>
    done(null, { bytes: encodeUnits(list) });
  const node = { authority: tsa.cluster.authority, env: { storage: { ledger: { readBody } } } };
  const positions: number[][] = [];
  const reports = new SessionReports(node as unknown as ReportsNode, tsa.device, (message) => {
    if (message.kind === 'deviceState')
      positions.push(message.registered.map((der) => list.findIndex((one) => equalBytes(one, der))));
  });
  reports.update();
  tsa.order({ command: 'compromiseKey', spki: spkiOf(first.key), since: null, reason: 'stolen' });
  reports.update();
  reports.update();
  t.deepEqual(positions, [[0, 2], [2]]);
});
