/** Released verifiers keep their right answers with new evidence. That of 0.3.0 knows no supplements and no groups. */

import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { releasedProgram, RELEASES, type Release } from '../../../support/cluster/builds/released-program.js';
import { AuditedDevice, DAY } from '../../../support/evidence/audited-device.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import {
  basisStories,
  confirmedStories,
  GATE,
  RecordingScene,
  settledScene,
} from '../../../support/evidence/stories/recording-stories.js';
import { Scene, tokenStories } from '../../../support/evidence/stories/token-stories.js';
import { close } from '../../../support/evidence/closing.js';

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
        const judged = verify.judgeMoment(files, { token: scene.token }, trust, verify.nodeVerifier);
        if (!judged.ok) throw new Error(`${title}: ${judged.message}`);
        t.is(
          judged.answer.startsWith('yes'),
          answer.startsWith('yes') && !needNewVerifier.test(title),
          title,
        );
      }
    },
  );

async function answerOf(
  release: Release,
  { tsa, token }: Scene,
  files: readonly Uint8Array[],
): Promise<string> {
  const { verify } = await releasedProgram(release);
  const trust = verify.trustOfGenesis(verify.verifyGenesis(tsa.genesisFile, verify.nodeVerifier).genesis);
  const judged = verify.judgeMoment(files, { token }, trust, verify.nodeVerifier);
  return judged.ok ? judged.answer : judged.message;
}

test.serial('the verifier of 0.4.0 gives the same answers to brackets of version 9', async (t) => {
  t.timeout(900_000);
  for (const [title, [answer, , tell]] of Object.entries(tokenStories)) {
    // Version 9 refuses that order.
    if (title.includes('authority of a chain')) continue;
    const scene = sceneAt(9);
    tell(scene);
    t.is(await answerOf(RELEASES[8], scene, (await scene.idle(3).fetch()).files), answer, title);
  }
});

test.serial(
  'the verifier of 0.4.0 reads statements with a basis, and says that those of a recording unit are too new',
  async (t) => {
    t.timeout(900_000);
    const { verify } = await releasedProgram(RELEASES[8]);
    const byStatements = async ({ tsa, read }: RecordingScene): Promise<string | undefined> => {
      const trust = verify.trustOfGenesis(verify.verifyGenesis(tsa.genesisFile, verify.nodeVerifier).genesis);
      const file = verify.evidenceJudge(
        await publishedEvidence(tsa),
        trust,
        verify.nodeVerifier,
        taiNs(tsa.cluster.now),
      );
      return file.ok ? file.judge(read)?.answer : file.code;
    };
    for (const [title, [, , , tell]] of Object.entries(basisStories))
      t.is(await byStatements(settledScene(tell, 9)), 'yes', title);
    t.is(await byStatements(new RecordingScene().recorded()), 'EVIDENCE_UNREADABLE');
  },
);

for (const release of [RELEASES[9], RELEASES[10]])
  test.serial(`${release} reads confirmed lists, and gives no yes that this verifier denies`, async (t) => {
    t.timeout(900_000);
    const yes: string[] = [];
    for (const [title, [answer, , , tell]] of Object.entries(confirmedStories)) {
      // They judge the token like a plain one, whose audit was over before the theft.
      if (title.includes('between the audit in force and the token')) continue;
      const scene = settledScene(tell, 11);
      const released = await answerOf(release, scene, (await scene.fetch()).files);
      t.regex(released, answer === 'yes' ? /^(yes|inDoubt|notShown)$/ : /^(no|inDoubt|notShown)$/, title);
      if (released === 'yes') yes.push(title);
    }
    t.true(yes.includes('it is confirmed'));
    const pair = new RecordingScene(11);
    pair.partner();
    t.is(await answerOf(release, pair, (await pair.recorded().idle(3).fetch()).files), 'yes');
  });

for (const release of [RELEASES[7], RELEASES[8]])
  test.serial(`${release} gives a recorded token a yes until its unit is reported stolen`, async (t) => {
    t.timeout(900_000);
    const scene = new RecordingScene().recorded().pass(2.5 * 86_400);
    const answer = async () =>
      answerOf(release, scene, [(await scene.fetch()).bracket, await scene.tsa.doubtsFile()]);
    t.is(await answer(), 'yes');
    scene.reportStolenUnit();
    t.is(await answer(), 'inDoubt');
  });

for (const release of [RELEASES[9], RELEASES[10]])
  test.serial(
    `${release} reads the final doubts of a closed TAA, and gives Provisional after a week`,
    async (t) => {
      t.timeout(900_000);
      const { verify } = await releasedProgram(release);
      const scene = new RecordingScene(11).recorded();
      const { tsa, read } = scene;
      await close(tsa);
      const trust = verify.trustOfGenesis(verify.verifyGenesis(tsa.genesisFile, verify.nodeVerifier).genesis);
      const pool = new verify.EvidencePool(trust, verify.nodeVerifier, taiNs(tsa.cluster.now + 8n * DAY));
      t.like(pool.judge(read, scene.token, (await scene.fetch()).files), { answer: 'provisional' });
    },
  );
