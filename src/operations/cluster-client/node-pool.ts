/** The gRPC clients of a cluster's nodes, the order in which calls try the nodes, and one call to one node. */

import {
  connectivityState,
  type ChannelCredentials,
  type Client,
  type ClientUnaryCall,
  type Metadata,
  type ServiceError,
} from '@grpc/grpc-js';
import { channelOptions, clientCredentials, type TlsMaterial } from '#platform/pki/tls.js';
import { openClient, type Clients } from '#platform/wire/clients.js';
import {
  freshnessIn,
  metadataOf,
  type Consistency,
  type Freshness,
  type Named,
} from '#platform/wire/consistency.js';
import type { Services } from '#platform/wire/descriptor.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { unaryCall } from '#platform/wire/unary-call.js';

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
}

type Methods = Named<Services['taa.v1.AdminService']> &
  Omit<Named<Services['taa.v1.LogService']>, 'Tail'> &
  Named<Services['taa.v1.ReportService']> &
  Pick<Services['taa.v1.SubscriberService'], 'ListConcerns'>;

/** The name of a unary RPC method. */
export type Method = keyof Methods;
export type Request<M extends Method> = Parameters<Methods[M]['requestSerialize']>[0];
export type Answer<M extends Method> = ReturnType<Methods[M]['responseDeserialize']>;

type Unary<M extends Method> = (
  request: Request<M>,
  metadata: Metadata,
  callback: (error: ServiceError | null, value?: Answer<M>) => void,
) => ClientUnaryCall;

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
export type Reply<M extends Method> = { readonly node: Node; readonly freshness: Freshness | null } & (
  | { readonly value: Answer<M> }
  | { readonly error: RpcError }
);

export class NodePool {
  /** Whether the first node in the call order has answered a call. */
  hasAnswered = false;
  #options: PoolOptions;
  #nodes: readonly Node[];
  #callOrder: readonly Node[];
  /** Also those with an earlier certificate or address, whose calls may still run. */
  readonly #opened: Node[] = [];
  /** How each node's last call of `askEach` timed out, if it did. */
  readonly #timeouts = new WeakMap<Node, { readonly deadlineMs: number; readonly error: RpcError }>();

  constructor(options: PoolOptions) {
    this.#options = options;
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

  /** Never rejects. */
  async ask<M extends Method>(
    node: Node,
    { method, request, deadlineMs, consistency }: Call<M>,
  ): Promise<Reply<M>> {
    const { endpoint, admin, log, own } = node;
    const { signal } = this.#options;
    const client = (own ?? [admin, log]).find((each) => method in each) as
      | (Client & Record<M, Unary<M>>)
      | undefined;
    let freshness: Freshness | null = null;
    let call: ClientUnaryCall | undefined;
    const cancel = (): void => call?.cancel();
    signal?.addEventListener('abort', cancel);
    try {
      if (signal?.aborted === true) throw new RpcError('CANCELLED');
      if (client === undefined)
        throw new RpcError('ROLE_NOT_ALLOWED', `${method} is not allowed for this role`);
      const value = await unaryCall<Answer<M>>(client, deadlineMs, (answered) => {
        call = client[method](request, metadataOf(consistency), answered);
        return call.once('metadata', (metadata: Metadata) => (freshness = freshnessIn(metadata)));
      });
      return { node, freshness, value };
    } catch (caught) {
      const error = RpcError.from(caught);
      const isWrongListener = own !== null && error.reason === 'METHOD_UNKNOWN';
      return { node, freshness, error: isWrongListener ? notForSubscribers(endpoint) : error };
    } finally {
      signal?.removeEventListener('abort', cancel);
    }
  }

  /**
   * Asks every node at once, in the order of the endpoints.
   * An order is checked in several such rounds, so only the first round waits for a lost site, which drops all packets.
   */
  askEach<M extends Method>(call: Call<M>): readonly Promise<Reply<M>>[] {
    const { deadlineMs } = call;
    return this.#nodes.map(async (node): Promise<Reply<M>> => {
      const earlier = this.#timeouts.get(node);
      if (earlier !== undefined && earlier.deadlineMs >= deadlineMs && isConnecting(node))
        return { node, freshness: null, error: earlier.error };
      this.#timeouts.delete(node);
      const reply = await this.ask(node, call);
      if ('error' in reply && reply.error.reason === 'DEADLINE_EXCEEDED' && isConnecting(node))
        this.#timeouts.set(node, { deadlineMs, error: reply.error });
      return reply;
    });
  }

  close(): void {
    for (const { admin, log, lab, own } of this.#opened)
      for (const client of [admin, log, lab, ...(own ?? [])]) client.close();
  }
}

export const isConnecting = ({ admin }: Node): boolean =>
  admin.getChannel().getConnectivityState(false) === connectivityState.CONNECTING;

const notForSubscribers = ({ address }: Endpoint): RpcError =>
  new RpcError(
    'METHOD_UNKNOWN',
    `${address} does not answer subscribers; they use the address that their TSAs connect to`,
  );
