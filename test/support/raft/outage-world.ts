/**
 * Simulates an outage of the Raft leader with the timers of `timing: wan`, and measures whether an election follows and how long nothing is
 * committed. The Raft drivers are the production code, and so is the clocks' `PeerMonitor`, which hints that a peer is silent. Raft
 * messages travel as on TCP, which repeats a lost segment after 200 ms and a round trip, and doubles that wait each time. A lost datagram
 * stays lost.
 */

import type { NodeView } from '#clock/core/peer-relation.js';
import { THIS_NODE } from '#clock/core/own-view.js';
import { PeerMonitor } from '#clock/core/peers.js';
import type { Voter } from '#raft/membership.js';
import type { Lane } from '#raft/transport.js';
import { nodeId, type NodeId } from '#raft/types.js';
import { monoNs, taiNs, type MonoNs } from '#base/time/types.js';
import { votersNamed } from './members.js';
import { MS, nobodyWatches, payload, World, type SimNode } from './world.js';

export interface Outage {
  /** `cut`: the leader's links carry nothing. `pause`: its process stands still. `stall`: only its main thread does. */
  readonly kind: 'cut' | 'pause' | 'stall';
  readonly lastsMs: number;
  readonly roundTripMs: number;
  readonly voters: readonly Voter[];
  /** Whether entries are proposed all the time. Otherwise the followers hear only heartbeats. */
  readonly isBusy?: boolean;
  /** Since when no datagram arrives anywhere, before the outage. Default: they all arrive. */
  readonly udpBlockedForMs?: number;
  /** The nodes that get no hints, as in release 0.8.0. Default: none. */
  readonly withoutHints?: readonly string[];
}

export interface Aftermath {
  /** Terms that began. */
  readonly elections: number;
  /** Who won the first election. */
  readonly successor: Voter | null;
  /** From the beginning of the outage until the successor has committed an entry; Infinity without an election. */
  readonly gapMs: number;
}

const PROPOSE_EVERY_MS = 25;
/** After the end of an outage, TCP may stay silent for as long again, and the slowest random timer needs 3 s. */
const AFTERMATH_MS = 3500;

export const runOutage = (seed: number, outage: Outage): Aftermath =>
  new OutageWorld(seed, outage).aftermath();

class OutageWorld extends World {
  readonly #outage: Outage;
  readonly #monitors = new Map<string, PeerMonitor>();
  /** When the last message of each lane arrives. */
  readonly #arrivals = new Map<string, number>();
  #victim: SimNode | null = null;
  #begin = Infinity;

  constructor(seed: number, outage: Outage) {
    const born = { ...votersNamed([]), voters: outage.voters };
    // The world's milliseconds are those of a LAN, so 350 is the spread that the profile ships with.
    super(seed, outage.voters.length, nobodyWatches, {}, { born, profile: 'wan', electionSpreadMs: 350 });
    this.#outage = outage;
    for (const node of this.nodes) {
      const peers = this.nodes.filter((peer) => peer !== node).map(({ id }) => ({ name: id, votes: true }));
      this.#monitors.set(node.id, new PeerMonitor({ peers, votes: true }, this.#mono()));
      this.#after(this.prng.between(0, 500), () => this.#tickClock(node));
    }
  }

  aftermath(): Aftermath {
    const { kind, lastsMs, isBusy = false, voters } = this.#outage;
    const victim = this.elect();
    const { term } = victim;
    this.#victim = victim;
    // A busy leader needs 3 s to find the followers for which it can hold entries back.
    this.#begin = this.now + (this.prng.between(0, 500) + (isBusy ? 3500 : 2000)) * MS;
    if (isBusy) this.#propose(victim, 0);
    this.events.runUntil(this.#begin);
    if (kind !== 'cut') victim.pause((lastsMs * MS) / this.ms);
    let successor: Voter | null = null;
    let gapMs = Infinity;
    for (const node of this.nodes)
      node.onApply = (entries) => {
        if (successor !== null || !entries.some((entry) => entry.term > term)) return;
        successor = voters.find(({ id }) => id === node.id) ?? null;
        gapMs = Math.round((this.now - this.#begin) / MS);
      };
    const end = this.now + (lastsMs + AFTERMATH_MS) * MS;
    while (gapMs === Infinity && this.now < end) this.events.runUntil(this.now + 100 * MS);
    return { elections: Math.max(...this.nodes.map((node) => node.term)) - term, successor, gapMs };
  }

  override carry(from: SimNode, to: NodeId, lane: Lane, bytes: Uint8Array): void {
    let sent = this.now;
    for (let wait = 200 + this.#outage.roundTripMs; this.#isCut(from.id, to, sent); wait *= 2)
      sent += wait * MS;
    const key = `${from.id}>${to} ${lane}`;
    const arrival = Math.max(this.#arrivals.get(key) ?? 0, sent + this.#oneWayMs() * MS);
    this.#arrivals.set(key, arrival);
    this.events.schedule(arrival, () => this.node(to).receive(from.id, bytes));
  }

  #propose(leader: SimNode, number: number): void {
    if (this.now >= this.#begin) return;
    leader.propose([payload(number)]);
    this.#after(PROPOSE_EVERY_MS, () => this.#propose(leader, number + 1));
  }

  /** A clock's thread, which ticks when its monitor asks for that, and at least every 100 ms. */
  #tickClock(node: SimNode): void {
    this.#onClockThread(node, (monitor) => {
      this.#advance(node, monitor);
      const waitMs = Number(monitor.nextMono() - this.#mono()) / MS;
      this.#after(Math.max(1, Math.min(100, waitMs + 1)), () => this.#tickClock(node));
    });
  }

  #advance(node: SimNode, monitor: PeerMonitor): void {
    monitor.finishRoundIfOver(this.#mono(), () => EXACT_CLOCK);
    for (const { peer, isQuiet } of monitor.takeQuietChanges())
      if (this.#outage.withoutHints?.includes(node.id) !== true) node.hint(nodeId(peer), isQuiet);
    const round = monitor.beginRoundIfDue(this.#mono());
    if (round !== null) for (const peer of round.peers) this.#ask(node, this.node(peer), round.number);
  }

  #ask(node: SimNode, peer: SimNode, round: number): void {
    const m1 = this.#mono();
    this.#sendDatagram(node, peer, (asked) => {
      const mono = this.#mono();
      const stamp = { mono, earliest: taiNs(mono), latest: taiNs(mono) };
      this.#sendDatagram(peer, node, (asking) => {
        const m4 = this.#mono();
        const clock = { ...EXACT_CLOCK, state: 'synchronised', disputed: false } as const;
        asking.onResponse(peer.id, round, { ...clock, m1, m4, received: stamp, sent: stamp }, m4);
        this.#advance(node, asking);
      });
      if (asked.askedBy(node.id, mono)) this.#advance(peer, asked);
    });
  }

  #sendDatagram(from: SimNode, to: SimNode, receive: (monitor: PeerMonitor) => void): void {
    const isBlocked = this.now >= this.#begin - (this.#outage.udpBlockedForMs ?? -Infinity) * MS;
    if (isBlocked || this.#isCut(from.id, to.id, this.now)) return;
    this.#after(this.#oneWayMs(), () => this.#onClockThread(to, receive));
  }

  #onClockThread(node: SimNode, task: (monitor: PeerMonitor) => void): void {
    const isPaused = this.#outage.kind === 'pause' && node === this.#victim && this.#isDuring(this.now);
    if (isPaused) this.events.schedule(this.#end, () => this.#onClockThread(node, task));
    else task(this.#monitors.get(node.id) as PeerMonitor);
  }

  #isCut(from: string, to: string, at: number): boolean {
    return this.#outage.kind === 'cut' && [from, to].includes(this.#victim?.id ?? '') && this.#isDuring(at);
  }

  #isDuring(at: number): boolean {
    return at >= this.#begin && at < this.#end;
  }

  get #end(): number {
    return this.#begin + this.#outage.lastsMs * MS;
  }

  #oneWayMs(): number {
    return (this.#outage.roundTripMs / 2) * this.prng.between(0.9, 1.1);
  }

  #after(milliseconds: number, task: () => void): void {
    this.events.schedule(this.now + milliseconds * MS, task);
  }

  #mono(): MonoNs {
    return monoNs(BigInt(Math.floor(this.now)));
  }
}

/** All clocks agree, so that their rounds keep the pace of a sound cluster. */
const EXACT_CLOCK: NodeView = {
  name: THIS_NODE,
  epoch: 1,
  serving: true,
  claim: { lo: 0n, hi: 0n },
  oscillator: { lo: 0n, hi: 0n },
  ratePpb: 0n,
  rhoPpb: 15_000n,
};
