/**
 * The expensive part of checking a record, which needs no earlier record and can therefore run ahead on any thread: signatures, tokens and
 * certificates. Only successes are reported. After a failure, `RecordChecks` (./record-checks.ts) repeats the work on the main thread, so its
 * results never depend on what was done here. Results are small, because the main thread has to deserialise each of them.
 */

import { commonOf } from '#state-machine/records/index.js';
import { readFacts } from '#state-machine/audits/measurement-facts.js';
import { publishedSize } from '#state-machine/token-audits/evidence.js';
import { CborReader, orNull } from '#base/cbor-reader.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Certificate } from '#base/x509.js';
import { claimsOf, type MeasurementClaims } from '#evidence/certificate/claims.js';
import { isSignatureValid } from '#evidence/certificate/cms.js';
import { verifyExceptSignature } from '#evidence/certificate/signed-statement.js';
import { isSignedByOneOf, statesReadings } from '#evidence/device-statements.js';
import type { Genesis } from '#evidence/genesis.js';
import { certificateIn, recordOf } from '#evidence/log/audit-records.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { tokenFault, type TokenMeasurement } from '#evidence/token/audit.js';
import type { DeviceKeys } from './devices.js';
import { certifiedTermsOf, type CertifiedTerms } from './judgements.js';
import type { VerifiedTokens } from './token-audits.js';

/** At most one field is present. */
export interface Precheck {
  /** The id of the key that signed the readings of a measurement. Whether the device had it at that point is still to be checked. */
  readonly signedWith?: number;
  readonly tokens?: VerifiedTokens;
  readonly certificate?: VerifiedCertificate;
}

/** A certificate that verifies under the trust anchors of the genesis. */
export interface VerifiedCertificate {
  readonly claims: MeasurementClaims;
  readonly terms: CertifiedTerms;
  readonly signer: Certificate;
}

export type PrecheckTrust = Pick<Genesis, 'clusterId' | 'trustAnchors'>;

/** Who probably signed the next records, according to the records so far. */
export interface ExpectedSigners {
  readonly keys: DeviceKeys;
  /** The signature policies of all memberships. Only the last one is tried. */
  readonly policies: readonly CheckpointPolicy[];
}

/** The part of a precheck that verifies signatures. */
type SignatureCheck = () => Precheck | null;

/**
 * Reads all leaves first, and then verifies all their signatures. In turns, the parsers and OpenSSL would evict each other from the
 * processor's caches, which takes a fifth longer.
 * @returns a result for each leaf
 */
export function precheck(
  leaves: readonly Uint8Array[],
  trust: PrecheckTrust,
  signers: ExpectedSigners,
): readonly (Precheck | null)[] {
  const checks = leaves.map((leaf) => orNull(() => prepare(leaf, trust, signers)));
  return checks.map((check) => check?.() ?? null);
}

/** @throws CborError */
function prepare(leaf: Uint8Array, trust: PrecheckTrust, signers: ExpectedSigners): SignatureCheck | null {
  const record = recordOf(leaf);
  if (record === null) return null;
  const { type } = commonOf(record);
  if (type === 'measurement')
    return prepareMeasurement(new CborReader(record, 'measurement'), trust, signers);
  const der = type === 'certificate' ? certificateIn(record)?.der : undefined;
  return der === undefined ? null : prepareCertificate(der, trust);
}

function prepareCertificate(der: Uint8Array, trust: PrecheckTrust): SignatureCheck | null {
  const read = verifyExceptSignature(der, trust, nodeVerifier);
  if (read === null) return null;
  const { data } = read;
  const certificate = {
    claims: claimsOf(read.statement),
    terms: certifiedTermsOf(read.statement),
    signer: data.signer,
  };
  return () => (isSignatureValid(data, nodeVerifier) ? { certificate } : null);
}

/** @throws CborError */
function prepareMeasurement(
  record: CborReader,
  { clusterId }: PrecheckTrust,
  { keys, policies }: ExpectedSigners,
): SignatureCheck | null {
  const facts = readFacts(record);
  const node = record.text('node');
  const { device, run, seed, clientStatement, clientSignature, tokenAudit } = facts;
  if (tokenAudit !== undefined)
    return () => precheckTokens(clusterId, node, { ...facts, tokenAudit }, policies);
  if (seed === undefined || !statesReadings(clusterId, facts, { node, run, seed })) return null;
  return () => {
    // After a rotation the device has both keys, and uses the newer one.
    const key = keys
      .get(device)
      ?.findLast(({ spki }) => isSignedByOneOf([spki], clientStatement, clientSignature, nodeVerifier));
    return key === undefined ? null : { signedWith: key.id };
  };
}

function precheckTokens(
  clusterId: string,
  node: string,
  measured: TokenMeasurement,
  policies: readonly CheckpointPolicy[],
): Precheck | null {
  const policy = policies.at(-1);
  const size = policy && publishedSize(measured.tokenAudit.checkpoint, () => policy, nodeVerifier);
  if (size == null || tokenFault(clusterId, node, measured, nodeVerifier) !== null) return null;
  return { tokens: { size, policy: policies.length - 1 } };
}
