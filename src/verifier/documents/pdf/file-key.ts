/**
 * The key of a PDF whose user password is empty, under the standard security handler (ISO 32000-2 §7.6.4). Such a file opens in every
 * viewer, and its encryption only carries restrictions, such as "no editing".
 */

import { bytesOf, concat, equalBytes, fromHex } from '#base/bytes.js';
import { aesCbc, md5, sha256, tokenDigest } from '#base/crypto.js';
import { rc4 } from './rc4.js';

/** The entries of the encryption dictionary, with the first half of the trailer's `/ID`. */
export interface KeyParameters {
  readonly revision: number;
  readonly keyBytes: number;
  readonly owner: Uint8Array;
  readonly user: Uint8Array;
  readonly wrappedKey: Uint8Array;
  readonly permissions: number;
  readonly encryptsMetadata: boolean;
  readonly id: Uint8Array;
}

/** Fills a password up to 32 bytes, and so stands for the empty one. */
const PADDING = '28bf4e5e4e758a4164004e56fffa01082e2e00b6d0683e802f0ca9fe6453697a';

const littleEndian = (value: number, length: number): Uint8Array =>
  Uint8Array.from({ length }, (_, i) => value >> (8 * i));

/** @returns null if the file needs a password */
export const fileKeyOf = (parameters: KeyParameters): Uint8Array | null =>
  parameters.revision <= 4 ? derivedKey(parameters) : unwrappedKey(parameters);

/** Algorithm 1. Up to revision 4, each object has a key of its own. */
export function objectKeyOf(
  fileKey: Uint8Array,
  { number, generation }: { readonly number: number; readonly generation: number },
  isAes: boolean,
): Uint8Array {
  const parts = [fileKey, littleEndian(number, 3), littleEndian(generation, 2), bytesOf(isAes ? 'sAlT' : '')];
  return md5(concat(parts)).subarray(0, fileKey.length + 5);
}

/** Algorithm 2 derives the key, and algorithm 6 checks it against `/U`. */
function derivedKey(parameters: KeyParameters): Uint8Array | null {
  const { revision, keyBytes, owner, user, permissions, encryptsMetadata, id } = parameters;
  const padding = fromHex(PADDING);
  const metadataMark = littleEndian(-1, revision === 4 && !encryptsMetadata ? 4 : 0);
  let key = concat([padding, owner.subarray(0, 32), littleEndian(permissions, 4), id, metadataMark]);
  for (let round = 0; round < (revision === 2 ? 1 : 51); round++) key = md5(key).subarray(0, keyBytes);
  let expected = revision === 2 ? padding : md5(concat([padding, id]));
  for (let round = 0; round < (revision === 2 ? 1 : 20); round++)
    expected = rc4(key.map((byte) => byte ^ round))(expected);
  return equalBytes(expected, user.subarray(0, expected.length)) ? key : null;
}

/** Algorithm 2.A. `/U` holds a hash, its salt, and the salt of the key that unwraps `/UE`. Revision 5 is Adobe's forerunner of 6. */
function unwrappedKey({ revision, user, wrappedKey }: KeyParameters): Uint8Array | null {
  const hash = revision === 5 ? sha256 : slowHash;
  if (user.length < 48 || wrappedKey.length < 32) return null;
  if (!equalBytes(hash(user.subarray(32, 40)), user.subarray(0, 32))) return null;
  return aesCbc('decrypt', hash(user.subarray(40, 48)), new Uint8Array(16), wrappedKey.subarray(0, 32));
}

/** Algorithm 2.B. It ends after 287 rounds at the latest, since a byte is at most 255. */
function slowHash(salt: Uint8Array): Uint8Array {
  let hash = sha256(salt);
  for (let rounds = 1; ; rounds++) {
    const repeated = concat(new Array<Uint8Array>(64).fill(hash));
    const mixed = aesCbc('encrypt', hash.subarray(0, 16), hash.subarray(16, 32), repeated);
    // A number has the same remainder by 3 as the sum of its bytes.
    const remainder = mixed.subarray(0, 16).reduce((sum, byte) => sum + byte) % 3;
    hash = tokenDigest(remainder === 0 ? 'sha256' : remainder === 1 ? 'sha384' : 'sha512', mixed);
    if (rounds >= 64 && (mixed.at(-1) as number) <= rounds - 32) return hash.subarray(0, 32);
  }
}
