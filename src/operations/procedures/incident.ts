/** Investigates an incident from the log: what began it, which certificates it puts in doubt, and its timeline. */

import { max, min } from '#base/time/arithmetic.js';
import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import type { Connection, ClusterAccess } from '../cluster-client/connection.js';
import { EVERYBODY } from '#state-machine/register/entry.js';
import { NS_PER_S } from '#base/time/types.js';
import { type Doubt, concernsDevice, isOpenEnded } from '#evidence/doubts/doubt.js';
import { fetchRecord } from '../operator/orders/proposal.js';
import { type EntryWithTexts, fetchEntries, fetchEntry } from '../operator/register/entries.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import type { RecordType } from '#state-machine/records.js';
import { usageError } from '../cluster-client/errors.js';
import { findRecords } from '../cluster-client/log/log.js';
import { openLog } from '../cluster-client/log/open-log.js';
import { fetchClients } from '../cluster-client/answers.js';
import { fetchDoubtsInLog } from './doubts.js';
import { certificatesInDoubt } from '../auditor/evidence/certificates-in-doubt.js';
import { withIncidentStart } from '../auditor/incident-start.js';
import { scanning, WHOLE_LOG } from '../auditor/scanning.js';
import { incidentCauseNames, type IncidentCause } from '#state-machine/register/kinds.js';

/** How far before an incident to look: the timeline includes what led up to it, and a clock fault is detected only after some time. */
const LOOKBACK_NS = 600n * NS_PER_S;

export interface CauseRecord {
  readonly name: IncidentCause;
  readonly leaf: number;
  readonly record: CborMap;
  readonly time: bigint;
}

/** Null for an incident that a person opened. */
async function causeOf(connection: Connection, { opened }: EntryWithTexts): Promise<CauseRecord | null> {
  const opening = await fetchRecord(connection, opened);
  const { cause, because: leaf } = fieldsOf('incident', opening);
  const name = incidentCauseNames.find((known) => known === cause);
  if (name === undefined || leaf === undefined) return null;
  const record = await fetchRecord(connection, leaf);
  return { name, leaf, record, time: commonOf(record).time ?? 0n };
}

/** The numbers of the open incidents that the report of this key has opened. @throws RpcError */
export async function findIncidentsOfKey(
  connection: Connection,
  spki: Uint8Array,
): Promise<readonly number[]> {
  const numbers: number[] = [];
  for (const entry of await fetchEntries(connection, { withoutTexts: true })) {
    if (entry.kind !== 'incident' || entry.closed !== null) continue;
    const stolen = stolenKeyOf(await causeOf(connection, entry));
    if (stolen !== undefined && equalBytes(stolen, spki)) numbers.push(entry.number);
  }
  return numbers;
}

const stolenKeyOf = (cause: CauseRecord | null): Uint8Array | undefined =>
  cause === null ? undefined : fieldsOf('keyCompromised', cause.record).spki;

const beginningOf = ({ since }: EntryWithTexts, cause: CauseRecord | null): bigint =>
  min(since ?? 0n, cause?.time ?? since ?? 0n);

/** An entry causes no doubt itself. These are the doubts of the record that opened it, or else those that overlap its period. */
function doubtsOf(all: readonly Doubt[], entry: EntryWithTexts, cause: CauseRecord | null): readonly Doubt[] {
  const spki = stolenKeyOf(cause);
  if (spki !== undefined) return all.filter(({ key }) => key !== null && equalBytes(key, sha256(spki)));
  // A root alone cannot forge evidence.
  if (commonOf(cause?.record ?? null).type === 'rootDistrusted') return [];
  if (cause?.name === 'recovery') return all.filter(({ id }) => id === cause.leaf);
  if (cause?.name === 'doubtProposed')
    return all.filter(({ id }) => id === (fieldsOf('wrongTime', cause.record).doubt ?? cause.leaf));
  const began = beginningOf(entry, cause);
  const during = all.filter(
    ({ since, until }) =>
      until >= began - (cause === null ? 0n : LOOKBACK_NS) &&
      (entry.closed === null || (since ?? 0n) <= entry.closed),
  );
  if (cause === null) return during;
  const node = cause.name === 'clockOutOfTolerance' ? commonOf(cause.record).node : null;
  return during.filter((doubt) => doubt.cause === 'clockFault' && doubt.node === node);
}

/** The devices of the subscribers that a person named in the entry; null for all. */
async function devicesOf(
  connection: Connection,
  { subscribers }: EntryWithTexts,
  cause: CauseRecord | null,
): Promise<readonly string[] | null> {
  if (cause !== null || subscribers.length === 0 || subscribers.includes(EVERYBODY)) return null;
  const clients = await fetchClients(connection);
  return clients.filter(({ subscriber }) => subscribers.includes(subscriber)).map(({ device }) => device);
}

/** The period that covers all these doubts, or that of the entry if there is none. */
function periodOf(
  doubts: readonly Doubt[],
  entry: EntryWithTexts,
): { readonly since: bigint | null; readonly until: bigint | null } {
  if (doubts.length === 0) return { since: entry.since, until: entry.closed };
  const since = doubts.map((doubt): bigint => doubt.since ?? 0n).reduce(min);
  return {
    since: since === 0n ? null : since,
    until: doubts.some(isOpenEnded) ? null : doubts.map(({ until }) => until).reduce(max),
  };
}

/** The most records shown of each type. The output says where it was cut, and `taactl audit tail` has the rest. */
export const MAX_PER_TYPE = 100;

/** All record types but the routine ones of audits, sessions and comparisons. */
const timelineTypes: readonly RecordType[] = [
  'incident',
  'entryOpened',
  'entryChanged',
  'entryClosed',
  'notice',
  'accessDenied',
  'refused',
  'clockTransition',
  'clockAnomaly',
  'clockOutage',
  'clockRelease',
  'voided',
  'diverged',
  'storageDamage',
  'forkEvidence',
  'nodeStarted',
  'nodeStopping',
  'membershipOrder',
  'membershipChanged',
  'recovery',
  'versionRaised',
  'stopOrder',
  'stopAcknowledgement',
  'stopRelease',
  'serviceSuspended',
  'serviceResumed',
  'interruption',
  'wrongTime',
  'tokenFault',
  'wrongTokens',
  'delayedFailure',
  'wrongReference',
  'keyCompromised',
  'rootDistrusted',
  'keyDestroyed',
  'keyLost',
  'issuerRenewed',
  'credential',
  'units',
  'person',
  'clusterPolicy',
  'devicePolicy',
];

/** @returns the records in the order of the log, and the types of which there were more than `MAX_PER_TYPE` */
async function timelineOf(connection: Connection, entry: EntryWithTexts, from: bigint, onScan: () => void) {
  const log = scanning(openLog(connection), WHOLE_LOG, onScan);
  const size = await log.size();
  const start = await log.firstAt(from, size);
  const end = entry.closed === null ? size : entry.changed + 1;
  const records: { readonly index: number; readonly leaf: Uint8Array }[] = [];
  const cut: RecordType[] = [];
  for (const type of timelineTypes) {
    const found = await findRecords(log, { filter: { type }, start, end, limit: MAX_PER_TYPE + 1 });
    if (found.length > MAX_PER_TYPE) cut.push(type);
    records.push(...found.slice(0, MAX_PER_TYPE));
  }
  return { records: records.sort((a, b) => a.index - b.index), cut };
}

/**
 * `doubtful` lists the certificates in doubt; it is null while no node has indexed its log.
 * @param onScan called if the whole log must be read
 * @throws CliError if the entry does not exist, or is no incident
 */
export async function investigateIncident(connected: ClusterAccess, number: number, onScan: () => void) {
  const { connection } = connected;
  const entry = await withIncidentStart(connection, await fetchEntry(connected, number));
  if (entry.kind !== 'incident')
    throw usageError(
      `entry ${entry.number} is not an incident; taactl register list --kind incident shows them`,
    );
  const cause = await causeOf(connection, entry);
  const devices = await devicesOf(connection, entry, cause);
  const { found } = await fetchDoubtsInLog(connection, onScan);
  const doubts = doubtsOf(found.doubts(), entry, cause).filter(
    (doubt) => devices?.some((device) => concernsDevice(doubt, device)) ?? true,
  );
  const doubtful = await certificatesInDoubt(connection, doubts, devices);
  const timeline = await timelineOf(connection, entry, beginningOf(entry, cause) - LOOKBACK_NS, onScan);
  return { entry, cause, doubts, doubtful, period: periodOf(doubts, entry), timeline };
}
