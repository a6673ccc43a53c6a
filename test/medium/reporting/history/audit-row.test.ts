import test from 'ava';
import { instantOf, reasonOf, resultOf, type AuditRow } from '#reporting/history/audit-row.js';
import { CborError, encode } from '#base/cbor.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { rowsFrom } from '../../../support/reporting/history/rows.js';

const leavesOf = (device: AuditedDevice) => device.cluster.leaves.map((leaf, index) => ({ index, leaf }));

const inShort = (row: AuditRow): string => [row.sequence, resultOf(row), reasonOf(row)].join(' ').trim();

test('each audit is one row with what was found and what became of it', (t) => {
  const device = new AuditedDevice();
  const first = device.audit();
  device.wait(60n * S);
  device.audit(700n * MS);
  device.wait(60n * S);
  device.voidedAudit();
  device.wait(60n * S);
  device.order({ command: 'stopClient', device: device.device, reason: 'maintenance' });
  device.audit();
  const rows = rowsFrom(leavesOf(device));
  t.deepEqual(rows.map(inShort), [
    '1 passed',
    '2 failed',
    '3 voided SIGNING_FAILED',
    '4 inconclusive CLIENT_STOPPED',
  ]);
  const [row] = rows as [AuditRow];
  const audit = device.cluster.audit(device.device, 1);
  t.like(row, {
    device: device.device,
    node: 'n1',
    leaf: audit.leaf,
    limit: 500n * MS,
    interval: 60n * S,
    lease: LEASE,
    taiMinusUtc: 37,
    policyVersion: 1,
  });
  t.deepEqual([row.found?.low, row.found?.high], [audit.judgement.low, audit.judgement.high]);
  // The exchange took two milliseconds, twenty before it was recorded.
  t.true(first - 21n * MS < instantOf(row) && instantOf(row) < first - 17n * MS);
  t.is(row.end?.leaf, (audit.outcome as { readonly leaf: number }).leaf);
});

test('a pass waits until its certificate is on record', (t) => {
  const device = new AuditedDevice();
  device.audit();
  const leaves = leavesOf(device);
  const issued = leaves.length - 1;
  t.deepEqual(rowsFrom(leaves.slice(0, issued)).map(inShort), ['1 waiting']);
  t.deepEqual(rowsFrom(leaves.slice(issued)), [], 'the end of an audit that was measured before');
});

test('a record of an audit that cannot be read is never left out silently', (t) => {
  const leaf = encode({ v: 1, type: 'measurement', device: 'd-1' });
  t.throws(() => rowsFrom([{ index: 0, leaf }]), { instanceOf: CborError });
  t.deepEqual(rowsFrom([{ index: 0, leaf: encode({ v: 1, type: 'nodeStarted' }) }]), []);
});
