/**
 * An operator's or auditor's connection to a cluster, used by taactl, the console and the laboratory. Calls fail over between endpoints,
 * and any node forwards commands to the leader. A subscriber's users make the same calls to a separate service.
 *
 * Invariant: a read of replicated state comes from a node that has proved to be current, or `possiblyOld` is set. The exceptions are a
 * local connection, and nodes of 0.9.0 and earlier, which prove nothing.
 */

import { status } from '@grpc/grpc-js';
import type { TlsMaterial } from '#platform/pki/tls.js';
import { consistencyOf, isOld, type Consistency, type OldState } from '#platform/wire/consistency.js';
import { indexProgressIn, isStillFetching } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NodeAnswer } from './answers.js';
import type { Credentials } from './credentials.js';
import {
  isConnecting,
  NodePool,
  type Answer,
  type Call,
  type Endpoint,
  type Method,
  type Node,
  type PoolOptions,
  type Reply,
  type Request,
} from './node-pool.js';
import type { PossiblyOld } from './possibly-old.js';

export type { Endpoint };

/** How long a call may go without progress before another endpoint is tried. */
const CALL_DEADLINE_MS = 5_000;
/** Longer than for staff, because subscribers' queries wait in a fair queue at the node. */
const SUBSCRIBER_DEADLINE_MS = 20_000;
/** In each round a node waits two seconds, so the rounds outlast a slow election. */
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

export class Connection {
  readonly cluster: string;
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
   * @throws RpcError of a node that may have acted, or else of the last one asked; UNREACHABLE if none could be reached
   */
  async call<M extends Method>(
    method: M,
    request: Request<M>,
    deadlineMs: number = this.isOfSubscriber ? SUBSCRIBER_DEADLINE_MS : CALL_DEADLINE_MS,
    asked: Consistency | null = null,
  ): Promise<{ readonly value: Answer<M>; readonly node: string; readonly isOfEarlierRelease: boolean }> {
    if (this.isReadOnly && mutatingMethods.includes(method))
      throw new Error(`a dry run does not call ${method}`);
    const { isLocal = false } = this.#options;
    const call: Call<M> = { method, request, deadlineMs, consistency: isLocal ? 'local' : asked };
    const needsNewest = this.nodes.length > 1 && consistencyOf(method, request, Infinity, asked) !== 'local';
    if (isLocal && needsNewest) await (this.#ordered ??= this.#preferLongestLog());
    let reply = await this.#failOver(call);
    if (reply.freshness === null && needsNewest) {
      await (this.#ordered ??= this.#preferLongestLog());
      if (this.inCallOrder()[0] !== reply.node) reply = await this.#failOver(call);
    }
    if (isOld(reply.freshness) && performance.now() >= this.#searchAgainAtMs)
      reply = await this.#searchCurrent(call, reply);
    const { node } = reply.node.endpoint;
    if (isOld(reply.freshness) && this.#possiblyOld === null) {
      this.#possiblyOld = { node, ageSeconds: reply.freshness.ageSeconds };
      this.#options.onPossiblyOld?.(this.#possiblyOld);
    }
    if ('error' in reply) throw reply.error;
    return { value: reply.value, node, isOfEarlierRelease: reply.freshness === null };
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

  /** @returns the first value or final error; failing that, the error of a node with an old state @throws RpcError otherwise */
  async #failOver<M extends Method>(call: Call<M>): Promise<Reply<M>> {
    let failure = new RpcError('UNREACHABLE', 'no endpoint was given');
    let old: Reply<M> | null = null;
    const nodes = this.inCallOrder();
    const deadline = performance.now() + call.deadlineMs;
    const answers: RpcError[] = [];
    const passes = call.method === 'SubmitCommand' ? SUBMIT_PASSES : 1;
    for (const [at, node] of Array.from({ length: passes }, () => nodes)
      .flat()
      .entries()) {
      const isUndecided = answers.some(({ reason }) => reason === 'OUTCOME_UNKNOWN');
      if (at >= nodes.length && (!isUndecided || performance.now() > deadline)) break;
      const reply = await this.#pool.ask(node, call);
      if (!('error' in reply)) {
        // Try this node first from now on; otherwise every page of a log would wait for the deadline of a dead node.
        // Without a failover the order stays, because another call may have found a newer node meanwhile.
        if (at > 0) this.#pool.prefer((each) => each === node);
        this.#pool.hasAnswered = true;
        return reply;
      }
      const failed = reply.error;
      // A caller who suspends themselves is refused by the next node when retrying. Report the earlier error then: the order may have
      // taken effect.
      if (!failed.retryable && isAboutCaller(failed)) throw mayHaveActed(failure) ? failure : failed;
      if (!failed.retryable) return reply;
      if (isOld(reply.freshness) && failed.reason !== 'CATCHING_UP') old ??= reply;
      const isAbsent = failed.reason === 'UNREACHABLE' || isConnecting(node);
      if (!isAbsent) answers.push(failed);
      if (!mayHaveActed(failure)) failure = failed;
    }
    if (old !== null) return old;
    // The endpoints of lost sites must not hide what every remaining node says.
    if (!mutatingMethods.includes(call.method) && answers.every(({ reason }) => isBehind(reason)))
      failure =
        // The progress of an index says more than a node that still fetches its records.
        answers.find((one) => indexProgressIn(one) !== null) ??
        answers.find(({ reason }) => reason === 'CATCHING_UP') ??
        failure;
    if (isStillFetching(failure)) this.#options.onMissingHistory?.(failure.detail);
    throw failure;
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
      best = current ?? (await this.#bestUnproved(replies)) ?? best;
      if (!isOld(best.freshness) || !replies.some((reply) => oldStateOf(reply)?.isWorthRetrying)) break;
    }
    this.#pool.prefer((node) => node === best.node);
    if (isOld(best.freshness)) this.#searchAgainAtMs = performance.now() + SEARCH_PAUSE_MS;
    return best;
  }

  async #bestUnproved<M extends Method>(replies: readonly Reply<M>[]): Promise<Reply<M> | undefined> {
    // A node that is cut off has not heard of the caller's suspension.
    const refusal = replies.find((reply) => 'error' in reply && isAboutCaller(reply.error));
    if (refusal !== undefined) return refusal;
    const answers = replies.filter(isFinal);
    if (answers.every(({ freshness }) => freshness !== null)) {
      const sizeOf = (reply: Reply<M>): number => oldStateOf(reply)?.logSize ?? 0;
      return answers.toSorted((a, b) => sizeOf(b) - sizeOf(a))[0];
    }
    const statuses = await this.#preferLongestLog();
    const bySize = this.inCallOrder().flatMap((node) => answers.filter((reply) => reply.node === node));
    const [longest] = bySize;
    // A subscriber is not told of leaders.
    if (this.isOfSubscriber) return longest;
    const led = bySize.find(({ node, freshness }) => freshness === null && statuses.get(node)?.leader);
    // A node of an earlier release that knows no leader is no more current than those that say so.
    const unproved = { logSize: 0, ageSeconds: null, isWorthRetrying: false };
    return led ?? (longest && { ...longest, freshness: longest.freshness ?? unproved });
  }

  /** The fallback for nodes that prove nothing: later calls try the longest log first, because a node that is cut off stays behind. */
  async #preferLongestLog(): Promise<ReadonlyMap<Node, Answer<'GetStatus'> | null>> {
    const call = {
      method: 'GetStatus',
      request: {},
      deadlineMs: CALL_DEADLINE_MS,
      consistency: 'local',
    } as const;
    const replies = await Promise.all(this.#pool.askEach(call));
    const statuses = new Map(replies.map((reply) => [reply.node, 'value' in reply ? reply.value : null]));
    this.#pool.prefer((node) => Number(statuses.get(node)?.logSize ?? -1));
    return statuses;
  }
}

const oldStateOf = ({ freshness }: Pick<Reply<Method>, 'freshness'>): OldState | null =>
  isOld(freshness) ? freshness : null;

const isFinal = <M extends Method>(reply: Reply<M>): boolean => !('error' in reply && reply.error.retryable);

/** The first result that fits, without waiting for the others; null if none fits. */
const firstOf = <T>(pending: readonly Promise<T>[], fits: (result: T) => boolean): Promise<T | null> =>
  new Promise((resolve) => {
    const checked = pending.map(async (each) => {
      const result = await each;
      if (fits(result)) resolve(result);
    });
    void Promise.all(checked).then(() => resolve(null));
  });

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

export interface ClusterAccess {
  readonly connection: Connection;
  readonly credentials: Credentials;
}
