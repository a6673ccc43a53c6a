/**
 * Creates and opens a node's data directory, which holds all its persistent state and names its owner.
 *
 *    VERSION identity genesis      format and owner (./directory-files.ts)
 *    lock/                         an empty database, used as a lock: Node.js cannot lock files, but every engine does
 *    raft/ guard                   the Raft log, and an independent copy of its term, vote and last index
 *    ledger/ witness               the audit log with its state (two databases), and what this node has cosigned
 *    spool/ keys/ clock            managed by other modules
 *
 * Creating a directory needs the cluster's genesis, and is complete once VERSION names a format. A crash before that leaves "creating", and
 * the next start begins again. Afterwards nothing is recreated silently: anything missing is damage. The creating process holds the lock,
 * which is never removed, so of two simultaneous first starts one is refused.
 */

import { randomBytes } from 'node:crypto';
import { chmod, mkdir, readdir, rm } from 'node:fs/promises';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { codeOf } from '#base/thrown.js';
import { makeDirectory, syncDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import { isDiskFull } from '#platform/files/disk-full.js';
import {
  encodeIdentity,
  layoutOf,
  ledgerDatabases,
  raiseVersion,
  readGenesis,
  readIdentity,
  readVersion,
  REWRITE_VERSION,
  unusable,
  writeVersion,
  type DirectoryIdentity,
  type DirectoryLayout,
  requireComplete,
} from './directory-files.js';
import { openOrRebuild, type DamageListener } from './damage/rebuild.js';
import { engineAt, type DiskEngine } from './engines/engine.js';
import { LedgerDamagedError, LogDamagedError, StorageFailedError, StoreError } from './errors.js';
import { createGuard, openGuard } from './raft-log/guard.js';
import { journalEngine } from './journal/journal.js';
import { openKeyValueStore, type Engine, type KeyValueStore } from './engines/kv.js';
import { explainLockFailure, requireOwnership } from './directory-lock.js';
import { createDatabase, createLedger, finishLedgerMove } from './ledger/directory.js';
import { openLedgerStore, type OpenLedger } from './ledger/store.js';
import { withOpeningMarker, requireOpenable } from './ledger/probe.js';
import { mapLedgerErrors } from './ledger/values.js';
import type { PrivateCopy } from './engines/level.js';
import { INCARNATION_KEY } from './raft-log/outline.js';
import { openLogOrSuspect, type FoundLog, type SuspectLog } from './raft-log/suspect.js';
import { initialLogContent, openRaftLog, type OpenRaftLog } from './raft-log/raft-log.js';
import { unseal } from './sealed-value.js';
import type { SlotFileOptions } from './slot-file.js';
import { openOwnLedger } from './ledger/successor-ledger.js';
import { createWitnessFile, openWitnessFile, type OpenWitness } from './witness-file.js';

export interface OpenDirectoryOptions {
  readonly path: string;
  readonly clusterId: string;
  readonly nodeId: string;
  /** The result of `chooseEngine`. If an existing directory names another engine, its ledger moves to this one (./ledger/directory.ts). */
  readonly engine: DiskEngine;
  /** The signed genesis, already verified by the caller. Needed to create; compared when the directory exists. */
  readonly genesisBytes?: Uint8Array | undefined;
  /** Given by a node that repairs its ledger from its peers. Without it, a damaged ledger is refused. */
  readonly damage?: DamageListener;
}

export interface DataDirectory {
  readonly log: OpenRaftLog;
  /** Set if the log is damaged. The node must not take part in consensus until the log is repaired. */
  readonly suspect: SuspectLog | null;
  readonly ledger: OpenLedger;
  readonly witness: OpenWitness;
  /** Read errors so far in the log, guard file and witness file. In each case a copy was used instead, or the data was not needed. */
  readonly unreadable: readonly string[];
  /** True if `ledger` was missing and has been recreated empty. The node then replays its whole log, and should report that. */
  readonly ledgerRebuilt: boolean;
  readonly directory: DirectoryLayout;
  readonly identity: DirectoryIdentity;
  readonly genesis: Uint8Array;
  /**
   * Waits for pending work, updates the guard file and releases the lock. After a failed write it may never resolve: end the process with
   * `endProcess` instead.
   */
  close(): Promise<void>;
}

/**
 * Opens a node's directory, creating it when it is empty and `genesisBytes` is given.
 * @throws StoreError with code and remedy for everything that is not as it was left
 */
export async function openDataDirectory(options: OpenDirectoryOptions): Promise<DataDirectory> {
  const layout = layoutOf(options.path);
  const state = await readVersion(layout);
  if (state !== 'complete') await create(layout, state, options);
  const identity = await readIdentity(layout);
  await requireOwnership(layout);
  checkIdentity(layout, identity, options);
  const genesis = await readGenesis(layout, identity);
  if (options.genesisBytes !== undefined && !equalBytes(options.genesisBytes, genesis)) {
    throw new StoreError(
      'GENESIS_MISMATCH',
      `${layout.path} was created with another genesis than the one configured`,
      'Configure the genesis file of this cluster, or another data directory',
    );
  }
  return openComponents(layout, identity, genesis, options);
}

/**
 * Opens a directory, preferably a copy, read-only for verification. It may belong to any cluster and node; `identity` says which.
 * @param copy where LevelDB's private copy is made: use `beside` only in a node's own directory, never in evidence
 */
export async function openForInspection(
  path: string,
  copy: PrivateCopy = 'elsewhere',
): Promise<DataDirectory> {
  const layout = layoutOf(path);
  await requireComplete(layout, 'Name the directory that holds VERSION, identity, raft and ledger');
  const identity = await readIdentity(layout);
  return openComponents(layout, identity, await readGenesis(layout, identity), { copy });
}

/** The engine that an existing directory names; null when there is none yet. */
export async function recordedEngine(path: string): Promise<DiskEngine | null> {
  const layout = layoutOf(path);
  return (await readVersion(layout)) === 'complete' ? (await readIdentity(layout)).engine : null;
}

function checkIdentity(
  layout: DirectoryLayout,
  identity: DirectoryIdentity,
  { clusterId, nodeId }: OpenDirectoryOptions,
): void {
  if (identity.clusterId !== clusterId) {
    throw new StoreError(
      'DIRECTORY_OF_ANOTHER_CLUSTER',
      `${layout.path} belongs to cluster ${identity.clusterId}, not ${clusterId}`,
      'Correct the data directory or the cluster id in the configuration; never move a data directory between clusters',
    );
  }
  if (identity.nodeId !== nodeId) {
    throw new StoreError(
      'DIRECTORY_OF_ANOTHER_NODE',
      `${layout.path} belongs to node ${identity.nodeId}, not ${nodeId}`,
      'Correct the data directory or the node id in the configuration; a copy of another node must never run',
    );
  }
}

// ---------------------------------------------------------------------------------------------------------- creating

/** What an operator may have put there before the first start, and the lock of a start that ended before it wrote VERSION. */
const INITIAL_ENTRIES: ReadonlySet<string> = new Set(['keys', 'spool', 'clock', 'lost+found', 'lock']);

/** The data directory is also the home of the node's account, where other programs leave hidden entries such as `.cache` and `.ssh`. */
export const mayPrecedeNode = (name: string): boolean => INITIAL_ENTRIES.has(name) || name.startsWith('.');

async function create(
  layout: DirectoryLayout,
  state: 'absent' | 'creating',
  options: OpenDirectoryOptions,
): Promise<void> {
  if (options.genesisBytes === undefined) {
    throw new StoreError(
      'GENESIS_REQUIRED',
      `${layout.path} holds no data directory, and no genesis is given to create one`,
      'Configure the genesis file of the cluster, or correct the path',
    );
  }
  try {
    await makeDirectory(layout.path);
    if (state === 'absent') await refuseForeignContent(layout);
    await mkdir(layout.lock, { recursive: true, mode: 0o700 });
    const lock = await explainLockFailure(
      layout,
      openKeyValueStore(await engineAt(options.engine, layout.lock)),
    );
    try {
      // Another process may have created it since this one looked.
      if ((await readVersion(layout)) !== 'complete')
        await createComponents(layout, options, options.genesisBytes);
    } finally {
      await lock.close();
    }
  } catch (error) {
    if (error instanceof StoreError) throw error;
    if (isDiskFull(error) || codeOf(error) === 'EIO') {
      throw new StorageFailedError(`creating ${layout.path} failed`, error);
    }
    throw unusable(layout.path, error);
  }
}

async function refuseForeignContent(layout: DirectoryLayout): Promise<void> {
  const found = await readdir(layout.path);
  const foreign = found.filter((name) => !mayPrecedeNode(name) && name !== 'VERSION.new');
  // If VERSION exists, another process has begun to create the directory, and the lock decides.
  if (foreign.length === 0 || found.includes('VERSION')) return;
  // A VERSION file beside anything else would turn the directory into a damaged one.
  const wasDataDirectory = foreign.some((name) => ['identity', 'raft', 'ledger'].includes(name));
  throw new StoreError(
    'DIRECTORY_NOT_EMPTY',
    `${layout.path} holds ${foreign.slice(0, 3).join(', ')} but no VERSION`,
    wasDataDirectory
      ? `Name an empty directory; if this was a data directory, restore its VERSION file from a copy, or ${REWRITE_VERSION}`
      : 'Name an empty directory, or move those files away',
  );
}

async function createComponents(
  layout: DirectoryLayout,
  options: OpenDirectoryOptions,
  genesisBytes: Uint8Array,
): Promise<void> {
  await writeVersion(layout, 'creating');
  const databases = [layout.raft, layout.ledger];
  for (const leftover of databases) await rm(leftover, { recursive: true, force: true });
  for (const directory of [layout.lock, ...databases, layout.spool, layout.keys]) {
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await chmod(directory, 0o700);
  }
  const identity: DirectoryIdentity = {
    clusterId: options.clusterId,
    nodeId: options.nodeId,
    incarnation: Uint8Array.from(randomBytes(16)),
    engine: options.engine,
    genesisSha256: sha256(genesisBytes),
  };
  await writeFileAtomically(layout.genesis, genesisBytes);
  await writeFileAtomically(layout.identity, encodeIdentity(identity));
  await createGuard(layout.guard, identity.incarnation);
  await createWitnessFile(layout.witness, identity.incarnation);
  await createDatabase(journalEngine(layout.raft), identity, initialLogContent());
  await createLedger(layout.ledger, identity);
  for (const directory of [layout.lock, layout.raft, layout.path]) await syncDirectory(directory);
  await writeVersion(layout, 'complete');
}

// ----------------------------------------------------------------------------------------------------------- opening

/** Closes one resource. Resources are closed in reverse order of opening, so the lock is last. */
type Closer = () => Promise<void>;

/** Either to run a node with this engine, or to inspect the directory read-only. */
type Purpose = Pick<OpenDirectoryOptions, 'engine' | 'damage'> | { readonly copy: PrivateCopy };

async function openComponents(
  layout: DirectoryLayout,
  named: DirectoryIdentity,
  genesis: Uint8Array,
  purpose: Purpose,
): Promise<DataDirectory> {
  const readOnly = 'copy' in purpose;
  const copy = readOnly ? purpose.copy : undefined;
  const damage = readOnly ? undefined : purpose.damage;
  const identity = readOnly ? named : { ...named, engine: purpose.engine };
  const copies: string[] = [];
  const slotFile: SlotFileOptions = { readOnly, unreadable: (what) => copies.push(what) };
  const closers: Closer[] = [];
  const closeAll = async (from = 0): Promise<void> => {
    const failures: unknown[] = [];
    for (const closer of closers.splice(from).reverse())
      await closer().catch((e: unknown) => failures.push(e));
    if (failures.length > 0) throw failures[0];
  };
  try {
    const openAt = async (engine: Engine, createIfMissing = false): Promise<KeyValueStore> => {
      const store = await openKeyValueStore(engine, { readOnly, createIfMissing });
      closers.push(() => store.close());
      return store;
    };
    // Both engines lock the same file in the same way, and open each other's empty databases.
    if (!readOnly)
      await explainLockFailure(layout, openAt(await engineAt(identity.engine, layout.lock), true));
    // The guard is opened before the log, so that beside a running node the log is newer and holds everything that the guard refers to.
    const guard = await openGuard(layout.guard, identity.incarnation, slotFile);
    closers.push(() => (readOnly ? guard.closeWithoutSaving() : guard.close()));
    const raft = await openAt(journalEngine(layout.raft));
    if (readOnly) await checkOwner(raft, layout.raft, identity);
    const { log, suspect }: FoundLog = readOnly
      ? { log: await openRaftLog(raft, guard, { readOnly }), suspect: null }
      : await openLogOrSuspect(raft, guard, () => checkOwner(raft, layout.raft, identity));
    closers.push(() => log.close());
    const witness = await openWitnessFile(layout.witness, identity.incarnation, slotFile);
    closers.push(() => witness.close());
    const openOwned = async (location: string): Promise<KeyValueStore> => {
      const database = await mapLedgerErrors(openAt(await engineAt(identity.engine, location, copy)));
      await mapLedgerErrors(checkOwner(database, location, identity));
      return database;
    };
    const openLedger = async (): Promise<OpenLedger> => {
      const [treeLocation, indexLocation] = ledgerDatabases(layout.ledger);
      // The index is opened first, so that beside a running node the tree is newer and holds everything that the snapshot refers to.
      const index = await openOwned(indexLocation);
      const tree = await openOwned(treeLocation);
      return openLedgerStore({ tree, index }, guard, () => raiseVersion(layout), {
        onDamage: damage?.tolerated,
        mergesTables: !readOnly,
      });
    };
    const openAsItIs = async (): Promise<OpenLedger> => {
      await requireOpenable(layout.ledger, identity.engine, !readOnly);
      const earlier = closers.length;
      try {
        return await (readOnly ? openLedger() : withOpeningMarker(layout.ledger, openLedger));
      } catch (error) {
        await closeAll(earlier).catch(() => undefined);
        throw error;
      }
    };
    const open = (): Promise<OpenLedger> =>
      damage === undefined
        ? openAsItIs()
        : openOrRebuild({ layout, identity, guard, witness }, openAsItIs, damage);
    if (!readOnly) await finishLedgerMove(layout, named);
    const { ledger, ledgerRebuilt } = readOnly
      ? { ledger: await open(), ledgerRebuilt: false }
      : await openOwnLedger({ layout, named, identity, guard, log, suspect, witness, open });
    let closing: Promise<void> | null = null;
    return {
      log,
      suspect,
      ledger,
      ledgerRebuilt,
      witness,
      get unreadable() {
        return raft.unreadable === null ? copies : [...copies, raft.unreadable];
      },
      directory: layout,
      identity,
      genesis,
      close: () => (closing ??= closeAll()),
    };
  } catch (error) {
    // The first error says what happened; one from closing would hide it.
    await closeAll().catch(() => undefined);
    throw error;
  }
}

/** Every database stores the incarnation, so that a swapped database, or one that has lost its first record, is detected. */
async function checkOwner(
  store: KeyValueStore,
  location: string,
  { incarnation }: DirectoryIdentity,
): Promise<void> {
  const value = await store.get(INCARNATION_KEY);
  const owner = value === undefined ? null : unseal(INCARNATION_KEY, value);
  if (owner !== null && equalBytes(owner, incarnation)) return;
  const what = `the database ${location} ${
    value === undefined
      ? 'has lost its first record'
      : owner === null
        ? 'has a damaged first record'
        : 'belongs to another node or incarnation'
  }`;
  throw location.endsWith('raft') ? new LogDamagedError('LOG_TAIL_LOST', what) : new LedgerDamagedError(what);
}
