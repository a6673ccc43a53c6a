/**
 * Adds files to those that the visitor has given before. A browser tells the page only a file's name, and two suppliers may both send
 * `invoice.txt`. So contents decide: the same file counts once, and another file of that name becomes `invoice (2).txt`.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import {
  addTo,
  isSkippedName,
  mayBeStampName,
  PROOF_EXTENSION,
  withoutExtension,
} from '../documents/names.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import { Content, withOpenFile } from '../documents/source.js';
import type { PageFile } from './given-files.js';

/** Never throws. No file is replaced, and a certificate or a status counts once under whatever name. */
export async function withFiles(
  files: readonly PageFile[],
  added: readonly PageFile[],
): Promise<readonly PageFile[]> {
  const all = new Map(files.map((file) => [file.name, file]));
  const byGivenName = new Map<string, PageFile[]>();
  for (const file of files) addTo(byGivenName, file.givenName ?? file.name, file);
  for (const family of familiesOf(added)) {
    const fresh: PageFile[] = [];
    for (const file of family) if (!(await isAmong(file, byGivenName.get(file.name) ?? []))) fresh.push(file);
    // An altered copy comes with the same stamp file as its original, and needs that file to be found Altered.
    const isOtherDocument = fresh.some(
      ({ name }) => all.has(name) && !mayBeStampName(name) && !isSkippedName(name),
    );
    const kept = family.filter(
      (file) => fresh.includes(file) || (isOtherDocument && mayBeStampName(file.name)),
    );
    let number = 1;
    while (kept.some(({ name }) => all.has(numbered(name, number)))) number++;
    for (const file of kept) {
      const renamed = { ...file, name: numbered(file.name, number), givenName: file.name };
      all.set(renamed.name, renamed);
      addTo(byGivenName, file.name, renamed);
    }
  }
  return withoutRepeatedAudits([...all.values()]).toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** `invoice` for `invoice.txt`, `invoice.tsr`, `invoice.txt.tsr` and `invoice.txt.proof`. */
function stemOf(name: string): string {
  const isCompanion = mayBeStampName(name) || name.endsWith(PROOF_EXTENSION);
  return isCompanion ? stemOf(withoutExtension(name)) : withoutExtension(name);
}

function numbered(name: string, number: number): string {
  const stem = stemOf(name);
  return number === 1 ? name : `${stem} (${number})${name.slice(stem.length)}`;
}

/** A document and the files that are named after it get the same number, or a stamp would be compared with another sender's document. */
function familiesOf(files: readonly PageFile[]): readonly (readonly PageFile[])[] {
  const families = new Map<string, PageFile[]>();
  const counts = new Map<string, number>();
  for (const file of files) {
    // Files that are dropped from the results of a search may bear one name.
    const count = (counts.get(file.name) ?? 0) + 1;
    counts.set(file.name, count);
    addTo(families, `${count} ${stemOf(file.name)}`, file);
  }
  return [...families.values()];
}

/** A file that cannot be read equals no other. */
async function isAmong(file: PageFile, others: readonly PageFile[]): Promise<boolean> {
  if (others.length === 0) return false;
  const digest = await digestOf(file);
  if (digest === null) return false;
  for (const other of others) if ((await digestOf(other)) === digest) return true;
  return false;
}

const digestOf = async (file: PageFile): Promise<string | null> =>
  (await unlessUnreadable(
    withOpenFile(file, async (source) => hexOf(await new Content([source]).digest('sha256'))),
  )) ?? null;

function withoutRepeatedAudits(files: readonly PageFile[]): readonly PageFile[] {
  const single = files.filter(({ kind }) => ['certificate', 'receipt', 'status'].includes(kind));
  const isRepeated = (file: PageFile): boolean =>
    single.includes(file) && single.find(({ bytes }) => equalBytes(bytes, file.bytes)) !== file;
  return files.filter((file) => !isRepeated(file));
}
