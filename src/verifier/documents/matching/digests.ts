/** The digests of the files of one check. Each is computed when it is first needed, and once for each hash function. */

import { equalBytes, hexOf } from '#base/bytes.js';
import type { HashName } from '#base/crypto.js';
import { isAsked } from '../folder.js';
import { MAX_NEIGHBOUR_BYTES } from '../limits.js';
import { recall } from '../memory.js';
import { formatByName, WHOLE_FILE } from '../hashed.js';
import { addTo, cached } from '../names.js';
import { unlessUnreadable } from '../outcomes.js';
import { partsOf, type Part } from './parts.js';
import { Content, withOpenFile, withSource, type ByteSource, type DocumentFile } from '../source.js';
import { hashOfImprint, type Imprint } from '../stamp.js';

export type FileSearch = (imprint: Imprint) => Promise<readonly DocumentFile[]>;

/** A file that cannot be read has no digests, and so matches nothing. */
export class Digests {
  readonly #whole = new Map<
    DocumentFile,
    { readonly size: number; readonly digests: Map<HashName, Uint8Array> }
  >();
  readonly #parts = new Map<HashName, Map<DocumentFile, Promise<ReadonlyMap<string, Part>>>>();

  contentOf(file: DocumentFile, source: ByteSource): Content {
    const { digests } = cached(this.#whole, file, () => ({
      size: source.size,
      digests: file.memory?.digests ?? new Map<HashName, Uint8Array>(),
    }));
    return new Content([source], digests);
  }

  /** Undefined if the file cannot be opened. */
  async sizeOf(file: DocumentFile): Promise<number | undefined> {
    return (
      this.#whole.get(file)?.size ?? unlessUnreadable(withOpenFile(file, ({ size }) => Promise.resolve(size)))
    );
  }

  /** Undefined if the file cannot be read. */
  async digestOf(file: DocumentFile, hash: HashName): Promise<Uint8Array | undefined> {
    return (
      this.#whole.get(file)?.digests.get(hash) ??
      unlessUnreadable(withOpenFile(file, (source) => this.contentOf(file, source).digest(hash)))
    );
  }

  #partsOf(file: DocumentFile, hash: HashName): Promise<ReadonlyMap<string, Part>> {
    const ofHash = cached(
      this.#parts,
      hash,
      () => new Map<DocumentFile, Promise<ReadonlyMap<string, Part>>>(),
    );
    const find = async (): Promise<ReadonlyMap<string, Part>> => {
      const parts = new Map<string, Part>();
      await unlessUnreadable(
        withSource(file, async (source) => {
          for await (const [digest, part] of partsOf(file.name, source, hash)) parts.set(digest, part);
        }),
      );
      return parts;
    };
    return cached(ofHash, file, () => recall(file, `parts ${hash}`, find));
  }

  /** The part of the file that has this digest. */
  async match(imprint: Imprint, file: DocumentFile): Promise<Part | undefined> {
    const hash = hashOfImprint(imprint);
    const { digest } = imprint;
    const whole = hash && (await this.digestOf(file, hash));
    if (hash === undefined || whole === undefined) return undefined;
    return equalBytes(whole, digest)
      ? { hashed: WHOLE_FILE }
      : (await this.#partsOf(file, hash)).get(hexOf(digest));
  }

  /** Reads the files at the first search. Later searches take constant time. */
  searchAmong(files: readonly DocumentFile[], scope: 'whole' | 'parts'): FileSearch {
    const indexes = new Map<HashName, Promise<ReadonlyMap<string, readonly DocumentFile[]>>>();
    return async (imprint) => {
      const hash = hashOfImprint(imprint);
      const { digest } = imprint;
      if (hash === undefined) return [];
      return (await cached(indexes, hash, () => this.#index(files, hash, scope))).get(hexOf(digest)) ?? [];
    };
  }

  async #index(
    files: readonly DocumentFile[],
    hash: HashName,
    scope: 'whole' | 'parts',
  ): Promise<ReadonlyMap<string, readonly DocumentFile[]>> {
    const index = new Map<string, DocumentFile[]>();
    let budget = MAX_NEIGHBOUR_BYTES;
    for (const file of files) {
      if (scope === 'parts' && formatByName(file.name) === 'other') continue;
      const cost = isAsked(file) ? 0 : await this.sizeOf(file);
      if (cost === undefined || cost > budget) continue;
      budget -= cost;
      if (scope === 'parts')
        for (const digest of (await this.#partsOf(file, hash)).keys()) addTo(index, digest, file);
      else {
        const digest = await this.digestOf(file, hash);
        if (digest !== undefined) addTo(index, hexOf(digest), file);
      }
    }
    return index;
  }
}
