/** Finds the files after which a token file or a detached signature is named. */

import {
  baseName,
  folderOf,
  isTokenName,
  namesakeFinder,
  parentOf,
  unnumberedPath,
  type Namesakes,
} from '../names.js';
import type { DocumentFile } from '../source.js';

export interface StampNamesakes {
  readonly files: readonly DocumentFile[];
  /**
   * - `fullName`: `a.pdf.tsr` lies beside `a.pdf`.
   * - `stem`: `a.tsr` lies beside `a.pdf`.
   * - `loose`: the document lies one folder up, or a browser has numbered one of the two.
   */
  readonly fit: 'fullName' | 'stem' | 'loose';
}

export function stampNamesakeFinder(
  files: readonly DocumentFile[],
): (stampFile: DocumentFile) => StampNamesakes {
  const exactly = namesakeFinder(files);
  const withoutNumbers = namesakeFinder(files, unnumberedPath);
  const beside = (find: typeof exactly, name: string): Namesakes<DocumentFile> => {
    const found = find(name);
    // `a.txt.tsr` and `a.txt.tst` are both named after a third file.
    return found.isFullName
      ? found
      : { ...found, files: found.files.filter((one) => !isTokenName(one.name)) };
  };
  const above = (find: typeof exactly, name: string): readonly DocumentFile[] => {
    const found = find(parentOf(folderOf(name)) + baseName(name));
    return found.isFullName ? found.files : [];
  };
  return ({ name, givenName = name }) => {
    // The page numbers the second of two stamp files of one name, and their order must not decide the answer.
    for (const one of new Set([name, givenName])) {
      const found = beside(exactly, one);
      if (found.files.length > 0) return { files: found.files, fit: found.isFullName ? 'fullName' : 'stem' };
    }
    const further = [above(exactly, name), beside(withoutNumbers, name).files, above(withoutNumbers, name)];
    return { files: further.find(({ length }) => length > 0) ?? [], fit: 'loose' };
  };
}
