/**
 * Decides which files in a folder the publication of evidence may replace or remove, and which belong to somebody else. The folder may belong
 * to a company's web site, whose own `news.html` must survive a TSA that is named "news". The folder may also hold the files of a TSA's former
 * TAA, and those could never be written again.
 *
 * A damaged file of our own must be replaced. So a file counts as another TAA's only if it is intact.
 */

import { equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { genesisDocument, GenesisError, verifyGenesis, type Genesis } from '#evidence/genesis.js';
import { checkpointsIn, isSignedCheckpoint } from '#evidence/proof/checkpoints.js';
import { readFileIfPresent } from '#node/store/backup/files.js';
import { builtInGeneses, hasBuiltInEvidence, isCutOff, isFolderPage } from '#verifier/pages/built-in.js';
import { isPublicPage } from '#verifier/pages/pages.js';
import { EvidenceKept } from './published-files.js';

export async function isForeignFile(path: string, isOurs: (text: string) => boolean): Promise<boolean> {
  const file = await readFileIfPresent(path);
  return file !== null && file.length > 0 && !isOurs(new TextDecoder().decode(file));
}

/** Nearly every other file of a web site is text, and none of our binary files is, however it was damaged. */
export const isForeignText = (path: string): Promise<boolean> =>
  isForeignFile(path, (text) => /[\ufffd\0]/.test(text));

/** An evidence file has a checkpoint of its own and one in each doubts file, so a damaged signature leaves another that is ours. */
export async function isEvidenceOfAnotherTaa(path: string, genesis: Genesis): Promise<boolean> {
  const file = await readFileIfPresent(path);
  const checkpoints = (file && checkpointsIn(file)) ?? [];
  const signers = { ...trustOfGenesis(genesis), verifier: nodeVerifier };
  return checkpoints.length > 0 && !checkpoints.some((one) => isSignedCheckpoint(one, signers));
}

export function isGenesisOfAnotherTaa(file: Uint8Array, own: Genesis): boolean {
  try {
    return !equalBytes(genesisDocument(verifyGenesis(file, nodeVerifier).genesis), genesisDocument(own));
  } catch (error) {
    if (error instanceof GenesisError) return false;
    throw error;
  }
}

/** @param kind the pages of `taactl service page` have no evidence file, and so are foreign to a TSA that is named "index" or "verify" */
export const isForeignPage = (path: string, genesis: Genesis, kind: 'ofTsa' | 'ofFolder'): Promise<boolean> =>
  isForeignFile(path, (page) => {
    if (!isPublicPage(page)) return false;
    if (isCutOff(page)) return true;
    const isOfKind = kind === 'ofTsa' ? hasBuiltInEvidence(page) : isFolderPage(page);
    return isOfKind && !builtInGeneses(page).some((file) => isGenesisOfAnotherTaa(file, genesis));
  });

export const foreignFileKept = (path: string): EvidenceKept =>
  new EvidenceKept(
    `${path} is kept, because taactl coverage publish did not write it for this TAA. Move that file away, or publish into another folder`,
  );

export const fileOfAnotherTaaKept = (path: string): EvidenceKept =>
  new EvidenceKept(
    `${path} is kept, because it is of another TAA, which may not be able to write it again. Give each TAA a folder of its own`,
  );
