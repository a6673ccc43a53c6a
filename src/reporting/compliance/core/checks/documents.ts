/** Checks that a register entry has a plausible document: a file that is not tiny, and is not reused for many kinds of entry. */

import { hexOf } from '#base/bytes.js';
import { MIN_DOCUMENT_BYTES, MAX_KINDS_PER_FILE } from '#state-machine/register/implausible-files.js';
import type { EntryFacts } from '../cluster-facts.js';
import { amber, red, type CriterionFinding, type CheckContext } from '../finding.js';
import { entryRemedy } from './entry-evidence.js';

/** Returns null if some file is large enough and is not reused for too many entry kinds. A size of 0 means unknown. */
export function documentFault(context: CheckContext, entry: EntryFacts): CriterionFinding | null {
  const more = entryRemedy(context, entry, '--file FILE');
  const files = entry.documents
    .map((hash, n) => ({
      size: entry.sizes[n] ?? 0,
      kinds: context.kindsByDocument.get(hexOf(hash))?.size ?? 1,
    }))
    .filter((_, n) => entry.erased[n] !== true);
  if (files.length === 0) return red('it has no document', '文書が添付されていません', more);
  const substantial = files.filter(({ size }) => size === 0 || size >= MIN_DOCUMENT_BYTES);
  if (substantial.length === 0) {
    const size = Math.max(...files.map((file) => file.size));
    return amber(
      `its file has only ${size} ${size === 1 ? 'byte' : 'bytes'}, too little for a document`,
      `ファイルが ${size} バイトしかなく、文書とは認められません`,
      more,
    );
  }
  const kinds = Math.min(...substantial.map((file) => file.kinds));
  return kinds <= MAX_KINDS_PER_FILE
    ? null
    : amber(
        `its file stands for ${kinds} kinds of documents; add the part that concerns this one`,
        `同じファイルが ${kinds} 種類の文書に使われています。この項目に該当する部分を追加してください`,
        more,
      );
}
