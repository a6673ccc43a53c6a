/**
 * The first step of a check: links each token file and detached signature to the documents with which it is
 * compared. This step knows no evidence and no roots, and ../concluding/counting.ts decides which links count.
 *
 * A stamp file is linked to
 *
 * 1. the files of its name beside it that it matches, or else to the nearest file that it matches;
 * 2. a file beside it whose full name it bears, unless it matches a numbered twin of that file. Otherwise a
 *    copy of the original would hide an edit;
 * 3. its one namesake, if it matches nothing.
 *
 * A token over another stamp file follows that file to its documents.
 */

import type { Reason } from '#evidence/reasons/reason.js';
import { isAsked, type Folder } from '../folder.js';
import {
  addTo,
  baseName,
  folderOf,
  isCadesName,
  isGenesisName,
  isSkippedName,
  isTokenName,
  mayBeStampName,
  numbersIn,
} from '../names.js';
import type { DocumentFile } from '../source.js';
import type { Link } from './detached.js';
import { Digests } from './digests.js';
import { stampNamesakeFinder, type StampNamesakes } from './namesakes.js';
import { preferring } from './nearest.js';
import { StampSearch, type Match, type StampGroup } from './search.js';
import { detachedAmong, type Detached } from './stamp-files.js';

export interface Matches extends Pick<Folder, 'containers'> {
  /** By document. */
  readonly links: ReadonlyMap<DocumentFile, readonly Link[]>;
  /** By document, the signatures beside it that have no stamp or cannot be read. They may show an edit. */
  readonly bareLinks: ReadonlyMap<DocumentFile, readonly Link[]>;
  /** By file, the stamp files that match it, whether it or an identical file got them. */
  readonly groups: ReadonlyMap<DocumentFile, readonly StampGroup[]>;
  /** For a file whose name a token bears that matches another file: a clause that says so. */
  readonly remarks: ReadonlyMap<DocumentFile, readonly Reason[]>;
  /** The token files and detached signatures. */
  readonly stampFiles: ReadonlyMap<DocumentFile, Detached & { readonly links: readonly Link[] }>;
  /** Those of them that match a file after which they are named. */
  readonly explained: ReadonlySet<DocumentFile>;
  /** So that no file is hashed twice. */
  readonly digests: Digests;
}

type Files = Pick<Folder, 'files' | 'containers'>;
type OnProgress = (filesDone: number, fileCount: number) => void;

/** Each stamp file that does not match costs a pass over the document, and one is enough to show an edit. */
const MAX_LOOSE_LINKS = 16;
/** Of tokens over tokens. That is a renewal every two years for thirty years. */
const MAX_CHAIN = 16;

/** Never throws, whatever the files hold. @param onProgress is called now and then, since this may read all files */
export const matchFolder = (folder: Files, onProgress?: OnProgress): Promise<Matches> =>
  new Matcher(folder).match(onProgress);

interface Stamp extends Detached {
  readonly namesakes: StampNamesakes;
  matches: readonly Match[];
  readonly links: Link[];
}

class Matcher {
  readonly #folder: Files;
  readonly #digests = new Digests();
  readonly #search: StampSearch;
  readonly #namesakesOf: (stampFile: DocumentFile) => StampNamesakes;
  readonly #stamps = new Map<DocumentFile, Stamp>();
  readonly #links = new Map<DocumentFile, Link[]>();
  readonly #bareLinks = new Map<DocumentFile, Link[]>();
  readonly #remarks = new Map<DocumentFile, readonly Reason[]>();
  readonly #explained = new Set<DocumentFile>();

  constructor(folder: Files) {
    this.#folder = folder;
    this.#search = new StampSearch(folder.files, this.#digests);
    this.#namesakesOf = stampNamesakeFinder(folder.files);
  }

  async match(onProgress?: OnProgress): Promise<Matches> {
    const asked = this.#folder.files.filter(isAsked);
    for await (const detached of detachedAmong(asked)) {
      const namesakes = this.#namesakesOf(detached.file);
      const matches = await this.#search.among(detached, namesakes.fit === 'loose' ? [] : namesakes.files);
      this.#stamps.set(detached.file, { ...detached, namesakes, matches, links: [] });
      onProgress?.(this.#stamps.size, asked.length);
    }
    const stamps = [...this.#stamps.values()];
    for (const stamp of stamps)
      if (stamp.matches.length === 0) stamp.matches = await this.#search.anywhere(stamp);
    const renewals = new Set(stamps.filter((stamp) => this.#olderOf(stamp) !== undefined));
    for (const stamp of stamps) if (!renewals.has(stamp)) await this.#linkByHash(stamp);
    for (const stamp of stamps) if (stamp.matches.length === 0) this.#linkToNamesake(stamp);
    for (const stamp of renewals) await this.#linkRenewal(stamp);
    await this.#linkNeighbours(asked);
    for (const file of asked) if (!this.#stamps.has(file)) this.#linkUnreadable(file);
    await this.#search.findCopies(asked.filter((file) => !this.#stamps.has(file)));
    return {
      containers: this.#folder.containers,
      links: this.#links,
      bareLinks: this.#bareLinks,
      groups: this.#search.groups,
      remarks: this.#remarks,
      stampFiles: this.#stamps,
      explained: this.#explained,
      digests: this.#digests,
    };
  }

  /** The stamp file of a document over which this token was made. */
  #olderOf({ isSignature, matches: [match] }: Stamp): Stamp | undefined {
    return isSignature || match === undefined ? undefined : this.#stamps.get(match.document);
  }

  /** Rules 1 and 2. */
  async #linkByHash(stamp: Stamp): Promise<void> {
    const { namesakes, matches } = stamp;
    const isExplained = matches.some(({ document }) => namesakes.files.includes(document));
    const [other] = matches.map(({ document }) => document);
    for (const namesake of isExplained ? [] : namesakes.files) {
      const remarks: Reason[] = other ? [{ code: 'OTHER_FILE_MATCHES', file: other.name }] : [];
      if (namesakes.fit === 'fullName' && !(await this.#hasOtherCause(stamp, namesake)))
        this.#link(stamp, namesake, { hashed: null, ...(other && { remarks }) });
    }
    // A file that nobody asked about gets a line only if the stamp file would otherwise have none.
    const hasLine = stamp.links.length > 0 || matches.some(({ document }) => isAsked(document));
    const shown = hasLine ? matches.filter(({ document }) => isAsked(document)) : matches.slice(0, 1);
    for (const { document, hashed, group } of shown) this.#link(stamp, document, { hashed }, group);
    if (other === undefined || !stamp.hasStamps) return;
    const stampFile = baseName(stamp.file.name);
    for (const namesake of namesakes.files)
      this.#remarks.set(namesake, [{ code: 'STAMP_OF_OTHER_FILE', stampFile, file: other.name }]);
  }

  /** Whether the stamp file bears the name of this file for a reason other than an edit. */
  async #hasOtherCause(stamp: Stamp, namesake: DocumentFile): Promise<boolean> {
    if ((await this.#search.numberedTwinOf(stamp, namesake)) !== undefined) return true;
    let oldest = stamp;
    for (let length = 0; length < MAX_CHAIN; length++) oldest = this.#olderOf(oldest) ?? oldest;
    return oldest !== stamp && (await this.#search.compare(oldest, namesake)) !== null;
  }

  /** Rule 3. For `a.tsr` beside `a.doc` and `a.pdf`, nothing says which of the two was edited. And `a (2).txt.tsr` may be for a file that is not here. */
  #linkToNamesake(stamp: Stamp): void {
    if (stamp.links.length > 0) return;
    let files: readonly DocumentFile[] = stamp.namesakes.files.filter(
      (file) =>
        (stamp.namesakes.fit !== 'loose' || numbersIn(file.name) === numbersIn(stamp.file.name)) &&
        !this.#stamps.has(file) &&
        ![isTokenName, isCadesName, isGenesisName].some((is) => is(file.name)),
    );
    files = preferring(files, (file) => !this.#search.stamped.has(file));
    files = preferring(files, isAsked);
    files = preferring(files, (file) => !this.#links.has(file));
    const [document] = files;
    if (document === undefined || files.length > 1) return;
    if ((this.#links.get(document)?.length ?? 0) < MAX_LOOSE_LINKS)
      this.#link(stamp, document, { hashed: null });
  }

  /** A renewal may bear the name of the document, which is no sign of an edit. */
  async #linkRenewal(stamp: Stamp): Promise<void> {
    const older = this.#olderOf(stamp) as Stamp;
    const followed = older.links.filter(
      ({ via, document }) => via === undefined && !this.#stamps.has(document),
    );
    if (followed.length === 0) return this.#linkByHash(stamp);
    for (const { document, hashed, remarks } of followed) {
      const group = older.matches.find((match) => match.document === document)?.group;
      this.#link(stamp, document, { hashed, remarks, via: older.file }, group);
    }
    const linked = new Set([older.file, ...followed.map(({ document }) => document)]);
    for (const namesake of stamp.namesakes.fit === 'fullName' ? stamp.namesakes.files : [])
      if (!linked.has(namesake)) {
        const hashed = await this.#search.compare(older, namesake);
        this.#link(stamp, namesake, { hashed, ...(hashed && { via: older.file }) });
      }
  }

  /** A document that was renamed finds its token among the files that nobody asked about. */
  async #linkNeighbours(asked: readonly DocumentFile[]): Promise<void> {
    const hasOwnStamp = (file: DocumentFile): boolean =>
      this.#links.get(file)?.some(({ isOwn, hashed }) => isOwn && hashed !== null) === true;
    const alone = asked.filter((file) => !this.#stamps.has(file) && !hasOwnStamp(file));
    if (alone.length === 0) return;
    const search = this.#digests.searchAmong(alone, 'whole');
    const neighbours = this.#folder.files.filter((file) => !isAsked(file) && mayBeStampName(file.name));
    for await (const detached of detachedAmong(neighbours)) {
      const stamp = { ...detached, namesakes: this.#namesakesOf(detached.file), links: [] };
      const files = stamp.hasStamps && stamp.imprint !== null ? await search(stamp.imprint) : [];
      for (const { document, hashed, group } of await this.#search.among(stamp, files))
        this.#link(stamp, document, { hashed }, group);
    }
  }

  /** A TSA's refusal or a damaged stamp file is reported with the document after which it is named. */
  #linkUnreadable(file: DocumentFile): void {
    const isSignature = /\.p7s$/i.test(file.name);
    if (!isSignature && (!isTokenName(file.name) || isSkippedName(file.name) || this.#links.has(file)))
      return;
    const namesakes = this.#namesakesOf(file);
    const isMeant = (one: DocumentFile): boolean =>
      namesakes.fit === 'fullName' || (namesakes.fit === 'stem' && !isSignature && !this.#links.has(one));
    const document = namesakes.files.find(
      (one) => isAsked(one) && !mayBeStampName(one.name) && !this.#stamps.has(one) && isMeant(one),
    );
    const stamp = { file, namesakes, times: [], hasStamps: !isSignature, links: [] };
    if (document !== undefined) this.#link(stamp, document, { hashed: null });
  }

  #link(
    stamp: Pick<Stamp, 'file' | 'namesakes' | 'times' | 'hasStamps' | 'links'>,
    document: DocumentFile,
    comparison: Pick<Link, 'hashed' | 'via' | 'remarks'>,
    group?: Link[],
  ): void {
    const { file: stampFile, namesakes, times } = stamp;
    const container = this.#folder.containers.get(stampFile);
    const isOwn =
      folderOf(stampFile.name) === folderOf(document.name) &&
      container === this.#folder.containers.get(document);
    const isNamesake = namesakes.files.includes(document);
    const bearsFullName = isOwn && isNamesake && namesakes.fit === 'fullName';
    const link: Link = { stampFile, document, container, isOwn, bearsFullName, times, ...comparison };
    stamp.links.push(link);
    if (isNamesake && link.hashed !== null) this.#explained.add(stampFile);
    if (stamp.hasStamps) {
      addTo(this.#links, document, link);
      group?.push(link);
    } else if (isOwn) addTo(this.#bareLinks, document, link);
  }
}
