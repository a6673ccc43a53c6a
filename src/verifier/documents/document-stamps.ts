/** Finds the time-stamps in and beside one document, and compares them with it. No evidence is needed for that. */

import { hexOf, latin1Of } from '#base/bytes.js';
import type { UnsearchedPart } from '#evidence/reasons/table.js';
import { revisionComparer } from './pdf/revisions.js';
import { checkLink, checkStampFile, type Link } from './matching/detached.js';
import type { Digests } from './matching/digests.js';
import { datesFile, formatByName } from './hashed.js';
import { requireFewSignatures } from './limits.js';
import { recall } from './memory.js';
import { isPdfName, withoutExtension } from './names.js';
import {
  containerNotOpened,
  misnamed,
  outcomeOfError,
  outcomes,
  unlessUnreadable,
  unsupported,
} from './outcomes.js';
import { isCutOff } from './pdf/cut-off.js';
import { findPdfStamps, hasPdfHeader } from './pdf/stamps.js';
import type { Outcome } from './rows.js';
import {
  bytesSource,
  CHUNK_BYTES,
  readBetween,
  ReadError,
  withSource,
  type ByteSource,
  type DocumentFile,
} from './source.js';
import { readStampFile, type StampFile } from './stamp-file.js';
import {
  findFault,
  isAltered,
  isBareSignature,
  isFinding,
  isStamp,
  type BareSignature,
  type StampFinding,
  type Found,
} from './stamp.js';
import { notSearched, warningsOfSignature, type Warning } from './warnings.js';

/** A PDF has its header within this many bytes. */
const HEAD_BYTES = 1_024;

export interface StampSearch {
  readonly file: DocumentFile;
  readonly links: readonly Link[];
  /** Detached signatures without a stamp. They can only cause warnings. */
  readonly bareLinks?: readonly Link[] | undefined;
  /** False if the stamps in the file itself belong to another line. */
  readonly isSearched: boolean;
  readonly withHash: boolean;
}

export interface FoundStamps {
  readonly findings: readonly StampFinding[];
  readonly signatures?: readonly BareSignature[];
  /** Those that do not come from `findings`. */
  readonly warnings?: readonly Warning[];
  readonly sha256: string | null;
  /** The bytes of the document could not be read. */
  readonly isUnread?: boolean;
}

/** Never throws, whatever the files hold. */
export async function findStampsOfDocument(
  { file, links, bareLinks = [], isSearched, withHash }: StampSearch,
  digests: Digests,
): Promise<FoundStamps> {
  const checkLinks = async (
    found: readonly Link[],
    document: Parameters<typeof checkLink>[1],
  ): Promise<readonly Found[]> => {
    const findings: Found[] = [];
    for (const link of found) findings.push(...(await checkLink(link, document)));
    return findings;
  };
  try {
    return await withSource(file, async (source) => {
      requireFewSignatures(links.length);
      const beside = await checkLinks(links, { file, source, digests });
      const inside: readonly Found[] = isSearched
        ? await recall(file, 'stamps inside', () => findEmbeddedStamps(file.name, source)).catch(
            (error: unknown) => [outcomeOfError(error)],
          )
        : [];
      const outer = beside.filter(isFinding);
      const inner = inside.filter(isFinding);
      const isMoot = (finding: StampFinding): boolean =>
        outer.some(isStamp) ? lacksOnlyStamp(finding) : isUnopened(finding) && inner.length > 1;
      const bare = (await checkLinks(bareLinks, { file, source, digests })).flatMap(asBareSignature);
      // A signer without a stamp warns only from beside the document, like a signature without any stamp.
      const isBeside = ({ link }: Found): boolean => link?.isOwn === true && link.document === file;
      const signedEnds = inside.filter(isOfSignature).map(({ revisionEnd = source.size }) => revisionEnd);
      const compareAfter = revisionComparer(source, new Set(signedEnds));
      const compare: typeof compareAfter = (end) =>
        recall(file, `revisions after ${end} with ${signedEnds.join()}`, () => compareAfter(end));
      // The stamps come first, so that signatures cannot use up the limits of the comparison.
      const stamps = await withLaterRevisions([...outer, ...inner.filter((one) => !isMoot(one))], compare);
      const findings = stamps.map((one) => underName(one, file.name));
      const signatures = await withLaterRevisions(
        [...beside.filter(isBeside), ...inside, ...bare].filter(isBareSignature),
        compare,
      );
      return {
        findings: isSearched ? await withCut(findings, file, source) : findings,
        signatures,
        warnings: [
          ...signatures.flatMap(warningsOfSignature),
          ...inner.flatMap(unopenedParts).map(notSearched),
        ],
        sha256: withHash ? hexOf(await digests.contentOf(file, source).digest('sha256')) : null,
      };
    });
  } catch (error) {
    const outcome = outcomeOfError(error);
    return {
      findings:
        links.length > 0 && error instanceof ReadError
          ? (await checkLinks(links, outcome)).filter(isFinding)
          : [outcome],
      sha256: null,
      isUnread: error instanceof ReadError,
    };
  }
}

/** Takes the date away from a stamp that leaves bytes out which the program for this name could show. */
function underName(finding: StampFinding, name: string): StampFinding {
  if (!isStamp(finding) || finding.fault !== null) return finding;
  const { hashed } = finding;
  if (hashed !== undefined && datesFile(hashed, name)) return finding;
  return {
    ...finding,
    fault: misnamed(hashed?.kind === 'pdf' ? 'pdf' : 'cades', formatByName(name) === 'pdf'),
  };
}

/** A PDF has its stamps at its end, so a download that was interrupted looks unstamped or edited. */
async function withCut(
  findings: readonly StampFinding[],
  file: DocumentFile,
  source: ByteSource,
): Promise<readonly StampFinding[]> {
  const lacksStamp = findings.every((finding) => findFault(finding)?.answer === 'noStamp');
  const isDamaged = (finding: StampFinding): boolean =>
    isAltered(finding) || (!isStamp(finding) && finding.answer === 'unreadable');
  if (!(lacksStamp || findings.some(isDamaged)) || !(await recall(file, 'cut off', () => isCutOff(source))))
    return findings;
  if (lacksStamp) return [outcomes.cutOff, ...findings];
  return findings.map((finding) =>
    isDamaged(finding)
      ? { ...finding, remarks: [...(finding.remarks ?? []), ...outcomes.cutOff.reasons] }
      : finding,
  );
}

const isOfSignature = (found: Found): boolean =>
  isBareSignature(found) || (isStamp(found) && found.kind !== 'document');

const asBareSignature = (found: Found): readonly BareSignature[] =>
  isBareSignature(found) ? [found] : isStamp(found) ? [] : [{ comparison: 'impossible' }];

/** Such a finding does not matter if a stamp covers the file from outside. */
export const lacksOnlyStamp = (finding: StampFinding): boolean =>
  isUnopened(finding) ||
  finding === outcomes.notPdf ||
  finding === outcomes.cutOff ||
  (!isStamp(finding) && finding.answer === 'unstampedBytes');

const isUnopened = (finding: StampFinding): boolean => !isStamp(finding) && finding.answer === 'notOpened';

const unopenedParts = (finding: StampFinding): readonly UnsearchedPart[] =>
  isStamp(finding) || finding.unopened === undefined ? [] : [finding.unopened];

/** Also for a stamp that cannot be read, since damaging a stamp must not hide an edit after it. */
async function withLaterRevisions<T extends Found>(
  found: readonly T[],
  compare: ReturnType<typeof revisionComparer>,
): Promise<readonly T[]> {
  const compared: T[] = [];
  for (const one of found)
    compared.push(
      one.revisionEnd === undefined || isAltered(one)
        ? one
        : { ...one, later: await compare(one.revisionEnd) },
    );
  return compared;
}

const containers: readonly (readonly [RegExp, Outcome])[] = [
  [/\.(eml|emlx|msg|mbox|pst)$/i, containerNotOpened('email')],
  [/\.zip$/i, containerNotOpened('innerZip')],
  [/\.(7z|rar|lzh|cab|tar|t?gz|bz2|xz|zst|iso)$/i, containerNotOpened('archive')],
  [/\.(tsd|m7m)$/i, containerNotOpened('envelope')],
];

const signedFileNotOpened = containerNotOpened('signedFile');

/** The file in a CAdES signature may have stamps and signatures of its own, which get no rows. */
async function checkEnclosedFile(name: string, file: StampFile): Promise<readonly Outcome[]> {
  if (file.is !== 'cades' || file.data.content === null) return [];
  const found = await unlessUnreadable(
    findEmbeddedStamps(withoutExtension(name), bytesSource(file.data.content), true),
  );
  return found?.every((one) => one === outcomes.notPdf || one === outcomes.plainAttachment) === true
    ? []
    : [signedFileNotOpened];
}

async function findEmbeddedStamps(
  name: string,
  source: ByteSource,
  isEnclosed = false,
): Promise<readonly Found[]> {
  if (isPdfName(name) && (await hasPdfHeader(source))) return findPdfStamps(source, 0);
  const stampFile = await readStampFile(name, source);
  if (stampFile !== null)
    return isEnclosed
      ? [signedFileNotOpened]
      : [
          ...(await checkStampFile(stampFile, outcomes.contentMissing)),
          ...(await checkEnclosedFile(name, stampFile)),
        ];
  const text = latin1Of(await readBetween(source, 0, HEAD_BYTES));
  // Containers, such as tar, may begin with a PDF whose ranges do not count from their start.
  const headerAt = text.indexOf('%PDF-');
  if (headerAt === 0 || (headerAt > 0 && isPdfName(name))) return findPdfStamps(source, headerAt);
  if (isPdfName(name)) {
    // The header is stamped too, so damage to it is an alteration.
    const findings = await findPdfStamps(source, 0);
    return findings.filter(isFinding).every(lacksOnlyStamp)
      ? [outcomes.notPdf, ...findings.filter(isBareSignature)]
      : findings;
  }
  if (
    text.startsWith('PK\x03\x04') &&
    (/\.(asic[es]?|sc[es])$/i.test(name) || text.includes('vnd.etsi.asic'))
  )
    return [unsupported('ASiC')];
  if (text.startsWith('PK\x03\x04') && (await isSignedOfficeFile(source))) return [outcomes.officeSignature];
  if (/^(\xef\xbb\xbf)?\s*</.test(text)) return findXmlSignature(source);
  return containers.flatMap(([pattern, outcome]) => (pattern.test(name) ? [outcome] : []));
}

/** OOXML and OpenDocument are ZIP files, which end with the names of their parts. */
const isSignedOfficeFile = async (source: ByteSource): Promise<boolean> =>
  /_xmlsignatures\/sig|META-INF\/documentsignatures\.xml/.test(
    new TextDecoder('latin1').decode(await readBetween(source, source.size - CHUNK_BYTES, source.size)),
  );

/** A signature stands at the beginning or at the end of its XML file. */
async function findXmlSignature(source: ByteSource): Promise<readonly Outcome[]> {
  for (const start of [0, source.size - CHUNK_BYTES]) {
    const text = new TextDecoder().decode(await readBetween(source, start, start + CHUNK_BYTES));
    if (/uri\.etsi\.org\/01903|www\.w3\.org\/2000\/09\/xmldsig/.test(text)) return [unsupported('XAdES')];
  }
  return [];
}
