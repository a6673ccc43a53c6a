/** Tests how the gate's thread hands tokens to the on-disk queue of tokens to be recorded (the token journal), and waits for the sync. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import test from 'ava';
import { Recorder, unpackBatch } from '#agent/tokens/recorder.js';

const check = { at: 2n, time: 3n, limit: 4n };

function recorderWith(timeoutMs: number) {
  const batches: number[][] = [];
  const stalls: boolean[] = [];
  const recorder = new Recorder(
    (batch) => batches.push(unpackBatch(batch).map(({ hash }) => hash[31] ?? 0)),
    timeoutMs,
    (isStalled) => stalls.push(isStalled),
  );
  const record = (id: number): Promise<string | null> =>
    new Promise((resolve) =>
      recorder.record({ hash: new Uint8Array(32).fill(id), time: 1n, check }, resolve),
    );
  return { recorder, batches, stalls, record };
}

test('tokens that arrive during a sync share the next one, and only the accepted ones leave', async (t) => {
  const { recorder, batches, record } = recorderWith(600_000);
  const results = [record(1), record(2)];
  await nextTurn();
  results.push(record(3), record(4));
  await nextTurn();
  t.is(batches.length, 1);
  recorder.stored({ accepted: 2, refusal: null });
  recorder.stored({ accepted: 1, refusal: 'TOKEN_QUOTA_EXCEEDED' });
  t.deepEqual(batches.map(String), ['1,2', '3,4']);
  t.deepEqual(await Promise.all(results), [null, null, null, 'TOKEN_QUOTA_EXCEEDED']);
});

test('tokens are refused while the disk hangs, and its late answer releases no other token', async (t) => {
  const { recorder, batches, stalls, record } = recorderWith(1);
  const first = record(1);
  await nextTurn();
  t.deepEqual([await record(2), await first, await record(3)], Array(3).fill('TOKEN_NOT_STORED'));
  t.deepEqual(stalls, [true]);
  recorder.stored({ accepted: 1, refusal: null });
  t.deepEqual(stalls, [true, false]);
  const next = record(4);
  await nextTurn();
  recorder.stored({ accepted: 1, refusal: null });
  t.deepEqual([await next, batches], [null, [[1], [4]]]);
});
