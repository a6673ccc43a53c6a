/** Derives a device's current state from a node's response to the gRPC call ListClients. */

import { asEvidenceGap, type DeviceCondition } from '#state-machine/audits/conditions.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { formatUtc } from '#base/time/utc-label.js';
import type { Connection } from './connection.js';
import { conditionOf } from '#state-machine/audits/device-condition.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { Device } from './device-summary.js';
import { SURVEY_TIMEOUT_MS, type Survey } from './survey.js';
import { conditionFactsIn } from './device-condition.js';
import { nameOf } from './device-lookup.js';
import type { Client } from './messages.js';
import { fetchClients } from './answers.js';

type Present = Pick<Survey, 'now' | 'isTimeKnown' | 'isCurrent' | 'isImpaired'>;

const seconds = (ns: bigint): number => Math.max(0, Number(ns) / 1e9);

/** The conditions that rest on a recent audit. Cluster time is a lower bound, so it still proves that an audit is overdue. */
const timedConditions: readonly DeviceCondition[] = ['certified', 'audited', 'withoutInterlock', 'unknown'];

function stateOf(condition: DeviceCondition, present: Present, isConnected: boolean): DeviceCondition {
  // A lease may run on for minutes after the clocks have stopped, so neither "may issue" nor "lease ended" can be said.
  if (!present.isTimeKnown && timedConditions.includes(condition)) return 'outdated';
  // Missing audits show that a TSA is away only if it has no session, and the cluster could have audited it.
  return condition === 'silent' && (isConnected || present.isImpaired) ? 'expired' : condition;
}

/** @param isConnected whether it has a session with any node; `client` knows only of the node that listed it */
export function deviceOf(client: Client, present: Present, isConnected = client.connected): Device {
  const { now, isTimeKnown } = present;
  const facts = conditionFactsIn(client);
  const byLog = stateOf(conditionOf(facts, now, present.isCurrent), present, isConnected);
  // Every other state says already that the TSA does not issue, or that nobody knows.
  const isClosed = byLog === 'certified' && client.closure !== '';
  const state = isClosed ? 'closed' : byLog;
  const ageOf = (instant: bigint): number | null => (isTimeKnown ? seconds(now - instant) : null);
  const audited = facts.lastAuditAt;
  const sequence = Number(client.certifiedSequence);
  const at = client.certifiedTaiNs;
  const lastLease = facts.certified?.lease ?? 0n;
  const found = { low: Number(client.lastLowNs), high: Number(client.lastHighNs) };
  return {
    id: client.device,
    name: nameOf(client),
    subscriber: client.subscriber,
    state,
    ...(isClosed && { closure: client.closure }),
    isTimeKnown,
    isInterrupted: client.stoppedByInterruption,
    retired: client.retired,
    retirementProposed: client.retirementProposed,
    waitingCommands: client.waitingCommands,
    lastLeaseS: client.policy?.leaseNs !== 0n && lastLease > 0n ? seconds(lastLease) : null,
    evidenceGap: client.retired ? null : asEvidenceGap(client.evidenceGap),
    byToken: client.tokenAudit != null,
    auditAgeS: audited === null ? null : ageOf(audited),
    certificate: sequence === 0 ? null : { sequence, at: formatUtc(at, builtinLeapTable), ageS: ageOf(at) },
    leaseLeftS: byLog === 'certified' ? seconds(client.leaseEndTaiNs - now) : null,
    recordedTokens: client.tokenRate > 0 ? Number(client.recordedTokens) : null,
    // A real measurement never has zero width, so [0, 0] means that there is none.
    found: found.low === 0 && found.high === 0 ? null : found,
  };
}

/** Lists the devices at the most up-to-date node. */
export function listClients(connection: Connection, { bestNode }: Survey): Promise<readonly Client[]> {
  // A call that was in flight during the survey may have changed the preferred node since.
  connection.preferNode(bestNode);
  return fetchClients(connection);
}

/** The states of these devices. Each node knows only its own sessions, so all are asked before a device is called silent. */
export async function devicesOf(
  connection: Connection,
  clients: readonly Client[],
  present: Present,
): Promise<readonly Device[]> {
  const devices = clients.map((client) => deviceOf(client, present));
  if (!devices.some(({ state }) => state === 'silent')) return devices;
  const answers = await connection.callAll('ListClients', {}, SURVEY_TIMEOUT_MS);
  const listed = [
    ...clients,
    ...answers.flatMap((answer) => ('value' in answer ? answer.value.clients : [])),
  ];
  const connected = new Set(listed.filter((client) => client.connected).map(({ device }) => device));
  return clients.map((client) => deviceOf(client, present, connected.has(client.device)));
}

/** @throws RpcError NOT_FOUND */
export async function clientOf(connection: Connection, device: string): Promise<Client> {
  const { value } = await connection.call('ListClients', { device });
  // A node returns all devices for an empty id.
  const client = value.clients.find((each) => each.device === device);
  if (client === undefined) throw new RpcError('NOT_FOUND', 'there is no such device');
  return client;
}
