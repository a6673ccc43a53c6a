/** Tests the answer about a token in edge cases: stops, failed audits and changes of units close to the token's time, groups, and TSAs that leave. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { hexOf } from '#base/bytes.js';
import { taiNs } from '#base/time/types.js';
import { decodeSupplement, trustOfGenesis, verifyGenesis } from '#verifier/index.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { encodeSupplement } from '#evidence/moment/supplement.js';
import { describeMoment } from '#evidence/messages/answers.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { S } from '../../../support/state-machine/cluster.js';
import { made, reportClockFault } from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import {
  Scene,
  sceneOf,
  storiesOfFailedAudits,
  tokenStories,
} from '../../../support/evidence/stories/token-stories.js';
import { askAudits } from '../../../support/evidence/asking.js';

/** The same signatures are verified for many subsets of the evidence. */
const results = new Map<string, boolean>();
const verifier: SignatureVerifier = {
  ...nodeVerifier,
  verify: (algorithm, ...parts) => {
    const key = algorithm + parts.map((part) => hexOf(part)).join();
    const result = results.get(key) ?? nodeVerifier.verify(algorithm, ...parts);
    results.set(key, result);
    return result;
  },
};

const tryJudge = ({ token, tsa }: Scene, files: readonly Uint8Array[]) =>
  askAudits(files, { token }, tsa.trust, verifier);

function judge(scene: Scene, files: readonly Uint8Array[]): JudgedMoment {
  const judged = tryJudge(scene, files);
  if (!judged.ok) throw new Error(judged.message);
  return judged;
}

/** The evidence without each file, receipt and record in turn. */
function* omissions(files: readonly Uint8Array[]): Generator<readonly Uint8Array[]> {
  for (const [i, file] of files.entries()) {
    yield files.toSpliced(i, 1);
    const { excerpt } = openMomentFile(file);
    if (excerpt === null) continue;
    for (const part of ['receipts', 'records'] as const)
      for (const j of excerpt[part].keys())
        yield files.with(i, encodeSupplement({ ...excerpt, [part]: excerpt[part].toSpliced(j, 1) }));
  }
}

const canBeMadeYes = (scene: Scene, files: readonly Uint8Array[]): boolean =>
  [...omissions(files)]
    .map((fewer) => tryJudge(scene, fewer))
    .some((judged) => judged.ok && judged.answer.startsWith('yes'));

for (const [title, [answer, reason]] of Object.entries(tokenStories))
  test(`a token gets ${answer} if ${title}`, async (t) => {
    const scene = sceneOf(title);
    const { files, others } = await scene.fetch();
    const judged = judge(scene, files);
    const { en } = describeMoment(judged).title;
    t.is(judged.answer, answer, en);
    t.regex(en, reason);
    for (const { source } of others)
      t.is(
        describeMoment(judge(scene, (await scene.fetch(source.device)).files)).title.en,
        en,
        'whichever device is named',
      );
    if (!judged.covered) t.false(canBeMadeYes(scene, files), 'leaving something out gives no yes');
  });

for (const title of storiesOfFailedAudits)
  test(`at the newest version, a token is in doubt if ${title}`, async (t) => {
    const scene = sceneOf(title, new AuditedDevice());
    t.is(judge(scene, (await scene.fetch()).files).answer, 'inDoubt');
  });

test('an audit in doubt cannot be skipped by choosing the audits on both sides of it', async (t) => {
  const scene = new Scene().pass(-60, 0, 60);
  reportClockFault(scene.tsa, 'n1');
  const doubt = scene.tsa.cluster.stateMachine.doubts().doubts[0]?.id ?? 0;
  const since = taiNs(made.earliest - S);
  const until = taiNs(made.earliest + S);
  scene.tsa.order({ command: 'correctDoubt', doubt, since, until, reason: 'the receiver’s log' });
  const { files } = await scene.idle(3).fetch();
  t.is(judge(scene, files).answer, 'inDoubt');
  t.false(canBeMadeYes(scene, files));
});

test('a token of a group is provisional until the silent partner has its daily record, and not shown without its files', async (t) => {
  const scene = new Scene();
  scene.at(-400, scene.partner()).audit();
  const { files, bracket } = await scene.pass(-30, 30).fetch();
  t.like(judge(scene, files), { answer: 'provisional' });
  t.like(
    judge(scene, files).group.find(({ state }) => state === 'closed'),
    { missing: ['nextAudit'] },
  );
  t.regex(describeMoment(judge(scene, [bracket])).title.en, /^Not shown: 2 devices share .* is not given/);
});

test('the bracket of a device outside the group changes nothing', async (t) => {
  const scene = new Scene();
  const stranger = new AuditedDevice(SUPPORTED_VERSION, LEASE, scene.tsa.keyed, 'stranger');
  scene.at(-40, stranger).audit();
  const own = await scene.pass(-30, 30).fetch();
  const other = await scene.fetch(stranger.device);
  t.like(tryJudge(scene, [...own.files, ...other.files]), { answer: 'provisional', device: scene.device });
});

test('a TSA that left before version 8 gets a final yes for its last token after the upgrade', async (t) => {
  const scene = new Scene(new AuditedDevice(7)).pass(-60).idle(5);
  t.like(judge(scene, (await scene.fetch()).files), { answer: 'provisional' });
  scene.tsa.raiseVersion(8);
  t.like(judge(scene, (await scene.idle(1).fetch()).files), { answer: 'yes' });
});

test('the golden supplement verifies, and has one encoding', (t) => {
  const golden = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(`formats/${name}.cbor`)));
  const trust = trustOfGenesis(verifyGenesis(golden('supplement-genesis'), nodeVerifier).genesis);
  t.deepEqual(encodeSupplement(decodeSupplement(golden('supplement'))), golden('supplement'));
  t.like(askAudits([golden('supplement')], { at: made }, trust, nodeVerifier), {
    issuing: { permitted: true, settled: true },
  });
});
