/**
 * Drives a lagging node's download of a snapshot or of old records from its peers: one request at a time, on the bulk lane. If a peer gives
 * no usable response, the next peer is asked. The rate is limited, so that traffic for clients is not crowded out. A transfer that knows
 * its later requests sends them early (./read-ahead.ts).
 */

import { clamp, durNs, NS_PER_S, type DurNs, type MonoNs, type Timers } from '#base/time/types.js';
import type { ReadAhead } from './read-ahead.js';
import { encodeSnapshotMessage, type SnapshotMessage } from './snapshot-messages.js';

/** After this timeout another peer is asked as well. */
const MIN_TIMEOUT = 3n * NS_PER_S;
/** On a slow link every further request delays all answers, so the timeout adapts to the response time, up to this limit. */
const MAX_TIMEOUT = 60n * NS_PER_S;
/**
 * The longest pause between two requests for parts of a snapshot. The server keeps the snapshot, and the receiver waits for that server,
 * for this long.
 */
export const SNAPSHOT_RETENTION = 2n * MAX_TIMEOUT;
/** Pause after every peer has been asked in vain. */
const RETRY_PAUSE = durNs(NS_PER_S);
/** After this many failures, peers that were silent are asked again. */
const FAILURES_UNTIL_RESET = 12;
/** Bytes a second that a node pulls. */
export const PULL_RATE = 32 << 20;

export interface BulkPeers {
  /** The peers that may be asked, without this node. */
  readonly peers: () => readonly string[];
  /** @returns false if the peer cannot be reached now */
  readonly send: (to: string, message: Uint8Array) => boolean;
  readonly mono: () => MonoNs;
  readonly timers: Timers;
  /** Bytes a second; `PULL_RATE` unless a test wants another. */
  readonly rate: number;
}

export class BulkRequest {
  readonly #net: BulkPeers;
  readonly #next: () => SnapshotMessage | null;
  readonly #ahead: ReadAhead | null;
  #asked = 0;
  #failures = 0;
  #peer: string | null = null;
  /** Whether the connection to `#peer` has broken since the request was sent. */
  #isLost = false;
  /** Peers that were asked since the last useful answer. A late answer from any of them is accepted. */
  readonly #awaited = new Set<string>();
  /** When the first of them was asked, or the last useless answer came. */
  #since = 0n;
  #timeout = MIN_TIMEOUT;
  #askedAt = 0n;
  /** The earliest time at which the rate limit allows the next request. */
  #notBefore = 0n;
  #cancelTimer: (() => void) | null = null;
  #stopped = false;
  /** Peers that timed out or were unreachable. The other peers are asked first. */
  readonly #silent = new Set<string>();

  /** @param next returns the request to send now, or null if there is none */
  constructor(net: BulkPeers, next: () => SnapshotMessage | null, ahead: ReadAhead | null = null) {
    this.#net = net;
    this.#next = next;
    this.#ahead = ahead;
  }

  /** Notes that a peer answered. @returns whether this peer was sent the current request */
  heard(peer: string): boolean {
    this.#silent.delete(peer);
    return this.#awaited.has(peer);
  }

  /** Sends the next request, unless one is outstanding. */
  sendNext(): void {
    if (this.#stopped || this.#peer !== null || this.#cancelTimer !== null) return;
    const wait = this.#notBefore - this.#net.mono();
    if (wait > 0n) this.#schedule(durNs(wait));
    else this.#ask();
  }

  /** Reports a useful answer, and charges its `bytes` to the rate limit. */
  answered(bytes: number): void {
    this.#peer = null;
    this.#failures = 0;
    this.#adaptTimeout();
    this.#awaited.clear();
    // Reading ahead is of no use if the pause begins only when the answer is stored. So the time for that counts as part of the pause.
    const begun = this.#ahead === null ? this.#net.mono() : this.#askedAt;
    const from = this.#notBefore > begun ? this.#notBefore : begun;
    this.#notBefore = from + (BigInt(bytes) * NS_PER_S) / BigInt(this.#net.rate);
    this.sendNext();
  }

  /** Reports a useless answer, and asks another peer. */
  tryNextPeer(): void {
    this.#since = this.#net.mono();
    this.#askAnother();
  }

  #askAnother(): void {
    this.#peer = null;
    this.#ahead?.reset();
    this.#asked += 1;
    this.#failures += 1;
    if (this.#failures % FAILURES_UNTIL_RESET === 0) this.#silent.clear();
    if (this.#failures % Math.max(1, this.#net.peers().length) === 0) this.#schedule(RETRY_PAUSE);
    else this.sendNext();
  }

  /** Whether every peer has had its turn since the last useful answer. */
  get hasTriedAll(): boolean {
    return this.#failures >= this.#net.peers().length;
  }

  /** The peers to ask: silent ones only if all are silent. */
  get answering(): readonly string[] {
    const peers = this.#net.peers();
    const answering = peers.filter((peer) => !this.#silent.has(peer));
    return answering.length > 0 ? answering : peers;
  }

  tick(): void {
    if (this.#peer === null) this.sendNext();
    else if (this.#isLost || this.#net.mono() >= this.#askedAt + this.#timeout) {
      this.#silent.add(this.#peer);
      if (!this.#isLost) this.#adaptTimeout();
      this.#askAnother();
    }
  }

  /** The connection to a peer broke: its answer will not come. That says nothing of how long answers take. */
  lost(peer: string): void {
    if (peer === this.#peer) this.#isLost = true;
  }

  /** Sets the timeout to twice the time that this answer has taken so far. */
  #adaptTimeout(): void {
    this.#timeout = clamp(2n * (this.#net.mono() - this.#since), MIN_TIMEOUT, MAX_TIMEOUT);
  }

  stop(): void {
    this.#stopped = true;
    this.#peer = null;
    this.#ahead?.reset();
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  #schedule(wait: DurNs): void {
    this.#cancelTimer ??= this.#net.timers.after(wait, () => {
      this.#cancelTimer = null;
      this.sendNext();
    });
  }

  #ask(): void {
    const peers = this.answering;
    const to = peers[this.#asked % Math.max(1, peers.length)];
    const request = to === undefined ? null : this.#next();
    if (to === undefined || request === null) return;
    const isSent = this.#ahead?.send(to, request) ?? this.#net.send(to, encodeSnapshotMessage(request));
    // An unreachable peer says nothing about the speed of the link.
    if (!isSent) {
      this.#silent.add(to);
      this.#askAnother();
      return;
    }
    const now = this.#net.mono();
    if (this.#awaited.size === 0) this.#since = now;
    this.#awaited.add(to);
    this.#peer = to;
    this.#isLost = false;
    this.#askedAt = now;
    this.#ahead?.deliverNext();
  }
}
