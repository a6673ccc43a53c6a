/**
 * Opens the ledger of a starting node, and replaces it if it was written by another database engine than the one that this program uses.
 *
 * If the Raft log was never trimmed, the ledger can be rebuilt from that log, so the old ledger is set aside at once. Otherwise the records
 * must come from another node. Until a node with all of them is found, the new ledger is empty and in memory, and nothing on disk changes. So
 * if all nodes change their engine at once, they lose nothing and can return to the old engine.
 */

import type { FormerLedger, LedgerStore, WitnessState } from '#audit/storage.js';
import type { StoredLog } from '#raft/storage.js';
import { promisifyCall, deliver } from '../promisify.js';
import type { DirectoryIdentity, DirectoryLayout } from '../directory-files.js';
import { rocksdbRemedy } from '../engines/rocksdb-binary.js';
import type { Guard } from '../raft-log/guard.js';
import { openKeyValueStore } from '../engines/kv.js';
import {
  discardLedger,
  isDirectory,
  ledgerPathForEngine,
  switchEngine,
  recreateLedger,
  requireSpaceForMove,
} from './directory.js';
import { openLedgerStore, UNGUARDED, type OpenLedger } from './store.js';
import type { SuspectLog } from '../raft-log/suspect.js';
import { memoryEngine } from '../engines/memory.js';
import type { OpenRaftLog } from '../raft-log/raft-log.js';
import type { OpenWitness } from '../witness-file.js';

export interface OwnDirectory {
  readonly layout: DirectoryLayout;
  /** The identity as stored on disk. */
  readonly named: DirectoryIdentity;
  /** The same identity, with the engine that this program uses. */
  readonly identity: DirectoryIdentity;
  readonly guard: Guard;
  readonly log: OpenRaftLog;
  readonly suspect: SuspectLog | null;
  readonly witness: OpenWitness;
  /** Opens the directory `ledger`. */
  readonly open: () => Promise<OpenLedger>;
}

/** @returns the ledger, and whether it was missing or set aside and is now rebuilt from the log */
export async function openOwnLedger(
  own: OwnDirectory,
): Promise<{ readonly ledger: OpenLedger; readonly ledgerRebuilt: boolean }> {
  const { layout, named, identity, guard, open } = own;
  const moves = named.engine !== identity.engine;
  const begin = async (): Promise<OpenLedger> => {
    if (moves) {
      // This is left from an earlier move that was reverted. All its records can be obtained again now.
      await discardLedger(layout, ledgerPathForEngine(layout, identity.engine));
      await switchEngine(layout, named, identity.engine);
    }
    await recreateLedger(layout, identity, guard);
    return open();
  };
  if (moves) await requireSpaceForMove(layout);
  const other = identity.engine === 'leveldb' ? 'rocksdb' : 'leveldb';
  const location = ledgerPathForEngine(layout, other);
  if (moves && !(await isLogWhole(own))) {
    const empty = await emptyLedger();
    return {
      ledger: new SuccessorLedger(empty, await describeFormerLedger(own, location), begin),
      ledgerRebuilt: false,
    };
  }
  const ledgerRebuilt = moves || !(await isDirectory(layout.ledger));
  const ledger = await begin();
  if (!(await isDirectory(location))) return { ledger, ledgerRebuilt };
  return {
    ledger: new SuccessorLedger(ledger, await describeFormerLedger(own, location), null),
    ledgerRebuilt,
  };
}

/** Whether the log begins with entry 1 and has no suspected damage. */
async function isLogWhole({ log, suspect }: OwnDirectory): Promise<boolean> {
  if (suspect !== null) return false;
  const { firstIndex } = await promisifyCall<StoredLog>((done) => log.load(done));
  return firstIndex === 1;
}

async function emptyLedger(): Promise<OpenLedger> {
  const tree = await openKeyValueStore(memoryEngine());
  const index = await openKeyValueStore(memoryEngine());
  return openLedgerStore({ tree, index }, UNGUARDED);
}

async function describeFormerLedger(
  { layout, witness }: OwnDirectory,
  location: string,
): Promise<Omit<FormerLedger, 'leave'>> {
  const cosigned = await promisifyCall<WitnessState | null>((done) => witness.load(done));
  return {
    size: cosigned?.size ?? 0,
    remedy: `To go on with the ledger in RocksDB, ${rocksdbRemedy()}; then restart the node`,
    remove: (done) => deliver(discardLedger(layout, location), done),
  };
}

class SuccessorLedger implements OpenLedger {
  #ledger: OpenLedger;
  readonly former: FormerLedger;

  /** @param begin switches to the new ledger on disk; null if that has already happened */
  constructor(
    ledger: OpenLedger,
    left: Omit<FormerLedger, 'leave'>,
    begin: (() => Promise<OpenLedger>) | null,
  ) {
    this.#ledger = ledger;
    let leave: FormerLedger['leave'] = null;
    if (begin !== null)
      leave = (done) => {
        leave = null;
        deliver(
          begin().then((begun) => void (this.#ledger = begun)),
          done,
        );
      };
    this.former = {
      ...left,
      get leave() {
        return leave;
      },
    };
  }

  readonly loadSnapshot: LedgerStore['loadSnapshot'] = (done) => this.#ledger.loadSnapshot(done);
  readonly loadOrigin: LedgerStore['loadOrigin'] = (done) => this.#ledger.loadOrigin(done);
  readonly loadKept: LedgerStore['loadKept'] = (done) => this.#ledger.loadKept(done);
  readonly write: LedgerStore['write'] = (writes, done) => this.#ledger.write(writes, done);
  readonly sync: LedgerStore['sync'] = (done) => this.#ledger.sync(done);
  readonly readBundle: LedgerStore['readBundle'] = (index, done) => this.#ledger.readBundle(index, done);
  readonly readTile: LedgerStore['readTile'] = (level, index, done) =>
    this.#ledger.readTile(level, index, done);
  readonly readBody: LedgerStore['readBody'] = (hash, done) => this.#ledger.readBody(hash, done);
  readonly readBodies: LedgerStore['readBodies'] = (after, maxBytes, done) =>
    this.#ledger.readBodies(after, maxBytes, done);
  readonly readCheckpoint: LedgerStore['readCheckpoint'] = (size, done) =>
    this.#ledger.readCheckpoint(size, done);
  readonly newestCheckpoint: LedgerStore['newestCheckpoint'] = (done) => this.#ledger.newestCheckpoint(done);

  readonly compression: OpenLedger['compression'] = {
    readBundle: (index, done) => this.#ledger.compression.readBundle(index, done),
    decompress: (compressed) => this.#ledger.compression.decompress(compressed),
  };

  get databases(): OpenLedger['databases'] {
    return this.#ledger.databases;
  }

  verifyAll(): ReturnType<OpenLedger['verifyAll']> {
    return this.#ledger.verifyAll();
  }

  storedBundle(index: number): ReturnType<OpenLedger['storedBundle']> {
    return this.#ledger.storedBundle(index);
  }
}
