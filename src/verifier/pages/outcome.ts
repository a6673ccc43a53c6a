/**
 * Turns the files and form fields of the verification page into a question for ../examination, and the result into an outcome to show. The
 * page has no option that says what the visitor asks about, so the kinds of the files decide that.
 */

import { nodeVerifier } from '#base/crypto.js';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import type { JudgedCertificate } from '#evidence/answer/certificate.js';
import { parseTypedMoment } from '#evidence/moment/question/leap-seconds.js';
import type { OutsideEvidence } from '#evidence/messages/details/anchor.js';
import type { Refusal } from '#evidence/reasons/reason.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import type { VerifiedBundle } from '#evidence/certificate/bundle.js';
import { parseFingerprints } from '#evidence/fingerprint.js';
import { readAnchorsFile } from '#evidence/moment/anchors.js';
import { readMomentQuery, type Asked, type JudgedMoment } from '#evidence/moment/index.js';
import type { PoolOptions } from '#evidence/proof/pool.js';
import type { SetAside } from '#evidence/proof/questions.js';
import { TaaPools, type TaaPool } from '#evidence/proof/taa-pools.js';
import { readToken } from '#evidence/time-stamp-token.js';
import { readInstant } from '#platform/files/written-instant.js';
import { WrittenValueError } from '#platform/files/written-value.js';
import type { CheckOptions } from '../documents/check.js';
import { answerIfConfirmed } from '../documents/validity/explain-stamp.js';
import { isGenesisName, isSkippedName } from '../documents/names.js';
import type { PrintedEvidence, PrintedFault } from '../documents/printed-certificate.js';
import type { Envelope } from '../documents/output/printed-messages.js';
import {
  listAttachments,
  examineAudits,
  refusalOfFile,
  type AuditFile,
  type AuditFinding,
} from '../examination/audits.js';
import { rootsIn, type FileKind as RecognisedKind } from '../examination/kinds.js';
import { verifyStatus, type VerifiedStatus } from './status.js';
import {
  foreignGeneses,
  trustBuiltIn,
  trustTyped,
  type TrustedGeneses,
  type TrustedGenesis,
} from './trust.js';
import type { CertificateOptions } from '../documents/validity/certificate-gatherer.js';

export type FileKind =
  | RecognisedKind
  | 'status'
  /** CRLs or OCSP responses. */
  | 'revocation'
  /** A PDF, a ZIP file, a signature, a file in a folder, or a file that a token claims. */
  | 'document'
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
  /** The page serves all TSAs of a published folder, and fetches their evidence from there. */
  readonly isOfFolder?: boolean | undefined;
}

export const genesesIn = (builtIn: BuiltIn | undefined): readonly Uint8Array[] =>
  [builtIn?.genesis ?? []].flat();

export interface VerifyRequest extends PoolOptions, CertificateOptions, Pick<CheckOptions, 'confirmed'> {
  readonly builtIn?: BuiltIn;
  readonly files: readonly GivenFile[];
  /** The evidence files that the page has fetched. */
  readonly fetched?: readonly Uint8Array[] | undefined;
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
  | 'printedAlone'
  | 'oneQuestion'
  | 'oneOfEach'
  | 'readableMoment'
  | 'readableHash'
  | 'proofForOutsideDate'
  | 'tokenForConfirmed';

/** `files` are the names of the visitor's files that are the cause, where that is known. */
export type NoAnswer = { readonly files?: readonly string[] } & (
  | { readonly is: 'lacking'; readonly lack: InputProblem }
  /** `attachedTo`: the evidence is that of a printed certificate. */
  | ({ readonly is: 'refused'; readonly attachedTo?: Envelope } & Refusal)
);

/** An answer about something other than documents. */
interface Answered {
  readonly trusted: TrustedGenesis;
  /** The visitor's files that do not verify or are about something else, and that the answer does not need. */
  readonly setAside: readonly GivenFile[];
}

export type VerifyOutcome =
  | NoAnswer
  | { readonly is: 'unopened'; readonly fault: PrintedFault }
  | (Answered & {
      readonly is: 'attachedCertificate';
      readonly judged: JudgedCertificate;
      readonly attachedTo: Envelope;
    })
  /** The caller checks the documents, which takes asynchronous reads. If no TAA is trusted, it finds only changes, and `distrust` says why. */
  | { readonly is: 'documents'; readonly trusted: readonly TrustedGenesis[]; readonly distrust?: NoAnswer }
  /** A token that coverage statements or several TAAs decide, or that lacks a demanded confirmation, so that there are no audits to show. */
  | (Answered & { readonly is: 'token'; readonly genTime: TaiNs; readonly verdict: Verdict | null })
  | { readonly is: 'status'; readonly trusted: TrustedGenesis; readonly status: VerifiedStatus }
  | (Answered & { readonly is: 'certificate'; readonly judged: JudgedCertificate })
  | (Answered & {
      readonly is: 'moment';
      readonly judged: JudgedMoment;
      readonly verdict: Verdict;
      /** Null if the moment was typed. */
      readonly genTime: TaiNs | null;
      readonly audit: VerifiedBundle | null;
      readonly outside: OutsideEvidence;
    });

const lacking = (lack: InputProblem, files: readonly GivenFile[] = []): NoAnswer => ({
  is: 'lacking',
  lack,
  ...(files.length > 0 && { files: listNames(files) }),
});

const refused = (refusal: Refusal): NoAnswer => ({ ...refusal, is: 'refused' });

const listNames = (files: readonly Pick<AuditFile, 'name'>[]): readonly string[] =>
  files.flatMap(({ name }) => name ?? []);

const ofKind = (files: readonly GivenFile[], ...kinds: readonly FileKind[]): readonly GivenFile[] =>
  files.filter(({ kind }) => kinds.includes(kind));

const hasKind = (files: readonly GivenFile[], ...kinds: readonly FileKind[]): boolean =>
  ofKind(files, ...kinds).length > 0;

const hasAudits = (files: readonly GivenFile[]): boolean =>
  hasKind(files, 'receipt', 'bracket', 'supplement', 'certificate', 'status', 'anchors');

const isUnrecognised = ({ kind }: GivenFile): boolean => ['unknown', 'tooLarge', 'unreadable'].includes(kind);

const isBrokenToken = ({ kind, bytes }: GivenFile): boolean =>
  kind === 'token' && 'fault' in readToken(bytes);

/** Whether a file of no known kind is meant as a document. Named like evidence, it is damaged evidence. */
export const mayBeDocument = (file: GivenFile): boolean =>
  isUnrecognised(file) && file.name !== undefined && !isSkippedName(file.name);

/**
 * What the visitor asks about. A file of no known kind is a document, unless it lies beside single audits without any token. For example,
 * beside a receipt it may be a doubts file that was cut off.
 */
export function findSubject({
  files,
  builtIn,
  roots,
}: Pick<VerifyRequest, 'files' | 'builtIn' | 'roots'>): 'documents' | 'token' | 'audits' {
  const hasProof = hasKind(files, 'proof', 'evidence') || builtIn?.evidence !== undefined;
  // Only the check of documents gives each of several tokens a row, and only that check fetches evidence.
  // It is also the only one that judges certificates.
  const needsCheck = builtIn?.isOfFolder === true || roots !== undefined || hasKind(files, 'revocation');
  const isAboutTokens = ofKind(files, 'token').length > (needsCheck ? 0 : 1);
  const isAboutDocuments =
    hasKind(files, 'document') ||
    (files.some(mayBeDocument) && (hasKind(files, 'token') || !hasAudits(files))) ||
    ((isAboutTokens || files.some(isBrokenToken)) && !hasAudits(files));
  if (isAboutDocuments) return 'documents';
  return hasProof && !hasAudits(files) ? 'token' : 'audits';
}

function findTrust({ builtIn, files, published }: VerifyRequest): TrustedGeneses | NoAnswer {
  const own = genesesIn(builtIn);
  const given = ofKind(files, 'genesis');
  if (own.length > 0) return trustBuiltIn(own);
  const damaged = files.filter(({ name }) => isGenesisName(name ?? ''));
  return given.length === 0 && damaged.length > 0
    ? lacking('readableGenesis', damaged)
    : trustTyped(given, published);
}

/** Never throws, whatever the files hold. */
export function answerRequest(request: VerifyRequest, now: TaiNs = taiFromDate(Date.now())): VerifyOutcome {
  const outcome = answerSubject(request, now);
  return request.confirmed === true ? withConfirmation(outcome) : outcome;
}

/** While the box is ticked, no green answer may stand for anything but a confirmed token. */
function withConfirmation(outcome: VerifyOutcome): VerifyOutcome {
  if (outcome.is === 'token')
    return { ...outcome, verdict: outcome.verdict && answerIfConfirmed(outcome.verdict) };
  if (['lacking', 'refused', 'unopened', 'documents'].includes(outcome.is)) return outcome;
  if (outcome.is !== 'moment' || outcome.genTime === null) return lacking('tokenForConfirmed');
  const { trusted, setAside, genTime } = outcome;
  const verdict = answerIfConfirmed(outcome.verdict);
  return verdict.lacksConfirmation === true ? { is: 'token', trusted, setAside, genTime, verdict } : outcome;
}

function answerSubject(request: VerifyRequest, now: TaiNs): VerifyOutcome {
  const { files, printed } = request;
  if (printed != null) return answerPrinted(request, printed, now);
  const subject = findSubject(request);
  if (subject === 'documents') {
    const trusted = findTrust(request);
    return 'is' in trusted
      ? { is: 'documents', trusted: [], distrust: trusted }
      : { is: 'documents', trusted };
  }
  const asked = readQuestion(request, subject);
  if (asked !== null && 'is' in asked) return asked;
  const trusted = findTrust(request);
  if ('is' in trusted) return findAlteredToken(asked) ?? trusted;
  const [status] = ofKind(files, 'status');
  return status === undefined
    ? answerFromFiles(request, trusted, asked, now)
    : answerStatusFile(status, trusted);
}

/** @returns null if the files ask about a certificate or a status */
function readQuestion(
  { files, at, outsideDateRoots }: VerifyRequest,
  subject: 'token' | 'audits',
): Asked | NoAnswer | null {
  const [token] = ofKind(files, 'token');
  const unrecognised = files.filter(isUnrecognised);
  const isTyped = at.trim() !== '';
  if (subject === 'token')
    return token === undefined || isTyped ? lacking('document') : { token: token.bytes };
  if (!hasKind(files, 'receipt', 'bracket', 'supplement', 'certificate', 'status'))
    return unrecognised.length > 0 ? lacking('knownFiles', unrecognised) : lacking('evidence');
  const isCrowded = hasKind(files, 'status') && ofKind(files, 'status', 'genesis').length < files.length;
  if (
    isCrowded ||
    (['certificate', 'token', 'status'] as const).some((kind) => ofKind(files, kind).length > 1)
  )
    return lacking('oneOfEach');
  if (token !== undefined) return isTyped ? lacking('oneQuestion') : { token: token.bytes };
  if (outsideDateRoots !== undefined) return lacking('proofForOutsideDate');
  if (!isTyped) return hasKind(files, 'anchors', 'roots') ? lacking('moment') : null;
  try {
    return parseTypedMoment(at, (text) => readInstant(text, builtinLeapTable));
  } catch (error) {
    if (error instanceof WrittenValueError) return lacking('readableMoment');
    throw error;
  }
}

/** A token that does not match its own signed hash is altered, whichever TAA the visitor means. */
function findAlteredToken(asked: Asked | null): NoAnswer | null {
  const query = asked && readMomentQuery(asked);
  return query !== null && 'ok' in query && query.codes.includes('TOKEN_ALTERED') ? refused(query) : null;
}

function answerStatusFile({ bytes }: GivenFile, taas: TrustedGeneses): VerifyOutcome {
  const outcomes = taas.map((trusted): VerifyOutcome => {
    const status = verifyStatus(bytes, trusted);
    return status.ok
      ? { is: 'status', trusted, status }
      : refused({ ...status, codes: ['STATUS_NOT_SIGNED'] });
  });
  return outcomes.find(({ is }) => is === 'status') ?? (outcomes[0] as VerifyOutcome);
}

/** Whoever wrote the PDF chose its genesis. So that genesis is used only in place of a missing one, and only with its typed fingerprint. */
function answerPrinted(
  request: VerifyRequest,
  printed: PrintedEvidence | PrintedFault,
  now: TaiNs,
): VerifyOutcome {
  if (hasAudits(request.files)) return lacking('printedAlone');
  if (!printed.ok) return { is: 'unopened', fault: printed };
  if (request.outsideDateRoots !== undefined) return lacking('proofForOutsideDate');
  const files = request.files.filter(({ kind }) => kind !== 'document');
  if (genesesIn(request.builtIn).length === 0 && !hasKind(files, 'genesis') && printed.genesis !== null) {
    if (parseFingerprints(request.published)?.length === 0) return lacking('fingerprintForPrinted');
    files.push({ kind: 'genesis', bytes: printed.genesis });
  }
  const trusted = findTrust({ ...request, files });
  if ('is' in trusted) return trusted;
  const outcome = answerFromFiles(
    { ...request, files: [...listAttachments(printed), ...files] },
    trusted,
    null,
    now,
  );
  // `findPrintedCertificate` leaves a PDF with a time-stamp to the check of documents.
  const attachedTo = { isStamped: false, pages: printed.pages };
  if (outcome.is === 'certificate') return { ...outcome, is: 'attachedCertificate', attachedTo };
  return outcome.is === 'refused' && (outcome.files ?? []).length === 0
    ? { ...outcome, attachedTo }
    : outcome;
}

type ExaminedFile = AuditFile & { readonly given: GivenFile };

/** The genesis of another TAA is set aside. If the files then give no answer, they are probably of that TAA, and the page says so. */
function answerFromFiles(
  request: VerifyRequest,
  taas: TrustedGeneses,
  asked: Asked | null,
  now: TaiNs,
): VerifyOutcome {
  const outcome = answerWithTrust(request, taas, asked, now);
  const foreign = foreignGeneses(request.files, taas);
  if (foreign.length === 0) return outcome;
  const isAnswered = 'setAside' in outcome && !(outcome.is === 'token' && outcome.verdict === null);
  if (isAnswered) return { ...outcome, setAside: [...outcome.setAside, ...foreign] };
  return lacking(genesesIn(request.builtIn).length > 0 ? 'ownGenesis' : 'fingerprints', foreign);
}

function answerWithTrust(
  request: VerifyRequest,
  taas: TrustedGeneses,
  asked: Asked | null,
  now: TaiNs,
): VerifyOutcome {
  const pools = new TaaPools(taas, nodeVerifier, now, request);
  // The visitor has not chosen the page's own evidence, so it is no fault if that is of another TSA. `openPage` has verified it.
  if (request.builtIn?.evidence !== undefined) pools.add(request.builtIn.evidence);
  for (const file of request.fetched ?? []) pools.add(file);
  const files = request.files.flatMap((given): readonly ExaminedFile[] => {
    const { kind } = given;
    if (['genesis', 'token', 'anchors', 'roots'].includes(kind)) return [];
    return [{ ...given, given, kind: isUnrecognised(given) ? 'unknown' : (kind as RecognisedKind) }];
  });
  const { finding, setAside, unreplaced } = examineAudits(pools, files, asked);
  if (unreplaced !== null) return outcomeOfUnreplaced(unreplaced, files);
  const answered = (by: TaaPool): Answered => ({
    trusted: taas[pools.all.indexOf(by)] ?? taas[0],
    setAside: setAside.map(({ file }) => file.given),
  });
  return outcomeOfFinding(finding, request.files, answered);
}

function outcomeOfUnreplaced(unreplaced: SetAside<ExaminedFile>, files: readonly ExaminedFile[]): NoAnswer {
  const { given } = unreplaced.file;
  if (isUnrecognised(given)) return lacking('knownFiles', [given]);
  return { ...refused(refusalOfFile(unreplaced, files)), files: listNames([given]) };
}

function outcomeOfFinding(
  finding: AuditFinding,
  files: readonly GivenFile[],
  answered: (by: TaaPool) => Answered,
): VerifyOutcome {
  switch (finding.is) {
    case 'needsMoment':
      return lacking('moment');
    case 'refused':
      return refused(finding.refusal);
    case 'certificate':
      return { is: 'certificate', ...answered(finding.by), judged: finding.judged };
    case 'token': {
      const { by, token, verdict } = finding;
      if (verdict === null && hasKind(files, 'proof')) return lacking('ownProof', ofKind(files, 'proof'));
      const { trusted, setAside } = answered(by);
      // Anchors and their roots date single audits, and this answer has none.
      return {
        is: 'token',
        trusted,
        setAside: [...setAside, ...ofKind(files, 'anchors', 'roots')],
        genTime: token.time,
        verdict,
      };
    }
    case 'moment': {
      const { by, judged, verdict, audit, token } = finding;
      const genTime = token?.time ?? null;
      return {
        is: 'moment',
        ...answered(by),
        judged,
        verdict,
        genTime,
        audit,
        outside: outsideEvidenceIn(files),
      };
    }
  }
}

function outsideEvidenceIn(files: readonly GivenFile[]): OutsideEvidence {
  const anchors = ofKind(files, 'anchors');
  const roots = ofKind(files, 'roots');
  return {
    anchors: anchors.length === 0 ? null : anchors.flatMap(({ bytes }) => readAnchorsFile(bytes) ?? []),
    roots: roots.length === 0 ? null : roots.flatMap(({ bytes }) => rootsIn(bytes)),
  };
}
