/**
 * Decides what the files that a visitor gave to the page ask, and answers for certificates and moments with the same calls as
 * `taactl cert verify`. No flags say which file is which, so each is recognised by its contents.
 */

import { pemContents, withoutArmour } from '#base/pem.js';
import { textOf } from '#base/unicode.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { nodeVerifier } from '#base/crypto.js';
import type { CheckOptions } from '../documents/check.js';
import { demandConfirmed } from '../documents/confirmed.js';
import type { PrintedEvidence, PrintedFault } from '../documents/printed-certificate.js';
import type { Envelope } from '../documents/printed-messages.js';
import { readInstant } from '#platform/files/written-instant.js';
import { WrittenValueError } from '#platform/files/written-value.js';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import {
  trustOfGenesis,
  verifyCertificateBundle,
  type VerifiedBundle,
} from '#evidence/certificate/bundle.js';
import { answerOfRefusal } from '#evidence/answer/answer.js';
import { judgeCertificate, type JudgedCertificate } from '#evidence/answer/certificate.js';
import { parseTypedMoment } from '#evidence/answer/leap-seconds.js';
import type { Refusal } from '#evidence/answer/messages/refusal.js';
import {
  isBracket,
  isSignedData,
  isSupplement,
  kindOfEvidence,
  looksLikeToken,
} from '#evidence/file-kinds.js';
import { parseFingerprints } from '#evidence/fingerprint.js';
import { decodeSignedGenesis, GenesisError } from '#evidence/genesis.js';
import {
  isDoubtsFile,
  judgeMoment,
  readMomentQuery,
  type Asked,
  type JudgedMoment,
} from '#evidence/moment/index.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import type { OutsideEvidence } from '#evidence/answer/messages/anchor.js';
import { readAnchorsFile } from '#evidence/moment/anchors.js';
import { verdictOfMoment, type TokenVerdict } from '#evidence/answer/token-verdict.js';
import { carriedDoubts } from '#evidence/proof/carried-doubts.js';
import type { PoolOptions } from '#evidence/proof/pool.js';
import { TaaPools } from '#evidence/proof/taa-pools.js';
import { readToken, readUnitCertificate } from '#evidence/time-stamp-token.js';
import { isStatusFile, verifyStatus, type VerifiedStatus } from './status.js';
import { trustBuiltIn, trustTyped, type TrustedGeneses, type TrustedGenesis } from './trust.js';

export type FileKind =
  | 'genesis'
  | 'receipt'
  | 'bracket'
  | 'supplement'
  | 'doubts'
  | 'proof'
  | 'evidence'
  | 'lists'
  | 'document'
  | 'anchors'
  | 'roots'
  | 'certificate'
  | 'token'
  | 'status'
  | 'unknown'
  | 'tooLarge'
  | 'unreadable';

export interface GivenFile {
  /** Absent for a file that is built in or attached. */
  readonly name?: string;
  readonly kind: FileKind;
  readonly bytes: Uint8Array;
}

/** What the maker of the page put into it. */
export interface BuiltIn {
  /** One or several. If there is any, the page trusts no other. */
  readonly genesis?: Uint8Array | readonly Uint8Array[] | undefined;
  /** The evidence file of one TSA. */
  readonly evidence?: Uint8Array | undefined;
}

export const genesesIn = (builtIn: BuiltIn | undefined): readonly Uint8Array[] =>
  [builtIn?.genesis ?? []].flat();

export interface VerifyRequest extends PoolOptions, Pick<CheckOptions, 'confirmed'> {
  readonly builtIn?: BuiltIn;
  readonly files: readonly GivenFile[];
  /** What `findPrintedCertificate` has found among the files. */
  readonly printed?: PrintedEvidence | PrintedFault | null;
  /** A moment as it was typed; empty for none. */
  readonly at: string;
  /** The fingerprints that the TAAs published, as they were typed; empty for none. */
  readonly published: string;
}

/** What the visitor must add, remove or correct. It is no verdict on the evidence. */
export type InputProblem =
  | 'knownFiles'
  | 'evidence'
  | 'genesis'
  | 'readableGenesis'
  | 'ownGenesis'
  | 'ownProof'
  | 'fingerprint'
  | 'fingerprints'
  | 'fingerprintForPrinted'
  | 'moment'
  | 'document'
  | 'oneKind'
  | 'printedAlone'
  | 'oneQuestion'
  | 'oneOfEach'
  | 'readableMoment'
  | 'readableHash'
  | 'readableRoots'
  | 'proofForOutsideDate'
  | 'tokenForConfirmed';

/** `files` are the names of the visitor's files that are the cause, where that is known. */
export type NoAnswer = { readonly files?: readonly string[] } & (
  | { readonly is: 'lacking'; readonly lack: InputProblem }
  /** `attachedTo`: the evidence is that of a printed certificate. */
  | ({ readonly is: 'refused'; readonly attachedTo?: Envelope } & Refusal)
);

export type VerifyOutcome =
  | NoAnswer
  | { readonly is: 'unopened'; readonly fault: PrintedFault }
  | {
      readonly is: 'attachedCertificate';
      readonly trusted: TrustedGenesis;
      readonly judged: JudgedCertificate;
      readonly attachedTo: Envelope;
    }
  /** The caller checks the documents, which takes asynchronous reads. If no TAA is trusted, it finds only changes, and `distrust` says why. */
  | { readonly is: 'documents'; readonly trusted: readonly TrustedGenesis[]; readonly distrust?: NoAnswer }
  /** A token that coverage statements or several TAAs decide, or that lacks a demanded confirmation, so that there are no audits to show. */
  | {
      readonly is: 'token';
      readonly trusted: TrustedGenesis;
      readonly genTime: TaiNs;
      readonly verdict: TokenVerdict | null;
    }
  | { readonly is: 'status'; readonly trusted: TrustedGenesis; readonly status: VerifiedStatus }
  | { readonly is: 'certificate'; readonly trusted: TrustedGenesis; readonly judged: JudgedCertificate }
  | {
      readonly is: 'moment';
      readonly trusted: TrustedGenesis;
      readonly judged: JudgedMoment;
      /** False if the moment was typed. */
      readonly isOfToken: boolean;
      readonly audit: VerifiedBundle | null;
      readonly outside: OutsideEvidence;
    };

export function recognise(file: Uint8Array): GivenFile {
  if (isGenesis(file)) return { kind: 'genesis', bytes: file };
  if (isStatusFile(file)) return { kind: 'status', bytes: file };
  const bytes = withoutArmour(file);
  if (isBracket(bytes)) return { kind: 'bracket', bytes };
  if (isSupplement(bytes)) return { kind: 'supplement', bytes };
  if (orNull(() => decodeReceipt(bytes)) !== null) return { kind: 'receipt', bytes };
  if (isDoubtsFile(bytes)) return { kind: 'doubts', bytes };
  const kind = kindOfEvidence(bytes);
  if (kind !== null) return { kind, bytes };
  if (readAnchorsFile(bytes) !== null) return { kind: 'anchors', bytes };
  if (certificatesIn(file).length > 0) return { kind: 'roots', bytes: file };
  if (looksLikeToken(file)) return { kind: 'token', bytes: file };
  return { kind: isSignedData(bytes) ? 'certificate' : 'unknown', bytes };
}

/** The X.509 certificates of a PEM file, or the one of a DER file. */
export function certificatesIn(file: Uint8Array): readonly Uint8Array[] {
  const blocks = pemContents(textOf(file), 'CERTIFICATE');
  const all = blocks.length > 0 ? blocks : [file];
  return all.filter((der) => readUnitCertificate(der) !== null);
}

function isGenesis(bytes: Uint8Array): boolean {
  try {
    decodeSignedGenesis(bytes);
    return true;
  } catch (error) {
    if (error instanceof GenesisError) return false;
    throw error;
  }
}

const lacking = (lack: InputProblem): VerifyOutcome => ({ is: 'lacking', lack });

const namesOf = ({ files }: VerifyRequest, ...kinds: readonly FileKind[]): readonly string[] =>
  files.filter(({ kind }) => kinds.includes(kind)).flatMap(({ name }) => name ?? []);

/** An unrecognised file may be the one that the visitor meant, and a yes for the other files would seem to apply to it. */
function findUnknownFiles(request: VerifyRequest, ...alsoKinds: readonly FileKind[]): NoAnswer | null {
  const kinds: readonly FileKind[] = ['unknown', 'tooLarge', 'unreadable', ...alsoKinds];
  return hasKind(request.files, ...kinds)
    ? { is: 'lacking', lack: 'knownFiles', files: namesOf(request, ...kinds) }
    : null;
}

const refused = (refusal: Refusal): VerifyOutcome => ({ ...refusal, is: 'refused' });

const filesOf = ({ files }: VerifyRequest, ...kinds: readonly FileKind[]): readonly Uint8Array[] =>
  files.filter(({ kind }) => kinds.includes(kind)).map(({ bytes }) => bytes);

const hasKind = (files: readonly GivenFile[], ...kinds: readonly FileKind[]): boolean =>
  files.some(({ kind }) => kinds.includes(kind));

/** Whether the files ask about a certificate, a moment or a status. */
const hasAudits = (files: readonly GivenFile[]): boolean =>
  hasKind(files, 'receipt', 'bracket', 'supplement', 'certificate', 'status', 'anchors');

/** A PDF or a signature passes for a token, so that beside a bracket the visitor learns why it is none. */
export const isDocument = ({ kind, bytes }: GivenFile): boolean =>
  kind === 'document' || (kind === 'token' && 'fault' in readToken(bytes));

/**
 * What the visitor asks about. With evidence for documents, the audits among them are only what `taactl cert get` left there. Without a
 * document, an evidence file or a proof file beside audits supplies their doubts.
 */
export function subjectOf({
  files,
  builtIn,
}: Pick<VerifyRequest, 'files' | 'builtIn'>): 'documents' | 'token' | 'audits' {
  const hasProof = hasKind(files, 'proof', 'evidence');
  const hasOwnEvidence = builtIn?.evidence !== undefined;
  if (files.some(isDocument) && (hasProof || hasOwnEvidence || !hasAudits(files))) return 'documents';
  return (hasProof || hasOwnEvidence) && !hasAudits(files) ? 'token' : 'audits';
}

const hasGenesis = ({ builtIn, files }: VerifyRequest): boolean =>
  genesesIn(builtIn).length > 0 || hasKind(files, 'genesis');

function trustOf({ builtIn, files, published }: VerifyRequest): TrustedGeneses | NoAnswer {
  const own = genesesIn(builtIn);
  const given = files.filter(({ kind }) => kind === 'genesis');
  if (own.length > 0) return trustBuiltIn(own, given);
  const damaged = files.flatMap(({ name }) =>
    name !== undefined && /(^|[./])genesis$/i.test(name) ? name : [],
  );
  if (given.length === 0 && damaged.length > 0)
    return { is: 'lacking', lack: 'readableGenesis', files: damaged };
  return trustTyped(given, published);
}

function examineDocuments(request: VerifyRequest): VerifyOutcome {
  const trusted = trustOf(request);
  return 'is' in trusted ? { is: 'documents', trusted: [], distrust: trusted } : { is: 'documents', trusted };
}

/** A token that does not match its own signed hash is altered, whichever TAA the visitor means. */
function findAlteredToken(request: VerifyRequest): VerifyOutcome | null {
  for (const token of filesOf(request, 'token')) {
    const query = readMomentQuery({ token });
    if ('ok' in query && query.codes.includes('TOKEN_ALTERED')) return refused(query);
  }
  return null;
}

function examineToken(request: VerifyRequest, now: TaiNs): VerifyOutcome {
  const unknown = findUnknownFiles(request);
  if (unknown !== null) return unknown;
  if (hasKind(request.files, 'roots')) return lacking('oneKind');
  const trusted = trustOf(request);
  if ('is' in trusted) return findAlteredToken(request) ?? trusted;
  const pools = new TaaPools(trusted, nodeVerifier, now, request);
  const own = request.builtIn?.evidence;
  const given = request.files.filter(({ kind }) => ['proof', 'evidence', 'lists', 'doubts'].includes(kind));
  const evidence: readonly GivenFile[] =
    own === undefined ? given : [{ kind: 'evidence', bytes: own }, ...given];
  for (const { name, bytes } of evidence) {
    const { refusal } = pools.add(bytes);
    if (refusal !== null)
      return { is: 'refused', codes: [refusal.code], message: refusal.message, files: [name ?? []].flat() };
  }
  const [token, second] = filesOf(request, 'token');
  if (token === undefined || second !== undefined || request.at.trim() !== '') return lacking('document');
  const outcome = examineProvenToken(token, pools, trusted);
  const proofs = namesOf(request, 'proof');
  const isForeignProof = outcome.is === 'token' && outcome.verdict === null && proofs.length > 0;
  return isForeignProof ? { is: 'lacking', lack: 'ownProof', files: proofs } : outcome;
}

function examineProvenToken(bytes: Uint8Array, pools: TaaPools, taas: TrustedGeneses): VerifyOutcome {
  const token = readToken(bytes);
  if ('fault' in token) return lacking('document');
  const verdict = pools.judge(token);
  const trusted = taas.find(({ hash }) => hexOf(hash) === verdict?.taa?.hash) ?? taas[0];
  const judged = taas.length === 1 ? (pools.all[0]?.pool.judgeMoment(bytes) ?? null) : null;
  if (judged === null) return { is: 'token', trusted, genTime: token.time, verdict };
  return judged.ok
    ? { is: 'moment', trusted, judged, isOfToken: true, audit: null, outside: { anchors: null, roots: null } }
    : refused(judged);
}

/** Never throws, whatever the files hold. */
export function examine(request: VerifyRequest, now: TaiNs = taiFromDate(Date.now())): VerifyOutcome {
  const outcome = examineSubject(request, now);
  return request.confirmed === true ? withConfirmation(outcome, request) : outcome;
}

/** While the box is ticked, no green answer may stand for anything but a confirmed token. */
function withConfirmation(outcome: VerifyOutcome, request: VerifyRequest): VerifyOutcome {
  if (outcome.is === 'token')
    return { ...outcome, verdict: outcome.verdict && demandConfirmed(outcome.verdict) };
  if (['lacking', 'refused', 'unopened', 'documents'].includes(outcome.is)) return outcome;
  const [token] = filesOf(request, 'token').map(readToken);
  if (outcome.is !== 'moment' || token === undefined || 'fault' in token) return lacking('tokenForConfirmed');
  const verdict = demandConfirmed(verdictOfMoment(outcome.judged));
  return verdict.lacksConfirmation
    ? { is: 'token', trusted: outcome.trusted, genTime: token.time, verdict }
    : outcome;
}

function examineSubject(request: VerifyRequest, now: TaiNs): VerifyOutcome {
  if (request.outsideDateRoots?.length === 0) return lacking('readableRoots');
  if (request.printed != null) return examinePrinted(request, request.printed, now);
  const subject = subjectOf(request);
  if (subject === 'documents') return examineDocuments(request);
  if (subject === 'token') return examineToken(request, now);
  const count = (...kinds: readonly FileKind[]): number => filesOf(request, ...kinds).length;
  const audits = count('receipt', 'bracket', 'supplement', 'certificate');
  const unknown = findUnknownFiles(request, 'document');
  if (unknown !== null) return unknown;
  if (audits + count('status') === 0) return lacking('evidence');
  if (request.outsideDateRoots !== undefined) return lacking('proofForOutsideDate');
  const isCrowded =
    count('status') > 0 &&
    audits + count('token', 'doubts', 'proof', 'evidence', 'lists', 'anchors', 'roots') > 0;
  if (isCrowded || (['certificate', 'token', 'status'] as const).some((kind) => count(kind) > 1))
    return lacking('oneOfEach');
  const trusted = trustOf(request);
  if ('is' in trusted) return findAlteredToken(request) ?? trusted;
  return outcomeOfOwnTaa(trusted.map((one) => examineUnder(request, one, now)));
}

/** @param outcomes one for each trusted TAA. The files are all of one TAA, and every other TAA refuses them. */
function outcomeOfOwnTaa(outcomes: readonly VerifyOutcome[]): VerifyOutcome {
  const rankOf = (outcome: VerifyOutcome): number =>
    outcome.is !== 'refused' ? 0 : answerOfRefusal(outcome.codes) === null ? 2 : 1;
  return outcomes.reduce((a, b) => (rankOf(b) < rankOf(a) ? b : a));
}

/** Whoever wrote the PDF chose its genesis. So that genesis is used only in place of a missing one, and only with its typed fingerprint. */
function examinePrinted(
  request: VerifyRequest,
  printed: PrintedEvidence | PrintedFault,
  now: TaiNs,
): VerifyOutcome {
  if (hasAudits(request.files)) return lacking('printedAlone');
  if (!printed.ok) return { is: 'unopened', fault: printed };
  const unknown = findUnknownFiles(request);
  if (unknown !== null) return unknown;
  if (request.outsideDateRoots !== undefined) return lacking('proofForOutsideDate');
  const files = [...request.files];
  if (!hasGenesis(request) && printed.genesis !== null) {
    if (parseFingerprints(request.published)?.length === 0) return lacking('fingerprintForPrinted');
    files.push({ kind: 'genesis', bytes: printed.genesis });
  }
  const trusted = trustOf({ ...request, files });
  if ('is' in trusted) return trusted;
  const doubts = [...printed.doubts, ...doubtsFor(request, [printed.receipt])];
  return outcomeOfOwnTaa(trusted.map((one) => examineAttached({ ...printed, doubts }, one, now)));
}

function examineAttached(
  { certificate, receipt, doubts, pages }: PrintedEvidence,
  trusted: TrustedGenesis,
  now: TaiNs,
): VerifyOutcome {
  const trust = trustOfGenesis(trusted.genesis);
  const audit = verifyCertificateBundle(certificate, receipt, trust, nodeVerifier);
  const judged = audit.ok ? judgeCertificate(audit, doubts, trust, nodeVerifier, [], now) : audit;
  // `findPrintedCertificate` leaves a PDF with a time-stamp to the check of documents.
  const attachedTo = { isStamped: false, pages };
  return judged.ok
    ? { is: 'attachedCertificate', trusted, judged, attachedTo }
    : { ...judged, is: 'refused', attachedTo };
}

/** The files that supply the doubts about these audits. The visitor has not chosen the page's own evidence, so it may be of another TSA. */
function doubtsFor(request: VerifyRequest, audits: readonly Uint8Array[]): readonly Uint8Array[] {
  const ofPage = request.builtIn?.evidence;
  const devices = audits.flatMap((file) => openMomentFile(file).device ?? []);
  return [
    ...filesOf(request, 'doubts', 'evidence', 'proof'),
    ...(ofPage === undefined ? [] : carriedDoubts(ofPage, devices)),
  ];
}

function examineUnder(request: VerifyRequest, trusted: TrustedGenesis, now: TaiNs): VerifyOutcome {
  const [statusFile] = filesOf(request, 'status');
  if (statusFile === undefined) return examineAudits(request, trusted, now);
  const status = verifyStatus(statusFile, trusted);
  return status.ok ? { is: 'status', trusted, status } : refused({ ...status, codes: ['STATUS_NOT_SIGNED'] });
}

function readAskedMoment(request: VerifyRequest): Asked | VerifyOutcome | null {
  const [token] = filesOf(request, 'token');
  if (request.at.trim() === '') return token === undefined ? null : { token };
  if (token !== undefined) return lacking('oneQuestion');
  try {
    return parseTypedMoment(request.at, (text) => readInstant(text, builtinLeapTable));
  } catch (error) {
    if (error instanceof WrittenValueError) return lacking('readableMoment');
    throw error;
  }
}

function examineAudits(request: VerifyRequest, trusted: TrustedGenesis, now: TaiNs): VerifyOutcome {
  const asked = readAskedMoment(request);
  if (asked !== null && 'is' in asked) return asked;
  const [certificate = null] = filesOf(request, 'certificate');
  const receipts = filesOf(request, 'receipt');
  const evidence = filesOf(request, 'receipt', 'bracket', 'supplement');
  const doubts = doubtsFor(request, evidence);
  const trust = trustOfGenesis(trusted.genesis);
  const isOne = evidence.length <= 1 && evidence.length === receipts.length;
  const isOwn = (receipt: Uint8Array): boolean =>
    certificate !== null && equalBytes(decodeReceipt(receipt).certificate, certificate);
  // A certificate that is given is always verified itself, also beside other evidence.
  const audit =
    isOne || certificate !== null
      ? verifyCertificateBundle(certificate, receipts.find(isOwn) ?? receipts[0] ?? null, trust, nodeVerifier)
      : null;
  if (audit?.ok === false) return refused(audit);
  if (asked === null) {
    if (!isOne || audit === null || filesOf(request, 'anchors', 'roots').length > 0) return lacking('moment');
    const judged = judgeCertificate(audit, doubts, trust, nodeVerifier, [], now);
    return judged.ok ? { is: 'certificate', trusted, judged } : refused(judged);
  }
  const judged = judgeMoment(
    [...evidence, ...doubts, ...filesOf(request, 'lists')],
    asked,
    trust,
    nodeVerifier,
    [],
    now,
  );
  const anchors = filesOf(request, 'anchors');
  const roots = filesOf(request, 'roots');
  const outside = {
    anchors: anchors.length === 0 ? null : anchors.flatMap((file) => readAnchorsFile(file) ?? []),
    roots: roots.length === 0 ? null : roots.flatMap(certificatesIn),
  };
  return judged.ok
    ? { is: 'moment', trusted, judged, isOfToken: 'token' in asked, audit, outside }
    : refused(judged);
}
