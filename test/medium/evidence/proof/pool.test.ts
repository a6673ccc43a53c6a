/** Tests that a long-lived pool of evidence files neither grows nor slows down when the same files are added again. */

import test from 'ava';
import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { kindOfEvidence } from '#evidence/file-kinds.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { publishedEvidence } from '../../../support/evidence/coverage.js';
import { manyRecordedTokens } from '../../../support/evidence/stories/many-tokens.js';
import { askPool } from '../../../support/evidence/asking.js';

async function setUp(verifier: SignatureVerifier = nodeVerifier) {
  const { scene, stamps, files } = await manyRecordedTokens(2);
  const [first, second] = stamps.map(({ token }) => token) as [TimeStampToken, TimeStampToken];
  const now = taiNs(scene.tsa.cluster.now);
  const pool = new PooledEvidence(scene.tsa.trust, verifier, now);
  const proofOf = (token: TimeStampToken) => encodeProofFile([{ token, files }]);
  return { scene, files, first, second, now, pool, proofOf };
}

/** Each source that the pool judges the token by has to look at its signer. */
function looksAtSigner(pool: PooledEvidence, token: TimeStampToken): number {
  let looks = 0;
  const watched = {
    ...token,
    get signer() {
      looks += 1;
      return token.signer;
    },
  };
  if (askPool(pool, watched)?.answer !== 'yes') throw new Error('the token gets no Yes');
  return looks;
}

test('a file that is added again makes no later answer dearer', async (t) => {
  const { scene, files, first, pool, proofOf } = await setUp();
  const all = [proofOf(first), await publishedEvidence(scene.tsa), ...files.filter(kindOfEvidence)];
  const addAll = () => all.map((file) => pool.add(new Uint8Array(file)));
  const added = addAll();
  const looks = looksAtSigner(pool, first);
  for (let i = 0; i < 20; i++) t.deepEqual(addAll(), added);
  t.is(looksAtSigner(pool, first), looks);
});

test('of many proofs that say the same about a token, only one is judged alone', async (t) => {
  const { files, first, second, pool } = await setUp();
  const looksWith = (count: number) => {
    for (let i = 0; i < count; i++) {
      const other = { ...second, info: Uint8Array.of(i) };
      pool.add(encodeProofFile([first, other].map((token) => ({ token, files }))));
    }
    return looksAtSigner(pool, first);
  };
  t.is(looksWith(2), looksWith(20));
});

test('a proof that is added to a pool or to its fork stays out of the other', async (t) => {
  const { first, second, now, pool, proofOf } = await setUp();
  pool.add(proofOf(first));
  const earlier = pool.forkAt(now);
  const other = pool.forkAt(now);
  other.add(proofOf(second));
  t.is(askPool(pool, second), null);
  pool.add(proofOf(second));
  t.is(askPool(earlier, second), null);
  t.is(askPool(earlier.forkAt(now), first)?.answer, 'yes');
  t.is(askPool(other.forkAt(now), second)?.answer, 'yes');
});

test('a pool without the evidence of another knows none of its files, and verifies no signature again', async (t) => {
  let signatures = 0;
  const { first, pool, proofOf } = await setUp({
    verify: (...args) => {
      signatures += 1;
      return nodeVerifier.verify(...args);
    },
  });
  pool.add(proofOf(first));
  const verdict = askPool(pool, first);
  const verified = signatures;
  const empty = pool.withoutEvidence();
  t.is(askPool(empty, first), null);
  t.deepEqual(empty.devices, []);
  empty.add(proofOf(first));
  t.deepEqual(askPool(empty, first), verdict);
  t.deepEqual(empty.devices, pool.devices);
  t.is(signatures, verified);
});

test('a caller may use its buffer again after it has added a file', async (t) => {
  const { files, first, pool } = await setUp();
  const buffers = files.map((file) => new Uint8Array(file));
  const parts = pool
    .answerToken(first, buffers)
    .parts()
    .map((part) => new Uint8Array(part));
  for (const buffer of buffers) buffer.fill(0);
  t.deepEqual(pool.answerToken(first, files).parts(), parts);
});
