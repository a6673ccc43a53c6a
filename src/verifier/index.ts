/**
 * The public interface of `taa/verify`, the library with which other programs verify a TAA's evidence
 * offline: time-stamped documents, audit certificates, monthly reports and the log. The library needs no
 * server, and trusts only the TAAs that the caller names. It opens no file and no connection itself, and reads no clock.
 *
 * Begin with `Verifier`:
 *
 *     const verifier = await Verifier.open({ fingerprint, read: (name) => fetch(address + name) });
 *     const { answer, next } = await verifier.checkDocument({ name, bytes }, new Date());
 *
 * The other exports are the parts of which it is made, for programs with other questions.
 */

import '#base/node-version/throw-if-old.js';

// The entry: may I rely on this document, or on this audit certificate?
export { TrustError } from './entry/trust.js';
export type { FailureCause } from './fetching/faults.js';
export type { FailedRead, ReadWarning } from './entry/published/visit.js';
export { Verifier, type AddedFile } from './entry/verifier.js';
export type {
  PublishedTaa,
  ReadPublished,
  SeveralTaasOptions,
  TaaOptions,
  VerifierOptions,
  VerifierSettings,
} from './entry/options.js';
export type { DocumentAnswer, FileAnswer, SentDocument } from './entry/document.js';
export type { FilesCheck, FilesOptions, FilesSummary } from './entry/files.js';
export type { FileToCheck, OpenFile } from './entry/given-files.js';
export type { DescribeFile, PaperOptions } from './entry/papers.js';
export type { TimeAnswer, TimeQuestion } from './entry/time.js';
export type { CertificateAnswer, SentCertificate } from './entry/certificate.js';
export type { NextStep } from '#evidence/answer/next-step.js';
export type { ReasonCode } from '#evidence/reasons/reason.js';

// Time-audit statements: what an audit certificate says, and whether its node signed it.
export { decodeStatement, StatementError, type TimeAuditStatement } from '#evidence/certificate/statement.js';
export type { ClockConfirmation } from '#evidence/certificate/confirmation.js';
export type { StatedOutage } from '#evidence/certificate/outage.js';
export type { TokenAudit } from '#evidence/certificate/token-audit.js';
export {
  covers,
  verifyStatement,
  type StatementRefusal,
  type StatementTrust,
  type StatementVerification,
  type VerifiedStatement,
} from '#evidence/certificate/signed-statement.js';

// An audit certificate with its receipt, verified from the genesis alone.
export {
  trustOfGenesis,
  verifyCertificateBundle,
  type BundleRefusal,
  type BundleRefusalCode,
  type BundleTrust,
  type BundleVerification,
  type VerifiedBundle,
} from '#evidence/certificate/bundle.js';

// Receipts: proof that a certificate's records are in the log.
export {
  RECEIPT_VERSION,
  decodeReceipt,
  encodeReceipt,
  verifyReceipt,
  type ProvenLeaf,
  type ReceiptBundle,
  type ReceiptReason,
  type ReceiptTrust,
  type ReceiptVerdict,
} from '#evidence/log/receipt.js';

// Monthly reports: whether the cluster made and confirmed exactly this file.
export { verifyReport, type ReportRefusal, type VerifiedReport } from '#evidence/report-receipt.js';

export { opensslFiles, type OpensslFiles } from '#evidence/openssl-files.js';

// A moment in time: whether audits vouch for a TSA's clock then, and whether the TSA was allowed to issue.
export type {
  Asked,
  ClockAnswer,
  FailedAudit,
  IssuingAnswer,
  JudgedMoment,
  MomentRefusal,
  SignerAnswer,
  GroupMember,
} from '#evidence/moment/index.js';
export { judgeMoment } from '#evidence/proof/judges.js';
export type { DisprovedAccuracy } from '#evidence/moment/accuracy.js';
export type { Basis } from '#evidence/moment/basis.js';
export type { RecordAnswer } from '#evidence/moment/recording.js';
export { decodeSupplement, type Supplement } from '#evidence/moment/supplement.js';
export {
  BRACKET_VERSION,
  DOUBTED_BRACKET_VERSION,
  decodeBracket,
  encodeBracket,
  type Bracket,
} from '#evidence/moment/bracket.js';
export { STOPS_SETTLE_AFTER, type Restriction } from '#evidence/moment/restriction.js';
export { readTimeStampToken, type TimeStampToken, type UnitCertificate } from '#evidence/time-stamp-token.js';
export { decodeUnits, encodeUnits, type SaltedUnits, type Units } from '#evidence/moment/units.js';

// The answer about a moment or a certificate, including later doubts, and its messages in English and Japanese.
export { answerOfRefusal, type Answer, type Judged, type Missing } from '#evidence/answer/answer.js';
export type { Age, FormerAnswer, Overdue } from '#evidence/age/overdue.js';
export type { Present, PresentSource } from '#evidence/age/present.js';
export { basisNames } from '#evidence/messages/sentences/covered.js';
export type { JudgedCertificate } from '#evidence/answer/certificate.js';
export { judgeCertificate } from '#evidence/proof/judges.js';
export type { Findings } from '#evidence/answer/findings.js';
export {
  describeCertificate,
  describeMoment,
  describeRefusal,
  type AnswerWords,
} from '#evidence/messages/answers.js';
export { doubtsAbout, type Doubt, type DoubtCause, type DoubtQuery } from '#evidence/doubts/doubt.js';
export type { Closing } from '#evidence/doubts/closing.js';
export type { Contradiction } from '#evidence/doubts/histories.js';
export { verifyDoubts, type DoubtsRefusal, type VerifiedDoubts } from '#evidence/doubts/file.js';

// Time-stamped documents: whether each token is for its document, and the answer for it.
export { checkDocuments, documentResults, type CheckOptions } from './documents/check.js';
export { evidenceJudge, EvidencePool, type EvidenceJudge } from './entry/judges.js';
export type { EvidenceSummary } from '#evidence/coverage/judge.js';
export { encodeProofFile } from '#evidence/proof/file.js';
export type { AddedEvidence, PoolOptions } from '#evidence/proof/pool.js';
export { combineJudges } from './documents/combine-judges.js';
export type { Theft } from '#evidence/answer/several-taas.js';
export {
  verdictOfMoment,
  type Stance,
  type TokenJudge,
  type TokenVerdict,
} from '#evidence/messages/token-verdict.js';
export type { OtherTaa, TaaName } from '#evidence/answer/token-verdict.js';
export {
  countRow,
  overallResult,
  type CheckRow,
  type DocumentResult,
  type DocumentWarning,
  type Integrity,
  type PackedFile,
  type RowAnswer,
  type StampKind,
  type Totals,
} from './documents/rows.js';
export { blobSource, bytesSource, type ByteSource, type DocumentFile } from './documents/source.js';
export { columnTitles, notJudgedNote, rowCells, totalsText } from './documents/output/table.js';

// Anchors: outside time-stamps that show since when the audits behind an answer have existed. They are
// verified under roots that the caller trusts.
export {
  judgeAnchors,
  readAnchorsFile,
  type AuditAnchor,
  type JudgedAnchors,
  type ProvingAnchor,
} from '#evidence/moment/anchors.js';
export { describeAnchors } from '#evidence/messages/details/anchor.js';

// The log: checkpoints of a cluster, and proofs in its tree.
export {
  CheckpointPolicyError,
  checkpointPolicy,
  logOrigin,
  verifierKeys,
  type CheckpointNode,
  type CheckpointPolicy,
  type CheckpointPolicyFacts,
} from '#evidence/log/checkpoint-policy.js';
export {
  readCheckpoint,
  verifyCheckpoint,
  type Checkpoint,
  type CheckpointLines,
  type CheckpointReason,
  type CheckpointVerdict,
  type TimestampedLine,
} from '#evidence/log/checkpoint.js';
export {
  EMPTY_ROOT,
  inclusionRoot,
  leafHash,
  nodeHash,
  verifyConsistency,
  verifyInclusion,
} from '#evidence/log/merkle.js';
export {
  NoteError,
  formatNote,
  parseNote,
  parseVerifierKey,
  type Note,
  type NoteSignature,
} from '#evidence/log/note.js';
export { formatTlogProof, parseTlogProof, type TlogProof } from '#evidence/log/tlog-proof.js';

// The members of a cluster, followed from the genesis through each change by its signed order and the
// checkpoint that attests it.
export {
  decodeMembershipSteps,
  followMembership,
  membershipTrust,
  type RecoveredBoundary,
  type FollowedMembership,
  type MembershipStep,
  type MembershipTrust,
} from '#evidence/members/membership-chain.js';
export type { Member, Membership } from '#evidence/members/membership.js';

// The genesis document: from it a verifier knows a cluster's nodes, keys, quorum and trust anchors.
export { GenesisError, verifyGenesis, type Genesis, type VerifiedGenesis } from '#evidence/genesis.js';

// Identities, and the cryptography that is allowed.
export {
  IdentityError,
  formatIdentity,
  parseIdentity,
  type Identity,
  type Role,
} from '#evidence/identity.js';
export {
  AlgorithmNotAllowedError,
  allowList,
  allowListExceptions,
  requireAllowed,
} from '#base/allow-list.js';
export { taaOids } from '#base/oids.js';

// The encoding of records.
export {
  CborError,
  decode as decodeCbor,
  encode as encodeCbor,
  type CborInput,
  type CborValue,
} from '#base/cbor.js';
export { CborReader, decodeMap } from '#base/cbor-reader.js';

export { nodeVerifier, sha256, type SignatureAlgorithm, type SignatureVerifier } from '#base/crypto.js';
