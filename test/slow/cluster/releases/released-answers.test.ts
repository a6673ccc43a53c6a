/**
 * Tests that new evidence does not mislead the verifier of release 0.3.0, which knows no supplements and no groups. Verifiers work offline,
 * so nothing can keep people from using that old release.
 */

import test from 'ava';
import { releasedProgram, RELEASES } from '../../../support/cluster/builds/released-program.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { GATE } from '../../../support/evidence/stories/recording-stories.js';
import { Scene, tokenStories } from '../../../support/evidence/stories/token-stories.js';
import type { askAudits } from '../../../support/evidence/asking.js';

/** Where it misses a yes, because the proof is new. */
const needNewVerifier =
  /several leases|more often|just been added|renewed for the same key|taken over|about to be replaced/;

function sceneAt(version: number): Scene {
  const scene = new Scene(new AuditedDevice(version));
  if (version > 8) scene.tsa.interlock = GATE;
  return scene;
}

for (const version of [8, 9])
  test.serial(
    `the verifier of 0.3.0 reads every bracket of version ${version}, keeps its right yes, and gives no yes that this one denies`,
    async (t) => {
      t.timeout(900_000);
      const { verify } = await releasedProgram(RELEASES[7]);
      // That release answers through an export of its own.
      const { judgeMoment } = verify as unknown as { judgeMoment: typeof askAudits };
      for (const [title, [answer, , tell]] of Object.entries(tokenStories)) {
        // It takes every listed certificate for a unit, which no file can change.
        if (title.includes('authority of a chain')) continue;
        const scene = sceneAt(version);
        tell(scene);
        // Only an audit settles its answers.
        scene.idle(3).auditAgain();
        const { bracket, fetched, genesisFile } = await scene.fetch();
        const trust = verify.trustOfGenesis(verify.verifyGenesis(genesisFile, verify.nodeVerifier).genesis);
        const files = fetched.ok ? [bracket, fetched.file] : [];
        const judged = judgeMoment(files, { token: scene.token }, trust, verify.nodeVerifier);
        if (!judged.ok) throw new Error(`${title}: ${judged.message}`);
        t.is(
          judged.answer.startsWith('yes'),
          answer.startsWith('yes') && !needNewVerifier.test(title),
          title,
        );
      }
    },
  );
