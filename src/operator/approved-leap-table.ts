/** The cluster's list of leap seconds. It may know one that this program's built-in list does not. */

import { builtinLeapTable, parseLeapTable, type LeapTable } from '../time/leap-table.js';
import { recordOf } from '../verify/log/audit-records.js';
import { RpcError } from '../wire/rpc-error.js';
import type { Connection } from './connection.js';
import { LogReader } from './log-reader.js';
import { commonOf } from '../authority/records/index.js';

/** The list that was approved last, unless the built-in one is as recent or the node cannot search its log. Subscribers cannot. */
export async function approvedLeapTable(connection: Connection): Promise<LeapTable> {
  if (connection.isOfSubscriber) return builtinLeapTable;
  const log = new LogReader(connection);
  try {
    const question = {
      filter: { type: 'leapTable' },
      start: 0,
      end: await log.size(),
      limit: 1,
      newest: true,
    };
    const [last] = await log.find(question);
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
