/** Finds a readable name for the device, site or subscriber that an order is about (its *target*). An order names a device only by an opaque id. */

import type { Order } from '#state-machine/orders/index.js';
import type { Connection } from '../../cluster-client/connection.js';
import { nameOf } from '../../cluster-client/device-lookup.js';
import type { Client } from '../../cluster-client/messages.js';
import { nullIfRpcError } from '../../cluster-client/refusals.js';
import { fetchClients } from '../../cluster-client/answers.js';
import type { Fields } from './text.js';

export interface Target {
  /** For example `tsa-1 (subscriber acme)` or `site osaka`. */
  readonly text: string;
  /** Present if the target is one registered device. */
  readonly client?: Client;
}

export const deviceLabel = (device: Pick<Client, 'identity' | 'subscriber'>): string =>
  `${nameOf(device)} (subscriber ${device.subscriber})`;

export const deviceTarget = (client: Client): Target => ({ text: deviceLabel(client), client });

export const targetFields = (target: Target | null): Fields =>
  target === null ? [] : [['target', target.text]];

/** The one device that the order names, if there is one. */
export function deviceIn(order: Order): string | undefined {
  if ('scope' in order) return order.scope.of === 'device' ? order.scope.name : undefined;
  return 'device' in order ? order.device : undefined;
}

export function withDevice(order: Order, device: string): Order {
  if ('scope' in order) return { ...order, scope: { of: 'device', name: device } };
  return 'device' in order ? { ...order, device } : order;
}

/** Null if the order is about the whole cluster, or no node tells the name. A missing name never keeps an order from being given. */
export const fetchTarget = (connection: Connection, order: Order): Promise<Target | null> =>
  targetOf(connection, order).catch(nullIfRpcError);

async function targetOf(connection: Connection, order: Order): Promise<Target | null> {
  const device = deviceIn(order);
  if (device !== undefined) return scopeTarget(connection, 'device', device);
  if ('scope' in order) return scopeTarget(connection, order.scope.of, order.scope.name);
  if (order.command === 'resumeService') {
    const { interruptions } = (await connection.call('ListInterruptions', {})).value;
    const ended = interruptions.find(({ leafIndex }) => Number(leafIndex) === order.service);
    return ended === undefined ? null : scopeTarget(connection, ended.scope, ended.name);
  }
  if ('doubt' in order) {
    const { doubts, proposed } = (await connection.call('ListDoubts', {})).value;
    const doubt = [...doubts, ...proposed].find(({ id }) => Number(id) === order.doubt);
    if (doubt === undefined) return null;
    return doubt.devices.length === 0 ? { text: 'all TSAs' } : devicesTarget(connection, doubt.devices);
  }
  if (order.command === 'releaseHeld') return devicesTarget(connection, order.devices);
  const text = nameIn(order);
  return text === null ? null : { text };
}

async function devicesTarget(connection: Connection, devices: readonly string[]): Promise<Target> {
  const clients = await fetchClients(connection);
  const labels = new Map(clients.map((client) => [client.device, deviceLabel(client)]));
  return { text: devices.map((device) => labels.get(device) ?? device).join(', ') };
}

function nameIn(order: Order): string | null {
  if ('identity' in order) return deviceLabel(order);
  if ('node' in order && typeof order.node === 'string') return `node ${order.node}`;
  if ('member' in order) return `node ${order.member.id}`;
  if ('name' in order) return `person ${order.name}`;
  return 'subscriber' in order && order.subscriber ? `subscriber ${order.subscriber}` : null;
}

async function scopeTarget(connection: Connection, of: string, name: string): Promise<Target | null> {
  if (of !== 'device') return { text: of === 'all' ? 'all subscribers' : `${of} ${name}` };
  // A name never changes, so it is not worth waiting for a quorum.
  const [client] = (await connection.call('ListClients', { device: name }, undefined, 'local')).value.clients;
  return client === undefined ? null : deviceTarget(client);
}
