/** The page Overview. */

import type { Connection } from '../../operator/connection.js';
import { RpcError } from '../../wire/rpc-error.js';
import { answering, type ConsolePage } from '../route.js';
import { overview } from '../view/overview/api.js';
import { assess, type Inside } from './assessment.js';
import { limitsOf } from './clock-state.js';
import { deviceOf } from './devices.js';
import { survey } from './survey.js';

export const overviewPage: ConsolePage = {
  id: 'overview',
  title: { en: 'Overview', ja: '概要' },
  module: 'view/overview/page.js',
  routes: [
    answering(overview, async (_asked, { connection }) => {
      const found = await survey(connection);
      const [{ value }, inside] = await Promise.all([
        connection.call('ListClients', {}),
        connection.isOfSubscriber ? null : insideOf(connection),
      ]);
      const devices = value.clients.map((client) => deviceOf(client, found.now));
      return assess(found, devices, inside);
    }),
  ],
};

async function insideOf(connection: Connection): Promise<Inside> {
  const [limits, orders, interruptions] = await Promise.all([
    limitsOf(connection),
    connection.call('ListWaitingOrders', {}).catch(nullIfOlder),
    connection.call('ListInterruptions', {}).catch(nullIfOlder),
  ]);
  return {
    limits,
    waitingOrders: orders?.value.orders.length ?? 0,
    interruptions: interruptions?.value.interruptions.filter(({ inForce }) => inForce) ?? [],
  };
}

/** A node that does not know the call has none of these. */
function nullIfOlder(error: unknown): null {
  if (error instanceof RpcError && error.reason === 'METHOD_UNKNOWN') return null;
  throw error;
}
