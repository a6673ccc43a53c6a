/**
 * Runs one cluster simulation (a world) from its description (./description.ts). A world has nodes that run the production code on
 * simulated disks, network and clocks, TSAs with right and wrong clocks, clients that append records, and a plan of faults. The first phase
 * injects the faults. In the second phase all faults have ended, the cluster must serve, and all nodes must reach the same state.
 */
import { checkpointPolicy, logOrigin } from '#evidence/log/checkpoint-policy.js';
import { profiles } from '#clock/core/profile.js';
import { RETRY_MAX } from '#node/core/proposing/proposals.js';
import { RECOVERY_TIMEOUT, SIGN_TIMEOUT } from '#node/core/signing/supervised-signer.js';
import { durNs } from '#base/time/types.js';
import { initialMembership } from '#node/core/membership/initial.js';
import type { Genesis } from '#evidence/genesis.js';
import { WAN_TIMING } from '#raft/timing.js';
import { nodeId } from '#raft/types.js';
import { EXCHANGE_TIMEOUT, Host, Reference } from './environment/clock.js';
import type { WorldDescription } from './description.js';
import { describeSeed, WIDE_PACE } from './description.js';
import { EvidenceCheck } from './checks/evidence.js';
import { Faults } from './faults.js';
import { CLUSTER, makeGenesis, memberNamed } from './genesis.js';
import { Invariants, Violation } from './checks/invariants.js';
import { SimulatedNetwork } from './environment/network.js';
import { PeerDatagrams } from './environment/peer-datagrams.js';
import { Prng } from './prng.js';
import { RecoveryWorld } from './recovery/world.js';
import { Scheduler } from './scheduler.js';
import type { NodeMutation } from './simulated-node.js';
import { SimulatedNode } from './simulated-node.js';
import { ANSWER_TIMEOUT, RETRY } from './tsa.js';
import { Clerk, demandErasures, wrongBodies } from './clerk.js';
import { Operator } from './operator.js';
import { Quorums } from './checks/quorums.js';
import { MS, S } from './units.js';
import { demand } from './violation.js';
import { BYSTANDER, ClockOutage } from './clock-outage.js';
import { Clients } from './clients.js';
import { Convergence } from './checks/convergence.js';
import { CUT_OFF_MS } from './token-audits/description.js';
import { TokenInvariants } from './token-audits/invariants.js';
import { SimulatedTokenTsa } from './token-audits/tsa.js';

/** A healed cluster has a leader within three of the longest election timeouts. */
const LEADER_WITHIN = 1800 * MS;
/**
 * From healing to a fresh certificate, at worst: a leader; the silent node that holds the TSA's session is left, and a
 * proposal of the next one is repeated; what was asked before has no certificate to give and is measured anew; an exchange
 * with the reference that was lost just then costs its time-out and a poll before the measurement is confirmed; the records
 * reach their nodes and are cosigned.
 */
const SERVICE_WITHIN =
  LEADER_WITHIN +
  ANSWER_TIMEOUT +
  Number(RETRY_MAX) +
  RETRY +
  EXCHANGE_TIMEOUT +
  2 * Number(profiles.lab.pollNs) +
  400 * MS;
/**
 * Extra time where logs are trimmed: a node whose signature is needed may
 * need a snapshot first, and may ask a peer for it that is gone for good.
 */
const SNAPSHOT_WITHIN = 4.5 * S;
/**
 * From healing to all nodes equal, at worst: a node that catches up asks several
 * peers in turn; a digest is recorded for it and published; a member that was ordered
 * in begins only then; and the next leader may have to be told of all this once more.
 */
const CONVERGES_WITHIN = 10 * S;
/** From healing to a certificate by token, at worst: an audit that a fault spoilt, turns of nodes that cannot audit, and ten tokens. */
const TOKEN_SERVICE_WITHIN = 30 * S;
/** Clients go on for this long after all is well: an unstable leader would show. */
const STEADY = 350 * MS;
/** Clients stop this long before the end, so that everything under way comes to rest. */
const REST = 400 * MS;
/** A world with fewer commits than this lives up to a second longer. */
const COMMITS = 110;
/** How often the world looks whether all is well again. */
const GLANCE = 50 * MS;

export interface WorldResult {
  readonly description: WorldDescription;
  readonly violation: Violation | null;
  readonly digest: string;
  readonly commits: number;
  readonly leaderTerms: number;
  readonly leaderChanges: number;
  /** Whether somebody led at the end, and was followed by a majority. */
  readonly leads: boolean;
  readonly certificates: number;
  readonly checks: number;
  readonly simulatedSeconds: number;
  readonly faults: Readonly<Record<string, number>>;
  /** What only some worlds do: orders accepted, snapshots installed, linearizable reads answered, logs repaired. */
  readonly events: Readonly<Record<string, number>>;
}

export interface WorldSetup {
  readonly mutation?: NodeMutation;
  /** Told everything of note: instant in ns, who, what. */
  readonly trace?: (at: number, who: string, what: string) => void;
}

export class World {
  readonly description: WorldDescription;
  readonly #setup: WorldSetup;
  readonly #prng: Prng;
  readonly #scheduler = new Scheduler();
  readonly #network: SimulatedNetwork;
  readonly #datagrams: PeerDatagrams;
  readonly #reference = new Reference(this.#scheduler);
  readonly #genesis: Genesis;
  readonly #nodes: SimulatedNode[] = [];
  readonly #clients: Clients;
  readonly #offsets: readonly bigint[];
  readonly #convergence: Convergence;
  readonly #invariants: Invariants;
  readonly #evidence: EvidenceCheck;
  readonly #faults: Faults;
  readonly #quorums: Quorums;
  readonly #operator: Operator;
  readonly #clerk: Clerk;
  readonly #clockOutage: ClockOutage | undefined;
  readonly #byToken: { readonly tsa: SimulatedTokenTsa; readonly invariants: TokenInvariants } | null = null;

  constructor(description: WorldDescription, setup: WorldSetup = {}) {
    this.description = description;
    this.#setup = setup;
    this.#prng = new Prng(description.seed ^ 0x5eed);
    const { nodes, spares, loss, duplication, maxDelayMs, wide } = description;
    // Who comes later stands in the order that brings him, and in nobody's configuration.
    const names = Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
    this.#network = new SimulatedNetwork(
      this.#scheduler,
      this.#prng.fork(),
      spares > 0 ? names : null,
      wide ? maxDelayMs * MS : undefined,
    );
    this.#network.faults = { ...this.#network.faults, loss, duplication, maxDelay: maxDelayMs * MS };
    this.#datagrams = new PeerDatagrams(this.#scheduler, this.#network);
    this.#genesis = makeGenesis(
      description.nodes,
      description.confirmBy,
      description.born,
      description.approvals,
    );
    this.#evidence = new EvidenceCheck(this.#genesis);
    this.#quorums = new Quorums(this.#nodes, initialMembership(this.#genesis), spares > 0);
    this.#invariants = new Invariants(this.#quorums);
    this.#offsets = [BigInt(this.#prng.between(-40, 40)) * 1_000_000n, 2_000_000_000n, -150_000_000n];
    if (description.tokenTsa !== undefined) {
      const prng = new Prng(description.seed ^ 0x75a);
      const tsa = new SimulatedTokenTsa(this.#scheduler, prng, description.tokenTsa, () =>
        this.#reference.now(),
      );
      this.#byToken = { tsa, invariants: new TokenInvariants(this.#scheduler, tsa) };
    }
    if (description.clockOutage !== undefined)
      this.#clockOutage = new ClockOutage({
        scheduler: this.#scheduler,
        prng: new Prng(description.seed ^ 0x07a6e),
        nodes: this.#nodes,
        reference: this.#reference,
        invariants: this.#invariants,
        leader: () => this.#leader(),
      });
    this.#makeNodes();
    this.#faults = new Faults({
      scheduler: this.#scheduler,
      network: this.#network,
      nodes: this.#nodes,
      reference: this.#reference,
      leader: () => this.#leader(),
      leaderChanges: () => this.#invariants.leaderChanges,
      trace: (who, what) => this.#trace(who, what),
      seed: description.seed,
      // An order that takes somebody out, once it is given, is carried out whoever is lost meanwhile: then two would be missing.
      bears: (victim) =>
        this.description.beyond
          ? // Where every disk is emptied nobody knows better: such a start is refused by the host (src/node/runtime/config/genesis-file.ts).
            this.#nodes.some((node) => node !== victim && !node.isWiped)
          : !this.#operator.takesOut && this.#quorums.bears(victim),
      lost: (victim) => this.#operator.lost(victim),
    });
    const shared = { description, nodes: this.#nodes, invariants: this.#invariants };
    this.#clients = new Clients(
      {
        ...shared,
        scheduler: this.#scheduler,
        prng: this.#prng,
        genesis: this.#genesis,
        reference: this.#reference,
        evidence: this.#evidence,
        trace: (who, what) => this.#trace(who, what),
      },
      this.#offsets,
    );
    this.#clerk = new Clerk(this.#scheduler, new Prng(description.seed ^ 0xc1e4), this.#nodes);
    this.#operator = new Operator(
      {
        scheduler: this.#scheduler,
        prng: new Prng(description.seed ^ 0xad),
        nodes: this.#nodes,
        leader: () => this.#leader(),
        bears: (node) => this.#quorums.bears(node),
        approvals: description.approvals,
        trace: (who, what) => this.#trace(who, what),
      },
      description.orders,
    );
    this.#convergence = new Convergence({
      ...shared,
      writers: this.#clients.writers,
      quorums: this.#quorums,
      operator: this.#operator,
      leader: () => this.#leader(),
    });
  }

  run(): WorldResult {
    let violation: Violation | null = null;
    try {
      this.#live();
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      // An assertion inside the code under test counts as a finding of the same kind.
      violation =
        error instanceof Violation ? error : new Violation('Assertion', error.stack ?? error.message);
      this.#trace('world', violation.message);
    }
    return {
      description: this.description,
      violation,
      digest: this.#invariants.digest(),
      commits: this.#invariants.commits,
      leaderTerms: this.#invariants.leaderTerms,
      leaderChanges: this.#invariants.leaderChanges,
      leads: this.#convergence.isLed(),
      certificates: this.#clients.certificates,
      checks: this.#invariants.checks,
      simulatedSeconds: this.#scheduler.now / S,
      faults: this.#faults.counts(),
      events: this.#events(),
    };
  }

  #events(): Record<string, number> {
    const counts: Record<string, number> = {
      ...this.#operator.accepted,
      ...this.#clerk.accepted,
      ...this.#clockOutage?.counts,
      ...this.#byToken?.invariants.counts,
    };
    const installs = this.#nodes.reduce((sum, node) => sum + node.installs, 0);
    const repairs = this.#nodes.reduce((sum, node) => sum + node.repairs, 0);
    const { peers, reference } = this.#evidence.confirmed;
    const seen = {
      snapshot: installs,
      repair: repairs,
      read: this.#clients.reads,
      byPeers: peers,
      bySample: reference,
    };
    for (const [name, count] of Object.entries(seen)) {
      if (count > 0) counts[name] = count;
    }
    for (const node of this.#nodes) for (const kind of node.hsmFaults) counts[`hsm ${kind}`] = 1;
    return counts;
  }

  /** SignerReturns: a node uses its HSM again by itself, even if the last request before the healing is never answered. */
  #demandSigners(): void {
    if (this.description.hsms === undefined) return;
    const unavailable = (): readonly SimulatedNode[] =>
      this.#convergence.healthy.filter((node) => node.ready && node.core?.signer.refusal() != null);
    this.#runUntil(this.#scheduler.now + Number(SIGN_TIMEOUT) + 200 * MS);
    this.#runWhile(() => unavailable().length > 0, this.#scheduler.now + Number(RECOVERY_TIMEOUT) + S);
    demand(unavailable().length === 0, 'SignerReturns', () => `${unavailable()[0]?.id} still cannot sign`);
  }

  #live(): void {
    const { faultMs, faults, readEveryMs, clockOutage } = this.description;
    for (const node of this.#nodes) node.boot();
    this.#clients.register(this.#byToken?.tsa.registration() ?? []);
    if (clockOutage !== undefined) {
      this.#clients.registerIdle(BYSTANDER);
      this.#clockOutage?.plan(clockOutage);
    }
    for (const tsa of this.#clients.tsas) tsa.start();
    for (const writer of this.#clients.writers) writer.start();
    if (this.description.clerk === true) this.#clerk.start();
    if (readEveryMs > 0) this.#clients.readEvery(readEveryMs * MS);
    this.#faults.plan(faults);
    this.#planTsaFaults();
    const pace = this.description.wide ? WIDE_PACE : 1;
    this.#runUntil(faultMs * MS);
    this.#heal();
    if (this.description.beyond) {
      // No service is promised here; that nothing false is said is checked all the while.
      this.#runUntil(this.#scheduler.now + pace * 2 * LEADER_WITHIN);
      return;
    }
    this.#demandSigners();
    if (this.#invariants.leaderChanges === 0) this.#deposeTheOnlyLeader(pace);
    const healAt = this.#scheduler.now;
    const before = this.#clients.tsas[0]?.certificates ?? 0;
    // Most worlds are well again long before they must be.
    this.#runWhile(
      () => !this.#convergence.isLed() || !this.#isServed(before),
      healAt + pace * LEADER_WITHIN,
    );
    // A clock that a fault led astray finds that out at its first sample after healing, and may be quarantined only then.
    this.#operatorsLook();
    // Whose clock was quarantined may lead only from here on.
    this.#runWhile(() => !this.#convergence.isLed(), this.#scheduler.now + pace * LEADER_WITHIN);
    this.#convergence.demandLeader();
    const serviceWithin = SERVICE_WITHIN + (this.description.trims ? SNAPSHOT_WITHIN : 0);
    this.#runWhile(() => !this.#isServed(before), healAt + pace * serviceWithin);
    this.#demandService(before);
    if (this.description.tokenTsa?.isAwaited === true) this.#awaitTokenCertificate(pace);
    this.#runWhile(() => !this.#convergence.isLevel(), healAt + pace * CONVERGES_WITHIN);
    const term = this.#convergence.demandLeader();
    const priority = this.#convergence.leaderPriority();
    this.#runUntil(this.#scheduler.now + pace * STEADY);
    this.#runWhile(() => this.#invariants.commits < COMMITS, this.#scheduler.now + pace * S);
    for (const writer of this.#clients.writers) writer.stop();
    for (const tsa of this.#clients.tsas) tsa.stop();
    this.#byToken?.tsa.stop();
    this.#runUntil(this.#scheduler.now + pace * REST);
    // Damage may have gone with the front of a log meanwhile: its node counts again, and may still be fetching records.
    this.#runWhile(() => !this.#convergence.isLevel(), this.#scheduler.now + pace * CONVERGES_WITHIN);
    // A world that lasts long enough sees the leader hand over to the preferred site.
    const handOvers = this.#convergence.leaderPriority() > priority ? 1 : 0;
    demand(
      this.#invariants.highestTerm === term + handOvers,
      'StableLeader',
      () => `term ${term} ended without a reason`,
    );
    this.#runWhile(() => !this.#convergence.isEqual(), this.#scheduler.now + pace * S);
    this.#convergence.demandMembers();
    this.#convergence.demandEquality();
    this.#convergence.demandDurability();
    const isErased = (): boolean => this.#convergence.healthy.every((node) => wrongBodies(node).length === 0);
    this.#runWhile(() => !isErased(), this.#scheduler.now + pace * CONVERGES_WITHIN);
    demandErasures(this.#convergence.healthy);
  }

  /** In one world of twelve there was no change of leader while the faults lasted: force one. */
  #deposeTheOnlyLeader(pace: number): void {
    this.#runWhile(() => !this.#convergence.isLed(), this.#scheduler.now + pace * LEADER_WITHIN);
    const leader = this.#leader();
    if (leader === undefined) return;
    this.#faults.depose(leader, (pace * LEADER_WITHIN) / MS);
    this.#runWhile(() => this.#invariants.leaderChanges === 0, this.#scheduler.now + pace * LEADER_WITHIN);
  }

  #runWhile(condition: () => boolean, until: number): void {
    while (condition() && this.#scheduler.now < until) {
      this.#runUntil(Math.min(until, this.#scheduler.now + GLANCE));
    }
  }

  /** Time passes even if nothing happens. */
  #runUntil(until: number): void {
    this.#scheduler.after(until - this.#scheduler.now, () => undefined);
    while (this.#scheduler.step(until));
  }

  #trace(who: string, what: string): void {
    this.#setup.trace?.(this.#scheduler.now, who, what);
  }

  #makeNodes(): void {
    const { nodes, spares, electionSpreadMs, ratePpb, clockColdMs, trims, confirmBy, wide } =
      this.description;
    const members = [
      ...this.#genesis.members,
      ...Array.from({ length: spares }, (_, i) => memberNamed(`n${nodes + i + 1}`)),
    ];
    const policy = checkpointPolicy({
      origin: logOrigin(CLUSTER),
      nodes: members.map(({ id, site, logKey }) => ({ name: id, site, key: logKey })),
      ...this.#genesis.trust,
    });
    const profile = wide
      ? WAN_TIMING
      : { heartbeat: durNs(100n * 1_000_000n), electionMin: durNs(300n * 1_000_000n) };
    const electionMax = durNs(profile.electionMin + BigInt(electionSpreadMs) * 1_000_000n);
    const timing = { ...profile, electionMax };
    for (const [at, member] of members.entries()) {
      const host = new Host(this.#scheduler, this.#prng.fork(), this.#reference, {
        ratePpb,
        coldNs: BigInt(clockColdMs) * 1_000_000n,
      });
      const node: SimulatedNode = new SimulatedNode(nodeId(member.id), host, this.#prng.fork(), {
        scheduler: this.#scheduler,
        network: this.#network,
        genesis: this.#genesis,
        timing,
        invariants: this.#invariants,
        // What a log key looks like to whoever verifies.
        logKey: policy.nodes[at]?.spki ?? member.logKey,
        issuingKey: member.issuingKey,
        hsm: this.description.hsms?.[at] ?? null,
        mutation: this.#setup.mutation ?? {},
        trace: (who, what) => this.#trace(who, what),
        ended: (node) => this.#faults.died(node),
        crashed: (node) => this.#faults.crashed(node),
        leads: () => undefined,
        isInLedgers: (index) => this.#quorums.wasMajority(({ disk }) => disk.ledgerReached >= index),
        // A change must not find a member behind the logs: it could not be attested (docs/internals/testing.md).
        trailingEntries: !trims ? null : spares > 0 ? 150 : 40,
        datagrams: confirmBy === 'peers' ? this.#datagrams : null,
        byToken: this.#byToken,
        clockOutage: this.#clockOutage,
      });
      node.isCalled = at < nodes;
      this.#nodes.push(node);
    }
  }

  #leader(): SimulatedNode | undefined {
    let best: SimulatedNode | undefined;
    for (const node of this.#nodes) {
      if (node.life.alive && node.role === 'leader' && node.term > (best?.term ?? 0)) best = node;
    }
    return best;
  }

  #planTsaFaults(): void {
    const { faultMs, tokenTsa } = this.description;
    const tsa = this.#byToken?.tsa;
    if (tsa === undefined) return;
    for (const { kind, at, ms } of tokenTsa?.faults ?? []) {
      this.#scheduler.after(at * MS, () => {
        this.#trace('tsa', `is ${kind}`);
        tsa.fault = kind;
      });
      this.#scheduler.after(Math.min(at + ms, faultMs) * MS, () => (tsa.fault = null));
    }
    if (tokenTsa?.cutsOffAt === undefined) return;
    const cutOff = (node: string): void => {
      const on = this.#nodes.findIndex(({ id }) => id === node);
      this.#faults.plan([{ kind: 'isolation', at: 0, on, ms: CUT_OFF_MS }]);
    };
    this.#scheduler.after(tokenTsa.cutsOffAt * MS, () => (tsa.misleadOnce = cutOff));
    this.#scheduler.after(faultMs * MS, () => (tsa.misleadOnce = null));
  }

  /** Liveness: a healed cluster certifies a right clock by token too. */
  #awaitTokenCertificate(pace: number): void {
    const certificates = (): number => this.#byToken?.invariants.certificates ?? 0;
    const before = certificates();
    // Its clock is not set when the reference steps, and may then be wrong.
    if (this.#reference.stepped !== 0n) return;
    this.#runWhile(() => certificates() === before, this.#scheduler.now + pace * TOKEN_SERVICE_WITHIN);
    demand(
      certificates() > before,
      'TokenServiceAfterHealing',
      () => 'the TSA that is audited by token got no certificate',
    );
  }

  #heal(): void {
    this.#trace('world', 'heals');
    this.#faults.heal();
    this.#operator.rest();
    this.#clerk.rest();
    // Operators look at the clocks that wait for them, and at the TSA whose time the reference has left.
    this.#operatorsLook();
    const honest = this.#clients.tsas[0];
    if (honest !== undefined) honest.offset = (this.#offsets[0] ?? 0n) + this.#reference.stepped;
  }

  #operatorsLook(): void {
    for (const node of this.#nodes) node.clock?.release();
  }

  #isServed(before: number): boolean {
    const [honest] = this.#clients.tsas;
    return honest === undefined || honest.certificates > before;
  }

  /** Liveness: a healed cluster certifies the honest TSA again, and the wrong one never. */
  #demandService(before: number): void {
    const wrong = this.#clients.tsas[1];
    demand(this.#isServed(before), 'ServiceAfterHealing', () => 'the honest TSA got no certificate');
    demand(wrong === undefined || wrong.certificates === 0, 'WrongClockCertified', () => 'the wrong TSA');
  }
}

export function runWorld(description: WorldDescription, setup: WorldSetup = {}): WorldResult {
  return (
    description.restores === undefined ? new World(description, setup) : new RecoveryWorld(description, setup)
  ).run();
}

export const runSeed = (seed: number, setup: WorldSetup = {}): WorldResult =>
  runWorld(describeSeed(seed), setup);
