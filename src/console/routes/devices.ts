/** From what a node says of a device to what it means now. */

import type { Connection } from '../../operator/connection.js';
import { nameOf } from '../../operator/device-name.js';
import type { Client__Output } from '../../wire/gen/taa/v1/Client.js';
import { RpcError } from '../../wire/rpc-error.js';
import type { Device, DeviceState } from '../view/devices.js';
import { label } from './instants.js';

const seconds = (ns: bigint): number => Math.max(0, Number(ns) / 1e9);

/** @param now TAI ns */
export function deviceOf(client: Client__Output, now: bigint): Device {
  const state = stateOf(client, now);
  const [sequence, at] = [Number(client.certifiedSequence), BigInt(client.certifiedTaiNs)];
  const found = { low: Number(client.lastLowNs), high: Number(client.lastHighNs) };
  return {
    id: client.device,
    name: nameOf(client),
    subscriber: client.subscriber,
    state,
    certificate: sequence === 0 ? null : { sequence, at: label(at), ageS: seconds(now - at) },
    leaseLeftS: state === 'certified' ? seconds(BigInt(client.leaseEndTaiNs) - now) : null,
    // A measurement always has a width.
    found: found.low === 0 && found.high === 0 ? null : found,
  };
}

function stateOf(client: Client__Output, now: bigint): DeviceState {
  if (client.stopped || client.keys.every(({ suspended }) => suspended)) return 'stopped';
  if (client.lastSequence === '0') return 'new';
  if (client.failed || client.lastVerdict === 'VERDICT_FAIL') return 'failed';
  if (client.certifiedSequence === '0') return client.lastVerdict === 'VERDICT_PASS' ? 'unknown' : 'expired';
  if (client.leaseEndTaiNs === client.certifiedTaiNs) return 'audited';
  return now <= BigInt(client.leaseEndTaiNs) ? 'certified' : 'expired';
}

/** @throws RpcError NOT_FOUND */
export async function clientOf(connection: Connection, device: string): Promise<Client__Output> {
  const { value } = await connection.call('ListClients', { device });
  // To a node the empty id means all.
  const client = value.clients.find((each) => each.device === device);
  if (client === undefined) throw new RpcError('NOT_FOUND', 'there is no such device');
  return client;
}
