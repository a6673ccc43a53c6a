/** Finds out whether the service is down. The browser polls this route on every page, whatever the user's role. */

import type { Connection } from '#operations/cluster-client/connection.js';
import { listClients } from '#operations/cluster-client/devices.js';
import { survey } from '#operations/cluster-client/survey.js';
import { stoppages, summarise } from '#operations/operator/doctor/summary.js';
import { checkService } from '#operations/cluster-client/no-service.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { jsonHandler } from '../route.js';
import { currentOutage, type Outage } from '../view/outage.js';
import { observationsOf } from './assessment.js';
import { clockOutageOf } from './clock-state.js';

export const outageHandler = jsonHandler(currentOutage, async (_query, { connection }) => {
  try {
    return await (connection.offers('ListInterruptions')
      ? fetchVerdict(connection)
      : inferOutage(connection));
  } catch (error) {
    const isUnanswered = error instanceof RpcError && noAnswers.includes(error.reason);
    if (!isUnanswered) throw error;
    return { verdict: 'noAnswer', clocks: null } as const;
  }
});

const noAnswers: readonly string[] = ['UNREACHABLE', 'DEADLINE_EXCEEDED', 'SHUTTING_DOWN'];

/** A node tells a subscriber neither its faults nor its interruptions. */
async function inferOutage(connection: Connection): Promise<Outage | null> {
  const found = await survey(connection);
  const { isWithoutService } = await checkService(connection, found, await listClients(connection, found));
  return isWithoutService ? { verdict: 'ownNoService', clocks: null } : null;
}

async function fetchVerdict(connection: Connection): Promise<Outage | null> {
  // News of a lost majority must not wait for a majority.
  const local = connection.forTask({ isLocal: true });
  const found = await survey(local);
  const { interruptions } = (await local.call('ListInterruptions', {})).value;
  const { verdict } = summarise({
    ...observationsOf(found),
    devices: null,
    expiry: [],
    interruptions: interruptions.filter(({ inForce }) => inForce),
  });
  if (!stoppages.includes(verdict)) return null;
  return { verdict, clocks: verdict === 'closed' ? null : clockOutageOf(found) };
}
