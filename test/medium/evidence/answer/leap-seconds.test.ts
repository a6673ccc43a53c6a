import test from 'ava';
import { nodeVerifier } from '#verifier/index.js';
import { leapSecondStories } from '../../../support/evidence/stories/leap-second-stories.js';
import { askAudits } from '../../../support/evidence/asking.js';

for (const [title, [answer, tell]] of Object.entries(leapSecondStories))
  test(`a confirmed token gets ${answer} if ${title}`, async (t) => {
    const scene = tell();
    const judged = askAudits(await scene.files(), { token: scene.token }, scene.tsa.trust, nodeVerifier);
    t.like(judged, { answer, record: { recorded: true, confirmed: true } });
  });
