/** The server side of the TSAs page. */

import type { Connection } from '../../operator/connection.js';
import { answering, ordering, Refusal, type ConsolePage, type Handler } from '../route.js';
import * as api from '../view/tsas/api.js';
import { pastOfDevice } from './device-past.js';
import { evidenceRoutes } from './evidence.js';
import { clientOf, clientsAt, deviceOf } from './devices.js';
import { label } from './instants.js';
import { GLANCE_MS, survey } from './survey.js';
import { nameOf } from '../../operator/device-lookup.js';

/** Unit: bytes. */
const MOST_REASON = 256;

const orderOn = (route: typeof api.stop, command: 'stopClient' | 'releaseClient'): Handler =>
  ordering(route, async (asked, { connection }) => {
    const reason = asked.text('reason').trim();
    if (reason === '' || Buffer.byteLength(reason) > MOST_REASON)
      throw new Refusal(
        'MALFORMED_MESSAGE',
        `a reason has 1 to ${MOST_REASON} bytes; a Japanese character takes 3`,
      );
    const client = await clientOf(connection, asked.text('device'));
    return {
      order: { command, device: client.device, reason },
      notes: [['this device is', `${nameOf(client)}, of subscriber ${client.subscriber}`]],
    };
  });

export const tsasPage = (genesis: Uint8Array | null): ConsolePage => ({
  id: 'tsas',
  title: { en: 'TSAs', ja: 'TSA' },
  module: 'view/tsas/page.js',
  routes: [
    answering(api.devices, async (_asked, { connection }) => {
      const found = await survey(connection);
      return (await clientsAt(connection, found)).map((client) => deviceOf(client, found));
    }),
    answering(api.device, (asked, { connection }) => detailsOf(connection, asked.text('device'))),
    answering(api.devicePast, (asked, { connection }) => pastOfDevice(asked, connection)),
    ...evidenceRoutes(genesis),
    orderOn(api.stop, 'stopClient'),
    orderOn(api.release, 'releaseClient'),
  ],
});

async function detailsOf(connection: Connection, device: string): Promise<api.DeviceDetails> {
  // Each node knows only its own sessions.
  const [found, sessions] = await Promise.all([
    survey(connection),
    connection.callAll('ListClients', { device }, GLANCE_MS),
  ]);
  connection.askFirst(found.bestNode);
  const client = await clientOf(connection, device);
  const { policy, stopReason, stopOrder, stopAcknowledged } = client;
  return {
    ...deviceOf(client, found),
    connectedTo: sessions
      .filter((each) => 'value' in each && each.value.clients[0]?.connected)
      .map(({ node }) => node),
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
