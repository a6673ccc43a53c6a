/**
 * Computes cluster time, the *stamp* that the leader writes into every Raft entry. Cluster time never goes back, and advances only while the
 * leader's clock is synchronised or in holdover. One node cannot make it jump: an advance that the leader's own oscillator does not account
 * for needs a second node whose clock agrees. The exception is a cluster with one voter, such as the survivor of a recovery.
 *
 * The stamp is the *earliest* instant within the clock's error bound, so a deadline at that stamp has certainly been reached.
 *
 * While the leader gives no stamp, cluster time is *frozen*: new entries repeat the time of the last one, which is then only a lower bound.
 */

import { scaleUp } from '#clock/core/bound.js';
import { isServing } from '#clock/core/peer-relation.js';
import { tuning } from '#clock/core/profile.js';
import {
  NS_PER_S,
  taiNs,
  type ClockReading,
  type ClockState,
  type MonoNs,
  type TaiNs,
} from '#base/time/types.js';
import { decode, encode } from '#base/cbor.js';
import { isMap } from '#base/cbor-reader.js';

/** Advance beyond the oscillator's own count that one node may make alone: covers slewing and a widening bound. */
const JUMP_ALLOWANCE = NS_PER_S;
/** The largest rate error that an oscillator can have. */
const MAX_RATE_PPB = BigInt(tuning.maxRatePpb);
/** A peer's reading expires after this long: its clock may have stopped meanwhile. */
const PEER_READING_LIFETIME = 5n * NS_PER_S;

/** A node's clock reading, sent to its peers a few times a second. */
export interface ClockGossipMessage {
  readonly earliest: TaiNs;
  readonly latest: TaiNs;
  readonly state: ClockState;
  /** See `ClusterTime.stamps`. Every node says it, so that it is known as soon as that node is elected. */
  readonly stamps: boolean;
}

export interface ReceivedGossip {
  readonly earliest: TaiNs;
  readonly latest: TaiNs;
  /** Whether the sender's clock serves time. */
  readonly certain: boolean;
  readonly stamps: boolean;
}

export function encodeClockGossip({ earliest, latest, state, stamps }: ClockGossipMessage): Uint8Array {
  return encode({ v: 1, earliest, latest, certain: isServing(state), stamps });
}

/** Returns null for a malformed message. */
export function decodeClockGossip(bytes: Uint8Array): ReceivedGossip | null {
  try {
    const value = decode(bytes);
    if (!isMap(value)) return null;
    const earliest = value.get('earliest');
    const latest = value.get('latest');
    const certain = value.get('certain');
    const stamps = value.get('stamps');
    if (value.get('v') !== 1) return null;
    if (typeof certain !== 'boolean' || typeof stamps !== 'boolean') return null;
    if (!isInteger(earliest) || !isInteger(latest)) return null;
    return { earliest: taiNs(BigInt(earliest)), latest: taiNs(BigInt(latest)), certain, stamps };
  } catch {
    return null;
  }
}

const isInteger = (value: unknown): value is number | bigint =>
  typeof value === 'number' || typeof value === 'bigint';

interface PeerReading extends ReceivedGossip {
  readonly heard: MonoNs;
}

export class ClusterTime {
  readonly #reading: () => ClockReading;
  readonly #isAlone: () => boolean;
  readonly #peers = new Map<string, PeerReading>();
  /**
   * The last stamp that did not rest on this node's clock alone, and when that was. What the node's own oscillator can
   * account for is measured from here: measured from its own stamps, many small jumps could add up to a large one.
   */
  #anchor: { stamp: bigint; mono: MonoNs } | null = null;
  /** The last stamp that this node gave. */
  #lastStamp = 0n;

  /** @param isAlone whether the cluster has no other voter */
  constructor(reading: () => ClockReading, isAlone: () => boolean) {
    this.#reading = reading;
    this.#isAlone = isAlone;
  }

  heard(peer: string, gossip: ReceivedGossip, mono: MonoNs): void {
    this.#peers.set(peer, { ...gossip, heard: mono });
  }

  /** Whether that peer says that it would stamp an entry; null if it has not been heard recently. */
  peerStamps(peer: string, mono: MonoNs): boolean | null {
    const gossip = this.#peers.get(peer);
    if (gossip === undefined || mono - gossip.heard > PEER_READING_LIFETIME) return null;
    return gossip.stamps;
  }

  /** The peers that recently reported that their clocks serve time. */
  serving(mono: MonoNs): readonly string[] {
    return [...this.#peers].flatMap(([peer, { heard, certain }]) =>
      certain && mono - heard <= PEER_READING_LIFETIME ? [peer] : [],
    );
  }

  /** An entry with this stamp was applied: the cluster agreed on it. */
  observed(stamp: bigint, mono: MonoNs): void {
    if (stamp <= this.#lastStamp) return;
    if (this.#anchor === null || stamp > this.#anchor.stamp) this.#anchor = { stamp, mono };
  }

  /** The stamp for an entry appended now, or null if this node may not advance cluster time. */
  stamp(previous: bigint): bigint | null {
    const reading = this.#reading();
    const ground = this.#groundOfStamp(reading, previous);
    if (ground === null) return null;
    if (ground === 'ahead') return previous;
    if (ground === 'confirmed') this.#anchor = { stamp: reading.earliest, mono: reading.mono };
    this.#lastStamp = reading.earliest;
    return reading.earliest;
  }

  /** Whether `stamp` would give a stamp now. It changes nothing. */
  stamps(previous: bigint): boolean {
    return this.#groundOfStamp(this.#reading(), previous) !== null;
  }

  /** `ahead`: cluster time is not behind this clock, so it is no lower bound that a reader could mistake. */
  #groundOfStamp(
    { state, earliest, mono }: ClockReading,
    previous: bigint,
  ): 'ahead' | 'confirmed' | 'oscillator' | null {
    if (!isServing(state)) return null;
    if (earliest <= previous) return 'ahead';
    if (this.#confirmedByPeer(earliest, mono) || this.#isAlone()) return 'confirmed';
    return this.#accountedFor(earliest, mono) ? 'oscillator' : null;
  }

  #accountedFor(candidate: bigint, mono: MonoNs): boolean {
    if (this.#anchor === null) return false;
    const elapsed = mono - this.#anchor.mono;
    return candidate - this.#anchor.stamp <= elapsed + scaleUp(elapsed, MAX_RATE_PPB) + JUMP_ALLOWANCE;
  }

  #confirmedByPeer(candidate: bigint, mono: MonoNs): boolean {
    for (const gossip of this.#peers.values()) {
      const age = mono - gossip.heard;
      if (!gossip.certain || age > PEER_READING_LIFETIME) continue;
      const low = gossip.earliest + age - JUMP_ALLOWANCE;
      const high = gossip.latest + age + JUMP_ALLOWANCE;
      if (candidate >= low && candidate <= high) return true;
    }
    return false;
  }
}
