/** Decodes the response of the gRPC call ListAudits into one row for each past audit (src/platform/wire/past-audits.ts). */

import { MalformedMessage } from '#platform/wire/malformed.js';
import type { PastAuditMessage } from '#platform/wire/past-audits.js';
import { countOf } from '#platform/wire/fields.js';
import type { Answer } from '../messages.js';

type ListedAudit = Answer<'ListAudits'>['audits'][number];

/** @throws MalformedMessage */
export function pastAuditOf(audit: ListedAudit): PastAuditMessage {
  const { measured, verdict, end } = audit;
  if (verdict === null) throw new MalformedMessage('verdict', 'an audit has one');
  return {
    sequence: countOf('sequence', audit.sequence),
    leaf: countOf('leaf_index', audit.leafIndex),
    node: audit.node,
    found: measured && {
      earliest: measured.earliestTaiNs,
      latest: measured.latestTaiNs,
      low: measured.lowNs,
      high: measured.highNs,
    },
    verdict,
    reason: audit.reason,
    limit: audit.limitNs,
    interval: audit.intervalNs,
    lease: audit.leaseNs,
    certificateLife: audit.certificateLifeNs,
    policyVersion: countOf('policy_version', audit.policyVersion),
    recorded: audit.recordedTaiNs,
    taiMinusUtc: audit.taiMinusUtcS,
    unitKey: audit.unitKey,
    end: end && endOf(end),
  };
}

function endOf({
  leafIndex,
  recordedTaiNs,
  voided,
}: NonNullable<ListedAudit['end']>): PastAuditMessage['end'] {
  const at = { leaf: countOf('leaf_index', leafIndex), recorded: recordedTaiNs };
  return voided === '' ? { kind: 'certified', ...at } : { kind: 'voided', ...at, reason: voided };
}
