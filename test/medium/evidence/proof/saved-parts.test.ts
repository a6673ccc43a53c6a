/** Tests that a saved proof file contains only as many of the evidence files as are needed to give the same answer for the same reasons. */

import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { encodeProofFile, nodeVerifier, readTimeStampToken, type TimeStampToken } from '#verifier/index.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { choicesOfEvidence } from '../../../support/comparison/answers.js';
import { generateHistory } from '../../../support/comparison/histories.js';
import { loadProgram } from '../../../support/comparison/program.js';
import { askPool } from '../../../support/evidence/asking.js';

// In these histories, the bracket of another moment gives the same answer as the token's own, but for other reasons.
for (const seed of [1, 5])
  test(`two proofs give the same reasons in either order, and so does the proof that is saved from them, in history ${seed}`, async (t) => {
    const program = await loadProgram(findPackageRoot());
    const question = await generateHistory(seed, [program]);
    const { own, other } = await choicesOfEvidence(program, question);
    const token = readTimeStampToken(question.token) as TimeStampToken;
    const poolOf = (...proofs: readonly (readonly Uint8Array[])[]) => {
      const pool = new PooledEvidence(question.trust, nodeVerifier, token.made.latest);
      for (const files of proofs) pool.add(encodeProofFile([{ token, files }]));
      return pool;
    };
    const first = poolOf(own, other);
    const second = poolOf(other, own);
    const expected = askPool(first, token)?.reasonCodes;
    t.truthy(expected);
    for (const pool of [second, poolOf(first.answerToken(token, []).parts())])
      t.deepEqual(askPool(pool, token)?.reasonCodes, expected);
  });
