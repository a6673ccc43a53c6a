/** Tests that the receipts and brackets from which a moment is judged must all be about the same device. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { verifyCertificateBundle } from '#evidence/certificate/bundle.js';
import { readEvidence } from '#evidence/moment/evidence.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';

test('the receipts of two devices are not read as the evidence of one', async (t) => {
  const tsa = new AuditedDevice(SUPPORTED_VERSION);
  const other = new AuditedDevice(SUPPORTED_VERSION, LEASE, tsa.keyed, 'other');
  tsa.audit();
  other.audit();
  const own = await receiptFromLog(tsa.log(), tsa.device, 1);
  const foreign = await receiptFromLog(tsa.log(), other.device, 1);
  const read = (...receipts: Uint8Array[]) =>
    readEvidence(receipts.map(openMomentFile), tsa.trust, nodeVerifier, (receipt) =>
      verifyCertificateBundle(null, receipt, tsa.trust, nodeVerifier),
    );
  t.like(read(own), { ok: true, device: tsa.device });
  t.like(read(own, foreign), { ok: false, codes: ['OTHER_DEVICE'] });
});
