/** Warns the signer of an order about recording units. Also refuses to turn a formerly used key into such a unit, where the cluster cannot know the key. */

import { recordAs } from '#state-machine/records/index.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { ClusterAccess, Connection } from '../cluster-client/connection.js';
import { usageError } from '../cluster-client/errors.js';
import { findRecords } from '../cluster-client/log/log.js';
import { openLog } from '../cluster-client/log/open-log.js';
import type { Client } from '../cluster-client/messages.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { introducesFeature } from '#evidence/features.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { withoutIssuers, type Units } from '#evidence/moment/units.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { fetchUnits } from './units.js';

type Warn = (text: string) => void;

/** The SHA-256 of the key of each unit, without the authorities of a chain. */
export const unitKeysOf = (units: Units): readonly Uint8Array[] =>
  withoutIssuers(units.flatMap((der) => readUnitCertificate(der) ?? [])).map(({ spki }) => sha256(spki));

export const isRecordingKey = ({ recordingKeys }: Client, key: Uint8Array): boolean =>
  recordingKeys.some((one) => equalBytes(one, key));

/** The quota stays when the last recording unit is removed, as after a theft. */
export const hasEverRecorded = ({ tokenRate }: Client): boolean => tokenRate > 0;

/** By what the device stated in its last audit. A gate begins to record by itself. */
export const canRecord = ({ records, checks, tokenAudit }: Client): boolean =>
  tokenAudit == null && (records || checks === 'token');

export function recordingWarning(name: string, client: Client): string {
  const rule = `tokens of this key get a Yes only if they are on record, and that cannot be undone. While ${name} has the unit, it gets no lease unless it records its tokens`;
  return canRecord(client)
    ? rule
    : `${rule}. It has not stated that it can, and cannot issue until it uses the gate of a current taa-agent, or recordToken of the SDK`;
}

export const notRecordingWarning =
  'without --record-tokens, this key does not record its tokens, and that choice is for ever. If the key is stolen, all its tokens lose their Yes; only a unit with a new key can record';

/**
 * Whether the stolen unit of these doubts records its tokens. Only the log says so, because a stolen unit is removed from its devices.
 * @returns null if the log cannot be searched, or only in part, as by a subscriber
 */
export async function isStolenUnitRecording(
  connection: Connection,
  doubts: readonly Doubt[],
): Promise<boolean | null> {
  const log = openLog(connection);
  try {
    for (const { key, devices } of doubts.filter(({ cause }) => cause === 'unitKey')) {
      const end = await log.size();
      for (const device of devices) {
        const changes = await findRecords(log, { filter: { type: 'units', device }, end });
        const recording = changes.flatMap(({ leaf }) => recordAs('units', recordOf(leaf))?.recording ?? []);
        if (key !== null && recording.some((one) => one && equalBytes(one, key))) return true;
      }
    }
  } catch (error) {
    if (error instanceof RpcError) return null;
    throw error;
  }
  return log.isPartial ? null : false;
}

/**
 * Refuses a key that a device had before the cluster began to remember such keys. Tokens that are dated into that time would need no record.
 * @throws CliError
 */
export async function requireNewKeys(
  connected: ClusterAccess,
  keys: readonly Uint8Array[],
  warn: Warn,
): Promise<void> {
  const log = openLog(connected.connection);
  const raises = await findRecords(log, { filter: { type: 'versionRaised' } });
  const raise = raises.find(({ leaf }) =>
    introducesFeature(recordAs('versionRaised', recordOf(leaf))?.version, 'tokenLog'),
  );
  for (const { index, leaf } of await findRecords(log, {
    filter: { type: 'units' },
    end: raise?.index ?? 0,
  })) {
    const { details = new Uint8Array(0), device } = recordAs('units', recordOf(leaf)) ?? {};
    const units = await fetchUnits(connected, details).catch((error: unknown) => {
      if (RpcError.from(error).reason !== 'NOT_FOUND') throw error;
      warn(
        `the units of record ${index} are no longer stored, so make sure that ${device} never had this key`,
      );
      return [];
    });
    if (unitKeysOf(units).some((former) => keys.some((key) => equalBytes(key, former))))
      throw usageError(
        `${device} has had this key without recording (record ${index}); --record-tokens needs a unit with a new key`,
      );
  }
}
