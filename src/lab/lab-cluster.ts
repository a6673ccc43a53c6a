/**
 * Starts and controls a cluster of real `taad` processes on loopback, with a local time server in place of
 * UTC(NICT). `npm start`, the cluster tests and the benchmarks run on such a cluster. The class also acts as
 * the cluster's administrator: for example, it gives orders and registers TSAs.
 */

import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectorySync } from '#platform/files/new-file.js';
import {
  prepareOrder,
  signOrder,
  submitSigned,
  type CommittedOrder,
  type Details,
} from '#operations/operator/submit-order.js';
import { Connection, type ClusterAccess } from '#operations/cluster-client/connection.js';
import { readCredentials } from '#operations/cluster-client/credentials.js';
import type { Status } from '#operations/cluster-client/messages.js';
import { readMono } from '#clock/monotonic.js';
import type { AuditPolicy } from '#state-machine/model.js';
import type { Order } from '#state-machine/orders/index.js';
import { connect, type ConnectOptions, type TsaClient } from '#sdk/index.js';
import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import type { CborMap } from '#base/cbor.js';
import {
  clusterFiles,
  laboratoryClusterId,
  readOutline,
  type ClusterFiles,
  type ClusterOutline,
  type ClusterPlan,
  type CertificateHolder,
  type NodePorts,
} from './cluster-files.js';
import { freePorts } from './ports.js';
import { rebootHost } from './skipped-time/rebooted-host.js';
import { startReferenceServer, type ReferenceServer } from './reference-server.js';
import { retry } from './retry.js';
import { TaadProcess, type TaadOptions } from './taad-process.js';

export const LAB_SITES = ['tokyo', 'osaka', 'fukuoka'] as const;
const PORTS_PER_NODE = 4;

export interface LabClusterOptions {
  readonly directory: string;
  /** The sites. Each has one node, which has the name of its site. Default: `LAB_SITES`. */
  readonly sites?: readonly string[];
  readonly policy: CborMap;
  readonly stateMachineVersion?: number;
  readonly rhoFloorPpb?: number;
  /** How far the cluster is ahead of the host clock, as after `skipAhead`, for example to reach the end of a month. Unit: ns. */
  readonly ahead?: bigint;
  /** Section `store` of each node's configuration. */
  readonly store?: Readonly<Record<string, number>>;
  /** Section `notices` of each node's configuration. */
  readonly notices?: object;
  /** Whether the nodes serve NTP. */
  readonly ntp?: boolean;
  /** Where a node dials a peer; tests put a proxy in between. */
  readonly peerAddress?: (from: string, to: string, ports: ReadonlyMap<string, NodePorts>) => string;
  /** Like `peerAddress`, for clock comparisons. */
  readonly clockAddress?: (from: string, to: string, ports: ReadonlyMap<string, NodePorts>) => string;
  /** The leap-seconds.list of every node. */
  readonly leapSeconds?: string;
  /** Added to the environment of one node's process. */
  readonly nodeEnvironment?: (name: string) => Readonly<Record<string, string>>;
  /** Changes how each node's process is started, for example to run another release. */
  readonly process?: Partial<Pick<TaadOptions, 'environment' | 'program' | 'wrapper'>>;
}

export interface RegisteredClient extends CertificateHolder {
  /** Opaque device id. */
  readonly device: string;
}

type TsaClock = NonNullable<ConnectOptions['clock']>;

/**
 * A TSA's clock that follows the monotonic clock, and reads TAI.
 * @param base POSIX time minus monotonic time, in nanoseconds
 * @param offset by how many nanoseconds the clock is ahead
 */
export const steadyClock = (base: bigint, offset = 0n): TsaClock => ({
  timescale: 'tai',
  now: () => taiNs(taiFromPosixNs(readMono() + base, builtinLeapTable) + offset),
});

/** Each TSA of a laboratory has a subscriber of its own. */
export const subscriberOf = (name: string): string => `subscriber-of-${name}`;

export class LabCluster {
  readonly files: ClusterFiles;
  readonly ports: ReadonlyMap<string, NodePorts>;
  readonly #reference: ReferenceServer;
  readonly #options: LabClusterOptions;
  readonly #processes = new Map<string, TaadProcess>();
  readonly #connection: Connection;
  /** Cached connections to single nodes. */
  readonly #nodeConnections = new Map<string, Connection>();
  #closed = false;

  private constructor(
    options: LabClusterOptions,
    files: ClusterFiles,
    ports: ReadonlyMap<string, NodePorts>,
    reference: ReferenceServer,
  ) {
    this.#options = options;
    this.files = files;
    this.ports = ports;
    this.#reference = reference;
    this.#connection = this.connect(files.administrator);
  }

  /** Calls `prepare` and starts all nodes; resolves when they are ready. */
  static async start(options: LabClusterOptions): Promise<LabCluster> {
    const cluster = await LabCluster.prepare(options);
    try {
      await Promise.all(cluster.names.map((name) => cluster.startNode(name)));
    } catch (error) {
      await cluster.close();
      throw error;
    }
    return cluster;
  }

  /**
   * Writes the cluster's files, or takes those of an earlier run in the same directory, and starts the
   * reference time server. Starts no node.
   */
  static async prepare(options: LabClusterOptions): Promise<LabCluster> {
    const outline = readOutline(options.directory);
    const sites = outline?.nodes.map(({ name }) => name) ?? options.sites ?? LAB_SITES;
    const port = outline?.referencePort ?? (await freePorts(1))[0];
    const reference = await startReferenceServer({ port: port as number });
    const ports = await portsOf(sites, outline);
    const { peerAddress, clockAddress } = options;
    const plan: ClusterPlan = {
      directory: options.directory,
      clusterId: outline?.clusterId ?? laboratoryClusterId(),
      nodes: sites.map((site) => ({ name: site, site, ports: ports.get(site) as NodePorts })),
      referencePort: () => reference.port,
      policy: options.policy,
      stateMachineVersion: options.stateMachineVersion,
      rhoFloorPpb: options.rhoFloorPpb,
      store: options.store,
      notices: options.notices,
      ntp: options.ntp,
      leapSeconds: options.leapSeconds,
      ...(clockAddress === undefined ? {} : { clockAddress: (from, to) => clockAddress(from, to, ports) }),
      ...(peerAddress === undefined ? {} : { peerAddress: (from, to) => peerAddress(from, to, ports) }),
    };
    const cluster = new LabCluster(options, clusterFiles(plan), ports, reference);
    if (options.ahead !== undefined) cluster.skipAhead(options.ahead);
    return cluster;
  }

  /** To move the reference, use `skipAhead` or `jumpReference`. */
  get reference(): Omit<ReferenceServer, 'setOffset'> {
    return this.#reference;
  }

  /**
   * A clock for a TSA that keeps pace with this cluster's reference. The host's wall clock would not do,
   * because the two drift apart when the machine is suspended.
   * @param offset by how many nanoseconds the clock is ahead of the host's clock, as that was when the
   *   reference started
   */
  hostClock(offset = 0n): TsaClock {
    return steadyClock(this.#reference.base, offset);
  }

  /**
   * Simulates that time has passed while the nodes were stopped. When a stopped node starts again, it finds
   * that its host was switched off meanwhile, and accepts the later time. A node that is running sees a jump
   * of the reference instead.
   * @param ahead how far the reference is then ahead of the host clock, in nanoseconds
   */
  skipAhead(ahead: bigint): void {
    // Members that joined later have a folder too.
    const folder = join(this.#options.directory, 'nodes');
    for (const name of existsSync(folder) ? readdirSync(folder) : [])
      if (!this.isRunning(name)) rebootHost(this.dataDirectory(name));
    this.#reference.setOffset(ahead);
  }

  /**
   * Simulates a false reference, by moving only the reference. Every node's clock, also that of a stopped
   * node, sees a jump and waits for an operator's release.
   * @param offset reference − host clock, in nanoseconds
   */
  jumpReference(offset: bigint): void {
    this.#reference.setOffset(offset);
  }

  /** The administrator's connection and keys. */
  get access(): ClusterAccess {
    const { certificate: cert, key, authority: ca } = this.files.administrator.files;
    return {
      connection: this.operator,
      credentials: readCredentials({ ca, cert, key, passphraseFile: null }),
    };
  }

  get names(): readonly string[] {
    return [...this.ports.keys()];
  }

  /** The administrator's connection. */
  get operator(): Connection {
    return this.#connection;
  }

  process(name: string): TaadProcess {
    const found = this.#processes.get(name);
    if (found === undefined) throw new Error(`${name} was never started`);
    return found;
  }

  isRunning(name: string): boolean {
    return this.#processes.get(name)?.running ?? false;
  }

  dataDirectory(name: string): string {
    return join(this.#options.directory, 'nodes', name, 'data');
  }

  logFile(name: string): string {
    return join(this.#options.directory, 'nodes', name, 'taad.log');
  }

  /** Starts, or starts again, one node; resolves when it is ready. */
  async startNode(
    name: string,
    override: NonNullable<LabClusterOptions['process']> = {},
  ): Promise<TaadProcess> {
    const process = this.launch(name, override);
    await process.ready();
    return process;
  }

  /** Starts a node without waiting until it is ready. */
  launch(name: string, override: NonNullable<LabClusterOptions['process']> = {}): TaadProcess {
    const environment = {
      ...this.#options.process?.environment,
      ...this.#options.nodeEnvironment?.(name),
      ...override.environment,
    };
    const node = new TaadProcess({
      name,
      configuration: this.files.configurations.get(name) as string,
      metricsPort: (this.ports.get(name) as NodePorts).metrics,
      logFile: this.logFile(name),
      ...this.#options.process,
      ...override,
      environment,
    });
    this.#processes.set(name, node);
    return node;
  }

  connect(holder: CertificateHolder): Connection {
    return this.connectTo(holder, this.names);
  }

  connectTo(holder: CertificateHolder, nodes: readonly string[]): Connection {
    return new Connection({
      cluster: this.files.plan.clusterId,
      endpoints: nodes.map((node) => ({
        node,
        address: `127.0.0.1:${(this.ports.get(node) as NodePorts).administration}`,
      })),
      tls: holder.tls,
    });
  }

  /**
   * Queries one node as the administrator. The connection is cached, because callers poll ten times a second. After a failure it is
   * dropped, so that the next query reconnects without the channel's backoff.
   */
  async ask<T>(node: string, query: (connection: Connection) => Promise<T>): Promise<T> {
    const connection = this.#nodeConnections.get(node) ?? this.connectTo(this.files.administrator, [node]);
    this.#nodeConnections.set(node, connection);
    try {
      return await query(connection);
    } catch (error) {
      if (this.#nodeConnections.get(node) === connection) this.#nodeConnections.delete(node);
      connection.close();
      throw error;
    }
  }

  /** Status as one node sees it. */
  statusOf(node: string, withinMs?: number): Promise<Status> {
    return this.ask(node, async (connection) => {
      const { value } = await connection.call('GetStatus', {}, withinMs);
      return value;
    });
  }

  /**
   * Connects a TSA, which the caller must close. By default, its audit certificates are stored in its own
   * directory, so that it can resume.
   */
  connectTsa(holder: CertificateHolder, options: Partial<ConnectOptions> = {}): TsaClient {
    const store = options.store ?? join(this.#options.directory, 'clients', holder.name, 'store');
    makeDirectorySync(store);
    return connect({
      cluster: this.files.plan.clusterId,
      trust: this.files.genesis,
      endpoints: this.clientEndpoints(),
      tls: holder.pem,
      ...options,
      store,
    });
  }

  clientEndpoints(): readonly { readonly node: string; readonly address: string }[] {
    return this.names.map((node) => ({
      node,
      address: `127.0.0.1:${(this.ports.get(node) as NodePorts).clients}`,
    }));
  }

  /** Repeats a call that fails for a temporary reason, for as long as a majority of the nodes is running. */
  retry<T>(call: () => Promise<T>): Promise<T> {
    const hasMajority = (): boolean =>
      2 * this.names.filter((name) => this.isRunning(name)).length > this.names.length;
    return retry(call, () => !this.#closed && hasMajority());
  }

  /**
   * Gives an order as the administrator. If the outcome is unknown, the same statement is sent again. That is
   * safe, because the statement's nonce lets the order take effect only once.
   */
  async order(order: Order, details: Details | null = null): Promise<CommittedOrder> {
    const prepared = await this.retry(() => prepareOrder(this.#connection, order));
    const signed = await signOrder(this.#connection, this.files.administrator, prepared, details);
    return this.retry(() => submitSigned(this.#connection, signed));
  }

  /** Issues a TLS certificate for a new TSA, and registers the TSA as the administrator. */
  async register(name: string, policy: Partial<AuditPolicy> = {}): Promise<RegisteredClient> {
    const holder = this.files.enrol('client', name);
    const known = await this.#deviceOf(holder.identity);
    if (known !== null) return { ...holder, device: known };
    const committed = await this.order({
      command: 'registerClient',
      subscriber: subscriberOf(name),
      identity: holder.identity,
      spki: holder.signer.spki,
      policy,
      details: null,
    });
    return { ...holder, device: committed.device as string };
  }

  async #deviceOf(identity: string): Promise<string | null> {
    const { value } = await this.retry(() => this.#connection.call('ListClients', {}));
    return value.clients.find((client) => client.identity === identity)?.device ?? null;
  }

  /** Status as the first node that answers sees it. */
  status(): Promise<{ readonly value: Status; readonly node: string }> {
    return this.#connection.call('GetStatus', {});
  }

  /** Kills all nodes at once, for a caller that is exiting and cannot wait. */
  killAll(): void {
    for (const node of this.#processes.values()) node.signal('SIGKILL');
  }

  /** Stops everything; may be called again. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    for (const connection of [this.#connection, ...this.#nodeConnections.values()]) connection.close();
    await Promise.all([...this.#processes.values()].map((process) => process.stop()));
    await this.#reference.stop();
  }
}

async function portsOf(
  sites: readonly string[],
  outline: ClusterOutline | null,
): Promise<ReadonlyMap<string, NodePorts>> {
  if (outline !== null) return new Map(outline.nodes.map(({ name, ports }) => [name, ports]));
  const numbers = await freePorts(sites.length * PORTS_PER_NODE);
  return new Map(sites.map((site, i) => [site, portsAt(numbers, i)]));
}

function portsAt(numbers: readonly number[], node: number): NodePorts {
  const [peers, clients, administration, metrics] = numbers.slice(
    node * PORTS_PER_NODE,
    (node + 1) * PORTS_PER_NODE,
  );
  return { peers, clients, administration, metrics } as NodePorts;
}
