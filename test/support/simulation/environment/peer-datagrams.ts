/**
 * The datagrams by which simulated nodes compare their clocks (in production: src/clock/peer-socket.ts). The network treats them like any
 * other message. A paused process reads and answers them when it resumes.
 */
import type { PeerExchange } from '#clock/core/peer-relation.js';
import type { MonoNs } from '#base/time/types.js';
import type { SimulatedNetwork } from './network.js';
import type { Life, Scheduler } from '../scheduler.js';

export interface PeerClock {
  mono(): MonoNs;
  /** What it says of itself to the peer that asks now. */
  answer(peer: string): Omit<PeerExchange, 'm1' | 'm4'>;
  answered(peer: string, round: number, exchange: PeerExchange): void;
}

interface End {
  readonly life: Life;
  readonly clock: PeerClock;
}

export class PeerDatagrams {
  readonly #scheduler: Scheduler;
  readonly #network: SimulatedNetwork;
  readonly #ends = new Map<string, End>();

  constructor(scheduler: Scheduler, network: SimulatedNetwork) {
    this.#scheduler = scheduler;
    this.#network = network;
  }

  attach(node: string, life: Life, clock: PeerClock): void {
    this.#ends.set(node, { life, clock });
    life.atDeath.push(() => this.#ends.delete(node));
  }

  ask(from: string, peers: readonly string[], round: number): void {
    const asking = this.#ends.get(from);
    if (asking === undefined) return;
    const m1 = asking.clock.mono();
    for (const peer of peers) {
      this.#carry(from, peer, ({ clock }) => {
        const answer = clock.answer(from);
        this.#carry(peer, from, (reached) => {
          // Another process may have taken the place of the one that asked: it knows nothing of the question.
          if (reached.clock !== asking.clock) return;
          reached.clock.answered(peer, round, { m1, m4: reached.clock.mono(), ...answer });
        });
      });
    }
  }

  #carry(from: string, to: string, read: (end: End) => void): void {
    this.#network.datagram(from, to, () => {
      const end = this.#ends.get(to);
      if (end !== undefined) this.#scheduler.inLife(end.life, 0, () => read(end));
    });
  }
}
