/** Guesses from file names what a file is, and to which document it belongs. A name only says where to look first; hashes decide. */

import { isSystemFolder } from '#base/system-folders.js';
import type { EvidenceKind } from '#evidence/file-kinds.js';

export const isTokenName = (name: string): boolean => /\.ts[rt]$/i.test(name);
export const isCadesName = (name: string): boolean => /\.(p7[ms]|pkcs7|csig)$/i.test(name);
export const isPdfName = (name: string): boolean => /\.pdf$/i.test(name);
export const mayBeStampName = (name: string): boolean =>
  isTokenName(name) || isCadesName(name) || /\.(ts|der)$/i.test(name);

/** The name of a CRL or of an OCSP response. */
export const isListName = (name: string): boolean => /\.(crl|ocsp|ors)$/i.test(name);

/** @param isNeighbour nobody has named the file, and a `.pem` file that merely lies nearby may be a private key */
export const isValidationName = (name: string, isNeighbour = false): boolean =>
  isListName(name) || /\.(crt|cer|p7b|p7c)$/i.test(name) || (!isNeighbour && /\.pem$/i.test(name));

export const PROOF_EXTENSION = '.proof';

const kindsByExtension = new Map<string, EvidenceKind>([
  ['proof', 'proof'],
  ['evidence', 'evidence'],
  ['tokens', 'lists'],
  ['doubts', 'doubts'],
  ['bracket', 'bracket'],
  ['supplement', 'supplement'],
  ['receipt', 'receipt'],
]);

/** The kind of evidence that a name promises; null for any other name. */
export const kindByName = (name: string): EvidenceKind | null =>
  LITTER.test(baseName(name))
    ? null
    : (kindsByExtension.get(name.slice(withoutExtension(name).length + 1).toLowerCase()) ?? null);

/** The receipt of a monthly report has the ending of a certificate's, so a `.receipt` counts as evidence only by its contents. */
export const isEvidenceName = (name: string): boolean => ![null, 'receipt'].includes(kindByName(name));

export const isGenesisName = (name: string): boolean => /(^|\.)genesis$/i.test(baseName(name));

const certificateParts = ['p7m', 'receipt', 'doubts', 'genesis'] as const;
export type CertificatePart = (typeof certificateParts)[number];

/** What an attachment of a printed audit certificate holds, such as `cert-97.receipt` or `cert-97.2.doubts`; null for any other name. */
export function certificatePartOf(name: string): CertificatePart | null {
  const ending = /\bcert-\d+(?:\.\d+)?\.(\w+)$/.exec(name)?.[1];
  return certificateParts.find((part) => part === ending) ?? null;
}

/** Only its receipt marks a PDF as a printed certificate, because an ordinary signed file may be named `birth-cert-2024.p7m`. */
export const isReceiptName = (name: string): boolean => certificatePartOf(name) === 'receipt';

const LITTER =
  /^((eh)?thumbs\.db|desktop\.ini|\.ds_store|\.localized|\.directory|icon\r|\._.*|~\$.*|\.~lock\..*#|.*:zone\.identifier)$/i;
/** The request for a token, further files about it, and what an interrupted save leaves. */
const BY_PRODUCT = /\.(tsq|anchors|receipt|proof\.new)$/i;

export const isSkippedName = (name: string): boolean =>
  LITTER.test(baseName(name)) || BY_PRODUCT.test(name) || isEvidenceName(name);

/**
 * The system's own folder in which a file lies, below the folder that a visitor gave to the page; null if there is none.
 * @param name begins with the given folder, which is checked whatever its name
 */
export function systemFolderAround(name: string): string | null {
  const folders = name.split('/').slice(0, -1);
  const depth = folders.findIndex((folder, i) => i > 0 && isSystemFolder(folder));
  return depth === -1 ? null : folders.slice(0, depth + 1).join('/');
}

/** With its final separator. */
export const folderOf = (name: string): string =>
  name.slice(0, Math.max(name.lastIndexOf('/'), name.lastIndexOf('\\')) + 1);
/** Both folders have their final separator. */
export const parentOf = (folder: string): string => folderOf(folder.slice(0, -1));
export const baseName = (name: string): string => name.slice(folderOf(name).length);
export const withoutExtension = (name: string): string => name.replace(/\.[^./\\]*$/, '');

/**
 * In lower case; null if there is none, as in `Invoice 2026.04`. Windows drops the dots and spaces at the end of
 * a name, and `records.zip.001` is the first volume of a ZIP file.
 */
export function endingOf(name: string): string | null {
  const parts = baseName(name).split('.').slice(1);
  return (
    parts
      .findLast((part) => /\p{L}/u.test(part))
      ?.trim()
      .toLowerCase() ?? null
  );
}

/** What remains of the name of a stamp file without its extension, if it is named after this file. */
export const stemsOf = (name: string): ReadonlySet<string> => new Set([name, withoutExtension(name)]);

/** The innermost first. The last is the empty path, which holds every file. */
export function foldersAround(name: string): readonly string[] {
  const folders: string[] = [];
  for (let folder = folderOf(name); folder !== ''; folder = parentOf(folder)) folders.push(folder);
  return [...folders, ''];
}

/** Copies between systems change the case of names, and macOS decomposes their kana. */
const folded = (name: string): string => name.normalize('NFC').toLowerCase();

const NUMBER = / ?\(\d+\)/g;

/** Browsers and file managers tell files of one name apart as `invoice (1).txt` or `invoice(1).txt`. */
export const unnumberedPath = (name: string): string =>
  folderOf(name) + folded(baseName(name)).replace(NUMBER, '');

/** `(1)` for both `invoice (1).txt` and `invoice.txt(1).tsr`. */
export const numbersIn = (name: string): string =>
  (baseName(name).match(NUMBER) ?? []).map((number) => number.trim()).join();

export function addTo<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [value]);
  else list.push(value);
}

/** `Map.groupBy`, which the browsers of some holders lack. */
export function groupBy<Key, Value>(
  values: Iterable<Value>,
  keyOf: (value: Value) => Key,
): Map<Key, Value[]> {
  const groups = new Map<Key, Value[]>();
  for (const value of values) addTo(groups, keyOf(value), value);
  return groups;
}

export function cached<Key, Value>(cache: Map<Key, Value>, key: Key, compute: () => Value): Value {
  const value = cache.get(key) ?? compute();
  cache.set(key, value);
  return value;
}

/** Each token is compared with each file of its name. Further ones are still found by their hash. */
const MAX_NAMESAKES = 16;

export interface Namesakes<File> {
  readonly files: readonly File[];
  /** `invoice.pdf.tsr` and `invoice_pdf.tsr` bear the full name of `invoice.pdf`, and `invoice.tsr` does not. */
  readonly isFullName: boolean;
}

/**
 * @param simplify is applied to all names before they are compared
 * @returns a function that lists the files after which a token or a detached signature is named
 */
export function namesakeFinder<File extends { readonly name: string }>(
  files: readonly File[],
  simplify = (name: string): string => name,
): (stampName: string) => Namesakes<File> {
  const keyOf = (name: string): string => folded(simplify(name));
  const index = new Map<string, File[]>();
  return (stampName) => {
    if (index.size === 0)
      for (const file of files)
        for (const key of stemsOf(keyOf(file.name)))
          if ((index.get(key)?.length ?? 0) < MAX_NAMESAKES) addTo(index, key, file);
    const stem = withoutExtension(simplify(stampName));
    const under = (key: string): readonly File[] =>
      index.get(folded(key))?.filter(({ name }) => name !== stampName) ?? [];
    for (const full of [stem, stem.replace(/_(?=[a-z\d]+$)/i, '.')]) {
      const similar = under(full).filter(({ name }) => keyOf(name) === folded(full));
      const same = similar.filter(({ name }) => simplify(name) === full);
      if (similar.length > 0) return { files: same.length > 0 ? same : similar, isFullName: true };
    }
    return { files: under(stem).filter(({ name }) => !isSkippedName(name)), isFullName: false };
  };
}

/** Japanese Windows writes names in Shift_JIS into ZIP files, and they stay so when they are unpacked elsewhere. */
export function decodeName(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes);
  return text.includes('\ufffd') ? new TextDecoder('shift_jis').decode(bytes) : text;
}
