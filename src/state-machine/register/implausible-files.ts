/** Heuristics for files that obviously cannot be the document that an entry requires. Only an examiner can judge a file's content. */

import { hexOf } from '#base/bytes.js';
import type { EntryKind } from './kinds.js';

/** A smaller file has less than two lines of text. */
export const MIN_DOCUMENT_BYTES = 100;

/**
 * A data centre's certificate or a manual may cover a few kinds. A file used for more is a placeholder, or makes the examiner search it.
 */
export const MAX_KINDS_PER_FILE = 4;

/** Maps the hexadecimal hash of each document to the kinds of entries that use it. One person's copies of a file have the same hash. */
export function kindsByDocument(
  entries: readonly { readonly kind: EntryKind; readonly documents: readonly Uint8Array[] }[],
): ReadonlyMap<string, ReadonlySet<EntryKind>> {
  const kinds = new Map<string, Set<EntryKind>>();
  for (const { kind, documents } of entries)
    for (const hash of documents.map(hexOf))
      kinds.set(hash, (kinds.get(hash) ?? new Set<EntryKind>()).add(kind));
  return kinds;
}
