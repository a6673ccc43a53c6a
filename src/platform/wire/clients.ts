/**
 * Typed gRPC clients of the services, for the SDK, taactl and benchmarks. A client owns its connection and must be closed.
 * A unary call without a deadline can wait for ever: set one, or use ./unary-call.ts.
 */

import {
  makeClientConstructor,
  type ChannelCredentials,
  type Client,
  type ClientDuplexStream,
  type ClientOptions,
  type ClientReadableStream,
  type Metadata,
  type ServiceClientConstructor,
} from '@grpc/grpc-js';
import { serviceDefinition } from './descriptor.js';
import { ChannelSockets } from './sockets/channel-sockets.js';
import type { HealthClient } from './gen/grpc/health/v1/Health.js';
import type { AdminServiceClient } from './gen/taa/v1/AdminService.js';
import type { LogServiceClient } from './gen/taa/v1/LogService.js';
import type { ReportServiceClient } from './gen/taa/v1/ReportService.js';
import type { SubscribeRequest } from './gen/taa/v1/SubscribeRequest.js';
import type { SubscriberServiceClient } from './gen/taa/v1/SubscriberService.js';
import type { TimeServiceClient } from './gen/taa/v1/TimeService.js';
import type { LabAcknowledgement, LabAppend } from './encoding/lab-messages.js';
import type { PeerMessage } from './peers/peer-message.js';
import { SILENCE_CHECK_MS, SILENCE_MS, withoutPingTimeout } from './silence-watch.js';

export interface Clients {
  'taa.v1.TimeService': TimeServiceClient;
  'taa.v1.LogService': LogServiceClient;
  'taa.v1.AdminService': AdminServiceClient;
  'taa.v1.ReportService': ReportServiceClient;
  'taa.v1.SubscriberService': SubscriberServiceClient;
  'taa.v1.ConsensusService': Client & {
    /** `null` is a message of a kind that this version does not know. */
    Subscribe(request: SubscribeRequest, metadata?: Metadata): ClientReadableStream<PeerMessage | null>;
  };
  'taa.v1.LabService': Client & { Append(): ClientDuplexStream<LabAppend, LabAcknowledgement> };
  'grpc.health.v1.Health': HealthClient;
}

/** One class per service rather than per client, because the JIT cannot optimise code that sees hundreds of classes. */
const constructors = new Map<keyof Clients, ServiceClientConstructor>();

function constructorOf(name: keyof Clients): ServiceClientConstructor {
  const known = constructors.get(name) ?? makeClientConstructor(serviceDefinition(name), name);
  constructors.set(name, known);
  return known;
}

/**
 * The HTTP/2 window for documents and reports. With the default of 64 KiB, a round trip of 20 ms limits a transfer to 1.5 MB/s. A ping may
 * wait behind a whole window, and this one passes a line of 0.5 Mbit/s before the ping times out.
 */
export const FILE_WINDOW_BYTES = 256 * 1024;

/** The window for the log, towards its readers and between nodes. On a slow line, a ping waits behind it for half a minute. */
export const LOG_WINDOW_BYTES = 4 * 1024 * 1024;

export const MAX_ANSWER_BYTES = 16 * 1024 * 1024;

const LONGEST_BACKOFF_MS = 2_000;

/** This soon after a dead network has returned, a channel has left its silent connection or handshake, and dials. Backoffs vary by 20 %. */
export const RECONNECT_WITHIN_MS = SILENCE_MS + SILENCE_CHECK_MS + 1.2 * LONGEST_BACKOFF_MS;

const fileWindow = { 'grpc-node.flow_control_window': FILE_WINDOW_BYTES };

/** TSA sessions keep the default window, so that a node soon notices a TSA that does not read. */
const serviceOptions: Partial<Record<keyof Clients, ClientOptions>> = {
  'taa.v1.LogService': { 'grpc-node.flow_control_window': LOG_WINDOW_BYTES, ...withoutPingTimeout },
  'taa.v1.AdminService': { ...fileWindow, ...withoutPingTimeout },
  'taa.v1.ReportService': fileWindow,
  'taa.v1.SubscriberService': fileWindow,
};

const socketsByClient = new WeakMap<Client, ChannelSockets>();

/** @param client was made by `openClient` */
export const socketsOf = (client: Client): ChannelSockets => socketsByClient.get(client) as ChannelSockets;

/** @param address `host:port`, or `ipv4:a:p,b:p` for several nodes */
export function openClient<Name extends keyof Clients>(
  name: Name,
  address: string,
  credentials: ChannelCredentials,
  options: ClientOptions = {},
): Clients[Name] {
  const Constructor = constructorOf(name);
  const sockets = new ChannelSockets(credentials);
  const client = new Constructor(address, sockets, {
    ...defaultClientOptions,
    ...serviceOptions[name],
    ...options,
  });
  socketsByClient.set(client, sockets);
  const close = client.close.bind(client);
  client.close = () => {
    close();
    sockets.end();
  };
  return client as unknown as Clients[Name];
}

const defaultClientOptions: ClientOptions = {
  // To be able to retry, grpc-js would keep all messages of a long stream in memory.
  'grpc.enable_retries': 0,
  // Otherwise a proxy could be set in the environment.
  'grpc.enable_http_proxy': 0,
  // Channelz would update statistics that nobody reads with every message.
  'grpc.enable_channelz': 0,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': LONGEST_BACKOFF_MS,
  // After a failed dial, the name is looked up again. By default, a new address would be found only after 30 s.
  'grpc.dns_min_time_between_resolutions_ms': 5_000,
  // Otherwise each look-up would also ask for a TXT record, which could configure the channel.
  'grpc.service_config_disable_resolution': 1,
  // While a call is open, a dead connection is detected within 10 s.
  'grpc.keepalive_time_ms': 5_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.max_receive_message_length': MAX_ANSWER_BYTES,
};
