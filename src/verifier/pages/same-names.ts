/**
 * Resolves name clashes when a visitor adds files to the verification page. A browser tells the page only a file's name, and two suppliers
 * may both send `invoice.txt`. So contents decide: the same file counts once, and another file of that name becomes `invoice (2).txt`.
 */

import { hexOf } from '#base/bytes.js';
import { addTo, mayBeStampName, PROOF_EXTENSION, withoutExtension } from '../documents/names.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import { Content, withOpenFile } from '../documents/source.js';
import type { PageFile } from './given-files.js';

/** Never throws. Only a file that cannot be read any more is replaced. A certificate or a status counts once under whatever name. */
export async function withFiles(
  files: readonly PageFile[],
  added: readonly PageFile[],
): Promise<readonly PageFile[]> {
  const all = new Map(files.map((file) => [file.name, file]));
  const known = new KnownFiles();
  for (const file of files) known.add(file);
  /** By the names of a family. No number becomes free again, so the search goes on where it ended. */
  const lastNumbers = new Map<string, number>();
  for (const family of familiesOf(added)) {
    const fresh: PageFile[] = [];
    for (const file of family) if (!(await known.has(file))) fresh.push(file);
    for (const { name } of known.takeUnreadable()) all.delete(name);
    const names = JSON.stringify(fresh.map(({ name }) => name));
    let number = lastNumbers.get(names) ?? 1;
    while (fresh.some(({ name }) => all.has(numbered(name, number)))) number++;
    lastNumbers.set(names, number);
    for (const file of fresh) {
      const renamed = { ...file, name: numbered(file.name, number), givenName: file.name };
      all.set(renamed.name, renamed);
      known.add(renamed);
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

/** Files by their given name and their contents. A file is read only once another file of its name appears. */
class KnownFiles {
  readonly #unread = new Map<string, PageFile[]>();
  readonly #digests = new Map<string, Set<string>>();
  readonly #unreadable: PageFile[] = [];

  add(file: PageFile): void {
    addTo(this.#unread, file.givenName ?? file.name, file);
  }

  /** The files that were changed or moved after they were given, and that have now been given again. */
  takeUnreadable(): readonly PageFile[] {
    return this.#unreadable.splice(0);
  }

  /** A file that cannot be read equals no other. */
  async has(file: PageFile): Promise<boolean> {
    const unread = this.#unread.get(file.name);
    if (unread === undefined) return false;
    const digests = this.#digests.get(file.name) ?? new Set();
    this.#digests.set(file.name, digests);
    for (const other of unread.splice(0)) {
      const known = await digestOf(other);
      if (known === null) this.#unreadable.push(other);
      else digests.add(known);
    }
    const digest = await digestOf(file);
    return digest !== null && digests.has(digest);
  }
}

const digestOf = async (file: PageFile): Promise<string | null> =>
  (await unlessUnreadable(
    withOpenFile(file, async (source) => hexOf(await new Content([source]).digest('sha256'))),
  )) ?? null;

function withoutRepeatedAudits(files: readonly PageFile[]): readonly PageFile[] {
  const seen = new Set<string>();
  return files.filter(({ kind, bytes }) => {
    if (!['certificate', 'receipt', 'status'].includes(kind)) return true;
    const contents = hexOf(bytes);
    const isFirst = !seen.has(contents);
    seen.add(contents);
    return isFirst;
  });
}
