/**
 * The child process in which ./rebuild.ts copies what is readable from a damaged ledger into a new one. It notes each step in a file before
 * it takes it, so that a step in which the engine aborts can be skipped. It prints `done`, or why it failed.
 *
 * Arguments: `ENGINE TREE INDEX TARGET BUNDLES STEP_FILE FIRST_STEP`. TREE or INDEX is empty if nothing of it can be read.
 */

import { openSync, writeSync } from 'node:fs';
import { decodeKeptSnapshot } from '#audit/kept-snapshot.js';
import { fullTiles, tilesWith } from '#audit/tiles.js';
import { equalBytes } from '#base/bytes.js';
import { messageOf } from '#base/thrown.js';
import { ledgerDatabases } from '../directory-files.js';
import { engineAt, type DiskEngine } from '../engines/engine.js';
import { openKeyValueStore, type KeyRange, type KeyValueStore, type Operation } from '../engines/kv.js';
import { memoryEngine } from '../engines/memory.js';
import { StoreError } from '../errors.js';
import type { LedgerDatabases } from '../ledger/check.js';
import {
  bundleKey,
  decodeSnapshot,
  decodeOrigin,
  SNAPSHOT_KEY,
  KEPT_KEY,
  LEDGER_PREFIXES,
  markerKey,
  ORIGIN_KEY,
  putSealed,
  SYNC_KEY,
  SYNCED_SNAPSHOT_KEY,
  tileKey,
  withMergeMarker,
} from '../ledger/values.js';
import { endProcess } from '../process-end.js';
import { INCARNATION_KEY } from '../raft-log/outline.js';
import { unseal, unsealAny } from '../sealed-value.js';
import { checkpointRange, keyAfter, readSealed, unlessDamaged } from './diagnosis.js';

type Put = Extract<Operation, { type: 'put' }>;

const [engine, treePath, indexPath, targetPath, cosignedBundles, stepFile, firstStep] = process.argv.slice(
  2,
) as [DiskEngine, string, string, string, string, string, string];
const parent = process.ppid;

async function openLedger(
  [tree, index]: readonly [string, string],
  readOnly: boolean,
): Promise<LedgerDatabases> {
  const open = async (path: string): Promise<KeyValueStore> =>
    path === ''
      ? openKeyValueStore(memoryEngine())
      : openKeyValueStore(await engineAt(engine, path, 'beside'), { readOnly, createIfMissing: false });
  return { tree: await open(tree), index: await open(index) };
}

async function readPayload(database: KeyValueStore, key: Uint8Array): Promise<Uint8Array | null> {
  const value = await readSealed(database, key);
  return value instanceof Uint8Array ? unseal(key, value) : null;
}

async function requireSameOwner(source: KeyValueStore, target: KeyValueStore): Promise<void> {
  const found = await readPayload(source, INCARNATION_KEY);
  const expected = await readPayload(target, INCARNATION_KEY);
  if (found !== null && expected !== null && !equalBytes(found, expected))
    throw new Error('it belongs to another node or incarnation');
}

/** Copies the newest readable snapshot. Without one, the node replays its log, or installs the snapshot of a peer. */
async function copyState(source: KeyValueStore, target: KeyValueStore): Promise<void> {
  const snapshot =
    (await readPayload(source, SNAPSHOT_KEY)) ?? (await readPayload(source, SYNCED_SNAPSHOT_KEY));
  if (snapshot === null) return;
  const { appliedIndex } = decodeSnapshot(snapshot);
  const origin = await readPayload(source, ORIGIN_KEY);
  const kept = await readPayload(source, KEPT_KEY);
  // A damaged table can uncover an earlier snapshot, to which the other values do not belong.
  if (origin !== null && decodeOrigin(origin).appliedIndex > appliedIndex) return;
  const operations = [putSealed(SNAPSHOT_KEY, snapshot), putSealed(SYNCED_SNAPSHOT_KEY, snapshot)];
  if (origin !== null) operations.push(putSealed(ORIGIN_KEY, origin));
  if (kept !== null && (decodeKeptSnapshot(kept)?.index ?? Infinity) <= appliedIndex)
    operations.push(putSealed(KEPT_KEY, kept));
  await target.batch(operations, false);
}

/** Reads by key, because an iterator can silently skip or stop at damage. */
async function copyBundle(source: KeyValueStore, target: KeyValueStore, bundle: number): Promise<void> {
  const operations: Put[] = [];
  for (const key of [
    bundleKey(bundle),
    ...tilesWith(bundle).map(({ level, index }) => tileKey(level, index)),
  ]) {
    const value = await readSealed(source, key);
    if (value instanceof Uint8Array) operations.push({ type: 'put', key, value });
  }
  await target.batch(withMergeMarker(operations), false);
}

/** A page of values is lost as a whole if any table below it is damaged. Single reads then get past that table. */
async function readRange(source: KeyValueStore, { gte, lt }: Required<KeyRange>): Promise<readonly Put[]> {
  const found: Put[] = [];
  const next = (): Uint8Array => (found.length === 0 ? gte : keyAfter((found.at(-1) as Put).key));
  const visit = (key: Uint8Array, value: Uint8Array): boolean => {
    if (Buffer.compare(key, next()) >= 0) found.push({ type: 'put', key, value });
    return true;
  };
  if ((await unlessDamaged(source.iterate({ gte, lt }, visit), null)) !== null) return found;
  for (let count = -1; count < found.length;) {
    count = found.length;
    await unlessDamaged(
      source.iterate({ gte: next(), lt, limit: 1 }, (key, value) => !visit(key, value)),
      null,
    );
  }
  return found;
}

const isIntact = ({ key, value }: Put): boolean => unsealAny(key, value) !== null;

async function copyBodies(source: KeyValueStore, target: KeyValueStore, firstByte: number): Promise<void> {
  const gte = Uint8Array.of(LEDGER_PREFIXES.body, firstByte);
  const bodies = await readRange(source, { gte, lt: Buffer.concat([gte, Buffer.alloc(32, 0xff)]) });
  await target.batch(bodies.filter(isIntact), false);
}

/** All or none: nothing says how many there must be, so the node fetches only those of bundles that have none. */
async function copyCheckpoints(source: KeyValueStore, target: KeyValueStore, bundle: number): Promise<void> {
  const checkpoints = await readRange(source, checkpointRange(bundle));
  if (checkpoints.every(isIntact)) await target.batch(checkpoints, false);
}

async function salvage(): Promise<void> {
  const source = await openLedger([treePath, indexPath], true);
  const target = await openLedger(ledgerDatabases(targetPath), false);
  const file = openSync(stepFile, 'w', 0o600);
  let steps = 0;
  const step = async (work: () => Promise<void>): Promise<void> => {
    if (process.ppid !== parent) throw new Error('the node has ended');
    if (++steps < Number(firstStep)) return;
    writeSync(file, String(steps), 0);
    await work();
  };
  await step(() => requireSameOwner(source.tree, target.tree));
  await step(() => requireSameOwner(source.index, target.index));
  await step(() => copyState(source.index, target.index));
  const snapshot = await readPayload(target.index, SNAPSHOT_KEY);
  const bundles = Math.max(
    Number(cosignedBundles),
    snapshot === null ? 0 : fullTiles(decodeSnapshot(snapshot).size, 0),
  );
  for (let byte = 0; byte < 256; byte++) await step(() => copyBodies(source.index, target.index, byte));
  for (let bundle = 0; bundle <= bundles; bundle++)
    await step(() => copyCheckpoints(source.index, target.index, bundle));
  for (let bundle = 0; bundle < bundles; bundle++)
    await step(() => copyBundle(source.tree, target.tree, bundle));
  await target.tree.flush(putSealed(markerKey(bundles), new Uint8Array()));
  await target.index.flush(putSealed(SYNC_KEY, new Uint8Array()));
}

try {
  await salvage();
  process.stdout.write('done');
} catch (error) {
  process.stdout.write(error instanceof StoreError ? error.what : messageOf(error));
}
endProcess(0);
