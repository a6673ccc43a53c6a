/**
 * The connection of `taactl`, the console and the laboratory to a cluster. A call goes to one node after the other until one answers
 * (./failover.ts), and any node forwards a command to the leader. A subscriber's users make the same calls to a separate service.
 *
 * This file also ensures that reads are current. A read of replicated state comes from a node that has proved to be current, or else
 * `possiblyOld` is set. The exception is a *local* connection, for emergencies and diagnosis, which asks for no such proof.
 */

import type { TlsMaterial } from '#platform/pki/tls.js';
import { consistencyOf, isOld, type Consistency, type OldState } from '#platform/wire/consistency.js';
import { isStillFetching } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NodeAnswer } from './answers.js';
import type { Credentials } from './credentials.js';
import { failOver, isAboutCaller, isFinal } from './failover.js';
import {
  isMutating,
  NodePool,
  clientFor,
  type Call,
  type Endpoint,
  type Node,
  type PoolOptions,
  type Reply,
} from './node-pool.js';
import type { PossiblyOld } from './possibly-old.js';
import type { Answer, Method, Request } from './messages.js';

export type { Endpoint };
export { mayHaveActed } from './failover.js';

/** How long a call may go without progress before another endpoint is tried. */
const CALL_DEADLINE_MS = 5_000;
/** Subscribers get more time than staff, because subscribers' queries wait in a fair queue at the node. */
const SUBSCRIBER_DEADLINE_MS = 20_000;
/** The rounds of a search for a current node. In each round a node waits two seconds, so the search outlasts a slow election. */
const SEARCH_ROUNDS = 4;
/** A search for a current node may wait for a frozen one, so a failed search is not repeated for each read. */
const SEARCH_PAUSE_MS = 5_000;

export interface ConnectionOptions extends PoolOptions {
  /** For a dry run: calls that would change something are not made. */
  readonly isReadOnly?: boolean;
  /** For emergencies and diagnosis: no read waits for a quorum, and the node with the longest log answers. */
  readonly isLocal?: boolean;
  /** Called when a call fails because old records have not arrived yet. Its caller may go on trying for minutes. */
  readonly onMissingHistory?: (detail: string) => void;
  /** Called at the first possibly old answer. */
  readonly onPossiblyOld?: ((old: PossiblyOld) => void) | undefined;
}

export class Connection {
  readonly cluster: string;
  /** For the wording of advice. A call is chosen by `offers`, or by `isPartial` of a log. */
  readonly isOfSubscriber: boolean;
  readonly isReadOnly: boolean;
  readonly #options: ConnectionOptions;
  readonly #pool: NodePool;
  #possiblyOld: PossiblyOld | null = null;
  #searchAgainAtMs = 0;
  /** Set once the call order follows the length of the logs, or the caller's own choice. */
  #ordered: Promise<unknown> | null = null;

  constructor(options: ConnectionOptions, pool = new NodePool(options)) {
    this.cluster = options.cluster;
    this.isOfSubscriber = options.isOfSubscriber ?? false;
    this.isReadOnly = options.isReadOnly ?? false;
    this.#options = options;
    this.#pool = pool;
  }

  /** A connection over the same channels with its own `possiblyOld`, for one task of a program that runs for long. It needs no `close`. */
  forTask({ isLocal = false }: { readonly isLocal?: boolean } = {}): Connection {
    return new Connection({ ...this.#options, isLocal, onPossiblyOld: undefined }, this.#pool);
  }

  get nodes(): readonly Node[] {
    return this.#pool.nodes;
  }

  /** Whether `call` has had an answer, so that the first node in the call order is known to be reachable. */
  get hasAnswered(): boolean {
    return this.#pool.hasAnswered;
  }

  /** The first answer that no node could prove to be current. One such answer marks everything that is derived from this connection. */
  get possiblyOld(): PossiblyOld | null {
    return this.#possiblyOld;
  }

  /** Whether the services of the caller have this method. Staff and subscribers have different services. */
  offers(method: Method): boolean {
    return this.nodes.some((node) => clientFor(node, method) !== undefined);
  }

  /** Later calls present this certificate. */
  renew(tls: TlsMaterial): void {
    this.#pool.renew(tls);
  }

  setEndpoints(endpoints: readonly Endpoint[]): void {
    this.#pool.setEndpoints(endpoints);
  }

  /** The nodes in the order in which calls try them. */
  inCallOrder(): readonly Node[] {
    return this.#pool.callOrder;
  }

  /** Makes later calls try this node first. */
  preferNode(name: string): void {
    this.#pool.prefer(({ endpoint }) => endpoint.node === name);
    this.#ordered = Promise.resolve();
  }

  /**
   * Calls on the first node that answers. A read prefers a current node, and otherwise the node with the longest log.
   * @param asked replaces the consistency that the method declares
   * @throws RpcError, as `failOver` chooses it among the errors of the nodes
   */
  async call<M extends Method>(
    method: M,
    request: Request<M>,
    deadlineMs: number = this.isOfSubscriber ? SUBSCRIBER_DEADLINE_MS : CALL_DEADLINE_MS,
    asked: Consistency | null = null,
  ): Promise<{ readonly value: Answer<M>; readonly node: string }> {
    if (this.isReadOnly && isMutating(method)) throw new Error(`a dry run does not call ${method}`);
    const { isLocal = false } = this.#options;
    const call: Call<M> = { method, request, deadlineMs, consistency: isLocal ? 'local' : asked };
    const needsNewest = this.nodes.length > 1 && consistencyOf(method, request, Infinity, asked) !== 'local';
    if (isLocal && needsNewest) await (this.#ordered ??= this.#preferLongestLog());
    let reply = await this.#failOver(call);
    if (isOld(reply.freshness) && performance.now() >= this.#searchAgainAtMs)
      reply = await this.#searchCurrent(call, reply);
    const { node } = reply.node.endpoint;
    if (isOld(reply.freshness) && this.#possiblyOld === null) {
      this.#possiblyOld = { node, ageSeconds: reply.freshness.ageSeconds };
      this.#options.onPossiblyOld?.(this.#possiblyOld);
    }
    if ('error' in reply) throw reply.error;
    return { value: reply.value, node };
  }

  /** Asks every node for its own view; the answers come in the order of the endpoints, with an error where one did not answer. */
  async callAll<M extends Method>(
    method: M,
    request: Request<M>,
    deadlineMs: number = CALL_DEADLINE_MS,
  ): Promise<readonly NodeAnswer<Answer<M>>[]> {
    const replies = await Promise.all(
      this.#pool.askEach({ method, request, deadlineMs, consistency: 'local' }),
    );
    return replies.map((reply) => {
      const { node } = reply.node.endpoint;
      return 'error' in reply ? { node, error: reply.error } : { node, value: reply.value };
    });
  }

  close(): void {
    this.#pool.close();
  }

  async #failOver<M extends Method>(call: Call<M>): Promise<Reply<M>> {
    try {
      return await failOver(this.#pool, call);
    } catch (error) {
      if (error instanceof RpcError && isStillFetching(error)) this.#options.onMissingHistory?.(error.detail);
      throw error;
    }
  }

  /** Repeats a read at all nodes, for as long as an election may be under way. */
  async #searchCurrent<M extends Method>(call: Call<M>, first: Reply<M>): Promise<Reply<M>> {
    let best = first;
    for (let round = 0; round < SEARCH_ROUNDS; round++) {
      const pending = this.#pool.askEach(call);
      const current = await firstOf(
        pending,
        (reply) => typeof reply.freshness === 'string' && isFinal(reply),
      );
      const replies = current === null ? await Promise.all(pending) : [];
      best = current ?? bestUnproved(replies) ?? best;
      if (!isOld(best.freshness) || !replies.some((reply) => oldStateOf(reply)?.isWorthRetrying)) break;
    }
    this.#pool.prefer((node) => node === best.node);
    if (isOld(best.freshness)) this.#searchAgainAtMs = performance.now() + SEARCH_PAUSE_MS;
    return best;
  }

  /** For local reads: later calls try the longest log first, because a node that is cut off stays behind. */
  async #preferLongestLog(): Promise<void> {
    const call = {
      method: 'GetStatus',
      request: {},
      deadlineMs: CALL_DEADLINE_MS,
      consistency: 'local',
    } as const;
    const replies = await Promise.all(this.#pool.askEach(call));
    const statuses = new Map(replies.map((reply) => [reply.node, 'value' in reply ? reply.value : null]));
    this.#pool.prefer((node) => Number(statuses.get(node)?.logSize ?? -1));
  }
}

const oldStateOf = ({ freshness }: Pick<Reply<Method>, 'freshness'>): OldState | null =>
  isOld(freshness) ? freshness : null;

/** Chooses among replies of which none is proved to be current. */
function bestUnproved<M extends Method>(replies: readonly Reply<M>[]): Reply<M> | undefined {
  // A node that is cut off has not heard of the caller's suspension.
  const refusal = replies.find((reply) => 'error' in reply && isAboutCaller(reply.error));
  if (refusal !== undefined) return refusal;
  const sizeOf = (reply: Reply<M>): number => oldStateOf(reply)?.logSize ?? 0;
  return replies.filter(isFinal).toSorted((a, b) => sizeOf(b) - sizeOf(a))[0];
}

/** The first result that fits, without waiting for the others; null if none fits. */
const firstOf = <T>(pending: readonly Promise<T>[], fits: (result: T) => boolean): Promise<T | null> =>
  new Promise((resolve) => {
    const checked = pending.map(async (each) => {
      const result = await each;
      if (fits(result)) resolve(result);
    });
    void Promise.all(checked).then(() => resolve(null));
  });

export interface ClusterAccess {
  readonly connection: Connection;
  readonly credentials: Credentials;
}
