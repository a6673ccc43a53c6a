/** What a node applies reaches its disk, at a pace that the disk can bear for years. */

import { setImmediate as written } from 'node:timers/promises';
import test from 'ava';
import { Ledger } from '../../../src/audit/ledger.js';
import { MemoryLedgerStore } from '../../support/audit/memory-ledger-store.js';
import type { Authority } from '../../../src/authority/api.js';
import { Replica } from '../../../src/node/replica.js';
import { logIndex, term } from '../../../src/raft/types.js';
import { durNs, monoNs, NS_PER_S } from '../../../src/time/types.js';

class CountingStore extends MemoryLedgerStore {
  images = 0;

  override write(...[writes, done]: Parameters<MemoryLedgerStore['write']>): void {
    if (writes.image !== undefined) this.images += 1;
    super.write(writes, done);
  }
}

/** Images written within a minute in which an entry comes every second. */
async function imagesOf(stateBytes: number): Promise<number> {
  let now = 0n;
  const store = new CountingStore();
  const authority = { snapshot: () => new Uint8Array(stateBytes) } as unknown as Authority;
  const ignored = (): void => undefined;
  const replica = new Replica(
    authority,
    Ledger.restore(null, store),
    store,
    () => monoNs(now),
    { after: () => ignored },
    { appliedIndex: 0, appliedTime: 0n, keptIndex: 0 },
    durNs(10n * NS_PER_S),
    {
      boundary: ignored,
      event: ignored,
      recorded: ignored,
      grown: ignored,
      synced: ignored,
      fatal: (error) => {
        throw error;
      },
    },
  );
  for (let index = 1; index <= 60; index += 1) {
    replica.apply([
      { index: logIndex(index), term: term(1), kind: 'noop', time: 0n, payload: new Uint8Array(0) },
    ]);
    now += NS_PER_S;
    replica.tick();
    await written();
  }
  return store.images;
}

test('a small state is written every second, a large one not faster than a megabyte a second', async (t) => {
  t.is(await imagesOf(1000), 60);
  t.is(await imagesOf(10_000_000), 6);
});
