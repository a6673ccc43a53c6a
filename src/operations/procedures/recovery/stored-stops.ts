/**
 * Finds the stops that a recovery has lost, in copies of the TSAs' local stores. A TSA that is offline reports nothing, and a stop leaves no
 * receipt, so the file `STOP` in the TSA's store may be the only trace. Nobody has signed that file, so its only effect is that
 * `taactl recovery release --all` skips the device.
 */

import { dirname, resolve, sep } from 'node:path';
import { orNull } from '#base/cbor-reader.js';
import { readFileOf } from '../../operator/trust.js';
import type { Stop } from '#sdk/core/interlock.js';
import { StopStore } from '#sdk/store/stop-store.js';
import { recordAs } from '#state-machine/records/index.js';
import { HOLD_REASON } from '#state-machine/recovery/hold.js';
import { readMeasurementRecord, recordOf } from '#evidence/log/audit-records.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { comparing, leafAt, noteUncompared, type KeptEvidence } from './kept-files.js';
import type { Log } from '../../cluster-client/log/log.js';
import type { Client } from '../../cluster-client/messages.js';

/** A stop that a store holds and the log lacks. */
export interface StoredStop {
  readonly file: string;
  /** Null if the file is damaged, which a TSA obeys like a stop. */
  readonly order: string | null;
  /** The reason of the order, or what is wrong with the file. */
  readonly reason: string;
}

export interface StoredStops {
  readonly byDevice: ReadonlyMap<string, StoredStop>;
  /** Those whose folder has no receipt of a registered device. */
  readonly unassigned: readonly StoredStop[];
  /** Whether any store holds a stop, lost or not. The single stops change while a running TSA writes to its store. */
  readonly hasAny: boolean;
}

type StoppedClient = Pick<Client, 'device' | 'stopped' | 'stopOrder' | 'stopReason'>;

/** @param evidence its stop files are read, and those that cannot be compared are noted in it */
export async function lostStoredStops(
  cluster: Log,
  evidence: KeptEvidence,
  clusterId: string,
  clients: readonly StoppedClient[],
): Promise<StoredStops> {
  const log = comparing(await cluster.size(), cluster);
  const byDevice = new Map<string, StoredStop>();
  const unassigned = [] as StoredStop[];
  let hasAny = false;
  for (const file of evidence.stops) {
    const stored = new StopStore(dirname(file), clusterId).read();
    if (stored.kind === 'none' || (stored.kind === 'stop' && stored.stop.reason === HOLD_REASON)) continue;
    hasAny = true;
    const named = devicesBelow(dirname(file), evidence.receipts);
    const owners = clients.filter(({ device }) => named.has(device));
    if (stored.kind === 'stop') {
      const isKnown = isOnRecord(log, stored.stop, named.size === 0 ? null : named, clients);
      if ((await isKnown.catch(noteUncompared(evidence, file))) !== false) continue;
    }
    const lost =
      stored.kind === 'stop'
        ? { file, order: String(stored.stop.order), reason: stored.stop.reason }
        : { file, order: null, reason: stored.detail };
    for (const { device } of owners) byDevice.set(device, lost);
    if (owners.length === 0) unassigned.push(lost);
  }
  return { byDevice, unassigned, hasAny };
}

/** A store has the receipts of several devices if its TSA was registered anew. */
function devicesBelow(folder: string, receipts: readonly string[]): ReadonlySet<string> {
  const inside = receipts.filter((file) => resolve(file).startsWith(resolve(folder) + sep));
  return new Set(
    inside.flatMap((file) => {
      const receipt = orNull(() => decodeReceipt(readFileOf('--receipts', file)));
      return (receipt && readMeasurementRecord(receipt.measurement.leaf)?.device) ?? [];
    }),
  );
}

/**
 * After a recovery, another record has the index of a lost one, so its device and its reason must agree too.
 * @param devices null if the store's device is unknown
 * @throws UncomparedError
 */
async function isOnRecord(
  log: Log,
  { order, reason }: Stop,
  devices: ReadonlySet<string> | null,
  clients: readonly StoppedClient[],
): Promise<boolean> {
  const isIt = (device = '', itsReason = ''): boolean =>
    itsReason === reason && (devices?.has(device) ?? true);
  // A stop in force needs no old record, which a restored head lacks.
  if (
    clients.some((one) => one.stopped && Number(one.stopOrder) === order && isIt(one.device, one.stopReason))
  )
    return true;
  if (order >= (await log.size())) return false;
  const record = recordAs('stopOrder', recordOf(await leafAt(log, order)));
  return record != null && isIt(record.device, record.reason);
}
