/** Examines each document of a folder together with the stamp files that belong to it. */

import { hexOf } from '#base/bytes.js';
import type { Judge } from '#evidence/answer/token-verdict.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { examineDocument, lacksOnlyStamp, type Examination, type Examined } from './examine.js';
import { isAsked, type Folder } from './folder.js';
import { MAX_SIGNATURES } from './limits.js';
import { addTo, baseName } from './names.js';
import { namedAfterOther, outcomes, unlessUnreadable } from './outcomes.js';
import { copyFinder } from './pairing/copies.js';
import type { Link } from './pairing/detached.js';
import { findIgnoredOutsiders } from './pairing/outsiders.js';
import { isFromOutside, pairFolder } from './pairing/pairs.js';
import type { PackedFile } from './rows.js';
import { withOpenFile, type DocumentFile } from './source.js';
import { isStamp, type StampFinding } from './stamp.js';
import { notSearched, warningsOfContents, type Warning } from './warnings.js';

export interface ExaminedFile extends Examined {
  readonly file: DocumentFile;
  /** If it is a stamped ZIP file. */
  readonly contents?: readonly PackedFile[];
  /** If it lies in a stamped ZIP file. */
  readonly stampsOfZip?: readonly StampFinding[];
}

interface Options {
  readonly withHashes?: boolean;
  readonly onProgress?: (filesDone: number, fileCount: number) => void;
}

/**
 * Yields one result for each document that is not skipped. Stamp files and the contents of a stamped ZIP file appear within that result.
 * A file in the ZIP file gets a result too if it has a stamp of its own.
 * @param judge is asked only whether a token from outside is damaged (./pairing/outsiders.ts)
 */
export async function* examineFolder(
  folder: Folder,
  judge: Judge,
  { withHashes = false, onProgress }: Options,
): AsyncGenerator<ExaminedFile, void> {
  const { files, skipped, zips, containers } = folder;
  const asked = files.filter(isAsked);
  const pairs = folder.pairs ?? (await pairFolder(folder, onProgress));
  const { digests } = pairs;
  const links = new Map(pairs.links);
  const paired = new Set([...links.values()].flat().flatMap(({ stampFile, via }) => [stampFile, via]));
  /** These are compared with their documents, which get the warnings. */
  const bareSignatures = new Set([...pairs.bareLinks.values()].flat().map(({ stampFile }) => stampFile));
  const isAlone = (file: DocumentFile): boolean =>
    !links.has(file) && !paired.has(file) && !skipped.has(file);
  const isOutsider = (link: Link, file: DocumentFile): boolean =>
    link.isOfTwin === true || isFromOutside(link, file, folder);
  const hasOnlyOutsiders = (file: DocumentFile): boolean =>
    links.get(file)?.every((link) => isOutsider(link, file)) === true;
  const mayBeCopy = (file: DocumentFile): boolean => isAlone(file) || hasOnlyOutsiders(file);
  const linksOfCopy = asked.some(mayBeCopy) ? copyFinder(links, digests) : () => Promise.resolve([]);
  // A ZIP file is a document only if it is stamped, which must be known before the files in it are examined.
  for (const zip of [...zips.keys()].filter(isAlone)) {
    const found = (await unlessUnreadable(withOpenFile(zip, (source) => linksOfCopy(zip, source)))) ?? [];
    if (found.length > 0) links.set(zip, found);
  }
  const documents = new Set([
    ...links.keys(),
    ...asked.filter((file) => isAlone(file) && zips.get(file) !== null),
  ]);
  let filesDone = asked.length - documents.size;

  /** The stamp files that have counted for a document, and those that a document has ignored. */
  const counting = new Set<DocumentFile>();
  const ignored = new Set<DocumentFile>();

  const examineWithLinks = async (file: DocumentFile): Promise<Examined> => {
    const isSearched = (!paired.has(file) || ignored.has(file)) && !zips.has(file);
    const examination = { file, bareLinks: pairs.bareLinks.get(file), isSearched, withHash: withHashes };
    let used: readonly Link[] = [];
    const examineWith = (chosen: Examination['chooseLinks']): Promise<Examined> =>
      examineDocument({ ...examination, links: links.get(file) ?? [], chooseLinks: chosen }, digests);
    let examined = await examineWith(async (own, source) => {
      const ofCopy = own.length === 0 || hasOnlyOutsiders(file) ? await linksOfCopy(file, source) : [];
      const all = [...new Map([...own, ...ofCopy].map((link) => [link.stampFile, link])).values()];
      used = withFewOutsiders(ofCopy.length === 0 ? own : all, (link) => isOutsider(link, file));
      return used;
    });
    const outsiders = used.filter((link) => isOutsider(link, file));
    const unsound = outsiders.length === 0 ? [] : await findIgnoredOutsiders(examined, outsiders, judge);
    if (unsound.length > 0) {
      used = used.filter((link) => !unsound.includes(link));
      examined = await examineWith(() => Promise.resolve(used));
    }
    for (const link of links.get(file) ?? [])
      if (examined.isUnread !== true && !used.includes(link)) ignored.add(link.stampFile);
    for (const { stampFile } of used) counting.add(stampFile);
    return examined;
  };

  const examine = async (file: DocumentFile): Promise<ExaminedFile> => {
    const examined = await examineWithLinks(file);
    digests.forget(file);
    onProgress?.(++filesDone, asked.length);
    const namesake = pairs.namedAfter.get(file);
    const findings = examined.findings.map((finding) =>
      namesake !== undefined && isStamp(finding) && finding.fault === outcomes.contentMissing
        ? { ...finding, fault: namedAfterOther(baseName(namesake.name)) }
        : finding,
    );
    const isClosedZip = zips.get(file)?.answer === 'unreadable';
    return { file, ...examined, findings, ...(isClosedZip && { warnings: [notUnpacked] }) };
  };

  const hashIfAsked = async (file: DocumentFile): Promise<string | null> => {
    const digest = withHashes ? await digests.digestOf(file, 'sha256') : undefined;
    return digest === undefined ? null : hexOf(digest);
  };

  /** The files in it get a line only for stamps of their own. */
  const examineZip = async (
    zip: DocumentFile,
    entries: readonly DocumentFile[],
  ): Promise<readonly ExaminedFile[]> => {
    const outer = await examine(zip);
    const stampsOfZip = outer.findings.filter(isStamp).map((stamp) => ({ ...stamp, remarks: byStampOfZip }));
    const contents: PackedFile[] = [];
    const lines: ExaminedFile[] = [];
    const warnings: [file: string, Warning][] = [];
    let isAnyUnread = false;
    for (const entry of entries) {
      const inner = documents.has(entry) ? await examine(entry) : undefined;
      const sha256 = inner === undefined ? await hashIfAsked(entry) : inner.sha256;
      const path = entry.name.slice(zip.name.length + 1);
      contents.push({ file: path, sha256 });
      if (inner === undefined) continue;
      // A password, for example, does not keep the stamp of the ZIP file from covering its files.
      if (inner.isUnread === true && !inner.findings.some(isStamp)) {
        isAnyUnread = true;
        warnings.push([path, notUnpacked]);
      } else if (!inner.findings.every(lacksOnlyStamp)) lines.push({ ...inner, stampsOfZip });
      else if (!bareSignatures.has(entry))
        for (const warning of inner.warnings ?? []) warnings.push([path, warning]);
    }
    const remarks = remarksOnContents(entries.length, isAnyUnread);
    return [
      {
        ...outer,
        findings: outer.findings.map((one) => ({ ...one, remarks: one.remarks ?? remarks })),
        warnings: [...(outer.warnings ?? []), ...warningsOfContents(warnings)],
        contents,
      },
      ...lines,
    ];
  };

  const stampedZips = new Map<DocumentFile, DocumentFile[]>();
  for (const [entry, zip] of containers)
    if (links.get(zip)?.some(({ isMatched }) => isMatched) === true) addTo(stampedZips, zip, entry);
  for (const file of documents) {
    const entries = stampedZips.get(file);
    const container = containers.get(file);
    if (entries !== undefined) yield* await examineZip(file, entries);
    else if (container === undefined || !stampedZips.has(container)) {
      const examined = await examine(file);
      yield examined.findings.length > 0
        ? examined
        : {
            ...examined,
            findings: [zips.get(file) ?? { ...outcomes.noStamp, remarks: pairs.remarks.get(file) }],
          };
    }
  }
  // A token that no document has accepted must not leave the check.
  for (const file of ignored)
    if (!counting.has(file) && !documents.has(file)) yield { file, ...(await examineWithLinks(file)) };
}

/** A flood of outsiders must not push a document over the limit of its stamps. */
function withFewOutsiders(links: readonly Link[], isOutsider: (link: Link) => boolean): readonly Link[] {
  if (links.length <= MAX_SIGNATURES) return links;
  const own = links.filter((link) => !isOutsider(link));
  return [...own, ...links.filter(isOutsider).slice(0, Math.max(0, MAX_SIGNATURES - own.length))];
}

const notUnpacked = notSearched('packedFile');
const byStampOfZip: readonly Reason[] = [{ code: 'STAMP_OF_ZIP' }];

function remarksOnContents(count: number, isAnyUnread: boolean): readonly Reason[] {
  const contents: Reason = { code: 'ZIP_CONTENTS', count };
  return isAnyUnread ? [contents, { code: 'ZIP_PARTLY_UNPACKED' }] : [contents];
}
