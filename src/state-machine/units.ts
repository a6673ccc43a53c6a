/**
 * The time-stamping units in the state, from version 8 on. A token does not say which host made it, so devices that share a unit's key form a
 * *group*, and the answer about a token needs evidence of all of them. Each change of a device's units or group is a numbered `standing`
 * record, from which it counts.
 */

import { equalBytes } from '#base/bytes.js';
import type { CborObject } from '#base/cbor.js';
import { asText, type CborReader, asBytes } from '#base/cbor-reader.js';
import { sha256 } from '#base/crypto.js';
import { saltedHash } from '#base/salted-hash.js';
import { hasFeature } from '#evidence/features.js';
import type { UnitKey } from '#evidence/moment/unit-match.js';
import {
  MAX_GROUP,
  MAX_UNITS,
  unitCertificatesIn,
  withoutIssuers,
  type SaltedUnits,
  type Units,
} from '#evidence/moment/units.js';
import type { ApplyContext } from './apply-context.js';
import { recordDeviceState } from './audits/device-state.js';
import { recordHeldKeys } from './doubts.js';
import { isKeyRetired } from './members/retired-keys.js';
import type { Audit, Device } from './model.js';
import { accept, refuse, type CommandOutcome, type CommandRefusal } from './refusals.js';
import type { DeviceState, State } from './state.js';
import { hasRoomForKeys, kindOfKey, NO_UNIT_KEYS, withUnitKeys } from './unit-keys.js';
import { newTokenLog } from './audits/token-log.js';

/** A registered certificate, without the names in it. */
interface RegisteredUnit extends Omit<UnitKey, 'spki'> {
  /** SHA-256 of its DER SubjectPublicKeyInfo. */
  readonly key: Uint8Array;
  /** It issued another certificate of the list. People register whole chains, and sharing an authority makes no group. */
  readonly isIssuer: boolean;
  /** An audit by token of this key has failed or was certified. */
  readonly isAudited: boolean;
}

export interface DeviceUnits {
  /** The readable certificates, in the order of the list. */
  readonly certificates: readonly RegisteredUnit[];
  /** How often the units or the group have changed. */
  readonly changes: number;
  /** The other devices of its group, sorted. Undefined if it never was in one. */
  readonly group?: readonly string[] | undefined;
  /** The keys among them whose tokens must be recorded (./unit-keys.ts). Undefined if there are none. */
  readonly recording?: readonly Uint8Array[] | undefined;
}

const MAX_CERTIFICATE_BYTES_BEFORE_ML_DSA = 8_192;

/** The list, or null if a program that knows only this state machine version cannot decode it. */
export const unitsAtVersion = (units: Units | null, version: number): Units | null =>
  hasFeature(version, 'mlDsa') ||
  units?.every(({ length }) => length <= MAX_CERTIFICATE_BYTES_BEFORE_ML_DSA) === true
    ? units
    : null;

/** The units whose tokens an audit by token accepts. Before version 8 the state does not know their validity. */
export const unitsInForce = (state: State, { tokenAudit, units }: Device): readonly UnitKey[] =>
  (tokenAudit?.keys ?? [])
    .map((spki, i) => ({
      serial: 0n,
      notBefore: -Infinity,
      notAfter: Infinity,
      ...units?.certificates[i],
      spki,
    }))
    .filter(({ spki, isIssuer }) => isIssuer !== true && !isKeyRetired(state, spki));

function certificatesIn(body: Uint8Array, device: Device): readonly RegisteredUnit[] {
  const listed = unitCertificatesIn(body);
  // Keys from before version 8 may have been audited.
  const audited =
    device.units?.certificates.filter(({ isAudited }) => isAudited).map(({ key }) => key) ??
    (device.tokenAudit?.keys ?? []).map((spki) => sha256(spki));
  const units = withoutIssuers(listed);
  return listed.map((certificate) => {
    const { spki, serial, notBefore, notAfter } = certificate;
    const key = sha256(spki);
    return {
      key,
      serial,
      notBefore,
      notAfter,
      isIssuer: !units.includes(certificate),
      isAudited: includesKey(audited, key),
    };
  });
}

const keysOf = (certificates: readonly RegisteredUnit[] = []): readonly Uint8Array[] =>
  certificates.filter(({ isIssuer }) => !isIssuer).map(({ key }) => key);

const includesKey = (keys: readonly Uint8Array[], key: Uint8Array): boolean =>
  keys.some((one) => equalBytes(one, key));

const hasOneOf = ({ units }: Device, keys: readonly Uint8Array[]): boolean =>
  units?.certificates.some(({ key, isIssuer }) => !isIssuer && includesKey(keys, key)) === true;

/** A list from before version 8 is known only by its hash, and none of its units records. */
export const hasUnitThatDoesNotRecord = ({ units, standing }: Device): boolean =>
  units === undefined
    ? standing?.units != null
    : keysOf(units.certificates).some((key) => !includesKey(units.recording ?? [], key));

/** The other devices that a device with these certificates is linked to by shared keys, also through a third device. */
function groupOf(
  { devices }: State,
  id: string,
  certificates?: readonly RegisteredUnit[],
): readonly string[] {
  const members = new Map([[id, keysOf(certificates)]]);
  for (const keys of members.values())
    for (const { device } of devices.values())
      if (!members.has(device.id) && hasOneOf(device, keys))
        members.set(device.id, keysOf(device.units?.certificates));
  return [...members.keys()].slice(1).sort();
}

const refusalOfGroup = (state: State, device: Device, body: Uint8Array): CommandRefusal | null =>
  groupOf(state, device.id, certificatesIn(body, device)).length < MAX_GROUP
    ? null
    : refuse('GROUP_TOO_LARGE');

/** Why the device may not have this list of units, or null. A key that it has already is never a reason, so that units can be removed. */
export function refusalOfUnits(state: State, device: Device, body: Uint8Array): CommandRefusal | null {
  if (!hasFeature(state.version, 'standingRecords')) return null;
  const certificates = certificatesIn(body, device);
  if (hasFeature(state.version, 'unitRetention') && turnsUnitIntoIssuer(device, certificates))
    return refuse('UNIT_IS_ISSUER');
  const added = keysOf(certificates).filter((key) => !hasOneOf(device, [key]));
  const [owner] = [...state.devices.values()]
    .filter((other) => other.device.subscriber !== device.subscriber && hasOneOf(other.device, added))
    .map((other) => other.device.id)
    .sort();
  return owner === undefined
    ? refusalOfGroup(state, device, body)
    : refuse(
        'UNIT_OF_ANOTHER_SUBSCRIBER',
        `it is a unit of ${owner}. Hosts that share a unit must be registered with the same --subscriber; otherwise remove the unit there first`,
      );
}

/** Such a unit would stay in the list, but no verifier would count its tokens any more. */
const turnsUnitIntoIssuer = (device: Device, certificates: readonly RegisteredUnit[]): boolean =>
  certificates.some(({ key }) => hasOneOf(device, [key]) && !includesKey(keysOf(certificates), key));

/** Why the recording units of this list are not allowed, or null. @param recording the keys that the order makes recording ones */
export function refusalOfRecording(
  state: State,
  device: Device,
  body: Uint8Array,
  recording: readonly Uint8Array[] = [],
): CommandRefusal | null {
  if (!hasFeature(state.version, 'tokenLog')) return null;
  const { unitKeys = NO_UNIT_KEYS, devices } = state;
  const keys = keysOf(certificatesIn(body, device));
  const isRecording = (key: Uint8Array): boolean => kindOfKey(unitKeys, key) === 'recording';
  const refusal = (detail: string): CommandRefusal => refuse('RECORDING_NOT_ALLOWED', detail);
  if (device.tokenAudit !== undefined && (recording.length > 0 || keys.some(isRecording)))
    return refusal('a device that is audited by token cannot record; it needs the gate or the SDK');
  if (!recording.every((key) => includesKey(keys, key)))
    return refusal('the key is not that of a unit in the list');
  const added = recording.filter((key) => !isRecording(key));
  if (added.length === 0) return null;
  // Lists that have not changed since an earlier version are known only from their devices.
  if (
    added.some((key) => kindOfKey(unitKeys, key) === 'ordinary') ||
    [...devices.values()].some((other) => hasOneOf(other.device, added))
  )
    return refusal('a device has had this key without recording; make a new key for the unit');
  return hasRoomForKeys(unitKeys) ? null : refusal('the cluster has reached its limit of unit keys');
}

/** Remembers the keys of the former and the new list. @returns the recording ones of the new list */
function rememberKeys(
  state: State,
  { units }: Device,
  keys: readonly Uint8Array[],
  recording: readonly Uint8Array[],
): readonly Uint8Array[] {
  if (!hasFeature(state.version, 'tokenLog')) return [];
  const ordered = withUnitKeys(state.unitKeys ?? NO_UNIT_KEYS, 'recording', recording);
  state.unitKeys = withUnitKeys(ordered, 'ordinary', [...keysOf(units?.certificates), ...keys]);
  return keys.filter(
    (key, i) => kindOfKey(ordered, key) === 'recording' && !includesKey(keys.slice(0, i), key),
  );
}

/**
 * Takes over the device's new list, and records the standing of each device whose units or group change by it.
 * @param ordered the keys that become recording ones
 */
export function changeUnits(
  context: ApplyContext,
  entry: DeviceState,
  body: Uint8Array,
  ordered: readonly Uint8Array[] = [],
): void {
  const { state } = context;
  if (!hasFeature(state.version, 'standingRecords')) return;
  const { id, units: former } = entry.device;
  const certificates = certificatesIn(body, entry.device);
  const recording = rememberKeys(state, entry.device, keysOf(certificates), ordered);
  const unchanged = { changes: former?.changes ?? 0, ...(former?.group && { group: former.group }) };
  entry.device = {
    ...entry.device,
    units: { ...unchanged, certificates, ...(recording.length > 0 && { recording }) },
    ...(recording.length > 0 && { tokenLog: entry.device.tokenLog ?? newTokenLog(context.time) }),
  };
  for (const member of new Set([id, ...(former?.group ?? []), ...groupOf(state, id, certificates)])) {
    const other = state.devices.get(member);
    const units = other?.device.units;
    if (other === undefined || units === undefined) continue;
    const group = groupOf(state, member, units.certificates);
    const isRegrouped = group.join() !== (units.group ?? []).join();
    if (member !== id && !isRegrouped) continue;
    const changed = { ...units, changes: units.changes + 1, ...(isRegrouped && { group }) };
    other.device = { ...other.device, units: changed };
    recordDeviceState(context, other, true);
  }
}

/** The hash of a list that was registered before version 8, of which the state knows nothing else yet; otherwise null. */
export const unitsToEnter = ({ standing, units }: Device): Uint8Array | null =>
  units === undefined ? (standing?.units ?? null) : null;

/** A node supplies such a list from its detached bodies. Devices that share a key already become a group, whoever they belong to. */
export function enterUnits(
  context: ApplyContext,
  { device, salt, body }: SaltedUnits & { readonly device: string },
): CommandOutcome {
  const entry = context.state.devices.get(device);
  if (entry === undefined) return refuse('DEVICE_UNKNOWN');
  const hash = unitsToEnter(entry.device);
  if (hash === null || !equalBytes(hash, saltedHash(salt, body))) return refuse('UNITS_CHANGED');
  const refusal = refusalOfGroup(context.state, entry.device, body);
  if (refusal !== null) return refusal;
  const leaf = context.nextLeaf;
  changeUnits(context, entry, body);
  recordHeldKeys(context, [entry.device]);
  return accept(leaf);
}

/** Whether this is an audit by token of a key that no audit has decided about yet. */
export function isOfNewUnit({ units }: Device, { tokenAudit }: Audit['facts']): boolean {
  const spki = tokenAudit?.unitKey;
  if (spki === undefined || units === undefined) return false;
  return units.certificates.some(({ key, isAudited }) => !isAudited && equalBytes(key, sha256(spki)));
}

/** The device after this audit has failed or was certified. */
export function withAuditedUnit(device: Device, { facts }: Audit): Device {
  const [{ units }, spki] = [device, facts.tokenAudit?.unitKey];
  if (units === undefined || spki === undefined || !isOfNewUnit(device, facts)) return device;
  const certificates = units.certificates.map((unit) =>
    equalBytes(unit.key, sha256(spki)) ? { ...unit, isAudited: true } : unit,
  );
  return { ...device, units: { ...units, certificates } };
}

// ---- in a snapshot of the state ------------------------------------------------------------------------------------

export const deviceUnitsBody = ({ certificates, changes, group, recording }: DeviceUnits): CborObject => ({
  // Serial numbers are longer than the integers of CBOR.
  certificates: certificates.map((unit) => ({ ...unit, serial: String(unit.serial) })),
  changes,
  group,
  recording,
});

/** @throws CborError */
export const readDeviceUnits = (reader: CborReader): DeviceUnits => ({
  certificates: reader.maps('certificates', readUnit, MAX_UNITS),
  changes: reader.uint('changes'),
  ...(reader.has('recording') && { recording: readKeyHashes(reader, 'recording') }),
  ...(reader.has('group') && { group: reader.array('group', (id, path) => asText(id, {}, path), MAX_GROUP) }),
});

/** @throws CborError */
export const readKeyHashes = (reader: CborReader, name: string): readonly Uint8Array[] =>
  reader.array(name, (key, path) => asBytes(key, { length: 32 }, path), MAX_UNITS);

const readUnit = (reader: CborReader): RegisteredUnit => ({
  key: reader.bytes('key', { length: 32 }),
  serial: BigInt(/^-?\d+$/.exec(reader.text('serial'))?.[0] ?? 0),
  notBefore: Number(reader.int64('notBefore')),
  notAfter: Number(reader.int64('notAfter')),
  isIssuer: reader.bool('isIssuer'),
  isAudited: reader.bool('isAudited'),
});
