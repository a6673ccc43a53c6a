/** Encodes a list of devices in slices. With thousands of devices, encoding the whole list at once would delay Raft's heartbeats. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import type { Client } from '#platform/wire/gen/taa/v1/Client.js';
import type { ListClientsResponse } from '#platform/wire/gen/taa/v1/ListClientsResponse.js';

const SLICE = 128;

/** Concatenated protobuf messages are one message with all their repeated fields. The service sends a Buffer as it is. */
export async function encodeClientList<View>(
  views: readonly View[],
  toProto: (view: View) => Client,
): Promise<Buffer & ListClientsResponse> {
  const { responseSerialize } = serviceDefinition('taa.v1.AdminService').ListClients;
  const slices: Buffer[] = [];
  for (let from = 0; from < views.length; from += SLICE) {
    if (from > 0) await nextTurn();
    slices.push(responseSerialize({ clients: views.slice(from, from + SLICE).map(toProto) }));
  }
  return Buffer.concat(slices);
}
