/**
 * Reads a device's state from the records, and tracks which units and which group the device had during a moment. From state machine version
 * 8 on, each change is a numbered record, so a gap in the numbers shows that the evidence leaves out a change.
 */

import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';
import type { TaiInterval } from '#base/time/types.js';
import { integerOf, readDeviceHistory, type RecordedDeviceHistory } from '../log/audit-records.js';
import { recordingKeysIn } from '../token-lists.js';

/** The state of a device in a `measurement`, whatever its verdict, or in a `standing` record. */
export interface DeviceStateRecord extends RecordedDeviceHistory {
  readonly leaf: number;
  /** Cluster time of the record. */
  readonly time: bigint;
  /** How often its units or its group had changed; null before version 8. */
  readonly changes: number | null;
  /** Whether this record is the last of those changes. */
  readonly isChange: boolean;
  /** The other devices with which it shares units. */
  readonly group: readonly string[];
  /** SHA-256 of the key of each of its units that records its tokens. */
  readonly recording: readonly Uint8Array[];
}

/** Null for any other record, and for measurements from before version 6. */
export function readDeviceState(record: CborMap, leaf: number): DeviceStateRecord | null {
  const [type, changes, group] = ['type', 'changes', 'group'].map((key) => record.get(key));
  const history = readDeviceHistory(record);
  const time = integerOf(record.get('time'));
  if ((type !== 'measurement' && type !== 'standing') || history === null || time === null) return null;
  return {
    ...history,
    leaf,
    time,
    changes: typeof changes === 'number' ? changes : null,
    isChange: record.get('changed') === true,
    group: Array.isArray(group) ? group.filter((id: unknown) => typeof id === 'string') : [],
    recording: recordingKeysIn(record),
  };
}

/** Recording belongs to a key for ever, so a record of any time shows it. @param key SHA-256 of a DER SubjectPublicKeyInfo */
export const isRecordingKey = (deviceStates: readonly DeviceStateRecord[], key: Uint8Array): boolean =>
  deviceStates.some(({ recording }) => recording.some((one) => equalBytes(one, key)));

/** A period in which a device held no lease, so that its interlock was closed. */
export interface Lapse {
  /** The end of its last lease; 0 if it never had one. */
  readonly since: bigint;
  /** Cluster time of the record that says so. The lapse may have lasted longer. */
  readonly until: bigint;
  /** The number of its last certificate. */
  readonly certificates: number;
}

export function readLapse(record: CborMap): Lapse | null {
  const lapse = record.get('lapse') ?? null;
  if (!isMap(lapse)) return null;
  const since = integerOf(lapse.get('since'));
  const until = integerOf(record.get('time'));
  const certificates = lapse.get('certificates');
  return since === null || until === null || typeof certificates !== 'number'
    ? null
    : { since, until, certificates };
}

export const lapseDuring = (lapses: readonly Lapse[], { earliest, latest }: TaiInterval): Lapse | null =>
  lapses.find(({ since, until }) => since < earliest && latest <= until) ?? null;

/** A device has signed that it obeys a stop. It then stays closed until its next certificate. */
export interface StopAcknowledgement {
  /** The leaf of the stop. */
  readonly order: number;
  readonly time: bigint;
}

export function readStopAcknowledgement(record: CborMap): StopAcknowledgement | null {
  const order = record.get('order');
  const time = integerOf(record.get('time'));
  return record.get('type') === 'stopAcknowledgement' && typeof order === 'number' && time !== null
    ? { order, time }
    : null;
}

export interface DeviceStatesDuring {
  /** The device's state when the moment began, and the later ones within it. */
  readonly during: readonly DeviceStateRecord[];
  /** Records on both sides of the moment show that there were no others. */
  readonly isProven: boolean;
  /** The record of a change that may have come before the end of the moment exists, and is not given. */
  readonly lacksChange: boolean;
  /** The devices that were, or may have been, in its group. */
  readonly group: readonly string[];
  /** The evidence leaves out so many changes that the device may have had a partner whom `group` does not name. */
  readonly mayHidePartner: boolean;
}

type Leaf = { readonly leaf: number } | null;

/** @param deviceStates in the order of the log @param around the audits before and after the moment */
export function deviceStatesDuring(
  deviceStates: readonly DeviceStateRecord[],
  { before, after }: { readonly before: Leaf; readonly after: Leaf },
  { earliest, latest }: TaiInterval,
): DeviceStatesDuring {
  const ofAudit = deviceStates.find(({ leaf }) => leaf === before?.leaf);
  const atStart = deviceStates.findLast(({ time }) => time <= earliest);
  const first = atStart ?? ofAudit ?? deviceStates.find(({ time }) => time < latest);
  const isStartUnknown = atStart === undefined && mayHaveHadPartnerBefore(deviceStates[0]);
  if (first === undefined)
    return { during: [], isProven: false, lacksChange: false, group: [], mayHidePartner: isStartUnknown };
  const next = deviceStates.find(
    ({ leaf, time }) => leaf > first.leaf && (time >= latest || leaf === after?.leaf),
  );
  const during = deviceStates.filter(({ leaf }) => first.leaf <= leaf && leaf < (next?.leaf ?? Infinity));
  const chain = next === undefined ? during : [...during, next];
  const hasGap = chain.slice(1).some((one, i) => !follows(one, chain[i] ?? one));
  return {
    // Older records do not date a change, so the units of the audit before the moment count until the next audit.
    during: first.changes === null && ofAudit !== undefined ? [ofAudit] : during,
    isProven: atStart !== undefined && next !== undefined && !hasGap,
    lacksChange: hasGap && first.changes !== null,
    group: [...new Set((hasGap ? chain : during).flatMap(({ group }) => group))],
    mayHidePartner: isStartUnknown || chain.slice(1).some((one, i) => skipsState(one, chain[i])),
  };
}

/** A partner that joined and left between two records takes two changes. After one change, one of the two records names the partner. */
const skipsState = (next: DeviceStateRecord, previous?: DeviceStateRecord): boolean =>
  (next.changes ?? 0) - (previous?.changes ?? 0) >= 2;

/** For evidence whose first record is later than the beginning of the moment. A new device has no changes and no partners. */
const mayHaveHadPartnerBefore = (first: DeviceStateRecord | undefined): boolean =>
  first !== undefined && (first.group.length > 0 || skipsState(first));

const NO_UNITS = new Uint8Array(0);

/** Whether no change lies between the two records. */
function follows(next: DeviceStateRecord, previous: DeviceStateRecord): boolean {
  if ((next.changes ?? 0) - Number(next.isChange) !== (previous.changes ?? 0)) return false;
  return previous.changes !== null || equalBytes(next.units ?? NO_UNITS, previous.units ?? NO_UNITS);
}
