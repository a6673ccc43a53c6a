/** The server side of the TSAs page. */

import type { Connection } from '#operations/cluster-client/connection.js';
import { jsonHandler, orderHandler, type ConsolePage, type Handler } from '../route.js';
import * as api from '../view/tsas/api.js';
import { readDeviceHistory } from './device-history.js';
import { evidenceRoutes } from './evidence.js';
import { clientOf, listClients, deviceOf, devicesOf } from '#operations/cluster-client/devices.js';
import { printedCertificateRoute } from './printed-certificate.js';
import { checkService } from '#operations/cluster-client/no-service.js';
import { label } from './instants.js';
import { SURVEY_TIMEOUT_MS, survey } from '#operations/cluster-client/survey.js';
import { nameOf } from '#operations/cluster-client/device-lookup.js';

const deviceOrderHandler = (route: typeof api.stop, command: 'stopClient' | 'releaseClient'): Handler =>
  orderHandler(route, async (query, { connection }) => {
    const reason = query.reason('reason');
    const client = await clientOf(connection, query.text('device'));
    return {
      order: { command, device: client.device, reason },
      notes: [['this TSA is', `${nameOf(client)}, of subscriber ${client.subscriber}`]],
    };
  });

export const tsasPage = (
  genesis: Uint8Array | null,
  tsaRoots: readonly Uint8Array[] | null = null,
): ConsolePage => ({
  id: 'tsas',
  title: { en: 'TSAs', ja: 'TSA' },
  module: 'view/tsas/page.js',
  routes: [
    jsonHandler(api.devices, async (_query, { connection }) => {
      const found = await survey(connection);
      const clients = await listClients(connection, found);
      const checked = await checkService(connection, found, clients);
      const devices = await devicesOf(connection, clients, checked);
      return devices.map((device) => ({ ...device, laboratory: found.best.laboratory }));
    }),
    jsonHandler(api.device, (query, { connection }) => detailsOf(connection, query.text('device'))),
    jsonHandler(api.deviceHistory, (query, { connection }) => readDeviceHistory(query, connection)),
    ...evidenceRoutes(genesis, tsaRoots),
    printedCertificateRoute(genesis),
    { ...deviceOrderHandler(api.stop, 'stopClient'), isLocal: true },
    deviceOrderHandler(api.release, 'releaseClient'),
  ],
});

async function detailsOf(connection: Connection, device: string): Promise<api.DeviceDetails> {
  // Each node knows only its own sessions.
  const [found, sessions] = await Promise.all([
    survey(connection),
    connection.callAll('ListClients', { device }, SURVEY_TIMEOUT_MS),
  ]);
  connection.preferNode(found.bestNode);
  const client = await clientOf(connection, device);
  const { policy, stopReason, stopOrder, stopAcknowledged } = client;
  const connectedTo = sessions
    .filter((each) => 'value' in each && each.value.clients[0]?.connected)
    .map(({ node }) => node);
  const checked = await checkService(connection, found, [client]);
  return {
    ...deviceOf(client, checked, connectedTo.length > 0),
    isWithoutService: checked.isWithoutService,
    laboratory: found.best.laboratory,
    connectedTo,
    url: client.tokenAudit?.url ?? null,
    lastSequence: Number(client.lastSequence),
    isHeld: client.held,
    limit: Number(policy?.limitNs),
    interval: Number(policy?.intervalNs),
    lease: Number(policy?.leaseNs),
    stop: client.stopped
      ? { reason: stopReason, leaf: Number(stopOrder), acknowledged: stopAcknowledged }
      : null,
    now: label(found.now),
  };
}
