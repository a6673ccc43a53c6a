/** Collects from a log the parts of a token's proof file. Only here are anchors looked up, since a check that saves no proof needs none. */

import {
  decodeTokenListsFile,
  encodeTokenListsFile,
  type TokenListsFile,
} from '#evidence/moment/list-file.js';
import type { MomentEvidence } from './source.js';

export type FoundLists = Pick<MomentEvidence, 'source' | 'tokens'>;

export const withPartners = (evidence: MomentEvidence): readonly FoundLists[] => [
  evidence,
  ...evidence.others,
];

/** @throws RpcError */
export async function anchoredLists(found: readonly FoundLists[]): Promise<readonly TokenListsFile[]> {
  const files: TokenListsFile[] = [];
  for (const { source, tokens } of found)
    if (tokens !== null)
      files.push(...(await source.listAnchors.underEachService(decodeTokenListsFile(tokens))));
  return files;
}

/** @throws RpcError */
export const proofPartsOf = async (evidence: MomentEvidence): Promise<readonly Uint8Array[]> => [
  ...evidence.files,
  ...(await anchoredLists(withPartners(evidence))).map(encodeTokenListsFile),
];
