/** Reads the restrictions, key compromises, doubts and open incidents that the pages list for a subscriber or for the whole cluster. */

import { viewRecord, type RecordView } from '#operations/auditor/record-view.js';
import { fetchIncidentStart } from '#operations/auditor/incident-start.js';
import { withStopsOfIncidents } from '#reporting/history/concerns/stop-incidents.js';
import { NO_FROZEN_TIMES, type FrozenTimes } from '#operations/operator/frozen-times.js';
import { causeCodeOf, concernTitle, DEVICE_STOP } from '#state-machine/concerns/titles.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { recordAs } from '#state-machine/records/index.js';
import { EVERYBODY } from '#state-machine/register/entry.js';
import { endOfPeriod, type Doubt } from '#evidence/doubts/doubt.js';
import type { AlertState } from '#operations/cluster-client/device-troubles.js';
import type { Bilingual } from '../view/language.js';
import type { Matter } from '../view/matters.js';
import { label } from './instants.js';
import { nameOf } from '#operations/cluster-client/device-lookup.js';
import { findRecords, type Log } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import type { Answer, Client } from '#operations/cluster-client/messages.js';
import { nullIfCatchingUp } from '#operations/cluster-client/refusals.js';

type Concern = Answer<'ListConcerns'>['concerns'][number];

/** The names of devices by their ids. */
export type DeviceNames = ReadonlyMap<string, string>;

export const deviceNames = (clients: readonly Client[]): DeviceNames =>
  new Map(clients.map((client) => [client.device, nameOf(client)]));

export const titleOf = (kind: string, cause: string): Bilingual => ({
  en: concernTitle({ kind, cause }, 'en'),
  ja: concernTitle({ kind, cause }, 'ja'),
});

const named = (ids: readonly string[], names: DeviceNames): Matter['devices'] =>
  ids.filter((id) => id !== '').map((id) => ({ id, name: names.get(id) ?? id }));

const labelOrNull = (tai: bigint | null): string | null => (tai === null || tai === 0n ? null : label(tai));

/** Both times are those of records, or 0 for none. */
function periodOf(
  since: bigint,
  until: bigint,
  times: FrozenTimes,
): Pick<Matter, 'since' | 'until' | 'frozen'> {
  const frozen = { since: since > 0n && times.has(since), until: until > 0n && times.has(until) };
  const period = { since: labelOrNull(since), until: labelOrNull(until) };
  return frozen.since || frozen.until ? { ...period, frozen } : period;
}

/** The node lists a concern once for each device. A hold of a hundred devices is shown as one matter. @param now TAI ns */
export function mattersOfConcerns(
  concerns: readonly Concern[],
  names: DeviceNames,
  now: bigint,
  frozenTimes: FrozenTimes,
): readonly Matter[] {
  const matters = new Map<string, Matter>();
  const dated = concerns.map((concern) => ({
    ...concern,
    leaf: Number(concern.leafIndex),
    since: concern.sinceTaiNs,
    reported: concern.reportedTaiNs,
  }));
  for (const concern of withStopsOfIncidents(dated)) {
    const { devices, ...rest } = matterOfConcern(
      { ...concern, sinceTaiNs: concern.since },
      names,
      now,
      frozenTimes,
    );
    const key = JSON.stringify(rest);
    matters.set(key, { ...rest, devices: [...(matters.get(key)?.devices ?? []), ...devices] });
  }
  return [...matters.values()];
}

/** By the cause of a doubt. */
const signedByStolenKey: Readonly<Record<string, Matter['stolenKeySigns']>> = {
  unitKey: 'tokens',
  deviceKey: 'audits',
  nodeKey: 'audits',
};

const deviceStateByKind: Readonly<Partial<Record<string, AlertState>>> = {
  stop: 'stopped',
  hold: 'held',
  keySuspended: 'suspended',
};

function matterOfConcern(
  concern: Concern,
  names: DeviceNames,
  now: bigint,
  frozenTimes: FrozenTimes,
): Matter {
  const { kind, cause, number, device, node, site, reason, open, withdrawn } = concern;
  const since = concern.sinceTaiNs;
  return {
    title: titleOf(kind, cause),
    number: Number(number) || null,
    devices: named([device], names),
    about: [...new Set([node, site])].filter((name) => name !== ''),
    reason,
    // What is only planned has the times of its order, and of no record.
    ...periodOf(since, concern.untilTaiNs, since > now ? NO_FROZEN_TIMES : frozenTimes),
    status: open ? 'open' : withdrawn ? 'withdrawn' : since > now ? 'planned' : 'ended',
    deviceState: deviceStateByKind[kind],
    stolenKeySigns: kind === 'doubt' ? signedByStolenKey[cause] : undefined,
  };
}

/** For a doubt that applies or is proposed. */
export const matterOfDoubt = (
  { id, cause, devices, node, since, until, ...doubt }: Doubt,
  names: DeviceNames,
): Matter => ({
  title: titleOf('doubt', causeCodeOf({ ...doubt, cause })),
  number: id,
  devices: named(devices, names),
  about: node === null ? [] : [node],
  reason: '',
  since: labelOrNull(since),
  until: labelOrNull(endOfPeriod({ since, until })),
  status: 'open',
  stolenKeySigns: signedByStolenKey[cause],
});

export interface OpenIncident {
  readonly number: number;
  /** Leaf index of the record that opened it. */
  readonly opened: number;
  /** Empty unless a person gave it one. */
  readonly title: string;
  readonly since: bigint | null;
  readonly sites: readonly string[];
  readonly subscribers: readonly string[];
}

/** An automatically opened incident has no title, so its cause, device and reason are read from its record and the triggering one. */
export async function matterOfIncident(
  connection: Connection,
  incident: OpenIncident,
  names: DeviceNames,
  frozenTimes = NO_FROZEN_TIMES,
): Promise<Matter> {
  const { number, opened, title, sites, subscribers } = incident;
  const { cause, device, reason, stop } = await originOf(connection, opened);
  const general = titleOf('incident', stop === null ? cause : DEVICE_STOP);
  const since = stop === null ? incident.since : await fetchIncidentStart(connection, incident);
  const released = stop === null ? null : await findReleaseTime(connection, device, stop);
  return {
    title: title === '' ? general : { en: `${general.en}: ${title}`, ja: `${general.ja}：${title}` },
    number,
    devices: named([device], names),
    about: [...sites, ...subscribers.filter((subscriber) => subscriber !== EVERYBODY)],
    reason,
    ...periodOf(since ?? 0n, 0n, frozenTimes),
    status: 'open',
    release: released === null ? undefined : { at: label(released), isFrozen: frozenTimes.has(released) },
  };
}

/** Null while the stop at that leaf is in force, or if the node cannot search its log yet. */
async function findReleaseTime(connection: Connection, device: string, stop: number): Promise<bigint | null> {
  const log = openLog(connection);
  const filter = { type: 'stopRelease', device };
  const found = await findRecords(log, { filter, start: stop, limit: 1 }).catch(nullIfCatchingUp);
  const [first] = found ?? [];
  return first === undefined ? null : (recordAs('stopRelease', recordOf(first.leaf))?.time ?? null);
}

/** The code of the cause for which an incident was opened automatically; empty if a person opened it. */
export const causeOfIncident = async (connection: Connection, opened: number): Promise<string> =>
  (await originOf(connection, opened)).cause;

interface Origin {
  readonly cause: string;
  readonly device: string;
  readonly reason: string;
  /** The leaf of the stop of one TSA that opened the incident; null for any other incident. */
  readonly stop: number | null;
}

/** A cache, because records never change and pages poll every few seconds. */
const origins = new WeakMap<Connection, Map<number, Origin>>();

async function originOf(connection: Connection, leaf: number): Promise<Origin> {
  const known = origins.get(connection) ?? new Map<number, Origin>();
  origins.set(connection, known);
  const origin = known.get(leaf) ?? (await readOrigin(openLog(connection), leaf));
  known.set(leaf, origin);
  return origin;
}

async function readOrigin(log: Log, leaf: number): Promise<Origin> {
  const recordAt = async (index: number): Promise<RecordView | null> => {
    const [bytes] = await log.page(index, 1);
    return bytes === undefined ? null : viewRecord(bytes);
  };
  const text = (record: RecordView | null, field: string): string => {
    const value = record?.[field];
    return typeof value === 'string' ? value : '';
  };
  const opening = await recordAt(leaf);
  const behind = opening?.['type'] === 'incident' ? await recordAt(Number(opening['because'])) : null;
  return {
    cause: text(opening, 'cause'),
    device: text(behind, 'device'),
    stop: text(behind, 'type') === 'stopOrder' ? Number(opening?.['because']) : null,
    // Only signed records have a reason that a person wrote; that of a clock record is a code.
    reason: text(behind, 'signer') === '' ? '' : text(behind, 'reason'),
  };
}
