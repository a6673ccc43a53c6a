import test from 'ava';
import type { NodeStorage } from '#node/core/environment.js';
import { trackStorage } from '#node/core/tracked-storage.js';

/** A storage whose ledger completes each sync only when the test says so. */
function slowStorage() {
  const syncs: ((error: Error | null) => void)[] = [];
  const ledger: Partial<NodeStorage['ledger']> = { sync: (done) => void syncs.push(done) };
  return { storage: trackStorage({ ledger } as NodeStorage), syncs };
}

test('a write calls back when it completes, and the storage is then idle', (t) => {
  const { storage, syncs } = slowStorage();
  const calls: string[] = [];
  storage.ledger.sync(() => calls.push('synced'));
  storage.whenIdle(() => calls.push('idle'));
  t.deepEqual(calls, []);
  for (const complete of syncs) complete(null);
  t.deepEqual(calls, ['synced', 'idle']);
});

test('a write that completes after a fatal failure calls nobody back, and no further write begins', (t) => {
  const { storage, syncs } = slowStorage();
  const calls: string[] = [];
  storage.ledger.sync(() => calls.push('synced'));
  storage.whenIdle(() => calls.push('idle'));
  storage.shut();
  storage.ledger.sync(() => calls.push('synced later'));
  for (const complete of syncs) complete(null);
  t.deepEqual([calls, syncs.length], [[], 1]);
});
