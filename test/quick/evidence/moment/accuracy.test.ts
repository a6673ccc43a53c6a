/** Tests which accuracy is assumed, and compared with the audits, for a token that states no accuracy. */

import test from 'ava';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { MS } from '../../../support/state-machine/cluster.js';
import { unitKey } from '../../../support/evidence/stories/answer-stories.js';
import { Scene } from '../../../support/evidence/stories/token-stories.js';

async function answerAt300MsAhead(genTime: string): Promise<JudgedMoment> {
  const scene = new Scene().signWith(unitKey, { genTime, accuracySeconds: undefined });
  for (const seconds of [-60, 60]) scene.at(seconds).audit(300n * MS);
  return (await scene.idle(3).fetch()).joint as JudgedMoment;
}

test('the last digit of genTime counts as the accuracy of a token that states none', async (t) => {
  t.like(await answerAt300MsAhead('20261223000626Z'), { answer: 'yes', disprovedAccuracy: undefined });
  t.like(await answerAt300MsAhead('20261223000626.1Z'), { answer: 'yes', disprovedAccuracy: { stated: 0n } });
});
