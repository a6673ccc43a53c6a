/** Reads the facts of a device's condition from a node's answer. */

import type { ConditionFacts } from '#state-machine/audits/device-condition.js';
import type { Client__Output } from '#platform/wire/gen/taa/v1/Client.js';

const verdicts = {
  VERDICT_PASS: 'pass',
  VERDICT_FAIL: 'fail',
  VERDICT_INCONCLUSIVE: 'inconclusive',
  VERDICT_UNSPECIFIED: null,
} as const;

export function conditionFactsIn(client: Client__Output): ConditionFacts {
  const { keys, held, stopped, failed, tokenAudit } = client;
  const sequence = Number(client.certifiedSequence);
  const at = BigInt(client.certifiedTaiNs);
  return {
    keys,
    held,
    stopped,
    failed,
    byToken: tokenAudit != null,
    interval: BigInt(client.policy?.intervalNs ?? 0),
    certified: sequence === 0 ? null : { sequence, at, lease: BigInt(client.leaseEndTaiNs) - at },
    lastSequence: Number(client.lastSequence),
    lastVerdict: verdicts[client.lastVerdict],
    lastReason: tokenAudit?.lastReason ?? '',
    lastAuditAt: BigInt(client.lastAuditTaiNs) || null,
  };
}
