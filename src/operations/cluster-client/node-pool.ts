/**
 * Holds the gRPC clients with which a `Connection` reaches the nodes of a cluster, and makes single calls on them. The pool remembers the
 * order in which calls try the nodes, and which nodes have let a call time out, so that a command waits for a lost site only once.
 */

import { setTimeout as delay } from 'node:timers/promises';
import {
  type ChannelCredentials,
  type Client,
  type ClientUnaryCall,
  type Metadata,
  type ServiceError,
} from '@grpc/grpc-js';
import { channelOptions, clientCredentials, type TlsMaterial } from '#platform/pki/tls.js';
import { openClient, type Clients } from '#platform/wire/clients.js';
import { freshnessIn, metadataOf, type Consistency, type Freshness } from '#platform/wire/consistency.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import {
  isLookingUp,
  isUnconnected,
  NoConnection,
  unaryCall,
  wouldWaitForConnection,
} from '#platform/wire/unary-call.js';
import { methodsByName } from '#platform/wire/methods.js';
import { decode } from './decode.js';
import type { Answer, Method, Request } from './messages.js';

/** The system's resolver repeats a lost query after 5 s. So this time lets a look-up lose two queries. */
const LOOK_UP_MS = 12_000;
const LOOK_UP_POLL_MS = 50;

export interface Endpoint {
  /** Name of the node: its certificate must carry taa://<cluster>/node/<node>. Empty: any node of the cluster. */
  readonly node: string;
  /** host:port of the administration listener, or of the clients listener for a subscriber's users. */
  readonly address: string;
}

export interface PoolOptions {
  readonly cluster: string;
  readonly endpoints: readonly Endpoint[];
  readonly tls: TlsMaterial;
  /** The certificate is of the role `subscriber`. */
  readonly isOfSubscriber?: boolean;
  /** Cancels the calls that wait for their answer, and all later ones. */
  readonly signal?: AbortSignal | undefined;
  /** Shared by the connections of one command, so that only the first of them waits for a lost site. */
  readonly vainWaits?: VainWaits;
}

export const isMutating = (method: Method): boolean => methodsByName.get(method)?.isMutating === true;

type Unary<M extends Method> = (
  request: Request<M>,
  metadata: Metadata,
  callback: (error: ServiceError | null, value?: object) => void,
) => ClientUnaryCall;

type ClientWith<M extends Method> = Client & Record<M, Unary<M>>;

export interface Node {
  readonly endpoint: Endpoint;
  readonly admin: Clients['taa.v1.AdminService'];
  readonly log: Clients['taa.v1.LogService'];
  readonly lab: Clients['taa.v1.LabService'];
  /** The clients that a subscriber's users call instead of those above; null for staff. */
  readonly own: readonly [Clients['taa.v1.SubscriberService'], Clients['taa.v1.ReportService']] | null;
}

export interface Call<M extends Method> {
  readonly method: M;
  readonly request: Request<M>;
  /** How long the call may go without progress. */
  readonly deadlineMs: number;
  /** Null leaves the choice to the method. */
  readonly consistency: Consistency | null;
}

/** An error has a freshness too: a node with an old state says NOT_FOUND of a new device. */
export interface Failure {
  readonly node: Node;
  readonly freshness: Freshness | null;
  readonly error: RpcError;
}

export type Reply<M extends Method> =
  | { readonly node: Node; readonly freshness: Freshness | null; readonly value: Answer<M> }
  | Failure;

/** A call that has waited in vain for a connection to its node. */
interface VainWait {
  /** The client goes on dialling, so its state shows when the node is back. */
  readonly client: Client;
  readonly deadlineMs: number;
  readonly error: RpcError;
}

/** By the address of the node. */
export type VainWaits = Map<string, VainWait>;

export class NodePool {
  /** Whether the first node in the call order has answered a call. */
  hasAnswered = false;
  #options: PoolOptions;
  #nodes: readonly Node[];
  #callOrder: readonly Node[];
  /** All nodes that `close` must close. A node with an earlier certificate or address stays here, because its calls may still run. */
  readonly #opened: Node[] = [];
  readonly #vainWaits: VainWaits;
  /** When each client made its first call, and so began to look up its host name. */
  readonly #firstCallAtMs = new WeakMap<Client, number>();

  constructor(options: PoolOptions) {
    this.#options = options;
    this.#vainWaits = options.vainWaits ?? new Map<string, VainWait>();
    this.#nodes = this.#open(options);
    this.#callOrder = this.#nodes;
  }

  get nodes(): readonly Node[] {
    return this.#nodes;
  }

  get callOrder(): readonly Node[] {
    return this.#callOrder;
  }

  /** Later calls try the nodes with the highest rank first. Nodes of the same rank keep their order. */
  prefer(rankOf: (node: Node) => number | boolean): void {
    this.#callOrder = this.#callOrder.toSorted((a, b) => Number(rankOf(b)) - Number(rankOf(a)));
  }

  renew(tls: TlsMaterial): void {
    const first = this.#callOrder[0]?.endpoint.node ?? '';
    this.#options = { ...this.#options, tls };
    this.#nodes = this.#open(this.#options);
    this.#callOrder = this.#nodes;
    this.prefer(({ endpoint }) => endpoint.node === first);
  }

  /** Later calls go to these endpoints. Those that stay keep their connections, and are tried before the new ones. */
  setEndpoints(endpoints: readonly Endpoint[]): void {
    this.#options = { ...this.#options, endpoints };
    this.#nodes = endpoints.flatMap(
      (wanted) =>
        this.#nodes.find(
          ({ endpoint }) => endpoint.node === wanted.node && endpoint.address === wanted.address,
        ) ?? this.#open({ ...this.#options, endpoints: [wanted] }),
    );
    const staying = this.#callOrder.filter((node) => this.#nodes.includes(node));
    this.#callOrder = [...new Set([...staying, ...this.#nodes])];
  }

  #open(options: PoolOptions): readonly Node[] {
    const nodes = options.endpoints.map((endpoint): Node => {
      const anyNode = { clusterId: options.cluster, role: 'node' as const };
      const server = endpoint.node === '' ? anyNode : { ...anyNode, name: endpoint.node };
      const credentials: ChannelCredentials = clientCredentials(options.tls, server);
      const channel = channelOptions({ name: 'node', ...server });
      const open = <Name extends keyof Clients>(name: Name) =>
        openClient(name, endpoint.address, credentials, channel);
      return {
        endpoint,
        admin: open('taa.v1.AdminService'),
        log: open('taa.v1.LogService'),
        lab: open('taa.v1.LabService'),
        own:
          options.isOfSubscriber === true
            ? [open('taa.v1.SubscriberService'), open('taa.v1.ReportService')]
            : null,
      };
    });
    this.#opened.push(...nodes);
    return nodes;
  }

  /** Makes one call to one node. Never rejects. */
  async ask<M extends Method>(node: Node, call: Call<M>): Promise<Reply<M>> {
    const client = clientFor(node, call.method);
    if (client === undefined) {
      const error = new RpcError('ROLE_NOT_ALLOWED', `${call.method} is not allowed for this role`);
      return { node, freshness: null, error };
    }
    if (!this.#firstCallAtMs.has(client)) this.#firstCallAtMs.set(client, performance.now());
    const reply = await this.#send(node, client, call);
    if ('error' in reply && reply.error instanceof NoConnection && reply.error.stage === 'dial')
      this.#vainWaits.set(node.endpoint.address, { client, deadlineMs: call.deadlineMs, error: reply.error });
    return reply;
  }

  /**
   * Waits for the slow look-up that has made a call fail, and then repeats the call, which had not been sent. All calls of a client share
   * one wait, which ends 12 s after the look-up began. Never rejects.
   */
  async askAfterLookUp<M extends Method>(failure: Failure, call: Call<M>): Promise<Reply<M>> {
    const { node } = failure;
    const client = clientFor(node, call.method);
    if (client === undefined) return failure;
    const endMs = (this.#firstCallAtMs.get(client) ?? 0) + LOOK_UP_MS;
    const isPending = (): boolean => isLookingUp(client) && this.#options.signal?.aborted !== true;
    while (isPending() && performance.now() < endMs) await delay(LOOK_UP_POLL_MS);
    const reply = isPending() ? failure : await this.ask(node, call);
    if ('error' in reply && isUnconnected(client))
      this.#vainWaits.set(node.endpoint.address, { client, deadlineMs: call.deadlineMs, error: reply.error });
    return reply;
  }

  /**
   * Asks every node at once, in the order of the endpoints. For a node that is still lost, the reply is its earlier failure. For example,
   * an order is checked in several such rounds, and only the first round waits for a site that drops all packets.
   */
  askEach<M extends Method>(call: Call<M>): readonly Promise<Reply<M>>[] {
    return this.#nodes.map(async (node): Promise<Reply<M>> => {
      const earlier = this.failureIfLost(node, call);
      if (earlier !== null) return earlier;
      const reply = await this.ask(node, call);
      return 'error' in reply && isSlowLookUp(reply.error) ? this.askAfterLookUp(reply, call) : reply;
    });
  }

  /**
   * A node is lost if an earlier call has waited in vain for a connection, and no connection has been made since.
   * @returns the failure of that earlier call, if this call would only repeat its wait; otherwise null
   */
  failureIfLost<M extends Method>(node: Node, { method, deadlineMs }: Call<M>): Failure | null {
    const earlier = this.#vainWaits.get(node.endpoint.address);
    const client = clientFor(node, method);
    if (earlier === undefined || client === undefined) return null;
    if (!isUnconnected(earlier.client)) {
      this.#vainWaits.delete(node.endpoint.address);
      return null;
    }
    // After a failed look-up, grpc-js tries again only when it is asked to connect.
    earlier.client.getChannel().getConnectivityState(true);
    const wouldRepeat = wouldWaitForConnection(client) && deadlineMs <= earlier.deadlineMs;
    return wouldRepeat ? { node, freshness: null, error: earlier.error } : null;
  }

  async #send<M extends Method>(
    node: Node,
    client: ClientWith<M>,
    { method, request, deadlineMs, consistency }: Call<M>,
  ): Promise<Reply<M>> {
    const { endpoint, own } = node;
    const { signal } = this.#options;
    let freshness = null as Freshness | null;
    let call: ClientUnaryCall | undefined;
    const cancel = (): void => call?.cancel();
    signal?.addEventListener('abort', cancel);
    try {
      if (signal?.aborted === true) throw new RpcError('CANCELLED');
      const value = await unaryCall<object>(client, deadlineMs, (answered) => {
        call = client[method](request, metadataOf(consistency), answered);
        return call.once('metadata', (metadata: Metadata) => (freshness = freshnessIn(metadata)));
      });
      // Without the header, the outdated answer of a node that is cut off would pass for current. A change has taken place all the same.
      if (freshness === null && !isMutating(method)) throw nodeTooOld(endpoint);
      return { node, freshness, value: decode(`${method}Response`, value) as Answer<M> };
    } catch (caught) {
      const error = RpcError.from(caught);
      const isWrongListener = own !== null && error.reason === 'METHOD_UNKNOWN';
      return { node, freshness, error: isWrongListener ? notForSubscribers(endpoint) : error };
    } finally {
      signal?.removeEventListener('abort', cancel);
    }
  }

  close(): void {
    for (const { admin, log, lab, own } of this.#opened)
      for (const client of [admin, log, lab, ...(own ?? [])]) client.close();
  }
}

/** Each service has a client with a connection of its own. Undefined if the caller's role has no service with this method. */
export const clientFor = <M extends Method>(
  { admin, log, own }: Node,
  method: M,
): ClientWith<M> | undefined =>
  (own ?? [admin, log]).find((client) => method in client) as ClientWith<M> | undefined;

export const isSlowLookUp = (error: RpcError): boolean =>
  error instanceof NoConnection && error.stage === 'lookUp';

const nodeTooOld = ({ node, address }: Endpoint): RpcError =>
  new RpcError('NODE_TOO_OLD', `${node || address} does not say whether its answer is current`);

const notForSubscribers = ({ address }: Endpoint): RpcError =>
  new RpcError(
    'METHOD_UNKNOWN',
    `${address} does not answer subscribers; they use the address that their TSAs connect to`,
  );
