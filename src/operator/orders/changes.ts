/** Lists the values that an order would change, before and after, for its approver. */

import type { PolicyChange } from '../../state-machine/policy.js';
import type { Approval } from '../../state-machine/model.js';
import type { Order } from '../../state-machine/orders/index.js';
import { hexOf } from '../../base/bytes.js';
import { fingerprintOf } from '../../client/answers.js';
import type { Connection } from '../../client/connection.js';
import type { GetPolicyResponse__Output } from '../../wire/gen/taa/v1/GetPolicyResponse.js';
import { deviceChanges } from './device-changes.js';
import { formatNs } from '../../time/duration-text.js';
import { formatSpan } from '../time-text.js';

export interface OrderChange {
  readonly what: string;
  /** Null if the value does not exist. */
  readonly from: string | null;
  readonly to: string | null;
}

export async function changesOf(connection: Connection, order: Order): Promise<readonly OrderChange[]> {
  switch (order.command) {
    case 'setClusterPolicy':
      return policyChanges((await connection.call('GetPolicy', {})).value, order.change);
    case 'registerPerson':
      return [{ what: `person ${order.name}`, from: null, to: order.role }];
    case 'registerSubscriberPerson':
      return [{ what: `person ${order.name}`, from: null, to: `reads the data of ${order.subscriber}` }];
    case 'setPersonTlsKey':
      return [{ what: `TLS key of ${order.name}`, from: null, to: fingerprintOf(order.spki) }];
    case 'suspendPerson':
      return [{ what: `person ${order.name}`, from: 'may give orders', to: 'suspended' }];
    case 'restorePerson':
      return [{ what: `person ${order.name}`, from: 'suspended', to: 'may give orders' }];
    case 'addNode':
      return [{ what: `node ${order.member.id}`, from: null, to: placeOf(order.member) }];
    case 'removeNode':
      return [{ what: `node ${order.node}`, from: 'member', to: null }];
    case 'replaceNode':
      return [
        { what: `node ${order.node}`, from: 'member', to: null },
        { what: `node ${order.member.id}`, from: null, to: placeOf(order.member) },
      ];
    case 'distrustRoot':
      return [{ what: `root with the key ${hexOf(order.key)}`, from: 'trusted', to: 'distrusted for good' }];
    case 'recordKeyLoss':
      return [{ what: `key ${hexOf(order.key)}`, from: 'retired', to: 'lost' }];
    case 'setCoverage':
      return [
        {
          what: `gaps and doubts of ${order.device}`,
          from: order.choice === 'public' ? 'private' : 'public',
          to: order.choice,
        },
      ];
    case 'promoteNode':
      return [{ what: `node ${order.node}`, from: 'standby', to: 'full' }];
    case 'preferSite': {
      const { preferredSite } = (await connection.call('GetStatus', {})).value;
      return [{ what: 'preferred site', from: preferredSite === '' ? null : preferredSite, to: order.site }];
    }
    case 'raiseVersion': {
      const { stateMachineVersion } = (await connection.call('GetStatus', {})).value;
      return [{ what: 'state machine', from: String(stateMachineVersion), to: String(order.version) }];
    }
    case 'addDoubt':
    case 'confirmDoubt':
    case 'correctDoubt':
    case 'withdrawDoubt':
    case 'enterDoubts':
      return (await import('./doubt-changes.js')).doubtChanges(connection, order);
    default:
      return deviceChanges(connection, order);
  }
}

const placeOf = ({ kind, site }: { readonly kind: string; readonly site: string }): string =>
  `${kind} at ${site}`;

const auditFields = {
  limit: 'limitNs',
  interval: 'intervalNs',
  maxDelay: 'maxDelayNs',
  certificateLife: 'certificateLifeNs',
  lease: 'leaseNs',
  voidAfter: 'voidAfterNs',
} as const;

export function policyChanges(now: GetPolicyResponse__Output, change: PolicyChange): readonly OrderChange[] {
  const found: OrderChange[] = [];
  const add = (what: string, from: string | null, to: string | undefined): void => {
    if (to !== undefined && to !== from) found.push({ what, from, to });
  };
  for (const [name, field] of Object.entries(auditFields)) {
    const to = change.audit[name as keyof typeof auditFields];
    const from = now.audit === null ? null : formatNs(BigInt(now.audit[field]));
    add(name, from, to === undefined ? undefined : formatNs(to));
  }
  const { taaAlarm, taaStop, approvals } = change;
  add('taaAlarm', formatNs(BigInt(now.taaAlarmNs)), taaAlarm === undefined ? undefined : formatNs(taaAlarm));
  add('taaStop', formatNs(BigInt(now.taaStopNs)), taaStop === undefined ? undefined : formatNs(taaStop));
  for (const name of ['suspensionNotice', 'terminationNotice', 'keyLife'] as const) {
    const to = change[name];
    add(name, formatSpan(BigInt(now[`${name}Ns`])), to === undefined ? undefined : formatSpan(to));
  }
  for (const name of ['confirmBy', 'policyOid', 'sourceOid', 'sourceName'] as const)
    add(name, now[name], change[name]);
  const { maxTokens, maxDelay } = change.tokenAudit ?? {};
  add('tokenAudit: maxTokens', String(now.maxTokens), maxTokens?.toString());
  add(
    'tokenAudit: maxDelay',
    formatNs(BigInt(now.tokenMaxDelayNs)),
    maxDelay === undefined ? undefined : formatNs(maxDelay),
  );
  if (change.anchors !== undefined)
    add('anchors', now.anchors.join(' ') || 'none', change.anchors.join(' ') || 'none');
  add('reportDay', String(now.reportDay), change.reportDay?.toString());
  for (const [name, days] of Object.entries(change.drillDays ?? {})) {
    const known = now.drillDays.find(({ drill }) => drill === name);
    add(`drillDays: ${name}`, known === undefined ? null : String(known.days), String(days));
  }
  for (const [orders, { signatures, roles }] of Object.entries(approvals ?? {}) as [string, Approval][]) {
    const known = now.approvals.find((approval) => approval.orders === orders);
    const from = known === undefined ? '1' : signaturesText(known.signatures, known.roles);
    add(`signatures: ${orders}`, from, signaturesText(signatures, roles));
  }
  return found;
}

export const signaturesText = (signatures: number, roles: readonly string[]): string =>
  signatures === 1 ? '1' : `${signatures}, approved by ${roles.join(', ')}`;
