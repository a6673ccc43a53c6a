/**
 * Wraps a node's storage to count outstanding operations, and to block further ones. Before a node restarts its components, to install a
 * snapshot or after a log repair, it waits until all operations of the old components have completed: none may take effect later. After a
 * failure the storage is blocked: nothing more is written, and no completion arrives that could be acknowledged.
 */

import type { BundleCompression, FormerLedger } from '#audit/storage.js';
import type { NodeStorage } from './environment.js';
import type { Progress } from './health/stall-timer.js';

type Store = 'log' | 'ledger' | 'witness';

export interface TrackedStorage extends NodeStorage {
  /** The writes of each store are counted apart, because one may hang while the others go on. */
  writes(): Readonly<Record<Store, Progress>>;
  /** Calls `done` once no operation is outstanding, perhaps at once. The caller must ensure that no new one begins. */
  whenIdle(done: () => void): void;
  /** From now on nothing reaches the disk, and outstanding operations never call back. */
  shut(): void;
}

type Done<A extends readonly unknown[]> = (...outcome: A) => void;

export function trackStorage({ log, ledger, witness, spool }: NodeStorage): TrackedStorage {
  let outstanding = 0;
  let isShut = false;
  let waiting: (() => void)[] = [];
  const track = <A extends readonly unknown[]>(done: Done<A>, begin: (callback: Done<A>) => void): void => {
    if (isShut) return;
    outstanding += 1;
    begin((...outcome) => {
      outstanding -= 1;
      if (isShut) return;
      done(...outcome);
      if (outstanding > 0) return;
      const ready = waiting;
      waiting = [];
      for (const one of ready) one();
    });
  };
  const begun = { log: 0, ledger: 0, witness: 0 };
  const finished = { ...begun };
  const trackWrite = (
    store: Store,
    done: Done<[Error | null]>,
    begin: (callback: typeof done) => void,
  ): void => {
    begun[store] += 1;
    track((error: Error | null) => {
      finished[store] += 1;
      done(error);
    }, begin);
  };
  const progressOf = (store: Store): Progress => ({
    isWaiting: begun[store] > finished[store],
    position: finished[store],
  });
  // `leave` is counted, because it switches ledgers: no new component may start on the old one. `remove` concerns no component.
  const trackFormer = (former: FormerLedger): FormerLedger => ({
    size: former.size,
    remedy: former.remedy,
    get leave() {
      const { leave } = former;
      return leave === null
        ? null
        : (done: Done<[Error | null]>) => track(done, (callback) => leave(callback));
    },
    remove: (done) => former.remove(done),
  });
  const trackCompression = (compression: BundleCompression): BundleCompression => ({
    readBundle: (index, done) => track(done, (callback) => compression.readBundle(index, callback)),
    decompress: (compressed) => compression.decompress(compressed),
  });
  return {
    log: {
      load: (done) => track(done, (callback) => log.load(callback)),
      persist: (batch, done) => trackWrite('log', done, (callback) => log.persist(batch, callback)),
      read: (from, to, maxBytes, done) => track(done, (callback) => log.read(from, to, maxBytes, callback)),
      compact: (to, done) => track(done, (callback) => log.compact(to, callback)),
      retire: (to) => log.retire?.(to),
    },
    ledger: {
      get former() {
        const { former = null } = ledger;
        return former === null ? null : trackFormer(former);
      },
      compression: ledger.compression && trackCompression(ledger.compression),
      isSalvaged: () => ledger.isSalvaged?.() ?? false,
      loadSnapshot: (done) => track(done, (callback) => ledger.loadSnapshot(callback)),
      loadOrigin: (done) => track(done, (callback) => ledger.loadOrigin(callback)),
      loadKept: (done) => track(done, (callback) => ledger.loadKept(callback)),
      write: (writes, done) => trackWrite('ledger', done, (callback) => ledger.write(writes, callback)),
      sync: (done) => trackWrite('ledger', done, (callback) => ledger.sync(callback)),
      readBundle: (index, done) => track(done, (callback) => ledger.readBundle(index, callback)),
      readTile: (level, index, done) => track(done, (callback) => ledger.readTile(level, index, callback)),
      readBody: (hash, done) => track(done, (callback) => ledger.readBody(hash, callback)),
      readBodies: (after, maxBytes, done) =>
        track(done, (callback) => ledger.readBodies(after, maxBytes, callback)),
      readCheckpoint: (size, done) => track(done, (callback) => ledger.readCheckpoint(size, callback)),
      newestCheckpoint: (done) => track(done, (callback) => ledger.newestCheckpoint(callback)),
    },
    witness: {
      load: (done) => track(done, (callback) => witness.load(callback)),
      save: (state, done) => trackWrite('witness', done, (callback) => witness.save(state, callback)),
    },
    // Not counted: the spool outlives the components, and keeps working while they are recreated.
    spool: {
      load: (done) => spool.load(done),
      append: (item, done) => {
        if (!isShut) spool.append(item, done);
      },
      clear: (done) => {
        if (!isShut) spool.clear(done);
      },
    },
    writes: () => ({ log: progressOf('log'), ledger: progressOf('ledger'), witness: progressOf('witness') }),
    whenIdle: (done) => {
      if (outstanding === 0) done();
      else waiting.push(done);
    },
    shut: () => {
      isShut = true;
    },
  };
}
