/** Finds the time-stamping units of a TSA that must not sign any more: those that a CA has revoked, and those that were reported as stolen. */

import { concernsDevice, type Doubt } from '#evidence/doubts/doubt.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import { nameUnitKey, shortUnitHash } from '#evidence/doubts/unit-names.js';
import { fetchUnitsEverHad } from '../cluster-client/unit-lists.js';
import type { Connection } from '../cluster-client/connection.js';
import type { Client } from '../cluster-client/messages.js';

export interface RevokedUnit {
  /** The beginning of the SHA-256 of its certificate. */
  readonly sha256: string;
  /** The node's finding, with the date, the CA's reason and the remedy. */
  readonly message: string;
}

export interface StolenUnit {
  readonly name: string;
  readonly doubt: Doubt;
}

export interface LostUnits {
  readonly revoked: readonly RevokedUnit[];
  readonly stolen: readonly StolenUnit[];
}

/** @param doubts all that the caller may know */
export async function fetchLostUnits(
  connection: Connection,
  client: Client,
  doubts: readonly Doubt[],
): Promise<LostUnits> {
  const thefts = doubts.filter((doubt) => doubt.cause === 'unitKey' && concernsDevice(doubt, client.device));
  const revocations = await fetchRevocations(connection, client.device);
  if (thefts.length + revocations.length === 0) return { revoked: [], stolen: [] };
  const units = await fetchUnitsEverHad(connection, [client]);
  const own = new Set(units.map(({ der }) => shortUnitHash(der)));
  return {
    revoked: revocations.filter(({ sha256 }) => own.has(sha256)),
    stolen: thefts.flatMap((doubt) =>
      doubt.key === null ? [] : [{ name: nameUnitKey(doubt.key, units, subjectOf), doubt }],
    ),
  };
}

/** Of all TSAs. Each node reads the CRLs by itself, and may be the only one that can reach a CA. */
async function fetchRevocations(connection: Connection, device: string): Promise<readonly RevokedUnit[]> {
  const answers = await connection.callAll('ListClients', { device });
  const found = answers.flatMap((answer) => ('value' in answer ? answer.value.revokedUnits : []));
  return [...new Map(found.map(({ unit, message }) => [unit, { sha256: unit, message }])).values()];
}
