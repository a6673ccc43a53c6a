/** Files that plainly cannot be the document that an entry calls for. What a file says, only an examiner can judge. */

import { hexOf } from '../base/bytes.js';
import type { EntryKind } from './kinds.js';

/** Less than two lines of text. Unit: bytes. */
export const LEAST_DOCUMENT = 100;

/** A data centre's certificate or a manual may cover a few kinds. One file for more is a placeholder, or leaves the examiner to search it. */
export const MOST_KINDS_A_FILE = 4;

/** By the hexadecimal hash of a document, the kinds for which it stands. A person's copies of one file have one hash. */
export function kindsByDocument(
  entries: readonly { readonly kind: EntryKind; readonly documents: readonly Uint8Array[] }[],
): ReadonlyMap<string, ReadonlySet<EntryKind>> {
  const kinds = new Map<string, Set<EntryKind>>();
  for (const { kind, documents } of entries)
    for (const hash of documents.map(hexOf))
      kinds.set(hash, (kinds.get(hash) ?? new Set<EntryKind>()).add(kind));
  return kinds;
}
