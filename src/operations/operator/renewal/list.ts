/** Fetches the list for `taactl expiry`: the things that expire, such as certificates, and the caps that are filling up. */

import { expiryKinds, type Expiry } from '#state-machine/expiry/expiry.js';
import { warningsOf, type ExpiryWarning } from '#state-machine/expiry/texts.js';
import type { Connection } from '../../cluster-client/connection.js';
import type { Answer } from '../../cluster-client/messages.js';

export const expiriesOf = (entries: Answer<'ListExpiries'>['expiries']): readonly Expiry[] =>
  entries.flatMap((entry) => {
    const kind = expiryKinds.find((known) => known === entry.kind);
    if (kind === undefined) return [];
    return {
      ...entry,
      kind,
      source: entry.source === 'log' || entry.source === 'node' ? entry.source : 'none',
      until: Number(entry.until),
      renewedUntil: Number(entry.renewedUntil),
      keySince: Number(entry.keySince),
      leaf: Number(entry.leaf),
    };
  });

export async function fetchExpiries(connection: Connection, dueOnly = false): Promise<readonly Expiry[]> {
  return expiriesOf((await connection.call('ListExpiries', { dueOnly })).value.expiries);
}

export const fetchExpiryWarnings = async (connection: Connection): Promise<readonly ExpiryWarning[]> =>
  warningsOf(await fetchExpiries(connection, true), Date.now() / 1000);

/** The list after every node has recorded what it knows. */
export async function fetchFreshExpiries(connection: Connection): Promise<readonly Expiry[]> {
  await connection.callAll('ListExpiries', { refresh: true, dueOnly: true });
  return expiriesOf((await connection.call('ListExpiries', {})).value.expiries);
}
