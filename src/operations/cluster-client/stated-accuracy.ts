/** Compares the accuracy that a TSA claims in its tokens with the result of the TSA's last audit by token. */

import { recordAs } from '#state-machine/records/index.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { disprovesAccuracy } from '#evidence/moment/accuracy.js';
import { readStamp } from '#evidence/token/response.js';
import type { Connection } from './connection.js';
import type { Client } from './messages.js';

/** Newer audits may have been measured since the node listed the TSA. */
const RECORDS = 4;

/** @returns the stated accuracy in ns, if that audit disproves it; otherwise null @throws RpcError */
export async function fetchDisprovedAccuracy(connection: Connection, client: Client): Promise<bigint | null> {
  const found = { low: client.lastLowNs, high: client.lastHighNs };
  // Most audits allow for no error at all, which saves the call.
  if (client.tokenAudit?.lastReason !== '' || !disprovesAccuracy(0n, found)) return null;
  const { value } = await connection.call('FindEntries', {
    device: client.device,
    types: ['measurement'],
    newest: true,
    count: RECORDS,
  });
  const audit = value.entries
    .map(({ leaf }) => recordAs('measurement', recordOf(leaf)))
    .find((record) => record?.sequence === Number(client.lastSequence));
  const token = audit?.tokenAudit?.tokens?.[0];
  const accuracy = (token && readStamp(token))?.accuracy ?? 0n;
  return accuracy > 0n && disprovesAccuracy(accuracy, found) ? accuracy : null;
}
