/** Derives a device's current state from a node's ListClients answer. */

import type { Connection } from '../../operator/connection.js';
import { MAX_INTERVALS_APART } from '../../verify/moment/clock.js';
import type { Client__Output } from '../../wire/gen/taa/v1/Client.js';
import { RpcError } from '../../wire/rpc-error.js';
import type { Device, DeviceState } from '../view/devices.js';
import { label } from './instants.js';
import type { Survey } from './survey.js';
import { nameOf } from '../../operator/device-lookup.js';

/** A device is silent once this many audits in a row are missing, and its lease has ended. */
const MISSED_AUDITS = 3n;

type Present = Pick<Survey, 'now' | 'isCurrent'>;

const seconds = (ns: bigint): number => Math.max(0, Number(ns) / 1e9);

export function deviceOf(client: Client__Output, present: Present): Device {
  const { now } = present;
  const state = stateOf(client, present);
  const audited = lastAuditOf(client);
  const [sequence, at] = [Number(client.certifiedSequence), BigInt(client.certifiedTaiNs)];
  const found = { low: Number(client.lastLowNs), high: Number(client.lastHighNs) };
  return {
    id: client.device,
    name: nameOf(client),
    subscriber: client.subscriber,
    state,
    byToken: client.tokenAudit != null,
    auditAgeS: audited === null ? null : seconds(now - audited),
    certificate: sequence === 0 ? null : { sequence, at: label(at), ageS: seconds(now - at) },
    leaseLeftS: state === 'certified' ? seconds(BigInt(client.leaseEndTaiNs) - now) : null,
    // A real measurement never has zero width, so [0, 0] means that there is none.
    found: found.low === 0 && found.high === 0 ? null : found,
  };
}

/** An older node reports the time of an audit only if it was certified. Unit: TAI ns. */
function lastAuditOf(client: Client__Output): bigint | null {
  const isCertified = client.certifiedSequence === client.lastSequence;
  return BigInt(client.lastAuditTaiNs) || (isCertified && BigInt(client.certifiedTaiNs)) || null;
}

function stateOf(client: Client__Output, { now, isCurrent }: Present): DeviceState {
  const { keys, policy } = client;
  // This state comes first, because lifting a stop or a hold would not bring such a device back.
  if (keys.length > 0 && keys.every(({ compromised }) => compromised)) return 'compromised';
  if (client.held) return 'held';
  if (client.stopped) return 'stopped';
  if (client.tokenAudit != null) return tokenStateOf(client, { now, isCurrent });
  if (keys.every(({ suspended }) => suspended)) return 'suspended';
  if (client.lastSequence === '0') return 'new';
  if (client.failed || client.lastVerdict === 'VERDICT_FAIL') return 'failed';

  const isCertified = client.certifiedSequence !== '0';
  const hasLease = isCertified && client.leaseEndTaiNs !== client.certifiedTaiNs;
  if (hasLease && now <= BigInt(client.leaseEndTaiNs)) return 'certified';
  const audited = lastAuditOf(client);
  const isSilent =
    audited !== null && policy !== null && now - audited > MISSED_AUDITS * BigInt(policy.intervalNs);
  if (!isSilent && isCertified && !hasLease) return 'audited';
  if (!isSilent && !isCertified && client.lastVerdict === 'VERDICT_PASS') return 'unknown';
  if (!isCurrent) return 'outdated';
  return isSilent ? 'silent' : 'expired';
}

function tokenStateOf(client: Client__Output, { now, isCurrent }: Present): DeviceState {
  const reason = client.tokenAudit?.lastReason ?? '';
  if (client.lastSequence === '0') return 'new';
  if (client.failed || client.lastVerdict === 'VERDICT_FAIL') return 'failed';
  if (reason === 'TSA_WRONG_SIGNER') return 'wrongSigner';
  if (reason.startsWith('TSA_')) return 'noToken';
  // The first audit may have passed and still be waiting for its certificate.
  const isFirstPass = client.lastSequence === '1' && client.lastVerdict === 'VERDICT_PASS';
  const passed = BigInt(isFirstPass ? client.lastAuditTaiNs : client.certifiedTaiNs);
  if (now - passed <= MAX_INTERVALS_APART * BigInt(client.policy?.intervalNs ?? 0)) return 'withoutInterlock';
  return isCurrent ? 'uncertified' : 'outdated';
}

/**
 * Lists devices at the most up-to-date node.
 * @param device a device id, or empty for all
 */
export async function listClients(
  connection: Connection,
  { bestNode }: Survey,
  device = '',
): Promise<readonly Client__Output[]> {
  // A call that was in flight during the survey may have changed the preferred node since.
  connection.preferNode(bestNode);
  return (await connection.call('ListClients', { device })).value.clients;
}

/** @throws RpcError NOT_FOUND */
export async function clientOf(connection: Connection, device: string): Promise<Client__Output> {
  const { value } = await connection.call('ListClients', { device });
  // A node returns all devices for an empty id.
  const client = value.clients.find((each) => each.device === device);
  if (client === undefined) throw new RpcError('NOT_FOUND', 'there is no such device');
  return client;
}
