/**
 * Derives the statement to be certified from the committed facts of an audit. Every node derives the same bytes, so
 * that apply can compare a certificate with them instead of trusting the node that signed it.
 */

import { NS_PER_S, durNs, taiNs, type DurNs, type TaiNs } from '#base/time/types.js';
import { civilFromDays } from '#base/time/utc-label.js';
import type { ClockConfirmation } from '#evidence/certificate/confirmation.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { isAllowed } from '#base/allow-list.js';
import { posixSeconds } from '#base/calendar.js';
import type { Genesis } from '#evidence/genesis.js';
import { readSignedData } from '#evidence/certificate/cms.js';
import { issuerFault, keyFault, memberFault } from '#evidence/members/member-fault.js';
import type { Member } from '#evidence/members/membership.js';
import {
  StatementError,
  differenceOf,
  encodeStatement,
  midpoint,
  type LabelledInstant,
  type TimeAuditStatement,
} from '#evidence/certificate/statement.js';
import {
  assembleStatement,
  isStatementBy,
  statementToBeSigned,
} from '#evidence/certificate/signed-statement.js';
import { parseCertificate, parseCertificateCached, type Certificate } from '#base/x509.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import type { Audit, Device } from '../model.js';
import { bestSample, measuredAt } from './verdict.js';
import { resolutionOf } from '#evidence/token/audit.js';

/** The first and the last second in which something is valid. */
export type Validity = Pick<Certificate, 'notBefore' | 'notAfter'>;

/** How a statement is encoded, signed and checked: `statementCodec`, or a cheap substitute in the simulator. */
export interface StatementCodec {
  /** Deterministic content. @throws StatementError when the statement contradicts itself */
  encode(statement: TimeAuditStatement): Uint8Array;
  /** The bytes that the issuing key signs. */
  toBeSigned(content: Uint8Array, signerCertificate: Uint8Array): Uint8Array;
  /** The certificate, from content and signature. */
  assemble(content: Uint8Array, signerCertificate: Uint8Array, signature: Uint8Array): Uint8Array;
  /** Extracts the signer's X.509 certificate from an audit certificate. */
  signerOf(der: Uint8Array): Uint8Array;
  /** Whether `der` is the certificate over exactly this content, signed by this certificate's key. Never throws. */
  check(
    der: Uint8Array,
    content: Uint8Array,
    signerCertificate: Uint8Array,
    verifier: SignatureVerifier,
  ): boolean;
  validity(signerCertificate: Uint8Array): Validity;
  /** The key of a certificate, DER SubjectPublicKeyInfo; null if it cannot be read. Never throws. */
  keyOf(signerCertificate: Uint8Array): Uint8Array | null;
  /**
   * Why the statements of a new member would not verify, or null. Never throws.
   * @param time the cluster time at which its certificate chain must be valid; null for the later of the certificate's start and the
   * cluster's creation
   */
  memberFault(
    member: Member,
    genesis: Genesis,
    time: TaiNs | null,
    verifier: SignatureVerifier,
  ): string | null;
}

/** The format in docs/reference/formats.md: this project's schema inside CMS SignedData. */
export const statementCodec: StatementCodec = {
  encode: encodeStatement,
  toBeSigned: statementToBeSigned,
  assemble: (content, signerCertificate, signature) =>
    assembleStatement(content, signerCertificate, signature),
  signerOf: (der) => readSignedData(der).signer.der,
  check: isStatementBy,
  validity: parseCertificateCached,
  keyOf: (der) => readUnitCertificate(der)?.spki ?? null,
  memberFault: (member, { clusterId, trustAnchors, createdAt, taiMinusUtc }, time, verifier) => {
    // Before the first stamp, cluster time is zero. The TAI − UTC of the genesis is precise enough here.
    const least = posixSeconds(time !== null && time > createdAt ? time : createdAt, taiMinusUtc);
    const chainFault = (): string | null => {
      const begins = time === null ? parseCertificate(member.issuingCertificate).notBefore : 0;
      return issuerFault(member, trustAnchors, Math.max(least, begins), verifier);
    };
    const tls =
      member.tlsKey === null ? null : keyFault(`the TLS key of ${member.id}`, member.tlsKey, isTlsKey);
    return tls ?? memberFault(clusterId, member) ?? chainFault();
  },
};

const isTlsKey = (algorithm: string): boolean => isAllowed(algorithm, 'tls');

/** What a statement needs in addition to the audit. */
export interface StatementContext {
  readonly clusterId: string;
  /** The site of the measuring node. */
  readonly site: string;
  readonly device: Pick<Device, 'subscriber'>;
}

/** The last content that was made. The measuring node asks three times in a row: to sign, to see that nothing changed, and to assemble. */
let last: { readonly inputs: readonly unknown[]; readonly content: Uint8Array | null } | null = null;

/** The content to certify, or null when the facts make no consistent statement. The caller must not change it. */
export function contentOf(audit: Audit, context: StatementContext, codec: StatementCodec): Uint8Array | null {
  // All of these are immutable, so comparing them by identity is enough.
  const inputs = [audit, codec, context.clusterId, context.site, context.device];
  if (last?.inputs.every((input, at) => input === inputs[at]) !== true)
    last = { inputs, content: encodeContent(audit, context, codec) };
  return last.content;
}

function encodeContent(audit: Audit, context: StatementContext, codec: StatementCodec): Uint8Array | null {
  try {
    const statement = statementOf(audit, context);
    return statement === null ? null : codec.encode(statement);
  } catch (error) {
    if (error instanceof StatementError) return null;
    throw error;
  }
}

/**
 * Whether the node's own certificate was valid when it measured, which is what verifiers check
 * (src/evidence/certificate/signed-statement.ts). Its chain was verified when the node became a member, and a CA issues no
 * certificate that outlives its own.
 */
export function wasSignerValid({ facts }: Audit, { notBefore, notAfter }: Validity): boolean {
  const best = bestSample(facts.samples);
  if (best === null) return false;
  const at = posixSeconds(taiNs(measuredAt(facts, best).latest), facts.taiMinusUtc);
  return notBefore <= at && at <= notAfter;
}

/** Null for a measurement without samples. */
export function statementOf(audit: Audit, context: StatementContext): TimeAuditStatement | null {
  const { facts, judgement, policy, terms } = audit;
  const best = bestSample(facts.samples);
  if (best === null) return null;
  const when = measuredAt(facts, best);
  const measured = { earliest: taiNs(when.earliest), latest: taiNs(when.latest) };
  const from = midpoint(measured);
  const unitKey = facts.tokenAudit?.unitKey;
  const label = (tai: TaiNs): LabelledInstant => ({ tai, utc: utcLabel(tai, facts.taiMinusUtc) });
  return {
    clusterId: context.clusterId,
    policy: { oid: terms.policyOid, version: audit.policyVersion },
    serial: audit.leaf,
    measurementLeafHash: audit.leafHash,
    source: {
      oid: terms.sourceOid === '' ? null : terms.sourceOid,
      name: terms.sourceName,
    },
    auditor: { node: audit.node, site: context.site },
    audited: { device: audit.device, subscriber: context.device.subscriber, distinguishedName: null },
    sequence: audit.sequence,
    measuredAt: { ...measured, taiMinusUtc: facts.taiMinusUtc, utc: label(from).utc },
    result: differenceOf(judgement.low, judgement.high),
    legs: {
      tsaMinusTaa: {
        ...differenceOf(judgement.tsaLow, judgement.tsaHigh),
        delay: judgement.delay,
        samples: facts.samples.length,
        timescale: facts.timescale,
      },
      taaMinusUtc: differenceOf(facts.taaLow, facts.taaHigh),
    },
    limits: { offset: policy.limit, delay: policy.maxDelay },
    verdict: judgement.verdict,
    assumptions: { rhoPpb: facts.rhoPpb },
    clock: {
      state: facts.clockState,
      epoch: facts.clockEpoch,
      leap: facts.leap,
      unmonitored: facts.unmonitored,
    },
    confirmation: confirmationOf(audit),
    ...(unitKey && {
      tokenAudit: {
        method: 'rfc3161',
        resolution: durNs(resolutionOf(facts.samples)),
        unit: sha256(unitKey),
      },
    }),
    ...(facts.outage && { outage: facts.outage }),
    validity: { from: label(from), to: label(taiNs(from + policy.certificateLife)) },
    lease: leaseOf(audit),
    extensions: [],
  };
}

/** Null if the audit is unconfirmed, or its facts lack the optional `anomaly`. */
function confirmationOf({ confirmedBy, facts }: Audit): ClockConfirmation | null {
  if (confirmedBy === null || facts.anomaly === undefined) return null;
  return { by: confirmedBy, peers: facts.peers, anomaly: facts.anomaly };
}

/** How long a certificate permits the device to issue: the lease if the verdict is `pass`, otherwise zero. */
export const leaseOf = (audit: Pick<Audit, 'judgement' | 'policy'>): DurNs =>
  audit.judgement.verdict === 'pass' ? audit.policy.lease : durNs(0n);

const pad = (value: number | bigint, width: number): string => value.toString().padStart(width, '0');

/**
 * The UTC label of an instant for a given TAI − UTC. It cannot be within an inserted second: ./verdict.ts rejects
 * measurements there, because the offset alone does not tell 23:59:60 from 00:00:00.
 */
function utcLabel(tai: TaiNs, taiMinusUtc: number): string {
  const utc = tai - BigInt(taiMinusUtc) * NS_PER_S;
  const seconds = utc >= 0n ? utc / NS_PER_S : -((NS_PER_S - 1n - utc) / NS_PER_S);
  const days = Number(seconds >= 0n ? seconds / 86_400n : -((86_399n - seconds) / 86_400n));
  const ofDay = Number(seconds) - days * 86_400;
  const { year, month, day } = civilFromDays(days);
  const clock = [Math.floor(ofDay / 3600), Math.floor(ofDay / 60) % 60, ofDay % 60];
  return `${pad(year, 4)}-${pad(month, 2)}-${pad(day, 2)}T${clock.map((part) => pad(part, 2)).join(':')}.${pad(utc - seconds * NS_PER_S, 9)}Z`;
}
