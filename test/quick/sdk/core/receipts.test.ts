import test from 'ava';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { readReceipt } from '#sdk/core/receipts.js';
import { nodeVerifier } from '#verifier/index.js';
import { S } from '../../../support/state-machine/cluster.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';

test('a verified certificate is dated by its own record, which may come seconds after the measurement', async (t) => {
  const tsa = new AuditedDevice();
  const measured = tsa.audit(0n, 2n * S);
  const certificate = readReceipt(await receiptFromLog(tsa.log(), tsa.device, 1), tsa.trust, nodeVerifier);
  t.true(certificate.measuredAt <= measured);
  t.is(certificate.recordedAt - measured, 2n * S);
});
