/** What began an incident, and which doubts, devices and period belong to it. */

import { equalBytes } from '../base/bytes.js';
import type { CborMap } from '../base/cbor.js';
import { sha256 } from '../base/crypto.js';
import type { Connection } from '../operator/connection.js';
import { EVERYBODY } from '../register/entry.js';
import { incidentCauseNames, type IncidentCause } from '../register/incidents.js';
import { NS_PER_S } from '../time/types.js';
import type { Doubt } from '../verify/doubts/doubt.js';
import { fetchRecord } from '../operator/orders/proposal.js';
import type { EntryWithTexts } from '../operator/register/entries.js';
import { commonOf, fieldsOf } from '../authority/records/index.js';

/** How far before an incident to look: the timeline includes what led up to it, and a clock fault is detected only after some time. */
export const LOOKBACK_NS = 600n * NS_PER_S;

interface Cause {
  readonly name: IncidentCause;
  readonly leaf: number;
  readonly record: CborMap;
  readonly time: bigint;
}

/** Null for an incident that a person opened. */
export async function causeOf(connection: Connection, { opened }: EntryWithTexts): Promise<Cause | null> {
  const opening = await fetchRecord(connection, opened);
  const { cause, because: leaf } = fieldsOf('incident', opening);
  const name = incidentCauseNames.find((known) => known === cause);
  if (name === undefined || leaf === undefined) return null;
  const record = await fetchRecord(connection, leaf);
  return { name, leaf, record, time: commonOf(record).time ?? 0n };
}

export const earlier = (a: bigint, b: bigint): bigint => (a < b ? a : b);

/** An entry causes no doubt itself. These are the doubts of the record that opened it, or else those that overlap its period. */
export function doubtsOf(
  all: readonly Doubt[],
  entry: EntryWithTexts,
  cause: Cause | null,
): readonly Doubt[] {
  const spki = cause === null ? undefined : fieldsOf('keyCompromised', cause.record).spki;
  if (spki !== undefined) return all.filter(({ key }) => key !== null && equalBytes(key, sha256(spki)));
  // A root alone cannot forge evidence.
  if (cause?.record.get('type') === 'rootDistrusted') return [];
  if (cause?.name === 'recovery') return all.filter(({ id }) => id === cause.leaf);
  const began = earlier(entry.since ?? 0n, cause?.time ?? entry.since ?? 0n);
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
export async function devicesOf(
  connection: Connection,
  { subscribers }: EntryWithTexts,
  cause: Cause | null,
): Promise<readonly string[] | null> {
  if (cause !== null || subscribers.length === 0 || subscribers.includes(EVERYBODY)) return null;
  const { clients } = (await connection.call('ListClients', { device: '' })).value;
  return clients.filter(({ subscriber }) => subscribers.includes(subscriber)).map(({ device }) => device);
}

/** The period that covers all these doubts, or that of the entry if there is none. */
export function periodOf(
  doubts: readonly Doubt[],
  entry: EntryWithTexts,
): { readonly since: bigint | null; readonly until: bigint | null } {
  if (doubts.length === 0) return { since: entry.since, until: entry.closed };
  const since = doubts.map((doubt): bigint => doubt.since ?? 0n).reduce(earlier);
  return {
    since: since === 0n ? null : since,
    until: doubts.map(({ until }) => until).reduce((a, b) => (a > b ? a : b)),
  };
}
