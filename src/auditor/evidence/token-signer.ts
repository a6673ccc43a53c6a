/** Finds the devices that a time-stamp token may have come from, by the registered unit that signed it. */

import { recordAs } from '../../authority/records/index.js';
import { hexOf } from '../../base/bytes.js';
import { nodeVerifier } from '../../base/crypto.js';
import { fetchClients } from '../../operator/answers.js';
import type { ClusterAccess } from '../../operator/connection.js';
import { CliError, exitCodes, usageError } from '../../operator/errors.js';
import { LogReader } from '../../operator/log-reader.js';
import { recordOf } from '../../verify/log/audit-records.js';
import { unitCertificatesIn } from '../../verify/moment/units.js';
import { matchUnit } from '../../verify/moment/unit-match.js';
import type { Asked, MomentQuery } from '../../verify/moment/index.js';
import type { TimeStampToken } from '../../verify/time-stamp-token.js';
import type { Client__Output } from '../../wire/gen/taa/v1/Client.js';
import { RpcError } from '../../wire/rpc-error.js';
import type { NamedDevice, StoredLog } from '../offline/log.js';
import { evidenceOfMoment, type EvidenceSource, type MomentEvidence } from './source.js';

/** A device, and the hash of a list of units that it has or had. */
interface UnitsOfDevice {
  readonly device: string;
  readonly units: Uint8Array | null | undefined;
}

/** A subscriber cannot search the log, so only the present units of their devices are tried. @throws CliError */
export async function devicesInCluster(
  access: ClusterAccess,
  token: TimeStampToken,
): Promise<readonly Client__Output[]> {
  const reader = new LogReader(access.connection);
  const clients = await fetchClients(access, '');
  const earlier = access.connection.isOfSubscriber ? [] : await unitsOnRecord(reader);
  return devicesOfToken(token, clients, [...clients, ...earlier], reader);
}

/** A copied log has no index, so only the present units are tried. @throws CliError */
export const devicesInCopy = (log: StoredLog, token: TimeStampToken): Promise<readonly NamedDevice[]> =>
  devicesOfToken(token, log.devices, log.devices, log);

/** Every list of units that was ever registered: an old token's unit may have been removed since. */
async function unitsOnRecord(reader: Pick<LogReader, 'find' | 'size'>): Promise<readonly UnitsOfDevice[]> {
  const range = { start: 0, end: await reader.size(), limit: Infinity, newest: false };
  return (await reader.find({ filter: { type: 'units' }, ...range })).flatMap(({ leaf }) => {
    const record = recordAs('units', recordOf(leaf));
    return record?.device === undefined ? [] : [{ device: record.device, units: record.details }];
  });
}

/**
 * This only selects the evidence to fetch. Whether the unit was registered at the token's time is judged from that evidence.
 * @throws CliError unless one of the devices has a unit that signed the token
 */
async function devicesOfToken<T extends { readonly device: string; readonly identity: string }>(
  token: TimeStampToken,
  devices: readonly T[],
  lists: readonly UnitsOfDevice[],
  reader: Pick<LogReader, 'body'>,
): Promise<readonly T[]> {
  const signed = new Map<string, boolean>();
  const signers = new Set<string>();
  for (const { device, units } of lists) {
    if (units == null || units.length === 0 || signers.has(device)) continue;
    const isSigner = signed.get(hexOf(units)) ?? (await hasSigner(reader, units, token));
    signed.set(hexOf(units), isSigner);
    if (isSigner) signers.add(device);
  }
  const found = devices.filter(({ device }) => signers.has(device));
  if (found.length === 0)
    throw new CliError(
      exitCodes.failed,
      'NOT_FOUND',
      'no device was found whose time-stamping unit signed this token; if you know the device, name it: taactl cert get DEVICE --token FILE',
    );
  return found;
}

/**
 * The evidence of the device, or the group, that had the token's unit at its moment. A unit may have moved from one device to another.
 * @throws CliError if devices shared it without a recorded group, as before state machine version 8
 */
export async function evidenceAmong(
  sources: readonly EvidenceSource[],
  asked: Asked,
  when: MomentQuery['when'],
): Promise<MomentEvidence> {
  const found: MomentEvidence[] = [];
  for (const source of sources) {
    if (found.some(({ others }) => others.some((other) => other.source.device === source.device))) continue;
    try {
      found.push(await evidenceOfMoment(source, asked, when));
    } catch (error) {
      // Another device may answer if this one was never audited.
      if (!(error instanceof RpcError && error.reason === 'NOT_FOUND') || sources.length === 1) throw error;
    }
  }
  const holders = found.filter((own) =>
    [own, ...own.others].some(({ judged }) => judged?.signer?.registered === true),
  );
  const [first = found[0]] = holders;
  if (first !== undefined && holders.length <= 1) return first;
  throw usageError(
    `the unit that signed this token is or was registered for ${sources.map(({ name }) => name).join(', ')}; name the device: taactl cert get DEVICE --token FILE`,
  );
}

async function hasSigner(
  reader: Pick<LogReader, 'body'>,
  hash: Uint8Array,
  token: TimeStampToken,
): Promise<boolean> {
  try {
    const units = unitCertificatesIn((await reader.body(hash)).body);
    return matchUnit(token.signer, token.seconds, units, nodeVerifier) !== null;
  } catch (error) {
    // Detached bodies can be erased.
    if (error instanceof RpcError && error.reason === 'NOT_FOUND') return false;
    throw error;
  }
}
