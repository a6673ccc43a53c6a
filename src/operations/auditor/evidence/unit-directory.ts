/**
 * Lists the time-stamping units that the devices of a log have or had, so that a token leads to its device. The present units are part of
 * the state. The earlier ones, such as a replaced or a stolen unit, must be sought in the log.
 */

import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { matchUnit } from '#evidence/moment/unit-match.js';
import { unitCertificatesIn } from '#evidence/moment/units.js';
import type { TimeStampToken, UnitCertificate } from '#evidence/time-stamp-token.js';
import { recordAs } from '#state-machine/records/index.js';
import { hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { fetchClients } from '../../cluster-client/answers.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { retrying, THROUGH_ELECTION, type RetryRule } from '../../cluster-client/retry.js';
import { findRecords, bodyOrNull, type Log } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Client } from '../../cluster-client/messages.js';
import type { NamedDevice, StoredLog } from '../offline/log.js';
import type { ProgressCallback } from '../progress.js';
import { memoize } from './cached-log.js';
import { needsIndex, isIndexAwaited } from './gaps.js';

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
  /**
   * Present if the directory has only the present units. The first call seeks the earlier ones, and later calls give the same result.
   * @returns the directory of all units, or why it is not to be had: the nodes are still building their index, or the scan of a copy failed
   */
  readonly withEarlierUnits?: () => Promise<UnitDirectory<Device> | EvidenceNotReady>;
  /** Present for a subscriber, who sees only its own devices. Another subscriber may have had any of the units at another time. */
  readonly isPartial?: true;
  /** A list of units is erased or cannot be found, so a device may have had any of the units unseen. */
  readonly lacksLists?: boolean;
}

/** A subscriber gets the units of its own devices only. */
export async function unitsInCluster(access: ClusterAccess): Promise<UnitDirectory<Client>> {
  const reader = openLog(access.connection);
  const clients = await fetchClients(access.connection);
  const read = async (earlier: readonly UnitsOfDevice[]): Promise<UnitDirectory<Client>> => ({
    ...(await readDirectory(clients, [...clients, ...earlier], reader)),
    ...(reader.isPartial && { isPartial: true }),
  });
  const seekAll = async (): Promise<UnitDirectory<Client> | EvidenceNotReady> => {
    try {
      return await read(reader.isPartial ? await ownUnitLists(access) : await unitListsInIndex(reader));
    } catch (error) {
      if (isIndexAwaited(error)) return needsIndex(error);
      throw error;
    }
  };
  const withEarlierUnits = memoize(seekAll);
  // The first such question of a subscriber can make a node search its whole history, so it waits until a token needs the answer.
  const all = reader.isPartial ? null : await withEarlierUnits();
  if (all !== null && !(all instanceof EvidenceNotReady)) return all;
  return { ...(await read([])), withEarlierUnits };
}

/** Tells the user of the scan of a whole log, which is slow. */
export interface ScanObserver {
  readonly onStart: () => void;
  readonly onProgress: ProgressCallback;
  readonly onFailure: (error: unknown) => void;
}

/** An archive lists all units. A backup or a data directory has no index, so only a scan of its whole log finds the earlier ones. */
export async function unitsInCopy(
  log: StoredLog,
  observer?: ScanObserver,
): Promise<UnitDirectory<NamedDevice>> {
  const { devices } = log;
  const listed = devices.flatMap(({ device, units, earlierUnits = [] }) =>
    [units, ...earlierUnits].map((hash) => ({ device, units: hash })),
  );
  const directory = await readDirectory(devices, listed, log);
  if (devices.every(({ earlierUnits }) => earlierUnits !== undefined)) return directory;
  const scan = async (): Promise<UnitDirectory<NamedDevice> | EvidenceNotReady> => {
    observer?.onStart();
    try {
      const earlier = await unitListsInLeaves(log, observer?.onProgress);
      return await readDirectory(devices, [...listed, ...earlier], log);
    } catch (error) {
      // The tokens of the present units need only the records of their own time, which may be intact.
      observer?.onFailure(error);
      return new EvidenceNotReady([{ code: 'LOG_UNREADABLE' }], { cause: error });
    }
  };
  return { ...directory, withEarlierUnits: memoize(scan) };
}

/**
 * A node begins to seek the earlier units when it is first asked, and refuses after three seconds while its search goes on. So a repeated
 * call soon succeeds. A node that lacks its history index can need hours, and that refusal is not repeated.
 */
const THROUGH_FIRST_SEARCH: RetryRule = {
  ...THROUGH_ELECTION,
  attempts: 4,
  isPassing: ({ reason, missingHistory }) => reason === 'CATCHING_UP' && missingHistory == null,
};

async function ownUnitLists({ connection }: ClusterAccess): Promise<readonly UnitsOfDevice[]> {
  const { value } = await retrying(THROUGH_FIRST_SEARCH, () =>
    connection.call('ListClients', { device: '', withUnitLists: true }),
  );
  return value.unitLists;
}

async function unitListsInIndex(reader: Log): Promise<readonly UnitsOfDevice[]> {
  const found = await findRecords(reader, { filter: { type: 'units' } });
  return found.map(({ leaf }) => unitListIn(leaf)).filter((list) => list !== null);
}

async function unitListsInLeaves(log: Log, onProgress?: ProgressCallback): Promise<readonly UnitsOfDevice[]> {
  // Decoding would take most of the time, and few leaves have the name of this type in them.
  const type = Buffer.from(encode('units'));
  const lists: UnitsOfDevice[] = [];
  const size = await log.size();
  for await (const { index, leaf } of log.leaves(0, size)) {
    onProgress?.(index + 1, size);
    const bytes = Buffer.from(leaf.buffer, leaf.byteOffset, leaf.length);
    const list = bytes.includes(type) ? unitListIn(leaf) : null;
    if (list !== null) lists.push(list);
  }
  return lists;
}

function unitListIn(leaf: Uint8Array): UnitsOfDevice | null {
  const record = recordAs('units', recordOf(leaf));
  return record?.device === undefined ? null : { device: record.device, units: record.details };
}

async function readDirectory<Device extends { readonly device: string }>(
  devices: readonly Device[],
  lists: readonly UnitsOfDevice[],
  reader: Log,
): Promise<UnitDirectory<Device>> {
  const certificates = new Map<string, UnitCertificate>();
  const holders = new Map<string, Set<string>>();
  let lacksLists = false;
  for (const { device, units } of lists) {
    const list = units == null || units.length === 0 ? [] : await readUnits(reader, units);
    lacksLists ||= list === null;
    for (const unit of list ?? []) {
      const key = hexOf(unit.spki);
      certificates.set(hexOf(unit.der), unit);
      holders.set(key, (holders.get(key) ?? new Set<string>()).add(device));
    }
  }
  const units = [...certificates.values()];
  const devicesOf = ({ signer, seconds }: TimeStampToken, verifier = nodeVerifier): readonly Device[] => {
    const match = matchUnit(signer, seconds, units, verifier);
    const ids = match && holders.get(hexOf(match.unit.spki));
    return devices.filter(({ device }) => ids?.has(device));
  };
  return { units, devicesOf, lacksLists };
}

/** Null if the list is erased. */
async function readUnits(reader: Log, hash: Uint8Array): Promise<readonly UnitCertificate[] | null> {
  const body = await bodyOrNull(reader, hash);
  return body && unitCertificatesIn(body);
}
