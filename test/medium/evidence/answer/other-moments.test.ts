/** Tests that a bracket which was fetched for a different moment than the token's neither causes a wrong No nor hides a proven No. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { directorySource } from '#operations/auditor/evidence/source.js';
import { logJudge } from '../../../support/evidence/log-judge.js';
import { generateKey } from '#platform/pki/signer.js';
import { encodeProofFile } from '#verifier/index.js';
import { describeMoment } from '#evidence/messages/answers.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { otherMomentStories } from '../../../support/evidence/stories/other-moment-stories.js';
import { release, Scene, stop, UNIT } from '../../../support/evidence/stories/token-stories.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { askAudits, summaryOf, askPool } from '../../../support/evidence/asking.js';

const ADVICE = /the TAA's log decides this/i;

for (const [title, [answer, kind, reason, tell]] of Object.entries(otherMomentStories))
  test(`the answer is ${answer} (${kind}) if ${title}`, async (t) => {
    const scene = new Scene();
    const files = await tell(scene);
    for (const given of [files, files.toReversed()]) {
      const judged = askAudits(given, { token: scene.token }, scene.tsa.trust, nodeVerifier);
      if (!judged.ok) throw new Error(judged.message);
      for (const { en } of [summaryOf(judged).reason, describeMoment(judged).title]) {
        t.is(judged.answer, answer, en);
        t.regex(en, reason);
        t.is(ADVICE.test(en), kind === 'unproven', en);
        t.is(/check again with a new bracket for this token/i.test(en), kind === 'ofAnotherMoment', en);
      }
    }
  });

test('a bracket that skips a renewal of the unit asks for its supplement, which brings the No', async (t) => {
  const scene = new Scene();
  const successor = unitCertificate(generateKey('ecdsa-p256'));
  stop(scene.pass(-60).at(-40));
  scene.at(600).units([UNIT, successor]);
  scene.at(700).units([successor]);
  release(scene.at(800));
  const { files } = await scene.pass(900).fetch();
  const judge = (given: readonly Uint8Array[]) =>
    summaryOf(askAudits(given, { token: scene.token }, scene.tsa.trust, nodeVerifier));
  const alone = judge(files.slice(0, 1));
  t.is(alone.answer, 'notShown');
  t.regex(alone.reason.en, /include the supplement/);
  t.regex(alone.reason.ja, /補足ファイル/);
  t.is(judge(files).answer, 'no');
});

test('a proof file keeps the empty bracket of an idle standby, and so asks for no other bracket', async (t) => {
  const scene = new Scene();
  const [, , , tell] =
    otherMomentStories['one host is stopped, and its standby has been off for nine days'] ?? [];
  const token = readTimeStampToken(scene.token) as TimeStampToken;
  const proof = encodeProofFile([{ token, files: (await tell?.(scene)) ?? [] }]);
  const pool = new PooledEvidence(scene.tsa.trust, nodeVerifier, taiNs(scene.tsa.cluster.now));
  t.true(pool.add(proof).ok);
  const verdict = askPool(pool, token);
  t.like(verdict, { answer: 'notShown', askAgainAt: undefined });
  t.true(verdict?.reasonCodes.includes('MAY_BE_FORBIDDEN'));
});

test('a check that has just fetched the bracket says No without a later record', async (t) => {
  const scene = new Scene();
  const { tsa } = scene;
  stop(scene.pass(-60).at(-40));
  scene.at(600);
  t.like((await scene.fetch()).joint, { answer: 'no' });
  const { stateMachine, leaves } = tsa.cluster;
  const log = { ...tsa.log(), stateMachine, published: leaves.length, genesisFile: tsa.genesisFile };
  const directory = { units: [], devicesOf: () => [{ device: tsa.device, identity: tsa.device }] };
  const judge = logJudge(directory, (device) => directorySource(log, device), tsa.trust);
  const verdict = await judge(readTimeStampToken(scene.token) as TimeStampToken, scene.token);
  t.is(verdict?.answer, 'no');
  t.deepEqual(
    verdict?.reasons.map(({ code }) => code),
    ['TSA_STOPPED'],
  );
});
