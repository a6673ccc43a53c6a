/** Signatures that are verified ahead are judged as if they were verified in turn. */

import test from 'ava';
import { CheckpointPrefetcher } from '../../../../src/auditor/checks/checkpoint-prefetcher.js';
import { readCheckpoint, verifyCheckpoint } from '../../../../src/verify/log/checkpoint.js';
import { nodeVerifier } from '../../../../src/base/crypto.js';
import { ORIGIN, signedNote, testPolicy } from '../../../support/verify/log-keys.js';

const policy = testPolicy();
const noteOf = (size: number, signers: readonly string[]): Uint8Array =>
  signedNote({ origin: ORIGIN, size, root: new Uint8Array(32).fill(size) }, signers, signers);

/** The signed text is of another size than the signatures. */
const forged = (note: Uint8Array, size: number): Uint8Array =>
  Buffer.from(
    Buffer.from(note)
      .toString('utf8')
      .replace(/\n\d+\n/, `\n${size}\n`),
  );

test('checkpoints are read once each, in order, and a forged or a lacking signature is found', async (t) => {
  const signed = Array.from({ length: 300 }, (_, i) => noteOf(2 * i + 1, ['tokyo', 'osaka']));
  const notes = signed
    .with(100, forged(signed[99] as Uint8Array, 201))
    .with(200, noteOf(401, ['osaka']))
    .map((note) => ({ note, size: readCheckpoint(note)?.checkpoint.size ?? 0 }));
  const asked: number[] = [];
  const ahead = new CheckpointPrefetcher(
    {
      readCheckpoint: (from, done) => {
        asked.push(from);
        done(null, notes.find(({ size }) => size >= from)?.note ?? null);
      },
    },
    () => policy,
  );
  t.teardown(() => ahead.close());
  const read = (from: number): Promise<Uint8Array | null> =>
    new Promise((resolve) => ahead.readCheckpoint(from, (_error, note) => resolve(note ?? null)));
  let from = 1;
  for (const { note, size } of notes) {
    t.is(await read(from), note);
    t.deepEqual(verifyCheckpoint(note, policy, ahead), verifyCheckpoint(note, policy, nodeVerifier));
    from = size + 1;
  }
  t.is(await read(from), null);
  t.deepEqual(asked, [1, ...notes.map(({ size }) => size + 1)]);
  const verdicts = notes.map(({ note }) => verifyCheckpoint(note, policy, ahead).ok);
  t.deepEqual(
    verdicts.flatMap((ok, i) => (ok ? [] : [i])),
    [100, 200],
  );
});

test('a checkpoint that cannot be read is told as such', async (t) => {
  const failure = new Error('damaged');
  const ahead = new CheckpointPrefetcher({ readCheckpoint: (_size, done) => done(failure) }, () => policy);
  t.teardown(() => ahead.close());
  t.is(await new Promise((resolve) => ahead.readCheckpoint(1, resolve)), failure);
});
