/**
 * Copies a stopped node's ledger into another engine, value by value, and replaces the old ledger with the copy. Both engines must load.
 *
 * The copy is read back from disk and compared before anything else changes. If the process is killed, either the old or the new ledger is
 * current, and the next start removes the leftovers (./directory.ts).
 *
 * After an earlier change of engine, the old ledger may still exist in the target engine while the current ledger is still fetching records
 * (./successor-ledger.ts). The old ledger may then be the only complete one. In that case it becomes current again, and the unfinished ledger
 * is set aside.
 */

import { createHash } from 'node:crypto';
import { mkdir, rename, rm } from 'node:fs/promises';
import { syncDirectory } from '#platform/files/atomic-file.js';
import { isDiskFull } from '#platform/files/disk-full.js';
import {
  layoutOf,
  ledgerDatabases,
  readIdentity,
  type DirectoryIdentity,
  type DirectoryLayout,
  requireComplete,
} from '../directory-files.js';
import { explainLockFailure, requireOwnership } from '../directory-lock.js';
import { engineAt, type DiskEngine } from '../engines/engine.js';
import { LedgerDamagedError, StorageFailedError, StoreError } from '../errors.js';
import { openGuard } from '../raft-log/guard.js';
import { extentOf, withLedger, type LedgerExtent } from './idle-ledger.js';
import { openKeyValueStore, withStore, type KeyValueStore, type Operation } from '../engines/kv.js';
import {
  createLedger,
  discardLedger,
  isDirectory,
  ledgerPathForEngine,
  switchEngine,
  requireSpaceForMove,
  finishLedgerMove,
} from './directory.js';
import { requireOpenable } from './probe.js';
import { mapLedgerErrors, requireSealed, isMarkerKey, withMergeMarker } from './values.js';
import { INCARNATION_KEY } from '../raft-log/outline.js';

/** Bytes that are read, and then written, at once. */
const PAGE_BYTES = 4 << 20;

export interface MoveProgress {
  /** Bytes that were read, and about how many there are to read. */
  readonly done: number;
  readonly total: number;
}

interface Copied {
  readonly values: number;
  readonly bytes: number;
}

export type MoveResult =
  /** The ledger was in this engine already. */
  | { readonly how: 'not' }
  | ({ readonly how: 'copied'; readonly from: DiskEngine } & Copied)
  /** The former ledger in this engine is current again. */
  | { readonly how: 'returned'; readonly from: DiskEngine };

/** @throws StoreError if the node is running, the ledger is damaged, or space is short; nothing has changed then */
export async function moveLedger(
  path: string,
  to: DiskEngine,
  progress: (progress: MoveProgress) => void,
): Promise<MoveResult> {
  const layout = layoutOf(path);
  await requireComplete(
    layout,
    'Correct `dataDirectory` in the configuration; a node that has never run has nothing to move',
  );
  const identity = await readIdentity(layout);
  await requireOwnership(layout);
  const lock = await explainLockFailure(layout, openKeyValueStore(await engineAt(to, layout.lock)));
  try {
    await finishLedgerMove(layout, identity);
    if (identity.engine === to) return { how: 'not' };
    return (await mustReturn(layout, identity, to))
      ? await returnTo(layout, identity, to)
      : await exchange(layout, identity, to, progress);
  } catch (error) {
    if (error instanceof StoreError || !isDiskFull(error)) throw error;
    throw new StorageFailedError('writing the new ledger failed', error);
  } finally {
    await lock.close();
  }
}

type Extent = Pick<LedgerExtent, 'complete' | 'size'>;

const holdsAllOf = (one: Extent, other: Extent): boolean => one.complete && one.size >= other.size;

/** Whether a former ledger in the target engine has records that the current one lacks. @throws StoreError if both may lack some */
async function mustReturn(
  layout: DirectoryLayout,
  { engine }: DirectoryIdentity,
  to: DiskEngine,
): Promise<boolean> {
  const left = ledgerPathForEngine(layout, to);
  if (!(await isDirectory(left))) return false;
  const own = await readExtent(layout.ledger, engine).catch((error: unknown): Extent => {
    if (error instanceof LedgerDamagedError) return { complete: false, size: 0 };
    throw error;
  });
  const other = await readExtent(left, to);
  if (holdsAllOf(own, other)) return false;
  if (other.complete) return true;
  throw new StoreError(
    'ENGINE_MISMATCH',
    `neither the ledger in ${engine} nor ${left} is known to have all records; nothing has changed`,
    `Start the node with \`store: { engine: ${engine} }\`, and wait until it no longer says CATCHING_UP or FETCHING_HISTORY: then the ledger can move`,
  );
}

async function readExtent(location: string, engine: DiskEngine): Promise<Extent> {
  await requireOpenable(location, engine);
  return withLedger({ location, engine, readOnly: false }, extentOf);
}

/** Nothing is removed here: the node does that once the current ledger is complete. */
async function returnTo(
  layout: DirectoryLayout,
  identity: DirectoryIdentity,
  to: DiskEngine,
): Promise<MoveResult> {
  // The former ledger may be older than the durable index that the guard holds for the other one.
  const guard = await openGuard(layout.guard, identity.incarnation, {
    readOnly: false,
    unreadable: () => undefined,
  });
  await guard.save({ ledgerIndex: 0 });
  await guard.close();
  await finishLedgerMove(layout, await switchEngine(layout, identity, to));
  return { how: 'returned', from: identity.engine };
}

async function exchange(
  layout: DirectoryLayout,
  identity: DirectoryIdentity,
  to: DiskEngine,
  progress: (progress: MoveProgress) => void,
): Promise<MoveResult> {
  const from = identity.engine;
  const unfinished = `${layout.ledger}.new`;
  await rm(unfinished, { recursive: true, force: true });
  await requireOpenable(layout.ledger, from);
  const total = await requireSpaceForMove(layout);
  let copied: Copied;
  try {
    copied = await copyLedger(layout, identity, { to, total, place: unfinished }, progress);
  } catch (error) {
    // On a full disk a partial copy would take the space that the node needs.
    await rm(unfinished, { recursive: true, force: true });
    throw error;
  }
  // A former ledger at that path has nothing that the copy lacks.
  await discardLedger(layout, ledgerPathForEngine(layout, to));
  await rename(unfinished, ledgerPathForEngine(layout, to));
  await finishLedgerMove(layout, await switchEngine(layout, identity, to));
  await discardLedger(layout, ledgerPathForEngine(layout, from));
  return { how: 'copied', from, ...copied };
}

interface Copy {
  readonly to: DiskEngine;
  readonly place: string;
  readonly total: number;
}

async function copyLedger(
  layout: DirectoryLayout,
  identity: DirectoryIdentity,
  { to, place, total }: Copy,
  progress: (progress: MoveProgress) => void,
): Promise<Copied> {
  await mkdir(place, { mode: 0o700 });
  await createLedger(place, { ...identity, engine: to });
  let values = 0;
  let bytes = 0;
  let done = 0;
  // Everything is read twice: from the old ledger, and from the new one.
  const count = (size: number): void => progress({ done: (done += size), total: Math.max(2 * total, done) });
  const targets = ledgerDatabases(place);
  for (const [at, location] of ledgerDatabases(layout.ledger).entries()) {
    const target = await engineAt(to, targets[at] ?? '');
    const source = await engineAt(identity.engine, location, 'beside');
    const copying = withStore(source, (from) =>
      withStore(target, (into) => copy(from, into, count), { readOnly: false }),
    );
    const read = await mapLedgerErrors(copying);
    // A fresh handle reads the copy back from disk.
    const written = await mapLedgerErrors(
      withStore(target, (store) => scanStore(store, count), { readOnly: false }),
    );
    if (written.digest !== read.digest)
      throw new LedgerDamagedError(`the copy of ${location} differs from it`);
    values += read.values;
    bytes += read.bytes;
  }
  await requireUsable(layout, identity, place, to);
  for (const directory of [...targets, place, layout.path]) await syncDirectory(directory);
  return { values, bytes };
}

interface Read {
  readonly values: number;
  readonly bytes: number;
  /** The hash of all keys and values, in order. Markers are left out, because the copy may get more of them. */
  readonly digest: string;
}

async function copy(from: KeyValueStore, into: KeyValueStore, count: (bytes: number) => void): Promise<Read> {
  const read = await scanStore(from, count, (page) => into.batch(withMergeMarker(page), false));
  const owner = await from.get(INCARNATION_KEY);
  if (owner === undefined) throw new LedgerDamagedError('the ledger has lost its first record');
  // Rewriting an existing value with a flush makes all earlier writes durable.
  await into.flush({ type: 'put', key: INCARNATION_KEY, value: owner });
  return read;
}

/** Reads page by page, because a visitor cannot await. @throws LedgerDamagedError at the first value with a wrong checksum */
async function scanStore(
  store: KeyValueStore,
  count: (bytes: number) => void,
  take: (page: readonly Operation[]) => Promise<void> = () => Promise.resolve(),
): Promise<Read> {
  const hash = createHash('sha256');
  let values = 0;
  let total = 0;
  let next: Uint8Array = new Uint8Array(0);
  for (;;) {
    const page: Operation[] = [];
    let bytes = 0;
    await mapLedgerErrors(
      store.iterate({ gte: next }, (key, value) => {
        const name = Buffer.from(key).toString('hex');
        requireSealed(key, value, `value under ${name}`);
        if (!isMarkerKey(key)) hash.update(`${name} ${value.length} `).update(value);
        page.push({ type: 'put', key: key.slice(), value: value.slice() });
        bytes += key.length + value.length;
        return bytes < PAGE_BYTES;
      }),
    );
    const last = page.at(-1);
    if (last === undefined) return { values, bytes: total, digest: hash.digest('hex') };
    await take(page);
    count(bytes);
    values += page.length;
    total += bytes;
    next = Uint8Array.of(...last.key, 0);
  }
}

/** Opens the copy as the next start will. @throws LedgerDamagedError */
async function requireUsable(
  layout: DirectoryLayout,
  { incarnation }: DirectoryIdentity,
  place: string,
  to: DiskEngine,
): Promise<void> {
  const guard = await openGuard(layout.guard, incarnation, { readOnly: true, unreadable: () => undefined });
  await guard.closeWithoutSaving();
  await withLedger({ location: place, engine: to, readOnly: false, guard }, () => Promise.resolve());
}
