/**
 * The `head` file of a backup. It holds everything that changes between runs, so that one rename replaces a backup by its successor. It is
 * a CBOR map followed by its SHA-256, which detects accidental damage; the checkpoint protects against forgery
 * (src/node/core/catch-up/published-state.ts).
 */

import type { LedgerSnapshot } from '#audit/storage.js';
import { concat, equalBytes, hexOf } from '#base/bytes.js';
import { asBytes, decodeMap, orNull, type CborReader } from '#base/cbor-reader.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { logIndex, term, type Entry } from '#raft/types.js';
import { decodeSnapshot, encodeSnapshot } from '../ledger/values.js';

/** The name of a document or a detached body. */
export interface SaltedName {
  /** SHA-256(salt ‖ contents). */
  readonly hash: Uint8Array;
  readonly salt: Uint8Array;
}

export interface BackupHead {
  /** The node whose ledger was copied. All nodes have the same ledger. */
  readonly node: string;
  /** The published checkpoint with which the backup ends, as a signed note. */
  readonly checkpoint: Uint8Array;
  /** Tree and state at that checkpoint. */
  readonly snapshot: LedgerSnapshot;
  /** The last snapshot that a record proves (src/audit/kept-snapshot.ts); null if a replay starts from the genesis. */
  readonly kept: Uint8Array | null;
  /** The consensus log entries that lead from the kept snapshot to `snapshot`. */
  readonly entries: readonly Entry[];
  readonly bodies: readonly SaltedName[];
  readonly documents: readonly SaltedName[];
}

const VERSION = 1;
const HASH = 32;
const SALT = 16;
/** The size limit is generous, because the head contains the replicated state twice. */
const LIMITS = { maxBytes: 2 ** 31 - 1, maxDepth: 4 };

export const fileNameOf = ({ hash, salt }: SaltedName): string => `${hexOf(hash)}.${hexOf(salt)}`;

export function encodeHead(head: BackupHead): Uint8Array {
  const { node, checkpoint, kept } = head;
  const packed = ({ hash, salt }: SaltedName): Uint8Array => concat([hash, salt]);
  const map = encode({
    v: VERSION,
    node,
    checkpoint,
    image: encodeSnapshot(head.snapshot),
    kept: kept ?? undefined,
    entries: head.entries.map(({ term, kind, time, payload }) => ({ term, kind, time, payload })),
    bodies: head.bodies.map(packed),
    documents: head.documents.map(packed),
  });
  return concat([map, sha256(map)]);
}

/** Null for anything that `encodeHead` would not have written. */
export function decodeHead(bytes: Uint8Array): BackupHead | null {
  const map = bytes.subarray(0, -HASH);
  if (!equalBytes(sha256(map), bytes.subarray(-HASH))) return null;
  return orNull(() => decodeMap(map, 'head', read, LIMITS));
}

function read(reader: CborReader): BackupHead {
  reader.version(VERSION);
  const snapshot = decodeSnapshot(reader.bytes('image'));
  const entries = reader.maps('entries', (entry) => ({
    term: term(entry.uint('term')),
    kind: entry.oneOf('kind', ['command', 'noop', 'config']),
    time: entry.int64('time'),
    payload: entry.bytes('payload'),
  }));
  const first = Math.max(1, snapshot.appliedIndex - entries.length + 1);
  return {
    node: reader.text('node'),
    checkpoint: reader.bytes('checkpoint'),
    snapshot,
    kept: reader.optionalBytes('kept') ?? null,
    entries: entries.map((entry, at) => ({ ...entry, index: logIndex(first + at) })),
    bodies: names(reader, 'bodies'),
    documents: names(reader, 'documents'),
  };
}

const names = (reader: CborReader, key: string): readonly SaltedName[] =>
  reader.array(key, (value, path) => {
    const both = asBytes(value, { length: HASH + SALT }, path);
    return { hash: both.slice(0, HASH), salt: both.slice(HASH) };
  });
