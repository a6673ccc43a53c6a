/**
 * Starts the listeners of a node: a gRPC server with its own auth interceptor for each of peers, clients and administration, and the plain
 * HTTP listener for operations. If one cannot be opened, none stays open.
 */

import {
  logVerbosity,
  Server,
  ServerCredentials,
  setLogVerbosity,
  type UntypedHandleCall,
} from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import { secureContextOptions, type TlsMaterial } from '#platform/pki/tls.js';
import { LOG_WINDOW_BYTES } from '#platform/wire/clients.js';
import { serviceDefinition, type MethodName, type ServiceName } from '#platform/wire/descriptor.js';
import type { HostPort } from '#platform/wire/host-port.js';
import { NODE_PING_MS, SILENCE_MS, SilenceWatch, withoutPingTimeout } from '#platform/wire/silence-watch.js';
import { adminHandlers } from './services/admin-service.js';
import { listenerNames, type ListenerName } from '#platform/wire/methods.js';
import { methodsOn } from './access.js';
import { TlsListener, type AcceptErrorListener } from './connections.js';
import { nodeVerifier } from '#base/crypto.js';
import { isIssuedUnder } from '#evidence/roots.js';
import { SeenCertificates } from './seen-certificates.js';
import type { NodeBackend } from './backend.js';
import { AuthInterceptor, type CallObserver } from './authorize.js';
import {
  failureStatus,
  requireReadable,
  withReportingEncoder,
  withTolerantDecoder,
  type Unreadable,
} from './handlers.js';
import { expiryHandlers } from './services/expiry.js';
import { Health } from './services/health.js';
import { startOperationsListener, type MetricsPage, type OperationsListener } from './http.js';
import { labHandlers } from './services/lab-service.js';
import { defaultLimits, type RpcLimits } from './limits.js';
import { ListenError } from './listen-error.js';
import { logHandlers } from './services/log-service.js';
import type { PeerTransport, SubscribeCall } from './peers/peers.js';
import { addReflection } from './services/reflection.js';
import { reportHandlers } from './services/report-service.js';
import { subscriberHandlers } from './services/subscriber-service.js';
import { timeHandlers } from './services/time-service.js';
import { withUploadWindow } from './upload-window.js';
import { FairQueue } from './fair-queue.js';
import { ownTokenListHandlers } from './services/own-token-lists.js';
import { historyHandlers } from './services/history.js';

export interface ServersOptions {
  /** With port 0, a listener takes any free port. */
  readonly listen: Readonly<Record<ListenerName, HostPort>> & { readonly metrics: HostPort | null };
  readonly clusterId: string;
  readonly tls: TlsMaterial;
  readonly backend: NodeBackend;
  readonly peers: PeerTransport;
  readonly calls: CallObserver;
  readonly metrics: MetricsPage;
  /** Error reasons (src/platform/wire/reasons.ts) why the node cannot do its work; empty if it can. For health and /readyz. */
  readonly unready: () => readonly string[];
  /** Explanations of those reasons, for /readyz. */
  readonly unreadyDetails?: () => readonly string[];
  readonly limits?: Partial<RpcLimits>;
  readonly onAcceptError?: AcceptErrorListener;
  readonly onAnswerError?: (path: string, error: unknown) => void;
}

export interface RunningServers {
  /** The ports that were opened; `metrics` is null without that listener. */
  readonly ports: Readonly<Record<ListenerName, number>> & { readonly metrics: number | null };
  /** New connections get the new certificate, and must have one of its roots. */
  renew(tls: TlsMaterial): void;
  /**
   * Closes the connections of nodes and people whose certificate none of these roots has issued; those with an intermediate CA connect
   * again. TSAs keep their sessions, which rest on a registered key, so that they can be told of the change.
   */
  closeUntrusted(roots: readonly Uint8Array[]): void;
  /** Accepts no new calls, waits up to `graceMs` for open ones, then closes all connections. */
  close(graceMs: number): Promise<void>;
}

interface Listener {
  readonly name: ListenerName;
  readonly server: Server;
  readonly connections: TlsListener;
  readonly health: Health;
}

/** @throws ListenError */
export async function startServers(options: ServersOptions): Promise<RunningServers> {
  // grpc-js would write to stderr what is already reported as errors and events.
  setLogVerbosity(logVerbosity.NONE);
  const limits = { ...defaultLimits, ...options.limits };
  const certificates = new SeenCertificates(options.tls.chain);
  const listeners = listenerNames.map((name) => createListener(name, options, limits, certificates));
  let operations: OperationsListener | null = null;
  try {
    const ports = { peers: 0, clients: 0, administration: 0 };
    for (const { name, connections } of listeners)
      ports[name] = await connections
        .listen(options.listen[name], (error) => options.onAcceptError?.(name, error))
        .catch((error: unknown) =>
          Promise.reject(new ListenError(name, options.listen[name], error as Error)),
        );
    const { metrics } = options.listen;
    if (metrics) operations = await startOperationsListener({ ...options, listen: metrics });
    return toRunningServers(listeners, operations, ports, certificates);
  } catch (error) {
    await Promise.all(listeners.map((listener) => shutdown(listener, 0)));
    throw error;
  }
}

function toRunningServers(
  listeners: readonly Listener[],
  operations: OperationsListener | null,
  ports: Record<ListenerName, number>,
  certificates: SeenCertificates,
): RunningServers {
  return {
    ports: { ...ports, metrics: operations?.port ?? null },
    renew: (tls) => {
      for (const { connections } of listeners) connections.renew(secureContextOptions(tls));
      certificates.own = tls.chain;
    },
    closeUntrusted: (roots) => {
      const isAccepted = (der: Uint8Array): boolean =>
        isIssuedUnder([der], roots, Date.now() / 1000, nodeVerifier);
      for (const { name, connections } of listeners)
        if (name !== 'clients') void connections.review(isAccepted);
    },
    close: async (graceMs) => {
      await Promise.all([operations?.close(), ...listeners.map((listener) => shutdown(listener, graceMs))]);
    },
  };
}

function shutdown({ server, connections, health }: Listener, graceMs: number): Promise<void> {
  health.close();
  return new Promise((resolve) => {
    const timer = setTimeout(() => {
      connections.destroyConnections();
      server.forceShutdown();
      resolve();
    }, graceMs);
    server.tryShutdown(() => undefined);
    void connections.close().then(() => {
      clearTimeout(timer);
      resolve();
    });
  });
}

function largestRequest(service: ServiceName, limits: RpcLimits): number {
  switch (service) {
    case 'taa.v1.LabService':
      return limits.maxLabMessageBytes;
    case 'taa.v1.ConsensusService':
      return limits.maxPeerRequestBytes;
    case 'taa.v1.AdminService':
      return limits.maxCommandBytes;
    default:
      return limits.maxMessageBytes;
  }
}

function createListener(
  name: ListenerName,
  options: ServersOptions,
  limits: RpcLimits,
  certificates: SeenCertificates,
): Listener {
  const { backend, clusterId, calls, tls } = options;
  const onAdmitted = (identity: string, der: Uint8Array): void => {
    certificates.note(identity, der);
    backend.expiry.presented(identity, der);
  };
  const auth = new AuthInterceptor({ listener: name, clusterId, backend, limits, calls, onAdmitted });
  const methods = methodsOn(name);
  const services = [...new Set(methods.map(({ service }) => service))];
  const ownServices = services.filter((service) => service !== 'grpc.health.v1.Health');
  const health = new Health(ownServices, () => options.unready().length === 0);
  // Each open call can hold an incomplete message of the maximum size, so the laboratory's higher limit applies only in a laboratory.
  const used = ownServices.filter((service) => service !== 'taa.v1.LabService' || backend.lab !== null);
  const largest = Math.max(...used.map((service) => largestRequest(service, limits)));
  // Peers and staff read the log through a large window, behind which a ping may wait for longer than its timeout.
  const sendsLog = name !== 'clients';
  const server = new Server({
    interceptors: [withUploadWindow(auth.interceptor)],
    // grpc-js gives no reason when it refuses a message. Its limit is twice ours, so that ./handlers.ts can refuse most with a reason.
    'grpc.max_receive_message_length': 2 * largest,
    'grpc.max_concurrent_streams': 256,
    // Channelz would update statistics that nobody reads with every message.
    'grpc.enable_channelz': 0,
    // A dead connection is detected within 15 s, and its streams are freed.
    'grpc.keepalive_time_ms': NODE_PING_MS,
    ...(sendsLog ? withoutPingTimeout : { 'grpc.keepalive_timeout_ms': SILENCE_MS - NODE_PING_MS }),
    // A connection without any call is closed. A client opens it again for its next survey.
    'grpc.max_connection_idle_ms': 90_000,
  });
  const handlers = createHandlers(options, auth, { limits, certificates, health });
  for (const service of services) {
    const maxBytes = largestRequest(service, limits);
    const plain = serviceDefinition(service) as Record<string, MethodDefinition<object, object>>;
    const definitions = Object.entries(plain).map(
      ([method, definition]) =>
        [method, withTolerantDecoder(withReportingEncoder(definition, auth), maxBytes)] as const,
    );
    // The other methods of the service get no handler. They are still defined, so that a call of one is refused for its role, and recorded.
    const offered = Object.entries(handlers[service]).filter(([method]) =>
      methods.some((each) => each.service === service && each.name === method),
    );
    server.addService(Object.fromEntries(definitions), Object.fromEntries(offered));
  }
  if (backend.lab !== null) addReflection(server, services);
  // The connections are encrypted and authenticated already.
  const injector = server.createConnectionInjector(ServerCredentials.createInsecure());
  const connections = new TlsListener({
    context: secureContextOptions(tls),
    maxTotal: limits.connections[name],
    maxPerCertificate: limits.connectionsPerCertificate,
    verifyPeer: name === 'peers' ? (caller) => options.peers.refusalOf(caller) : null,
    accept: (socket) => {
      if (sendsLog) new SilenceWatch(socket, () => socket.destroy(), LOG_WINDOW_BYTES);
      injector.injectConnection(socket);
    },
  });
  return { name, server, connections, health };
}

/** The compiler demands a handler for each method of proto/. */
type Handlers = { readonly [Service in ServiceName]: Record<MethodName<Service>, UntypedHandleCall> };

function createHandlers(
  { backend, peers }: ServersOptions,
  auth: AuthInterceptor,
  { limits, certificates, health }: { limits: RpcLimits; certificates: SeenCertificates; health: Health },
): Handlers {
  const queue = new FairQueue();
  return {
    'grpc.health.v1.Health': health.handlers(auth),
    'taa.v1.ConsensusService': consensusHandlers(peers, auth),
    'taa.v1.TimeService': timeHandlers(backend, auth, limits),
    'taa.v1.AdminService': {
      ...adminHandlers(backend, auth, certificates),
      ...expiryHandlers(backend, auth),
    },
    'taa.v1.LogService': {
      ...logHandlers(backend, auth),
      ...historyHandlers(backend, auth),
      ...ownTokenListHandlers(backend, auth, queue),
    },
    'taa.v1.ReportService': reportHandlers(backend, auth, queue),
    'taa.v1.SubscriberService': subscriberHandlers(backend, auth, queue),
    'taa.v1.LabService': labHandlers(backend.lab, auth),
  };
}

const consensusHandlers = (peers: PeerTransport, auth: AuthInterceptor) => ({
  Subscribe: (call: SubscribeCall & { readonly request: SubscribeCall['request'] | Unreadable }) => {
    try {
      requireReadable(call.request);
      peers.accept(call, auth.callerOf(call));
    } catch (caught) {
      call.emit('error', failureStatus(auth, call, caught));
    }
  },
});
