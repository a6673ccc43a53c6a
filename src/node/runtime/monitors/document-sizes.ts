/** Reads and caches the sizes of the register's documents on this node's disk. */

import { hexOf } from '#base/bytes.js';
import type { DocumentStore } from '../../core/environment.js';
import { promisifyCall } from '../../store/index.js';
import type { DocumentPiece } from '#platform/wire/node-types.js';

/** Twice as many as the register can name. */
const MAX_CACHED = 131_072;

export class DocumentSizes {
  /** Keyed by the document's hash, so entries never go stale. */
  readonly #cache = new Map<string, number>();
  readonly #store: Pick<DocumentStore, 'read'> | undefined;

  constructor(store: Pick<DocumentStore, 'read'> | undefined) {
    this.#store = store;
  }

  /** In bytes; 0 if this node does not have it. */
  async of(hash: Uint8Array): Promise<number> {
    const store = this.#store;
    const cached = this.#cache.get(hexOf(hash));
    if (cached !== undefined || store === undefined) return cached ?? 0;
    const piece = await promisifyCall<DocumentPiece | null>((done) => store.read(hash, 0, 0, done));
    if (piece === null) return 0;
    if (this.#cache.size >= MAX_CACHED) this.#cache.clear();
    this.#cache.set(hexOf(hash), piece.size);
    return piece.size;
  }
}
