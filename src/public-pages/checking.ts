/** Checks the documents that a visitor gave to the page, with the evidence among them and in the page. */

import { nodeVerifier } from '../base/crypto.js';
import type { TaiNs } from '../time/types.js';
import { trustOfGenesis } from '../verify/certificate/bundle.js';
import type { EvidenceSummary } from '../verify/coverage/judge.js';
import { checkFolder, type CheckOptions } from '../documents/check.js';
import { FileEvidence, type ListFinder } from '../documents/evidence.js';
import { openFolder } from '../documents/folder.js';
import { isEvidenceName } from '../documents/names.js';
import { recordCheck, trustedTaa, type CheckRecord, type Circumstances } from '../documents/record.js';
import { GenesisError, verifyGenesis, type VerifiedGenesis } from '../verify/genesis.js';
import { EvidencePool } from '../verify/proof/pool.js';
import type { BuiltIn, TrustedGenesis } from './examination.js';
import type { PageFile } from './given-files.js';

export interface OpenedPage {
  readonly trusted: VerifiedGenesis | null;
  readonly evidence: EvidenceSummary | null;
  /** With the evidence of the page. Null without a genesis in the page. */
  readonly pool: EvidencePool | null;
}

const poolUnder = ({ genesis }: VerifiedGenesis, now: TaiNs): EvidencePool =>
  new EvidencePool(trustOfGenesis(genesis), nodeVerifier, now);

/** Verifies what is built into the page. Do so for each check, because evidence grows old while the page stays open. Null if it is damaged. */
export function openPage({ genesis, evidence }: BuiltIn, now: TaiNs): OpenedPage | null {
  if (genesis === undefined)
    return evidence === undefined ? { trusted: null, evidence: null, pool: null } : null;
  try {
    const trusted = verifyGenesis(genesis, nodeVerifier);
    const pool = poolUnder(trusted, now);
    if (evidence === undefined) return { trusted, evidence: null, pool };
    const added = pool.add(evidence);
    return added.ok && added.kind === 'evidence' ? { trusted, evidence: added, pool } : null;
  } catch (error) {
    if (error instanceof GenesisError) return null;
    throw error;
  }
}

export interface PageCheck
  extends
    Pick<Circumstances, 'checkedAt' | 'from' | 'until'>,
    Pick<CheckOptions, 'onProgress'>,
    Pick<OpenedPage, 'pool'> {
  readonly files: readonly PageFile[];
  readonly trusted: TrustedGenesis | null;
  readonly findList?: ListFinder;
}

export interface CheckedOnPage {
  readonly record: CheckRecord;
  /** What the evidence files among the files cover. */
  readonly further: readonly EvidenceSummary[];
}

/** @returns null if there is evidence among the files, but no genesis to verify it @throws only what `onProgress` throws */
export async function checkOnPage({
  files,
  trusted,
  pool,
  findList,
  ...options
}: PageCheck): Promise<CheckedOnPage | null> {
  const isRenamed = ({ kind, name }: PageFile): boolean =>
    ['proof', 'evidence', 'lists', 'doubts'].includes(kind) && !isEvidenceName(name);
  const folder = await openFolder(files.filter((file) => file.kind !== 'genesis' && !isRenamed(file)));
  const given = [...folder.evidence, ...files.filter(isRenamed)];
  if (trusted === null && given.length > 0) return null;
  const evidence = trusted && new FileEvidence(pool ?? poolUnder(trusted, options.checkedAt), findList);
  const further: EvidenceSummary[] = [];
  for (const file of given) {
    const added = await evidence?.add(file);
    if (added?.kind === 'evidence') further.push(added);
  }
  const checked = checkFolder(folder, evidence?.judge ?? (() => null), { ...options, withHashes: true });
  const genesis = trusted && trustedTaa(trusted, trusted.pinnedBy !== null);
  const refusedEvidence = evidence?.refused ?? new Map<string, string>();
  return { record: await recordCheck(folder, checked, { ...options, genesis, refusedEvidence }), further };
}
