/** Converts the types of ./kv.ts for rocksdb and classic-level, which both accept only Buffers. */

import type { KeyRange, Operation } from './kv.js';

/** A Buffer over the same bytes. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

export function toBinding(
  operation: Operation,
): { type: 'put'; key: Buffer; value: Buffer } | { type: 'del'; key: Buffer } {
  const key = bufferOf(operation.key);
  return operation.type === 'put'
    ? { type: 'put', key, value: bufferOf(operation.value) }
    : { type: 'del', key };
}

export function rangeOf({ gte, lt }: KeyRange): { gte?: Buffer; lt?: Buffer } {
  return { ...(gte && { gte: bufferOf(gte) }), ...(lt && { lt: bufferOf(lt) }) };
}
