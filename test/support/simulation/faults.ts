/**
 * Injects the faults that a simulation's description (./description.ts) lists, and undoes them after their duration, or all at once in the
 * healing phase. Each fault draws its further choices, such as its victim, from its own random generator, so that leaving one fault out
 * does not change the others.
 */
import { clusterTag, encodeMessage } from '#raft/codec.js';
import { logIndex, term } from '#raft/types.js';
import type { Reference } from './environment/clock.js';
import type { CrashPoint, Fault, FaultKind, Target } from './description.js';
import type { SimulatedNetwork } from './environment/network.js';
import { Prng } from './prng.js';
import type { Scheduler } from './scheduler.js';
import type { SimulatedNode } from './simulated-node.js';
import { MS } from './units.js';

export interface FaultContext {
  readonly scheduler: Scheduler;
  readonly network: SimulatedNetwork;
  readonly nodes: readonly SimulatedNode[];
  readonly reference: Reference;
  readonly leader: () => SimulatedNode | undefined;
  /** How often another node led than before. */
  readonly leaderChanges: () => number;
  readonly trace: (who: string, what: string) => void;
  readonly seed: number;
  /** Whether the cluster can do without this node for good. */
  readonly bears: (victim: SimulatedNode) => boolean;
  readonly lost: (victim: SimulatedNode) => void;
}

/** Faults after which a node does not come back, or only after the others have helped it. */
const takesAway: readonly Fault['kind'][] = ['diskRot', 'ledgerRot', 'witnessRot', 'wipe'];

export class Faults {
  readonly struck: Record<string, number> = {};
  readonly #context: FaultContext;
  /** What still has to be undone. */
  readonly #active = new Set<() => void>();
  /** The usual rate, and then that of each burst under way. Bursts overlap, and the last one to end must restore the usual rate. */
  readonly #rates = { loss: [] as number[], duplication: [] as number[] };
  #healed = false;
  /** How long a node that dies stays away, by node; set by the fault that killed it. */
  readonly #absence = new Map<SimulatedNode, number>();
  /** A crash that is armed at a node; it is counted when the node dies of it. */
  readonly #waiting = new Map<SimulatedNode, 'crashAt' | 'tornWrite'>();

  constructor(context: FaultContext) {
    this.#context = context;
  }

  plan(faults: readonly Fault[]): void {
    this.#healed = false;
    faults.forEach((fault, place) => {
      const prng = new Prng(this.#context.seed * 31 + (fault.number ?? place));
      this.#context.scheduler.after(fault.at * MS, () => {
        if (!this.#healed) this.#strike(fault, prng);
      });
    });
  }

  /** Everything that is broken is repaired; whoever is down comes back, but for a node whose disk is damaged. */
  heal(): void {
    this.#healed = true;
    this.#absence.clear();
    for (const undo of [...this.#active]) undo();
    this.#context.network.heal();
    for (const node of this.#context.nodes) {
      node.disarm();
      node.disk.heal();
      this.#context.scheduler.goOn(node.life);
      if (!node.life.alive && !node.isLost) node.boot();
    }
  }

  /** A node died at the point at which a fault had armed its crash. */
  crashed(node: SimulatedNode): void {
    const kind = this.#waiting.get(node);
    if (kind !== undefined) this.#count(kind);
    this.died(node);
  }

  #count(kind: FaultKind): void {
    this.struck[kind] = (this.struck[kind] ?? 0) + 1;
  }

  #lieInWait(victim: SimulatedNode, fault: Fault, point: CrashPoint, nth: number): void {
    this.#absence.set(victim, fault.ms * MS);
    this.#waiting.set(victim, fault.kind === 'tornWrite' ? 'tornWrite' : 'crashAt');
    victim.arm(point, nth);
  }

  /** A node died of a fault: it is started again after the absence that the fault asked for. */
  died(node: SimulatedNode): void {
    const absence = this.#absence.get(node) ?? (this.#healed ? 20 * MS : 500 * MS);
    this.#context.scheduler.after(absence, () => {
      if (!node.isLost) node.boot();
    });
  }

  /** Not planned: takes away the only node that ever led, for long enough that another one can take over. */
  depose(leader: SimulatedNode, ms: number): void {
    this.#count('depose');
    this.#kill(leader, ms);
  }

  /** Beside the planned ones: what the network did all the time. */
  counts(): Record<string, number> {
    const { loss, duplication, straggler } = this.#context.network.counts;
    const counts = { ...this.struck };
    for (const [kind, count] of Object.entries({ loss, duplication, straggler })) {
      if (count > 0) counts[kind] = count;
    }
    return counts;
  }

  #victim(target: Target, prng: Prng): SimulatedNode {
    const { nodes, leader } = this.#context;
    const found = target === 'leader' ? leader() : target === 'follower' ? undefined : nodes[target];
    return found ?? prng.pick(nodes);
  }

  #other(victim: SimulatedNode, number: number): SimulatedNode {
    const { nodes } = this.#context;
    const others = nodes.filter((node) => node !== victim);
    return others[number % others.length] as SimulatedNode;
  }

  /** Undoes after `ms`, or when the world heals. */
  #for(ms: number, undo: () => void): void {
    const once = (): void => {
      if (this.#active.delete(once)) undo();
    };
    this.#active.add(once);
    this.#context.scheduler.after(ms * MS, once);
  }

  #cutFor(ms: number, links: readonly string[]): void {
    const { network } = this.#context;
    network.cut(links);
    this.#for(ms, () => network.mend(links));
  }

  #kill(node: SimulatedNode, ms: number): void {
    if (!node.life.alive) return;
    this.#absence.set(node, ms * MS);
    node.kill('crashes');
    this.died(node);
  }

  #strike(fault: Fault, prng: Prng): void {
    const victim = this.#victim(fault.on, prng);
    if (fault.kind === 'depose' && (this.#context.leaderChanges() > 0 || victim.role !== 'leader')) return;
    if (takesAway.includes(fault.kind) && !(victim.isCalled && this.#context.bears(victim))) return;
    if (fault.kind !== 'crashAt' && fault.kind !== 'tornWrite') this.#count(fault.kind);
    this.#context.trace(victim.id, `fault ${JSON.stringify(fault)}`);
    if (!this.#strikeNetwork(fault, victim)) {
      if (!this.#strikeClock(fault, victim)) this.#strikeProcess(fault, victim);
    }
  }

  #strikeNetwork(fault: Fault, victim: SimulatedNode): boolean {
    const { network, nodes } = this.#context;
    const others = nodes.filter((node) => node !== victim).map(({ id }) => id);
    const { id } = victim;
    switch (fault.kind) {
      case 'isolation':
        this.#cutFor(
          fault.ms,
          others.flatMap((other) => [`${id}>${other}`, `${other}>${id}`]),
        );
        return true;
      case 'oneWayCut':
        this.#cutFor(
          fault.ms,
          others.map((other) => (fault.inward ? `${other}>${id}` : `${id}>${other}`)),
        );
        return true;
      case 'partialCut': {
        const other = this.#other(victim, fault.other).id;
        this.#cutFor(fault.ms, [`${id}>${other}`, `${other}>${id}`]);
        return true;
      }
      case 'split':
        this.#cutFor(fault.ms, this.#between(fault.side));
        return true;
      case 'cloggedLink': {
        const link = `${id}>${this.#other(victim, fault.other).id}`;
        network.clog(link);
        this.#for(fault.ms, () => network.unclog(link));
        return true;
      }
      case 'disconnect':
        network.disconnect(id, this.#other(victim, fault.other).id);
        return true;
      case 'stragglers': {
        const before = network.faults;
        network.faults = { ...before, straggle: fault.share, straggleDelay: fault.lateMs * MS };
        this.#for(fault.ms, () => {
          network.faults = { ...network.faults, straggle: before.straggle };
        });
        return true;
      }
      case 'lossBurst':
        this.#burst('loss', fault.share, fault.ms);
        return true;
      case 'duplicateBurst':
        this.#burst('duplication', fault.share, fault.ms);
        return true;
      case 'foreignMessages':
        this.#foreign(victim, this.#other(victim, fault.other));
        return true;
      default:
        return false;
    }
  }

  #burst(what: 'loss' | 'duplication', share: number, ms: number): void {
    const { network } = this.#context;
    const rates = this.#rates[what];
    if (rates.length <= 1) rates[0] = network.faults[what];
    rates.push(share);
    network.faults = { ...network.faults, [what]: share };
    this.#for(ms, () => {
      rates.splice(rates.lastIndexOf(share), 1);
      network.faults = { ...network.faults, [what]: rates.at(-1) };
    });
  }

  #between(side: readonly number[]): string[] {
    const { nodes } = this.#context;
    return nodes.flatMap((a, i) =>
      nodes.flatMap((b, j) => (i !== j && side.includes(i) !== side.includes(j) ? [`${a.id}>${b.id}`] : [])),
    );
  }

  /**
   * A message that would end a leadership, but from another cluster;
   * and garbage; both in a peer's name. Neither may have an effect.
   */
  #foreign(victim: SimulatedNode, peer: SimulatedNode): void {
    const { network } = this.#context;
    const { id, incarnation } = peer;
    const last = { lastIndex: logIndex(1e9), lastTerm: term(1e6) };
    const vote = encodeMessage(
      { tag: clusterTag('another'), id, incarnation },
      { kind: 'vote', term: term(1e6), ...last, transfer: true },
    );
    network.inject(peer.id, victim.id, 'raft', vote);
    network.inject(peer.id, victim.id, 'raft', Uint8Array.from([255, 0, 1]));
    network.inject(peer.id, victim.id, 'checkpoint', Uint8Array.from([0xa1, 0x61]));
    network.inject(peer.id, victim.id, 'clock', Uint8Array.from([0x18]));
  }

  #strikeClock(fault: Fault, victim: SimulatedNode): boolean {
    const { host } = victim;
    switch (fault.kind) {
      case 'referenceOutage':
        host.reachable = false;
        this.#for(fault.ms, () => {
          host.reachable = true;
        });
        return true;
      case 'referenceStep':
        this.#context.reference.step(BigInt(fault.byMs) * 1_000_000n);
        return true;
      case 'pathAsymmetry':
        host.path = { ...host.path, there: fault.there * MS, back: fault.back * MS };
        this.#for(fault.ms, () => {
          host.path = { ...host.path, there: 0, back: 0 };
        });
        return true;
      case 'pathLoss':
        host.path = { ...host.path, loss: fault.share };
        this.#for(fault.ms, () => {
          host.path = { ...host.path, loss: 0 };
        });
        return true;
      case 'rateBeyondRho':
        victim.clock?.assumptionBroke();
        host.setRateError(fault.ppb);
        this.#for(fault.ms, () => {
          host.setRateError(null);
          // What the clock has learnt meanwhile is as wrong.
          victim.clock?.assumptionBroke();
        });
        return true;
      default:
        return false;
    }
  }

  #strikeProcess(fault: Fault, victim: SimulatedNode): void {
    const { nodes, scheduler } = this.#context;
    switch (fault.kind) {
      case 'crash':
      case 'depose':
        this.#kill(victim, fault.ms);
        break;
      case 'crashAt':
        this.#lieInWait(victim, fault, fault.point, fault.nth);
        break;
      case 'powerCut':
        for (const node of nodes) this.#kill(node, fault.ms / 4);
        break;
      case 'tornWrite':
        this.#lieInWait(victim, fault, 'persistBegun', 1);
        break;
      case 'pause':
        // A host that sleeps sleeps on.
        victim.life.pausedUntil = Math.max(victim.life.pausedUntil, scheduler.now + fault.ms * MS);
        break;
      case 'suspend':
        this.#suspend(victim, fault.ms);
        break;
      case 'diskStall':
        victim.disk.faults.stall = fault.stallMs * MS;
        this.#for(fault.ms, () => {
          victim.disk.faults.stall = 0;
        });
        break;
      case 'diskError':
        this.#absence.set(victim, fault.ms * MS);
        victim.excuse = 'its disk failed';
        victim.disk.faults.fails = fault.file ?? 'log';
        break;
      case 'diskFull':
        this.#absence.set(victim, fault.ms * MS);
        victim.excuse = 'its disk is full';
        victim.disk.faults.full = true;
        this.#for(fault.ms, () => {
          victim.disk.faults.full = false;
        });
        break;
      case 'diskRot':
        victim.excuse = 'its log is damaged';
        victim.isRepairable = fault.repaired === true;
        victim.disk.rot(fault.where);
        if (victim.isLost) this.#context.lost(victim);
        break;
      case 'ledgerRot':
        victim.excuse = 'its ledger is damaged';
        victim.disk.rotLedger();
        break;
      case 'witnessRot':
        victim.excuse = 'its witness is damaged';
        victim.disk.rotWitness();
        this.#context.lost(victim);
        break;
      case 'wipe':
        this.#wipe(victim, fault.ms);
        break;
      case 'transfer':
        if (victim.isServing) victim.core?.raft.transferLeadership(null, () => undefined);
        break;
      case 'cleanRestart':
        this.#cleanRestart(victim, fault.ms);
        break;
      default:
        throw new Error(`nobody carries out ${fault.kind}`);
    }
  }

  #wipe(victim: SimulatedNode, ms: number): void {
    const { scheduler, lost } = this.#context;
    victim.kill('loses its disk');
    victim.wipe();
    victim.excuse = 'its disk was emptied';
    lost(victim);
    scheduler.after(ms * MS, () => victim.boot());
  }

  #suspend(victim: SimulatedNode, ms: number): void {
    const { scheduler } = this.#context;
    const { life, clock, host } = victim;
    if (!life.alive || victim.isPaused) return;
    host.freeze(true);
    const began = scheduler.now;
    // What is due at the very instant of waking comes after it.
    life.pausedUntil = began + ms * MS + 1;
    this.#for(ms, () => {
      if (victim.life !== life || !life.alive) return;
      host.freeze(false);
      life.pausedUntil = scheduler.now;
      clock?.wokeUp(scheduler.now - began);
    });
  }

  #cleanRestart(victim: SimulatedNode, ms: number): void {
    const { scheduler } = this.#context;
    const { life, core } = victim;
    if (core === null || !victim.isServing) return;
    const end = (): void => {
      if (!life.alive) return;
      this.#absence.set(victim, ms * MS);
      victim.kill('has stopped');
      this.died(victim);
    };
    victim.isStopping = true;
    core.stop(end);
    scheduler.after(3000 * MS, end);
  }
}
