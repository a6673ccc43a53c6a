/** Tests how an answer explains that a doubt in force near a moment does not apply to that moment. */

import test from 'ava';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { nodeVerifier } from '#verifier/index.js';
import { describeMoment } from '#evidence/messages/answers.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { made, thefts } from '../../../support/evidence/stories/answer-stories.js';
import { GATE, NO_GATE, RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { askAudits } from '../../../support/evidence/asking.js';

const secondsAfterToken = (seconds: bigint) => taiNs(made.earliest + seconds * NS_PER_S);

async function judgeLater(scene: RecordingScene): Promise<JudgedMoment> {
  const files = await scene.idle(3).files();
  const judged = askAudits(files, { token: scene.token }, scene.tsa.trust, nodeVerifier);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

/** The lines about doubts, each as "field: English text". */
const doubtLinesOf = (judged: JudgedMoment): string =>
  describeMoment(judged)
    .lines.filter(({ field = '' }) => field.includes('doubt'))
    .map(({ field, text }) => `${field}: ${text.en}`)
    .join('\n');

test('the theft of the key of a node that made none of the audits is set aside', async (t) => {
  const scene = new RecordingScene().pass(-30, 30);
  const spki = scene.tsa.genesis.members[2]?.issuingKey ?? new Uint8Array(0);
  scene.at(60).order({ command: 'compromiseKey', spki, since: secondsAfterToken(-60n), reason: 'stolen' });
  const judged = await judgeLater(scene);
  t.like(judged, { answer: 'yes', explanation: { setAside: [{ because: 'otherAudits' }] } });
  t.regex(doubtLinesOf(judged), /^other doubt: .*node n3.*rests on no audit that the doubt concerns\.$/);
});

function withWrongClockAnHourLater(interlock: typeof GATE): RecordingScene {
  const scene = new RecordingScene();
  scene.tsa.interlock = interlock;
  const period = { since: secondsAfterToken(3540n), until: secondsAfterToken(3600n) };
  scene
    .pass(-30, 30)
    .at(3600)
    .order({ command: 'addDoubt', device: scene.device, ...period, reason: 'a call' });
  return scene;
}

test('a wrong clock at another time is set aside, if the title of the answer names it', async (t) => {
  const judged = await judgeLater(withWrongClockAnHourLater(NO_GATE));
  t.like(judged, { answer: 'yes', explanation: { setAside: [{ because: 'otherTimes' }] } });
  t.regex(doubtLinesOf(judged), /^other doubt: .*the moment lies outside that period\.$/);
});

test('a wrong clock at another time is not listed for a token that the gate has checked', async (t) => {
  const judged = await judgeLater(withWrongClockAnHourLater(GATE));
  t.is(judged.answer, 'yes');
  t.deepEqual(judged.explanation?.setAside, []);
});

test("a theft of the device's key after the audits is named as the reason why the token's record does not count", async (t) => {
  const scene = new RecordingScene().recording().pass(-30, 30);
  scene.at(600).recordTokens([scene.token]);
  thefts.deviceKey(scene.at(1200), secondsAfterToken(500n));
  const judged = await judgeLater(scene);
  t.like(judged, { answer: 'notShown', explanation: { setAside: [{ because: 'onlyRecord' }] } });
  t.regex(doubtLinesOf(judged), /^other doubt: .*a record that was made with that key .* does not count\.$/);
});
