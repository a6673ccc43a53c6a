/**
 * Chooses the one file that gets a stamp which matches several files. A folder may hold thousands of identical
 * files with a token each, so the files are indexed once, and no choice looks at all of them.
 */

import { isAsked } from '../folder.js';
import { addTo, baseName, cached, folderOf, foldersAround, stemsOf, withoutExtension } from '../names.js';
import type { DocumentFile } from '../source.js';

type Files = readonly DocumentFile[];

/** Files among which only the lack of a stamp decides. */
interface Queue {
  readonly files: Files;
  /** How many files at its start are known to have a stamp. */
  stampedCount: number;
}

export class NearestFile {
  /** By folder, the files that lie directly in it. */
  readonly #within = new Map<string, DocumentFile[]>();
  /** By folder, the files at any depth. */
  readonly #below = new Map<string, DocumentFile[]>();
  readonly #byStem = new Map<Files, ReadonlyMap<string, Files>>();
  readonly #queues = new Map<Files, Queue>();
  readonly #whole: ReadonlySet<DocumentFile>;

  /** @param whole the files that the stamp matches as a whole @param partly those of which it matches a part */
  constructor(whole: Files, partly: Files) {
    this.#whole = new Set(whole);
    for (const file of preferring([...whole, ...partly], isAsked)) {
      addTo(this.#within, folderOf(file.name), file);
      for (const folder of foldersAround(file.name)) addTo(this.#below, folder, file);
    }
  }

  /**
   * The nearest file, then that of the stamp file's name, then a whole one, and then one without a stamp.
   * @param stamped may only grow between calls
   */
  chooseFor(stampFile: DocumentFile, stamped: ReadonlySet<DocumentFile>): DocumentFile | undefined {
    const named = this.#namedAmong(stampFile, this.#nearestTo(stampFile));
    const queue = cached(this.#queues, named, () => ({
      files: preferring(named, (file) => this.#whole.has(file)),
      stampedCount: 0,
    }));
    while (stamped.has(queue.files[queue.stampedCount] as DocumentFile)) queue.stampedCount++;
    return queue.files[queue.stampedCount] ?? queue.files[0];
  }

  /** The files beside the stamp file, or else those that share the most folders with it. */
  #nearestTo({ name }: DocumentFile): Files {
    for (const folder of foldersAround(name)) {
      const files = this.#within.get(folder) ?? this.#below.get(folder);
      if (files !== undefined) return files;
    }
    return [];
  }

  #namedAmong({ name }: DocumentFile, files: Files): Files {
    const byStem = cached(this.#byStem, files, () => groupByStem(files));
    return byStem.get(withoutExtension(baseName(name))) ?? files;
  }
}

/** Those files for which the condition holds, or all if there are none. */
export const preferring = (files: Files, holds: (file: DocumentFile) => boolean): Files =>
  files.some(holds) ? files.filter(holds) : files;

function groupByStem(files: Files): ReadonlyMap<string, Files> {
  const byStem = new Map<string, DocumentFile[]>();
  for (const file of files) for (const stem of stemsOf(baseName(file.name))) addTo(byStem, stem, file);
  return byStem;
}
