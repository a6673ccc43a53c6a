/** Gives an identical copy of a stamped document the stamps of the original, because a token covers bytes and not a file name. */

import { hexOf } from '#base/bytes.js';
import type { HashName } from '#base/crypto.js';
import type { ByteSource, DocumentFile } from '../source.js';
import type { Link } from './detached.js';
import type { Digests } from './digests.js';

/** A folder may hold thousands of equal files with a token each, and a further copy needs only a few of their tokens. */
const ENOUGH_LINKS = 16;

/** @throws ReadError */
export type CopyFinder = (file: DocumentFile, source: ByteSource) => Promise<readonly Link[]>;

/** The finder hashes a file only if a stamped document has the same size. */
export function copyFinder(links: ReadonlyMap<DocumentFile, readonly Link[]>, digests: Digests): CopyFinder {
  const hashesBySize = new Map<number, Set<HashName>>();
  const linksByDigest = new Map<string, readonly Link[]>();
  for (const [original, own] of links) {
    const known = digests.knownOf(original);
    if (known === undefined) continue;
    const key = hexOf(known.digest);
    // A stamp file is named after the original, and says nothing by its name about a copy.
    const matched = own
      .filter(({ isMatched }) => isMatched)
      .map((link) => ({ ...link, claimsDocument: false }));
    const others = linksByDigest.get(key) ?? [];
    if (matched.length === 0 || others.length >= ENOUGH_LINKS) continue;
    linksByDigest.set(key, [...others, ...matched]);
    hashesBySize.set(known.size, (hashesBySize.get(known.size) ?? new Set<HashName>()).add(known.hash));
  }
  return async (file, source) => {
    const found = new Map<DocumentFile, Link>();
    for (const hash of hashesBySize.get(source.size) ?? []) {
      const digest = await digests.contentOf(file, source).digest(hash);
      for (const link of linksByDigest.get(hexOf(digest)) ?? []) found.set(link.stampFile, link);
    }
    return [...found.values()];
  };
}
