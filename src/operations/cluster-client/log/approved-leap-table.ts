/** Fetches the cluster's leap-second table, which may be newer than the one built into this program. */

import { builtinLeapTable, parseLeapTable, type LeapTable } from '#base/time/leap-table.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { Connection } from '../connection.js';
import { findRecords } from './log.js';
import { openLog } from './open-log.js';
import { commonOf } from '#state-machine/records/index.js';

/**
 * Returns the last approved table. Falls back to the built-in one if that is as recent, or if the log cannot be searched (subscribers never
 * can).
 */
export async function approvedLeapTable(connection: Connection): Promise<LeapTable> {
  const log = openLog(connection);
  if (log.isPartial) return builtinLeapTable;
  try {
    const [last] = await findRecords(log, { filter: { type: 'leapTable' }, limit: 1, newest: true });
    const hash = last === undefined ? undefined : commonOf(recordOf(last.leaf)).details;
    if (hash === undefined) return builtinLeapTable;
    const approved = parseLeapTable(
      Buffer.from((await log.body(hash)).body).toString('latin1'),
      'the cluster',
    );
    return approved.entries.length > builtinLeapTable.entries.length ? approved : builtinLeapTable;
  } catch (error) {
    if (error instanceof RpcError) return builtinLeapTable;
    throw error;
  }
}
