/**
 * Clock gossip: sends this node's clock reading to its peers and receives theirs. A leader's jump of cluster time is checked against these
 * readings (./cluster-time.ts).
 */

import type { ClockReading, DurNs } from '#base/time/types.js';
import type { Environment } from '../environment.js';
import { type ClusterTime, decodeClockGossip, encodeClockGossip } from './cluster-time.js';

/** The reading is sent once in so many heartbeats; peers keep it for five seconds. A change of state is sent at once. */
const HEARTBEATS = 5n;

export class ClockGossip {
  readonly #env: Pick<Environment, 'mono' | 'transport'>;
  readonly #clusterTime: ClusterTime;
  readonly #interval: bigint;
  /** The state and time of the last reading that was sent. */
  #lastSent: Pick<ClockReading, 'state' | 'mono'> | null = null;

  constructor(env: Pick<Environment, 'mono' | 'transport'>, clusterTime: ClusterTime, heartbeat: DurNs) {
    this.#interval = HEARTBEATS * heartbeat;
    this.#env = env;
    this.#clusterTime = clusterTime;
  }

  /** @param peers names, without this node */
  send(reading: ClockReading, peers: readonly string[]): void {
    const { state, mono } = reading;
    if (state === this.#lastSent?.state && mono - this.#lastSent.mono < this.#interval) return;
    this.#lastSent = { state, mono };
    const gossip = encodeClockGossip(reading);
    for (const peer of peers) this.#env.transport.send(peer, 'control', 'clock', gossip);
  }

  receive(from: string, bytes: Uint8Array): void {
    const gossip = decodeClockGossip(bytes);
    if (gossip !== null) this.#clusterTime.heard(from, gossip, this.#env.mono());
  }
}
