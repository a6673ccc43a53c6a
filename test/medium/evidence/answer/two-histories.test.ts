/** Tests the answers when a copied cluster has forked the log, and the verifier is given files from both forks. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { contradictionReasons } from '#evidence/answer/doubt-reasons.js';
import { bareOutcome } from '#evidence/answer/outcome.js';
import { asClauses } from '#evidence/messages/render.js';
import { readSavedCheckpoints } from '#operations/auditor/saved-checkpoints.js';
import { answerToken } from '#evidence/answer/explain-token.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';
import { proofOf } from '../../../support/evidence/anchoring.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { doubt, forked, forkStories, poolOf } from '../../../support/evidence/stories/one-history-stories.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { askPool } from '../../../support/evidence/asking.js';

const NAMED = /contradict each other about doubt \d+/;

for (const [title, [answer, isContradiction, fork]] of Object.entries(forkStories))
  test(`a later doubts file that ${title} gives ${answer}, ${isContradiction ? 'and the contradiction is named' : 'and is no contradiction'}`, async (t) => {
    const { scene, proof, later } = await forked(fork);
    const saved = encodeProofFile([
      { token: scene.read, files: poolOf(scene, [proof, later]).answerToken(scene.read, []).parts() },
    ]);
    for (const files of [[proof, later], [later, proof], [saved]]) {
      const verdict = askPool(poolOf(scene, files), scene.read);
      t.is(verdict?.answer, answer);
      t.is(NAMED.test(verdict?.reason.en ?? ''), isContradiction);
    }
  });

test('a contradiction is named in an answer from public evidence, and in the answer of another TAA', async (t) => {
  const { scene, proof } = await forked({ original: [doubt] });
  const pool = poolOf(scene, [await publishedEvidence(scene.tsa), ...(await scene.lists())]);
  const sound = askPool(pool, scene.read);
  pool.openProof(proof);
  const verdict = askPool(pool, scene.read);
  t.deepEqual([sound?.answer, verdict?.answer], ['yes', 'inDoubt']);
  t.regex(verdict?.reason.en ?? '', NAMED);
  const answers = [[], contradictionReasons(verdict?.contradiction)].map((reasons, i) => ({
    taa: { name: `taa${i}`, hash: '' },
    files: { outcomes: [bareOutcome('yes', reasons)] },
  }));
  t.regex(asClauses(answerToken(answers)?.reasons ?? [], 'holder').en, /taa1, two lists of doubts/);
});

test('every output of check and cert verify names a contradiction, and a proof that is saved again keeps the doubt', async (t) => {
  const directory = directoryFor(t);
  const path = (name: string): string => join(directory, name);
  const { scene, genuine, genesis } = await recordedInvoice(directory, undefined, 11);
  writeFileSync(`${genuine}.proof`, (await forked({ original: [doubt] }, scene)).proof);
  writeFileSync(path('clean.proof'), await proofOf(scene));
  writeFileSync(path('token.tsr'), scene.token);
  const check = (...more: string[]) => taactl(['check', genuine, '--genesis', genesis, ...more]);
  t.notRegex((await check()).out, NAMED);
  t.regex((await check('--evidence', path('clean.proof'), '--save-proof')).out, /^Saved /m);
  const { code, out } = await check('--report', path('report.html'), '--csv-file', path('rows.csv'));
  t.is(code, 6);
  t.regex(out, /In doubt[^]*^Warning: The TAA has signed lists of doubts that contradict/m);
  const verify = ['cert', 'verify', `${genuine}.proof`, '--token', path('token.tsr'), '--genesis', genesis];
  const written = ['report.html', 'rows.csv'].map((name) => readFileSync(path(name), 'utf8'));
  for (const text of [out, (await taactl(verify)).out, ...written]) t.regex(text, NAMED);
  const contradiction = { device: scene.device };
  t.like((await check('-o', 'json')).json(), { rows: [{ answer: 'inDoubt', contradiction }] });
  t.like((await taactl([...verify, '-o', 'json'])).json(), { findings: { contradiction } });
});

test('--checkpoint takes every checkpoint of a file of evidence, refuses foreign files, and overwrites no evidence', async (t) => {
  const scene = new RecordingScene(11).recorded();
  const file = join(directoryFor(t), 'kept');
  const { tsa } = scene;
  const sizesIn = (bytes: Uint8Array | undefined, saveCheckpoint?: string) => {
    writeFileSync(file, bytes ?? '');
    const kept = readSavedCheckpoints({ checkpoint: [file], saveCheckpoint }, tsa.genesis);
    return [...new Set(kept.map(({ note }) => readCheckpoint(note)?.checkpoint.size))];
  };
  const { bracket } = await scene.fetch();
  const early = tsa.cluster.leaves.length;
  const evidence = await publishedEvidence(tsa);
  const late = tsa.cluster.leaves.length;
  const doubts = await scene.idle(1).tsa.doubtsFile();
  const last = tsa.cluster.leaves.length;
  const foreign = await new RecordingScene(11).tsa.doubtsFile();
  const proof = encodeProofFile([{ token: scene.read, files: [bracket, foreign, doubts] }]);
  t.deepEqual(sizesIn(decodeBracket(bracket).receipts[0]), [early]);
  t.deepEqual(sizesIn(doubts), [last]);
  t.is(sizesIn(evidence).at(-1), late);
  t.deepEqual(sizesIn(proof), [early, last]);
  t.throws(() => sizesIn(foreign), { message: /altered, or is of another TAA/ });
  t.throws(() => sizesIn(proof.subarray(0, -9)), { message: /is not a checkpoint/ });
  t.throws(() => sizesIn(doubts, file), { message: /is not overwritten/ });
});
