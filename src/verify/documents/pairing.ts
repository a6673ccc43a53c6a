/** Finds the document of a detached token or signature by its name: `invoice.pdf.tsr` and `invoice.tsr` are both for `invoice.pdf`. */

export const isTokenName = (name: string): boolean => /\.ts[rt]$/i.test(name);
export const isCadesName = (name: string): boolean => /\.(p7[ms]|pkcs7|csig)$/i.test(name);
export const mayBeDetached = (name: string): boolean => isTokenName(name) || isCadesName(name);

/** The request for a token, and the evidence about it, usually have its name too. */
const BY_PRODUCT = /\.(tsq|bracket|doubts|supplement|anchors|receipt)$/i;

const withoutExtension = (name: string): string => name.replace(/\.[^./\\]*$/, '');
/** Copies between systems change the case of names, and macOS decomposes their kana. */
const folded = (name: string): string => name.normalize('NFC').toLowerCase();

/** @returns a function that lists the files that may be the document of a file */
export function documentFinder<File extends { readonly name: string }>(
  files: readonly File[],
): (file: File) => readonly File[] {
  let index: Map<string, File[]> | undefined;
  return (file) => {
    index ??= indexByName(files);
    const stem = folded(withoutExtension(file.name));
    const found = (index.get(stem) ?? []).filter((other) => other !== file);
    const exact = found.filter(({ name }) => folded(name) === stem);
    if (exact.length > 0) return exact;
    return found.filter(({ name }) => !mayBeDetached(name) && !BY_PRODUCT.test(name));
  };
}

function indexByName<File extends { readonly name: string }>(files: readonly File[]): Map<string, File[]> {
  const index = new Map<string, File[]>();
  for (const file of files)
    for (const key of new Set([file.name, withoutExtension(file.name)].map(folded))) {
      const list = index.get(key) ?? [];
      list.push(file);
      index.set(key, list);
    }
  return index;
}
