/** Tests the gap proofs that a closed TAA issues for tokens which its public evidence does not cover, and the answers that the tokens' holders get. */

import { writeFileSync } from 'node:fs';
import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { sha256 } from '#base/crypto.js';
import { finalDoubtWarnings } from '#operations/operator/orders/final-doubts.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { HOUR, taiNs } from '#base/time/types.js';
import { decodeProofFile, encodeProofFile } from '#evidence/proof/file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';
import { anchor, first } from '../../../support/evidence/anchoring.js';
import { made } from '../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { close } from '../../../support/evidence/closing.js';
import { evidenceFileOf, gapProofsOf, publishedEvidence } from '../../../support/evidence/coverage.js';
import { poolOf } from '../../../support/evidence/stories/one-history-stories.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import { GATE, RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { unitCertificate } from '../../../support/evidence/token-maker.js';
import { stop, UNIT } from '../../../support/evidence/stories/token-stories.js';
import { askPool } from '../../../support/evidence/asking.js';

const doubtAbout = (node: string) => (scene: RecordingScene) =>
  scene.recorded().tsa.order({ command: 'addDoubt', node, since: null, until: made.latest, reason: 'found' });

const stories: Readonly<
  Record<string, readonly [ofPublic: string, ofCluster: string, (scene: RecordingScene) => void]>
> = {
  'a node that did not audit is in doubt': ['inDoubt', 'yes', doubtAbout('n2')],
  'the node that audited is in doubt': ['inDoubt', 'inDoubt', doubtAbout('n1')],
  'the audit after a confirmed token fails': [
    'notShown',
    'yes',
    (scene) => {
      scene.recording().pass(-30).at(10).recordTokens([scene.token], 'confirmed');
      scene.at(30).audit(HOUR);
    },
  ],
  'the TSA was stopped': [
    'notShown',
    'no',
    (scene) => {
      stop(scene.recording().pass(-30).at(-20));
      scene.at(10).recordTokens([scene.token], 'confirmed');
    },
  ],
};

for (const [title, [ofPublic, ofCluster, tell]] of Object.entries(stories))
  test(`a gap proof gives the cluster's answer and the outside date if ${title}`, async (t) => {
    const scene = new RecordingScene(11);
    tell(scene);
    await anchor(scene.tsa, HOUR);
    for (const { id } of scene.tsa.cluster.stateMachine.doubts().proposed ?? [])
      scene.tsa.order({ command: 'withdrawDoubt', doubt: id, reason: 'decided' });
    await close(scene.tsa);
    const evidence = await evidenceFileOf(scene.tsa);
    const published = [evidence, ...(await scene.lists())];
    const { proofs } = await gapProofsOf(scene.tsa, evidence);
    const judge = (files: readonly Uint8Array[]) =>
      askPool(poolOf(scene, files, { outsideDateRoots: [first.root] }), scene.read);
    t.like((await scene.fetch()).joint, { answer: ofCluster });
    t.like(judge(published), { answer: ofPublic });
    t.regex(judge(published)?.reason.en ?? '', /NAME\.gaps\.proof.* archive, because the TAA has closed/);
    for (const files of [proofs, [...published, ...proofs]])
      t.like(judge(files), {
        answer: ofCluster,
        needsFinalEvidence: undefined,
        outsideDate: { timing: 'inTime' },
      });
  });

test('tokens that the public evidence covers get no gap proof, and without public evidence all get one', async (t) => {
  const { tsa } = new RecordingScene(11).recorded();
  t.like(await gapProofsOf(tsa, await publishedEvidence(tsa)), { tokens: 0, missingUntil: null });
  t.like(await gapProofsOf(tsa, null), { tokens: 2, missingUntil: null });
});

test('gap proofs are split at 4,096 tokens, and at their limit say until when they are missing', async (t) => {
  const scene = new RecordingScene(11).recording().pass(-30);
  const { cluster } = scene.tsa;
  const times = Array.from({ length: 17 }, (_, i) => {
    const hashes = cluster.random.bytes(256 * 32);
    scene.at(5 * i).sendReport({
      report: 'tokenList',
      at: cluster.now,
      earliest: cluster.now,
      latest: cluster.now,
      hashes,
    });
    return cluster.now;
  });
  const { proofs } = await gapProofsOf(scene.tsa, null);
  t.deepEqual(
    proofs.map((proof) => decodeProofFile(proof).stamps.size),
    [4_096, 256],
  );
  t.like(await gapProofsOf(scene.tsa, null, 1), { tokens: 256, missingUntil: times.at(-2) });
});

test('after the closing, a proof from before the settlement names the final evidence, which makes it a Yes', async (t) => {
  const directory = directoryFor(t);
  const { scene, genuine, genesis, earlyProof } = await recordedInvoice(directory, undefined, 11);
  await close(scene.tsa);
  writeFileSync(`${genuine}.proof`, earlyProof);
  const checkWith = async (final: Uint8Array): Promise<string> => {
    writeFileSync(`${directory}/final`, final);
    return (
      await taactl([
        'check',
        genuine,
        '--genesis',
        genesis,
        '--evidence',
        `${directory}/final`,
        '--save-proof',
      ])
    ).out;
  };
  const early = await checkWith(await scene.tsa.doubtsFile());
  t.regex(
    early,
    /Provisional .*Add the TSA's final evidence file[^]*not final yet; save it again with the TSA's final files/,
  );
  t.notRegex(early, /newer evidence/);
  const final = await checkWith(await evidenceFileOf(scene.tsa));
  t.regex(final, /1 Yes[^]*^Saved /m);
  t.notRegex(final, /not final yet/);
});

test('the report of an issuing key to a closed cluster is called irreversible, and says what --since would save', (t) => {
  const endedAt = made.latest;
  const warning = (node: string | null, since: bigint | null): string => {
    const report = { spki: new Uint8Array(0), uses: { node, units: [], retired: null }, reason: '' };
    return finalDoubtWarnings(
      [{ command: 'compromiseKey', since: since === null ? null : taiNs(since), ...report }],
      endedAt,
    ).join(' ');
  };
  t.regex(warning('n1', null), /irreversible.* from the first day on.* no Yes .*--since/);
  t.regex(warning('n1', endedAt - HOUR), /from 2026-12-22T23.* no Yes/);
  t.notRegex(warning('n1', endedAt + HOUR), /no Yes/);
  t.is(warning(null, null), '');
});

test("the list of a device that joins the group only later puts no token of the group's unit on record", async (t) => {
  const scene = new RecordingScene(11).recording();
  const other = new AuditedDevice(SUPPORTED_VERSION, LEASE, scene.tsa.keyed, 'other');
  other.interlock = GATE;
  const key = generateKey('ecdsa-p256');
  other.units([unitCertificate(key)], [sha256(spkiOf(key))]);
  scene.pass(-30).at(-20, other).audit();
  scene.at(10, other).recordTokens([scene.token]);
  scene.pass(30).at(40, other).audit();
  scene.at(600, other).units([UNIT]);
  scene.idle(3);
  const files = [
    ...(await scene.fetch()).files,
    ...(await scene.fetch(other.device)).files,
    ...(await scene.lists([other])),
  ];
  const verdict = askPool(poolOf(scene, [encodeProofFile([{ token: scene.read, files }])]), scene.read);
  t.regex(verdict?.reason.en ?? '', /the token is not on record/);
});
