/**
 * Keys and values of the ledger's two databases, and their encodings.
 *
 *   tree/    't' position u64, part u8 → full entry bundle (part 0) or full tile of level L (part 1 + L), as in C2SP
 *                                        tlog-tiles                                               'N' → id of the data directory
 *   index/   'D' hash [32]             → salt [16] ‖ bytes
 *            'C' tree size u64         → signed note
 *            'I', 'J'                  → snapshot (CBOR): the newest, and the one that was synced last   'N' → as in tree/
 *            'F'                       → origin (CBOR)    'P' → the snapshot kept for others, as src/node/core encodes it
 *            'L'                       → the last applied entry (CBOR)    'M' → how far ./table-merge.ts has come
 *            'W' number u64            → the oldest number that is kept (./write-numbers.ts)
 *            'S'                       → written by `sync`: the number of the last write
 *
 * The position is the number of the entry bundle with which a value became full, so that the tree's keys ascend in the order in which they
 * are written: only its newest tables overlap (`withMergeMarker`), and old ones are never rewritten. For the same reason, values that are
 * overwritten often are kept in `index`. Every value has a checksum (../sealed-value.ts); bundles may be compressed (./full-bundle.ts).
 */

import type {
  AppliedPosition,
  FillPosition,
  LedgerSnapshot,
  LedgerOrigin,
  LedgerWrites,
} from '#audit/storage.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import type { DetachedBody } from '#audit/types.js';
import { encode } from '#base/cbor.js';
import { asBytes, decodeMap, readMap, type CborReader } from '#base/cbor-reader.js';
import { messageOf } from '#base/thrown.js';
import { LedgerDamagedError, StoreError } from '../errors.js';
import { sealBundle, unsealBundle } from './full-bundle.js';
import type { Operation } from '../engines/kv.js';
import { readUint53, writeUint53 } from '../raft-log/block.js';
import { seal, unseal, unsealAny } from '../sealed-value.js';

const HASH = 32;
const SALT = 16;

export const LEDGER_PREFIXES = { body: 0x44, checkpoint: 0x43 } as const;
export const SNAPSHOT_KEY = Uint8Array.of(0x49);
export const SYNCED_SNAPSHOT_KEY = Uint8Array.of(0x4a);
export const LAST_APPLIED_KEY = Uint8Array.of(0x4c);
export const MERGE_KEY = Uint8Array.of(0x4d);
export const SYNC_KEY = Uint8Array.of(0x53);
export const ORIGIN_KEY = Uint8Array.of(0x46);
export const KEPT_KEY = Uint8Array.of(0x50);

/** The size limit is generous, because the snapshot contains the replicated state. */
const SNAPSHOT_LIMITS = { maxBytes: 1 << 30, maxDepth: 16 };

/** Sorts after every other key, like the log's blocks. */
const TREE_PREFIX = 0x74; // t
const BUNDLE = 0;
/** The part number of an empty value that is written to sync the writes before it, or to make tables overlap. */
const MARKER = 0xff;

export const bundleKey = (index: number): Uint8Array => treeKey(index, BUNDLE);
/** Decodes a value from `OpenLedger.storedBundle` into its leaves; null if it is damaged. Any thread can call this. */
export const storedBundle = (index: number, value: Uint8Array): readonly Uint8Array[] | null =>
  unsealBundle(bundleKey(index), value);
export const tileKey = (level: number, index: number): Uint8Array =>
  treeKey((index + 1) * TILE_WIDTH ** level - 1, 1 + level);
export const markerKey = (position: number): Uint8Array => treeKey(position, MARKER);

export const isMarkerKey = (key: Uint8Array): boolean => key[0] === TREE_PREFIX && key[9] === MARKER;

/** Bundles whose tables are merged: about 55 MB, or 14 hours of 100 TSAs. */
const MERGED_BUNDLES = 1_024;

/**
 * Adds a marker at the end of the group of bundles to which the batch belongs. The group's tables then overlap, so the engine merges them.
 * Otherwise it would keep a table for every 4 MB, and each new table would cost time in proportion to the number of all tables.
 */
export function withMergeMarker(batch: readonly Operation[]): readonly Operation[] {
  const bundle = batch.map(({ key }) => placeOf(key)).findLast((place) => place?.series === 'bundle ');
  if (bundle == null) return batch;
  const groupEnd = (Math.floor(bundle.index / MERGED_BUNDLES) + 1) * MERGED_BUNDLES - 1;
  return [...batch, putSealed(markerKey(groupEnd), new Uint8Array())];
}

function treeKey(position: number, part: number): Uint8Array {
  const key = Buffer.allocUnsafe(10);
  key[0] = TREE_PREFIX;
  writeUint53(key, position, 1);
  key[9] = part;
  return key;
}

/** The series (bundles, or tiles of one level) of a tree key and its index there; null for any other key. */
export function placeOf(key: Uint8Array): { readonly series: string; readonly index: number } | null {
  if (key[0] !== TREE_PREFIX) return null;
  const position = readUint53(new DataView(key.buffer, key.byteOffset, key.byteLength), 1);
  const part = key[9] ?? MARKER;
  if (part === MARKER) return null;
  if (part === BUNDLE) return { series: 'bundle ', index: position };
  const level = part - 1;
  return { series: `tile ${level}/`, index: (position + 1) / TILE_WIDTH ** level - 1 };
}

export function checkpointKey(size: number): Uint8Array {
  const key = Buffer.allocUnsafe(9);
  key[0] = LEDGER_PREFIXES.checkpoint;
  writeUint53(key, size, 1);
  return key;
}

export const bodyKey = (hash: Uint8Array): Uint8Array => Uint8Array.of(LEDGER_PREFIXES.body, ...hash);

/** The decoded payload. @throws LedgerDamagedError when it is not what was sealed under this key */
export function decodeSealedValue<T>(
  key: Uint8Array,
  value: Uint8Array,
  name: string,
  decode: (payload: Uint8Array) => T | null,
): T {
  const payload = unseal(key, value);
  return requireIntact(payload === null ? null : decode(payload), name);
}

/** Accepts any seal version. @throws LedgerDamagedError if the checksum is wrong for this key */
export function requireSealed(key: Uint8Array, value: Uint8Array, name: string): void {
  requireIntact(unsealAny(key, value), name);
}

export function requireIntact<T>(found: T | null, name: string): T {
  if (found === null) throw new LedgerDamagedError(`the ledger's ${name} is damaged`);
  return found;
}

/** Reports a failure to open or read a database as damage of the ledger. */
export async function mapLedgerErrors<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (error instanceof StoreError && !/^STORAGE_(OPEN|READ)_FAILED$/.test(error.code)) throw error;
    throw new LedgerDamagedError(error instanceof StoreError ? error.what : messageOf(error), error);
  }
}

export const putSealed = (key: Uint8Array, payload: Uint8Array): Operation => ({
  type: 'put',
  key,
  value: seal(key, payload),
});

/** @throws RangeError for a tile or bundle that is not full: only full ones are stored on their own. */
export async function treeOperations(
  { bundles, tiles }: Pick<LedgerWrites, 'bundles' | 'tiles'>,
  compress: boolean,
): Promise<readonly Operation[]> {
  const operations: Operation[] = [];
  // Bundles are compressed one at a time, because the same thread pool also syncs the log.
  for (const { index, leaves, compressed } of bundles) {
    const key = bundleKey(index);
    operations.push({ type: 'put', key, value: await sealBundle(key, leaves, compress, compressed) });
  }
  for (const { level, index, hashes } of tiles) {
    if (hashes.length !== TILE_WIDTH * HASH) throw new RangeError(`tile ${level}/${index} is not full`);
    operations.push(putSealed(tileKey(level, index), hashes));
  }
  return operations;
}

/** All index writes except the snapshot. @throws RangeError for a body whose hash or salt has the wrong length */
export function indexOperations(
  writes: Pick<LedgerWrites, 'bodies' | 'checkpoints' | 'origin' | 'kept'>,
): Operation[] {
  const operations: Operation[] = [];
  for (const { hash, salt, bytes } of writes.bodies) {
    if (hash.length !== HASH || salt.length !== SALT)
      throw new RangeError('a body has a hash of 32 and a salt of 16 bytes');
    operations.push(putSealed(bodyKey(hash), Buffer.concat([salt, bytes])));
  }
  for (const { size, note } of writes.checkpoints) operations.push(putSealed(checkpointKey(size), note));
  if (writes.origin !== undefined) operations.push(putSealed(ORIGIN_KEY, encodeOrigin(writes.origin)));
  if (writes.kept !== undefined) operations.push(putSealed(KEPT_KEY, writes.kept));
  return operations;
}

export function encodeSnapshot(snapshot: LedgerSnapshot): Uint8Array {
  return encode({
    v: 1,
    appliedIndex: snapshot.appliedIndex,
    appliedTime: snapshot.appliedTime,
    size: snapshot.size,
    edge: snapshot.edge,
    tail: snapshot.tail,
    state: snapshot.state,
  });
}

export const decodeSnapshot = (bytes: Uint8Array): LedgerSnapshot =>
  decodeRecord(bytes, 'image', (reader) => ({
    appliedIndex: reader.uint('appliedIndex'),
    appliedTime: reader.int64('appliedTime'),
    size: reader.uint('size'),
    edge: reader.array('edge', (level, path) => {
      if (!Array.isArray(level)) throw new LedgerDamagedError(`${path} is not a list`);
      return level.map((hash: unknown) => asBytes(hash as Uint8Array, { length: HASH }, path));
    }),
    tail: reader.array('tail', (leaf, path) => asBytes(leaf, {}, path)),
    state: reader.bytes('state'),
  }));

/** @throws LedgerDamagedError for anything but a map of version 1 */
function decodeRecord<T>(bytes: Uint8Array, name: string, read: (reader: CborReader) => T): T {
  try {
    return decodeMap(
      bytes,
      name,
      (reader) => {
        const version = reader.uint('v');
        if (version === 1) return read(reader);
        throw new LedgerDamagedError(`the ledger's ${name} has unknown version ${version}`);
      },
      SNAPSHOT_LIMITS,
    );
  } catch (error) {
    if (error instanceof StoreError) throw error;
    throw new LedgerDamagedError(`the ledger's ${name} cannot be read: ${messageOf(error)}`, error);
  }
}

export const encodeLastApplied = ({ index, term }: AppliedPosition): Uint8Array =>
  encode({ v: 1, index, term });

export const decodeLastApplied = (bytes: Uint8Array): AppliedPosition =>
  decodeRecord(bytes, 'last applied entry', (reader) => ({
    index: reader.uint('index'),
    term: reader.uint('term'),
  }));

export function encodeOrigin(origin: LedgerOrigin): Uint8Array {
  const { appliedIndex, appliedTerm, time, size, present, next } = origin;
  return encode({
    v: 1,
    appliedIndex,
    appliedTerm,
    time,
    size,
    present,
    next: next === null ? null : { ...next },
    ...(origin.hasBodies && { hasBodies: true }),
  });
}

export const decodeOrigin = (bytes: Uint8Array): LedgerOrigin =>
  decodeRecord(bytes, 'origin', (reader) => {
    const next = reader.value('next');
    return {
      appliedIndex: reader.uint('appliedIndex'),
      appliedTerm: reader.uint('appliedTerm'),
      time: reader.int64('time'),
      size: reader.uint('size'),
      present: reader.uint('present'),
      next: next === null ? null : readMap(next, 'origin.next', readPosition),
      ...(reader.optionalBool('hasBodies') === true && { hasBodies: true }),
    };
  });

function readPosition(reader: CborReader): FillPosition {
  const kind = reader.oneOf('kind', ['tile', 'bundle', 'body']);
  switch (kind) {
    case 'tile':
      return { kind, level: reader.uint('level'), index: reader.uint('index') };
    case 'bundle':
      return { kind, index: reader.uint('index') };
    case 'body':
      return { kind, after: reader.bytes('after', { length: HASH }) };
  }
}

export function decodeTile(payload: Uint8Array): Uint8Array | null {
  return payload.length === TILE_WIDTH * HASH ? payload : null;
}

export function decodeBody(hash: Uint8Array, payload: Uint8Array): DetachedBody | null {
  return payload.length < SALT
    ? null
    : { hash: hash.slice(), salt: payload.subarray(0, SALT), bytes: payload.subarray(SALT) };
}
