/**
 * Examines documents, for `taactl check`, the verification page and `Verifier`. These callers supply the files and the trusted TAAs, and
 * show what this returns: a result for each document, and a role, such as evidence, for each other file.
 */

import { hexOf } from '#base/bytes.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import type { AskTaas, GatherHints } from '#evidence/answer/token-verdict.js';
import type { EvidenceSummary } from '#evidence/coverage/judge.js';
import type { TaaPool } from '#evidence/proof/taa-pools.js';
import { tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { checkFolder, resultOfFile, type CheckedDocument, type CheckOptions } from '../documents/check.js';
import { combineTaas, type TaaEvidence, type TokenEvidence } from '../documents/combine-taas.js';
import { isAsked, type Folder } from '../documents/folder.js';
import {
  recordCheck,
  type CheckRecord,
  type Circumstances,
  type EvidenceRoles,
} from '../documents/record.js';
import type { DocumentFile } from '../documents/source.js';
import { tokensIn } from '../documents/tokens.js';
import type { IsUnfetched } from '../documents/unfetched.js';
import type { FileEvidence, FilesOfTaa } from './file-evidence.js';
import { sortFiles, type SortOptions } from './roles.js';
import { CertificateGatherer, type CertificateOptions } from '../documents/validity/certificate-gatherer.js';

export interface DocumentsRequest
  extends Omit<CheckOptions, 'certificates'>, SortOptions, CertificateOptions {
  readonly folder: Folder;
  /** The pools of the trusted TAAs, with whatever the reader has added to them. */
  readonly evidence: FileEvidence;
  /** The present time of those pools. */
  readonly now: TaiNs;
  /** Joins a TAA's files with its log, for a reader who has a cluster or a copy of the log. */
  readonly withLog?: (taa: TaaPool, files: FilesOfTaa) => TaaEvidence;
  /** For a reader who fetches published files. Its hourly lists are fetched several at once. */
  readonly isUnfetched?: IsUnfetched | undefined;
  /** In place of a search of the files, which would read them once more. */
  readonly findTokens?: (folder: Folder) => AsyncIterable<TimeStampToken>;
}

export interface FileRoles extends EvidenceRoles, Pick<Circumstances, 'refusedEvidence'> {}

export interface DocumentsExamination extends Pick<TokenEvidence, 'partsFor'> {
  /** With the role of each file. */
  readonly folder: Folder;
  /** What the evidence files among the files cover. */
  readonly summaries: readonly EvidenceSummary[];
  /** Judges each document when it is asked for. */
  readonly documents: AsyncIterable<CheckedDocument>;
  /** Complete once all documents have been judged. */
  readonly roles: () => FileRoles;
}

/** @throws only what `onProgress` throws */
export async function examineDocuments(request: DocumentsRequest): Promise<DocumentsExamination> {
  const { evidence, withLog = (_taa: TaaPool, files: FilesOfTaa): TaaEvidence => files } = request;
  const { folder, renamed, unread, summaries, loose } = await sortFiles(request.folder, evidence, request);
  evidence.expect(() => (request.findTokens ?? tokensIn)(folder));
  const taas = evidence.pools.all.map((taa) => withLog(taa, evidence.of(taa)));
  const ofTaas = combineTaas(taas);
  const certificates = new CertificateGatherer({
    roots: request.roots,
    revocationSource: request.revocationSource,
    validationData: request.validationData,
    loose,
    now: Number(posixNsFromTai(request.now, builtinLeapTable) / NS_PER_S),
    taas,
    isUnheard: (token) => request.isUnfetched?.([token], [], [token]) === true,
  });
  const options = {
    ...request,
    certificates,
    acceptsUnaudited: request.acceptsUnaudited ?? taas.length === 0,
  };
  const askTaas =
    request.isUnfetched === undefined ? ofTaas.askTaas : withFetchingHints(ofTaas.askTaas, evidence);
  /** The hexadecimal hash of each token, also of one that lies outside the period. */
  const tokens = new Set<string>();
  async function* documents(): AsyncGenerator<CheckedDocument, void> {
    for await (const document of checkFolder(folder, askTaas, options, request.isUnfetched)) {
      for (const { token } of document.stamps) tokens.add(hexOf(tokenHash(token)));
      yield document;
    }
    for (const [file, outcome] of loose.unreadable)
      yield { file, stamps: [], stampsOfZip: [], result: resultOfFile(file.name, outcome) };
  }
  const roles = (): FileRoles => {
    const refusedEvidence = new Map([...evidence.replaced, ...evidence.refused]);
    const stray = new Set(evidence.proofsForNoneOf(tokens));
    const used = new Set([...evidence.added, ...namesOf(renamed)]);
    return {
      refusedEvidence,
      usedEvidence: [...used].filter((name) => !stray.has(name) && !refusedEvidence.has(name)),
      renamedEvidence: namesOf(renamed).filter((name) => !stray.has(name) && !refusedEvidence.has(name)),
      // The proofs beside a named document were read only in search of its own.
      strayProofs: namesOf(folder.evidence.filter(isAsked)).filter((name) => stray.has(name)),
      unreadEvidence: namesOf(unread),
      ...(request.roots && { roots: request.roots.map(({ subjectName }) => subjectName.label) }),
    };
  };
  return { folder, summaries, partsFor: ofTaas.partsFor, documents: documents(), roles };
}

/** Lets the evidence fetch the lists of the next tokens together, and spares the server the hours of documents outside the period. */
function withFetchingHints(askTaas: AskTaas, evidence: FileEvidence): AskTaas {
  const hints: GatherHints = {
    expect: (tokens) => {
      evidence.expectNext(tokens);
      askTaas.expect?.(tokens);
    },
    knowsSigner: async (token) =>
      (await evidence.knowsSigner(token)) || (await askTaas.knowsSigner?.(token)) === true,
  };
  return Object.assign((token: TimeStampToken, bytes: Uint8Array) => askTaas(token, bytes), hints);
}

const namesOf = (files: readonly DocumentFile[]): readonly string[] => files.map(({ name }) => name);

/** Judges all documents. @param documents those of the examination, if the caller passes them through steps of its own */
export async function recordExamination(
  examination: DocumentsExamination,
  circumstances: Omit<Circumstances, 'refusedEvidence'>,
  documents = examination.documents,
): Promise<CheckRecord> {
  const record = await recordCheck(examination.folder, documents, {
    ...circumstances,
    refusedEvidence: new Map(),
  });
  return { ...record, ...examination.roles() };
}
