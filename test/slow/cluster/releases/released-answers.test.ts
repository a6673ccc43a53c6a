/** The verifier of 0.3.0 knows no supplements and no groups. It gets the bracket and the doubts file that are fetched at version 8. */

import test from 'ava';
import { releasedProgram, RELEASES } from '../../../support/cluster/released-program.js';
import { Scene, tokenStories } from '../../../support/verify/token-stories.js';

/** Where it misses a yes, because the proof is new. */
const needNewVerifier =
  /several leases|more often|just been added|renewed for the same key|taken over|about to be replaced/;

test('the verifier of 0.3.0 reads every new bracket, keeps its right yes, and gives no yes that this one denies', async (t) => {
  t.timeout(900_000);
  const { verify } = await releasedProgram(RELEASES[7]);
  for (const [title, [answer, , tell]] of Object.entries(tokenStories)) {
    // It takes every listed certificate for a unit, which no file can change.
    if (title.includes('authority of a chain')) continue;
    const scene = new Scene();
    tell(scene);
    // Only an audit settles its answers.
    scene.idle(3).auditAgain();
    const { bracket, fetched, genesisFile } = await scene.fetch();
    const trust = verify.trustOfGenesis(verify.verifyGenesis(genesisFile, verify.nodeVerifier).genesis);
    const files = fetched.ok ? [bracket, fetched.file] : [];
    const judged = verify.judgeMoment(files, { token: scene.token }, trust, verify.nodeVerifier);
    if (!judged.ok) throw new Error(`${title}: ${judged.message}`);
    t.is(judged.answer.startsWith('yes'), answer.startsWith('yes') && !needNewVerifier.test(title), title);
  }
});
