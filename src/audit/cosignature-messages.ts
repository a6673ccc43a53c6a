/**
 * The messages in which nodes exchange cosignatures of checkpoints. They may be lost, duplicated or reordered.
 *
 * `lines` carries a node's own signatures. `note` is the reply to a `lines` message with `retry`, if the receiver knows a newer published
 * checkpoint.
 */

import { asBytes, decodeMap, readMap, type CborReader } from '#base/cbor-reader.js';
import { CborError, encode, type CborInput, type CborLimits } from '#base/cbor.js';
import { ED25519_SIGNATURE_BYTES } from '#evidence/log/checkpoint.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { MAX_NOTE_BYTES } from '#evidence/log/note.js';
import type { TreeSize } from './types.js';

/** A node's signatures over one tree head. */
export interface SignedHead {
  readonly size: TreeSize;
  readonly root: Uint8Array;
  /** Plain line: Ed25519 over the checkpoint text. */
  readonly plain: Uint8Array;
  /** Time-stamped line, while the signer's clock is within policy. */
  readonly stamp: Stamp | null;
}

export interface Stamp {
  /** POSIX seconds. */
  readonly seconds: number;
  readonly signature: Uint8Array;
}

export type CheckpointMessage =
  | {
      readonly kind: 'lines';
      /** Size of the newest checkpoint that the sender knows to be published. */
      readonly published: TreeSize;
      /** The sender is still waiting for a publication: a receiver that has a newer one replies with its note. */
      readonly retry: boolean;
      readonly heads: readonly SignedHead[];
    }
  | { readonly kind: 'note'; readonly note: Uint8Array };

const VERSION = 1;
/** Heads per message. A node has one or two unpublished ones at any time. */
export const MAX_HEADS = 4;
const LIMITS: CborLimits = { maxBytes: MAX_NOTE_BYTES + 1024, maxDepth: 4 };

export function encodeMessage(message: CheckpointMessage): Uint8Array {
  switch (message.kind) {
    case 'lines': {
      const { kind, published, retry } = message;
      return encode({ v: VERSION, kind, published, retry, heads: message.heads.map(headInput) });
    }
    case 'note':
      return encode({ v: VERSION, kind: message.kind, note: message.note });
  }
}

/** @throws CborError for anything that `encodeMessage` would not have written */
export function decodeMessage(bytes: Uint8Array): CheckpointMessage {
  return decodeMap(bytes, 'checkpoint message', readMessage, LIMITS);
}

function headInput({ size, root, plain, stamp }: SignedHead): CborInput {
  return { size, root, plain, stamp: stamp === null ? null : { ...stamp } };
}

function readMessage(reader: CborReader): CheckpointMessage {
  const version = reader.uint('v');
  if (version !== VERSION)
    throw new CborError('outOfRange', 'checkpoint message.v', `version ${version} is not known`);
  const kind = reader.oneOf('kind', ['lines', 'note']);
  if (kind === 'note') return { kind, note: reader.bytes('note', { max: MAX_NOTE_BYTES }) };
  return {
    kind,
    published: reader.uint('published'),
    retry: reader.bool('retry'),
    heads: reader.maps('heads', readHead, MAX_HEADS),
  };
}

function readHead(reader: CborReader): SignedHead {
  const stamp = reader.value('stamp');
  return {
    size: reader.uint('size'),
    root: reader.bytes('root', { length: HASH_BYTES }),
    plain: reader.bytes('plain', { length: ED25519_SIGNATURE_BYTES }),
    stamp: stamp === null ? null : readMap(stamp, 'stamp', readStamp),
  };
}

function readStamp(reader: CborReader): Stamp {
  return {
    seconds: reader.uint('seconds'),
    signature: asBytes(reader.value('signature'), { length: ED25519_SIGNATURE_BYTES }, 'stamp.signature'),
  };
}
