/**
 * Reads a node's data directory from another process, whether or not the node is running. The node is not contacted and never blocked.
 *
 *    backup/lock/      admits one reader at a time
 *    backup/ledger/    the reader's private copy of the ledger, mostly hard links; the next reader removes leftovers
 *    backup/made-…     backups that are still to be recorded in the log (src/node/runtime/backup/records.ts)
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { StoredLog } from '#raft/storage.js';
import { logIndex, type Entry } from '#raft/types.js';
import { promisifyCall } from './promisify.js';
import { copyConsistently } from './ledger/database-copy.js';
import {
  layoutOf,
  ledgerDatabases,
  readGenesis,
  readIdentity,
  type DirectoryIdentity,
  type DirectoryLayout,
  requireComplete,
} from './directory-files.js';
import { requireOwnership, withLock } from './directory-lock.js';
import { isRebuildRequested, isSalvaged } from './damage/rebuild.js';
import { StoreError } from './errors.js';
import { openGuard } from './raft-log/guard.js';
import { withLedger } from './ledger/idle-ledger.js';
import { journalEngine } from './journal/journal.js';
import { withStore } from './engines/kv.js';
import { openLedgerWithoutSnapshot, type OpenLedger } from './ledger/store.js';
import { openRaftLog } from './raft-log/raft-log.js';

/** Payload bytes read at once. */
const READ_BYTES = 1 << 20;

export const backupWorkDirectoryOf = (dataDirectory: string): string => join(dataDirectory, 'backup');

export class RunningNode {
  readonly directory: DirectoryLayout;
  readonly identity: DirectoryIdentity;
  readonly genesis: Uint8Array;

  private constructor(directory: DirectoryLayout, identity: DirectoryIdentity, genesis: Uint8Array) {
    this.directory = directory;
    this.identity = identity;
    this.genesis = genesis;
  }

  /** @throws StoreError */
  static async withReader<T>(path: string, work: (node: RunningNode) => Promise<T>): Promise<T> {
    const layout = layoutOf(path);
    await requireComplete(
      layout,
      'Correct `dataDirectory` in the configuration; a node that has never run has nothing to back up',
    );
    const identity = await readIdentity(layout);
    await requireOwnership(layout);
    // A copy of such a ledger could lack bodies without any error.
    if (isRebuildRequested(layout) || isSalvaged(layout))
      throw new StoreError(
        'LEDGER_VALUE_DAMAGED',
        `the ledger of ${identity.nodeId} is being repaired`,
        'Use another node, or wait until taactl status shows this one as ok',
      );
    const node = new RunningNode(layout, identity, await readGenesis(layout, identity));
    const busy = `another backup of ${identity.nodeId} is being made`;
    return withLock(join(backupWorkDirectoryOf(path), 'lock'), busy, () => work(node));
  }

  /** Runs `work` on a copy of the current ledger, which has no snapshot. @throws StoreError; STORAGE_MOVED_ON is temporary */
  async withLedger<T>(work: (ledger: OpenLedger) => Promise<T>): Promise<T> {
    const location = join(backupWorkDirectoryOf(this.directory.path), 'ledger');
    // The asynchronous removal begins with all files at once, which takes gigabytes for a ledger of many small tables.
    const remove = (): void => rmSync(location, { recursive: true, force: true });
    const [tree, index] = ledgerDatabases(this.directory.ledger);
    const [treeCopy, indexCopy] = ledgerDatabases(location);
    remove();
    try {
      // The index is copied first, so that the tree is newer and holds everything that the index refers to.
      copyConsistently(index, indexCopy);
      copyConsistently(tree, treeCopy);
      // An error from `work` must not be mistaken for damage of the ledger.
      const { done } = await withLedger(
        { location, engine: this.identity.engine, readOnly: false, open: openLedgerWithoutSnapshot },
        async (ledger) => {
          const working = work(ledger);
          await working.catch(() => undefined);
          return { done: working };
        },
      );
      return await done;
    } finally {
      remove();
    }
  }

  /** The entries after `index` that the consensus log has now, committed or not. @throws StoreError; STORAGE_MOVED_ON is temporary */
  async entriesAfter(index: number): Promise<readonly Entry[]> {
    const { directory, identity } = this;
    // The guard is read before the log, so that the log holds everything that the guard refers to.
    const guard = await openGuard(directory.guard, identity.incarnation, {
      readOnly: true,
      unreadable: () => undefined,
    });
    await guard.closeWithoutSaving();
    return withStore(journalEngine(directory.raft), async (journal) => {
      const log = await openRaftLog(journal, guard, { readOnly: true });
      const { firstIndex, lastIndex } = await promisifyCall<StoredLog>((done) => log.load(done));
      if (firstIndex > index + 1) throw trimmed(firstIndex, index);
      const entries: Entry[] = [];
      while (index + entries.length < lastIndex) {
        const from = logIndex(index + entries.length + 1);
        const read = await promisifyCall<readonly Entry[]>((done) =>
          log.read(from, lastIndex, READ_BYTES, done),
        );
        for (const entry of read) entries.push(entry);
      }
      return entries;
    });
  }
}

const trimmed = (firstIndex: number, index: number): StoreError =>
  new StoreError(
    'STORAGE_MOVED_ON',
    `the log begins at entry ${firstIndex}, and the snapshot in the ledger is of entry ${index}`,
    'Try again while the node runs',
  );
