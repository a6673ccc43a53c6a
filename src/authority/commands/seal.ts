/**
 * A node signs its commands with its log key, so that no member can act in the name of another. A signed payload is the octet 1, the
 * signature, the index of the last entry that the node had applied (8 octets), and the payload itself. No CBOR map begins with that octet.
 *
 * From version 6 on, one signature can cover a batch of payloads. Then the first octet is 2, and the index is followed by each payload,
 * prefixed with its length (4 octets).
 *
 * Replay protection: a signature is valid for as many entries as accepted commands are remembered. So a command that is no longer
 * remembered cannot be submitted again by somebody who kept it.
 */

import { bytesOf, concat } from '../../base/bytes.js';
import { ed25519Spki } from '../../verify/log/checkpoint-policy.js';
import type { SignatureVerifier } from '../../base/crypto.js';
import type { Command } from './commands.js';

const SEALED = 1;
const SEALED_TOGETHER = 2;
const SIGNATURE_BYTES = 64;
const INDEX_BYTES = 8;
const LENGTH_BYTES = 4;
/** The number of log entries for which a node's signature is valid. */
export const SEAL_LASTS = 8_192;
/**
 * The most commands in one batch. Every node applies a batch in a single step, again at each start, and an entry could otherwise hold
 * millions of commands.
 */
export const MOST_TOGETHER = 64;
const domain = bytesOf('taa testimony v1\0');
/** Batches have their own domain, so that a payload taken out of one cannot pass as individually signed. */
const domainTogether = bytesOf('taa testimonies v1\0');

/** Commands that need no node signature: others have signed them, anybody can verify them, or they say nothing about their proposer. */
const unsealed: readonly Command['kind'][] = [
  'signed',
  'membershipAttested',
  'recovery',
  'checkpoint',
  'stateDigest',
  'doubtRoot',
  'labAppend',
];

/** @param isDelayed whether the command states when it happened. That time is the node's claim, even if a person signed the rest */
export const needsSeal = (kind: Command['kind'], isDelayed = false): boolean =>
  isDelayed || !unsealed.includes(kind);

/**
 * The bytes that the node signs with its log key.
 * @param applied the index of the last entry that the node has applied
 */
export const toBeSealed = (payload: Uint8Array, applied: number): Uint8Array =>
  concat([domain, octetsOf(applied), payload]);

export const sealed = (payload: Uint8Array, applied: number, signature: Uint8Array): Uint8Array =>
  concat([Uint8Array.of(SEALED), signature, octetsOf(applied), payload]);

/** The bytes that the node signs for a batch made by `joinPayloads`. */
export const toBeSealedTogether = (payload: Uint8Array, applied: number): Uint8Array =>
  concat([domainTogether, octetsOf(applied), payload]);

export const sealedTogether = (payload: Uint8Array, applied: number, signature: Uint8Array): Uint8Array =>
  concat([Uint8Array.of(SEALED_TOGETHER), signature, octetsOf(applied), payload]);

/** Concatenates payloads, each prefixed with its length. */
export function joined(payloads: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(payloads.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0));
  const view = new DataView(all.buffer);
  let at = 0;
  for (const payload of payloads) {
    view.setUint32(at, payload.length);
    all.set(payload, at + LENGTH_BYTES);
    at += LENGTH_BYTES + payload.length;
  }
  return all;
}

/** The inverse of `joinPayloads`; null for any other bytes, and for more than `MAX_BATCH_COMMANDS` payloads. */
function parted(payload: Uint8Array): readonly Uint8Array[] | null {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const payloads: Uint8Array[] = [];
  for (let at = 0; at < payload.length;) {
    const from = at + LENGTH_BYTES;
    if (from > payload.length || payloads.length === MOST_TOGETHER) return null;
    at = from + view.getUint32(at);
    if (at > payload.length) return null;
    payloads.push(payload.subarray(from, at));
  }
  return payloads;
}

function octetsOf(index: number): Uint8Array {
  const octets = new Uint8Array(INDEX_BYTES);
  new DataView(octets.buffer).setBigUint64(0, BigInt(index));
  return octets;
}

export interface Opened {
  readonly payload: Uint8Array;
  readonly seal: { readonly signature: Uint8Array; readonly applied: number } | null;
}

/** Never throws: bytes without a signature are returned as the payload. */
export const openSeal = (bytes: Uint8Array): Opened =>
  opened(bytes, SEALED) ?? { payload: bytes, seal: null };

function opened(bytes: Uint8Array, first: number): Opened | null {
  const signed = 1 + SIGNATURE_BYTES;
  const start = signed + INDEX_BYTES;
  if (bytes[0] !== first || bytes.length <= start) return null;
  const applied = Number(new DataView(bytes.buffer, bytes.byteOffset + signed).getBigUint64(0));
  return { payload: bytes.subarray(start), seal: { signature: bytes.subarray(1, signed), applied } };
}

/** Several payloads of one node under one signature. */
export interface Together extends Opened {
  readonly payloads: readonly Uint8Array[];
}

/** Returns null if the bytes are not a signed batch. */
export function openTogether(bytes: Uint8Array): Together | null {
  const found = opened(bytes, SEALED_TOGETHER);
  const payloads = found === null ? null : parted(found.payload);
  return found === null || payloads === null ? null : { ...found, payloads };
}

/** @param logKey raw Ed25519 public key of the node that the command names */
export const isSealedBy = (found: Opened, logKey: Uint8Array, verifier: SignatureVerifier): boolean =>
  isSigned(found, toBeSealed, logKey, verifier);

/** Like `isCommandSignedBy`, for a batch. */
export const areSealedBy = (found: Together, logKey: Uint8Array, verifier: SignatureVerifier): boolean =>
  isSigned(found, toBeSealedTogether, logKey, verifier);

const isSigned = (
  { payload, seal }: Opened,
  messageOf: typeof toBeSealed,
  logKey: Uint8Array,
  verifier: SignatureVerifier,
): boolean =>
  seal !== null &&
  Number.isSafeInteger(seal.applied) &&
  verifier.verify('ed25519', ed25519Spki(logKey), messageOf(payload, seal.applied), seal.signature);

/**
 * Whether the signature is recent enough to be valid.
 * @param index the index of the entry that carries the command
 */
export const isSealedLately = ({ seal }: Opened, index: number): boolean =>
  seal !== null && seal.applied < index && index - seal.applied <= SEAL_LASTS;
