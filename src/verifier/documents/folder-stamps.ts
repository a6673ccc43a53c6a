/** Examines each document of a folder together with the stamp files that belong to it. */

import { hexOf } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import type { Judge } from '#evidence/answer/token-verdict.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { lacksOnlyStamp, type FoundStamps } from './document-stamps.js';
import { isAsked, type Folder } from './folder.js';
import { addTo, baseName } from './names.js';
import { namedAfterOther, notCountedFor, outcomes, unlessUnreadable } from './outcomes.js';
import { copyFinder } from './pairing/copies.js';
import { findCountingStamps } from './pairing/counting.js';
import type { Link } from './pairing/detached.js';
import { isFromOutside, isKeptFor, pairFolder } from './pairing/pairs.js';
import { earliestWithin, type PeriodOptions } from './period.js';
import type { Outcome, PackedFile } from './rows.js';
import { withOpenFile, type DocumentFile } from './source.js';
import { isStamp, type StampFinding } from './stamp.js';
import { isStampMismatch, notSearched, warningsOfContents, type Warning } from './warnings.js';

export interface FileWithStamps extends FoundStamps {
  readonly file: DocumentFile;
  /** If it is a stamped ZIP file. */
  readonly contents?: readonly PackedFile[];
  /** If it lies in a stamped ZIP file. */
  readonly stampsOfZip?: readonly StampFinding[];
  /** Times of the stamps that match the document, also of those that do not count for it. The earliest within the period is among them. */
  readonly matchingTimes?: readonly TaiNs[];
  /** The times of the tokens that are named after the document, and do not match it. */
  readonly namesakeTimes?: readonly TaiNs[];
}

interface Options extends PeriodOptions {
  readonly withHashes?: boolean;
  readonly onProgress?: (filesDone: number, fileCount: number) => void;
}

/**
 * Yields one result for each document that is not skipped. Stamp files and the contents of a stamped ZIP file appear within that result.
 * A file in the ZIP file gets a result too if it has a stamp of its own.
 * @param judge is asked only which of several stamps count (./pairing/counting.ts)
 */
export async function* findStampsInFolder(
  folder: Folder,
  judge: Judge,
  options: Options,
): AsyncGenerator<FileWithStamps, void> {
  const { withHashes = false, onProgress } = options;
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
  /** A document whose stamp file is named after it and lies beside it needs no stamp of an identical file. */
  const mayBeCopy = (file: DocumentFile): boolean =>
    links.get(file)?.every((link) => link.isNamed !== true || isOutsider(link, file)) ?? isAlone(file);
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

  /** The stamp files that have counted for a document. */
  const counting = new Set<DocumentFile>();
  /** Those that have not counted for a document, and what their own line says about that. */
  const ignored = new Map<DocumentFile, Outcome>();

  /** Identical files share one list of times, which is as long as they are many. So each list is searched only once. */
  const earliestTimes = new Map<readonly TaiNs[], readonly TaiNs[]>();
  const earliestOf = (times: readonly TaiNs[]): readonly TaiNs[] => {
    const earliest = earliestTimes.get(times) ?? earliestWithin(times, options);
    earliestTimes.set(times, earliest);
    return earliest;
  };

  const findStampsWithLinks = async (
    file: DocumentFile,
    stampsOfZip: readonly StampFinding[] = [],
  ): Promise<FileWithStamps> => {
    const own = links.get(file) ?? [];
    const candidates = {
      file,
      links: own,
      bareLinks: pairs.bareLinks.get(file),
      isSearched: (!paired.has(file) || ignored.has(file)) && !zips.has(file),
      withHash: withHashes,
      isOutsider: (link: Link) => isOutsider(link, file),
      hasStampOfItsName: own.some((link) => isKeptFor(link, file, folder)),
      linksOfCopy: mayBeCopy(file) ? linksOfCopy : null,
      stampsOfZip,
    };
    const {
      examined,
      links: counted,
      matchingTimes = [],
    } = await findCountingStamps(candidates, digests, judge);
    for (const { stampFile } of counted) counting.add(stampFile);
    for (const { stampFile, isMatched } of own)
      if (!counting.has(stampFile))
        ignored.set(stampFile, isMatched ? notCountedFor(file.name) : namedAfterOther(baseName(file.name)));
    return {
      ...examined,
      file,
      matchingTimes: [...matchingTimes, ...(pairs.matchingTimes.get(file) ?? []).flatMap(earliestOf)],
      namesakeTimes: pairs.namesakeTimes.get(file) ?? [],
    };
  };

  const findStampsInFile = async (
    file: DocumentFile,
    stampsOfZip?: readonly StampFinding[],
  ): Promise<FileWithStamps> => {
    const examined = await findStampsWithLinks(file, stampsOfZip);
    digests.forget(file);
    onProgress?.(++filesDone, asked.length);
    const namesake = pairs.namedAfter.get(file);
    const isClosedZip = zips.get(file)?.answer === 'unreadable';
    return {
      ...(namesake === undefined
        ? examined
        : explainLoneStamps(examined, namedAfterOther(baseName(namesake.name)))),
      ...(isClosedZip && { warnings: [notUnpacked, ...(examined.warnings ?? []).filter(isStampMismatch)] }),
    };
  };

  const hashIfAsked = async (file: DocumentFile): Promise<string | null> => {
    const digest = withHashes ? await digests.digestOf(file, 'sha256') : undefined;
    return digest === undefined ? null : hexOf(digest);
  };

  /** The files in it get a line only for stamps of their own. */
  const findStampsInZip = async (
    zip: DocumentFile,
    entries: readonly DocumentFile[],
  ): Promise<readonly FileWithStamps[]> => {
    const outer = await findStampsInFile(zip);
    const stampsOfZip = outer.findings
      .filter(isStamp)
      .map((stamp) => ({ ...stamp, remarks: byStampOfZip, zip: zip.name }));
    const contents: PackedFile[] = [];
    const lines: FileWithStamps[] = [];
    const warnings: [file: string, Warning][] = [];
    /** A file that has no line of its own brings the ZIP file into its periods. */
    const onLineOfZip = [outer];
    const timesOfZip = stampsOfZip.map(({ time }) => time);
    let isAnyUnread = false;
    for (const entry of entries) {
      const inner = documents.has(entry) ? await findStampsInFile(entry, stampsOfZip) : undefined;
      const sha256 = inner === undefined ? await hashIfAsked(entry) : inner.sha256;
      const path = entry.name.slice(zip.name.length + 1);
      contents.push({ file: path, sha256 });
      if (inner === undefined) continue;
      if (inner.findings.every(lacksOnlyStamp)) onLineOfZip.push(inner);
      // A password, for example, does not keep the stamp of the ZIP file from covering its files.
      if (inner.isUnread === true && !inner.findings.some(isStamp)) {
        isAnyUnread = true;
        warnings.push([path, notUnpacked]);
      } else if (!inner.findings.every(lacksOnlyStamp))
        lines.push({ ...inner, stampsOfZip, matchingTimes: [...(inner.matchingTimes ?? []), ...timesOfZip] });
      else if (!bareSignatures.has(entry))
        for (const warning of inner.warnings ?? []) warnings.push([path, warning]);
    }
    const remarks = remarksOnContents(entries.length, isAnyUnread);
    return [
      {
        ...outer,
        findings: outer.findings.map((one) => ({ ...one, remarks: one.remarks ?? remarks })),
        warnings: [...(outer.warnings ?? []), ...warningsOfContents(warnings)],
        matchingTimes: onLineOfZip.flatMap(({ matchingTimes = [] }) => matchingTimes),
        namesakeTimes: onLineOfZip.flatMap(({ namesakeTimes = [] }) => namesakeTimes),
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
    if (entries !== undefined) yield* await findStampsInZip(file, entries);
    else if (container === undefined || !stampedZips.has(container)) {
      const examined = await findStampsInFile(file);
      yield examined.findings.length > 0
        ? examined
        : {
            ...examined,
            findings: [zips.get(file) ?? { ...outcomes.noStamp, remarks: pairs.remarks.get(file) }],
          };
    }
  }
  // A token that no document has accepted must not leave the check.
  for (const [file, why] of ignored)
    if (!counting.has(file) && !documents.has(file))
      yield explainLoneStamps(await findStampsWithLinks(file), why);
}

/** Replaces "no file here matches it" with the reason why the stamp file has no document. */
const explainLoneStamps = (examined: FileWithStamps, fault: Outcome): FileWithStamps => ({
  ...examined,
  findings: examined.findings.map((finding) =>
    isStamp(finding) && finding.fault === outcomes.contentMissing ? { ...finding, fault } : finding,
  ),
});

const notUnpacked = notSearched('packedFile');
const byStampOfZip: readonly Reason[] = [{ code: 'STAMP_OF_ZIP' }];

function remarksOnContents(count: number, isAnyUnread: boolean): readonly Reason[] {
  const contents: Reason = { code: 'ZIP_CONTENTS', count };
  return isAnyUnread ? [contents, { code: 'ZIP_PARTLY_UNPACKED' }] : [contents];
}
