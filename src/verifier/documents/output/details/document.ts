/** Gathers the details of each stamp of a document, for the terminal and for the report. Gathering details never changes an answer. */

import type { TaaName } from '#evidence/answer/token-verdict.js';
import type { Bilingual, Line } from '#evidence/messages/text.js';
import type { TaaPools } from '#evidence/proof/taa-pools.js';
import type { CheckedDocument } from '../../check.js';
import type { TokenEvidence } from '../../combine-taas.js';
import { proofPathOf, type Folder } from '../../folder.js';
import { isMatching } from '../../rows.js';
import type { Demands } from './differences.js';
import {
  linesOfDetails,
  linesOfFailure,
  linesOfForeignStamp,
  linesWithoutEvidence,
  linesWithoutGenesis,
} from './messages.js';
import { detailsOfStamp, isForDocument, judgedStamps, type JudgedStamp } from './stamps.js';

/** The lines about one stamp that stand together: those of one TAA, or those that say why there are none. */
export interface DetailsBlock {
  readonly taa: TaaName | null;
  readonly lines: readonly Line[];
}

/** Only words are kept, because the evidence of a stamp takes tens of kilobytes. */
export interface StampDetails extends Pick<JudgedStamp, 'row'> {
  readonly blocks: readonly DetailsBlock[];
}

export interface DetailsSource {
  readonly folder: Folder;
  readonly hasGenesis: boolean;
  readonly demands: Demands;
  /** Null if the check has no evidence. */
  readonly evidence: {
    readonly partsFor: TokenEvidence['partsFor'];
    /** Empty pools that demand no outside date. */
    readonly newPlainPools: () => TaaPools;
  } | null;
  /** Words an error of `partsFor` as a clause. Null if the error is none of a log. */
  readonly explainFailure?: (error: unknown) => Bilingual | null;
}

/**
 * The evidence says Yes about the token of an altered document too, and details would seem to vouch for that document.
 * @returns the earliest stamp first. Null unless the document matches its stamp
 */
export async function gatherDetails(
  document: CheckedDocument,
  source: DetailsSource,
): Promise<readonly StampDetails[] | null> {
  if (document.result === null || !isMatching(document.result.integrity)) return null;
  const proofFile = proofPathOf(document.file, source.folder);
  const details: StampDetails[] = [];
  for (const judged of judgedStamps(document))
    details.push({ row: judged.row, blocks: await gatherBlocks(judged, proofFile, source) });
  return details;
}

const withoutTaa = (lines: readonly Line[]): readonly DetailsBlock[] => [{ taa: null, lines }];

async function gatherBlocks(
  judged: JudgedStamp,
  proofFile: string,
  { hasGenesis, demands, evidence, explainFailure }: DetailsSource,
): Promise<readonly DetailsBlock[]> {
  const { row, stamp } = judged;
  if (!isForDocument(row)) return withoutTaa(linesOfForeignStamp(row));
  if (!hasGenesis) return withoutTaa(linesWithoutGenesis(row, proofFile));
  if (evidence === null) return withoutTaa(linesWithoutEvidence(judged, proofFile));
  let parts: readonly Uint8Array[];
  try {
    parts = await evidence.partsFor(stamp.token, stamp.bytes);
  } catch (error) {
    // The check may have its answer from a coverage statement, and so may never have met this failure.
    const failure = explainFailure?.(error) ?? null;
    if (failure === null) throw error;
    return withoutTaa(linesOfFailure(failure));
  }
  const ofTaas = detailsOfStamp(judged, parts, evidence.newPlainPools(), demands);
  if (ofTaas.length === 0) return withoutTaa(linesWithoutEvidence(judged, proofFile));
  return ofTaas.map((one) => ({ taa: one.taa, lines: linesOfDetails(judged, one, proofFile) }));
}
