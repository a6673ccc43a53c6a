/** Describes the cluster's policy in words, for `taactl policy show` and for the person who approves a change of the policy. */

import type { Approval } from '#state-machine/model.js';
import {
  isGroup,
  plainKeys,
  policyEntries,
  protoNameOf,
  type PlainName,
  type PolicyChange,
} from '#state-machine/policy.js';
import type { PolicyKey } from '#state-machine/policy-keys.js';
import { formatNs } from '#base/time/duration-text.js';
import { formatSpan } from '../time-text.js';
import type { OrderChange } from './changes.js';
import type { Answer } from '../../cluster-client/messages.js';
import { auditPolicyOf } from '../../cluster-client/answers.js';

const signaturesText = ({ signatures, roles }: { signatures: number; roles: readonly string[] }): string =>
  signatures === 1 ? '1' : `${signatures}, approved by ${roles.join(', ')}`;

function valueText({ type }: PolicyKey, value: unknown): string {
  switch (type.kind) {
    case 'duration':
      return formatNs(value as bigint);
    case 'period':
      return formatSpan(value as bigint);
    case 'urls':
      return (value as readonly string[]).join(' ') || 'none';
    case 'approval':
      return signaturesText(value as Approval);
    case 'number':
    case 'text':
      return String(value);
  }
}

/** The values in force, in the shape of a policy. */
function valuesOf(message: Answer<'GetPolicy'>): Readonly<Record<keyof PolicyChange, unknown>> {
  const plain = plainKeys.map(([name]) => [name, message[protoNameOf(name)]]);
  return {
    ...(Object.fromEntries(plain) as Record<PlainName, unknown>),
    audit: message.audit === null ? {} : auditPolicyOf(message.audit),
    tokenAudit: { maxTokens: message.maxTokens, maxDelay: message.tokenMaxDelayNs },
    approvals: Object.fromEntries(message.approvals.map((approval) => [approval.orders, approval])),
    drillDays: Object.fromEntries(message.drillDays.map(({ drill, days }) => [drill, days])),
  };
}

/** The rows of `policy show`, apart from the version and the audit policy, which devices have too. */
export function policyRows(
  message: Answer<'GetPolicy'>,
): readonly (readonly [name: string, value: string])[] {
  const values = valuesOf(message);
  return policyEntries.flatMap(([name, entry]): (readonly [string, string])[] => {
    const value = values[name];
    if (name === 'approvals')
      return message.approvals.map((one) => [`signatures: ${one.orders}`, signaturesText(one)]);
    if (name === 'drillDays')
      return message.drillDays.map(({ drill, days }) => [`drill ${drill}`, `every ${days} days`]);
    if (name === 'tokenAudit' && message.maxTokens !== 0) {
      const delay = formatNs(message.tokenMaxDelayNs);
      return [['audits by token', `at most ${message.maxTokens} tokens, maximum delay ${delay}`]];
    }
    if (isGroup(entry) || value === 0 || value === 0n) return [];
    const texts =
      entry.type.kind === 'urls' ? (value as readonly string[]) : [valueText(entry, value) || '-'];
    return texts.map((text) => [entry.label, entry.phrase?.(text) ?? text]);
  });
}

/** What stands before the name of a key in a group, where that is not the name of the group. */
const prefixes: Readonly<Record<string, string>> = { audit: '', approvals: 'signatures: ' };

export function policyChanges(now: Answer<'GetPolicy'>, change: PolicyChange): readonly OrderChange[] {
  const values = valuesOf(now);
  const changed = (what: string, key: PolicyKey, before: unknown, after: unknown): OrderChange[] => {
    if (after === undefined) return [];
    const unset = key.type.kind === 'approval' ? '1' : null;
    const from = before === undefined ? unset : valueText(key, before);
    const to = valueText(key, after);
    return from === to ? [] : [{ what, from, to }];
  };
  return policyEntries.flatMap(([name, entry]) => {
    if (!isGroup(entry)) return changed(name, entry, values[name], change[name]);
    const before = values[name] as Record<string, unknown> | undefined;
    const after = change[name] as Record<string, unknown> | undefined;
    return Object.entries(entry.keys).flatMap(([inner, key]) =>
      changed(`${prefixes[name] ?? `${name}: `}${inner}`, key, before?.[inner], after?.[inner]),
    );
  });
}
