/** Tests an option with which a document's holder requires an anchor (an outside time-stamp) to prove that the token was recorded within two days. */

import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { directorySource } from '#operations/auditor/evidence/source.js';
import { logJudge } from '../../../support/evidence/log-judge.js';
import { encodePem } from '#platform/pki/pem.js';
import { answerNamed, unnamed } from '../../../support/verifier/pages/named-taas.js';
import { HOUR, MINUTE, taiNs } from '#base/time/types.js';
import { OutsideDateDemand } from '#evidence/answer/outside-date.js';
import { anchorsInNote, withAnchorLine } from '#evidence/log/anchor-lines.js';
import { decodeTokenListsFile, encodeTokenListsFile } from '#evidence/moment/list-file.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { taactl } from '../../../support/taactl/run.js';
import { onDate, taactlOnFirstDay } from '../../../support/today.js';
import { anchor, first, hourlyFileOf, proofOf, second } from '../../../support/evidence/anchoring.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { outsideDateStories, poolOf } from '../../../support/evidence/stories/one-history-stories.js';
import { recordedInvoice } from '../../../support/evidence/recorded-invoice.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { askPool } from '../../../support/evidence/asking.js';

const demand = { outsideDateRoots: [first.root] };

for (const [title, [answer, reason, tell]] of Object.entries(outsideDateStories))
  test(`the demand for an outside date gives ${answer} with ${title}`, async (t) => {
    const scene = new RecordingScene(11);
    await tell(scene);
    const proof = await proofOf(scene);
    const withoutDemand = poolOf(scene, [proof, ...(await scene.lists())]);
    const savedAgain = encodeProofFile([
      { token: scene.read, files: withoutDemand.answerToken(scene.read, []).parts() },
    ]);
    for (const file of [proof, savedAgain]) {
      const verdict = askPool(poolOf(scene, [file], demand), scene.read);
      t.is(verdict?.answer, answer);
      t.regex(verdict?.reason.en ?? '', reason);
    }
    t.like(askPool(withoutDemand, scene.read), {
      answer: answer === 'notShown' ? 'yes' : answer,
      outsideDate: undefined,
    });
  });

test('an anchor of the true log dates no token that a copy of the cluster records with its clocks set back', async (t) => {
  const scene = new RecordingScene(11);
  const restore = scene.recording().tsa.backup();
  await anchor(scene.unrecorded().tsa, 2n * HOUR);
  const genuine = await hourlyFileOf(scene);
  restore();
  const proof = await proofOf(scene.recorded().idle(21));
  const copied = decodeTokenListsFile(await hourlyFileOf(scene));
  const [stamp] = anchorsInNote(decodeTokenListsFile(genuine).checkpoint);
  const checkpoint = (stamp && withAnchorLine(copied.checkpoint, stamp.token)) ?? copied.checkpoint;
  const judge = (list: Uint8Array) => askPool(poolOf(scene, [proof, list], demand), scene.read);
  t.like(judge(genuine), { answer: 'notShown', outsideDate: undefined });
  t.regex(
    judge(encodeTokenListsFile({ ...copied, checkpoint }))?.reason.en ?? '',
    /its imprint is not that of its checkpoint/,
  );
  t.is(withAnchorLine(copied.checkpoint, new Uint8Array(49_000)), null);
});

test('an hourly file has the first anchor after its hour, also after a change of the members', async (t) => {
  const scene = new RecordingScene(11).recorded();
  const early = await proofOf(scene);
  for (const after of [MINUTE, 2n * HOUR, 2n * HOUR]) await anchor(scene.tsa, after);
  scene.idle(3).tsa.recover(HOUR);
  const files = [await proofOf(scene), await hourlyFileOf(scene)];
  const dateWith = (given: readonly Uint8Array[]) =>
    askPool(poolOf(scene, given, demand), scene.read)?.outsideDate?.time;
  t.is(dateWith([early, ...files.slice(1)]), scene.read.seconds + 90 + 7_200);
  t.is(dateWith(files), scene.read.seconds + 90);
});

test('an hourly file has an anchor from within its hour, if the next anchor is missing or late', async (t) => {
  const scene = new RecordingScene(11).recorded();
  const early = await proofOf(scene);
  for (const after of [MINUTE, 72n * HOUR]) {
    await anchor(scene.tsa, after);
    const files = [early, await hourlyFileOf(scene)];
    t.like(askPool(poolOf(scene, files, demand), scene.read), { outsideDate: { timing: 'inTime' } });
  }
});

test('a check against a log demands the outside date too', async (t) => {
  const scene = new RecordingScene(11).recorded();
  await anchor(scene.tsa, 2n * HOUR);
  const { cluster, device, genesisFile, trust } = scene.idle(3).tsa;
  cluster.propose('n1', { kind: 'doubtRoot' });
  const log = {
    ...scene.tsa.log(),
    stateMachine: cluster.stateMachine,
    published: cluster.leaves.length,
    genesisFile,
  };
  const judgeUnder = (root: Uint8Array) =>
    logJudge(
      { units: [], devicesOf: () => [{ device, identity: device }] },
      (found) => directorySource(log, found),
      trust,
      new OutsideDateDemand([root], taiNs(cluster.now)),
    )(scene.read, scene.token);
  t.like(await judgeUnder(first.root), { answer: 'yes', outsideDate: { timing: 'inTime' } });
  t.like(await judgeUnder(second.root), { answer: 'notShown' });
});

test('a proof from before the anchor asks for the hourly file', async (t) => {
  const scene = new RecordingScene(11).recorded();
  const files = [await proofOf(scene), await publishedEvidence(scene.tsa)];
  t.like(askPool(poolOf(scene, files, demand), scene.read), {
    answer: 'notShown',
    missingLists: [`${scene.device}.2026-12-23T00.tokens`],
  });
});

test("check --tsa-roots with the roots of the documents' own TSA says which roots it needs", async (t) => {
  for (const isAnchored of [true, false]) {
    const { scene, genuine, genesis, evidence, root } = await recordedInvoice(
      directoryFor(t),
      undefined,
      11,
      isAnchored,
    );
    const roots = join(dirname(genesis), 'tsa-roots.crt');
    const check = (given: Uint8Array, ...more: string[]) => {
      writeFileSync(roots, encodePem('CERTIFICATE', given));
      const flags = ['--genesis', genesis, '--evidence', evidence, '--tsa-roots', roots, ...more];
      return onDate(scene.tsa.cluster.now, () => taactl(['check', genuine, ...flags]));
    };
    const { out } = await check(root);
    t.regex(out, /roots of the TAA's outside time-stamping services, not those of the TSA that stamped/);
    t.regex((await check(root, '--language', 'ja')).out, /付与した TSA のものではなく/);
    if (!isAnchored) continue;
    t.regex(out, /its signer "First" is not certified by any of the given roots/);
    t.notRegex((await check(first.root)).out, /No stamp has an outside date/);
  }
});

test('check --tsa-roots and the page name the outside date, from public files and from a saved proof', async (t) => {
  const { scene, genuine, genesis, evidence } = await recordedInvoice(directoryFor(t), undefined, 11, true);
  const roots = join(dirname(genuine), 'roots.pem');
  const pem = [second, first].map(({ root }) => encodePem('CERTIFICATE', root)).join('');
  const check = (...more: string[]) =>
    taactlOnFirstDay(['check', dirname(genuine), '--genesis', genesis, ...more]);
  t.notRegex((await check('--evidence', evidence, '--save-proof')).out, /outside|on record by/);
  writeFileSync(roots, `\ufeff${pem.replaceAll('\n', '\r\n')}`);
  const { code, out } = await check('--tsa-roots', roots);
  t.regex(out, /on record by 2026-12-23 02:06:\d\d UTC, says "First"[^]*An outside date was demanded/);
  t.is(code, 0);
  t.like((await check('--tsa-roots', roots, '-o', 'json')).json(), {
    rows: [{ outsideDate: { signer: 'First', timing: 'inTime' } }],
  });
  t.is((await check('--tsa-roots', genesis)).code, 2);

  const page = (kept: Uint8Array, outsideDateRoots: readonly Uint8Array[]) =>
    answerNamed(
      {
        files: [scene.tsa.genesisFile, scene.token, kept].map(unnamed),
        at: '',
        outsideDateRoots,
      },
      taiNs(scene.tsa.cluster.now),
    );
  const proof = await proofOf(scene);
  for (const kept of [proof, new Uint8Array(readFileSync(`${genuine}.proof`))]) {
    t.like(page(kept, [first.root]), { verdict: { answer: 'yes' } });
    t.like(page(kept, [second.root]), { verdict: { answer: 'notShown' } });
  }
  t.like(page((await scene.fetch()).bracket, [first.root]), { verdict: { answer: 'notShown' } });
});
