/**
 * The encoding of a snapshot: the replicated state and the edge of the tree after one entry, for nodes that were left
 * behind.
 */

import { asBytes, decodeMap } from '#base/cbor-reader.js';
import { CborError, encode } from '#base/cbor.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import type { LedgerSnapshot } from './storage.js';

export type SnapshotBody = Pick<LedgerSnapshot, 'size' | 'edge' | 'tail' | 'state'>;

const VERSION = 1;
/** Generous, because the whole replicated state is inside, but still a limit. */
export const MAX_SNAPSHOT_BYTES = 1 << 30;

export function encodeSnapshot({ size, edge, tail, state }: SnapshotBody): Uint8Array {
  return encode({ v: VERSION, size, edge: edge.map((level) => [...level]), tail: [...tail], state });
}

/** @throws CborError for anything that `encodeSnapshot` would not have written */
export function decodeSnapshot(bytes: Uint8Array): SnapshotBody {
  return decodeMap(
    bytes,
    'snapshot',
    (reader) => {
      reader.version(VERSION);
      return {
        size: reader.uint('size'),
        edge: reader.array('edge', (level, path) => {
          if (!Array.isArray(level)) throw new CborError('wrongType', path, 'a list is expected');
          return level.map((hash: unknown) => asBytes(hash as Uint8Array, { length: HASH_BYTES }, path));
        }),
        tail: reader.array('tail', (leaf, path) => asBytes(leaf, {}, path)),
        state: reader.bytes('state'),
      };
    },
    { maxBytes: MAX_SNAPSHOT_BYTES, maxDepth: 4 },
  );
}
