/**
 * The proof file: all the evidence that the time-stamps of one document need. It only wraps files of the other formats, and each of those is
 * verified as if it were given alone. It has no place for a genesis, because evidence must not choose which TAA the user trusts.
 */

import { fromHex, hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { decodeFile } from '#base/cbor/budget.js';
import { asBytes, asUint } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { HASH_BYTES } from '../log/merkle.js';
import { tokenHash, type TimeStampToken } from '../time-stamp-token.js';

/** The size limit of a proof file. One stamp takes some tens of kilobytes. */
export const MAX_PROOF_BYTES = 1 << 26;
export const MAX_STAMPS = 4_096;
/** Eight for each device of the largest group. */
export const MAX_FILES_OF_STAMP = 256;

export interface ProofFile {
  /** Brackets, supplements, doubts files, list files and evidence files. */
  readonly files: readonly Uint8Array[];
  /** Those of each token, by the hexadecimal SHA-256 of its TSTInfo. */
  readonly stamps: ReadonlyMap<string, readonly Uint8Array[]>;
}

/**
 * Writes the evidence of a document's tokens into one proof file. A file that several tokens need is stored once.
 * @param earlier the proof file that this one replaces; its evidence about other tokens is kept @throws CborError if that is no proof file
 */
export function encodeProofFile(
  stamps: readonly { readonly token: TimeStampToken; readonly files: readonly Uint8Array[] }[],
  earlier?: Uint8Array,
): Uint8Array {
  const byToken = new Map(earlier && decodeProofFile(earlier).stamps);
  for (const stamp of stamps) byToken.set(hexOf(tokenHash(stamp.token)), stamp.files);
  return encodeStamps(byToken);
}

/** The same proof file with only some of its parts. @throws CborError */
export function proofWithParts(proof: Uint8Array, isKept: (part: Uint8Array) => boolean): Uint8Array {
  const { files, stamps } = decodeProofFile(proof);
  const kept = new Set(files.filter(isKept));
  return encodeStamps(
    new Map([...stamps].map(([token, own]) => [token, own.filter((one) => kept.has(one))])),
  );
}

export function encodeStamps(byToken: ProofFile['stamps']): Uint8Array {
  const files: Uint8Array[] = [];
  const positions = new Map<string, number>();
  // Thousands of tokens may name the same file.
  const digests = new Map<Uint8Array, string>();
  const positionOf = (file: Uint8Array): number => {
    const digest = digests.get(file) ?? hexOf(sha256(file));
    digests.set(file, digest);
    const position = positions.get(digest) ?? files.push(file) - 1;
    positions.set(digest, position);
    return position;
  };
  const index = [...byToken].map(([token, own]) => ({
    token: fromHex(token),
    files: [...new Set(own.map(positionOf))],
  }));
  return encode({ v: 1, type: 'proof', files, stamps: index });
}

/** Does not verify it. @throws CborError */
export const decodeProofFile = (bytes: Uint8Array): ProofFile =>
  decodeFile(
    bytes,
    'proof',
    (reader) => {
      reader.version(1);
      reader.oneOf('type', ['proof']);
      const files = reader.array('files', (file, path) => asBytes(file, { min: 1 }, path), 4 * MAX_STAMPS);
      const stamps = reader.maps(
        'stamps',
        (stamp) => {
          const own = stamp.array(
            'files',
            (at, path) => asUint(at, files.length - 1, path),
            MAX_FILES_OF_STAMP,
          );
          const token = hexOf(stamp.bytes('token', { length: HASH_BYTES }));
          return [token, [...new Set(own)].flatMap((at) => files[at] ?? [])] as const;
        },
        MAX_STAMPS,
      );
      return { files, stamps: new Map(stamps) };
    },
    { maxBytes: MAX_PROOF_BYTES, maxDepth: 4 },
  );
