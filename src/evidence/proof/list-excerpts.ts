/** Cuts list files down to the token lists that hold a given token, for saving in a proof file. */

import { contentKey, remembering } from '#base/caches/remember.js';
import { anchorsInNote } from '../log/anchor-lines.js';
import { encodeTokenListsFile, isSearchFor, type VerifiedTokenLists } from '../moment/list-file.js';
import { tokenHash, type TimeStampToken } from '../time-stamp-token.js';
import { includesHash } from '../token-lists.js';

/** The lists of many tokens come under one checkpoint. */
const MAX_CHECKPOINTS = 8;
const hasAnchors = remembering(
  (checkpoint: Uint8Array) => anchorsInNote(checkpoint).length > 0,
  contentKey,
  MAX_CHECKPOINTS,
);

/**
 * List files with only the lists that hold the token. Of files that say the same, the newest is kept, unless some have anchors. Then each
 * anchor is kept, because a later reader may trust any one of the services.
 */
export function excerptsOfLists(
  files: readonly VerifiedTokenLists[],
  token: TimeStampToken,
): readonly Uint8Array[] {
  const hash = tokenHash(token);
  const newest = new Map<string, Uint8Array>();
  const anchored = new Map<string, Map<string, Uint8Array>>();
  for (const file of files.toSorted((a, b) => Number(a.signedAt - b.signedAt))) {
    const records = file.lists.filter((list) => includesHash(list, hash)).map(({ proof }) => proof);
    if (records.length === 0 && !isSearchFor(file, token)) continue;
    const says = [file.device, ...records.map(({ index }) => index)].join();
    const excerpt = encodeTokenListsFile({ ...file, records, token: hash, hour: undefined });
    newest.set(says, excerpt);
    if (records.length > 0 && hasAnchors(file.checkpoint))
      anchored.set(says, new Map(anchored.get(says)).set(contentKey(file.checkpoint), excerpt));
  }
  return [...newest].flatMap(([says, excerpt]) => [...(anchored.get(says)?.values() ?? [excerpt])]);
}
