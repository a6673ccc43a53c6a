/**
 * Seals: a node signs its testimony with its log key, so that no member can speak in the name of another. A sealed payload is the octet 1,
 * the signature, the index of the last entry that the node had applied (8 octets), and the payload itself. No CBOR map begins with that
 * octet.
 *
 * From version 6 on, one seal can stand for several payloads of a node. Then the first octet is 2, and what follows the index is
 * each payload after its length (4 octets).
 *
 * Replay protection: a seal is valid for as many entries as accepted commands are remembered. So a command that is no
 * longer remembered cannot be submitted again by somebody who kept it.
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
/** For how many entries a seal is valid. */
export const SEAL_LASTS = 8_192;
/**
 * So many payloads can share a seal. Each one is a command that every node applies in the same turn, at every start anew; an entry
 * could hold millions of them.
 */
export const MOST_TOGETHER = 64;
const domain = bytesOf('taa testimony v1\0');
/** Of several: none of them can be taken out and pass for one that was sealed alone. */
const domainTogether = bytesOf('taa testimonies v1\0');

/** Commands that need no seal: others have signed them, everybody can verify them, or they say nothing about their proposer. */
const unsealed: readonly Command['kind'][] = [
  'signed',
  'membershipAttested',
  'recovery',
  'checkpoint',
  'stateDigest',
  'doubtRoot',
  'labAppend',
];

/** @param isDelayed the command states when it happened. That is the node's testimony, even if a person signed the rest */
export const needsSeal = (kind: Command['kind'], isDelayed = false): boolean =>
  isDelayed || !unsealed.includes(kind);

/** What the node signs with its log key. @param applied index of the last entry that it has applied */
export const toBeSealed = (payload: Uint8Array, applied: number): Uint8Array =>
  concat([domain, octetsOf(applied), payload]);

export const sealed = (payload: Uint8Array, applied: number, signature: Uint8Array): Uint8Array =>
  concat([Uint8Array.of(SEALED), signature, octetsOf(applied), payload]);

/** What the node signs for several payloads that `joined` has made one. */
export const toBeSealedTogether = (payload: Uint8Array, applied: number): Uint8Array =>
  concat([domainTogether, octetsOf(applied), payload]);

export const sealedTogether = (payload: Uint8Array, applied: number, signature: Uint8Array): Uint8Array =>
  concat([Uint8Array.of(SEALED_TOGETHER), signature, octetsOf(applied), payload]);

/** Several payloads as one. */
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

/** Inverse of `joined`; null for any other bytes, and for more than `MOST_TOGETHER`. */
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

/** Never throws: bytes without a seal are returned as the payload. */
export const openSeal = (bytes: Uint8Array): Opened =>
  opened(bytes, SEALED) ?? { payload: bytes, seal: null };

function opened(bytes: Uint8Array, first: number): Opened | null {
  const signed = 1 + SIGNATURE_BYTES;
  const start = signed + INDEX_BYTES;
  if (bytes[0] !== first || bytes.length <= start) return null;
  const applied = Number(new DataView(bytes.buffer, bytes.byteOffset + signed).getBigUint64(0));
  return { payload: bytes.subarray(start), seal: { signature: bytes.subarray(1, signed), applied } };
}

/** Several payloads of one node under one seal. */
export interface Together extends Opened {
  readonly payloads: readonly Uint8Array[];
}

/** Null for any other bytes. */
export function openTogether(bytes: Uint8Array): Together | null {
  const found = opened(bytes, SEALED_TOGETHER);
  const payloads = found === null ? null : parted(found.payload);
  return found === null || payloads === null ? null : { ...found, payloads };
}

/** @param logKey raw Ed25519 public key of the node that the command names */
export const isSealedBy = (found: Opened, logKey: Uint8Array, verifier: SignatureVerifier): boolean =>
  isSigned(found, toBeSealed, logKey, verifier);

/** As `isSealedBy`, for several payloads. */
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

/** Whether the seal is still valid. @param index of the entry that carries the command */
export const isSealedLately = ({ seal }: Opened, index: number): boolean =>
  seal !== null && seal.applied < index && index - seal.applied <= SEAL_LASTS;
