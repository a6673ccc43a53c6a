/**
 * Chooses which of several identical files gets a stamp file that matches them all. A folder may hold thousands of identical files with a
 * token each, so the files are indexed once, and no choice looks at all of them.
 */

import { isAsked } from '../folder.js';
import { addTo, baseName, folderOf, parentOf, unnumberedPath, withoutExtension } from '../names.js';
import type { DocumentFile } from '../source.js';

/** What remains of the name of a stamp file without its ending, if it is named after this file. */
const stemsOf = ({ name }: DocumentFile): ReadonlySet<string> =>
  new Set([baseName(name), withoutExtension(baseName(name))]);

const stemOfStamp = ({ name }: DocumentFile): string => withoutExtension(baseName(name));

/** In whatever folders the two lie. */
export const bearsNameOf = (stampFile: DocumentFile, file: DocumentFile): boolean =>
  stemsOf(file).has(stemOfStamp(stampFile));

type Files = readonly DocumentFile[];

export class IdenticalFiles {
  readonly #files: ReadonlySet<DocumentFile>;
  readonly #unnumberedPaths: ReadonlySet<string>;
  /** By folder, the files that lie directly in it. */
  readonly #within = new Map<string, DocumentFile[]>();
  /** By folder, the files at any depth. */
  readonly #below = new Map<string, DocumentFile[]>();
  readonly #byStem = new Map<Files, ReadonlyMap<string, Files>>();
  /** How many files at the start of a list are known to have a stamp. */
  readonly #stampedCounts = new Map<Files, number>();

  constructor(files: Files) {
    this.#files = new Set(files);
    this.#unnumberedPaths = new Set(files.map(({ name }) => unnumberedPath(name)));
    for (const file of files.some(isAsked) ? files.filter(isAsked) : files) {
      addTo(this.#within, folderOf(file.name), file);
      for (const folder of foldersAround(file)) addTo(this.#below, folder, file);
    }
  }

  has(file: DocumentFile): boolean {
    return this.#files.has(file);
  }

  /** For example `invoice (1).txt` for `invoice.txt`. */
  hasNumberedNamesakeOf({ name }: DocumentFile): boolean {
    return this.#unnumberedPaths.has(unnumberedPath(name));
  }

  /** @param stamped a file without a stamp is preferred. This set may only grow between calls */
  chooseFor(stampFile: DocumentFile, stamped: ReadonlySet<DocumentFile>): DocumentFile | undefined {
    const files = this.#namedAmong(stampFile, this.#nearestTo(stampFile));
    let count = this.#stampedCounts.get(files) ?? 0;
    while (count < files.length && stamped.has(files[count] as DocumentFile)) count++;
    this.#stampedCounts.set(files, count);
    return files[count] ?? files[0];
  }

  /** The files beside the stamp file, or else those that share the most folders with it. So a sender's copy of a document gets no token of the reader. */
  #nearestTo(stampFile: DocumentFile): Files {
    for (const folder of foldersAround(stampFile)) {
      const files = this.#within.get(folder) ?? this.#below.get(folder);
      if (files !== undefined) return files;
    }
    return [];
  }

  /** The files whose name the stamp file bears, or else all. So an added token cannot swap the tokens of two files. */
  #namedAmong(stampFile: DocumentFile, files: Files): Files {
    const byStem = this.#byStem.get(files) ?? groupByStem(files);
    this.#byStem.set(files, byStem);
    return byStem.get(stemOfStamp(stampFile)) ?? files;
  }
}

function groupByStem(files: Files): ReadonlyMap<string, Files> {
  const byStem = new Map<string, DocumentFile[]>();
  for (const file of files) for (const stem of stemsOf(file)) addTo(byStem, stem, file);
  return byStem;
}

/** The innermost first. The last is the empty path, which holds every file. */
function foldersAround({ name }: DocumentFile): readonly string[] {
  const folders: string[] = [];
  for (let folder = folderOf(name); folder !== ''; folder = parentOf(folder)) folders.push(folder);
  return [...folders, ''];
}
