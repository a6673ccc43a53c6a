/**
 * Adds a checksum to every stored value except the blocks of the Raft log: version ‖ payload ‖ CRC-32(key ‖ version ‖ payload). Engines do
 * not verify checksums in iterators. Including the key detects a value that appears under another key.
 *
 * CRC-32 detects disk errors (every single flipped bit, every burst of up to 32 bits). The Merkle tree protects against forgery.
 */

import { crc32 } from 'node:zlib';

/** Version 1: the payload is the value itself. Version 2: it is compressed (./ledger/full-bundle.ts). */
export type SealVersion = 1 | 2;

export interface Unsealed {
  readonly version: SealVersion;
  /** A view into the value, not a copy. */
  readonly payload: Uint8Array;
}

const OVERHEAD = 1 + 4;

export function seal(key: Uint8Array, payload: Uint8Array, version: SealVersion = 1): Uint8Array {
  const value = Buffer.allocUnsafe(payload.length + OVERHEAD);
  value[0] = version;
  value.set(payload, 1);
  value.writeUInt32BE(checksum(key, value), value.length - 4);
  return value;
}

/** Null when it is not what was sealed under this key. */
export function unsealAny(key: Uint8Array, value: Uint8Array): Unsealed | null {
  const version = value[0];
  if (value.length < OVERHEAD || (version !== 1 && version !== 2)) return null;
  const stored = new DataView(value.buffer, value.byteOffset, value.byteLength).getUint32(value.length - 4);
  return stored === checksum(key, value) ? { version, payload: value.subarray(1, value.length - 4) } : null;
}

/** Returns the payload of a version-1 value; null if the value is damaged or has another version. */
export function unseal(key: Uint8Array, value: Uint8Array): Uint8Array | null {
  const unsealed = unsealAny(key, value);
  return unsealed?.version === 1 ? unsealed.payload : null;
}

function checksum(key: Uint8Array, value: Uint8Array): number {
  return crc32(value.subarray(0, value.length - 4), crc32(key));
}
