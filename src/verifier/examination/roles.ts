/**
 * The one place that decides which of the given files are documents, and which are evidence. The first rule that applies counts:
 *
 * 1. A PDF, a file that a token matches or is named after, and the file that the caller calls the document, are documents.
 * 2. A file that is named like evidence is evidence. If it does not verify, it is set aside.
 * 3. Any other file is evidence only if it holds nothing but evidence, and a trusted TAA has signed it. X.509 certificates, CRLs and OCSP
 *    responses need no TAA.
 * 4. A file that is named like a genesis, and is not that of a trusted TAA, is set aside.
 *
 * Invariant: no choice of a name or of contents takes a stamped document out of the check, and no stamp takes evidence out of it. A
 * document whose contents verify as evidence keeps its result, and that evidence counts too.
 */

import { Tag } from '#base/der.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import type { EvidenceSummary } from '#evidence/coverage/judge.js';
import { MAX_PROOF_BYTES } from '#evidence/proof/file.js';
import { GenesisError } from '#evidence/genesis.js';
import { hasRevocationData } from '#evidence/validity/validation-data.js';
import type { CheckOptions } from '../documents/check.js';
import { isAsked, type Folder } from '../documents/folder.js';
import { recall } from '../documents/memory.js';
import {
  isGenesisName,
  isPdfName,
  isSkippedName,
  isTokenName,
  isValidationName,
  namesakeFinder,
} from '../documents/names.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import { matchFolder, type Matches } from '../documents/matching/matches.js';
import { hasPdfHeader } from '../documents/pdf/stamps.js';
import { readBetween, withOpenFile, type DocumentFile } from '../documents/source.js';
import type { FileEvidence } from './file-evidence.js';
import { mayBeEvidence, recogniseEvidenceOrGenesis, type Recognised } from './kinds.js';
import { readValidationFiles, type ValidationFiles } from './validation-files.js';

/** Enough for the beginning of a PEM block in UTF-16, after some empty lines. */
const HEAD_BYTES = 128;

export interface SortedFiles {
  /** Whatever is only evidence is among its skipped files. */
  readonly folder: Folder;
  /** The files that are evidence only by their contents. */
  readonly renamed: readonly DocumentFile[];
  /** What would have been read as evidence if any TAA were trusted. */
  readonly unread: readonly DocumentFile[];
  /** What the evidence files among them cover. */
  readonly summaries: readonly EvidenceSummary[];
  /** The loose certificates, CRLs and OCSP responses. */
  readonly loose: ValidationFiles;
}

export interface SortOptions extends Pick<CheckOptions, 'onProgress'> {
  /** The caller has said that this file is the document. */
  readonly document?: DocumentFile | undefined;
}

/** Gives each file its role, and adds all evidence to `evidence`. Never throws, whatever the files hold. */
export async function sortFiles(
  folder: Folder,
  evidence: FileEvidence,
  { document, onProgress }: SortOptions,
): Promise<SortedFiles> {
  const matches = await matchFolder(folder, onProgress);
  const isTrusted = evidence.pools.all.length > 0;
  const summaries: EvidenceSummary[] = [];
  const add = async (file: DocumentFile): Promise<boolean> => {
    const added = await evidence.add(file, folder.containers.get(file));
    if (added?.kind === 'evidence') summaries.push(added);
    return added !== null;
  };
  const unread = isTrusted ? [] : [...folder.evidence];
  for (const file of isTrusted ? folder.evidence : []) await add(file);

  const claimed = claimedDocuments(folder, matches);
  const candidates = await filesThatMayBeEvidence(folder, matches);
  const loose = await readValidationFiles(
    mayBeValidationData(folder, candidates).filter((one) => one !== document),
    folder.containers,
  );
  // A certificate that merely lies nearby, such as the reader's own for TLS, is not worth a line.
  const renamed = [...loose.found]
    .filter(([file, data]) => !hasStampFile(file, matches) && (isAsked(file) || hasRevocationData(data)))
    .map(([file]) => file)
    .filter((file) => !loose.unreadable.has(file));
  const unknown = candidates.filter((one) => one !== document && !loose.found.has(one));
  for (const file of unknown) {
    const found = await recogniseEvidenceIn(file);
    if (found === null) continue;
    if (!isTrusted) unread.push(file);
    const isVerified =
      found.kind === 'genesis'
        ? isTrustedGenesis(found.bytes, evidence)
        : evidence.isSigned(found.bytes) && (await add(file));
    if (isVerified && !claimed.has(file) && !hasStampFile(file, matches)) renamed.push(file);
  }
  const geneses = isTrusted
    ? await setAsideGeneses(
        unknown.filter((file) => isGenesisName(file.name) && !renamed.includes(file)),
        matches,
        evidence,
      )
    : [];
  const skipped = new Set([...folder.skipped, ...renamed, ...geneses, ...loose.unreadable.keys()]);
  return {
    folder: { ...folder, matches, skipped, evidence: [...folder.evidence, ...renamed, ...geneses] },
    renamed,
    unread,
    summaries,
    loose,
  };
}

/** Rule 4. @returns the files that are no documents */
async function setAsideGeneses(
  files: readonly DocumentFile[],
  { links }: Matches,
  { refused }: FileEvidence,
): Promise<readonly DocumentFile[]> {
  const setAside: DocumentFile[] = [];
  for (const file of files) {
    if (links.has(file) || (await unlessUnreadable(withOpenFile(file, hasPdfHeader))) === true) continue;
    const isGenesis = (await recogniseEvidenceIn(file))?.kind === 'genesis';
    refused.set(
      file.name,
      isGenesis
        ? { reason: { code: 'GENESIS_NOT_TRUSTED' }, isPartlyUsed: false }
        : { reason: { code: 'GENESIS_UNREADABLE' }, isPartlyUsed: false, isUnreadable: true },
    );
    setAside.push(file);
  }
  return setAside;
}

/** Rule 1. */
export function claimedDocuments(
  { files }: Folder,
  { links, stampFiles }: Matches,
): ReadonlySet<DocumentFile> {
  const namesakesOf = namesakeFinder(files);
  const namesakes = files
    .filter((file) => stampFiles.has(file) || isTokenName(file.name))
    .flatMap(({ name }) => namesakesOf(name).files);
  return new Set(
    [...files.filter(({ name }) => isPdfName(name)), ...links.keys(), ...namesakes].filter(
      // `taactl cert get` writes NAME.genesis, and people call the token NAME.tsr.
      ({ name }) => !isGenesisName(name),
    ),
  );
}

const hasStampFile = (file: DocumentFile, { links, groups }: Matches): boolean =>
  links.has(file) || groups.has(file);

/** Includes the stamped files, because anybody can have the reader's CRL stamped. */
async function filesThatMayBeEvidence(
  { files, evidence, zips }: Folder,
  { stampFiles }: Matches,
): Promise<readonly DocumentFile[]> {
  const named = new Set(evidence);
  const found: DocumentFile[] = [];
  for (const file of files.filter(isAsked)) {
    if (named.has(file) || zips.get(file) === null || stampFiles.has(file)) continue;
    const readHead = (): Promise<boolean> =>
      withOpenFile(file, async (source) => beginsLikeEvidence(await readBetween(source, 0, HEAD_BYTES)));
    if (isGenesisName(file.name) || (await unlessUnreadable(recall(file, 'head', readHead))) === true)
      found.push(file);
  }
  return found;
}

/** X.509 data in DER begins with a sequence. */
const beginsLikeEvidence = (head: Uint8Array): boolean => head[0] === Tag.sequence || mayBeEvidence(head);

/** A file that is named like such data counts beside a named document too, as a proof file does. */
function mayBeValidationData(folder: Folder, candidates: readonly DocumentFile[]): readonly DocumentFile[] {
  const named = folder.files.filter(
    (file) => isValidationName(file.name, !isAsked(file)) && !isSkippedName(file.name),
  );
  return [...new Set([...named, ...candidates])];
}

/** Null unless the whole file is evidence or a genesis. */
async function recogniseEvidenceIn(file: DocumentFile): Promise<Recognised | null> {
  const found = await unlessUnreadable(
    withOpenFile(file, async (source) => {
      const mayBe = source.size <= MAX_PROOF_BYTES && mayBeEvidence(await readBetween(source, 0, HEAD_BYTES));
      return mayBe ? recogniseEvidenceOrGenesis(await source.read(0, source.size)) : null;
    }),
  );
  return found ?? null;
}

function isTrustedGenesis(bytes: Uint8Array, { pools }: FileEvidence): boolean {
  try {
    const { fingerprint } = hashGenesisFile(bytes);
    return pools.all.some(({ taa }) => taa.hash === fingerprint);
  } catch (error) {
    if (error instanceof GenesisError) return false;
    throw error;
  }
}
