/**
 * An operator's or auditor's connection to a cluster, used by taactl and the laboratory. Calls fail over between endpoints, and any node
 * forwards commands to the leader. A subscriber's users make the same calls to a separate service.
 */

import {
  connectivityState,
  Metadata,
  status,
  type CallOptions,
  type ChannelCredentials,
  type ClientUnaryCall,
  type ServiceError,
} from '@grpc/grpc-js';
import { channelOptions, clientCredentials, type TlsMaterial } from '#platform/pki/tls.js';
import { openClient, type Clients } from '#platform/wire/clients.js';
import type { Services } from '#platform/wire/descriptor.js';
import { isStillFetching } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { Credentials } from './credentials.js';

/** How long a call waits for its answer before another endpoint is tried. */
const CALL_DEADLINE_MS = 5_000;
/** Longer than for staff, because subscribers' queries wait in a fair queue at the node. */
const SUBSCRIBER_DEADLINE_MS = 20_000;

export interface Endpoint {
  /** Name of the node: its certificate must carry taa://<cluster>/node/<node>. Empty: any node of the cluster. */
  readonly node: string;
  /** host:port of the administration listener, or of the clients listener for a subscriber's users. */
  readonly address: string;
}

export interface ConnectionOptions {
  readonly cluster: string;
  readonly endpoints: readonly Endpoint[];
  readonly tls: TlsMaterial;
  /** The certificate is of the role `subscriber`. */
  readonly isOfSubscriber?: boolean;
  /** For a dry run: calls that would change something are not made. */
  readonly isReadOnly?: boolean;
  /** Cancels the calls that wait for their answer, and all later ones. */
  readonly signal?: AbortSignal | undefined;
  /** Called when a call fails because old records have not arrived yet. Its caller may go on trying for minutes. */
  readonly onMissingHistory?: (detail: string) => void;
}

/** A service type without the index signature that gRPC adds. */
type Named<Service> = { readonly [M in keyof Service as string extends M ? never : M]: Service[M] };
type Methods = Named<Services['taa.v1.AdminService']> &
  Omit<Named<Services['taa.v1.LogService']>, 'Tail'> &
  Named<Services['taa.v1.ReportService']> &
  Pick<Services['taa.v1.SubscriberService'], 'ListConcerns'>;

/** The name of a unary RPC method. */
type Method = keyof Methods;
type Request<M extends Method> = Parameters<Methods[M]['requestSerialize']>[0];
type Answer<M extends Method> = ReturnType<Methods[M]['responseDeserialize']>;

type Unary<M extends Method> = (
  request: Request<M>,
  metadata: Metadata,
  options: CallOptions,
  callback: (error: ServiceError | null, value?: Answer<M>) => void,
) => ClientUnaryCall;

const mutatingMethods: readonly Method[] = [
  'SubmitCommand',
  'PutDocument',
  'TransferLeadership',
  'DismissFinding',
  'TestMail',
  'IssueNtpKey',
];

/** A node gives up on an order after five seconds, which one slow election can take. Sent again, a signed order still acts only once. */
const SUBMIT_PASSES = 4;

interface Node {
  readonly endpoint: Endpoint;
  readonly admin: Clients['taa.v1.AdminService'];
  readonly log: Clients['taa.v1.LogService'];
  readonly lab: Clients['taa.v1.LabService'];
  /** The clients that a subscriber's users call instead of those above; null for staff. */
  readonly own: readonly [Clients['taa.v1.SubscriberService'], Clients['taa.v1.ReportService']] | null;
}

export class Connection {
  readonly cluster: string;
  readonly isOfSubscriber: boolean;
  readonly isReadOnly: boolean;
  #options: ConnectionOptions;
  #nodes: readonly Node[];
  /** Also those with an earlier certificate or address, whose calls may still run. */
  readonly #opened: Node[] = [];
  /** How each node's last `callAll` timed out, if it did. */
  readonly #timeouts = new WeakMap<Node, { readonly deadlineMs: number; readonly error: RpcError }>();
  #hasAnswered = false;
  readonly #signal: AbortSignal | undefined;
  #callOrder: readonly Node[];

  constructor(options: ConnectionOptions) {
    this.cluster = options.cluster;
    this.isOfSubscriber = options.isOfSubscriber ?? false;
    this.isReadOnly = options.isReadOnly ?? false;
    this.#signal = options.signal;
    this.#options = options;
    this.#nodes = this.#open(options);
    this.#callOrder = this.#nodes;
  }

  get nodes(): readonly Node[] {
    return this.#nodes;
  }

  /** Whether `call` has had an answer, so that the first node in the call order is known to be reachable. */
  get hasAnswered(): boolean {
    return this.#hasAnswered;
  }

  /** Later calls present this certificate. */
  renew(tls: TlsMaterial): void {
    const first = this.#callOrder[0]?.endpoint.node ?? '';
    this.#options = { ...this.#options, tls };
    this.#nodes = this.#open(this.#options);
    this.#callOrder = this.#nodes;
    this.preferNode(first);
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

  #open(options: ConnectionOptions): readonly Node[] {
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
        own: this.isOfSubscriber ? [open('taa.v1.SubscriberService'), open('taa.v1.ReportService')] : null,
      };
    });
    this.#opened.push(...nodes);
    return nodes;
  }

  /** The nodes in the order in which calls try them. */
  inCallOrder(): readonly Node[] {
    return this.#callOrder;
  }

  /**
   * Calls on the first node that answers.
   * @throws RpcError of a node that may have acted, or else of the last one asked; UNREACHABLE if none could be reached
   */
  async call<M extends Method>(
    method: M,
    request: Request<M>,
    deadlineMs: number = this.isOfSubscriber ? SUBSCRIBER_DEADLINE_MS : CALL_DEADLINE_MS,
  ): Promise<{ readonly value: Answer<M>; readonly node: string }> {
    if (this.isReadOnly && mutatingMethods.includes(method))
      throw new Error(`a dry run does not call ${method}`);
    let failure = new RpcError('UNREACHABLE', 'no endpoint was given');
    const [nodes, deadline] = [this.inCallOrder(), performance.now() + deadlineMs];
    const answers: RpcError[] = [];
    const passes = method === 'SubmitCommand' ? SUBMIT_PASSES : 1;
    for (const [at, node] of Array.from({ length: passes }, () => nodes)
      .flat()
      .entries()) {
      if (at >= nodes.length && (failure.reason !== 'OUTCOME_UNKNOWN' || performance.now() > deadline)) break;
      try {
        const value = await unary(node, method, request, deadlineMs, this.#signal);
        // Try this node first from now on; otherwise every page of a log would wait for the deadline of a dead node.
        this.#callOrder = this.#callOrder.toSorted((a, b) => Number(b === node) - Number(a === node));
        this.#hasAnswered = true;
        return { value, node: node.endpoint.node };
      } catch (error) {
        const failed = RpcError.from(error);
        // A caller who suspends themselves is refused by the next node when retrying. Report the earlier error then: the order may have
        // taken effect.
        if (!failed.retryable) throw isAboutCaller(failed) && mayHaveActed(failure) ? failure : failed;
        const isAbsent = failed.reason === 'UNREACHABLE' || isConnecting(node);
        if (!isAbsent) answers.push(failed);
        if (!mayHaveActed(failure)) failure = failed;
      }
    }
    // The endpoints of lost sites must not hide what every remaining node says.
    if (!mutatingMethods.includes(method) && answers.every(({ reason }) => isBehind(reason)))
      failure = answers.find(({ reason }) => reason === 'CATCHING_UP') ?? failure;
    if (isStillFetching(failure)) this.#options.onMissingHistory?.(failure.detail);
    throw failure;
  }

  /**
   * Asks every node; the answers come in the order of the endpoints, with an error where one did not answer.
   * An order is checked in several such rounds, so only the first round waits for a lost site, which drops all packets.
   */
  async callAll<M extends Method>(
    method: M,
    request: Request<M>,
    deadlineMs: number = CALL_DEADLINE_MS,
  ): Promise<
    readonly (
      | { readonly node: string; readonly value: Answer<M> }
      | { readonly node: string; readonly error: RpcError }
    )[]
  > {
    return Promise.all(
      this.nodes.map(async (node) => {
        const earlier = this.#timeouts.get(node);
        if (earlier !== undefined && earlier.deadlineMs >= deadlineMs && isConnecting(node))
          return { node: node.endpoint.node, error: earlier.error };
        this.#timeouts.delete(node);
        try {
          return {
            node: node.endpoint.node,
            value: await unary(node, method, request, deadlineMs, this.#signal),
          };
        } catch (thrown) {
          const error = RpcError.from(thrown);
          if (error.reason === 'DEADLINE_EXCEEDED' && isConnecting(node))
            this.#timeouts.set(node, { deadlineMs, error });
          return { node: node.endpoint.node, error };
        }
      }),
    );
  }

  /** Makes later calls try the nodes with the longest log first, because a partitioned node has stale data. */
  async askNewest(): Promise<void> {
    const answers = await this.callAll('GetStatus', {});
    const sizes = new Map(
      answers.map((answer) => [answer.node, 'value' in answer ? Number(answer.value.logSize) : -1]),
    );
    const sizeOf = ({ endpoint }: Node): number => sizes.get(endpoint.node) ?? -1;
    this.#callOrder = [...this.nodes].sort((a, b) => sizeOf(b) - sizeOf(a));
  }

  /** Makes later calls try this node first. */
  preferNode(node: string): void {
    const isPreferred = ({ endpoint }: Node): boolean => endpoint.node === node;
    this.#callOrder = [
      ...this.#callOrder.filter(isPreferred),
      ...this.#callOrder.filter((other) => !isPreferred(other)),
    ];
  }

  close(): void {
    for (const { admin, log, lab, own } of this.#opened)
      for (const client of [admin, log, lab, ...(own ?? [])]) client.close();
  }
}

const isConnecting = ({ admin }: Node): boolean =>
  admin.getChannel().getConnectivityState(false) === connectivityState.CONNECTING;

const isBehind = (reason: string): boolean => reason === 'CATCHING_UP' || reason === 'BEYOND_LOG';

const denials: readonly number[] = [status.PERMISSION_DENIED, status.UNAUTHENTICATED];

const isAboutCaller = (error: RpcError): boolean => denials.includes(error.status);

/** Matches the error details of a call that was never sent. */
const NOT_SENT = /No connection established|Name resolution failed|no endpoint was given/;

/** Whether a node that failed with this error may have carried out the call, or may still do so. */
export const mayHaveActed = ({ reason, detail }: RpcError): boolean =>
  reason === 'OUTCOME_UNKNOWN' ||
  reason === 'DEADLINE_EXCEEDED' ||
  (reason === 'UNREACHABLE' && !NOT_SENT.test(detail));

function unary<M extends Method>(
  { endpoint, admin, log, own }: Node,
  method: M,
  request: Request<M>,
  deadlineMs: number,
  signal: AbortSignal | undefined,
): Promise<Answer<M>> {
  if (signal?.aborted === true) return Promise.reject(new RpcError('CANCELLED'));
  const client = (own ?? [admin, log]).find((each) => method in each) as Record<M, Unary<M>> | undefined;
  if (client === undefined)
    return Promise.reject(new RpcError('ROLE_NOT_ALLOWED', `${method} is not allowed for this role`));
  return new Promise((resolve, reject) => {
    const cancel = (): void => call.cancel();
    const call = client[method](
      request,
      new Metadata(),
      { deadline: Date.now() + deadlineMs },
      (error, value) => {
        signal?.removeEventListener('abort', cancel);
        const failed = error === null ? null : RpcError.from(error);
        if (failed === null) resolve(value as Answer<M>);
        else
          reject(own !== null && failed.reason === 'METHOD_UNKNOWN' ? notForSubscribers(endpoint) : failed);
      },
    );
    signal?.addEventListener('abort', cancel);
  });
}

const notForSubscribers = ({ address }: Endpoint): RpcError =>
  new RpcError(
    'METHOD_UNKNOWN',
    `${address} does not answer subscribers; they use the address that their TSAs connect to`,
  );

export interface ClusterAccess {
  readonly connection: Connection;
  readonly credentials: Credentials;
}
