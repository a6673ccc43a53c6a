/**
 * Clock gossip: sends this node's clock reading to its peers and receives theirs. A leader's jump of cluster time is checked against these
 * readings (./cluster-time.ts), and the followers learn from them whether their leader writes a current time into its log entries.
 */

import type { ClockReading, DurNs } from '#base/time/types.js';
import type { Environment } from '../environment.js';
import { type ClusterTime, decodeClockGossip, encodeClockGossip } from './cluster-time.js';

/** The reading is sent once in so many heartbeats; peers keep it for five seconds. A change is sent at once. */
const HEARTBEATS = 5n;

export class ClockGossip {
  readonly #env: Pick<Environment, 'mono' | 'transport'>;
  readonly #clusterTime: ClusterTime;
  readonly #interval: bigint;
  /** What was sent last, and when. */
  #lastSent: (Pick<ClockReading, 'state' | 'mono'> & { readonly stamps: boolean }) | null = null;

  constructor(env: Pick<Environment, 'mono' | 'transport'>, clusterTime: ClusterTime, heartbeat: DurNs) {
    this.#interval = HEARTBEATS * heartbeat;
    this.#env = env;
    this.#clusterTime = clusterTime;
  }

  /**
   * @param stamps whether this node would stamp an entry now
   * @param peers names, without this node
   */
  send(reading: ClockReading, stamps: boolean, peers: readonly string[]): void {
    const { state, mono, earliest, latest } = reading;
    const last = this.#lastSent;
    if (state === last?.state && stamps === last.stamps && mono - last.mono < this.#interval) return;
    this.#lastSent = { state, mono, stamps };
    const gossip = encodeClockGossip({ earliest, latest, state, stamps });
    for (const peer of peers) this.#env.transport.send(peer, 'control', 'clock', gossip);
  }

  receive(from: string, bytes: Uint8Array): void {
    const gossip = decodeClockGossip(bytes);
    if (gossip !== null) this.#clusterTime.heard(from, gossip, this.#env.mono());
  }
}
