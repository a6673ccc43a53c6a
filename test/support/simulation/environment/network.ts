/**
 * A simulated network between nodes: latency, loss, duplication, reordering, cut and clogged links. A link is directed,
 * "from>to". A clogged link loses nothing: what was sent waits and arrives in a burst.
 */
import type { Lane } from '#raft/transport.js';
import type { PeerDirectory, PeerMessageKind, PeerNetwork } from '#platform/wire/peers/peer-network.js';
import { Admission } from '../checks/admission.js';
import type { Prng } from '../prng.js';
import type { Life, Scheduler } from '../scheduler.js';
import { MS, US } from '../units.js';
import { demand } from '../violation.js';

/**
 * Two nodes that answer each other without a pause send ever more messages where
 * some are duplicated. Well-behaved nodes send about a hundred in a millisecond.
 */
const MOST_IN_A_MS = 2000;

export interface NetworkFaults {
  /** Probability that a message is lost, or delivered twice. */
  loss: number;
  duplication: number;
  /** Longest one-way delay, ns. */
  maxDelay: number;
  /** Probability that a message takes up to `straggleDelay` instead: it is overtaken by all that follow. */
  straggle: number;
  straggleDelay: number;
}

export const calmNetwork = (): NetworkFaults => ({
  loss: 0,
  duplication: 0,
  maxDelay: 2 * MS,
  straggle: 0,
  straggleDelay: 0,
});

type Handler = (from: string, kind: PeerMessageKind, bytes: Uint8Array) => void;

export class SimulatedNetwork {
  faults: NetworkFaults = calmNetwork();
  /** Longest one-way delay when all is well, ns. */
  readonly #distance: number;
  /** Cut links, and how many faults hold each of them cut. */
  readonly #cut = new Map<string, number>();
  /** Clogged links, and what waits in them. */
  readonly #clogged = new Map<string, (() => void)[]>();
  /** The virtual millisecond that runs, and what was sent in it. */
  #traffic = { ms: 0, messages: 0 };
  readonly counts = { delivered: 0, loss: 0, duplication: 0, straggler: 0 };
  readonly #scheduler: Scheduler;
  readonly #prng: Prng;
  readonly #lives = new Map<string, Life>();
  readonly #handlers = new Map<string, Handler>();
  readonly #lostHandlers = new Map<string, (peer: string) => void>();
  /** Who may talk to whom by the nodes' own directories; null where names are proof enough. */
  readonly #admission: Admission | null;

  /**
   * @param configured the peers that every node knows from its configuration, if membership is judged here
   * @param distance longest one-way delay when all is well, ns
   */
  constructor(
    scheduler: Scheduler,
    prng: Prng,
    configured: readonly string[] | null = null,
    distance = 2 * MS,
  ) {
    this.#distance = distance;
    this.#scheduler = scheduler;
    this.#prng = prng;
    const isCut = (from: string, to: string): boolean =>
      this.#cut.has(`${from}>${to}`) || this.#cut.has(`${to}>${from}`);
    this.#admission = configured === null ? null : new Admission(scheduler, configured, isCut);
  }

  /** The network as one life of one node sees it. @param incarnation of its data directory */
  attach(node: string, life: Life, incarnation: Uint8Array = new Uint8Array(16)): PeerNetwork {
    const caller = this.#admission?.attach(node, life, incarnation);
    this.#lives.set(node, life);
    return {
      send: (to, _lane: Lane, kind, bytes) => life.alive && this.#send(node, to, kind, bytes),
      onMessage: (handler) => {
        this.#handlers.set(node, (from, kind, bytes) => {
          if (!life.alive) return;
          if (life.pausedUntil <= this.#scheduler.now) handler(from, kind, bytes);
          // A stopped process reads its sockets when it goes on.
          else this.#scheduler.inLife(life, 0, () => handler(from, kind, bytes));
        });
      },
      onPeerLost: (handler) => {
        this.#lostHandlers.set(node, (peer) => {
          if (life.alive && life.pausedUntil <= this.#scheduler.now) handler(peer);
        });
      },
      setDirectory: (directory: PeerDirectory) => caller?.setDirectory(directory),
      onRefused: (handler) => caller?.onRefused(handler),
      onHistory: (handler) => caller?.onHistory(handler),
      incarnationOf: (peer) => caller?.incarnationOf(peer) ?? null,
    };
  }

  cut(links: readonly string[]): void {
    for (const link of links) this.#cut.set(link, (this.#cut.get(link) ?? 0) + 1);
  }

  mend(links: readonly string[]): void {
    for (const link of links) {
      const holders = (this.#cut.get(link) ?? 1) - 1;
      if (holders > 0) this.#cut.set(link, holders);
      else this.#cut.delete(link);
    }
  }

  clog(link: string): void {
    if (!this.#clogged.has(link)) this.#clogged.set(link, []);
  }

  unclog(link: string): void {
    const waiting = this.#clogged.get(link);
    this.#clogged.delete(link);
    for (const deliver of waiting ?? []) this.#scheduler.after(this.#delay(), deliver);
  }

  heal(): void {
    this.faults = { ...calmNetwork(), maxDelay: this.#distance };
    this.#cut.clear();
    for (const link of [...this.#clogged.keys()]) this.unclog(link);
  }

  /** A connection broke: both ends notice, the messages under way are not affected. */
  disconnect(a: string, b: string): void {
    this.#scheduler.after(5 * MS, () => this.#lostHandlers.get(a)?.(b));
    this.#scheduler.after(5 * MS, () => this.#lostHandlers.get(b)?.(a));
  }

  /** The process of a node died: its peers see their connections end. */
  died(node: string): void {
    for (const [peer, handler] of this.#lostHandlers) {
      if (peer !== node && !this.#cut.has(`${node}>${peer}`)) {
        this.#scheduler.after(5 * MS, () => handler(node));
      }
    }
  }

  /** Bytes that no node of this cluster sent. */
  inject(from: string, to: string, kind: PeerMessageKind, bytes: Uint8Array): void {
    this.#scheduler.after(this.#delay(), () => this.#handlers.get(to)?.(from, kind, bytes));
  }

  /** @returns false if there is no connection; one whose link is cut is not known to be lost at once */
  #send(from: string, to: string, kind: PeerMessageKind, bytes: Uint8Array): boolean {
    if (this.#admission?.mayTalk(from, to) === false || this.#lives.get(to)?.alive !== true) return false;
    this.#bound(from, to);
    this.datagram(from, to, () => this.#handlers.get(to)?.(from, kind, bytes));
    return true;
  }

  #bound(from: string, to: string): void {
    const ms = Math.floor(this.#scheduler.now / MS);
    if (ms !== this.#traffic.ms) this.#traffic = { ms, messages: 0 };
    this.#traffic.messages += 1;
    demand(
      this.#traffic.messages <= MOST_IN_A_MS,
      'BoundedTraffic',
      () => `${from} and ${to} talk without end`,
    );
  }

  /** Beside the connections, whose admission it does not need: the clocks' questions to each other. */
  datagram(from: string, to: string, read: () => void): void {
    const link = `${from}>${to}`;
    if (this.#cut.has(link)) return;
    const { loss, duplication } = this.faults;
    if (loss > 0 && this.#prng.chance(loss)) {
      this.counts.loss += 1;
      return;
    }
    const deliver = (): void => {
      if (this.#cut.has(link)) return;
      this.counts.delivered += 1;
      read();
    };
    this.#carry(link, deliver);
    if (duplication > 0 && this.#prng.chance(duplication)) {
      this.counts.duplication += 1;
      this.#carry(link, deliver);
    }
  }

  #carry(link: string, deliver: () => void): void {
    const waiting = this.#clogged.get(link);
    if (waiting !== undefined) waiting.push(deliver);
    else this.#scheduler.after(this.#delay(), deliver);
  }

  #delay(): number {
    const { maxDelay, straggle, straggleDelay } = this.faults;
    if (straggle > 0 && this.#prng.chance(straggle)) {
      this.counts.straggler += 1;
      return Math.floor(this.#prng.float() * straggleDelay);
    }
    return 100 * US + Math.floor(this.#prng.float() * maxDelay);
  }
}
