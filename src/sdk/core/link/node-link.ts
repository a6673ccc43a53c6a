/**
 * Keeps the SDK connected to one node at a time. It dials the best node, waits for a busy node, and fails over to another node when the
 * session is lost. Each error that it reports names the node. While another program uses the SDK's store, there is no connection at all.
 */

import { type DurNs, type MonoNs, NS_PER_S, durNs } from '#base/time/types.js';
import type {
  AuditPolicyMessage,
  SessionRequest,
  SessionResponse,
  StopOrderMessage,
} from '#platform/wire/messages.js';
import type { Effects } from '../effects.js';
import type { Endpoints } from './endpoints.js';
import type { LinkFailure } from '../events.js';
import { NodeMonitor } from './node-monitor.js';
import type { TimeQueries } from '../time-queries.js';

/** Timeout for Welcome, after which another node is tried. It covers the handshakes and one commit. */
const WELCOME_TIMEOUT: DurNs = durNs(3n * NS_PER_S);
/** The timeout doubles up to this many times while no node opens a session, so that a slow cluster is not retried for ever. */
const WELCOME_DOUBLINGS = 3;
/** Longest wait in a node's admission queue if another node is available, and if none is. Switching costs both sides a handshake. */
const QUEUE_TIMEOUT: DurNs = durNs(10n * NS_PER_S);
const MAX_QUEUE_TIMEOUT: DurNs = durNs(60n * NS_PER_S);
/** A node that has queued this client may take this multiple of its expected wait (proto/taa/v1/time.proto, InLine). */
const QUEUE_WAIT_FACTOR = 4n;
/** Longest wait for a busy node. Another node would cost a handshake, and is probably just as busy. */
const MAX_BUSY_WAIT: DurNs = durNs(2n * NS_PER_S);
/** Requests to retry later are reported as an error only once they have gone on for this long. */
const BUSY_ERROR_AFTER: DurNs = durNs(10n * NS_PER_S);
/**
 * Shortest time from a move to the next move to a nearer node: each session is a record in the log, and a near node that keeps failing
 * must not cause many of them.
 */
const MIN_MOVE_INTERVAL: DurNs = durNs(600n * NS_PER_S);

/** A session that a node has opened. */
export interface LiveSession {
  readonly kind: 'live';
  readonly id: number;
  readonly node: string;
  readonly device: string;
  policy: AuditPolicyMessage;
  readonly queries: TimeQueries;
  readonly watch: NodeMonitor;
  /** When to ask again for an outcome that was unknown. */
  askAgainAt: MonoNs | null;
}

interface Opening {
  readonly kind: 'opening';
  readonly id: number;
  readonly node: string;
  /** Ticks waited so far. Counting ticks excludes time in which this program did not run. */
  ticks: number;
  /** Timeout while the node has this client in its admission queue; null if it is not queued. */
  inLineFor: DurNs | null;
}

/** How this client presents itself to each node. */
export interface Greeting {
  /** Random id of this run of the program. */
  readonly run: Uint8Array;
  readonly software: string;
  /** Length of a tick. */
  readonly cadence: DurNs;
  /** The stop order in force at this client, or null. */
  readonly stop: () => StopOrderMessage | null;
}

export class NodeLink {
  readonly #greeting: Greeting;
  readonly #endpoints: Endpoints;
  readonly #effects: Effects;
  #state: { readonly kind: 'none' } | Opening | LiveSession = { kind: 'none' };
  /** Number of links dialled so far, which is also the id of the last one. */
  #links = 0;
  /** Nodes that did not open a session in time, since the last one that did. */
  #unopened = 0;
  /** Since when nodes have been too busy for this client; `told` is set once that was reported as an error. */
  #busy: { readonly since: MonoNs; told: boolean } | null = null;
  /** Until this instant the client waits for a busy node and dials no other. */
  #waitUntil: MonoNs | null = null;
  /** When the client last moved to a nearer or faster node. */
  #movedAt: MonoNs | null = null;
  /** No other program uses the store. */
  #ownsStore = true;

  constructor(greeting: Greeting, endpoints: Endpoints, effects: Effects) {
    this.#greeting = greeting;
    this.#endpoints = endpoints;
    this.#effects = effects;
  }

  get session(): LiveSession | null {
    return this.#state.kind === 'live' ? this.#state : null;
  }

  /** Whether `id` is the current link, not an earlier one. */
  isCurrent(id: number): boolean {
    return this.#state.kind !== 'none' && this.#state.id === id;
  }

  /** Whether there is something to do at once, while there is no session. */
  isDue(now: MonoNs): boolean {
    if (this.#state.kind !== 'none' || !this.#ownsStore) return false;
    return (this.#waitUntil === null || now >= this.#waitUntil) && this.#endpoints.next(now).at <= now;
  }

  /** Dials or checks the Welcome timeout. Called only while there is no session. */
  tick(ticks: number, now: MonoNs): void {
    const link = this.#state;
    if (link.kind === 'none') this.#dialIfDue(now);
    if (link.kind !== 'opening') return;
    link.ticks += ticks;
    if (this.#greeting.cadence * BigInt(link.ticks) <= (link.inLineFor ?? this.#welcomeTimeout)) return;
    this.#unopened += 1;
    this.leave(now, 'DEADLINE_EXCEEDED', `${link.node} did not open the session in time`);
  }

  /**
   * The node has put this client in its admission queue.
   * @param expected the node's estimate of the wait
   * @returns the node; null if no session is being opened
   */
  onQueued(expected: DurNs): string | null {
    const link = this.#state;
    if (link.kind !== 'opening') return null;
    link.ticks = 0;
    link.inLineFor = durNs(QUEUE_WAIT_FACTOR * expected + WELCOME_TIMEOUT);
    if (expected > BUSY_ERROR_AFTER)
      this.#effects.error('OVERLOADED', `many clients connect to ${link.node} at the same time`, true);
    return link.node;
  }

  /** @returns the session; null if a different node than the dialled one answered, in which case the client leaves it */
  onWelcome(
    { node, site, device, policy }: Extract<SessionResponse, { readonly kind: 'welcome' }>,
    queries: TimeQueries,
    now: MonoNs,
  ): LiveSession | null {
    const link = this.#state;
    if (link.kind !== 'opening') return null;
    if (node !== link.node) {
      this.leave(now, 'WRONG_NODE', `the node at the address of ${link.node} calls itself ${node}`);
      return null;
    }
    this.#unopened = 0;
    this.#busy = null;
    const watch = new NodeMonitor(node, this.#endpoints);
    const live: LiveSession = {
      kind: 'live',
      id: link.id,
      node,
      device,
      policy,
      queries,
      watch,
      askAgainAt: null,
    };
    this.#state = live;
    this.#effects.notify({ kind: 'connection', connection: { kind: 'connected', node, site, device } });
    return live;
  }

  send(message: SessionRequest): void {
    if (this.#state.kind !== 'none') this.#effects.add({ kind: 'send', link: this.#state.id, message });
  }

  /** @param failure null: the node closed the stream */
  lost(id: number, failure: LinkFailure | null, now: MonoNs): void {
    if (this.#state.kind === 'none' || this.#state.id !== id) return;
    const { node } = this.#state;
    this.#state = { kind: 'none' };
    if (failure?.retryAfter != null) {
      this.#retryLater(node, failure.retryAfter, failure, now);
      return;
    }
    this.#effects.error(
      failure?.code ?? 'SESSION_ENDED',
      failure === null ? `${node} ended the session` : describeFailure(node, failure),
      failure?.retryable ?? true,
      failure?.cause,
    );
    this.#failOver(node, now, null);
  }

  /** @param successor the node to connect to next; null: the best one known */
  leave(now: MonoNs, code: string, detail: string, successor: string | null = null): void {
    if (this.#state.kind === 'none') return;
    const { node } = this.#state;
    this.#effects.error(code, detail, true);
    this.hangUp();
    this.#failOver(node, now, successor);
  }

  /** Moves to a clearly nearer node, which gives narrower intervals. The nearest node may have been left only because it restarted. */
  moveNearer(now: MonoNs): void {
    if (this.#movedAt !== null && now - this.#movedAt < MIN_MOVE_INTERVAL) return;
    const nearer = this.#endpoints.nearer(now);
    if (nearer === null) return;
    this.#movedAt = now;
    this.hangUp();
    this.#dial(nearer, now);
  }

  /** Leaves a node whose path is too slow for audits. That path may be fast only now and then, so the client does not return soon. */
  moveToFaster(faster: string, now: MonoNs): void {
    const { session } = this;
    if (session === null) return;
    this.#movedAt = now;
    const detail = `the path to ${session.node} is too slow for audits, so the client moves to ${faster}`;
    this.leave(now, 'DELAY_TOO_LONG', detail, faster);
  }

  /** Disconnects while another program uses the store, because the two would confuse their stop orders. */
  setOwnsStore(ownsStore: boolean): void {
    this.#ownsStore = ownsStore;
    if (ownsStore || this.#state.kind === 'none') return;
    this.hangUp();
    this.#disconnected();
  }

  hangUp(): void {
    if (this.#state.kind !== 'none') this.#effects.add({ kind: 'hangUp', link: this.#state.id });
    this.#state = { kind: 'none' };
  }

  get #welcomeTimeout(): bigint {
    return WELCOME_TIMEOUT << BigInt(Math.min(this.#unopened, WELCOME_DOUBLINGS));
  }

  #dialIfDue(now: MonoNs): void {
    if (!this.#ownsStore || (this.#waitUntil !== null && now < this.#waitUntil)) return;
    this.#waitUntil = null;
    const { node, at } = this.#endpoints.next(now);
    if (at <= now) this.#dial(node, now);
  }

  #dial(node: string, now: MonoNs): void {
    this.#endpoints.dialled();
    this.#links += 1;
    this.#state = { kind: 'opening', id: this.#links, node, ticks: 0, inLineFor: null };
    this.#effects.add({ kind: 'dial', link: this.#links, node });
    const maxWait = this.#endpoints.hasAlternative(node, now) ? QUEUE_TIMEOUT : MAX_QUEUE_TIMEOUT;
    const { run, software, stop } = this.#greeting;
    this.send({
      kind: 'hello',
      session: run,
      software,
      patience: maxWait,
      stopReport: { stop: stop() },
      follows: true,
      deviceState: true,
    });
    this.#effects.notify({ kind: 'connection', connection: { kind: 'connecting', node } });
  }

  #retryLater(node: string, pause: DurNs, failure: LinkFailure, now: MonoNs): void {
    this.#busy ??= { since: now, told: false };
    if (!this.#busy.told && now - this.#busy.since > BUSY_ERROR_AFTER) {
      this.#busy.told = true;
      this.#effects.error(failure.code, describeFailure(node, failure), true, failure.cause);
    }
    const until = this.#endpoints.busy(node, pause, now);
    if (pause <= MAX_BUSY_WAIT) this.#waitUntil = until;
    this.#disconnected();
    this.#dialIfDue(now);
  }

  #failOver(node: string, now: MonoNs, successor: string | null): void {
    this.#endpoints.failed(node, now);
    this.#disconnected();
    if (successor === null) this.#dialIfDue(now);
    else this.#dial(successor, now);
  }

  #disconnected(): void {
    this.#effects.notify({ kind: 'connection', connection: { kind: 'disconnected' } });
  }
}

/** Neither gRPC's words nor a node's refusal say which node is meant. Our own objections to a server's certificate already do. */
function describeFailure(node: string, { code, message }: LinkFailure): string {
  return code === 'WRONG_NODE' || code === 'ROOT_DISTRUSTED' ? message : `${node}: ${message}`;
}
