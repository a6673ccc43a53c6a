/** Extracts from a node's reply the facts that decide a device's condition, such as whether the device may issue. */

import type { ConditionFacts } from '#state-machine/audits/device-condition.js';
import type { Client } from './messages.js';

export function conditionFactsIn(client: Client): ConditionFacts {
  const { keys, held, stopped, failed, tokenAudit } = client;
  const sequence = Number(client.certifiedSequence);
  const at = client.certifiedTaiNs;
  return {
    keys,
    held,
    stopped,
    failed,
    byToken: tokenAudit != null,
    interval: client.policy?.intervalNs ?? 0n,
    certified: sequence === 0 ? null : { sequence, at, lease: client.leaseEndTaiNs - at },
    lastSequence: Number(client.lastSequence),
    lastVerdict: client.lastVerdict,
    lastReason: tokenAudit?.lastReason ?? '',
    lastAuditAt: client.lastAuditTaiNs || null,
  };
}
