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
 * Only `Verifier` gives answers. The other exports read or verify one format each.
 */

import '#base/node-version/throw-if-old.js';

// The entry: may I rely on this document, or on this audit certificate?
export { TrustError } from './entry/trust.js';
export type { FailureCause } from './fetching/faults.js';
export type { FailedRead, ReadWarning } from './entry/published/visit.js';
export { Verifier, type AddedFile } from './entry/verifier.js';
export type {
  PublishedTaa,
  FetchCrl,
  ReadPublished,
  RootsOnlyOptions,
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
export type { Answer } from '#evidence/moment/rules/answer.js';
export type { Overdue } from '#evidence/age/overdue.js';
export type { Basis } from '#evidence/moment/basis.js';
export type { RefusalFields } from './documents/output/refusal.js';
export type { DocumentWarning, Integrity, RowAnswer, StampKind } from './documents/rows.js';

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

// Time-stamp tokens, and the files that hold the evidence about them.
export { readTimeStampToken, type TimeStampToken, type UnitCertificate } from '#evidence/time-stamp-token.js';
export {
  BRACKET_VERSION,
  DOUBTED_BRACKET_VERSION,
  decodeBracket,
  encodeBracket,
  type Bracket,
} from '#evidence/moment/bracket.js';
export { decodeSupplement, type Supplement } from '#evidence/moment/supplement.js';
export { decodeUnits, encodeUnits, type SaltedUnits, type Units } from '#evidence/moment/units.js';
export { readAnchorsFile } from '#evidence/moment/anchors.js';
export { encodeProofFile } from '#evidence/proof/file.js';

// Doubts files: what became known about keys, clocks and lost records.
export type { Closing } from '#evidence/doubts/closing.js';
export type { Doubt, DoubtCause } from '#evidence/doubts/doubt.js';
export { verifyDoubts, type DoubtsRefusal, type VerifiedDoubts } from '#evidence/doubts/file.js';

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
