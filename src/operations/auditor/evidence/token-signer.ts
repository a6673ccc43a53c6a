/** Finds the devices that a time-stamp token may have come from, by the registered unit that signed it. */

import { recordAs } from '#state-machine/records/index.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { fetchClients } from '../../cluster-client/answers.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { LogReader } from '../../cluster-client/log-reader.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { unitCertificatesIn } from '#evidence/moment/units.js';
import { matchUnit } from '#evidence/moment/unit-match.js';
import type { Asked, MomentQuery } from '#evidence/moment/index.js';
import type { TimeStampToken, UnitCertificate } from '#evidence/time-stamp-token.js';
import type { Client__Output } from '#platform/wire/gen/taa/v1/Client.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NamedDevice, StoredLog } from '../offline/log.js';
import {
  evidenceOfMoment,
  sharedJudging,
  type EvidenceSource,
  type MomentEvidence,
  type SharedJudging,
} from './source.js';
import { askIndex } from './without-index.js';

const NAME_THE_DEVICE = 'if you know the device, name it: taactl cert get DEVICE --token FILE';

/** A device, and the hash of a list of units that it has or had. */
interface UnitsOfDevice {
  readonly device: string;
  readonly units: Uint8Array | null | undefined;
}

/** This only selects the evidence to fetch. Whether a unit was registered at the token's time is judged from that evidence. */
export interface UnitDirectory<Device> {
  readonly units: readonly UnitCertificate[];
  /** The devices that have had the unit that signed the token. */
  readonly devicesOf: (token: TimeStampToken, verifier?: SignatureVerifier) => readonly Device[];
  /** Present if the directory has only the present units, because the nodes refused the search for the earlier ones in this way. */
  readonly indexRefusal?: RpcError;
}

/** A subscriber cannot search the log, so they get only the present units of their devices. */
export async function unitsInCluster(access: ClusterAccess): Promise<UnitDirectory<Client__Output>> {
  const reader = new LogReader(access.connection);
  const clients = await fetchClients(access, '');
  const earlier = access.connection.isOfSubscriber ? [] : await askIndex(() => unitsOnRecord(reader));
  if (earlier instanceof RpcError)
    return { ...(await readDirectory(clients, clients, reader)), indexRefusal: earlier };
  return readDirectory(clients, [...clients, ...(earlier ?? [])], reader);
}

/** An archive lists all units. A backup or a data directory has no index, so it gives only the present ones. */
export function unitsInCopy(log: StoredLog): Promise<UnitDirectory<NamedDevice>> {
  const lists = log.devices.flatMap(({ device, units, earlierUnits = [] }) =>
    [units, ...earlierUnits].map((hash) => ({ device, units: hash })),
  );
  return readDirectory(log.devices, lists, log);
}

/** @throws CliError; RpcError */
export async function devicesInCluster(
  access: ClusterAccess,
  token: TimeStampToken,
): Promise<readonly Client__Output[]> {
  const { devicesOf, indexRefusal } = await unitsInCluster(access);
  if (indexRefusal === undefined) return requireDevice(devicesOf(token));
  throw new RpcError('CATCHING_UP', `${indexRefusal.detail}; until then, ${NAME_THE_DEVICE}`);
}

/** @throws CliError */
export const devicesInCopy = async (log: StoredLog, token: TimeStampToken): Promise<readonly NamedDevice[]> =>
  requireDevice((await unitsInCopy(log)).devicesOf(token));

/** Every list of units that was ever registered: an old token's unit may have been removed since. */
async function unitsOnRecord(reader: Pick<LogReader, 'find' | 'size'>): Promise<readonly UnitsOfDevice[]> {
  const range = { start: 0, end: await reader.size(), limit: Infinity, newest: false };
  return (await reader.find({ filter: { type: 'units' }, ...range })).flatMap(({ leaf }) => {
    const record = recordAs('units', recordOf(leaf));
    return record?.device === undefined ? [] : [{ device: record.device, units: record.details }];
  });
}

async function readDirectory<Device extends { readonly device: string }>(
  devices: readonly Device[],
  lists: readonly UnitsOfDevice[],
  reader: Pick<LogReader, 'body'>,
): Promise<UnitDirectory<Device>> {
  const certificates = new Map<string, UnitCertificate>();
  const holders = new Map<string, Set<string>>();
  for (const { device, units } of lists)
    for (const unit of units == null || units.length === 0 ? [] : await readUnits(reader, units)) {
      const key = hexOf(unit.spki);
      certificates.set(hexOf(unit.der), unit);
      holders.set(key, (holders.get(key) ?? new Set<string>()).add(device));
    }
  const units = [...certificates.values()];
  const devicesOf = ({ signer, seconds }: TimeStampToken, verifier = nodeVerifier): readonly Device[] => {
    const match = matchUnit(signer, seconds, units, verifier);
    const ids = match && holders.get(hexOf(match.unit.spki));
    return devices.filter(({ device }) => ids?.has(device));
  };
  return { units, devicesOf };
}

function requireDevice<Device>(found: readonly Device[]): readonly Device[] {
  if (found.length === 0)
    throw new CliError(
      exitCodes.failed,
      'NOT_FOUND',
      `no device was found whose time-stamping unit signed this token; ${NAME_THE_DEVICE}`,
    );
  return found;
}

/**
 * The evidence of the device, or the group, that had the token's unit at its moment. A unit may have moved from one device to another.
 * @throws CliError if devices shared it without a recorded group, as before state machine version 8
 */
export async function evidenceAmong(
  sources: readonly EvidenceSource[],
  asked: Asked | MomentQuery,
  when: MomentQuery['when'],
  shared: SharedJudging = sharedJudging(),
): Promise<MomentEvidence> {
  const found: MomentEvidence[] = [];
  for (const source of sources) {
    if (found.some(({ others }) => others.some((other) => other.source.device === source.device))) continue;
    try {
      found.push(await evidenceOfMoment(source, asked, when, shared));
    } catch (error) {
      // Another device may answer if this one was never audited.
      if (!(error instanceof RpcError && error.reason === 'NOT_FOUND') || sources.length === 1) throw error;
    }
  }
  const holders = found.filter(hadUnit);
  const [first = found[0]] = holders;
  if (first !== undefined && holders.length <= 1) return first;
  throw usageError(
    `the unit that signed this token is or was registered for ${sources.map(({ name }) => name).join(', ')}; name the device: taactl cert get DEVICE --token FILE`,
  );
}

const hadUnit = (own: MomentEvidence): boolean =>
  [own, ...own.others].some(({ judged }) => judged?.signer?.registered === true);

/**
 * Whether no other device matters, even if one had the same key at some time. The device had the unit at the token's moment, and its
 * records name every other device that had the unit then.
 */
export const rulesOutOtherHolders = (evidence: MomentEvidence): boolean =>
  hadUnit(evidence) && [evidence, ...evidence.others].every(({ namesGroup }) => namesGroup);

async function readUnits(
  reader: Pick<LogReader, 'body'>,
  hash: Uint8Array,
): Promise<readonly UnitCertificate[]> {
  try {
    return unitCertificatesIn((await reader.body(hash)).body);
  } catch (error) {
    // Detached bodies can be erased.
    if (error instanceof RpcError && error.reason === 'NOT_FOUND') return [];
    throw error;
  }
}
