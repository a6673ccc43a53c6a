/** Asks the nodes for everything that the diagnosis needs. A node that does not answer is part of the result. */

import { warningsOf } from '#state-machine/expiry/texts.js';
import { bestView } from '../../cluster-client/answers.js';
import type { Connection } from '../../cluster-client/connection.js';
import { expiriesFromProto } from '../renewal/list.js';
import type { Observations } from './findings.js';

export async function observe(connection: Connection): Promise<Observations> {
  const [statuses, clocks, answers] = await Promise.all([
    connection.callAll('GetStatus', {}),
    connection.callAll('GetClock', {}),
    connection.callAll('ListExpiries', { dueOnly: true }),
  ]);
  // An older node has no such list, and one that is cut off has an outdated one.
  const lists = answers.filter((answer) => 'value' in answer);
  const list = lists.find(({ node }) => node === bestView(statuses)?.node) ?? lists[0];
  const expiry =
    list === undefined ? null : warningsOf(expiriesFromProto(list.value.expiries), Date.now() / 1000);
  return { statuses, clocks, expiry };
}
