/**
 * The connection to one node at a time: dials the best one, waits for one that is busy, and goes on to another when it fails.
 * Invariant: while another program uses the store, there is none.
 */

import type { DurNs, MonoNs } from '../../time/types.js';
import { NS_PER_S, durNs } from '../../time/types.js';
import type {
  AuditPolicyMessage,
  SessionRequest,
  SessionResponse,
  StopOrderMessage,
} from '../../wire/messages.js';
import type { Effects } from './effects.js';
import type { Endpoints } from './endpoints.js';
import type { LinkFailure } from './events.js';
import { NodeWatch } from './node-watch.js';
import type { TimeQueries } from './time-queries.js';

/** A node that has not sent Welcome by then is left for another. Covers the handshakes and one commit. */
const WELCOME_PATIENCE: DurNs = durNs(3n * NS_PER_S);
/** Doubled so many times while no node opens a session: what takes long on all nodes would otherwise be begun again and again. */
const WELCOME_DOUBLINGS = 3;
/**
 * In the line before a node this long, if another one may have a shorter line; so long if none has. To go elsewhere costs both sides
 * a handshake.
 */
const PATIENCE_IN_LINE: DurNs = durNs(10n * NS_PER_S);
const LONGEST_IN_LINE: DurNs = durNs(60n * NS_PER_S);
/** A node in whose line this client is may need so many times as long as it expects (proto/taa/v1/time.proto, InLine). */
const TIMES_EXPECTED = 4n;
/** A busy node is waited for this long: another one would cost a handshake, and has the same crowd before it. */
const WORTH_WAITING: DurNs = durNs(2n * NS_PER_S);
/** Being told to come back later is no error, unless it goes on for this long. */
const BUSY_PATIENCE: DurNs = durNs(10n * NS_PER_S);
/**
 * Shortest time between two moves to a nearer node: each session is a record in the log, and a near node that keeps failing
 * must not cause many of them.
 */
const BETWEEN_MOVES: DurNs = durNs(600n * NS_PER_S);

/** A session that a node has opened. */
export interface LiveSession {
  readonly kind: 'live';
  readonly id: number;
  readonly node: string;
  readonly device: string;
  readonly policy: AuditPolicyMessage;
  readonly queries: TimeQueries;
  readonly watch: NodeWatch;
  /** When to ask again for an outcome that was unknown. */
  askAgainAt: MonoNs | null;
}

interface Opening {
  readonly kind: 'opening';
  readonly id: number;
  readonly node: string;
  /** By `Greeting.cadence`: time in which this program did not run does not count. */
  ticks: number;
  /** The node said that this client's turn comes: it needs no longer than this. */
  inLineFor: DurNs | null;
}

/** How this client presents itself to each node. */
export interface Greeting {
  /** Random, of this run of the program. */
  readonly run: Uint8Array;
  readonly software: string;
  /** Length of a tick. */
  readonly cadence: DurNs;
  /** The stop order that this client obeys. */
  readonly stop: () => StopOrderMessage | null;
}

export class NodeLink {
  readonly #greeting: Greeting;
  readonly #endpoints: Endpoints;
  readonly #effects: Effects;
  #state: { readonly kind: 'none' } | Opening | LiveSession = { kind: 'none' };
  /** How many were dialled: the id of the last one. */
  #links = 0;
  /** Nodes that did not open a session in time, since the last one that did. */
  #unopened = 0;
  /** Since when nodes are too busy for this client; `told` as an error. */
  #busy: { readonly since: MonoNs; told: boolean } | null = null;
  /** A busy node is waited for until then, and no other one dialled. */
  #waitUntil: MonoNs | null = null;
  /** When it last moved to a nearer node. */
  #movedAt: MonoNs | null = null;
  /** No other program uses the store. */
  #isAlone = true;

  constructor(greeting: Greeting, endpoints: Endpoints, effects: Effects) {
    this.#greeting = greeting;
    this.#endpoints = endpoints;
    this.#effects = effects;
  }

  get session(): LiveSession | null {
    return this.#state.kind === 'live' ? this.#state : null;
  }

  /** Whether that is the link of now, and not an earlier one. */
  isCurrent(id: number): boolean {
    return this.#state.kind !== 'none' && this.#state.id === id;
  }

  /** Whether there is something to do at once, while there is no session. */
  isDue(now: MonoNs): boolean {
    if (this.#state.kind !== 'none' || !this.#isAlone) return false;
    return (this.#waitUntil === null || now >= this.#waitUntil) && this.#endpoints.next(now).at <= now;
  }

  /** While there is no session. */
  tick(ticks: number, now: MonoNs): void {
    const link = this.#state;
    if (link.kind === 'none') this.#dialIfDue(now);
    if (link.kind !== 'opening') return;
    link.ticks += ticks;
    if (this.#greeting.cadence * BigInt(link.ticks) <= (link.inLineFor ?? this.#welcomePatience)) return;
    this.#unopened += 1;
    this.leave(now, 'DEADLINE_EXCEEDED', `${link.node} did not open the session in time`);
  }

  /** Many clients connect at the same time. @param expected time until this one's turn */
  inLine(expected: DurNs): void {
    const link = this.#state;
    if (link.kind !== 'opening') return;
    link.ticks = 0;
    link.inLineFor = durNs(TIMES_EXPECTED * expected + WELCOME_PATIENCE);
    if (expected > BUSY_PATIENCE)
      this.#effects.error('OVERLOADED', `many clients connect to ${link.node} at the same time`, true);
  }

  /** @returns the session, or null if the node is not the one that was dialled, and was left */
  welcomed(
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
    const watch = new NodeWatch(node, this.#endpoints);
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
      this.#comeBackLater(node, failure.retryAfter, failure, now);
      return;
    }
    this.#effects.error(
      failure?.code ?? 'SESSION_ENDED',
      failure?.message ?? `${node} ended the session`,
      failure?.retryable ?? true,
      failure?.cause,
    );
    this.#goElsewhere(node, now, null);
  }

  /** @param successor the node to connect to next; null: the best one known */
  leave(now: MonoNs, code: string, detail: string, successor: string | null = null): void {
    if (this.#state.kind === 'none') return;
    const { node } = this.#state;
    this.#effects.error(code, detail, true);
    this.hangUp();
    this.#goElsewhere(node, now, successor);
  }

  /** A nearer node gives narrower intervals, and the nearest one may only have been restarted. */
  moveNearer(now: MonoNs): void {
    if (this.#movedAt !== null && now - this.#movedAt < BETWEEN_MOVES) return;
    const nearer = this.#endpoints.nearer(now);
    if (nearer === null) return;
    this.#movedAt = now;
    this.hangUp();
    this.#dial(nearer, now);
  }

  /** Two programs with one store would take each other's stop orders for their own: only one has a session. */
  storeUsed(isAlone: boolean): void {
    this.#isAlone = isAlone;
    if (isAlone || this.#state.kind === 'none') return;
    this.hangUp();
    this.#disconnected();
  }

  hangUp(): void {
    if (this.#state.kind !== 'none') this.#effects.add({ kind: 'hangUp', link: this.#state.id });
    this.#state = { kind: 'none' };
  }

  get #welcomePatience(): bigint {
    return WELCOME_PATIENCE << BigInt(Math.min(this.#unopened, WELCOME_DOUBLINGS));
  }

  #dialIfDue(now: MonoNs): void {
    if (!this.#isAlone || (this.#waitUntil !== null && now < this.#waitUntil)) return;
    this.#waitUntil = null;
    const { node, at } = this.#endpoints.next(now);
    if (at <= now) this.#dial(node, now);
  }

  #dial(node: string, now: MonoNs): void {
    this.#endpoints.dialled();
    this.#links += 1;
    this.#state = { kind: 'opening', id: this.#links, node, ticks: 0, inLineFor: null };
    this.#effects.add({ kind: 'dial', link: this.#links, node });
    const patience = this.#endpoints.hasAlternative(node, now) ? PATIENCE_IN_LINE : LONGEST_IN_LINE;
    const { run, software, stop } = this.#greeting;
    this.send({ kind: 'hello', session: run, software, patience, stopReport: { stop: stop() } });
    this.#effects.notify({ kind: 'connection', connection: { kind: 'connecting', node } });
  }

  #comeBackLater(node: string, pause: DurNs, failure: LinkFailure, now: MonoNs): void {
    this.#busy ??= { since: now, told: false };
    if (!this.#busy.told && now - this.#busy.since > BUSY_PATIENCE) {
      this.#busy.told = true;
      this.#effects.error(failure.code, failure.message, true, failure.cause);
    }
    const until = this.#endpoints.busy(node, pause, now);
    if (pause <= WORTH_WAITING) this.#waitUntil = until;
    this.#disconnected();
    this.#dialIfDue(now);
  }

  #goElsewhere(node: string, now: MonoNs, successor: string | null): void {
    this.#endpoints.failed(node, now);
    this.#disconnected();
    if (successor === null) this.#dialIfDue(now);
    else this.#dial(successor, now);
  }

  #disconnected(): void {
    this.#effects.notify({ kind: 'connection', connection: { kind: 'disconnected' } });
  }
}
