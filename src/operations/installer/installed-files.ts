/**
 * Distinguishes the files that this program wrote from those that an operator has edited, so that corrected settings can replace only the
 * former. The program keeps a list of the checksums of its files, and adds a checksum before it writes the file. After a crash, the file is
 * therefore recognised with its old or its new contents.
 */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { makeDirectory, writeFileAtomically } from '#platform/files/atomic-file.js';
import { checksumOf } from '#platform/files/checksums.js';

export type FileState = 'asWanted' | 'replaceable' | 'edited';

export const contentsOf = (file: string): Buffer | null => (existsSync(file) ? readFileSync(file) : null);

const lineOf = (file: string, bytes: Uint8Array): string => `${checksumOf(bytes)}  ${file}`;

export class InstalledFiles {
  readonly #list: string;

  /** @param directory holds the list */
  constructor(directory: string) {
    this.#list = join(directory, 'installed-files');
  }

  /** @param untouched contents that no operator has chosen, such as those of a package */
  compare(file: string, wanted: Uint8Array, untouched: Uint8Array | null = null): FileState {
    const present = contentsOf(file);
    if (present?.equals(wanted) === true) return 'asWanted';
    if (present === null || (untouched !== null && present.equals(untouched))) return 'replaceable';
    return this.#lines().includes(lineOf(file, present)) ? 'replaceable' : 'edited';
  }

  async write(file: string, bytes: Uint8Array, mode = 0o600): Promise<void> {
    for (const path of [this.#list, file]) await makeDirectory(dirname(path));
    const before = this.#lines();
    const line = lineOf(file, bytes);
    await this.#save([...before, line]);
    await writeFileAtomically(file, bytes, mode);
    // To go back to earlier contents is an edit too.
    await this.#save([...before.filter((other) => !other.endsWith(`  ${file}`)), line]);
  }

  /** @returns false if an edited file was kept */
  async writeUnlessEdited(file: string, bytes: Uint8Array): Promise<boolean> {
    const state = this.compare(file, bytes);
    if (state === 'replaceable') await this.write(file, bytes);
    return state !== 'edited';
  }

  #lines(): readonly string[] {
    return contentsOf(this.#list)?.toString().trim().split('\n') ?? [];
  }

  #save(lines: readonly string[]): Promise<void> {
    return writeFileAtomically(this.#list, bytesOf(`${lines.join('\n')}\n`));
  }
}
