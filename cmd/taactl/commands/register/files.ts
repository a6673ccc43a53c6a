/** Warns of files that will not count as the documents of their entries. */

import { hexOf } from '../../../../src/base/bytes.js';
import {
  kindsByDocument,
  MIN_DOCUMENT_BYTES,
  MAX_KINDS_PER_FILE,
} from '../../../../src/register/implausible-files.js';
import type { EntryKind } from '../../../../src/register/kinds.js';
import type { Session } from '../../cli/settings.js';
import type { DocumentFile } from '../../../../src/operator/register/entry-documents.js';

export function warnOfFiles(
  session: Session,
  entries: readonly { readonly kind: EntryKind; readonly files: readonly DocumentFile[] }[],
): void {
  const kinds = kindsByDocument(
    entries.map(({ kind, files }) => ({ kind, documents: files.map(({ hash }) => hash) })),
  );
  const distinct = new Map(entries.flatMap(({ files }) => files).map((file) => [hexOf(file.hash), file]));
  for (const [hash, { name, size }] of distinct) {
    const count = kinds.get(hash)?.size ?? 1;
    const faults = [
      ...(size < MIN_DOCUMENT_BYTES ? [`has only ${size} ${size === 1 ? 'byte' : 'bytes'}`] : []),
      ...(count > MAX_KINDS_PER_FILE ? [`stands for ${count} kinds of documents`] : []),
    ];
    if (faults.length > 0)
      session.stderr.write(
        `taactl: warning: ${name} ${faults.join(' and ')}; an entry with no other file does not turn its criteria green\n`,
      );
  }
}
