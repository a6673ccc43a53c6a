/**
 * The messages with which a lagging node pulls a snapshot of the replicated state in parts, and then the ledger's tiles, bundles and
 * bodies. They use the bulk lane. Each message may be lost or repeated, so a response repeats the parameters of its request.
 */

import { logIndex, term as asTerm, type Entry } from '#raft/types.js';
import { hashes, publicationBody, readPublication, type PublicationProof } from '#audit/kept-snapshot.js';
import type { DetachedBody } from '#audit/types.js';
import { orNull, asBytes, decodeMap, type CborReader } from '#base/cbor-reader.js';
import { encode, type CborLimits, type CborObject } from '#base/cbor.js';
import { MAX_BUNDLE_BYTES, MAX_LEAF_BYTES, TILE_WIDTH } from '#audit/tiles.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import type { DocumentPiece } from '#platform/wire/node-types.js';

/** The proof of a snapshot: the record of its state's digest is in a published log that continues its tree. */
export interface SnapshotProof {
  /** The record and its position. */
  readonly leaf: Uint8Array;
  readonly leafIndex: number;
  readonly publication: PublicationProof;
  /**
   * Proves that the snapshot's tree continues the tree of the requester's size. The root is included to distinguish a wrong proof from a
   * different history. Absent if there is nothing to continue.
   */
  readonly prefix?: { readonly root: Uint8Array; readonly path: readonly Uint8Array[] };
}

/** The messages about documents (./documents.ts). */
export type DocumentMessage =
  | { readonly kind: 'askDocument'; readonly hash: Uint8Array; readonly at: number }
  /** `piece` is null if the sender does not have the document. */
  | { readonly kind: 'document'; readonly hash: Uint8Array; readonly piece: DocumentPiece | null }
  /** Asks the receiver to fetch these documents and to confirm it. The sender has them, or knows who does. */
  | { readonly kind: 'wantDocuments'; readonly hashes: readonly Uint8Array[] }
  | { readonly kind: 'haveDocuments'; readonly hashes: readonly Uint8Array[] };

const documentKinds: readonly string[] = [
  'askDocument',
  'document',
  'wantDocuments',
  'haveDocuments',
] satisfies DocumentMessage['kind'][];

export const isAboutDocuments = (message: SnapshotMessage): message is DocumentMessage =>
  documentKinds.includes(message.kind);

/** The messages with which a node repairs damage (src/node/runtime/integrity). The answer repeats the `id` of its request. */
export type RepairMessage =
  | { readonly kind: 'askBody'; readonly id: number; readonly hash: Uint8Array }
  /** Requests the checkpoints whose last record is in this bundle. */
  | { readonly kind: 'askCheckpoints'; readonly id: number; readonly index: number }
  /** Asks whether the sender may leave the cluster to rebuild its ledger. */
  | { readonly kind: 'askRebuild'; readonly id: number }
  /** Salt and bytes of a body, signed notes, or no parts for a consent. Null refuses. */
  | { readonly kind: 'repair'; readonly id: number; readonly parts: readonly Uint8Array[] | null };

export type SnapshotMessage =
  | RepairMessage
  | DocumentMessage
  /** Requests a snapshot of entry `least` or later. `have` is the size of the requester's own tree. */
  | { readonly kind: 'askSnapshot'; readonly least: number; readonly have: number }
  | {
      readonly kind: 'snapshot';
      /** SHA-256 of all parts together. It identifies the snapshot, so that another peer can continue the transfer. */
      readonly digest: Uint8Array;
      readonly length: number;
      /** Term of the last entry that the snapshot holds. */
      readonly term: number;
      readonly have: number;
      readonly proof: SnapshotProof;
    }
  | { readonly kind: 'askPart'; readonly digest: Uint8Array; readonly at: number }
  | { readonly kind: 'part'; readonly digest: Uint8Array; readonly at: number; readonly bytes: Uint8Array }
  | { readonly kind: 'askTiles'; readonly level: number; readonly index: number; readonly count: number }
  /** The answer may hold fewer tiles than were requested. */
  | {
      readonly kind: 'tiles';
      readonly level: number;
      readonly index: number;
      readonly tiles: readonly Uint8Array[];
    }
  | { readonly kind: 'askBundles'; readonly index: number; readonly count: number }
  | { readonly kind: 'bundles'; readonly index: number; readonly bundles: readonly Uint8Array[] }
  /** Requests a bundle as the peer stores it. The answer is `bundles` if that is uncompressed. */
  | { readonly kind: 'askCompressedBundle'; readonly index: number }
  | { readonly kind: 'compressedBundle'; readonly index: number; readonly bytes: Uint8Array }
  /** Requests bodies of the first `size` records. A peer with fewer records cannot know whether there are more bodies. */
  | { readonly kind: 'askBodies'; readonly after: Uint8Array; readonly size: number }
  /** An empty list means that there are no more bodies. */
  | { readonly kind: 'bodies'; readonly after: Uint8Array; readonly bodies: readonly DetachedBody[] }
  /** Committed entries from here on, for a node that repairs its log. */
  | { readonly kind: 'askEntries'; readonly from: number }
  | { readonly kind: 'entries'; readonly from: number; readonly entries: readonly Entry[] }
  /** The requested entries are trimmed: a snapshot must be installed first. */
  | { readonly kind: 'trimmed'; readonly from: number; readonly firstIndex: number }
  | { readonly kind: 'none'; readonly to: SnapshotMessage['kind'] };

const VERSION = 1;
export const MAX_TILES = 32;
export const MAX_BUNDLES = 16;
/** A part, or a batch of bundles or bodies, stays around this many bytes. */
export const PART_BYTES = 256 * 1024;
export const MAX_NAMED = 1_024;

/** The deepest nesting is that of an order about people, within a membership step, within a proof. */
const LIMITS: CborLimits = { maxBytes: 64 * 1024 * 1024, maxDepth: 7 };
const kinds = [
  'askSnapshot',
  'snapshot',
  'askPart',
  'part',
  'askTiles',
  'tiles',
  'askBundles',
  'bundles',
  'askCompressedBundle',
  'compressedBundle',
  'askBodies',
  'bodies',
  'askEntries',
  'entries',
  'trimmed',
  'none',
  'askDocument',
  'document',
  'wantDocuments',
  'haveDocuments',
  'askBody',
  'askCheckpoints',
  'askRebuild',
  'repair',
] as const satisfies readonly SnapshotMessage['kind'][];

export function encodeSnapshotMessage(message: SnapshotMessage): Uint8Array {
  switch (message.kind) {
    case 'snapshot':
      return encode({ v: VERSION, ...message, proof: proofBody(message.proof) });
    case 'bodies':
      return encode({
        v: VERSION,
        kind: message.kind,
        after: message.after,
        bodies: message.bodies.map(({ hash, salt, bytes }) => ({ hash, salt, bytes })),
      });
    case 'entries':
      return encode({
        v: VERSION,
        kind: message.kind,
        from: message.from,
        entries: message.entries.map(({ term, kind, time, payload }) => ({ term, kind, time, payload })),
      });
    case 'document':
      return encode({ v: VERSION, ...message, piece: message.piece && { ...message.piece } });
    default:
      return encode({ v: VERSION, ...message });
  }
}

/** Null for anything that `encodeSnapshotMessage` would not have written. */
export const decodeSnapshotMessage = (bytes: Uint8Array): SnapshotMessage | null =>
  orNull(() => decodeMap(bytes, 'message', read, LIMITS));

function read(reader: CborReader): SnapshotMessage {
  reader.version(VERSION);
  const kind = reader.oneOf('kind', kinds);
  switch (kind) {
    case 'askSnapshot':
      return { kind, least: reader.uint('least'), have: reader.uint('have') };
    case 'snapshot':
      return {
        kind,
        digest: hash(reader, 'digest'),
        length: reader.uint('length'),
        term: reader.uint('term'),
        have: reader.uint('have'),
        proof: reader.map('proof', readProof),
      };
    case 'askPart':
      return { kind, digest: hash(reader, 'digest'), at: reader.uint('at') };
    case 'part':
      return { kind, digest: hash(reader, 'digest'), at: reader.uint('at'), bytes: reader.bytes('bytes') };
    case 'askTiles':
      return {
        kind,
        level: reader.uint('level', 6),
        index: reader.uint('index'),
        count: reader.uint('count', MAX_TILES),
      };
    case 'tiles':
      return {
        kind,
        level: reader.uint('level', 6),
        index: reader.uint('index'),
        tiles: blobs(reader, 'tiles', TILE_WIDTH * HASH_BYTES),
      };
    case 'askBundles':
      return { kind, index: reader.uint('index'), count: reader.uint('count', MAX_BUNDLES) };
    case 'bundles':
      return { kind, index: reader.uint('index'), bundles: blobs(reader, 'bundles', MAX_BUNDLE_BYTES) };
    case 'askCompressedBundle':
      return { kind, index: reader.uint('index') };
    case 'compressedBundle':
      return { kind, index: reader.uint('index'), bytes: reader.bytes('bytes', { max: MAX_BUNDLE_BYTES }) };
    case 'askBodies':
      return { kind, after: hash(reader, 'after'), size: reader.uint('size') };
    case 'bodies':
      return { kind, after: hash(reader, 'after'), bodies: reader.maps('bodies', readBody) };
    case 'askEntries':
      return { kind, from: reader.uint('from') };
    case 'entries': {
      const from = reader.uint('from');
      let index = from;
      return { kind, from, entries: reader.maps('entries', (entry) => readEntry(entry, index++)) };
    }
    case 'trimmed':
      return { kind, from: reader.uint('from'), firstIndex: reader.uint('firstIndex') };
    case 'none':
      return { kind, to: reader.oneOf('to', kinds) };
    case 'askBody':
      return { kind, id: reader.uint('id'), hash: hash(reader, 'hash') };
    case 'askCheckpoints':
      return { kind, id: reader.uint('id'), index: reader.uint('index') };
    case 'askRebuild':
      return { kind, id: reader.uint('id') };
    case 'repair':
      return { kind, id: reader.uint('id'), parts: readParts(reader) };
    case 'askDocument':
      return { kind, hash: hash(reader, 'hash'), at: reader.uint('at') };
    case 'document':
      return {
        kind,
        hash: hash(reader, 'hash'),
        piece: reader.value('piece') === null ? null : reader.map('piece', readPiece),
      };
    case 'wantDocuments':
    case 'haveDocuments':
      return {
        kind,
        hashes: reader.array(
          'hashes',
          (value, path) => asBytes(value, { length: HASH_BYTES }, path),
          MAX_NAMED,
        ),
      };
  }
}

const readParts = (reader: CborReader): readonly Uint8Array[] | null =>
  reader.value('parts') === null
    ? null
    : reader.array('parts', (value, path) => asBytes(value, {}, path), TILE_WIDTH);

const readPiece = (reader: CborReader): DocumentPiece => ({
  salt: reader.bytes('salt', { length: 16 }),
  size: reader.uint('size'),
  at: reader.uint('at'),
  bytes: reader.bytes('bytes', { max: PART_BYTES }),
});

const proofBody = (proof: SnapshotProof): CborObject => ({
  leaf: proof.leaf,
  leafIndex: proof.leafIndex,
  publication: publicationBody(proof.publication),
  prefix: proof.prefix && { ...proof.prefix },
});

const readProof = (reader: CborReader): SnapshotProof => ({
  leaf: reader.bytes('leaf', { max: MAX_LEAF_BYTES }),
  leafIndex: reader.uint('leafIndex'),
  publication: reader.map('publication', readPublication),
  ...(reader.has('prefix') ? { prefix: reader.map('prefix', readPrefix) } : {}),
});

const readPrefix = (reader: CborReader): NonNullable<SnapshotProof['prefix']> => ({
  root: hash(reader, 'root'),
  path: hashes(reader, 'path'),
});

const readEntry = (reader: CborReader, index: number): Entry => ({
  index: logIndex(index),
  term: asTerm(reader.uint('term')),
  kind: reader.oneOf('kind', ['command', 'noop', 'config']),
  time: reader.int64('time'),
  payload: reader.bytes('payload'),
});

const readBody = (reader: CborReader): DetachedBody => ({
  hash: hash(reader, 'hash'),
  salt: reader.bytes('salt', { length: 16 }),
  bytes: reader.bytes('bytes'),
});

const hash = (reader: CborReader, key: string): Uint8Array => reader.bytes(key, { length: HASH_BYTES });

const blobs = (reader: CborReader, key: string, max: number): Uint8Array[] =>
  reader.array(key, (value, path) => asBytes(value, { max }, path));
