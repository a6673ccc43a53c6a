/** Tests that a provisional answer about a token names the final answer that is expected. */

import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { answerToken } from '#evidence/answer/explain-token.js';
import { summariseMoment } from '#evidence/answer/outcome.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import { nodeVerifier } from '#verifier/index.js';
import { describeMoment } from '#evidence/messages/answers.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { bracketOf } from '../../../support/evidence/stories/answer-stories.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { Scene } from '../../../support/evidence/stories/token-stories.js';
import { S } from '../../../support/state-machine/cluster.js';
import { withWords, askAudits, summaryOf } from '../../../support/evidence/asking.js';

const answerOf = async (scene: Scene): Promise<JudgedMoment> => (await scene.fetch()).joint as JudgedMoment;

function recorded(kind: 'plain' | 'confirmed'): Scene {
  const scene = new RecordingScene().recording().pass(-30);
  scene.at(10).recordTokens([scene.token], kind);
  return scene.pass(30);
}

for (const [token, sceneOf, prospect, en, ja] of [
  ['a confirmed token', () => recorded('confirmed'), 'can then become Yes', 'Yes', 'はい'],
  [
    'a recorded token without its confirmation',
    () => recorded('plain'),
    'can then become only "Yes, by audits"',
    'Yes, by audits',
    'はい（監査による）',
  ],
  [
    'a token without a record',
    () => new Scene().pass(-30, 30),
    'can then become only "Yes, by audits"',
    'Yes, by audits',
    'はい（監査による）',
  ],
] as const)
  test(`the provisional answer about ${token} names "${en}", and then becomes it`, async (t) => {
    const scene = sceneOf();
    const early = await answerOf(scene);
    t.is(early.answer, 'provisional');
    const final = await answerOf(scene.idle(3));
    const { title } = describeMoment(final);
    t.true(title.en.startsWith(`${en}:`) && !title.en.includes('become'), title.en);
    const held = withWords(
      answerToken([{ log: { outcomes: [summariseMoment(final)] }, possiblyOldNode: 'tokyo' }]) as Verdict,
    );
    for (const reason of [summaryOf(early).reason, describeMoment(early).title, held.reason])
      t.true(reason.en.includes(prospect) && reason.ja.includes(`「${ja}」`), reason.en);
  });

test('an answer that rests on audits from before version 6 names no prospect, because it never becomes final', async (t) => {
  const tsa = new AuditedDevice(5);
  const time = taiNs(tsa.audit() + 30n * S);
  tsa.wait(60n * S);
  tsa.audit();
  const at = { earliest: time, latest: time };
  const judged = askAudits([await bracketOf(tsa, at)], { at }, tsa.trust, nodeVerifier) as JudgedMoment;
  t.like(judged, { answer: 'provisional' });
  t.true(judged.missing.includes('settlement'));
  t.notRegex(summaryOf(judged).reason.en, /become/);
});
