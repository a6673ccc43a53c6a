/** Examines each document of a folder together with the stamp files that belong to it. No evidence is needed for that. */

import { hexOf } from '#base/bytes.js';
import { bilingual, joinClauses, type Bilingual } from '#evidence/answer/text.js';
import { examineDocument, lacksOnlyStamp, type Examined } from './examine.js';
import { isAsked, type Folder } from './folder.js';
import { addTo, baseName } from './names.js';
import { namedAfterOther, outcomes, unlessUnreadable } from './outcomes.js';
import { copyFinder } from './pairing/copies.js';
import { Digests } from './pairing/digests.js';
import { pairFiles } from './pairing/pairs.js';
import type { DocumentWarning, PackedFile } from './rows.js';
import { withOpenFile, type DocumentFile } from './source.js';
import { isStamp, type StampFinding } from './stamp.js';
import { counted } from './table.js';
import { notSearched, warningsOfContents } from './warnings.js';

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
 */
export async function* examineFolder(
  { files, skipped, zips, containers }: Folder,
  { withHashes = false, onProgress }: Options,
): AsyncGenerator<ExaminedFile, void> {
  const digests = new Digests();
  const asked = files.filter(isAsked);
  const pairs = await pairFiles(files, digests, (done) => onProgress?.(done, asked.length));
  const links = new Map(pairs.links);
  const paired = new Set([...links.values()].flat().flatMap(({ stampFile, via }) => [stampFile, via]));
  /** These are compared with their documents, which get the warnings. */
  const bareSignatures = new Set([...pairs.bareLinks.values()].flat().map(({ stampFile }) => stampFile));
  const isAlone = (file: DocumentFile): boolean =>
    !links.has(file) && !paired.has(file) && !skipped.has(file);
  const linksOfCopy = asked.some(isAlone) ? copyFinder(links, digests) : () => Promise.resolve([]);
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

  const examine = async (file: DocumentFile): Promise<ExaminedFile> => {
    const isSearched = !paired.has(file) && !zips.has(file);
    const examined = await examineDocument(
      {
        file,
        links: links.get(file) ?? [],
        bareLinks: pairs.bareLinks.get(file),
        linksOfCopy,
        isSearched,
        withHash: withHashes,
      },
      digests,
    );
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

  const hashOf = async (file: DocumentFile): Promise<string | null> => {
    const digest = withHashes ? await digests.digestOf(file, 'sha256') : undefined;
    return digest === undefined ? null : hexOf(digest);
  };

  /** The files in it get a line only for stamps of their own. */
  const examineZip = async (
    zip: DocumentFile,
    entries: readonly DocumentFile[],
  ): Promise<readonly ExaminedFile[]> => {
    const outer = await examine(zip);
    const stampsOfZip = outer.findings.filter(isStamp).map((stamp) => ({ ...stamp, remark: byStampOfZip }));
    const contents: PackedFile[] = [];
    const lines: ExaminedFile[] = [];
    const warnings: [file: string, DocumentWarning][] = [];
    let isAnyUnread = false;
    for (const entry of entries) {
      const inner = documents.has(entry) ? await examine(entry) : undefined;
      const sha256 = inner === undefined ? await hashOf(entry) : inner.sha256;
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
    const remark = contentsRemark(entries.length, isAnyUnread);
    return [
      {
        ...outer,
        findings: outer.findings.map((one) => ({ ...one, remark: one.remark ?? remark })),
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
            findings: [zips.get(file) ?? { ...outcomes.noStamp, remark: pairs.remarks.get(file) }],
          };
    }
  }
}

const notUnpacked = notSearched(bilingual('a file that could not be unpacked', '展開できないファイル'));
const byStampOfZip = bilingual(
  'the answer is given by the stamp of its ZIP file',
  'ZIP ファイルのタイムスタンプによります',
);

function contentsRemark(count: number, isAnyUnread: boolean): Bilingual {
  const holds = bilingual(`it holds ${counted(count, 'file')}`, `${count} 個のファイルを含みます`);
  const unread = bilingual(
    'not all could be unpacked, for example because of a password',
    'パスワードなどのため、展開していないものがあります',
  );
  return isAnyUnread ? joinClauses(holds, unread) : holds;
}
