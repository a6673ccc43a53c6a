import test from 'ava';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { readReceipt } from '#sdk/core/receipts.js';
import { nodeVerifier } from '#verifier/index.js';
import { S } from '../../../support/state-machine/cluster.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { LongLog } from '../../../support/evidence/long-log.js';

test('a verified certificate is dated by its own record, which may come seconds after the measurement', async (t) => {
  const tsa = new AuditedDevice();
  const measured = tsa.audit(0n, 2n * S);
  const certificate = readReceipt(await receiptFromLog(tsa.log(), tsa.device, 1), tsa.trust, nodeVerifier);
  t.true(certificate.measuredAt <= measured);
  t.is(certificate.recordedAt - measured, 2n * S);
});

test('a verified certificate says whether the device had a recording unit, so that no node can hide one', async (t) => {
  const tsa = new LongLog();
  tsa.audits(1);
  tsa.registerUnit(true);
  tsa.audits(1);
  const hasUnitAt = async (sequence: number) =>
    readReceipt(await receiptFromLog(tsa.log(), tsa.device, sequence), tsa.trust, nodeVerifier)
      .hasRecordingUnit;
  t.deepEqual([await hasUnitAt(1), await hasUnitAt(2)], [undefined, true]);
});
