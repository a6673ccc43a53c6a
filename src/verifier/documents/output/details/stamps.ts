/**
 * Finds what `taactl check --details` shows about a stamp: the audits, the permission, the signer and the doubts in the evidence that a proof
 * file would hold for that stamp. The details only explain. The answer is always that of the stamp's row, which may rest on more than this
 * evidence, so ./differences.ts explains any difference between the row and the details.
 */

import type { TaaName } from '#evidence/answer/token-verdict.js';
import type { Bilingual } from '#evidence/messages/text.js';
import type { JudgedMoment } from '#evidence/moment/index.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import type { TaaPools } from '#evidence/proof/taa-pools.js';
import type { Reason } from '#evidence/reasons/reason.js';
import type { CheckedDocument } from '../../check.js';
import { isMatching, type CheckRow } from '../../rows.js';
import type { FoundStamp } from '../../stamp.js';
import { explainDifference, type Demands } from './differences.js';

export interface JudgedStamp {
  readonly stamp: FoundStamp;
  readonly row: Required<CheckRow>;
  /** The stamp is on the ZIP file in which the document lies. */
  readonly isOfZip: boolean;
}

/** What the evidence of one TAA shows about a stamp. */
export interface TaaDetails {
  readonly taa: TaaName;
  /** Why this evidence alone gives another answer than the check; null if the answers are the same. */
  readonly difference: Bilingual | null;
  /** Why this evidence alone gives its answer. */
  readonly reasons: readonly Reason[];
  /** The single audits with all that they show, or why there are none. */
  readonly moment: JudgedMoment | 'coverageStatement' | 'unverified';
}

/** Whether the stamp is shown to be for the document, or for its version before a visible signature that a later stamp covers. */
export const isForDocument = ({ integrity }: Required<CheckRow>): boolean =>
  isMatching(integrity) || integrity === 'visibleSignature';

/** The stamps that count for a document, each with its row, the earliest first. */
export function judgedStamps({ stamps, stampsOfZip, result }: CheckedDocument): readonly JudgedStamp[] {
  const rows = (result?.rows ?? []).filter(({ kind }) => kind !== null);
  const all = [...stamps, ...stampsOfZip];
  return rows
    .map((row, i) => ({ row, stamp: all[i] as FoundStamp, isOfZip: i >= stamps.length }))
    .sort((a, b) => Number(a.stamp.time - b.stamp.time));
}

/**
 * Reads the parts of a stamp's proof as somebody who has nothing else.
 * @param pools empty, and without a demand for an outside date, under which a pool describes no moment
 * @returns the details of each TAA whose parts say something about the token, first those of the TAA that decided
 */
export function detailsOfStamp(
  { stamp: { token }, row }: JudgedStamp,
  parts: readonly Uint8Array[],
  pools: TaaPools,
  demands: Demands,
): readonly TaaDetails[] {
  if (parts.length === 0) return [];
  pools.add(encodeProofFile([{ token, files: parts }]));
  const details: TaaDetails[] = [];
  for (const { taa, pool } of pools.all) {
    const { verdict, byAudits, isByAudits } = pool.answerToken(token, []);
    const judged = isByAudits ? byAudits : null;
    if (verdict === null) continue;
    const withoutAudits = judged === null ? 'coverageStatement' : 'unverified';
    details.push({
      taa,
      difference: explainDifference(row, { ...verdict, taa }, demands),
      reasons: verdict.reasons,
      moment: judged?.ok === true ? judged : withoutAudits,
    });
  }
  const hasDecided = ({ taa }: TaaDetails): number => Number(taa.hash === row.taa?.hash);
  return details.sort((a, b) => hasDecided(b) - hasDecided(a));
}
