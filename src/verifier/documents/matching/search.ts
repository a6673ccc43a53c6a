/** Finds the files that a stamp file matches. Names only say where to look first, and hashes decide. */

import { hexOf } from '#base/bytes.js';
import type { HashName } from '#base/crypto.js';
import type { Hashed } from '../hashed.js';
import { addTo, cached, unnumberedPath } from '../names.js';
import type { DocumentFile } from '../source.js';
import { hashOfImprint } from '../stamp.js';
import { findSignedBytes, type Link } from './detached.js';
import type { Digests, FileSearch } from './digests.js';
import { NearestFile } from './nearest.js';
import type { Detached } from './stamp-files.js';

/** The links of the stamp files that match the same bytes, whichever of the identical files got them. */
export type StampGroup = readonly Link[];

export interface Match {
  readonly document: DocumentFile;
  readonly hashed: Hashed;
  readonly group: Link[];
}

interface SearchResult {
  readonly nearest: NearestFile;
  /** The paths of the matching files without their numbers, each with the first such file. */
  readonly unnumberedPaths: ReadonlyMap<string, DocumentFile>;
  readonly group: Link[];
}

export class StampSearch {
  /** By file, the groups of the stamp files that match it. */
  readonly groups = new Map<DocumentFile, StampGroup[]>();
  /** The files that got a stamp. */
  readonly stamped = new Set<DocumentFile>();
  readonly #digests: Digests;
  readonly #searchWhole: FileSearch;
  readonly #searchParts: FileSearch;
  /** By the digest that a stamp file states. */
  readonly #results = new Map<string, Promise<SearchResult>>();
  /** For the stamps that needed no search, by the digest of their document. */
  readonly #groupsByDigest = new Map<string, Link[]>();
  readonly #hashesBySize = new Map<number | undefined, Set<HashName>>();

  constructor(files: readonly DocumentFile[], digests: Digests) {
    this.#digests = digests;
    this.#searchWhole = digests.searchAmong(files, 'whole');
    this.#searchParts = digests.searchAmong(files, 'parts');
  }

  /** Null if the stamp does not match the file. */
  async compare(stamp: Detached, file: DocumentFile): Promise<Hashed | null> {
    const part = stamp.imprint && (await this.#digests.match(stamp.imprint, file));
    if (part) return part.hashed;
    return stamp.isSignature ? findSignedBytes(stamp.file, file, this.#digests) : null;
  }

  /** Reads only these files, which is all that most folders need. */
  async among(stamp: Detached, files: readonly DocumentFile[]): Promise<readonly Match[]> {
    const hash = (stamp.imprint && hashOfImprint(stamp.imprint)) ?? 'sha256';
    const matches: Match[] = [];
    for (const document of files) {
      const hashed = await this.compare(stamp, document);
      const digest = hashed && (await this.#digests.digestOf(document, hash));
      if (!hashed || !digest) continue;
      cached(this.#hashesBySize, await this.#digests.sizeOf(document), () => new Set<HashName>()).add(hash);
      matches.push({ document, hashed, group: cached(this.#groupsByDigest, hexOf(digest), () => []) });
      if (stamp.hasStamps) this.stamped.add(document);
    }
    return matches;
  }

  async anywhere(stamp: Detached): Promise<readonly Match[]> {
    const { nearest, group } = await this.#search(stamp);
    const document = nearest.chooseFor(stamp.file, this.stamped);
    const hashed = document && (await this.compare(stamp, document));
    if (!document || !hashed) return [];
    if (stamp.hasStamps) this.stamped.add(document);
    return [{ document, hashed, group }];
  }

  /** A matching file whose path differs only by a browser's number, such as `a (1).txt` for `a.txt`. */
  async numberedTwinOf(stamp: Detached, { name }: DocumentFile): Promise<DocumentFile | undefined> {
    const twin = (await this.#search(stamp)).unnumberedPaths.get(unnumberedPath(name));
    return twin?.name.toLowerCase() === name.toLowerCase() ? undefined : twin;
  }

  /** Gives these files the groups of `among`. A file is hashed only if a stamped document has its size. */
  async findCopies(files: readonly DocumentFile[]): Promise<void> {
    if (this.#hashesBySize.size === 0) return;
    for (const file of files)
      for (const hash of this.#hashesBySize.get(await this.#digests.sizeOf(file)) ?? []) {
        const digest = await this.#digests.digestOf(file, hash);
        const group = digest && this.#groupsByDigest.get(hexOf(digest));
        if (group) addTo(this.groups, file, group);
      }
  }

  /** Also seeks parts if a whole file matches, or a copy of the first revision would take a PDF's stamp away. */
  #search({ imprint, isSignature }: Detached): Promise<SearchResult> {
    const key = imprint === null ? '' : `${isSignature} ${imprint.hashOid} ${hexOf(imprint.digest)}`;
    return cached(this.#results, key, async () => {
      const whole = imprint === null ? [] : await this.#searchWhole(imprint);
      const partly = imprint === null || isSignature ? [] : await this.#searchParts(imprint);
      const files = [...whole, ...partly];
      const group: Link[] = [];
      for (const file of files) addTo(this.groups, file, group);
      const unnumberedPaths = new Map(files.map((file) => [unnumberedPath(file.name), file]));
      return { nearest: new NearestFile(whole, partly), unnumberedPaths, group };
    });
  }
}
