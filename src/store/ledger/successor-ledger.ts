/**
 * The ledger of a node that is to run, and what it takes the place of if its directory names an engine that this program does not run on.
 *
 * A log that was never trimmed makes the ledger again: the old one is put aside at once. Otherwise the records have to come from another
 * node, and until one is found that has them all, the new ledger is empty, in memory, and nothing on the disk has changed: nodes that are
 * all started in this way at once lose nothing, and go back as they came.
 */

import type { FormerLedger, LedgerStore, WitnessState } from '../../audit/storage.js';
import type { LogImage } from '../../raft/storage.js';
import { asked, deliver } from '../promisify.js';
import type { DirectoryIdentity, DirectoryLayout } from '../directory-files.js';
import { MOVE } from '../engines/engine.js';
import type { Guard } from '../raft-log/guard.js';
import { openKeyValueStore } from '../engines/kv.js';
import {
  discardLedger,
  isDirectory,
  ledgerBeside,
  putAside,
  recreateLedger,
  requireRoom,
} from './directory.js';
import { openLedgerStore, UNGUARDED, type OpenLedger } from './store.js';
import type { SuspectLog } from '../raft-log/suspect.js';
import { memoryEngine } from '../engines/memory.js';
import type { OpenRaftLog } from '../raft-log/raft-log.js';
import type { OpenWitness } from '../witness-file.js';

export interface OwnDirectory {
  readonly layout: DirectoryLayout;
  /** As the disk names it. */
  readonly named: DirectoryIdentity;
  /** With the engine that this program runs on. */
  readonly identity: DirectoryIdentity;
  readonly guard: Guard;
  readonly log: OpenRaftLog;
  readonly suspect: SuspectLog | null;
  readonly witness: OpenWitness;
  /** Opens the directory `ledger`. */
  readonly open: () => Promise<OpenLedger>;
}

/** @returns whether the ledger was gone, or was left, and begins anew from the log */
export async function openOwnLedger(
  own: OwnDirectory,
): Promise<{ readonly ledger: OpenLedger; readonly ledgerRebuilt: boolean }> {
  const { layout, named, identity, guard, open } = own;
  const moves = named.engine !== identity.engine;
  const begin = async (): Promise<OpenLedger> => {
    if (moves) {
      // An earlier attempt, from which the node went back. Now its records can all be had again.
      await discardLedger(layout, ledgerBeside(layout, identity.engine));
      await putAside(layout, named, identity.engine);
    }
    await recreateLedger(layout, identity, guard);
    return open();
  };
  if (moves) await requireRoom(layout);
  const other = identity.engine === 'leveldb' ? 'rocksdb' : 'leveldb';
  const location = ledgerBeside(layout, other);
  if (moves && !(await isLogWhole(own))) {
    const empty = await emptyLedger();
    return { ledger: new SuccessorLedger(empty, await former(own, location), begin), ledgerRebuilt: false };
  }
  const ledgerRebuilt = moves || !(await isDirectory(layout.ledger));
  const ledger = await begin();
  if (!(await isDirectory(location))) return { ledger, ledgerRebuilt };
  return { ledger: new SuccessorLedger(ledger, await former(own, location), null), ledgerRebuilt };
}

/** It begins with the first entry, and nothing in it is in doubt. */
async function isLogWhole({ log, suspect }: OwnDirectory): Promise<boolean> {
  if (suspect !== null) return false;
  const { firstIndex } = await asked<LogImage>((done) => log.load(done));
  return firstIndex === 1;
}

async function emptyLedger(): Promise<OpenLedger> {
  const tree = await openKeyValueStore(memoryEngine());
  const index = await openKeyValueStore(memoryEngine());
  return openLedgerStore({ tree, index }, UNGUARDED);
}

async function former(
  { layout, witness }: OwnDirectory,
  location: string,
): Promise<Omit<FormerLedger, 'leave'>> {
  const cosigned = await asked<WitnessState | null>((done) => witness.load(done));
  return {
    size: cosigned?.size ?? 0,
    remedy: `Go on with Node 20, or move the ledger: ${MOVE}`,
    remove: (done) => deliver(discardLedger(layout, location), done),
  };
}

class SuccessorLedger implements OpenLedger {
  #ledger: OpenLedger;
  readonly former: FormerLedger;

  /** @param begin null: the former one was left */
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

  readonly loadImage: LedgerStore['loadImage'] = (done) => this.#ledger.loadImage(done);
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

  verifyAll(): ReturnType<OpenLedger['verifyAll']> {
    return this.#ledger.verifyAll();
  }

  storedBundle(index: number): ReturnType<OpenLedger['storedBundle']> {
    return this.#ledger.storedBundle(index);
  }
}
