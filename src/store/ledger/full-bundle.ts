/**
 * How full entry bundles are stored. They are most of a ledger, never change, and shrink to a fifth: each certificate repeats that of
 * its issuer, and each measurement the policy. What is hashed are the records, so nobody but this room knows of it.
 *
 * Brotli because every Node has it, and for its window: a bundle has more than the 32 KiB that deflate sees. A dictionary of the
 * repeated parts would save another twentieth; they stand in each bundle once.
 */

import { promisify } from 'node:util';
import { brotliCompress, brotliDecompressSync, constants } from 'node:zlib';
import { decodeBundle, encodeBundle, MAX_LEAF_BYTES, TILE_WIDTH } from '../../audit/tiles.js';
import { concat } from '../../base/bytes.js';
import { seal, unsealAny } from '../sealed-value.js';

/** 4 ms a bundle, on a thread of its own. The best one would take a hundred times as long for another 3 %. */
const QUALITY = 5;
const MAX_BUNDLE_BYTES = TILE_WIDTH * (2 + MAX_LEAF_BYTES);

/** Of these leaves, 16 from the first to the last, a trial tells whether the time is well spent. */
const SAMPLE_STEP = 17;
const WORTHWHILE = 0.8;

const brotli = promisify(brotliCompress);

function compressed(bytes: Uint8Array, quality: number): Promise<Uint8Array> {
  const params = {
    [constants.BROTLI_PARAM_QUALITY]: quality,
    [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length,
  };
  return brotli(bytes, { params, chunkSize: 1 << 16 });
}

/** Records that others append may be ciphertext or hashes. To compress those takes as long, and gains nothing. */
async function shrinks(leaves: readonly Uint8Array[]): Promise<boolean> {
  const sample = concat(leaves.filter((_, index) => index % SAMPLE_STEP === 0));
  return (await compressed(sample, 1)).length < WORTHWHILE * sample.length;
}

/** @throws RangeError for a bundle that is not full */
export async function sealBundle(
  key: Uint8Array,
  leaves: readonly Uint8Array[],
  compress: boolean,
): Promise<Uint8Array> {
  if (leaves.length !== TILE_WIDTH)
    throw new RangeError(`a bundle holds ${TILE_WIDTH} leaves, not ${leaves.length}`);
  const bundle = encodeBundle(leaves);
  return compress && (await shrinks(leaves))
    ? seal(key, await compressed(bundle, QUALITY), 2)
    : seal(key, bundle);
}

/** Null when it is not what was sealed under this key, or no full bundle. */
export function unsealBundle(key: Uint8Array, value: Uint8Array): readonly Uint8Array[] | null {
  const unsealed = unsealAny(key, value);
  if (unsealed === null) return null;
  const { version, payload } = unsealed;
  const bundle = version === 1 ? payload : decompressed(payload);
  const leaves = bundle === null ? null : decodeBundle(bundle);
  return leaves?.length === TILE_WIDTH ? leaves : null;
}

/** At once: it takes as long as hashing the leaves, which whoever reads them does next. */
function decompressed(payload: Uint8Array): Uint8Array | null {
  try {
    return brotliDecompressSync(payload, { maxOutputLength: MAX_BUNDLE_BYTES, chunkSize: 1 << 18 });
  } catch {
    return null;
  }
}
