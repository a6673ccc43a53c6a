/**
 * Runs one seeded Raft simulation in two phases. The safety phase injects faults of every kind while clients propose. In the liveness phase
 * all faults are healed, and a leader must be elected, stay and serve. Returns the outcome, for the test and for the trace.
 */

import type { Membership } from '#raft/membership.js';
import { UnreliableHints } from './hints.js';
import { Invariants } from './invariants.js';
import { Reconfigurer } from './reconfigurer.js';
import { voter } from './members.js';
import { payload, World, type SimNode } from './world.js';

export interface Outcome {
  readonly seed: number;
  readonly violations: readonly string[];
  readonly committed: number;
  readonly memberships: number;
  readonly reads: number;
  readonly leaderChanges: number;
  readonly faults: ReadonlyMap<string, number>;
  readonly virtualSeconds: number;
  readonly trace: number;
}

const SAFETY_MS = 6000;
/** A leader takes seconds to notice a narrow link, and then defers to the others for up to 36 s. */
const NARROW_SAFETY_MS = 40_000;
const DEFERRAL_MS = 36_000;
/** More than a narrow link passes, in bytes. */
const LARGE_COMMAND = 1500;
const CALM_DISK_MS = [0.2, 1.5] as const;

export function runScenario(seed: number): Outcome {
  const invariants = new Invariants();
  // Every third world has five nodes; the limits are small, so that every bound is met.
  const size = seed % 3 === 2 ? 5 : 3;
  const born = bornIn(seed, size);
  const wide = isWide(seed);
  const limits = {
    maxUncommittedBytes: hasNarrowLinks(seed) ? 4 * LARGE_COMMAND : 400,
    maxAppendBytes: wide ? 256 : 32,
    maxInflightAppends: 1 + (seed % 4),
    maxInflightBytes: wide ? 1024 : 128,
    maxCacheBytes: 2000,
  };
  invariants.watch(born);
  const world = new World(seed, size, invariants, limits, {
    born,
    spares: changes(seed) ? 2 : 0,
    // In some worlds elections collide.
    electionSpreadMs: seed % 5 === 0 ? 20 : 300,
    profile: wide ? 'wan' : 'lan',
  });
  invariants.world = world;
  const run = new Run(seed, world, invariants);
  run.safetyPhase();
  run.livenessPhase();
  return {
    seed,
    violations: [...invariants.violations, ...world.fatal.map((text) => `Fatal: ${text}`)],
    committed: invariants.committed.length,
    memberships: invariants.changes,
    reads: invariants.reads.ready,
    leaderChanges: invariants.leaderChanges,
    faults: run.faults,
    virtualSeconds: world.now / 1e9,
    trace: world.trace,
  };
}

/** Three worlds in eight span a continent, some with five voters: timers and delays of the WAN profile, in which hints count. */
const isWide = (seed: number): boolean => seed % 6 === 3 || [2, 4, 5, 16, 17].includes(seed % 24);

/** In a few worlds, links pass only small messages for many seconds, and the other faults are rarer. */
const hasNarrowLinks = (seed: number): boolean => seed % 23 === 22;

/** Memberships change in half of the worlds. */
const changes = (seed: number): boolean => seed % 2 === 0;

/** Some worlds have a witness, some a preferred site, and some are newborn. */
function bornIn(seed: number, size: number): Membership {
  const voters = Array.from({ length: size }, (_, at) =>
    voter(`n${at + 1}`, {
      kind: seed % 5 === 1 && at === size - 1 ? 'witness' : 'full',
      priority: seed % 7 === 1 && at === 0 ? 1 : 0,
    }),
  );
  const unbound = voters.map((one) => ({ ...one, incarnation: null }));
  return { voters: seed % 4 === 0 ? unbound : voters, outgoing: null, learners: [], retired: [] };
}

class Run {
  readonly faults = new Map<string, number>();
  readonly #seed: number;
  readonly #world: World;
  readonly #invariants: Invariants;
  readonly #reconfigurer: Reconfigurer;
  #nextCommand = 1;
  /** Nodes that stay away while the world heals: a majority must do without them. */
  #absent: readonly SimNode[] = [];

  constructor(seed: number, world: World, invariants: Invariants) {
    this.#seed = seed;
    this.#world = world;
    this.#invariants = invariants;
    this.#reconfigurer = new Reconfigurer(world, invariants);
    new UnreliableHints(world, seed, (kind) => this.#count(kind)).start();
  }

  #count(fault: string): void {
    this.faults.set(fault, (this.faults.get(fault) ?? 0) + 1);
  }

  safetyPhase(): void {
    const world = this.#world;
    const isNarrow = hasNarrowLinks(this.#seed);
    const end = world.now + (isNarrow ? NARROW_SAFETY_MS : SAFETY_MS) * world.ms;
    const calm = isNarrow ? 10 : 1;
    world.faults.loss = world.pick([0, 0, 0.01, 0.1]);
    world.faults.duplicate = world.pick([0, 0.02, 0.2]);
    world.faults.straggle = world.pick([0, 0.01, 0.05]);
    let nextFault = world.now + 600 * world.ms;
    let nextChange = changes(this.#seed) ? world.now + 800 * world.ms : Infinity;
    let nextNarrowing = isNarrow ? nextFault : Infinity;
    while (world.now < end) {
      world.run(calm * world.prng.between(5, 40));
      if (world.now >= nextNarrowing) {
        this.#narrowLinks();
        nextNarrowing = world.now + world.prng.between(4000, 14_000) * world.ms;
      }
      this.#clientActs();
      if (world.now >= nextFault) {
        this.#faultStrikes();
        nextFault = world.now + calm * world.prng.between(20, 500) * world.ms;
      }
      if (world.now >= nextChange) {
        this.#count(this.#reconfigurer.act());
        nextChange = world.now + calm * world.prng.between(20, 400) * world.ms;
      }
    }
  }

  #clientActs(): void {
    const world = this.#world;
    const node = world.chance(0.6) ? (world.leader() ?? world.pick(world.nodes)) : world.pick(world.nodes);
    const calls = world.chance(0.2) ? 6 : 1;
    for (let call = 0; call < calls; call++) if (node.alive) node.propose(this.#batch());
    const reader = world.pick(world.nodes);
    if (world.chance(0.3) && reader.alive) this.#invariants.read(reader);
  }

  #batch(): Uint8Array[] {
    const world = this.#world;
    if (hasNarrowLinks(this.#seed) && world.chance(0.2)) return [payload(this.#nextCommand++, LARGE_COMMAND)];
    // The largest ones travel in several appends, and may arrive in part.
    const count = world.chance(0.3) ? world.pick([3, 3, 12]) : 1;
    if (count === 12) return this.#smallCommands(count);
    return Array.from({ length: count }, () => payload(this.#nextCommand++, world.chance(0.1) ? 60 : 8));
  }

  #faultStrikes(): void {
    const world = this.#world;
    const victim = world.chance(0.5) ? (world.leader() ?? world.pick(world.nodes)) : world.pick(world.nodes);
    const strikes: readonly (readonly [string, () => void])[] = [
      ['crash', () => this.#crash(victim, world.prng.between(1, 800))],
      ['crash', () => this.#crash(victim, world.prng.between(1, 100))],
      ['crashAll', () => this.#crashAll()],
      ['partition', () => this.#cutFor(() => world.partition(this.#someNodes()))],
      ['isolate', () => this.#cutFor(() => world.partition([victim.id]))],
      ['oneWay', () => this.#cutFor(() => this.#blockSome(victim))],
      ['pause', () => victim.pause(world.prng.between(20, 1500))],
      ['slowDisk', () => this.#slowDisk(victim, [20, 200])],
      ['stalledDisk', () => this.#slowDisk(victim, [800, 4000])],
      ['peerLost', () => this.#losePeer(victim)],
      ['transfer', () => victim.raft?.transferLeadership(null, () => undefined)],
      ['transferTo', () => world.leader()?.raft?.transferLeadership(victim.id, () => undefined)],
      ['unready', () => this.#unready(victim)],
      ['mayNotLead', () => this.#bar(victim)],
    ];
    // What makes elections harder: late answers, leaders that die young.
    const harder: readonly (readonly [string, () => void])[] = [
      ['lagging', () => this.#lag()],
      ['crashNewLeaders', () => this.#crashNewLeaders()],
      ['leaderReturns', () => this.#leaderReturns()],
    ];
    const whileChanging: readonly (readonly [string, () => void])[] = [
      ['cutOffChanges', () => this.#cutOffChanges()],
      ['cutOffChanges', () => this.#cutOffChanges()],
    ];
    const [name, strike] = world.pick([...strikes, ...harder, ...(changes(this.#seed) ? whileChanging : [])]);
    this.#count(name);
    strike();
  }

  /** Replaces the narrow links: most of the leader's, and a few of the others. */
  #narrowLinks(): void {
    const world = this.#world;
    const leader = world.leader();
    this.#count('narrowLinks');
    world.narrow.clear();
    for (const from of world.nodes) {
      for (const to of world.nodes)
        if (world.chance(from === leader ? 0.9 : 0.2)) world.narrow.add(`${from.id}>${to.id}`);
    }
  }

  #after(milliseconds: number, task: () => void): void {
    this.#world.events.schedule(this.#world.now + milliseconds * this.#world.ms, task);
  }

  #crash(victim: SimNode, downMs: number): void {
    if (!victim.alive) return;
    victim.crash();
    this.#reconfigurer.crashed(victim);
    this.#after(downMs, () => {
      if (!victim.alive && !this.#absent.includes(victim)) victim.start();
    });
  }

  #crashAll(): void {
    for (const node of this.#world.nodes) this.#crash(node, this.#world.prng.between(1, 300));
  }

  #someNodes(): string[] {
    return this.#world.nodes.filter(() => this.#world.chance(0.5)).map((node) => node.id);
  }

  #cutFor(cut: () => void): void {
    cut();
    this.#after(this.#world.prng.between(50, 2500), () => {
      this.#world.heal();
    });
  }

  #blockSome(victim: SimNode): void {
    for (const node of this.#world.nodes) {
      if (node === victim) continue;
      if (this.#world.chance(0.5)) this.#world.block(victim.id, node.id);
      if (this.#world.chance(0.3)) this.#world.block(node.id, victim.id);
    }
  }

  #slowDisk(victim: SimNode, range: readonly [number, number]): void {
    victim.diskMs = range;
    this.#after(this.#world.prng.between(100, 2000), () => {
      victim.diskMs = CALM_DISK_MS;
    });
  }

  #losePeer(victim: SimNode): void {
    for (const node of this.#world.nodes)
      if (node !== victim && this.#world.chance(0.7)) node.losePeer(victim.id);
  }

  #unready(victim: SimNode): void {
    victim.ready = false;
    this.#after(this.#world.prng.between(100, 2000), () => {
      victim.ready = true;
    });
  }

  /** Answers of one kind are late for a while: votes above all, which then arrive in another term. */
  #lag(): void {
    const world = this.#world;
    const kinds = ['voteReply', 'voteReply', 'preVoteReply', 'appendOk', 'heartbeatReply', 'append'] as const;
    const kind = world.pick(kinds);
    world.lag.set(kind, world.prng.between(100, 1200));
    this.#after(world.prng.between(500, 2500), () => world.lag.delete(kind));
  }

  /**
   * A leader is cut off in the middle of a batch, with one that still acknowledges; it leads again before all that it was
   * told has arrived (pitfalls C3, L8).
   */
  #leaderReturns(): void {
    const world = this.#world;
    const leader = world.leader();
    if (leader === undefined) return;
    world.lag.set('appendOk', 2500);
    leader.propose(this.#smallCommands(12));
    this.#after(world.prng.between(0.1, 4), () => world.partition([leader.id, world.pick(world.nodes).id]));
    this.#after(world.prng.between(700, 1200), () => {
      world.heal();
      this.#after(world.prng.between(20, 200), () => {
        world.leader()?.raft?.transferLeadership(leader.id, () => undefined);
      });
    });
    this.#after(2500, () => world.lag.delete('appendOk'));
  }

  #smallCommands(count: number): Uint8Array[] {
    return Array.from({ length: count }, () => payload(this.#nextCommand++));
  }

  /** For a while every new leader dies within milliseconds: its first entries reach some disks and not others. */
  #crashNewLeaders(): void {
    const { prng } = this.#world;
    this.#meetNewLeaders((leader) =>
      this.#after(prng.between(0.2, 6), () => this.#crash(leader, prng.between(50, 600))),
    );
  }

  /** For a while every new leader is asked at once to change the members, and loses the others over it (M1, M6). */
  #cutOffChanges(): void {
    const world = this.#world;
    this.#meetNewLeaders((leader) => {
      this.#after(0.01, () => this.#reconfigurer.act());
      const beside = world.chance(0.3) ? [world.pick(world.nodes).id] : [];
      this.#after(world.prng.between(0.2, 6), () => {
        this.#cutFor(() => world.partition([leader.id, ...beside]));
      });
    });
  }

  #meetNewLeaders(meet: (leader: SimNode) => void): void {
    const { nodes, prng } = this.#world;
    for (const node of nodes) {
      node.onEvent = (event) => {
        if (event.kind === 'role' && event.role === 'leader') meet(node);
      };
    }
    this.#after(prng.between(800, 2500), () => {
      for (const node of nodes) node.onEvent = () => undefined;
    });
  }

  #bar(victim: SimNode): void {
    victim.mayLead = false;
    this.#after(this.#world.prng.between(100, 2000), () => {
      victim.mayLead = true;
    });
  }

  livenessPhase(): void {
    const world = this.#world;
    world.heal();
    world.narrow.clear();
    world.faults.loss = world.faults.duplicate = world.faults.straggle = 0;
    world.lag.clear();
    for (const node of world.nodes) {
      node.onEvent = () => undefined;
      node.mayLead = true;
      node.ready = true;
      node.diskMs = CALM_DISK_MS;
    }
    this.#absent = this.#stayAway();
    for (const node of this.#absent) this.#crash(node, 0);
    // Faults that were under way end, stragglers arrive, the others return.
    world.run(4000);
    for (const node of world.nodes) if (!node.alive && !this.#absent.includes(node)) node.start();
    try {
      if (this.#absent.length > 0) {
        world.elect(4000);
        for (const node of this.#absent) node.start();
        // A node that had campaigned alone comes back in a newer term, and ends this one.
        world.run(2000);
      }
      this.#mustServe();
    } catch (error) {
      this.#invariants.violations.push(`Liveness: ${error instanceof Error ? error.message : String(error)}`);
    }
    this.#invariants.logMatching();
  }

  /** In half of the worlds whose members stay: a minority, often with whoever led last. */
  #stayAway(): readonly SimNode[] {
    const world = this.#world;
    if (changes(this.#seed) || world.chance(0.5)) return [];
    const first = (world.chance(0.5) ? this.#loseSuccessor() : null) ?? world.pick(world.nodes);
    const others = world.nodes.filter((node) => node !== first);
    return [first, ...others].slice(0, (world.nodes.length - 1) / 2);
  }

  /**
   * A leader is cut off with entries that nobody else has, and its successor dies before its first word is heard: of those
   * that remain one has the newer log, another one the newer term (pitfall E8).
   */
  #loseSuccessor(): SimNode | null {
    const world = this.#world;
    const leader = world.leader();
    if (leader === undefined) return null;
    world.partition([leader.id]);
    leader.propose(this.#smallCommands(3));
    let lost: SimNode | null = null;
    this.#meetNewLeaders((successor) => {
      if (successor === leader || lost !== null) return;
      lost = successor;
      world.partition([successor.id]);
    });
    world.run(1500);
    for (const node of world.nodes) node.onEvent = () => undefined;
    world.heal();
    return lost;
  }

  #mustServe(): void {
    const world = this.#world;
    world.elect(4000);
    world.until(() => this.#settled(), 5000, 'the membership stands still');
    this.#reconfigurer.mustHaveAnswered();
    // A voter of higher priority takes over after a while.
    if (this.#someoneIsPreferred()) world.run(20_000 + (hasNarrowLinks(this.#seed) ? DEFERRAL_MS : 0));
    const leader = world.elect(2000);
    const { term } = leader;
    let served = 0;
    const ask = (node: SimNode): void => {
      node.propose([payload(this.#nextCommand++)], (result) => {
        if (result.status === 'applied') served++;
        else ask(node);
      });
    };
    const members = this.#members(leader);
    for (const node of members) ask(node);
    world.until(() => served === members.length, 1000, 'every member serves a proposal');
    const equal = (): boolean =>
      members.every((node) => node.machine.length === this.#invariants.committed.length);
    world.until(equal, 1000, 'all members are equal');
    world.run(1500);
    if (world.leader()?.term !== term) throw new Error('the leader changed without a reason');
    for (const [number, times] of this.#invariants.answers) {
      if (times === 0 && this.#stillAsked(number)) throw new Error(`command ${number} was never answered`);
    }
  }

  /**
   * The membership has settled: no change is unfinished, staging learners have been promoted, and a leader that lost its vote, or is a
   * witness, has handed over.
   */
  #settled(): boolean {
    const leader = this.#world.leader();
    const status = leader?.raft?.membership();
    if (status === undefined || !status.committed || status.membership.outgoing !== null) return false;
    if (!status.membership.voters.some(({ id, kind }) => id === leader?.id && kind === 'full')) return false;
    return status.membership.learners.every(
      (one) => one.kind !== 'staging' || this.#world.identity(one) === undefined,
    );
  }

  #someoneIsPreferred(): boolean {
    const voters = this.#world.leader()?.membership?.voters ?? [];
    return new Set(voters.map((voter) => voter.priority)).size > 1;
  }

  /** The participants that the leader's membership names, but those whose disks were emptied. */
  #members(leader: SimNode): SimNode[] {
    const membership = leader.membership;
    if (membership === undefined) return [];
    return [...membership.voters, ...membership.learners]
      .map((one) => this.#world.identity(one))
      .filter((node) => node !== undefined);
  }

  /** A command proposed at a node that crashed is not answered by its next life. */
  #stillAsked(number: number): boolean {
    return !this.#world.lostQuestions.has(number);
  }
}
