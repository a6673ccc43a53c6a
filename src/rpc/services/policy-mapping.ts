/** The policy as `GetPolicy` sends it, with the defaults of the keys that nobody has set. */

import {
  plainKeys,
  policyValue,
  protoNameOf,
  tokenPolicyOf,
  type ClusterPolicy,
  type ProtoName,
} from '#state-machine/policy.js';
import { auditPolicyToProto } from '#platform/wire/mapping/common.js';
import type { GetPolicyResponse } from '#platform/wire/gen/taa/v1/GetPolicyResponse.js';

export function policyToProto(policy: ClusterPolicy): GetPolicyResponse {
  // This type does not compile while admin.proto lacks the field of a policy key.
  const plain: Pick<GetPolicyResponse, ProtoName> = Object.fromEntries(
    plainKeys.map(([name]) => {
      const value = policyValue(policy, name);
      return [protoNameOf(name), typeof value === 'bigint' ? value.toString() : value];
    }),
  );
  const { maxTokens, maxDelay } = tokenPolicyOf(policy);
  return {
    ...plain,
    version: policy.version,
    audit: auditPolicyToProto(policy.audit),
    maxTokens,
    tokenMaxDelayNs: maxDelay.toString(),
    approvals: Object.entries(policy.approvals ?? {}).map(([orders, { signatures, roles }]) => ({
      orders,
      signatures,
      roles: [...roles],
    })),
    drillDays: Object.entries(policy.drillDays ?? {}).map(([drill, days]) => ({ drill, days })),
  };
}
