/**
 * `taa/verify`: verifies evidence offline. It needs no server and trusts nothing but the keys that the caller provides. Pure:
 * no files, no network, no clock. To verify a certificate with its receipt:
 *
 *     const { genesis } = verifyGenesis(genesisFile, nodeVerifier, publishedHash);
 *     const result = verifyCertificateBundle(certificate, receipt, trustOfGenesis(genesis), nodeVerifier);
 *
 * That shows that it is genuine. `judgeCertificate` and `judgeMoment` also take a doubts file, and say whether it can be relied on.
 */

// Time-audit statements: what a certificate says, and that its node signed it.
export { decodeStatement, StatementError, type TimeAuditStatement } from '../verify/certificate/statement.js';
export type { ClockConfirmation } from '../verify/certificate/confirmation.js';
export type { StatedOutage } from '../verify/certificate/outage.js';
export type { TokenAudit } from '../verify/certificate/token-audit.js';
export {
  covers,
  verifyStatement,
  type StatementRefusal,
  type StatementTrust,
  type StatementVerification,
  type VerifiedStatement,
} from '../verify/certificate/signed-statement.js';

// A certificate with its receipt, verified from the genesis alone.
export {
  trustOfGenesis,
  verifyCertificateBundle,
  type BundleRefusal,
  type BundleRefusalCode,
  type BundleTrust,
  type BundleVerification,
  type VerifiedBundle,
} from '../verify/certificate/bundle.js';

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
} from '../verify/log/receipt.js';

// Monthly reports: that the cluster made and confirmed this very file.
export { verifyReport, type ReportRefusal, type VerifiedReport } from '../verify/report-receipt.js';

export { opensslFiles, type OpensslFiles } from '../verify/openssl-files.js';

// A moment: whether a clock was vouched for then, and whether the TSA was allowed to issue.
export {
  judgeMoment,
  type Asked,
  type ClockAnswer,
  type FailedAudit,
  type IssuingAnswer,
  type JudgedMoment,
  type MomentRefusal,
  type SignerAnswer,
  type GroupMember,
} from '../verify/moment/index.js';
export type { DisprovedAccuracy } from '../verify/moment/accuracy.js';
export type { Basis } from '../verify/moment/basis.js';
export type { RecordAnswer } from '../verify/moment/recording.js';
export { decodeSupplement, type Supplement } from '../verify/moment/supplement.js';
export {
  BRACKET_VERSION,
  DOUBTED_BRACKET_VERSION,
  decodeBracket,
  encodeBracket,
  type Bracket,
} from '../verify/moment/bracket.js';
export { STOPS_SETTLE_AFTER, type Restriction } from '../verify/moment/restriction.js';
export { readTimeStampToken, type TimeStampToken, type UnitCertificate } from '../verify/time-stamp-token.js';
export { decodeUnits, encodeUnits, type SaltedUnits, type Units } from '../verify/moment/units.js';

// The answer about a moment or a certificate, including later doubts, and its messages in English and Japanese.
export { answerOfRefusal, type Answer, type Judged, type Missing } from '../verify/answer/answer.js';
export { basisNames } from '../verify/answer/basis-messages.js';
export { judgeCertificate, type JudgedCertificate } from '../verify/answer/certificate.js';
export type { Findings } from '../verify/answer/findings.js';
export {
  describeCertificate,
  describeMoment,
  describeRefusal,
  type AnswerWords,
} from '../verify/answer/messages.js';
export { doubtsAbout, type Doubt, type DoubtCause, type DoubtQuery } from '../verify/doubts/doubt.js';
export type { Closing } from '../verify/doubts/closing.js';
export type { Contradiction } from '../verify/doubts/histories.js';
export { verifyDoubts, type DoubtsRefusal, type VerifiedDoubts } from '../verify/doubts/file.js';

// Time-stamped documents: whether each token is for its document, and the answer for it.
export { checkDocuments, documentResults, type CheckOptions } from '../documents/check.js';
export { evidenceJudge, type EvidenceJudge, type EvidenceSummary } from '../verify/coverage/judge.js';
export { encodeProofFile } from '../verify/proof/file.js';
export { EvidencePool, type AddedEvidence, type PoolOptions } from '../verify/proof/pool.js';
export { combineJudges } from '../documents/combine-judges.js';
export type { Theft } from '../verify/answer/several-taas.js';
export type { Stance } from '../verify/answer/stance.js';
export {
  verdictOfMoment,
  type OtherTaa,
  type TaaName,
  type TokenJudge,
  type TokenVerdict,
} from '../verify/answer/token-verdict.js';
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
} from '../documents/rows.js';
export { blobSource, bytesSource, type ByteSource, type DocumentFile } from '../documents/source.js';
export { columnTitles, notJudgedNote, rowCells, totalsText } from '../documents/table.js';

// Outside time-stamps: since when the audits of an answer have existed, under roots that the caller trusts.
export {
  judgeAnchors,
  readAnchorsFile,
  type AuditAnchor,
  type JudgedAnchors,
  type ProvingAnchor,
} from '../verify/moment/anchors.js';
export { describeAnchors } from '../verify/answer/anchor-messages.js';

// The log: checkpoints of a cluster, and proofs in its tree.
export {
  CheckpointPolicyError,
  checkpointPolicy,
  logOrigin,
  verifierKeys,
  type CheckpointNode,
  type CheckpointPolicy,
  type CheckpointPolicyFacts,
} from '../verify/log/checkpoint-policy.js';
export {
  readCheckpoint,
  verifyCheckpoint,
  type Checkpoint,
  type CheckpointLines,
  type CheckpointReason,
  type CheckpointVerdict,
  type TimestampedLine,
} from '../verify/log/checkpoint.js';
export {
  EMPTY_ROOT,
  inclusionRoot,
  leafHash,
  nodeHash,
  verifyConsistency,
  verifyInclusion,
} from '../verify/log/merkle.js';
export {
  NoteError,
  formatNote,
  parseNote,
  parseVerifierKey,
  type Note,
  type NoteSignature,
} from '../verify/log/note.js';
export { formatTlogProof, parseTlogProof, type TlogProof } from '../verify/log/tlog-proof.js';

// The members and how they changed, followed from the genesis by signed orders and attesting checkpoints.
export {
  decodeMembershipSteps,
  followMembership,
  membershipTrust,
  type RecoveredBoundary,
  type FollowedMembership,
  type MembershipStep,
  type MembershipTrust,
} from '../verify/members/membership-chain.js';
export type { Member, Membership } from '../verify/members/membership.js';

// The genesis document: from it a verifier knows a cluster's nodes, keys, quorum and trust anchors.
export { GenesisError, verifyGenesis, type Genesis, type VerifiedGenesis } from '../verify/genesis.js';

// Identities, and the cryptography that is allowed.
export {
  IdentityError,
  formatIdentity,
  parseIdentity,
  type Identity,
  type Role,
} from '../verify/identity.js';
export {
  AlgorithmNotAllowedError,
  allowList,
  allowListExceptions,
  requireAllowed,
} from '../base/allow-list.js';
export { taaOids } from '../base/oids.js';

// The encoding of records.
export {
  CborError,
  decode as decodeCbor,
  encode as encodeCbor,
  type CborInput,
  type CborValue,
} from '../base/cbor.js';
export { CborReader, decodeMap } from '../base/cbor-reader.js';

export { nodeVerifier, sha256, type SignatureAlgorithm, type SignatureVerifier } from '../base/crypto.js';
