/** Checks the documents that a visitor gave to the verification page, against the evidence that was given with them or is built into the page. */

import { nodeVerifier } from '#base/crypto.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import type { EvidenceSummary } from '#evidence/coverage/judge.js';
import { GenesisError, verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import type { PoolOptions } from '#evidence/proof/pool.js';
import { distinctGeneses, TaaPools } from '#evidence/proof/taa-pools.js';
import type { Reason } from '#evidence/reasons/reason.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { isSelfIssued, type ForeignCertificate } from '#evidence/validity/certificate.js';
import type { ValidationData } from '#evidence/validity/validation-data.js';
import type { CheckedDocument, CheckOptions } from '../documents/check.js';
import type { TaaEvidence } from '../documents/combine-taas.js';
import { findStampsInFolder } from '../documents/folder-stamps.js';
import { openFolder, type Folder } from '../documents/folder.js';
import { isStamp, type FoundStamp } from '../documents/stamp.js';
import { isGenesisName, systemFolderAround } from '../documents/names.js';
import { trustedTaa, type CheckRecord, type Circumstances } from '../documents/record.js';
import type { DocumentResult } from '../documents/rows.js';
import type { IsUnfetched } from '../documents/unfetched.js';
import type { RecordWithReasons } from '../examination/advice.js';
import { examineDocuments, recordExamination } from '../examination/documents.js';
import { FileEvidence, type ListFinder } from '../examination/file-evidence.js';
import { readValidationFiles } from '../examination/validation-files.js';
import type { PageFile } from './given-files.js';
import { genesesIn, type BuiltIn } from './outcome.js';
import { foreignGeneses, type TrustedGenesis } from './trust.js';
import { findUncountedCrls, type UncountedCrl } from './uncounted-crls.js';
import type { CertificateOptions } from '../documents/validity/certificate-gatherer.js';

export interface OpenedPage {
  readonly trusted: readonly VerifiedGenesis[];
  readonly evidence: EvidenceSummary | null;
  /** With the evidence of the page. Null without a genesis in the page. */
  readonly pools: TaaPools | null;
}

/** Verifies what is built into the page. Do so for each check, because evidence grows old while the page stays open. Null if it is damaged. */
export function openPage(builtIn: BuiltIn, now: TaiNs, options?: PoolOptions): OpenedPage | null {
  try {
    const trusted = distinctGeneses(genesesIn(builtIn).map((file) => verifyGenesis(file, nodeVerifier)));
    const pools = trusted.length === 0 ? null : new TaaPools(trusted, nodeVerifier, now, options);
    if (builtIn.evidence === undefined) return { trusted, evidence: null, pools };
    const added = pools?.add(builtIn.evidence).taken[0]?.added;
    return added?.kind === 'evidence' ? { trusted, evidence: added, pools } : null;
  } catch (error) {
    if (error instanceof GenesisError) return null;
    throw error;
  }
}

export interface PageCheck
  extends
    Pick<Circumstances, 'checkedAt' | 'from' | 'until'>,
    PoolOptions,
    CertificateOptions,
    Pick<CheckOptions, 'confirmed' | 'onProgress'>,
    Pick<OpenedPage, 'pools'> {
  readonly files: readonly PageFile[];
  readonly trusted: readonly TrustedGenesis[];
  /** Is awaited before each verdict. It may end the check by throwing. */
  readonly beforeVerdict?: () => Promise<void>;
  readonly findList?: ListFinder | undefined;
  readonly isUnfetched?: IsUnfetched | undefined;
  /** The evidence files that the page has fetched. */
  readonly fetched?: readonly Uint8Array[] | undefined;
}

export interface PageRecord extends RecordWithReasons {
  /** The files with a root certificate that lie among the documents, where it is not trusted. */
  readonly looseRoots?: readonly string[];
  readonly uncountedCrls?: readonly UncountedCrl[];
}

export interface CheckedOnPage {
  readonly record: PageRecord;
  /** What the evidence files among the files cover. */
  readonly further: readonly EvidenceSummary[];
  /** The hourly lists that could change an answer, and that `findList` does not have. */
  readonly unfoundLists: readonly string[];
  /** The tokens that were judged. Empty without `fetched`, since only a page that fetches needs them. */
  readonly tokens: readonly TimeStampToken[];
}

/** @throws only what `onProgress`, `beforeVerdict` or `findList` throws */
export async function checkOnPage({
  files: chosen,
  trusted,
  pools: ofPage,
  findList,
  isUnfetched,
  beforeVerdict,
  fetched,
  outsideDateRoots,
  ...options
}: PageCheck): Promise<CheckedOnPage> {
  const files = chosen.filter(({ name }) => systemFolderAround(name) === null);
  const skippedFolders = new Set(
    chosen.map(({ name }) => systemFolderAround(name)).filter((name) => name !== null),
  );
  // As with `taactl check --genesis`, the file that names a TAA needs no stamp.
  const foreign = new Set(trusted.length === 0 ? [] : foreignGeneses(files, trusted));
  const namesTaa = (file: PageFile): boolean =>
    file.kind === 'genesis' && isGenesisName(file.name) && !foreign.has(file);
  const folder = await openFolder(
    files.map((file) => (namesTaa(file) ? { ...file, isNeighbour: true } : file)),
  );
  const { checkedAt: now } = options;
  const pools =
    (trusted.length > 0 ? ofPage : null) ?? new TaaPools(trusted, nodeVerifier, now, { outsideDateRoots });
  const evidence = new FileEvidence(pools, findList);
  for (const file of trusted.length > 0 ? (fetched ?? []) : []) pools.add(file);
  const tokens = new Set<TimeStampToken>();
  const withLog = (_taa: unknown, ofFiles: TaaEvidence): TaaEvidence => ({
    ...ofFiles,
    gather: async (token, bytes) => {
      await beforeVerdict?.();
      if (fetched !== undefined) tokens.add(token);
      return ofFiles.gather(token, bytes);
    },
  });
  const examination = await examineDocuments({
    ...options,
    folder,
    evidence,
    now,
    withHashes: true,
    withLog,
    isUnfetched,
    findTokens: (sorted) => tokensByExamining(sorted, options.onProgress),
  });
  const stamps: FoundStamp[] = [];
  const reasons = new Map<DocumentResult, readonly Reason[]>();
  async function* documents(): AsyncGenerator<CheckedDocument, void> {
    for await (const document of examination.documents) {
      stamps.push(...document.stamps);
      if (document.result !== null) reasons.set(document.result, document.reasons ?? []);
      yield document;
    }
  }
  const circumstances = {
    ...options,
    geneses: trusted.map((one) => trustedTaa(one, true)),
    skippedFolders: [...skippedFolders],
    demandsOutsideDate: outsideDateRoots !== undefined,
    demandsConfirmed: options.confirmed === true,
  };
  const record = await recordExamination(examination, circumstances, documents());
  const caFiles = await readCaFiles(record, examination.folder);
  const seconds = Number(posixNsFromTai(now, builtinLeapTable) / NS_PER_S);
  return {
    record: {
      ...record,
      reasons,
      looseRoots: findLooseRoots(caFiles, options.roots ?? []),
      uncountedCrls: findUncountedCrls(caFiles, options.roots ?? [], stamps, seconds),
    },
    further: examination.summaries,
    unfoundLists: [...evidence.unfoundLists].sort(),
    tokens: [...tokens],
  };
}

/** The certificates and revocation data that lie among the documents, by the names of their files. */
async function readCaFiles(
  record: CheckRecord,
  folder: Folder,
): Promise<ReadonlyMap<string, ValidationData>> {
  const names = new Set(record.renamedEvidence);
  const files = folder.files.filter(({ name }) => names.has(name));
  const { found } = await readValidationFiles(files, folder.containers);
  return new Map([...found].map(([{ name }, data]) => [name, data]));
}

function findLooseRoots(
  caFiles: ReadonlyMap<string, ValidationData>,
  roots: readonly ForeignCertificate[],
): readonly string[] {
  const trusted = new Set(roots.map(({ id }) => id));
  const isLooseRoot = (one: ForeignCertificate): boolean => isSelfIssued(one) && !trusted.has(one.id);
  return [...caFiles].filter(([, { certificates }]) => certificates.some(isLooseRoot)).map(([name]) => name);
}

/** The page's files remember what is found in them, so the documents that are examined ahead here are not examined again. */
async function* tokensByExamining(
  folder: Folder,
  onProgress: CheckOptions['onProgress'],
): AsyncGenerator<TimeStampToken, void> {
  for await (const { findings } of findStampsInFolder(folder, {
    withHashes: true,
    ...(onProgress && { onProgress }),
  }))
    for (const { token } of findings.filter(isStamp)) yield token;
}
