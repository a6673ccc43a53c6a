/** Fetches the list of what ends or fills up. */

import { expiryKinds, type Expiry } from '#state-machine/expiry/expiry.js';
import { warningsOf, type ExpiryWarning } from '#state-machine/expiry/texts.js';
import type { Expiry__Output } from '#platform/wire/gen/taa/v1/Expiry.js';
import type { Connection } from '../../cluster-client/connection.js';

export const expiriesFromProto = (entries: readonly Expiry__Output[]): readonly Expiry[] =>
  entries.flatMap((entry) => {
    const kind = expiryKinds.find((known) => known === entry.kind);
    if (kind === undefined) return [];
    return {
      ...entry,
      kind,
      source: entry.source === 'log' || entry.source === 'node' ? entry.source : 'none',
      until: Number(entry.until),
      renewedUntil: Number(entry.renewedUntil),
      key: new Uint8Array(entry.key),
      keySince: Number(entry.keySince),
      leaf: Number(entry.leaf),
    };
  });

export async function fetchExpiries(connection: Connection, dueOnly = false): Promise<readonly Expiry[]> {
  return expiriesFromProto((await connection.call('ListExpiries', { dueOnly })).value.expiries);
}

export const fetchExpiryWarnings = async (connection: Connection): Promise<readonly ExpiryWarning[]> =>
  warningsOf(await fetchExpiries(connection, true), Date.now() / 1000);

/** The list after every node has recorded what it knows. */
export async function fetchFreshExpiries(connection: Connection): Promise<readonly Expiry[]> {
  await connection.callAll('ListExpiries', { refresh: true, dueOnly: true });
  return expiriesFromProto((await connection.call('ListExpiries', {})).value.expiries);
}
