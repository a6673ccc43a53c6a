/** Converts the replies of a node's handlers into the values that the cluster client returns. The replies pass through protobuf, which adds defaults. */

import { decode } from '#operations/cluster-client/decode.js';
import type { Client, Clock, Status } from '#operations/cluster-client/messages.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import type { Client as SentClient } from '#platform/wire/gen/taa/v1/Client.js';
import type { GetClockResponse } from '#platform/wire/gen/taa/v1/GetClockResponse.js';
import type { GetStatusResponse } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';

const { GetStatus, GetClock, ListClients } = serviceDefinition('taa.v1.AdminService');

export const receivedStatus = (sent: GetStatusResponse): Status =>
  decode('GetStatusResponse', GetStatus.responseDeserialize(GetStatus.responseSerialize(sent)));

export const receivedClock = (sent: GetClockResponse): Clock =>
  decode('GetClockResponse', GetClock.responseDeserialize(GetClock.responseSerialize(sent)));

export const receivedClients = (clients: SentClient[]): readonly Client[] =>
  decode('ListClientsResponse', ListClients.responseDeserialize(ListClients.responseSerialize({ clients })))
    .clients;
