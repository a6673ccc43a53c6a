/**
 * Wraps a node's storage to count outstanding operations, and to shut it. Before a node restarts its components, to install a snapshot or
 * after a log repair, it waits until all operations of the old components have completed: none may take effect later. After a failure the
 * storage is shut: nothing more is written, and no completion arrives that could be acknowledged.
 */

import type { FormerLedger } from '../audit/storage.js';
import type { NodeStorage } from './environment.js';

export interface SettledStorage extends NodeStorage {
  /** Calls `done` once no operation is outstanding, perhaps at once. The caller must ensure that no new one begins. */
  whenSettled(done: () => void): void;
  /** From now on nothing reaches the disk, and outstanding operations never call back. */
  shut(): void;
}

type Done<A extends readonly unknown[]> = (...outcome: A) => void;

export function settledStorage({ log, ledger, witness, spool }: NodeStorage): SettledStorage {
  let outstanding = 0;
  let isShut = false;
  let waiting: (() => void)[] = [];
  const ask = <A extends readonly unknown[]>(done: Done<A>, begin: (told: Done<A>) => void): void => {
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
  // `leave` is counted, because it switches ledgers: no new component may start on the old one. `remove` concerns no component.
  const settledFormer = (former: FormerLedger): FormerLedger => ({
    size: former.size,
    remedy: former.remedy,
    get leave() {
      const { leave } = former;
      return leave === null ? null : (done: Done<[Error | null]>) => ask(done, (told) => leave(told));
    },
    remove: (done) => former.remove(done),
  });
  return {
    log: {
      load: (done) => ask(done, (told) => log.load(told)),
      persist: (batch, done) => ask(done, (told) => log.persist(batch, told)),
      read: (from, to, maxBytes, done) => ask(done, (told) => log.read(from, to, maxBytes, told)),
      compact: (to, done) => ask(done, (told) => log.compact(to, told)),
      retire: (to) => log.retire?.(to),
    },
    ledger: {
      get former() {
        const { former = null } = ledger;
        return former === null ? null : settledFormer(former);
      },
      loadImage: (done) => ask(done, (told) => ledger.loadImage(told)),
      loadOrigin: (done) => ask(done, (told) => ledger.loadOrigin(told)),
      loadKept: (done) => ask(done, (told) => ledger.loadKept(told)),
      write: (writes, done) => ask(done, (told) => ledger.write(writes, told)),
      sync: (done) => ask(done, (told) => ledger.sync(told)),
      readBundle: (index, done) => ask(done, (told) => ledger.readBundle(index, told)),
      readTile: (level, index, done) => ask(done, (told) => ledger.readTile(level, index, told)),
      readBody: (hash, done) => ask(done, (told) => ledger.readBody(hash, told)),
      readBodies: (after, maxBytes, done) => ask(done, (told) => ledger.readBodies(after, maxBytes, told)),
      readCheckpoint: (size, done) => ask(done, (told) => ledger.readCheckpoint(size, told)),
      newestCheckpoint: (done) => ask(done, (told) => ledger.newestCheckpoint(told)),
    },
    witness: {
      load: (done) => ask(done, (told) => witness.load(told)),
      save: (state, done) => ask(done, (told) => witness.save(state, told)),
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
    whenSettled: (done) => {
      if (outstanding === 0) done();
      else waiting.push(done);
    },
    shut: () => {
      isShut = true;
    },
  };
}
