/**
 * Tests the answer about a token near a restriction, such as a stop, that was recorded while cluster time was frozen. The restriction's
 * true start is then uncertain, so only tokens after its latest possible start get a No.
 */

import test from 'ava';
import { nodeVerifier } from '#verifier/index.js';
import { describeMoment } from '#evidence/messages/answers.js';
import { compareWithPython } from '../../../support/answers/python.js';
import { emptySummary } from '../../../support/answers/summary.js';
import { judgeFetched } from '../../../support/evidence/judge-fetched.js';
import { hasPython, SecondVerifier } from '../../../support/evidence/second-verifier.js';
import { frozenTimeStories } from '../../../support/evidence/stories/frozen-time-stories.js';
import { Scene } from '../../../support/evidence/stories/token-stories.js';
import { S } from '../../../support/state-machine/cluster.js';
import { askAudits } from '../../../support/evidence/asking.js';

const python = new SecondVerifier();
test.after.always(() => python.close());

for (const [title, [answer, reason, tell]] of Object.entries(frozenTimeStories))
  test.serial(`around a frozen time, a token gets ${answer} if ${title}`, async (t) => {
    const scene = new Scene();
    tell(scene);
    const { files } = await scene.idle(4).fetch();
    const { token, tsa } = scene;
    const judged = askAudits(files, { token }, tsa.trust, nodeVerifier);
    t.like(judged, { answer });
    t.like(judgeFetched(files, { token }, tsa.trust), { answer });
    if (judged.ok) t.regex(JSON.stringify(describeMoment(judged)), reason);
    if (!hasPython) return;
    const summary = emptySummary();
    const sample = { genesisFile: tsa.genesisFile, token, files, answer, isConfirmed: false };
    await compareWithPython(0, [sample], summary, python);
    t.deepEqual(summary.violations, []);
  });

test('an older checkpoint shows by when a stop in an outage had begun', async (t) => {
  const scene = new Scene();
  const { tsa, token } = scene;
  const scope = { of: 'all', name: '' } as const;
  scene.pass(-60).at(-50).order({ command: 'suspendService', scope, from: null, until: null, reason: 'x' });
  tsa.wait(10n * S);
  const early = (await scene.fetch()).files;
  const { files } = await scene.idle(4).fetch();
  t.like(askAudits(files, { token }, tsa.trust, nodeVerifier), { answer: 'notShown' });
  t.like(askAudits([...early, ...files], { token }, tsa.trust, nodeVerifier), { answer: 'no' });
});
