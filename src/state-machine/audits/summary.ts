/**
 * What the state keeps of a finished audit from version 8 on: its outcome, its leaves, and what identifies a repeated request. The readings
 * and the certificate are in the log. In the state they would make every snapshot eight times as large.
 */

import { equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import type { Audit, AuditPolicy, AuditSample, MeasurementFacts } from '../model.js';
import { withoutEvidence } from '../token-audits/encoding.js';
import { factsBody } from './measurement-facts.js';

/** A whole `Audit` has this type too, so its readers need not know the state machine's version. */
export interface AuditSummary extends Pick<
  Audit,
  'device' | 'sequence' | 'node' | 'leaf' | 'judgement' | 'policyVersion' | 'deadline' | 'outcome'
> {
  readonly facts: Pick<MeasurementFacts, 'session' | 'request' | 'seed' | 'tokenAudit'> & {
    /** An audit by token keeps the time of its first request, from which the next audit is scheduled. */
    readonly samples: readonly Pick<AuditSample, 't1'>[];
  };
  readonly policy: Pick<AuditPolicy, 'lease' | 'voidAfter'>;
  /** SHA-256 of the certificate, if one was issued. */
  readonly certificateHash?: Uint8Array | undefined;
}

/** True for every pending audit, and before version 8 for every finished one. */
export const isWhole = (audit: AuditSummary): audit is Audit => 'stage' in audit;

export const isPending = (audit: AuditSummary): audit is Audit & { readonly outcome: null } =>
  audit.outcome === null;

/** Summarises a device's finished audits, oldest first. Only the newest keeps a unit's key, which can be larger than all the rest. */
export const summariesOf = (audits: readonly AuditSummary[]): readonly AuditSummary[] =>
  audits
    .map((audit) => (isWhole(audit) ? summaryOf(withoutEvidence(audit)) : audit))
    .map((summary, at) => (at === audits.length - 1 ? summary : withoutUnitKey(summary)));

function summaryOf(audit: Audit): AuditSummary {
  const { device, sequence, node, leaf, judgement, policyVersion, deadline, outcome, certificate } = audit;
  const { session, request, seed, tokenAudit } = audit.facts;
  const samples = tokenAudit === undefined ? [] : audit.facts.samples.slice(0, 1).map(({ t1 }) => ({ t1 }));
  return {
    device,
    sequence,
    node,
    leaf,
    judgement,
    policyVersion,
    deadline,
    outcome,
    facts: { session, request, seed, tokenAudit, samples },
    policy: { lease: audit.policy.lease, voidAfter: audit.policy.voidAfter },
    certificateHash: certificate === null ? undefined : sha256(certificate),
  };
}

function withoutUnitKey(summary: AuditSummary): AuditSummary {
  const { tokenAudit } = summary.facts;
  if (tokenAudit?.unitKey === undefined) return summary;
  return { ...summary, facts: { ...summary.facts, tokenAudit: { ...tokenAudit, unitKey: undefined } } };
}

/** A node draws a new seed for each measurement. */
export const hasSeed = ({ facts }: AuditSummary, seed: Uint8Array | undefined): boolean =>
  seed !== undefined && facts.seed !== undefined && equalBytes(seed, facts.seed);

/** Whether `facts` repeat the measurement of this audit. */
export const hasMeasurement = (audit: AuditSummary, facts: MeasurementFacts): boolean =>
  isWhole(audit)
    ? equalBytes(encode(factsBody(audit.facts)), encode(factsBody(facts)))
    : hasSeed(audit, facts.seed);

export const hasCertificate = (audit: AuditSummary, der: Uint8Array): boolean =>
  isWhole(audit)
    ? audit.certificate !== null && equalBytes(audit.certificate, der)
    : audit.certificateHash !== undefined && equalBytes(audit.certificateHash, sha256(der));
