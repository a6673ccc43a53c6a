/** Tests the codes by which `taa/verify` tells programs why evidence about a moment is refused, or why a part of the answer is not shown. */

import test from 'ava';
import { encode } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { encodeDoubtsFile } from '#evidence/doubts/file.js';
import { leafHash, nodeHash, verifyDoubts } from '#verifier/index.js';
import { AuditedDevice, instant } from '../../../support/evidence/audited-device.js';
import { note, trust } from '../../../support/evidence/stories/certificate-stories.js';
import { text } from '../../../support/evidence/random.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { statement } from '../../../support/evidence/statement-fixture.js';
import { sceneOf, type Scene } from '../../../support/evidence/stories/token-stories.js';
import { S } from '../../../support/state-machine/cluster.js';
import { askAudits } from '../../../support/evidence/asking.js';
import { bracketFromLog } from '../../../support/operations/auditor/bracket-from-log.js';

const judgeToken = (scene: Scene, files: readonly Uint8Array[]): ReturnType<typeof askAudits> =>
  askAudits(files, { token: scene.token }, scene.tsa.trust, nodeVerifier);

const signerGaps = [
  ['the unit was added within the accuracy', 'REGISTRATION_UNCLEAR'],
  ['only the expired certificate of a renewed key is registered', 'VALIDITY_UNCLEAR'],
  ['the certificate expired within the accuracy', 'VALIDITY_UNCLEAR'],
] as const;

for (const [story, because] of signerGaps)
  test(`the signer of a token has ${because} if ${story}`, async (t) => {
    const scene = sceneOf(story);
    const { files } = await scene.fetch();
    t.like(judgeToken(scene, files), { answer: 'notShown', signer: { registered: false, because } });
  });

const notRecorded = (because: string) => ({ answer: 'notShown', record: { recorded: false, because } });

test('a token that no list holds is NOT_ON_RECORD only if the lists of its time are given', async (t) => {
  const scene = new RecordingScene().unrecorded();
  t.like(judgeToken(scene, await scene.files()), notRecorded('NOT_ON_RECORD'));
  t.like(judgeToken(scene, await scene.withoutLists()), notRecorded('LIST_NOT_GIVEN'));
});

test('a token whose list was recorded more than a minute before its time is OUTSIDE_WINDOW', async (t) => {
  const scene = new RecordingScene();
  scene.recording().pass(-90).at(-61).recordTokens([scene.token]);
  scene.pass(-30, 30);
  t.like(judgeToken(scene, await scene.files()), notRecorded('OUTSIDE_WINDOW'));
});

test('two audits are refused if their numbers lie further apart than their records, without a recovery', async (t) => {
  const judgeWithSkipped = async (numbers: number): Promise<unknown> => {
    const tsa = new AuditedDevice();
    const first = tsa.audit();
    tsa.wait(60n * S);
    // No command skips numbers, so the test changes the state itself, as a faulty cluster would.
    Object.assign(tsa.cluster.stateMachine.device(tsa.device) ?? {}, { lastSequence: 1 + numbers });
    tsa.audit();
    const between = instant(first + 30n * S);
    const bracket = await bracketFromLog(tsa.log(), tsa.device, between.at);
    return askAudits([bracket], between, tsa.trust, nodeVerifier);
  };
  t.like(await judgeWithSkipped(0), { ok: true });
  t.like(await judgeWithSkipped(1_000), { ok: false, codes: ['SEQUENCE_GAP'] });
});

/** A doubts file whose lists the cluster has recorded, whatever they hold. */
function recordedDoubtsFile(common: Uint8Array, own: Uint8Array): Uint8Array {
  const root = nodeHash(leafHash(common), leafHash(own));
  const time = taiNs(statement.measuredAt.latest);
  const leaf = encode({ v: 1, type: 'doubtRoot', time, root, size: 2, complete: true, lists: root });
  const { policy } = trust;
  return encodeDoubtsFile({
    checkpoint: note({}, policy, { origin: policy.origin, size: 1, root: leafHash(leaf) }),
    members: undefined,
    record: { leaf, index: 0, path: [] },
    common: { leaf: common, index: 0, path: [leafHash(own)] },
    own: { leaf: own, index: 1, path: [leafHash(common)] },
  });
}

test('a doubts file is refused if the file itself, or either of its lists, cannot be read', (t) => {
  const codesOf = (file: Uint8Array): readonly string[] => {
    const verdict = verifyDoubts(file, trust, nodeVerifier);
    return verdict.ok ? [] : verdict.codes;
  };
  const salt = new Uint8Array(16);
  const common = encode({ salt, doubts: [] });
  const own = encode({ salt, device: 'd-1', doubts: [] });
  const newer = encode({ salt, doubts: [{ cause: 'of a later release' }] });
  t.deepEqual(codesOf(recordedDoubtsFile(common, own)), []);
  t.deepEqual(codesOf(text('no doubts file')), ['DOUBTS_UNREADABLE']);
  t.deepEqual(codesOf(recordedDoubtsFile(newer, own)), ['DOUBTS_UNREADABLE']);
  t.deepEqual(codesOf(recordedDoubtsFile(common, newer)), ['DOUBTS_UNREADABLE']);
});
