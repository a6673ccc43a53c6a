/** Checks the documents that a visitor gave to the page, with the evidence among them and in the page. */

import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import type { TaiNs } from '#base/time/types.js';
import type { EvidenceSummary } from '#evidence/coverage/judge.js';
import { checkFolder, type CheckedDocument, type CheckOptions } from '../documents/check.js';
import { combineTaas } from '../documents/combine-judges.js';
import { FileEvidence, type ListFinder } from '../documents/evidence.js';
import { openFolder } from '../documents/folder.js';
import { isEvidenceName, systemFolderAround } from '../documents/names.js';
import { recordCheck, trustedTaa, type CheckRecord, type Circumstances } from '../documents/record.js';
import { GenesisError, verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import type { PoolOptions } from '#evidence/proof/pool.js';
import { distinctGeneses, TaaPools } from '#evidence/proof/taa-pools.js';
import { tokenHash } from '#evidence/time-stamp-token.js';
import { genesesIn, type BuiltIn } from './examination.js';
import type { PageFile } from './given-files.js';
import type { TrustedGenesis } from './trust.js';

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
    Pick<CheckOptions, 'confirmed' | 'onProgress'>,
    Pick<OpenedPage, 'pools'> {
  readonly files: readonly PageFile[];
  readonly trusted: readonly TrustedGenesis[];
  readonly findList?: ListFinder;
}

export interface CheckedOnPage {
  readonly record: CheckRecord;
  /** What the evidence files among the files cover. */
  readonly further: readonly EvidenceSummary[];
  /** There is evidence among the files, but no TAA is trusted, so only changes were sought. */
  readonly isEvidenceUnread: boolean;
  /** The names of the proof files that are for none of the stamps. Their documents were not checked. */
  readonly strayProofs: readonly string[];
}

/** @throws only what `onProgress` throws */
export async function checkOnPage({
  files: chosen,
  trusted,
  pools: ofPage,
  findList,
  outsideDateRoots,
  ...options
}: PageCheck): Promise<CheckedOnPage> {
  const files = chosen.filter(({ name }) => systemFolderAround(name) === null);
  const skippedFolders = new Set(
    chosen.map(({ name }) => systemFolderAround(name)).filter((name) => name !== null),
  );
  const isRenamed = ({ kind, name }: PageFile): boolean =>
    ['proof', 'evidence', 'lists', 'doubts'].includes(kind) && !isEvidenceName(name);
  const folder = await openFolder(files.filter((file) => file.kind !== 'genesis' && !isRenamed(file)));
  const given = [...folder.evidence, ...files.filter(isRenamed)];
  const isTrusted = trusted.length > 0;
  const pools =
    (isTrusted ? ofPage : null) ??
    new TaaPools(trusted, nodeVerifier, options.checkedAt, { outsideDateRoots });
  const evidence = new FileEvidence(pools, findList);
  const further: EvidenceSummary[] = [];
  for (const file of isTrusted ? given : []) {
    const added = await evidence.add(file);
    if (added?.kind === 'evidence') further.push(added);
  }
  const { judge } = combineTaas(pools.all.map((pool) => evidence.of(pool)));
  const checked = checkFolder(folder, judge, {
    ...options,
    now: options.checkedAt,
    withHashes: true,
  });
  const geneses = trusted.map((one) => trustedTaa(one, true));
  const circumstances = {
    ...options,
    geneses,
    refusedEvidence: evidence.refused,
    skippedFolders: [...skippedFolders],
    demandsOutsideDate: outsideDateRoots !== undefined,
    demandsConfirmed: options.confirmed === true,
  };
  const tokens = new Set<string>();
  const record = await recordCheck(folder, notingTokens(checked, tokens), circumstances);
  const isEvidenceUnread = !isTrusted && given.length > 0;
  return { record, further, isEvidenceUnread, strayProofs: evidence.proofsForNoneOf(tokens) };
}

/** @param tokens receives the hexadecimal hash of each token, also of one that lies outside the period */
async function* notingTokens(
  checked: AsyncIterable<CheckedDocument>,
  tokens: Set<string>,
): AsyncGenerator<CheckedDocument, void> {
  for await (const document of checked) {
    for (const { token } of document.stamps) tokens.add(hexOf(tokenHash(token)));
    yield document;
  }
}
