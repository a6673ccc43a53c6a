/**
 * Examines the files of one certificate, one token or one time, for `taactl cert verify`, the verification page and `Verifier`. These
 * callers supply the files, the trusted TAAs and the question, and show what this returns.
 */

import { equalBytes } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { answerOfRefusal } from '#evidence/moment/rules/answer.js';
import type { JudgedCertificate } from '#evidence/answer/certificate.js';
import type { Refusal } from '#evidence/reasons/reason.js';
import type { Verdict } from '#evidence/answer/token-verdict.js';
import {
  verifyCertificateBundle,
  type BundleRefusal,
  type VerifiedBundle,
} from '#evidence/certificate/bundle.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import {
  readMomentQuery,
  type Asked,
  type JudgedMoment,
  type MomentRefusal,
} from '#evidence/moment/index.js';
import { noAudits } from '#evidence/proof/fetched-moment.js';
import {
  askAboutCertificate,
  askAboutMoment,
  type FileRoles,
  type SetAside,
} from '#evidence/proof/questions.js';
import type { TaaPool, TaaPools } from '#evidence/proof/taa-pools.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { causeOfRefusal } from '#evidence/proof/sources.js';
import { kindByName } from '../documents/names.js';
import type { PrintedEvidence } from '../documents/printed-certificate.js';
import type { FileKind } from './kinds.js';

export interface AuditFile {
  /** Absent for a file that is attached or built in. */
  readonly name?: string | undefined;
  /** As `recognise` has found it. A certificate or a receipt is the subject; any other file can only support an answer. */
  readonly kind: FileKind;
  readonly bytes: Uint8Array;
  /** The reader has named this very file as evidence, so no other file replaces it. */
  readonly isDemanded?: boolean;
}

export type AuditFinding =
  /** The files hold several audits, or none, so they answer only for a token or a time. */
  | { readonly is: 'needsMoment' }
  /** The certificate or the token that was asked about does not verify, or the audits cannot be read together. */
  | { readonly is: 'refused'; readonly refusal: MomentRefusal }
  | { readonly is: 'certificate'; readonly by: TaaPool; readonly judged: JudgedCertificate }
  /** Single audits decide. `audit` is the certificate that was given with them. */
  | {
      readonly is: 'moment';
      readonly by: TaaPool;
      readonly judged: JudgedMoment;
      readonly verdict: Verdict;
      readonly audit: VerifiedBundle | null;
      /** Null if a time was asked about. */
      readonly token: TimeStampToken | null;
    }
  /** A coverage statement, several TAAs or a demand decide. `verdict` is null if no evidence concerns the token. */
  | {
      readonly is: 'token';
      readonly by: TaaPool;
      readonly token: TimeStampToken;
      readonly verdict: Verdict | null;
    };

/** If `unreplaced` is a file, its refusal stands in place of the finding. */
export interface AuditsExamination<File> extends FileRoles<File> {
  readonly finding: AuditFinding;
}

const withoutRoles = (finding: AuditFinding): AuditsExamination<never> => ({
  finding,
  used: [],
  setAside: [],
  unreplaced: null,
});

/**
 * Never throws, whatever the files hold.
 * @param pools of at least one TAA. They get the files, so they must serve no other question
 * @param asked null asks about the certificate among the files
 */
export function examineAudits<File extends AuditFile>(
  pools: TaaPools,
  files: readonly File[],
  asked: Asked | null,
): AuditsExamination<File> {
  const query = asked && readMomentQuery(asked);
  const certificate = files.find(({ kind }) => kind === 'certificate');
  const audits = files.filter(isAudit);
  const receipt = chooseReceipt(audits, certificate);
  const isOneAudit = audits.length <= 1 && audits[0] === receipt;
  const hasSubject = certificate !== undefined || (isOneAudit && receipt !== undefined);
  const subject = hasSubject ? verifyUnderOwnTaa(pools, certificate, receipt) : null;
  // Beside a token or a time, a receipt only supports the answer. A certificate that is given is always verified itself.
  if (subject?.ok === false && (query === null || certificate !== undefined))
    return withoutRoles({ is: 'refused', refusal: subject });
  if (query !== null && 'ok' in query) return withoutRoles({ is: 'refused', refusal: query });

  const supporting = files
    .filter((file) => file !== certificate && (query !== null || file !== receipt))
    .map((file) => ({ ...file, namedAs: kindByName(file.name ?? '') }));
  if (query === null) {
    if (subject?.ok !== true || !isOneAudit) return withoutRoles({ is: 'needsMoment' });
    const { judged, ...roles } = askAboutCertificate(pools, supporting, subject);
    return { ...roles, finding: { is: 'certificate', by: subject.by, judged } };
  }

  const { by, verdict, byAudits, isByAudits, ...roles } = askAboutMoment(pools, supporting, query);
  const { token } = query;
  if (token !== null && !isByAudits) return { ...roles, finding: { is: 'token', by, token, verdict } };
  const judged = byAudits ?? noAudits;
  if (!judged.ok || verdict === null)
    return { ...roles, finding: { is: 'refused', refusal: judged.ok ? noAudits : judged } };
  const audit = subject?.ok === true ? subject.audit : null;
  return { ...roles, finding: { is: 'moment', by, judged, verdict, audit, token } };
}

function chooseReceipt<File extends AuditFile>(
  audits: readonly File[],
  certificate?: File,
): File | undefined {
  const receipts = audits.filter(({ kind }) => kind === 'receipt');
  if (certificate === undefined || receipts.length <= 1) return receipts[0];
  const isOwn = ({ bytes }: File): boolean => equalBytes(decodeReceipt(bytes).certificate, certificate.bytes);
  return receipts.find(isOwn) ?? receipts[0];
}

/** Every other TAA refuses the certificate, so the refusal that says most is that of its own. */
function verifyUnderOwnTaa(
  pools: TaaPools,
  certificate: AuditFile | undefined,
  receipt: AuditFile | undefined,
): { readonly ok: true; readonly audit: VerifiedBundle; readonly by: TaaPool } | BundleRefusal {
  const refusals: BundleRefusal[] = [];
  for (const by of pools.all) {
    const audit = verifyCertificateBundle(
      certificate?.bytes ?? null,
      receipt?.bytes ?? null,
      by.trust,
      nodeVerifier,
    );
    if (audit.ok) return { ok: true, audit, by };
    refusals.push(audit);
  }
  return refusals.find(({ codes }) => answerOfRefusal(codes) !== null) ?? (refusals[0] as BundleRefusal);
}

/** The refusal that stands in place of an answer. Beside single audits it has their exact codes, and otherwise it names the kind of file. */
export function refusalOfFile({ file, refusal }: SetAside<AuditFile>, files: readonly AuditFile[]): Refusal {
  const { code, cause } = refusal;
  const { message } = causeOfRefusal(refusal);
  if (cause === undefined && file.kind === 'doubts') return { codes: ['DOUBTS_UNREADABLE'], message };
  return cause !== undefined && files.some(isAudit) ? cause : { codes: [code], message };
}

export const isAudit = ({ kind }: Pick<AuditFile, 'kind'>): boolean =>
  ['receipt', 'bracket', 'supplement'].includes(kind);

/** The files of a printed certificate. Its genesis is not among them, because the reader decides whom to trust. */
export const listAttachments = ({
  certificate,
  receipt,
  doubts,
}: PrintedEvidence): readonly Pick<AuditFile, 'kind' | 'bytes'>[] => [
  ...(certificate === null ? [] : [{ kind: 'certificate', bytes: certificate } as const]),
  { kind: 'receipt', bytes: receipt },
  ...doubts.map((bytes) => ({ kind: 'doubts', bytes }) as const),
];
