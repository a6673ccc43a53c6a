/** The verifier of the last release reads new evidence as long as no doubt applies, and refuses a bracket with a doubt. */

import test from 'ava';
import { withDoubt } from '#operations/auditor/evidence/source.js';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { readCertificateRecord } from '#evidence/log/audit-records.js';
import { audited, bracketOf, made, thefts, token } from '../../../support/evidence/stories/answer-stories.js';
import { TokenStory } from '../../../support/evidence/stories/token-audit-stories.js';
import { AuditedDevice, instant } from '../../../support/evidence/audited-device.js';
import { releasedProgram, RELEASES } from '../../../support/cluster/builds/released-program.js';

for (const release of [RELEASES[5], RELEASES[6]])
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

for (const release of [RELEASES[5], RELEASES[6]])
  test.serial(
    `${release} accepts a certificate by token, and never finds that issuing was permitted`,
    async (t) => {
      t.timeout(900_000);
      const { verify } = await releasedProgram(release);
      const story = new TokenStory().passAgain();
      const { source, tsa } = story;
      const trust = verify.trustOfGenesis(
        verify.verifyGenesis(source.genesisFile, verify.nodeVerifier).genesis,
      );
      const receipt = await receiptFromLog(source.log(), tsa.device, 1);
      const audit = verify.verifyCertificateBundle(null, receipt, trust, verify.nodeVerifier);
      if (!audit.ok) throw new Error(audit.message);
      // The first release judges no moment. Its SDK takes the permission from the lease alone.
      t.like(audit.statement, { verdict: 'pass', lease: 0n });
      if (release === RELEASES[5]) return;
      // Its answer can change only at these instants.
      const { earliest, latest } = audit.statement.measuredAt;
      const recorded = readCertificateRecord(audit.receipt.issuance.leaf)?.time ?? 0n;
      const moments = [earliest, latest, recorded, story.moment].flatMap((time) => [
        time - 1n,
        time,
        time + 1n,
      ]);
      const [bracket] = await story.evidence();
      for (const files of [[bracket], [receipt]])
        for (const moment of moments) {
          const judged = verify.judgeMoment(files, instant(moment), trust, verify.nodeVerifier);
          t.like(judged, { ok: true, covered: false, issuing: { permitted: false } });
        }
    },
  );
