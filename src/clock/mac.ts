/**
 * AES-CMAC (RFC 4493), the message authentication code of NTP (RFC 8573) and of the nodes' clock datagrams. AES is on the
 * CRYPTREC list; MACs with MD5 or SHA-1 are not offered.
 */

import { createCipheriv, timingSafeEqual } from 'node:crypto';
import type { NtpMac } from './core/packets/ntp-packet.js';

/** A symmetric key shared with one server. */
export interface NtpKey {
  /** 1 … 65535, as in the server's key file. */
  readonly id: number;
  /** 16 octets (AES-128) or 32 octets (AES-256). */
  readonly secret: Uint8Array;
}

const BLOCK = 16;
const ZERO_BLOCK = new Uint8Array(BLOCK);

/**
 * CBC-MAC: the last block of a CBC encryption with a zero IV. Uses a single cipher call, because any delay widens the peers' measurements.
 */
function cbcMac(key: Uint8Array, blocks: Uint8Array): Uint8Array {
  const cipher = createCipheriv(key.length === 32 ? 'aes-256-cbc' : 'aes-128-cbc', key, ZERO_BLOCK);
  return new Uint8Array(cipher.setAutoPadding(false).update(blocks).subarray(-BLOCK));
}

/** Doubling in GF(2^128). */
function double(block: Uint8Array): Uint8Array {
  const result = new Uint8Array(BLOCK);
  for (let i = 0; i < BLOCK; i++) result[i] = ((block[i] ?? 0) << 1) | ((block[i + 1] ?? 0) >> 7);
  if ((block[0] ?? 0) & 0x80) result[BLOCK - 1] = (result[BLOCK - 1] ?? 0) ^ 0x87;
  return result;
}

/** Subkey K1 of RFC 4493 for each key. It is cached, because each tag is computed between a time stamp and the send. */
const masks = new WeakMap<Uint8Array, Uint8Array>();

function maskOf(key: Uint8Array): Uint8Array {
  const known = masks.get(key);
  if (known !== undefined) return known;
  const mask = double(cbcMac(key, ZERO_BLOCK));
  masks.set(key, mask);
  return mask;
}

/** The 16-octet tag of `message`. The caller must not modify `key` afterwards, because its subkey is cached. */
export function aesCmac(key: Uint8Array, message: Uint8Array): Uint8Array {
  const length = BLOCK * Math.max(1, Math.ceil(message.length / BLOCK));
  const padded = new Uint8Array(length);
  padded.set(message);
  let mask = maskOf(key);
  if (message.length < length) {
    padded[message.length] = 0x80;
    mask = double(mask);
  }
  mask.forEach((octet, i) => (padded[length - BLOCK + i] = (padded[length - BLOCK + i] ?? 0) ^ octet));
  return cbcMac(key, padded);
}

/** MAC field for a message sent with `key`. */
export function makeMac(key: NtpKey, message: Uint8Array): NtpMac {
  return { keyId: key.id, digest: aesCmac(key.secret, message) };
}

/** Whether a received MAC is this key's over `covered`; compared in constant time. */
export function macIsGood(key: NtpKey, covered: Uint8Array, mac: NtpMac | null): boolean {
  if (mac?.keyId !== key.id || mac.digest.length !== BLOCK) return false;
  return timingSafeEqual(aesCmac(key.secret, covered), mac.digest);
}
