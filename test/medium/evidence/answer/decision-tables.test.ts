/** Tests, as tables, the two decisions that depend on the order of events: whether audits vouch for a clock, and which evidence decides a token's answer. */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { encodeProofFile } from '#verifier/index.js';
import { endsInLapse } from '#evidence/moment/audits.js';
import type { Evidence, PassedAudit } from '#evidence/moment/evidence.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { made } from '../../../support/evidence/stories/answer-stories.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { release, stop } from '../../../support/evidence/stories/token-stories.js';
import { askAudits, auditsInPool, askPool } from '../../../support/evidence/asking.js';

type Tell = (scene: RecordingScene) => unknown;

const fail = (scene: RecordingScene, time: number): RecordingScene => {
  scene.at(time).audit(700n * MS);
  return scene;
};

/** Times are seconds from the token's `genTime`. Its moment is from −2 s to +3 s, and a lease lasts 180 s. */
const clocks: readonly (readonly [story: string, tell: Tell, byOrBecause: string])[] = [
  ['passes lie on both sides', (scene) => scene.pass(-30, 30), 'bracket'],
  ['the next pass comes after a lapse', (scene) => scene.pass(-30, 400), 'lease'],
  ['no pass follows', (scene) => scene.pass(-30), 'lease'],
  ['the lease ends just after the moment', (scene) => scene.pass(-176), 'lease'],
  ['the lease ends within the moment', (scene) => scene.pass(-180), 'NO_AUDIT_AFTER'],
  ['the lease ends before the moment', (scene) => scene.pass(-200), 'NO_AUDIT_AFTER'],
  ['the first pass comes later', (scene) => scene.pass(30, 90), 'NO_AUDIT_BEFORE'],
  ['an audit fails later within the lease', (scene) => fail(scene.pass(-30), 60), 'AUDIT_FAILED'],
  ['an audit fails after the lease', (scene) => fail(scene.pass(-30), 400), 'lease'],
  [
    'an audit fails after a lease that ends within the moment',
    (scene) => fail(scene.pass(-180), 400),
    'AUDIT_FAILED',
  ],
  ['an audit fails after the next pass', (scene) => fail(scene.pass(-30, 30), 60), 'bracket'],
  [
    'a stop follows within the lease',
    (scene) => {
      stop(scene.pass(-30).at(20));
      release(scene.at(40));
      scene.pass(50);
    },
    'lease',
  ],
];

for (const [story, tell, expected] of clocks)
  test(`the answer about the clock is ${expected} if ${story}`, async (t) => {
    const scene = new RecordingScene();
    tell(scene);
    const clock = (await scene.idle(3).fetch()).joint?.clock;
    t.is<unknown, unknown>(clock?.vouched === true ? clock.by : clock?.because, expected);
  });

test('a stop just after a token’s moment counts, because the TSA’s clock may be behind, but not for a true time', async (t) => {
  const scene = new RecordingScene();
  scene
    .pass(-30)
    .at(2)
    .wait(200n * MS);
  const stoppedAt = scene.tsa.cluster.now;
  stop(scene.tsa);
  const { files } = await scene.idle(3).fetch();
  const { token, tsa } = scene;
  const ofToken = askAudits(files, { token }, tsa.trust, nodeVerifier);
  if (!ofToken.ok) throw new Error(ofToken.message);
  t.is(stoppedAt - ofToken.moment.latest, 200n * MS);
  t.like(ofToken.issuing, { permitted: false, because: 'RESTRICTED', partly: true });
  t.like(askAudits(files, { at: ofToken.moment }, tsa.trust, nodeVerifier), {
    issuing: { permitted: true },
  });
});

test('a lapse shows the end of a lease only if no renewal before it is left out', (t) => {
  const endsWith = (...numbers: readonly number[]): boolean => {
    const passes = numbers.map((number) => ({ sequence: number, number }) as PassedAudit);
    const evidence = { passes, lapses: [{ since: 20n, until: 30n, certificates: 6 }] } as unknown as Evidence;
    const around = { before: passes[0] ?? null, after: null, inForce: null };
    return endsInLapse(evidence, around, { earliest: taiNs(10n), latest: taiNs(12n) });
  };
  t.deepEqual([endsWith(4, 5, 6), endsWith(4, 6), endsWith(4, 5)], [true, false, false]);
});

const stopped: Tell = (scene) => stop(scene.pass(-30).at(-10));
const sound: Tell = (scene) => scene.pass(-30, 30);

/** The bracket is fetched at once, or three days later when it is settled. Only a bracket gives a reason for its answer. */
const pools = [
  ['a settled bracket', 'a stop', stopped, 3, /^no: a stop order/],
  ['a settled bracket', 'a sound TSA', sound, 3, /^yes/],
  [
    'a settled bracket',
    'a failure',
    (scene) => fail(scene.pass(-30), 30),
    3,
    /^inDoubt: .*awaits a decision/,
  ],
  ['the statement', 'a sound TSA', sound, 0, /^yes/],
] as const satisfies readonly (readonly [string, string, Tell, number, RegExp])[];

for (const [decider, about, tell, days, answer] of pools)
  test(`of a bracket and a statement about ${about}, ${decider} decides`, async (t) => {
    const scene = new RecordingScene();
    tell(scene);
    const proof = encodeProofFile([{ token: scene.read, files: await scene.idle(days).files() }]);
    const files = [proof, await publishedEvidence(scene.tsa)];
    for (const order of [files, files.toReversed()]) {
      const pool = new PooledEvidence(scene.tsa.trust, nodeVerifier, taiNs(scene.tsa.cluster.now));
      for (const file of order) t.true(pool.add(file).ok);
      const verdict = askPool(pool, scene.read);
      t.regex(`${verdict?.answer}: ${verdict?.reason.en}`, answer);
      t.is(auditsInPool(pool, scene.token) === null, decider === 'the statement');
    }
  });

test('a doubt about a partner counts although its interlock was closed, because a wrong clock writes other times', async (t) => {
  const scene = new RecordingScene();
  const partner = scene.partner();
  scene.at(-900, partner).audit();
  scene.pass(-30, 30).idle(3);
  t.like((await scene.fetch()).joint, { answer: 'yes' });
  const since = taiNs(made.earliest - 10n * S);
  const until = taiNs(made.latest + 10n * S);
  scene.tsa.order({ command: 'addDoubt', device: partner.device, since, until, reason: 'its log' });
  t.like((await scene.fetch()).joint, { answer: 'inDoubt' });
});
