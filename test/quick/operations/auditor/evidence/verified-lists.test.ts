/** Tests that a check of many tokens verifies each checkpoint only once, but still verifies the proof of every token list. */

import test, { type ExecutionContext } from 'ava';
import { verifiedListsFinder } from '#operations/auditor/evidence/lists/token-lists.js';
import { nodeVerifier } from '#base/crypto.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { LongLog } from '../../../../support/evidence/long-log.js';

async function recordedToken(t: ExecutionContext) {
  const tsa = new LongLog();
  tsa.registerUnit(true);
  tsa.audits(2);
  const bytes = tsa.stamp(directoryFor(t), 'a');
  tsa.recordTokens([bytes]);
  const log = tsa.log();
  const published = await log.checkpoint();
  const verified = { signatures: 0 };
  const finder = verifiedListsFinder(tsa.trust, {
    verify: (...args) => (verified.signatures++, nodeVerifier.verify(...args)),
  });
  const find = (changes: Partial<typeof log> = {}) =>
    finder(
      { ...log, checkpoint: () => Promise.resolve(published), ...changes },
      tsa.device,
      readTimeStampToken(bytes) as TimeStampToken,
    );
  return { find, published, verified };
}

test('the signatures of a checkpoint are verified once for the lists of many tokens', async (t) => {
  const { find, verified } = await recordedToken(t);
  await find();
  const { signatures } = verified;
  t.true(signatures > 0);
  t.deepEqual([(await find())?.lists.length, verified.signatures], [1, signatures]);
});

test('a list does not count under a checkpoint with too few signatures, also after a good checkpoint', async (t) => {
  const { find, published } = await recordedToken(t);
  t.not(await find(), null);
  const [upToFirstSignature = ''] = /^[^]*?\n\n.*\n/.exec(Buffer.from(published.note).toString()) ?? [];
  const note = Buffer.from(upToFirstSignature);
  t.is(await find({ checkpoint: () => Promise.resolve({ ...published, note }) }), null);
});

test('a list whose proof does not lead to the verified checkpoint is refused', async (t) => {
  const { find } = await recordedToken(t);
  const moved = ((await find())?.records ?? []).map((record) => ({ ...record, index: record.index - 1 }));
  const findPage = () => Promise.resolve({ entries: moved, next: null });
  await t.throwsAsync(find({ isStored: false, findPage }), { code: 'PROOF_INVALID' });
});
