/**
 * Decides with which document each token file and detached signature is compared. In these rules, "it" is the token file or signature, and the
 * first rule that applies counts:
 *
 * 1. A file after which it is named, and which matches it.
 * 2. A file whose full name it bears, beside it or one folder up, although it does not match. Otherwise a copy of the original would hide an alteration.
 * 3. Any file that matches it, and of identical files the nearest, and then the one after which it is named.
 * 4. A file after which it is named, beside it or one folder up, and which no other stamp file matches.
 *
 * If two files have the same name and only one has a stamp file, both are compared with that stamp file. A token file that holds no token,
 * such as a TSA's refusal, belongs to the file after which it is named.
 *
 * Pairing proves nothing. Every pair is compared when its document is examined, and ./counting.ts then decides which pairs count.
 */

import type { TaiNs } from '#base/time/types.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { hasStamps } from '../signatures/cades.js';
import { signedContent, type Link } from './detached.js';
import { Digests, type FileSearch } from './digests.js';
import { bearsNameOf, IdenticalFiles } from './identical.js';
import { isAsked, type Folder } from '../folder.js';
import {
  addTo,
  baseName,
  folderOf,
  isCadesName,
  isGenesisName,
  isPdfName,
  isSkippedName,
  isTokenName,
  mayBeStampName,
  namesakeFinder,
  parentOf,
  type Namesakes,
} from '../names.js';
import { recall, recallWith } from '../memory.js';
import { unlessUnreadable } from '../outcomes.js';
import { withOpenFile, type DocumentFile } from '../source.js';
import { imprintOf, readStampFile, timeOfToken } from '../stamp-file.js';
import type { Imprint } from '../stamp.js';

export interface Pairs {
  /** By document. */
  readonly links: ReadonlyMap<DocumentFile, readonly Link[]>;
  /** By document, the detached signatures that have no stamp or cannot be read. They date nothing, but may show an edit. */
  readonly bareLinks: ReadonlyMap<DocumentFile, readonly Link[]>;
  /** For a file that is named like a token which matches another file: a clause that says so. */
  readonly remarks: ReadonlyMap<DocumentFile, readonly Reason[]>;
  /** For a stamp file that matches no file: the document after which it is named, and which another stamp file matches. */
  readonly namedAfter: ReadonlyMap<DocumentFile, DocumentFile>;
  /** For the tokens that found no file by their name: their times, by each file that they match, whichever file got them. */
  readonly matchingTimes: ReadonlyMap<DocumentFile, readonly (readonly TaiNs[])[]>;
  /** The same, by each file that they are named after and do not match. */
  readonly namesakeTimes: ReadonlyMap<DocumentFile, readonly TaiNs[]>;
  /** The token files and detached signatures. */
  readonly stampFiles: ReadonlySet<DocumentFile>;
  /** Those that the pairing has computed, so that no file is hashed twice. */
  readonly digests: Digests;
}

/** Whether the stamp file lies in another folder or ZIP file than the document. The two may then come from different people. */
export const isFromOutside = (
  link: Link,
  document: DocumentFile,
  folder: Pick<Folder, 'containers'>,
): boolean =>
  folderOf(link.stampFile.name) !== folderOf(document.name) || isFromOtherZip(link, document, folder);

/** For example `tokens/a.pdf.tsr` for `a.pdf`, whether or not it matches, but not a token of that name in a sender's ZIP file. */
export const isKeptFor = (link: Link, document: DocumentFile, folder: Pick<Folder, 'containers'>): boolean =>
  link.isOfTwin !== true && bearsNameOf(link.stampFile, document) && !isFromOtherZip(link, document, folder);

function isFromOtherZip(
  { stampFile }: Link,
  document: DocumentFile,
  { containers }: Pick<Folder, 'containers'>,
): boolean {
  const zip = containers.get(stampFile);
  return zip !== undefined && zip !== containers.get(document);
}

interface Detached {
  readonly file: DocumentFile;
  readonly imprint: Imprint | null;
  /** The time that a token states. */
  readonly time: TaiNs | null;
  readonly isSignature: boolean;
  readonly hasStamps: boolean;
}

export function pairFolder(
  { files, containers }: Folder,
  onProgress?: (filesDone: number, fileCount: number) => void,
): Promise<Pairs> {
  const { length } = files.filter(isAsked);
  return pairFiles(files, new Digests(), (done) => onProgress?.(done, length), containers);
}

/** Never throws, whatever the files hold. @param onStep is called now and then, since this may read all files */
export async function pairFiles(
  files: readonly DocumentFile[],
  digests: Digests,
  onStep: (stampFiles: number) => void,
  containers: Folder['containers'] = new Map(),
): Promise<Pairs> {
  const pairing = new Pairing({ files, containers }, digests);
  const stamps: Detached[] = [];
  const unmatched: Detached[] = [];
  for await (const stamp of detachedAmong(files.filter(isAsked))) {
    if (!(await pairing.byName(stamp))) unmatched.push(stamp);
    onStep(stamps.push(stamp));
  }
  const left: Detached[] = [];
  for (const stamp of unmatched) if (!(await pairing.byHash(stamp))) left.push(stamp);
  pairing.withTwins(stamps);
  const stampFiles = new Set(stamps.map(({ file }) => file));
  pairing.byGuess(left, stampFiles);
  await pairing.withNeighbours(stampFiles);
  pairing.withBrokenTokens(stampFiles);
  pairing.withStampsOfTwins(stampFiles);
  return {
    links: followChains(pairing.links, stamps),
    bareLinks: pairing.bareLinks(stamps),
    remarks: pairing.remarks,
    namedAfter: pairing.namedAfter,
    matchingTimes: pairing.matchingTimes,
    namesakeTimes: pairing.namesakeTimes,
    stampFiles,
    digests,
  };
}

async function* detachedAmong(files: readonly DocumentFile[]): AsyncGenerator<Detached, void> {
  for (const file of files.filter(({ name }) => !isPdfName(name))) {
    const found = await unlessUnreadable(recall(file, 'detached', () => readDetached(file)));
    if (found) yield { ...found, file };
  }
}

function readDetached(file: DocumentFile): Promise<Omit<Detached, 'file'> | null> {
  return withOpenFile(file, async (source) => {
    const read = await readStampFile(file.name, source);
    const imprint = read && imprintOf(read);
    if (read?.is === 'cades')
      return read.data.content === null
        ? { imprint, time: null, isSignature: true, hasStamps: hasStamps(read.data) }
        : null;
    if (read?.is !== 'token' || imprint === null) return null;
    return { imprint, time: timeOfToken(read.bytes), isSignature: false, hasStamps: true };
  });
}

const givenNameOf = ({ name, givenName = name }: DocumentFile): string => givenName;

class Pairing {
  readonly links = new Map<DocumentFile, Link[]>();
  readonly remarks = new Map<DocumentFile, readonly Reason[]>();
  readonly namedAfter = new Map<DocumentFile, DocumentFile>();
  readonly matchingTimes = new Map<DocumentFile, (readonly TaiNs[])[]>();
  readonly namesakeTimes = new Map<DocumentFile, TaiNs[]>();
  /** By the first of identical files. They share one list, since there may be thousands of them with a token each. */
  readonly #timesOfCopies = new Map<DocumentFile, TaiNs[]>();
  /** By the result of a search, which is the same array for each token of those files. */
  readonly #identical = new Map<readonly DocumentFile[], IdenticalFiles>();
  readonly #folder: Pick<Folder, 'containers'>;
  readonly #files: readonly DocumentFile[];
  /** By the name under which several files were given, those of them that bear another name now. */
  readonly #renamed = new Map<string, DocumentFile[]>();
  readonly #digests: Digests;
  readonly #namesakesOf: (stampName: string) => Namesakes<DocumentFile>;
  readonly #searchWhole: FileSearch;
  readonly #searchParts: FileSearch;
  /** Those that `byName` has seen. */
  readonly #stamps = new Map<DocumentFile, Detached>();
  /** The documents that a stamp matches. */
  readonly #matched = new Set<DocumentFile>();

  constructor(folder: Pick<Folder, 'files' | 'containers'>, digests: Digests) {
    const { files } = folder;
    this.#folder = folder;
    this.#files = files;
    for (const file of files)
      if (givenNameOf(file) !== file.name) addTo(this.#renamed, givenNameOf(file), file);
    this.#digests = digests;
    this.#namesakesOf = namesakeFinder(files);
    this.#searchWhole = digests.searchAmong(files, 'whole');
    this.#searchParts = digests.searchAmong(files, 'parts');
  }

  /** Rule 1. */
  async byName(stamp: Detached): Promise<boolean> {
    this.#stamps.set(stamp.file, stamp);
    const { files: namesakes, isFullName } = this.#namesakesOf(stamp.file.name);
    const matches: DocumentFile[] = [];
    for (const file of namesakes) if (await this.#isMatch(stamp, file)) matches.push(file);
    if (matches.length === 0) matches.push(...(await this.#matchingTwins(stamp)));
    const asked = matches.filter(isAsked);
    for (const file of asked.length > 0 ? asked : matches.slice(0, 1))
      this.#link(stamp, file, { isNamed: true, claimsDocument: isFullName });
    return matches.length > 0;
  }

  /** Rules 2 and 3. */
  async byHash(stamp: Detached): Promise<boolean> {
    const { file: stampFile, imprint } = stamp;
    const { files: beside, isFullName } = this.#namesakesAsGiven(stampFile);
    let matches = imprint === null ? [] : await this.#searchWhole(imprint);
    if (matches.length === 0 && imprint !== null && !isFullName && !stamp.isSignature)
      matches = await this.#searchParts(imprint);
    const namesakes = await this.#withoutRenewed(beside, stamp, matches);
    const above = await this.#withoutRenewed(this.#namesakesAbove(stampFile), stamp, matches);
    const identical = this.#identical.get(matches) ?? new IdenticalFiles(matches);
    if (matches.length > 1) this.#identical.set(matches, identical);
    const unmatched = [...namesakes, ...above].filter((file) => !identical.has(file));
    if (stamp.time !== null) this.#claim(stamp.time, unmatched, matches);
    const match = identical.chooseFor(stampFile, this.#matched);
    const remarks: readonly Reason[] | undefined = match && [
      { code: 'OTHER_FILE_MATCHES', file: match.name },
    ];
    if (isFullName)
      for (const file of namesakes) {
        const claimsDocument = !identical.hasNumberedNamesakeOf(file);
        addTo(this.links, file, { stampFile, remarks, isNamed: true, claimsDocument });
      }
    if (match !== undefined && !isFullName)
      for (const file of above)
        if (isAsked(file) && !identical.has(file))
          addTo(this.links, file, { stampFile, remarks, isNamed: true });
    if (match !== undefined && (!isFullName || isAsked(match))) this.#link(stamp, match);
    return isFullName || match !== undefined;
  }

  /** Rule 2 for a name that occurs twice, as in two encodings or in a ZIP file, unless each file has a stamp of its own. */
  withTwins(stamps: readonly Detached[]): void {
    for (const { file: stampFile } of stamps) {
      const { files, isFullName } = this.#namesakesOf(stampFile.name);
      for (const file of isFullName ? files : [])
        if (isAsked(file) && !this.links.has(file)) addTo(this.links, file, { stampFile, isNamed: true });
    }
  }

  /** Rule 4. */
  byGuess(stamps: readonly Detached[], stampFiles: ReadonlySet<DocumentFile>): void {
    const isDocument = (file: DocumentFile): boolean =>
      !stampFiles.has(file) &&
      !isTokenName(file.name) &&
      !isCadesName(file.name) &&
      !isGenesisName(file.name);
    for (const { file: stampFile } of stamps) {
      const named = [...this.#namesakesOf(stampFile.name).files, ...this.#namesakesAbove(stampFile)].filter(
        isDocument,
      );
      const free = named.filter((file) => !this.#matched.has(file));
      const document = free.find(isAsked) ?? free[0];
      if (document !== undefined) addTo(this.links, document, { stampFile, isNamed: true });
      else if (named[0] !== undefined) this.namedAfter.set(stampFile, named[0]);
    }
  }

  /** A document that was renamed finds its token among the files that nobody asked about. */
  async withNeighbours(stampFiles: ReadonlySet<DocumentFile>): Promise<void> {
    const alone = this.#files.filter(
      (file) => isAsked(file) && !this.#isMatchedBeside(file) && !stampFiles.has(file),
    );
    if (alone.length === 0) return;
    const search = this.#digests.searchAmong(alone, 'whole');
    for await (const stamp of detachedAmong(
      this.#files.filter((file) => !isAsked(file) && mayBeStampName(file.name)),
    ))
      if (stamp.hasStamps && stamp.imprint !== null)
        for (const file of await search(stamp.imprint)) this.#link(stamp, file);
  }

  /** Without the full name, only a file that has no other stamp file is meant. */
  withBrokenTokens(stampFiles: ReadonlySet<DocumentFile>): void {
    const isBroken = (file: DocumentFile): boolean =>
      isAsked(file) &&
      isTokenName(file.name) &&
      !isSkippedName(file.name) &&
      !stampFiles.has(file) &&
      !this.links.has(file);
    for (const stampFile of this.#files.filter(isBroken)) {
      const { files, isFullName } = this.#namesakesOf(stampFile.name);
      const document = files.find(
        (file) =>
          isAsked(file) &&
          !mayBeStampName(file.name) &&
          !stampFiles.has(file) &&
          (isFullName || !this.links.has(file)),
      );
      if (document !== undefined) addTo(this.links, document, { stampFile, isNamed: true });
    }
  }

  /** Otherwise an altered copy that is added after its original would get No stamp. */
  withStampsOfTwins(stampFiles: ReadonlySet<DocumentFile>): void {
    for (const first of this.#files.filter(({ name }) => this.#renamed.has(name))) {
      const twins = [first, ...(this.#renamed.get(first.name) ?? [])];
      const matched = twins.flatMap((file) => this.links.get(file) ?? []).find((link) => link.isMatched);
      if (matched === undefined) continue;
      for (const file of twins)
        if (!this.links.has(file) && !stampFiles.has(file))
          addTo(this.links, file, { stampFile: matched.stampFile, isOfTwin: true });
    }
  }

  /** Unlike rule 4, this includes a document that a stamp matches: it may have been stamped after an edit. */
  bareLinks(stamps: readonly Detached[]): Pairs['bareLinks'] {
    const isStamped = new Map(stamps.map((stamp) => [stamp.file, stamp.hasStamps]));
    const bare = new Map<DocumentFile, Link[]>();
    const add = (document: DocumentFile, stampFile: DocumentFile): void => {
      if (isStamped.get(stampFile) === false && !isFromOtherZip({ stampFile }, document, this.#folder))
        addTo(bare, document, { stampFile });
    };
    for (const [document, links] of this.links) for (const { stampFile } of links) add(document, stampFile);
    for (const [stampFile, document] of this.namedAfter) add(document, stampFile);
    for (const stampFile of this.#files) {
      if (!isAsked(stampFile) || isStamped.has(stampFile) || !/\.p7s$/i.test(stampFile.name)) continue;
      const { files, isFullName } = this.#namesakesOf(stampFile.name);
      for (const document of isFullName ? files : []) addTo(bare, document, { stampFile });
    }
    return bare;
  }

  /** An added copy or stamp may decide which file gets a token, but not in which period a document appears. */
  #claim(time: TaiNs, unmatched: readonly DocumentFile[], matches: readonly DocumentFile[]): void {
    for (const file of unmatched) addTo(this.namesakeTimes, file, time);
    const [first] = matches;
    if (first === undefined) return;
    const times = this.#timesOfCopies.get(first) ?? [];
    this.#timesOfCopies.set(first, times);
    if (times.length === 0) for (const file of matches) addTo(this.matchingTimes, file, times);
    times.push(time);
  }

  /** A token may bear a document's name and cover the older token or the signature of that document. That is no sign of an edit. */
  async #withoutRenewed(
    namesakes: readonly DocumentFile[],
    { isSignature }: Detached,
    [match]: readonly DocumentFile[],
  ): Promise<readonly DocumentFile[]> {
    const older = match && this.#stamps.get(match);
    if (older === undefined || isSignature) return namesakes;
    const others: DocumentFile[] = [];
    for (const file of namesakes) if (!(await this.#isMatch(older, file))) others.push(file);
    return others;
  }

  /** For example `a.pdf` for `tokens/a.pdf.tsr`. */
  #namesakesAbove({ name }: DocumentFile): readonly DocumentFile[] {
    const { files, isFullName } = this.#namesakesOf(parentOf(folderOf(name)) + baseName(name));
    return isFullName ? files : [];
  }

  #isMatchedBeside(file: DocumentFile): boolean {
    const links = this.links.get(file) ?? [];
    return links.some((link) => link.isMatched === true && !isFromOutside(link, file, this.#folder));
  }

  /** The page numbers the second of two stamp files of one name, and their order must not decide the answer. */
  #namesakesAsGiven(stampFile: DocumentFile): Namesakes<DocumentFile> {
    const namesakes = this.#namesakesOf(stampFile.name);
    const isRenamed = givenNameOf(stampFile) !== stampFile.name;
    return isRenamed && namesakes.files.length === 0 ? this.#namesakesOf(givenNameOf(stampFile)) : namesakes;
  }

  /** Two suppliers' `invoice.txt` and `invoice.txt.tsr` are numbered as they arrive, so a token may bear the other's number. */
  async #matchingTwins({ file: stampFile, imprint }: Detached): Promise<readonly DocumentFile[]> {
    if (this.#renamed.size === 0 || imprint === null) return [];
    const names = this.#namesakesOf(givenNameOf(stampFile)).files.map(({ name }) => name);
    return (await this.#searchWhole(imprint)).filter((file) => names.includes(givenNameOf(file)));
  }

  async #isMatch({ file: stampFile, imprint, isSignature }: Detached, file: DocumentFile): Promise<boolean> {
    if (imprint !== null && (await this.#digests.match(imprint, file)) !== undefined) return true;
    if (!isSignature) return false;
    const isSigned = async (): Promise<boolean> => {
      const read = await withOpenFile(stampFile, (source) => readStampFile(stampFile.name, source));
      if (read?.is !== 'cades') return false;
      return (
        (await withOpenFile(file, (source) =>
          signedContent(read.data, { file, source, digests: this.#digests }),
        )) !== null
      );
    };
    return (await unlessUnreadable(recallWith(file, 'signed by', [stampFile], isSigned))) === true;
  }

  #link(
    { file: stampFile, hasStamps, time }: Detached,
    document: DocumentFile,
    naming: Pick<Link, 'isNamed' | 'claimsDocument'> = {},
  ): void {
    addTo(this.links, document, {
      stampFile,
      isMatched: true,
      ...(time !== null && { claimedTime: time }),
      ...naming,
    });
    if (!hasStamps) return;
    this.#matched.add(document);
    for (const other of this.#namesakesOf(stampFile.name).files.filter((file) => file !== document))
      this.remarks.set(other, [
        { code: 'STAMP_OF_OTHER_FILE', stampFile: baseName(stampFile.name), file: document.name },
      ]);
  }
}

/** A token over a detached signature, or over another token, is a stamp of that file's document. A signature without any stamp is none. */
function followChains(
  links: ReadonlyMap<DocumentFile, readonly Link[]>,
  stamps: readonly Detached[],
): Pairs['links'] {
  const stampsByFile = new Map(stamps.map((stamp) => [stamp.file, stamp]));
  const result = new Map<DocumentFile, Link[]>();
  const followed = new Set<Link>();
  const isStamped = ({ stampFile }: Link): boolean => stampsByFile.get(stampFile)?.hasStamps !== false;
  for (const [document, direct] of links)
    for (const link of stampsByFile.has(document) ? [] : direct) {
      if (isStamped(link)) addTo(result, document, link);
      for (const outer of links.get(link.stampFile) ?? []) {
        if (outer.isMatched !== true || stampsByFile.get(outer.stampFile)?.isSignature !== false) continue;
        addTo(result, document, { ...link, stampFile: outer.stampFile, via: link.stampFile });
        followed.add(outer);
      }
    }
  for (const { file } of stamps)
    for (const link of links.get(file) ?? [])
      if (!followed.has(link) && isStamped(link)) addTo(result, file, link);
  return result;
}
