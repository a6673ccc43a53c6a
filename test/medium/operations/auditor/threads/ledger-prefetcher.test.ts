/** Tests that verifying a ledger's signatures ahead on worker threads gives the same results as verifying them in order. */

import test from 'ava';
import { LedgerPrefetcher } from '#operations/auditor/threads/ledger-prefetcher.js';
import { CheckPool, runAhead } from '#operations/auditor/threads/pool.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { ORIGIN, signedNote, testPolicy } from '../../../../support/evidence/log-keys.js';

const policy = testPolicy();
const poolOf = (threads: number): CheckPool =>
  new CheckPool(
    { clusterId: 'taa.example', trustAnchors: [] },
    { expectedSigners: { keys: new Map(), policies: [], revision: 0 } },
    threads,
  );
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
  const signed = Array.from({ length: 170 }, (_, i) => noteOf(2 * i + 1, ['tokyo', 'osaka']));
  const notes = signed
    .with(140, forged(signed[139] as Uint8Array, 281))
    .with(165, noteOf(331, ['osaka']))
    .map((note) => ({ note, size: readCheckpoint(note)?.checkpoint.size ?? 0 }));
  const asked: number[] = [];
  const pool = poolOf(1);
  const ahead = new LedgerPrefetcher(
    {
      readBundle: (_index, done) => done(null, null),
      readCheckpoint: (from, done) => {
        asked.push(from);
        done(null, notes.find(({ size }) => size >= from)?.note ?? null);
      },
    },
    pool,
    () => policy,
  );
  t.teardown(() => pool.close());
  const read = (from: number): Promise<Uint8Array | null> =>
    new Promise((resolve) => ahead.readCheckpoint(from, (_error, note) => resolve(note ?? null)));
  let from = 1;
  for (const { note, size } of notes) {
    t.is(await read(from), note);
    from = size + 1;
  }
  t.is(await read(from), null);
  t.deepEqual(asked, [1, ...notes.map(({ size }) => size + 1)]);
  // The first four batches are left to the main thread.
  const unconfirmed = notes.flatMap(({ note }, i) => (i < 128 || ahead.isPublished(note, policy) ? [] : [i]));
  t.deepEqual(unconfirmed, [140, 165]);
  t.false(
    ahead.isPublished(signed[150] as Uint8Array, testPolicy({ quorum: 3 })),
    'the members may have changed since',
  );
});

test('an unreadable checkpoint or bundle is reported in its order', async (t) => {
  const failure = new Error('damaged');
  const ahead = new LedgerPrefetcher(
    {
      readCheckpoint: (_size, done) => done(failure),
      readBundle: (index, done) => done(index === 8 ? failure : null, null),
    },
    poolOf(2),
    () => policy,
  );
  t.is(await new Promise((resolve) => ahead.readCheckpoint(1, resolve)), failure);
  for (const index of [7, 8, 9])
    t.is(await new Promise((resolve) => ahead.readBundle(index, resolve)), index === 8 ? failure : null);
});

test('the jobs of a worker that fails are left to the main thread', async (t) => {
  const pool = poolOf(1);
  t.teardown(() => pool.close());
  const notes = [noteOf(1, ['tokyo', 'osaka'])];
  for (let job = 0; job < 4; job++) await pool.verifyCheckpoints(notes, policy);
  t.deepEqual(await pool.verifyCheckpoints(notes, policy), [true]);
  const jobs = [null as never, policy].map((given) => pool.verifyCheckpoints(notes, given));
  t.deepEqual(await Promise.all(jobs), [[], []]);
  t.deepEqual(await pool.verifyCheckpoints(notes, policy), []);
});

test('reading ahead is bounded, and results keep their order', async (t) => {
  let started = 0;
  async function* numbers(): AsyncGenerator<number> {
    for (let n = 0; n < 20; n++) yield await Promise.resolve(n);
  }
  const seen: number[] = [];
  for await (const [n, square] of runAhead(numbers(), 3, (item) => Promise.resolve((started = item) ** 2))) {
    t.is(started, Math.min(n + 3, 19));
    seen.push(square);
  }
  t.deepEqual(
    seen,
    Array.from({ length: 20 }, (_, n) => n * n),
  );
});
