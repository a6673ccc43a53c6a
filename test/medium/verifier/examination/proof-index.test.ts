/** Tests that a check opens each proof file once and judges each token once, however many documents share the file or the token. */

import { mock } from 'node:test';
import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { decodeTokenListsFile, encodeTokenListsFile } from '#evidence/moment/list-file.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { TaaPools } from '#evidence/proof/taa-pools.js';
import { combineTaas } from '#verifier/documents/combine-taas.js';
import { FileEvidence } from '#verifier/examination/file-evidence.js';
import { ProofIndex } from '#verifier/examination/proof-index.js';
import { bytesSource } from '#verifier/documents/source.js';
import { manyRecordedTokens } from '../../../support/evidence/stories/many-tokens.js';

const TOKENS = 40;

async function setUp() {
  const { scene, stamps, files } = await manyRecordedTokens(TOKENS);
  const genesis = verifyGenesis(scene.tsa.genesisFile, nodeVerifier);
  const pools = new TaaPools([genesis], nodeVerifier, taiNs(scene.tsa.cluster.now));
  const [taa] = pools.all;
  const [first] = stamps;
  if (taa === undefined || first === undefined) throw new Error('the scene has no pool or no stamp');
  const openings = mock.method(taa.pool, 'openProof').mock;
  const answers = mock.method(taa.pool, 'answerToken').mock;
  const evidence = new FileEvidence(pools);
  const { askTaas, partsFor } = combineTaas([evidence.of(taa)]);
  return {
    scene,
    stamps,
    first,
    taa,
    evidence,
    askTaas,
    partsFor,
    openings,
    proofsJudged: () => answers.calls.reduce((sum, call) => sum + call.arguments[1].length, 0),
    proofOf: (own: typeof stamps) => encodeProofFile(own.map(({ token }) => ({ token, files }))),
    add: (name: string, bytes: Uint8Array) => evidence.add(fileOf(name, bytes)),
  };
}

const fileOf = (name: string, bytes: Uint8Array) => ({
  name,
  open: () => Promise.resolve(bytesSource(bytes)),
});

test('the proofs of a ZIP file are opened once for all its tokens', async (t) => {
  const { stamps, askTaas, openings, proofOf, add } = await setUp();
  await add('march.zip.proof', proofOf(stamps));
  await add('march.zip.2026-12-23.proof', proofOf(stamps.toReversed()));
  for (const { token, bytes } of stamps) t.like(await askTaas(token, bytes), { answer: 'yes' });
  t.is(openings.callCount(), 2);
});

test('copies of one proof count as one proof, and none of them as a stray', async (t) => {
  const { stamps, first, evidence, askTaas, proofsJudged, proofOf, add } = await setUp();
  for (const i of stamps.keys()) await add(`customer-${i}/terms.pdf.proof`, proofOf([first]));
  t.like(await askTaas(first.token, first.bytes), { answer: 'yes' });
  t.is(proofsJudged(), 1);
  t.deepEqual(evidence.proofsForNoneOf(new Set([first.hash])), []);
  t.is(evidence.proofsForNoneOf(new Set()).length, TOKENS);
});

test('a token whose copies have different proofs is judged once, also with many documents between the copies', async (t) => {
  const { stamps, askTaas, partsFor, proofsJudged, proofOf, add } = await setUp();
  const customers = [1, 2, 3, 4, 5];
  // The order of the stamps makes each customer's proof another file.
  for (const i of customers)
    await add(`${i}.zip.proof`, proofOf([...stamps.slice(i), ...stamps.slice(0, i)]));
  for (const { token, bytes } of customers.flatMap(() => stamps)) {
    t.like(await askTaas(token, bytes), { answer: 'yes' });
    t.not((await partsFor(token, bytes)).length, 0);
  }
  t.is(proofsJudged(), TOKENS * customers.length);
});

test('a remembered answer ends when a doubt is added', async (t) => {
  const { scene, first, taa, askTaas, proofOf, add } = await setUp();
  await add('a.proof', proofOf([first]));
  t.is((await askTaas(first.token, first.bytes))?.theftReportedAt, undefined);
  scene.reportStolenUnit().idle(1);
  await askTaas(first.token, first.bytes);
  taa.pool.openProof(encodeProofFile([{ token: first.token, files: await scene.withoutLists() }]));
  t.not((await askTaas(first.token, first.bytes))?.theftReportedAt, undefined);
});

test('a remembered answer ends with a list of its own hour, and outlasts a list of another hour', async (t) => {
  const { scene, first, taa, askTaas, proofsJudged, proofOf, add } = await setUp();
  const [list = new Uint8Array()] = await scene.lists();
  const { hour = 0, ...file } = decodeTokenListsFile(list);
  await add('a.proof', proofOf([first]));
  const judgedAfter = async (listOfHour: number) => {
    t.true(taa.pool.add(encodeTokenListsFile({ ...file, hour: listOfHour })).ok);
    await askTaas(first.token, first.bytes);
    return proofsJudged();
  };
  t.deepEqual([await judgedAfter(hour + 1), await judgedAfter(hour + 2), await judgedAfter(hour)], [1, 1, 2]);
});

test('an altered signature does not get the answer that is remembered for the genuine token', async (t) => {
  const { first, askTaas, proofOf, add } = await setUp();
  await add('a.proof', proofOf([first]));
  t.like(await askTaas(first.token, first.bytes), { answer: 'yes' });
  const { token, bytes } = first.withWrongSignature();
  t.like(await askTaas(token, bytes), { answer: 'altered' });
});

test('beyond its room, the index reads a proof again, and makes room for proofs that are needed in turns', async (t) => {
  const { stamps, taa, proofOf } = await setUp();
  const halves = [stamps.slice(0, TOKENS / 2), stamps.slice(TOKENS / 2)];
  const contents = new Map(halves.map((half, i) => [`${i}.zip.proof`, proofOf(half)]));
  const reads: string[] = [];
  const read = ({ name }: { readonly name: string }) => {
    reads.push(name);
    return Promise.resolve(contents.get(name) ?? null);
  };
  const index = new ProofIndex(read, 1);
  for (const [name, share] of contents) {
    const opened = taa.pool.openProof(share);
    if (opened.ok) index.put({ file: fileOf(name, share), by: taa, share, isWhole: true }, opened);
  }
  const answersOf = async (own: typeof stamps) => {
    const answers = new Set();
    for (const { token } of own)
      answers.add(taa.pool.answerToken(token, await index.openFor(token, taa)).verdict?.answer);
    return [...answers];
  };
  t.deepEqual(await answersOf(stamps), ['yes']);
  t.deepEqual(reads, ['0.zip.proof', '1.zip.proof']);
  const whole = contents.get('0.zip.proof') ?? new Uint8Array();
  contents.set('0.zip.proof', whole.subarray(0, 2_000));
  t.deepEqual(await answersOf(stamps.slice(0, 1)), ['notShown']);
  contents.set('0.zip.proof', whole);
  const inTurns = stamps
    .slice(0, TOKENS / 2)
    .flatMap((stamp, i) => [stamp, ...stamps.slice(-1 - i).slice(0, 1)]);
  reads.length = 0;
  t.deepEqual(await answersOf(inTurns), ['yes']);
  t.true(reads.length <= 2, reads.join());
});
