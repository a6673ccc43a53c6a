import { mock } from 'node:test';
import test from 'ava';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { memoryEngine } from '#node/store/engines/memory.js';
import { openLedgerStore, UNGUARDED } from '#node/store/ledger/store.js';
import { checkpointKey } from '#node/store/ledger/values.js';
import { write } from '../../../../support/node/store/aged-ledger.js';
import { asked } from '../../../../support/node/store/harness.js';

const sizes = Array.from({ length: 600 }, (_, n) => 10 * (n + 1));

async function ledgerWithCheckpoints() {
  const tree = await openKeyValueStore(memoryEngine());
  const index = await openKeyValueStore(memoryEngine());
  const ledger = await openLedgerStore({ tree, index }, UNGUARDED);
  const add = (all: readonly number[]) =>
    write(ledger, {
      checkpoints: all.map((size) => ({ size, note: Buffer.from(String(size)) })),
      oldCheckpoints: true,
    });
  const atLeast = async (size: number): Promise<number | null> => {
    const note = await asked<Uint8Array | null>((done) => ledger.readCheckpoint(size, done));
    return note && Number(Buffer.from(note).toString());
  };
  await add(sizes);
  return { index, add, atLeast };
}

test('a walk through 600 checkpoints takes five seeks of the engine', async (t) => {
  const { index, atLeast } = await ledgerWithCheckpoints();
  const seeks = mock.method(index, 'iterate');
  const found: number[] = [];
  for (let size = await atLeast(1); size !== null; size = await atLeast(size + 1)) found.push(size);
  t.deepEqual(found, sizes);
  t.is(seeks.mock.callCount(), 5);
});

test('checkpoints that were read ahead hide neither an earlier one nor a new one', async (t) => {
  const { add, atLeast } = await ledgerWithCheckpoints();
  t.deepEqual([await atLeast(1), await atLeast(11), await atLeast(2), await atLeast(11)], [10, 20, 10, 20]);
  await add([25]);
  t.is(await atLeast(21), 25);
});

test('a damaged checkpoint fails only its own lookup', async (t) => {
  const { index, atLeast } = await ledgerWithCheckpoints();
  await index.batch([{ type: 'put', key: checkpointKey(30), value: new Uint8Array(40) }], false);
  t.deepEqual([await atLeast(1), await atLeast(11)], [10, 20]);
  await t.throwsAsync(atLeast(21), { code: 'LEDGER_VALUE_DAMAGED' });
  t.is(await atLeast(31), 40);
});
