/**
 * Provides a stand-in for the compression of a ledger on disk. Brotli's output may differ between versions of Node, but a seeded simulation must
 * always run the same.
 */

import type { BundleCompression, LedgerStore } from '#audit/storage.js';
import { encodeBundle } from '#audit/tiles.js';

/** Reverses the bytes of a bundle. Every third bundle is stored uncompressed, like those of random records. */
export const simulatedCompression = (readBundle: LedgerStore['readBundle']): BundleCompression => ({
  readBundle: (index, done) =>
    readBundle(index, (error, leaves) =>
      done(error, leaves == null || index % 3 === 2 ? null : encodeBundle(leaves).toReversed()),
    ),
  decompress: (compressed) => compressed.toReversed(),
});
