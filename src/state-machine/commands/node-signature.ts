/**
 * A node signs its commands with its log key, so that no member can act in the name of another. A signed payload is the octet 1, the
 * signature, the index of the last entry that the node had applied (8 octets), and the payload itself. No CBOR map begins with that octet.
 *
 * From version 6 on, one signature can cover a batch of payloads. Then the first octet is 2, and the index is followed by each payload,
 * prefixed with its length (4 octets).
 *
 * From version 8 on, the log key signs a digest in the place of these bytes, because some tokens sign only a few kilobytes with Ed25519.
 *
 * Replay protection: a signature is valid for as many entries as accepted commands are remembered. So a command that is no longer
 * remembered cannot be submitted again by somebody who kept it.
 */

import { bytesOf, concat } from '#base/bytes.js';
import { hasFeature } from '#evidence/features.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import type { Command } from './commands.js';

const SINGLE_TAG = 1;
const BATCH_TAG = 2;
const SIGNATURE_BYTES = 64;
const INDEX_BYTES = 8;
const LENGTH_BYTES = 4;
/** The number of log entries for which a node's signature is valid. */
export const SIGNATURE_VALID_ENTRIES = 8_192;
/**
 * The most commands in one batch. Every node applies a batch in a single step, again at each start, and an entry could otherwise hold
 * millions of commands.
 */
export const MAX_BATCH_COMMANDS = 64;
const domain = bytesOf('taa testimony v1\0');
/** Batches have their own domain, so that a payload taken out of one cannot pass as individually signed. */
const batchDomain = bytesOf('taa testimonies v1\0');
const digestDomain = bytesOf('taa testimony digest v1\0');

/** Commands that need no node signature: others have signed them, anybody can verify them, or they say nothing about their proposer. */
const unsignedKinds: readonly Command['kind'][] = [
  'signed',
  'membershipAttested',
  'recovery',
  'checkpoint',
  'stateDigest',
  'doubtRoot',
  'labAppend',
];

/** @param isDelayed whether the command states when it happened. That time is the node's claim, even if a person signed the rest */
export const needsNodeSignature = (kind: Command['kind'], isDelayed = false): boolean =>
  isDelayed || !unsignedKinds.includes(kind);

/**
 * The bytes that the node's signature covers; see `logKeyInput`.
 * @param applied the index of the last entry that the node has applied
 */
export const commandToBeSigned = (payload: Uint8Array, applied: number): Uint8Array =>
  concat([domain, octetsOf(applied), payload]);

export const encodeSignedCommand = (
  payload: Uint8Array,
  applied: number,
  signature: Uint8Array,
): Uint8Array => concat([Uint8Array.of(SINGLE_TAG), signature, octetsOf(applied), payload]);

/** The bytes that the node signs for a batch made by `joinPayloads`. */
export const batchToBeSigned = (payload: Uint8Array, applied: number): Uint8Array =>
  concat([batchDomain, octetsOf(applied), payload]);

export const encodeSignedBatch = (payload: Uint8Array, applied: number, signature: Uint8Array): Uint8Array =>
  concat([Uint8Array.of(BATCH_TAG), signature, octetsOf(applied), payload]);

/** What the log key is given to sign for the bytes of `commandToBeSigned` or `batchToBeSigned`, at this state machine version. */
export const logKeyInput = (message: Uint8Array, version: number): Uint8Array =>
  hasFeature(version, 'signedDigests') ? concat([digestDomain, sha256(message)]) : message;

/** Concatenates payloads, each prefixed with its length. */
export function joinPayloads(payloads: readonly Uint8Array[]): Uint8Array {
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
function splitPayloads(payload: Uint8Array): readonly Uint8Array[] | null {
  const view = new DataView(payload.buffer, payload.byteOffset, payload.length);
  const payloads: Uint8Array[] = [];
  for (let at = 0; at < payload.length;) {
    const from = at + LENGTH_BYTES;
    if (from > payload.length || payloads.length === MAX_BATCH_COMMANDS) return null;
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

export interface SignedPayload {
  readonly payload: Uint8Array;
  readonly seal: { readonly signature: Uint8Array; readonly applied: number } | null;
}

/** Never throws: bytes without a signature are returned as the payload. */
export const decodeSignedCommand = (bytes: Uint8Array): SignedPayload =>
  splitSignature(bytes, SINGLE_TAG) ?? { payload: bytes, seal: null };

function splitSignature(bytes: Uint8Array, first: number): SignedPayload | null {
  const signed = 1 + SIGNATURE_BYTES;
  const start = signed + INDEX_BYTES;
  if (bytes[0] !== first || bytes.length <= start) return null;
  const applied = Number(new DataView(bytes.buffer, bytes.byteOffset + signed).getBigUint64(0));
  return { payload: bytes.subarray(start), seal: { signature: bytes.subarray(1, signed), applied } };
}

/** Several payloads of one node under one signature. */
export interface SignedBatch extends SignedPayload {
  readonly payloads: readonly Uint8Array[];
}

/** Returns null if the bytes are not a signed batch. */
export function decodeSignedBatch(bytes: Uint8Array): SignedBatch | null {
  const found = splitSignature(bytes, BATCH_TAG);
  const payloads = found === null ? null : splitPayloads(found.payload);
  return found === null || payloads === null ? null : { ...found, payloads };
}

/** @param logKey raw Ed25519 public key of the node that the command names */
export const isCommandSignedBy = (
  found: SignedPayload,
  logKey: Uint8Array,
  verifier: SignatureVerifier,
  version: number,
): boolean => isSigned(found, commandToBeSigned, logKey, verifier, version);

/** Like `isCommandSignedBy`, for a batch. */
export const isBatchSignedBy = (
  found: SignedBatch,
  logKey: Uint8Array,
  verifier: SignatureVerifier,
  version: number,
): boolean => isSigned(found, batchToBeSigned, logKey, verifier, version);

function isSigned(
  { payload, seal }: SignedPayload,
  messageOf: typeof commandToBeSigned,
  logKey: Uint8Array,
  verifier: SignatureVerifier,
  version: number,
): boolean {
  if (seal === null || !Number.isSafeInteger(seal.applied)) return false;
  const message = messageOf(payload, seal.applied);
  const covers = (input: Uint8Array): boolean =>
    verifier.verify('ed25519', ed25519Spki(logKey), input, seal.signature);
  // A command that was signed just before the version was raised is applied after it, so a signature of the whole message stays valid.
  return covers(logKeyInput(message, version)) || (hasFeature(version, 'signedDigests') && covers(message));
}

/**
 * Whether the signature is recent enough to be valid.
 * @param index the index of the entry that carries the command
 */
export const isSignatureFresh = ({ seal }: SignedPayload, index: number): boolean =>
  seal !== null && seal.applied < index && index - seal.applied <= SIGNATURE_VALID_ENTRIES;
