/** Tests that a Yes which rests only on periodic checks of the clock mentions the latest known clock fault of a device with the token's key. */

import test from 'ava';
import { groundsJson } from '../../../../cmd/taactl/commands/cert/moment-text.js';
import { nodeVerifier } from '#base/crypto.js';
import { HOUR, taiNs } from '#base/time/types.js';
import { encodeProofFile } from '#verifier/index.js';
import type { InterlockReport } from '#evidence/interlock-report.js';
import { describeMoment } from '#evidence/messages/answers.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { made } from '../../../support/evidence/stories/answer-stories.js';
import type { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { GATE, NO_GATE, RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { askPool } from '../../../support/evidence/asking.js';

const NAMED = /a wrong clock was reported on 2026-12-23 02:06:26 UTC/i;

function audited(report: InterlockReport | undefined): RecordingScene {
  const scene = new RecordingScene();
  scene.tsa.interlock = report;
  return scene.pass(-90, -30, 30);
}

/** Adds a doubt about a minute that lies so many hours after the token, at that time. @returns its number */
function addDoubt(scene: RecordingScene, hours: number, { device }: AuditedDevice = scene.tsa): number {
  const until = taiNs(made.earliest + BigInt(hours) * HOUR);
  scene
    .at(hours * 3600)
    .order({ command: 'addDoubt', device, since: taiNs(until - 60n * S), until, reason: 'a call' });
  return scene.tsa.cluster.stateMachine.doubts().doubts.at(-1)?.id ?? 0;
}

const judgedLater = async (scene: RecordingScene): Promise<JudgedMoment> =>
  (await scene.idle(3).fetch()).joint as JudgedMoment;

for (const [basis, report] of [
  ['sampled', { ...NO_GATE, probed: true }],
  ['hostClock', NO_GATE],
  ['unknown', undefined],
] as const)
  test(`a yes with the basis ${basis} names the newest wrong clock, by bracket and by statement`, async (t) => {
    const scene = audited(report);
    addDoubt(scene, 1);
    const newest = addDoubt(scene, 2);
    const judged = await judgedLater(scene);
    t.like(judged, { answer: 'yes', basis, wrongClock: { id: newest } });
    t.regex(describeMoment(judged).title.en, NAMED);
    t.regex(describeMoment(judged).title.ja, /に時計の誤りが報告されています/);
    t.like(groundsJson(judged), { wrongClock: { cause: 'wrongTime' } });
    const proof = encodeProofFile([{ token: scene.read, files: await scene.files() }]);
    for (const file of [proof, await publishedEvidence(scene.tsa)]) {
      const pool = new PooledEvidence(scene.tsa.trust, nodeVerifier, taiNs(scene.tsa.cluster.now));
      pool.add(file);
      t.regex(askPool(pool, scene.read)?.reason.en ?? '', NAMED);
      t.is(askPool(pool, scene.read)?.wrongClockReportedAt, judged.wrongClock?.reported);
    }
  });

test('a yes behind the gate names no wrong clock, because each token was checked', async (t) => {
  const scene = audited(GATE);
  addDoubt(scene, 2);
  t.like(await judgedLater(scene), { answer: 'yes', wrongClock: undefined });
});

test('a yes names neither a withdrawn nor a proposed doubt', async (t) => {
  const scene = audited(NO_GATE).pass(3000);
  scene.tsa.order({ command: 'withdrawDoubt', doubt: addDoubt(scene, 1), reason: 'a mistake' });
  scene
    .pass(4000)
    .at(4010)
    .audit(700n * MS);
  t.is(scene.tsa.cluster.stateMachine.doubts().proposed?.length, 1);
  t.like(await judgedLater(scene), { answer: 'yes', wrongClock: undefined });
});

test('a yes of a pair names the wrong clock of the partner', async (t) => {
  const scene = new RecordingScene();
  const partner = scene.partner();
  scene.tsa.interlock = NO_GATE;
  const id = addDoubt(scene.pass(-90, -30, 30), 2, partner);
  t.like(await judgedLater(scene), { answer: 'yes', wrongClock: { id } });
});
