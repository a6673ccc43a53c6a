/**
 * Tests that a Raft log is refused as damaged if the values that it has stored contradict each other, although each has a valid checksum.
 * Stored values that change on disk while the log is open are refused too.
 */

import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { openKeyValueStore, type Operation } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { promisifyCall } from '#node/store/index.js';
import { encodeBlock, NO_HASH } from '#node/store/raft-log/block.js';
import { createGuard, openGuard } from '#node/store/raft-log/guard.js';
import { blockKey, encodeHardState, HARD_STATE_KEY, WALKED_BYTES } from '#node/store/raft-log/outline.js';
import { initialLogContent, openRaftLog, type OpenRaftLog } from '#node/store/raft-log/raft-log.js';
import { logIndex } from '#raft/types.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { entries, entry, hardState, readEntries } from '../../../../support/node/store/harness.js';

const first = encodeBlock(NO_HASH, entries(1, 3, 2));
const second = encodeBlock(first.hash, entries(4, 6, 2));
const third = encodeBlock(second.hash, entries(7, 9, 2));
const OTHER_HASH = new Uint8Array(32).fill(1);

const putBlock = (index: number, { value }: { value: Uint8Array }): Operation => ({
  type: 'put',
  key: blockKey(index),
  value,
});
const removeBlock = (index: number): Operation => ({ type: 'del', key: blockKey(index) });
const putHardState = (term: number, commit: number): Operation => ({
  type: 'put',
  key: HARD_STATE_KEY,
  value: encodeHardState(hardState(term, null, commit)),
});

/** Nine committed entries of term 2, in three blocks. The guard knows nothing yet, so only the log can show its damage. */
async function storedLog(t: ExecutionContext) {
  const store = await openKeyValueStore(memoryEngine());
  const blocks = [putBlock(1, first), putBlock(4, second), putBlock(7, third)];
  await store.batch([...initialLogContent(), putHardState(2, 9), ...blocks], true);
  const file = join(directoryFor(t), 'guard');
  const incarnation = new Uint8Array(16);
  await createGuard(file, incarnation);
  const guard = await openGuard(file, incarnation, { readOnly: true });
  t.teardown(() => guard.closeWithoutSaving());
  return {
    change: (operation: Operation) => store.batch([operation], true),
    open: () => openRaftLog(store, guard, { readOnly: true }),
  };
}

test('a log whose values contradict each other is not opened', async (t) => {
  await t.notThrowsAsync((await storedLog(t)).open());
  const contradictions = [
    ['a block of another chain', putBlock(7, encodeBlock(OTHER_HASH, entries(7, 9, 2))), 'LOG_HOLE'],
    ['a term that goes back', putBlock(7, encodeBlock(second.hash, entries(7, 9, 1))), 'LOG_HOLE'],
    ['a commit beyond the last entry', putHardState(2, 10), 'LOG_TAIL_LOST'],
    ['entries of a later term than the vote', putHardState(1, 9), 'LOG_VOTE_LOST'],
  ] as const;
  for (const [what, operation, code] of contradictions) {
    const { change, open } = await storedLog(t);
    await change(operation);
    await t.throwsAsync(open(), { code }, what);
  }
});

test('an open log neither hands out nor trims past a block that has changed', async (t) => {
  const read = (log: OpenRaftLog) => readEntries(log, 1, 9);
  const verify = (log: OpenRaftLog) => log.verifyAll();
  const trim = (log: OpenRaftLog) => promisifyCall((done) => log.compact(logIndex(6), done));
  const otherEnd = encodeBlock(second.hash, entries(7, 9, 3));
  const ofOtherChain = encodeBlock(OTHER_HASH, entries(4, 6, 2));
  const changes = [
    ['a damaged block is read', putBlock(4, { value: second.value.subarray(1) }), read, 'LOG_RECORD_DAMAGED'],
    ['a lost block is read', removeBlock(4), read, 'LOG_HOLE'],
    ['a lost end is read', removeBlock(7), read, 'LOG_HOLE'],
    ['a lost end is verified', removeBlock(7), verify, 'LOG_HOLE'],
    ['another end is verified', putBlock(7, otherEnd), verify, 'LOG_HOLE'],
    ['a block of another chain is trimmed', putBlock(4, ofOtherChain), trim, 'LOG_HOLE'],
  ] as const;
  for (const [what, operation, use, code] of changes) {
    const { change, open } = await storedLog(t);
    const log = await open();
    await change(operation);
    await t.throwsAsync(use(log), { code }, what);
  }
});

test('a log too long to be walked at its start must still begin where it was trimmed', async (t) => {
  const { change, open } = await storedLog(t);
  await change(putBlock(10, encodeBlock(third.hash, [entry(10, 2, new Uint8Array(WALKED_BYTES))])));
  await change(putBlock(1, encodeBlock(OTHER_HASH, entries(1, 3, 2))));
  await t.throwsAsync(open(), { code: 'LOG_HOLE' });
});

test('a closed log is not trimmed', async (t) => {
  const log = await (await storedLog(t)).open();
  await log.close();
  await t.throwsAsync(
    promisifyCall((done) => log.compact(logIndex(6), done)),
    { code: 'STORAGE_CLOSED' },
  );
});
