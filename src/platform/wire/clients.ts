/**
 * Typed gRPC clients of the services, for the SDK, taactl and benchmarks. A client owns its connection and must be closed.
 * A unary call without a deadline can wait for ever: always set one.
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
import { ClosableCredentials } from './closable-credentials.js';
import type { HealthClient } from './gen/grpc/health/v1/Health.js';
import type { AdminServiceClient } from './gen/taa/v1/AdminService.js';
import type { LogServiceClient } from './gen/taa/v1/LogService.js';
import type { ReportServiceClient } from './gen/taa/v1/ReportService.js';
import type { SubscribeRequest } from './gen/taa/v1/SubscribeRequest.js';
import type { SubscriberServiceClient } from './gen/taa/v1/SubscriberService.js';
import type { TimeServiceClient } from './gen/taa/v1/TimeService.js';
import type { LabAcknowledgement, LabAppend } from './lab-messages.js';
import type { PeerMessage } from './peers/peer-message.js';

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

/** TSA sessions keep the default, so that a node soon notices a TSA that does not read. */
const windowBytes: Partial<Record<keyof Clients, number>> = {
  // A reader of the log asks for fewer pages at a time when they come slowly.
  'taa.v1.LogService': 4 * 1024 * 1024,
  'taa.v1.AdminService': FILE_WINDOW_BYTES,
  'taa.v1.ReportService': FILE_WINDOW_BYTES,
  'taa.v1.SubscriberService': FILE_WINDOW_BYTES,
};

/** @param address `host:port`, or `ipv4:a:p,b:p` for several nodes */
export function openClient<Name extends keyof Clients>(
  name: Name,
  address: string,
  credentials: ChannelCredentials,
  options: ClientOptions = {},
): Clients[Name] {
  const Constructor = constructorOf(name);
  const window = windowBytes[name];
  const ending = new ClosableCredentials(credentials);
  const client = new Constructor(address, ending, {
    ...defaultClientOptions,
    ...(window !== undefined && { 'grpc-node.flow_control_window': window }),
    ...options,
  });
  const close = client.close.bind(client);
  client.close = () => {
    close();
    ending.end();
  };
  return client as unknown as Clients[Name];
}

export const defaultClientOptions: ClientOptions = {
  // To be able to retry, grpc-js would keep all messages of a long stream in memory.
  'grpc.enable_retries': 0,
  // Otherwise a proxy could be set in the environment.
  'grpc.enable_http_proxy': 0,
  // Channelz would update statistics that nobody reads with every message.
  'grpc.enable_channelz': 0,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 2_000,
  // A dead connection is detected within 10 s.
  'grpc.keepalive_time_ms': 5_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.max_receive_message_length': 16 * 1024 * 1024,
};
