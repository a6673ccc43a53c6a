/**
 * Tests that a node announces to a device its registered units and the end of its service. The device's agent needs that list of units to
 * tell whether the tokens that the TSA signs today would get a Yes.
 */

import test from 'ava';
import { equalBytes, hexOf } from '#base/bytes.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { SessionReports, type ReportsNode } from '#node/core/sessions/session-reports.js';
import { spkiOf } from '#platform/pki/signer.js';
import type { Order } from '#state-machine/orders/index.js';
import type { ServiceScope } from '#state-machine/subscribers/interruption-state.js';
import { DAY, taiNs, type TaiNs } from '#base/time/types.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { Cluster } from '../../../../support/state-machine/cluster.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';

test('the units of a device include neither the authorities of their chain nor a stolen key', (t) => {
  const tsa = new AuditedDevice();
  const first = createUnit('First');
  const second = createUnit('Second');
  const list = [first.certificate, first.root, second.certificate];
  tsa.units(list);
  const readBody = (_hash: Uint8Array, done: (error: null, body: object) => void): void =>
    done(null, { bytes: encodeUnits(list) });
  const node = { stateMachine: tsa.cluster.stateMachine, env: { storage: { ledger: { readBody } } } };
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

test('a device hears which of its announced units are stolen, also if the theft is reported later', (t) => {
  const tsa = new AuditedDevice();
  const stolen = createUnit('Stolen');
  const list = [createUnit('Next').certificate, stolen.certificate];
  tsa.announce(list);
  const readBody = (_hash: Uint8Array, done: (error: null, body: object) => void): void =>
    done(null, { bytes: encodeUnits(list) });
  const node = { stateMachine: tsa.cluster.stateMachine, env: { storage: { ledger: { readBody } } } };
  const heard: (readonly string[] | undefined)[] = [];
  const reports = new SessionReports(node as unknown as ReportsNode, tsa.device, (message) => {
    if (message.kind === 'deviceState') heard.push(message.stolen?.map((der) => hexOf(der)));
  });
  reports.update();
  tsa.order({ command: 'compromiseKey', spki: spkiOf(stolen.key), since: null, reason: 'stolen' });
  reports.update();
  t.deepEqual(heard, [undefined, [hexOf(stolen.certificate)]]);
});

test('a device hears when its service will end, that the order was cancelled, and that the end has come', (t) => {
  const cluster = new Cluster();
  cluster.configure(['n1', 'n2', 'w1']);
  const device = cluster.device('tsa');
  const other = cluster.device('other');
  const heard: (readonly [bigint | undefined, boolean | undefined])[] = [];
  const reports = new SessionReports(
    { stateMachine: cluster.stateMachine } as unknown as ReportsNode,
    device,
    (message) => {
      if (message.kind === 'deviceState') heard.push([message.serviceEnd, message.serviceEnded]);
    },
  );
  const give = (order: Order): number => {
    const { leaf, reason } = cluster.order('ada', order);
    t.not(leaf, null, reason);
    reports.update();
    return leaf ?? 0;
  };
  const inDays = (days: bigint): TaiNs => taiNs(cluster.now + days * DAY);
  const terminate = (scope: ServiceScope, from: TaiNs): number =>
    give({ command: 'terminateService', scope, from, reason: 'closed' });
  const early = inDays(100n);
  const late = inDays(200n);
  const all = { of: 'all', name: '' } as const;

  terminate({ of: 'device', name: other }, early);
  give({ command: 'suspendService', scope: all, from: inDays(8n), until: inDays(9n), reason: 'repairs' });
  terminate(all, late);
  const service = terminate({ of: 'device', name: device }, early);
  give({ command: 'resumeService', service, reason: 'a new contract' });
  cluster.now = late;
  // The next entry of the log begins what is due.
  cluster.device('last');
  reports.update();
  t.deepEqual(heard, [
    [undefined, undefined],
    [late, false],
    [early, false],
    [late, false],
    [late, true],
  ]);
});
