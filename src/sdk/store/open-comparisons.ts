/**
 * Encodes the files `tokens/<segment>.open`, which list the tokens whose time still waits for confirmation by the nodes
 * (../core/tokens/confirmation.ts). A restarted program resumes those confirmations, unless the machine has rebooted. The files are never
 * synced, because a power cut causes a reboot anyway.
 *
 * The data of each token consists of the token's hash, four integers of 64 bits, a byte for `allowsBackdating`, and a CRC-32. The CRC-32 also
 * covers an identifier of the monotonic clock (./boot.ts), which differs for each boot. So data from another boot is ignored, like damaged
 * data.
 */

import { crc32 } from 'node:zlib';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import type { OpenComparison } from '../core/tokens/token-entry.js';

const FLAG_AT = HASH_BYTES + 32;
const CHECKSUM_AT = FLAG_AT + 1;
const ENTRY_BYTES = CHECKSUM_AT + 4;

/** @param clock the name of the monotonic clock on which the checks were dated */
export function encodeOpenComparisons(comparisons: readonly OpenComparison[], clock: string): Buffer {
  const seed = crc32(clock);
  const bytes = Buffer.alloc(comparisons.length * ENTRY_BYTES);
  for (const [index, { hash, check, timeSuspended }] of comparisons.entries()) {
    const entry = bytes.subarray(index * ENTRY_BYTES);
    entry.set(hash);
    entry.writeBigInt64BE(check.at, HASH_BYTES);
    entry.writeBigInt64BE(check.time, HASH_BYTES + 8);
    entry.writeBigInt64BE(check.limit, HASH_BYTES + 16);
    entry.writeBigInt64BE(timeSuspended, HASH_BYTES + 24);
    entry.writeUInt8(check.allowsBackdating === true ? 1 : 0, FLAG_AT);
    entry.writeUInt32BE(crc32(entry.subarray(0, CHECKSUM_AT), seed), CHECKSUM_AT);
  }
  return bytes;
}

/** The comparisons whose checks were dated on the monotonic clock of this name. */
export function decodeOpenComparisons(bytes: Buffer, clock: string): readonly OpenComparison[] {
  const seed = crc32(clock);
  const comparisons: OpenComparison[] = [];
  for (let at = 0; at + ENTRY_BYTES <= bytes.length; at += ENTRY_BYTES) {
    const entry = bytes.subarray(at);
    if (crc32(entry.subarray(0, CHECKSUM_AT), seed) !== entry.readUInt32BE(CHECKSUM_AT)) continue;
    comparisons.push({
      hash: new Uint8Array(entry.buffer, entry.byteOffset, HASH_BYTES),
      check: {
        at: entry.readBigInt64BE(HASH_BYTES),
        time: entry.readBigInt64BE(HASH_BYTES + 8),
        limit: entry.readBigInt64BE(HASH_BYTES + 16),
        ...(entry.readUInt8(FLAG_AT) === 1 && { allowsBackdating: true }),
      },
      timeSuspended: entry.readBigInt64BE(HASH_BYTES + 24),
    });
  }
  return comparisons;
}
