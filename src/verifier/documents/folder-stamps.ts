/** Lists the documents of a folder, and compares each with the stamps in it and with the stamp files that are linked to it. */

import { hexOf } from '#base/bytes.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { findStampsOfDocument, lacksOnlyStamp, type FoundStamps } from './document-stamps.js';
import { isAsked, type Folder } from './folder.js';
import { MAX_SIGNATURES } from './limits.js';
import type { Link } from './matching/detached.js';
import { matchFolder, type Matches } from './matching/matches.js';
import { addTo } from './names.js';
import { outcomes } from './outcomes.js';
import type { PackedFile } from './rows.js';
import type { DocumentFile } from './source.js';
import { isStamp } from './stamp.js';
import { notSearched, warningsOfContents, type Warning } from './warnings.js';

/** A document that was compared with `links`. Nothing has decided yet which of these count. */
export interface FileWithStamps extends FoundStamps {
  readonly file: DocumentFile;
  readonly links: readonly Link[];
  /** Compares the document with other links in place of those. */
  readonly compareWith: (links: readonly Link[]) => Promise<FileWithStamps>;
  /** If it is a stamped ZIP file. */
  readonly zip?: ZipContents;
  /** The stamped ZIP file in which it lies. */
  readonly container?: DocumentFile;
}

interface ZipContents {
  readonly contents: readonly PackedFile[];
  /** The files that have no stamp of their own. */
  readonly plainFiles: readonly DocumentFile[];
  readonly warnings: readonly Warning[];
  readonly remarks: readonly Reason[];
}

export interface FindOptions {
  /** Computes the SHA-256 of each document, which may take a second pass over it. */
  readonly withHashes?: boolean;
  /** @param fileCount includes the files in ZIP files */
  readonly onProgress?: (filesDone: number, fileCount: number) => void;
}

/** Yields each document that is not skipped. The files in a stamped ZIP file follow it, if they may have stamps of their own. */
export async function* findStampsInFolder(
  folder: Folder,
  options: FindOptions,
): AsyncGenerator<FileWithStamps, void> {
  const matches = folder.matches ?? (await matchFolder(folder, options.onProgress));
  yield* new FolderStamps(folder, matches, options).documents();
}

const notUnpacked = notSearched('packedFile');

export class FolderStamps {
  readonly #folder: Folder;
  readonly #matches: Matches;
  readonly #options: FindOptions;
  /** The stamps in these files belong to the lines of their documents. */
  readonly #linked: ReadonlySet<DocumentFile | undefined>;
  readonly #bareSignatures: ReadonlySet<DocumentFile>;
  readonly #documents: ReadonlySet<DocumentFile>;
  /** The stamp files of the files in a stamped ZIP file that cannot be unpacked. */
  readonly #ofUnreadEntries = new Set<DocumentFile>();

  constructor(folder: Folder, matches: Matches, options: FindOptions) {
    this.#folder = folder;
    this.#matches = matches;
    this.#options = options;
    this.#linked = new Set(
      [...matches.links.values()].flat().flatMap(({ stampFile, via }) => [stampFile, via]),
    );
    this.#bareSignatures = new Set([...matches.bareLinks.values()].flat().map(({ stampFile }) => stampFile));
    // A ZIP file that could be opened is a folder, unless it has a stamp.
    const isDocument = (file: DocumentFile): boolean =>
      !this.#linked.has(file) &&
      !folder.skipped.has(file) &&
      (folder.zips.get(file) !== null || this.#firstLinksOf(file).length > 0);
    this.#documents = new Set([...matches.links.keys(), ...folder.files.filter(isAsked).filter(isDocument)]);
  }

  async *documents(): AsyncGenerator<FileWithStamps, void> {
    const { files, containers } = this.#folder;
    const fileCount = files.filter(isAsked).length;
    let filesDone = fileCount - this.#documents.size;
    const step = (): void => this.#options.onProgress?.(++filesDone, fileCount);
    const entriesByZip = new Map<DocumentFile, DocumentFile[]>();
    for (const [entry, zip] of containers) addTo(entriesByZip, zip, entry);
    // A stamp on a part of a ZIP file says nothing about the files in it.
    for (const zip of entriesByZip.keys())
      if (!this.#firstLinksOf(zip).some(({ hashed }) => hashed?.kind === 'whole')) entriesByZip.delete(zip);
    for (const file of this.#documents) {
      const entries = entriesByZip.get(file);
      if (entries !== undefined) yield* await this.#compareZip(file, entries, step);
      else if (!entriesByZip.has(containers.get(file) as DocumentFile))
        yield await this.#compare(file, this.#firstLinksOf(file));
      else continue;
      step();
    }
  }

  /** The stamps in a stamp file that has counted for no document; null if that file has a line already. */
  async findAlone(stampFile: DocumentFile): Promise<FileWithStamps | null> {
    const hasLine = this.#documents.has(stampFile) || this.#ofUnreadEntries.has(stampFile);
    return hasLine ? null : this.#compare(stampFile, [], { isSearched: true });
  }

  /** A copy without a matching stamp file is compared with a stamp file of its original, which is nearly always the one that counts. */
  #firstLinksOf(file: DocumentFile): readonly Link[] {
    const links = this.#matches.links.get(file) ?? [];
    if (links.some(({ hashed }) => hashed !== null)) return links.slice(0, MAX_SIGNATURES);
    const ofCopies = this.#matches.groups.get(file)?.find(({ length }) => length > 0) ?? [];
    return [...ofCopies.slice(0, 1), ...links].slice(0, MAX_SIGNATURES);
  }

  async #compare(
    file: DocumentFile,
    links: readonly Link[],
    place: Pick<FileWithStamps, 'zip' | 'container'> & { readonly isSearched?: true } = {},
  ): Promise<FileWithStamps> {
    const { bareLinks, remarks, digests } = this.#matches;
    const { zips } = this.#folder;
    const isSearched = place.isSearched ?? (!this.#linked.has(file) && !zips.has(file));
    const withHash = this.#options.withHashes === true;
    const search = { file, links, bareLinks: bareLinks.get(file), isSearched, withHash };
    const found = await findStampsOfDocument(search, digests);
    const withoutStamp = zips.get(file) ?? { ...outcomes.noStamp, remarks: remarks.get(file) };
    const findings: FoundStamps['findings'] = found.findings.length > 0 ? found.findings : [withoutStamp];
    const warnings = zips.get(file)?.answer === 'unreadable' ? [notUnpacked] : (found.warnings ?? []);
    const { zip } = place;
    return {
      ...found,
      ...place,
      file,
      links,
      findings: zip ? findings.map((one) => ({ ...one, remarks: one.remarks ?? zip.remarks })) : findings,
      warnings: [...warnings, ...(zip?.warnings ?? [])],
      compareWith: (others) => this.#compare(file, others, place),
    };
  }

  async #compareZip(
    container: DocumentFile,
    entries: readonly DocumentFile[],
    step: () => void,
  ): Promise<readonly FileWithStamps[]> {
    const contents: PackedFile[] = [];
    const plainFiles: DocumentFile[] = [];
    const warnings: [file: string, Warning][] = [];
    const lines: FileWithStamps[] = [];
    let isAnyUnread = false;
    for (const entry of entries) {
      const path = entry.name.slice(container.name.length + 1);
      if (!this.#documents.has(entry)) {
        contents.push({ file: path, sha256: await this.#hashIfAsked(entry) });
        continue;
      }
      // Whether a stamp file from elsewhere counts must not change the line of the ZIP file.
      const links = this.#firstLinksOf(entry);
      const ownLinks = links.filter(({ isOwn, document }) => isOwn && document === entry);
      const own = await this.#compare(entry, ownLinks, { container });
      contents.push({ file: path, sha256: own.sha256 });
      step();
      // A password, for example, does not keep the stamp of the ZIP file from covering its files.
      if (own.isUnread === true && !own.findings.some(isStamp)) {
        isAnyUnread = true;
        for (const { stampFile } of ownLinks) this.#ofUnreadEntries.add(stampFile);
        warnings.push([path, notUnpacked]);
        continue;
      }
      if (hasNoStamp(own)) plainFiles.push(entry);
      if (hasNoStamp(own) && !this.#bareSignatures.has(entry))
        for (const warning of own.warnings ?? []) warnings.push([path, warning]);
      if (ownLinks.length < links.length) lines.push(await own.compareWith(links));
      else if (!hasNoStamp(own)) lines.push(own);
    }
    const remarks: Reason[] = [{ code: 'ZIP_CONTENTS', count: entries.length }];
    if (isAnyUnread) remarks.push({ code: 'ZIP_PARTLY_UNPACKED' });
    const zip = { contents, plainFiles, warnings: warningsOfContents(warnings), remarks };
    return [await this.#compare(container, this.#firstLinksOf(container), { zip }), ...lines];
  }

  async #hashIfAsked(file: DocumentFile): Promise<string | null> {
    const digest = this.#options.withHashes
      ? await this.#matches.digests.digestOf(file, 'sha256')
      : undefined;
    return digest === undefined ? null : hexOf(digest);
  }
}

/** Whether the file has nothing that would need a line of its own within a stamped ZIP file. */
export const hasNoStamp = ({ findings }: FoundStamps): boolean =>
  findings.every((one) => lacksOnlyStamp(one) || isWithoutStamp(one));

const isWithoutStamp = (finding: FoundStamps['findings'][number]): boolean =>
  !isStamp(finding) && finding.reasons === outcomes.noStamp.reasons;
