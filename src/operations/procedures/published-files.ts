/** Names and reads the published evidence file and page of one TSA, and words the warnings for a file that a publication leaves unchanged. */

import { join } from 'node:path';
import { CliError, exitCodes } from '../cluster-client/errors.js';
import type { PossiblyOld } from '../cluster-client/possibly-old.js';
import { nodeVerifier } from '#base/crypto.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyEvidenceFile, type VerifiedEvidence } from '#evidence/coverage/file.js';
import type { VerifiedDoubts } from '#evidence/doubts/file.js';
import { divergenceOf, type Divergence } from '#evidence/doubts/replacement.js';
import type { Genesis } from '#evidence/genesis.js';
import { EVIDENCE_ENDING, evidenceFileName } from '#evidence/published/names.js';
import { readFileIfPresent } from '#node/store/backup/files.js';

export const filesOf = (directory: string, name: string): Readonly<Record<'page' | 'evidence', string>> => ({
  page: join(directory, `${name}.html`),
  evidence: join(directory, evidenceFileName(name)),
});

/** The names of the TSAs that have an evidence file among these files. */
export const namesOfEvidence = (files: readonly string[]): readonly string[] =>
  files
    .filter((file) => file.endsWith(EVIDENCE_ENDING))
    .map((file) => file.slice(0, -EVIDENCE_ENDING.length));

/** Null if the file is missing, or does not verify with this genesis. */
export async function readPublished(path: string, genesis: Genesis): Promise<VerifiedEvidence | null> {
  const file = await readFileIfPresent(path);
  const verified = file && verifyEvidenceFile(file, trustOfGenesis(genesis), nodeVerifier);
  return verified?.ok === true ? verified : null;
}

/** For a survey of the folder, which one unreadable file must not end. A TSA that is published reports its own file. */
export const readPublishedOrNull = (path: string, genesis: Genesis): Promise<VerifiedEvidence | null> =>
  readPublished(path, genesis).catch(() => null);

/** A file was left as it is, because publishing could have taken a doubt or an answer away. */
export class EvidenceKept extends CliError {
  constructor(message: string) {
    super(exitCodes.notFullyChecked, 'EVIDENCE_KEPT', message);
  }
}

export interface NotUpdated {
  /** Of a TSA, or of a file of the whole folder. */
  readonly name: string;
  readonly error: Error;
}

/** Whatever goes wrong with one TSA or one file, the others must still be published, because their files may carry a new doubt. */
export async function attempt(name: string, work: () => Promise<void>): Promise<readonly NotUpdated[]> {
  try {
    await work();
    return [];
  } catch (error) {
    return [{ name, error: error as Error }];
  }
}

const explanations: Readonly<Record<Divergence, string>> = {
  repeatedRecovery:
    'it shows a recovery that was later repeated from an older copy, so it may hold doubts that the cluster has lost. ' +
    'To publish again, copy the file into a new folder DIR, and run taactl recovery reenter --receipts DIR. Once those orders are in force, delete the published file and repeat this command',
  missedRecovery:
    'it shows a recovery that these nodes do not know. Check that the endpoints name the members since the last recovery, and no node that was given up',
  rollback:
    'the log lacks records that the file proves. If that lasts while taactl status shows a quorum, keep a copy of the file, and follow "The log was rolled back" in docs/guides/recovery.md',
};

/** @param held the doubts in the file @param next those that the node has given */
export const notContinued = (
  file: string,
  held: readonly VerifiedDoubts[],
  next: readonly VerifiedDoubts[],
  old: PossiblyOld | null,
): EvidenceKept =>
  new EvidenceKept(
    old === null
      ? `${file} is kept, because ${explanations[divergenceOf(held, next)]}`
      : `${file} is kept, because it holds records that ${old.node} lacks`,
  );
