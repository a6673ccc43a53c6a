/**
 * What the other voters have last said about the reference. Their intervals cannot tell that: the path between two sites is often longer
 * than a small jump, and a hull overlaps both times.
 */

import type { MonoNs } from '#base/time/types.js';
import { waitsAfterJump } from '../own-view.js';
import type { NodeView, PeerExchange } from '../peer-relation.js';
import type { PeersConfig } from '../peers.js';

export class PeerWaits {
  #voters: readonly string[] = [];
  /** The voters that wait after a jump, and since when. Falling silent does not end a wait. */
  readonly #waiting = new Map<string, MonoNs>();
  readonly #content = new Set<string>();
  /** The voters that are disputed. Falling silent does not end a dispute either. */
  readonly #disputed = new Set<string>();
  /** The epoch in which each voter last said that it was disputed. */
  readonly #disputedIn = new Map<string, number>();

  setPeers({ peers }: PeersConfig): void {
    this.#voters = peers.filter(({ votes }) => votes).map(({ name }) => name);
    for (const known of [this.#waiting, this.#disputed])
      for (const name of known.keys()) if (!this.#voters.includes(name)) known.delete(name);
  }

  onAnswer(peer: string, exchange: PeerExchange, now: MonoNs): void {
    if (!this.#voters.includes(peer)) return;
    if (exchange.state === 'synchronised') this.#content.add(peer);
    else this.#content.delete(peer);
    if (exchange.disputed) {
      this.#disputed.add(peer);
      this.#disputedIn.set(peer, exchange.epoch);
    } else this.#disputed.delete(peer);
    if (!waitsAfterJump(exchange)) this.#waiting.delete(peer);
    else if (!this.#waiting.has(peer)) this.#waiting.set(peer, now);
  }

  get hasVoters(): boolean {
    return this.#voters.length > 0;
  }

  get isAnyWaiting(): boolean {
    return this.#waiting.size > 0;
  }

  get disputedVoters(): number {
    return this.#disputed.size;
  }

  /** Whether the voter has ended its dispute by itself, and has served since. A release, a restart and a disruption begin another epoch. */
  hasEndedDispute({ name, epoch }: NodeView): boolean {
    return this.isContent(name) && this.#disputedIn.get(name) === epoch;
  }

  /** A voter that has begun to wait at or after `mono`; null if there is none. */
  waitingSince(mono: bigint): string | null {
    return [...this.#waiting].find(([, since]) => since >= mono)?.[0] ?? null;
  }

  /** Whether the voter has recent samples of the reference, and has found nothing wrong with them. */
  isContent(peer: string): boolean {
    return this.#content.has(peer);
  }
}
