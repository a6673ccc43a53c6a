/** Lists the values that an order about a device would change, before and after. */

import type { Order } from '#state-machine/orders/index.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import type { Connection } from '../../cluster-client/connection.js';
import type { OrderChange } from './changes.js';
import { formatNs } from '#base/time/duration-text.js';
import { fingerprintOf, fetchClients } from '../../cluster-client/answers.js';
import type { Client } from '../../cluster-client/messages.js';

export async function deviceChanges(connection: Connection, order: Order): Promise<readonly OrderChange[]> {
  if (order.command === 'registerClient')
    return [{ what: 'device', from: null, to: `${order.identity} of ${order.subscriber}` }];
  if (order.command === 'registerTokenClient')
    return [{ what: 'device', from: null, to: `${order.identity} of ${order.subscriber}, at ${order.url}` }];
  if (!('device' in order)) return [];
  const clients = await fetchClients(connection);
  const client = clients.find(({ device }) => device === order.device);
  if (client === undefined) return [{ what: `device ${order.device}`, from: 'not registered', to: null }];
  const state = (to: string | null) => [{ what: 'state', from: client.stopped ? 'stopped' : 'active', to }];
  switch (order.command) {
    case 'stopClient':
      return state('stopped');
    case 'releaseClient':
      return state('active');
    case 'deregisterClient':
      return state(null);
    case 'addCredential':
    case 'restoreCredential':
      return [keyChange(client, order.spki, 'in use')];
    case 'suspendCredential':
      return [keyChange(client, order.spki, 'suspended')];
    case 'revokeCredential':
      return [keyChange(client, order.spki, 'compromised')];
    case 'setDevicePolicy':
      return policyChanges(connection, client, order);
    default:
      return tokenLogChanges(client, order);
  }
}

function tokenLogChanges(client: Client, order: Order): readonly OrderChange[] {
  if (order.command === 'setTokenQuota')
    return [
      { what: 'tokens a second', from: String(client.tokenRate), to: String(order.rate) },
      { what: 'tokens at once', from: String(client.tokenBurst), to: String(order.burst) },
    ];
  if (order.command === 'setListPublication')
    return [
      {
        what: 'token lists, which show its volume',
        from: client.publishesLists ? 'public' : 'private',
        to: order.choice,
      },
    ];
  const recording = order.command === 'registerUnits' ? (order.recording ?? []) : [];
  return recording.map((key) => ({
    what: `unit key ${hexOf(key).slice(0, 16)}`,
    from: null,
    to: 'recording, for ever; no lease unless the device records',
  }));
}

function keyChange({ keys }: Client, spki: Uint8Array, to: string): OrderChange {
  const key = keys.find((each) => equalBytes(each.spki, spki));
  const from =
    key === undefined ? null : key.compromised ? 'compromised' : key.suspended ? 'suspended' : 'in use';
  return { what: `key ${fingerprintOf(spki).slice(0, 16)}`, from, to };
}

const lengths = ['limit', 'interval', 'maxDelay', 'certificateLife', 'lease', 'voidAfter'] as const;

/** Also shows exceptions that end because the order does not repeat them, which is easily overlooked. */
async function policyChanges(
  connection: Connection,
  { policy: now, tokenAudit }: Client,
  { policy: exceptions, maxTokens }: Order<'setDevicePolicy'>,
): Promise<readonly OrderChange[]> {
  const { audit, maxTokens: usualTokens, tokenMaxDelayNs } = (await connection.call('GetPolicy', {})).value;
  if (now === null || audit === null) return [];
  const usual = tokenAudit === null ? audit : { ...audit, maxDelayNs: tokenMaxDelayNs, leaseNs: 0n };
  const fromTokens = tokenAudit?.maxTokens;
  const toTokens = maxTokens ?? usualTokens;
  const budget: readonly OrderChange[] =
    fromTokens === undefined || fromTokens === toTokens
      ? []
      : [{ what: 'maxTokens', from: String(fromTokens), to: String(toTokens) }];
  const changed = lengths.flatMap((what) => {
    const from = now[`${what}Ns`];
    const to = exceptions[what] ?? usual[`${what}Ns`];
    return from === to ? [] : [{ what, from: formatNs(from), to: formatNs(to) }];
  });
  return [...changed, ...budget];
}
