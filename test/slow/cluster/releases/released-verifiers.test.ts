/** The verifier of the last release reads new evidence as long as no doubt applies, and refuses a bracket with a doubt. */

import test from 'ava';
import { withDoubt } from '../../../../src/auditor/evidence/source.js';
import { receiptFromLog } from '../../../../src/auditor/evidence/receipt.js';
import { audited, bracketOf, made, thefts, token } from '../../../support/verify/answer-stories.js';
import { AuditedDevice } from '../../../support/verify/audited-device.js';
import { releasedProgram, RELEASES } from '../../../support/cluster/released-program.js';

for (const release of Object.values(RELEASES))
  test.serial(
    `${release} reads receipts and brackets of version 7, but no bracket with a doubt`,
    async (t) => {
      t.timeout(900_000);
      const { verify } = await releasedProgram(release);
      const tsa = audited(new AuditedDevice(7));
      const trust = verify.trustOfGenesis(verify.verifyGenesis(tsa.genesisFile, verify.nodeVerifier).genesis);
      const fetched = async () =>
        withDoubt(await bracketOf(tsa), await tsa.doubtsFile(), { token }, tsa.trust);
      const clean = await fetched();
      thefts.unitKey(tsa);
      const doubted = await fetched();
      const isCertificate = (file: Uint8Array): boolean =>
        verify.verifyCertificateBundle(null, file, trust, verify.nodeVerifier).ok;
      t.true(isCertificate(await receiptFromLog(tsa.log(), tsa.device, 1)));
      t.false(isCertificate(doubted));
      // The first release knows no brackets.
      if (release === RELEASES[5]) return;
      t.like(verify.judgeMoment([clean], { at: made }, trust, verify.nodeVerifier), { covered: true });
      t.like(verify.judgeMoment([doubted], { at: made }, trust, verify.nodeVerifier), { ok: false });
    },
  );
