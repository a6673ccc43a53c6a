/** Tests the answers about tokens after their TAA has closed, from a proof file, an evidence file and the log. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { taiNs } from '#base/time/types.js';
import { encodeProofFile, nodeVerifier } from '#verifier/index.js';
import { describeMoment } from '#evidence/messages/answers.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { made } from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, DAY, LEASE } from '../../../support/evidence/audited-device.js';
import { CLOSE, close, pass, prepareClosing } from '../../../support/evidence/closing.js';
import { evidenceFileOf } from '../../../support/evidence/coverage.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { stop } from '../../../support/evidence/stories/token-stories.js';
import { askAudits, summaryOf, askPool, type Worded } from '../../../support/evidence/asking.js';

const TEN_YEARS = 3_653n * DAY;

const proofOf = async (scene: RecordingScene): Promise<Uint8Array> =>
  encodeProofFile([{ token: scene.read, files: (await scene.fetch()).files }]);

function verdictAfter(time: bigint, scene: RecordingScene, files: readonly Uint8Array[]): Worded | null {
  const pool = new PooledEvidence(scene.tsa.trust, nodeVerifier, taiNs(scene.tsa.cluster.now + time));
  for (const file of files) if (!pool.add(file).ok) throw new Error('a file does not verify');
  return askPool(pool, scene.read);
}

async function fromLog(scene: RecordingScene): Promise<JudgedMoment> {
  const { joint } = await scene.fetch();
  if (joint === null) throw new Error('the evidence does not verify');
  return joint;
}

/** By a proof file, an evidence file and the log. */
const verdictsOf = async (scene: RecordingScene): Promise<readonly (Worded | null)[]> => [
  verdictAfter(TEN_YEARS, scene, [await proofOf(scene)]),
  verdictAfter(TEN_YEARS, scene, [await evidenceFileOf(scene.tsa), ...(await scene.lists())]),
  summaryOf(await fromLog(scene)),
];

test('ten years after the closing, a recorded token gets a Yes from every source', async (t) => {
  const scene = new RecordingScene(11).recorded().idle(3);
  const earlierProof = await proofOf(scene);
  await close(scene.tsa);
  const final = await scene.tsa.doubtsFile();
  t.like(verdictAfter(TEN_YEARS, scene, [earlierProof]), { answer: 'provisional' });
  for (const verdict of [
    ...(await verdictsOf(scene)),
    verdictAfter(TEN_YEARS, scene, [earlierProof, final]),
  ]) {
    t.like(verdict, { answer: 'yes', closed: { at: scene.tsa.cluster.now } });
    t.regex(verdict?.reason.en ?? '', /^as known when the TAA closed on 2027-01-30/);
  }
  const { title, lines } = describeMoment(await fromLog(scene));
  t.regex(title.en, /^Yes, by audits, as known when the TAA closed on 2027-01-30/);
  t.regex(
    lines.find(({ field }) => field === 'closed')?.text.en ?? '',
    /fingerprint (ab){32} as its successor/,
  );
});

test('once the evidence shows the closing, a token of a key that does not record is Provisional', async (t) => {
  const scene = new RecordingScene(11).pass(-30, 30);
  const other = new AuditedDevice(SUPPORTED_VERSION, LEASE, scene.tsa.keyed, 'other');
  await prepareClosing(scene.tsa);
  const earlier = [[await proofOf(scene)], [await evidenceFileOf(scene.tsa)]];
  for (const files of earlier) t.like(verdictAfter(0n, scene, files), { answer: 'yes', closed: undefined });
  scene.tsa.order(CLOSE);
  const finals = [await scene.tsa.doubtsFile(), await other.doubtsFile()];
  const mixed = earlier.flatMap((files) => finals.map((final) => verdictAfter(0n, scene, [...files, final])));
  for (const verdict of [...(await verdictsOf(scene)), ...mixed]) {
    t.like(verdict, { answer: 'provisional', askAgainAt: undefined });
    t.regex(verdict?.reason.en ?? '', /nobody can report a stolen key any more/);
  }
  t.regex(describeMoment(await fromLog(scene)).title.en, /^Provisional: .*, but the TAA closed on/);
});

test('the closing changes neither a No nor the answer about a time', async (t) => {
  const stopped = new RecordingScene(11);
  const sound = new RecordingScene(11).pass(-30, 30);
  stop(stopped.pass(-30).at(-20));
  for (const { tsa } of [stopped, sound]) await close(tsa);
  t.like(await fromLog(stopped), { answer: 'no' });
  t.like(askAudits((await sound.fetch()).files, { at: made }, sound.tsa.trust, nodeVerifier), {
    answer: 'yes',
  });
});

test('a token that a thief backdates with a recording key gets no Yes from final evidence', async (t) => {
  const scene = new RecordingScene(11).unrecorded();
  await close(scene.tsa);
  for (const verdict of await verdictsOf(scene)) t.like(verdict, { answer: 'notShown' });
});

test('a doubt that is added after the closing takes the Yes, also beside the earlier final file', async (t) => {
  const scene = new RecordingScene(11).recorded();
  const { tsa, device } = scene;
  await close(tsa);
  const proof = await proofOf(scene);
  pass(tsa, DAY);
  tsa.order({ command: 'addDoubt', device, since: null, until: taiNs(made.latest + DAY), reason: 'found' });
  t.like(verdictAfter(TEN_YEARS, scene, [await tsa.doubtsFile(), proof]), { answer: 'inDoubt' });
});

test('a final file gives no lasting Yes beside a file of the log that a restored backup has reopened', async (t) => {
  const scene = new RecordingScene(11).recorded();
  const { tsa } = scene;
  const other = new AuditedDevice(SUPPORTED_VERSION, LEASE, tsa.keyed, 'other');
  await prepareClosing(tsa);
  const restore = tsa.backup();
  const backedUpAt = tsa.cluster.now;
  pass(tsa, 20n * DAY);
  tsa.order(CLOSE);
  const proof = await proofOf(scene);
  restore();
  // The other history is dated before the final file, so only its recovery shows that it is the later one.
  tsa.cluster.now = backedUpAt;
  tsa.recover(DAY);
  t.like(verdictAfter(TEN_YEARS, scene, [proof]), { answer: 'yes' });
  for (const reopened of [await tsa.doubtsFile(), await other.doubtsFile()])
    for (const files of [
      [proof, reopened],
      [reopened, proof],
    ])
      t.like(verdictAfter(TEN_YEARS, scene, files), { answer: 'provisional', closed: undefined });
});
