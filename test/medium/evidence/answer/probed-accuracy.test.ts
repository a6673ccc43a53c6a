/** Tests that the agent's probes disprove the accuracy stated in tokens when the TSA's clock is ahead, although the audited host clock is right. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { describeMoment } from '#evidence/messages/answers.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { MS } from '../../../support/state-machine/cluster.js';
import { made, unitKey } from '../../../support/evidence/stories/answer-stories.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { GATE, RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { faultsOfLog } from '../../../support/evidence/stories/wrong-clock-story.js';
import { askPool } from '../../../support/evidence/asking.js';

const AHEAD = { ...GATE, probedOffset: { low: 295n * MS, high: 305n * MS } };

for (const [reportedAt, accuracyMs, isDisproved] of [
  [-30, 10, true],
  [30, 10, true],
  [90, 10, false],
  [30, 500, false],
] as const)
  test(`probes 300 ms ahead that are reported at ${reportedAt} s ${isDisproved ? 'disprove' : 'leave'} an accuracy of ${accuracyMs} ms`, async (t) => {
    const scene = new RecordingScene(10).signWith(unitKey, {
      genTime: '20261223000626.001Z',
      accuracySeconds: undefined,
      accuracyMs,
    });
    const { tsa } = scene;
    for (const time of [-30, 30, 90]) {
      tsa.interlock = time === reportedAt ? AHEAD : GATE;
      scene.pass(time).tsa.cluster.restart();
    }
    const judged = (await scene.idle(3).fetch()).joint as JudgedMoment;
    const { lines } = describeMoment(judged);
    t.like(judged, { answer: 'yes', basis: 'gate' });
    t.is(
      /probes before audit \d found/.test(lines.find(({ field }) => field === 'accuracy')?.text.en ?? ''),
      isDisproved,
    );
    t.deepEqual(faultsOfLog(tsa), []);
    if (!isDisproved) return;
    t.true(judged.moment.earliest <= made.earliest - 300n * MS);
    const file = await publishedEvidence(tsa);
    const pool = new PooledEvidence(tsa.trust, nodeVerifier, taiNs(tsa.cluster.now));
    t.like(askPool(pool, scene.read, [file]), { answer: 'yes', isAccuracyDisproved: true });
  });

test('a cluster at version 9 refuses readings that state what probes found, as its older programs do', (t) => {
  const scene = new RecordingScene(9);
  scene.tsa.interlock = AHEAD;
  t.throws(() => scene.pass(0), { message: 'NOT_SIGNED_BY_DEVICE' });
});
