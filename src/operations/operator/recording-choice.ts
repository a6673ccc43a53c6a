/**
 * Decides whether newly added units become recording units. The choice is permanent, so the operator must state it for a TSA's first unit. For
 * later units there is a default, which never gives a TSA that records its tokens a unit that does not, and never gives a recording unit to a
 * TSA that is unable to record.
 */

import { hexOf } from '#base/bytes.js';
import { hasFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { decodeUnits } from '#evidence/moment/units.js';
import { recordAs } from '#state-machine/records/index.js';
import { fetchClients, fetchCurrentStatus } from '../cluster-client/answers.js';
import type { ClusterAccess } from '../cluster-client/connection.js';
import { usageError } from '../cluster-client/errors.js';
import { findRecords, bodyOrNull, type Log } from '../cluster-client/log/log.js';
import { openLog } from '../cluster-client/log/open-log.js';
import type { Client } from '../cluster-client/messages.js';
import { isPlainClock } from './plain-clock.js';
import { canRecord, hasEverRecorded, isRecordingKey, unitKeysOf } from './recording-units.js';

/** Half of the calls that a node lets one person have open. */
const LISTS_AT_ONCE = 16;

/** The TSA that gets the units. */
export interface UnitHolder {
  readonly name: string;
  readonly subscriber: string;
  /** Undefined if the TSA is not registered yet. */
  readonly client: Client | undefined;
}

/** Keys by their SHA-256. A key in neither list records already. */
export interface RecordingChoice {
  /** The keys that the order makes recording ones. */
  readonly recording: readonly Uint8Array[];
  /** The keys whose tokens will never need a record. */
  readonly ordinary: readonly Uint8Array[];
}

/**
 * @param isWanted what the signer of the order has asked for; undefined for the default
 * @throws CliError if no default is safe
 */
export async function chooseRecording(
  connected: ClusterAccess,
  { name, subscriber, client }: UnitHolder,
  keys: readonly Uint8Array[],
  isWanted: boolean | undefined,
): Promise<RecordingChoice> {
  if (isWanted === true) return { recording: keys, ordinary: [] };
  const clients = await fetchClients(connected.connection);
  const undecided = keys.filter((key) => !clients.some((other) => isRecordingKey(other, key)));
  const hasRecorded = client !== undefined && hasEverRecorded(client);
  // A TSA that is audited by token has no choice, whatever the subscriber's other TSAs do.
  const hasRecordingPeer =
    client?.tokenAudit == null &&
    clients.some((other) => other.subscriber === subscriber && hasEverRecorded(other));
  const notRecording = { recording: [], ordinary: undecided };
  if (isWanted === false || undecided.length === 0) return notRecording;
  if (!hasRecorded && !hasRecordingPeer && !(await isFirstChoice(connected, client))) return notRecording;

  const kinds = await fetchKindsOfKeys(openLog(connected.connection));
  const unseen = undecided.filter((key) => !kinds.has(hexOf(key)));
  const ordinary = undecided.filter((key) => kinds.get(hexOf(key)) === 'ordinary');
  if (unseen.length === 0 || (hasRecorded && canRecord(client))) return { recording: unseen, ordinary };
  let why = `${name} has no time-stamping unit`;
  if (hasRecordingPeer)
    why = `another TSA of the subscriber ${subscriber} has recorded its tokens, but ${name} never has`;
  if (hasRecorded) why = `${name} has recorded its tokens, but its last audit does not say that it still can`;
  throw usageError(
    `${why}. Choose for the new key, for ever: --record-tokens if ${name} uses the gate of taa-agent or recordToken of the SDK, or --no-record-tokens, so that a theft of the key costs all its tokens their Yes`,
  );
}

/** Whether a TSA without units could have a recording key. A laboratory lasts for hours, and so keeps the default. */
async function isFirstChoice({ connection }: ClusterAccess, client: UnitHolder['client']): Promise<boolean> {
  if (client !== undefined && (client.units.length > 0 || client.tokenAudit != null || isPlainClock(client)))
    return false;
  const { laboratory, stateMachineVersion } = await fetchCurrentStatus(connection);
  return !laboratory && hasFeature(stateMachineVersion, 'tokenLog');
}

/** Each key that a device has ever had, in hexadecimal. Only the log knows the keys of removed units. */
async function fetchKindsOfKeys(log: Log): Promise<ReadonlyMap<string, 'recording' | 'ordinary'>> {
  const found = await findRecords(log, { filter: { type: 'units' } });
  const changes = found.flatMap(({ leaf }) => recordAs('units', recordOf(leaf)) ?? []);
  const lists = changes.flatMap(({ details }) => details ?? []);
  const kinds = new Map<string, 'recording' | 'ordinary'>();
  for (let at = 0; at < lists.length; at += LISTS_AT_ONCE) {
    const keys = await Promise.all(lists.slice(at, at + LISTS_AT_ONCE).map((list) => fetchKeys(log, list)));
    for (const key of keys.flat()) kinds.set(hexOf(key), 'ordinary');
  }
  for (const key of changes.flatMap(({ recording }) => recording ?? []))
    if (key !== undefined) kinds.set(hexOf(key), 'recording');
  return kinds;
}

/** An erased list names no key. The cluster still remembers its keys, and refuses to make one of them a recording key. */
async function fetchKeys(log: Log, list: Uint8Array): Promise<readonly Uint8Array[]> {
  const body = await bodyOrNull(log, list);
  return unitKeysOf((body && decodeUnits(body)) ?? []);
}
