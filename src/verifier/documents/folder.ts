/** Opens the ZIP files among the files that a person gave, and classifies all files by name. ../examination/roles.ts decides what each file is. */

import { recall } from './memory.js';
import { isEvidenceName, isSkippedName, mayBeStampName, PROOF_EXTENSION } from './names.js';
import { outcomeOfError, outcomes, unlessUnreadable } from './outcomes.js';
import type { Matches } from './matching/matches.js';
import { hasPdfHeader } from './pdf/stamps.js';
import type { Outcome } from './rows.js';
import { withOpenFile, type DocumentFile } from './source.js';
import { filesInZip } from './zip.js';

export interface Folder {
  /** All files that were given. Each ZIP file is followed by the files in it. */
  readonly files: readonly DocumentFile[];
  /** These get no line, unless a token is for them. */
  readonly skipped: ReadonlySet<DocumentFile>;
  /** Those of them that are named like evidence, and the proof beside each document. */
  readonly evidence: readonly DocumentFile[];
  /** Each ZIP file, with the reason why it yields no files, or null. */
  readonly zips: ReadonlyMap<DocumentFile, Outcome | null>;
  /** The ZIP file that holds a file. */
  readonly containers: ReadonlyMap<DocumentFile, DocumentFile>;
  /** Present once the stamp files have been matched with their documents. */
  readonly matches?: Matches;
}

export const isAsked = ({ isNeighbour }: DocumentFile): boolean => isNeighbour !== true;

/** The documents in a ZIP file share the proof file beside that ZIP file. */
export const proofPathOf = (file: DocumentFile, { containers }: Folder): string =>
  (containers.get(file) ?? file).name + PROOF_EXTENSION;

/** Never throws, whatever the files hold. */
export async function openFolder(given: readonly DocumentFile[]): Promise<Folder> {
  const files: DocumentFile[] = [];
  const zips = new Map<DocumentFile, Outcome | null>();
  const containers = new Map<DocumentFile, DocumentFile>();
  for (const file of given) {
    files.push(file);
    // Files of Office are ZIP files too, but people mean them as one document.
    if (!isAsked(file) || !/\.zip$/i.test(file.name) || isSkippedName(file.name)) continue;
    try {
      const entries = await recall(file, 'entries', () => filesInZip(file));
      for (const inner of entries) {
        files.push(inner);
        containers.set(inner, file);
      }
      zips.set(file, entries.length === 0 ? outcomes.noStamp : null);
    } catch (error) {
      zips.set(file, outcomeOfError(error));
    }
  }
  const skipped = new Set<DocumentFile>();
  for (const file of files)
    if (isAsked(file) && isSkippedName(file.name) && !(await isPdf(file))) skipped.add(file);
  const proofs = proofsBeside(given);
  const evidence = files.filter((file) => (skipped.has(file) ? isEvidenceName(file.name) : proofs.has(file)));
  return { files, skipped, evidence, zips, containers };
}

/** A document that has no proof of its name may have been renamed, so then the proofs count whose document is gone. */
function proofsBeside(given: readonly DocumentFile[]): ReadonlySet<DocumentFile> {
  const proofs = given.filter(({ name }) => name.endsWith(PROOF_EXTENSION) && isEvidenceName(name));
  if (proofs.length === 0) return new Set();
  const byName = new Map(given.map((file) => [file.name, file]));
  const isOneMissing = given.some(
    (file) => isAsked(file) && !mayBeStampName(file.name) && !byName.has(file.name + PROOF_EXTENSION),
  );
  return new Set(
    proofs.filter(({ name }) => {
      const document = byName.get(name.slice(0, -PROOF_EXTENSION.length));
      return document === undefined ? isOneMissing : isAsked(document);
    }),
  );
}

/** A name like `._invoice.pdf` must not hide a document. */
const isPdf = async (file: DocumentFile): Promise<boolean> =>
  (await unlessUnreadable(recall(file, 'PDF header', () => withOpenFile(file, hasPdfHeader)))) === true;
