/**
 * Runs the TAA in a simulation of `npm run answers`: two or three nodes that run the production code with real keys, on simulated disks and
 * a simulated network. Their clocks read the true time directly, because the clock code has separate simulations.
 */

import type { DetachedBody } from '#audit/types.js';
import type { StateMachine, StateMachineEvent } from '#state-machine/api.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { bootstrapStateMachine } from '#state-machine/state-machine.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { statementOf, type Order } from '#state-machine/orders/index.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';

import { inLeapGuard } from '#clock/core/leap/leap-policy.js';
import { recoveryEntries } from '#node/core/membership/recovery-entries.js';
import { NodeCore } from '#node/core/node.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import type { TsaTransport } from '#node/core/token-audits/transport.js';
import { expiryOf } from '#operations/operator/submit-order.js';
import { max } from '#base/time/arithmetic.js';
import type { SynchronousSigner } from '#platform/pki/signer.js';
import { toApplicableEntry } from '#raft/configuration.js';
import { incarnationOf } from '#raft/membership.js';
import type { Entry } from '#raft/types.js';
import { nextLeap, taiMinusUtcAt } from '#base/time/leap-table.js';
import { durNs, NS_PER_MS, taiNs, type ClockReading } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import type { Genesis } from '#evidence/genesis.js';
import {
  encodeRecovery,
  encodeRecoveryOrder,
  RECOVERY_VALID_FOR,
  recoveryToBeSigned,
} from '#evidence/members/recovery.js';
import { directoryOf } from '../state-machine/cluster.js';
import { SimulatedDisk } from '../simulation/environment/disk.js';
import { SimulatedNetwork } from '../simulation/environment/network.js';
import type { Prng } from '../simulation/prng.js';
import { newLife, type Life } from '../simulation/scheduler.js';
import { MS } from '../simulation/units.js';
import { clusterId, signGenesis } from '../evidence/genesis-fixture.js';
import { MembersFixture } from '../evidence/membership-fixture.js';
import { copyOfLog, type LogCopy } from './log-copy.js';
import { remembering, verifier } from './signatures.js';
import type { Story, Timeline } from './timeline.js';
import type { SignedCommandSubmission } from '#platform/wire/node-types.js';

const keys = new MembersFixture();
function found(sites: number) {
  const members = keys.genesis.members.slice(0, sites);
  const genesis: Genesis = { ...keys.genesis, members, stateMachineVersion: SUPPORTED_VERSION };
  return { genesis, genesisFile: signGenesis(genesis, keys.base.admin), trust: trustOfGenesis(genesis) };
}
const foundations = { 2: found(2), 3: found(3) };
for (const signers of [keys.log, keys.issuing])
  for (const [id, signer] of signers) signers.set(id, remembering(signer));

/** Few heartbeats, because they are most of an idle node's work. */
const TIMING = {
  heartbeat: durNs(600n * NS_PER_MS),
  electionMin: durNs(1800n * NS_PER_MS),
  electionMax: durNs(3000n * NS_PER_MS),
};
/** `taactl` reads its clock, and then asks a node for the cluster time. */
const PREPARING = 5 * MS;
/** Of every order. */
export const reason = 'simulated';
const NO_BODY = { body: new Uint8Array(0), bodySalt: new Uint8Array(0) };
const ignore = (): void => undefined;

export interface Node {
  readonly id: string;
  readonly core: NodeCore;
  readonly life: Life;
  readonly disk: SimulatedDisk;
  isReady: boolean;
  /** What a thief adds to its clock. */
  clockError: number;
  /** False while its clock serves no time. */
  hasTime: boolean;
  withholdsLists?: boolean;
  /** As a node does that still fetches old records. */
  refusesProofs?: boolean;
}

export interface ClusterSurroundings {
  readonly transportFor: (life: Life) => TsaTransport;
  /** Called once for each event of the state machine. */
  readonly applied: (event: StateMachineEvent) => void;
  /** Decides what a node proposes in place of what it measured. */
  readonly measured: (node: Node, facts: MeasurementFacts) => MeasurementFacts;
}

export interface OrderOptions {
  readonly detached?: Pick<SignedCommandSubmission, 'body' | 'bodySalt'>;
  /** The order as it was signed earlier. */
  readonly prepared?: SignedCommandSubmission | undefined;
  /** @param takenAt when the leader put it into its log. It counts from then, although a lost majority can delay its commit by seconds */
  readonly accepted?: (takenAt: number) => void;
}

export class Cluster {
  /** The first is `n1`, which also survives a recovery. */
  nodes: readonly [Node, ...Node[]];
  network: SimulatedNetwork;
  readonly trust: ReturnType<typeof trustOfGenesis>;
  /** The checkpoints that any node has published so far, by their size. A recovery may have lost the records of some. */
  readonly checkpoints = new Map<number, Uint8Array>();
  /** How far the clock of the people who sign orders is ahead. */
  signerError = 0;
  readonly #genesis: Genesis;
  readonly #genesisFile: Uint8Array;
  /** The newest entry with events, and the process that applied it first. */
  #lastApplied: { readonly index: number; readonly by?: Life } = { index: 0 };
  #lastStateMachine: StateMachine | null = null;
  readonly #time: Timeline;
  readonly #prng: Prng;
  readonly #surroundings: ClusterSurroundings;

  constructor(time: Timeline, prng: Prng, sites: 2 | 3, surroundings: ClusterSurroundings) {
    ({ genesis: this.#genesis, genesisFile: this.#genesisFile, trust: this.trust } = foundations[sites]);
    this.#time = time;
    this.#prng = prng;
    this.#surroundings = surroundings;
    this.network = new SimulatedNetwork(time.scheduler, prng.fork());
    this.nodes = [this.#boot('n1'), ...this.#genesis.members.slice(1).map(({ id }) => this.#boot(id))];
  }

  /** While `n1` starts, it is that of its last run. */
  get stateMachine(): StateMachine {
    const [{ isReady, core }] = this.nodes;
    return isReady ? core.stateMachine : (this.#lastStateMachine ?? core.stateMachine);
  }

  /** The site of each node. */
  get sites(): ReadonlyMap<string, string> {
    const members = [...this.#genesis.members, keys.n4].filter(({ id }) =>
      this.nodes.some((node) => node.id === id),
    );
    return new Map(members.map(({ id, site }) => [id, site]));
  }

  get follower(): Node {
    return this.nodes.find(({ core }) => core.raft.status().role !== 'leader') ?? this.nodes[0];
  }

  get hasQuorum(): boolean {
    return this.nodes.every(({ isReady, core }) => isReady && core.certified());
  }

  get leader(): Node {
    return this.nodes.find(({ core }) => core.raft.status().role === 'leader') ?? this.nodes[0];
  }

  /** The newest cluster time that any node has applied. */
  get clusterTime(): bigint {
    return this.nodes.reduce(
      (time, { isReady, core }) => (isReady ? max(time, core.clusterTimeNow) : time),
      0n,
    );
  }

  /** As `taactl` signs. */
  sign(order: Order, detached: OrderOptions['detached'] = NO_BODY): SignedCommandSubmission {
    const expires = expiryOf(this.#time.tai(this.#time.now - PREPARING + this.signerError), this.clusterTime);
    const statement = statementOf({ cluster: clusterId, nonce: this.#prng.bytes(16), expires, order });
    return { ...keys.sign(statement), ...detached };
  }

  /** Gives an order of the administrator, and repeats it until it is decided. @returns whether it was accepted */
  *tryOrder(order: Order, { detached, accepted, prepared }: OrderOptions = {}): Story<boolean> {
    const command = prepared ?? this.sign(order, detached);
    const givenAt = this.#time.now;
    let carriedOutAt = Infinity;
    const result = yield* this.#commit((core, done) =>
      core.submitSigned(command, (answer) => {
        // A node that cannot commit a stop carries the stop out by itself, before it answers.
        if (answer.status === 'unknown' && order.command === 'stopClient')
          carriedOutAt = Math.min(carriedOutAt, this.#time.now);
        if (answer.status === 'accepted')
          accepted?.(Math.min(Math.max(givenAt, this.#takenAt(command)), this.#time.now, carriedOutAt));
        done(answer);
      }),
    );
    this.#time.trace(
      `${order.command}: ${result.status === 'refused' ? `${result.reason} ${result.detail}` : 'accepted'}`,
    );
    return result.status === 'accepted';
  }

  *order(order: Order, options?: OrderOptions): Story {
    if (!(yield* this.tryOrder(order, options))) throw new Error(`${order.command} was refused`);
  }

  /** The published log with a fresh list of doubts, as a running node serves it. */
  *copyLog(): Story<LogCopy> {
    yield* this.#commit((core, done) => core.nodeCommands.doubtRoot(done));
    const { core, disk, life } = this.nodes[0];
    const { size } = core.ledger;
    core.publication.wanted();
    yield* this.#time.expect('the log is published', () => core.publication.publishedSize >= size);
    const { note, size: published } = core.publication.newest() ?? { note: new Uint8Array(0), size: 0 };
    const leaves: Uint8Array[] = [];
    while (leaves.length < published)
      leaves.push(
        ...(yield* read<Uint8Array>((done) =>
          core.ledger.leaves(leaves.length, Math.min(256, published - leaves.length), done),
        )),
      );
    const bodies = yield* read<DetachedBody>((done) =>
      disk.ledger(life).readBodies(new Uint8Array(0), Infinity, done),
    );
    return copyOfLog({
      leaves,
      note,
      bodies,
      stateMachine: core.stateMachine,
      genesis: this.#genesis,
      genesisFile: this.#genesisFile,
    });
  }

  backUp(): readonly Entry[] {
    const { disk, core } = this.nodes[0];
    return disk.durableEntries.slice(0, core.raft.status().appliedIndex);
  }

  /** Cuts every link between the sites. @returns a function that mends them */
  partition(): () => void {
    const { network, nodes } = this;
    const links = nodes.flatMap((from) => nodes.map((to) => `${from.id}>${to.id}`));
    network.cut(links);
    return () => network.mend(links);
  }

  /** The node hears nothing from its peers, and its log falls behind. @returns a function that mends the links */
  isolate(node: Node): () => void {
    const { network, nodes } = this;
    const links = nodes.flatMap(({ id }) => [`${id}>${node.id}`, `${node.id}>${id}`]);
    network.cut(links);
    return () => network.mend(links);
  }

  /** As a power cut does. */
  kill(node: Node): void {
    this.#lastStateMachine = this.stateMachine;
    node.isReady = node.life.alive = false;
    node.disk.crash();
    for (const task of node.life.atDeath) task();
    this.network.died(node.id);
  }

  restartKilled(): void {
    const running = (node: Node): Node => (node.life.alive ? node : this.#boot(node.id, node.disk));
    this.nodes = [running(this.nodes[0]), ...this.nodes.slice(1).map(running)];
  }

  /** Restores `n1` from the backup, and adds a second member. The devices stay held. */
  *recover(backup: readonly Entry[]): Story {
    const disk = this.#newDisk();
    const { hardState, entries } = this.#recoveryEntries(backup);
    yield* read((done) => disk.log(newLife()).persist({ hardState, entries: [...backup, ...entries] }, done));
    this.network = new SimulatedNetwork(this.#time.scheduler, this.#prng.fork());
    this.#lastApplied = { index: backup.length };
    this.nodes = [this.#boot('n1', disk)];
    const hasMembers = (count: number) => (): boolean => {
      const view = this.hasQuorum ? this.stateMachine.membership() : null;
      return view?.current.members.length === count && view.attested;
    };
    yield* this.#time.expect('the survivor goes on alone', hasMembers(1));
    yield* this.order({ command: 'addNode', member: keys.n4 });
    this.nodes = [...this.nodes, this.#boot('n4')];
    yield* this.#time.expect('a second member joins', hasMembers(2));
  }

  /** The first entry counts, because an order whose outcome is unknown is given again. */
  #takenAt({ statement }: SignedCommandSubmission): number {
    const entry = this.nodes[0].disk.durableEntries.find(({ payload }) =>
      Buffer.from(payload).includes(Buffer.from(statement)),
    );
    return entry === undefined ? this.#time.now : this.#time.instantOf(entry.time);
  }

  #recoveryEntries(backup: readonly Entry[]) {
    const { authority: stateMachine, leaves } = bootstrapStateMachine(this.#genesis, {
      verifier,
      statements: statementCodec,
    });
    let size = leaves.length;
    for (const entry of backup.flatMap((one) => toApplicableEntry(one) ?? []))
      size += stateMachine.apply(entry, size).leaves.length;
    const { index: lastIndex, term: lastTerm, time: lastTime } = backup.at(-1) as Entry;
    const now = this.#time.tai();
    const incarnation = directoryOf('n1');
    const statement = encodeRecoveryOrder(
      { cluster: clusterId, nonce: this.#prng.bytes(16), expires: taiNs(now + RECOVERY_VALID_FOR) },
      { command: 'recoverCluster', node: 'n1', incarnation, lastIndex, lastTerm, reason: 'fire' },
    );
    const signatures = ['n1', 'n2'].map((node) => ({
      node,
      signature: logKeyOf(node).signNow(recoveryToBeSigned(statement)),
    }));
    const made = recoveryEntries(
      {
        stateMachine,
        size,
        lastIndex,
        lastTerm,
        lastTime,
        hardState: { term: lastTerm, vote: null, commit: lastIndex },
      },
      encodeRecovery({ order: keys.sign(statement), signatures }),
      { node: 'n1', incarnation: incarnationOf(incarnation) },
      this.#genesis,
      { nonce: this.#prng.bytes(16), now, verifier },
    );
    if (!made.ok) throw new Error(`${made.reason}: ${made.detail}`);
    return made;
  }

  *#commit(submit: (core: NodeCore, done: (result: CommandResult) => void) => void): Story<CommandResult> {
    for (;;) {
      yield* this.#time.expect('the cluster has a quorum', () => this.hasQuorum);
      const { core, life } = this.nodes[0];
      const results: CommandResult[] = [];
      submit(core, (result) => results.push(result));
      yield () => results.length > 0 || !life.alive;
      if (results[0]?.status === 'accepted' || results[0]?.status === 'refused') return results[0];
    }
  }

  #newDisk(): SimulatedDisk {
    return new SimulatedDisk(this.#time.scheduler, this.#prng.fork(), {
      persistBegun: ignore,
      logDurable: ignore,
      persisted: ignore,
      witnessSaved: ignore,
      snapshotWritten: ignore,
      wroteAfterFailure: ignore,
    });
  }

  #boot(id: string, disk = this.#newDisk()): Node {
    const time = this.#time;
    const life = newLife();
    const prng = this.#prng.fork();
    const { transportFor, applied, measured } = this.#surroundings;
    const core: NodeCore = new NodeCore({
      environment: {
        mono: () => time.mono(),
        random: (length) => prng.bytes(length),
        timers: time.scheduler.timersFor(life, 1),
        transport: { ...this.network.attach(id, life), incarnationOf: directoryOf },
        storage: {
          log: disk.log(life),
          ledger: disk.ledger(life),
          witness: disk.witnessStore(life),
          spool: disk.spoolStore(life),
        },
        signer: {
          issue: (message, done) => issuingKeyOf(id).sign(message, done),
          cosign: (message, done) => {
            const published = core.publication.newest();
            if (published !== null) this.checkpoints.set(published.size, published.note);
            logKeyOf(id).sign(message, done);
          },
          signCommand: (message, done) => logKeyOf(id).sign(message, done),
        },
        tsa: transportFor(life),
        verifier,
        requestPeerRounds: ignore,
        releaseClock: ignore,
        releasesOnRecord: ignore,
        clockReading: () => readClock(time, node),
        logger: { notify: ({ code }) => time.trace(`${id} logs ${code}`) },
      },
      genesis: this.#genesis,
      node: id,
      incarnation: directoryOf(id),
      timing: TIMING,
      seed: prng.uint32(),
      version: 'simulated',
      statements: statementCodec,
      hooks: {
        event: (event, { index }) => {
          if (index > this.#lastApplied.index) this.#lastApplied = { index, by: life };
          if (index === this.#lastApplied.index && this.#lastApplied.by === life) applied(event);
        },
        fatal: (error) => {
          throw error;
        },
      },
    });
    const node: Node = { id, core, life, disk, isReady: false, clockError: 0, hasTime: true };
    core.start(() => {
      node.isReady = true;
      const propose = core.nodeCommands.measure.bind(core.nodeCommands);
      core.nodeCommands.measure = (facts, done) => propose(measured(node, facts), done);
    });
    return node;
  }
}

const logKeyOf = (node: string): SynchronousSigner => keys.log.get(node) as SynchronousSigner;
export const issuingKeyOf = (node: string): SynchronousSigner => keys.issuing.get(node) as SynchronousSigner;

/** It is called so often that spreading objects into the result would cost a twentieth of a world's time. */
export function readClock(time: Timeline, { clockError, hasTime }: Node): ClockReading {
  const best = time.tai(time.now + clockError);
  const announced = time.now < time.leapAt && nextLeap(time.leapTable, best) !== null ? 'announced' : 'none';
  return {
    earliest: taiNs(best - NS_PER_MS),
    best,
    latest: taiNs(best + NS_PER_MS),
    mono: time.mono(),
    state: hasTime ? 'synchronised' : 'outOfTolerance',
    epoch: 1,
    samples: 1,
    rhoPpb: 15_000,
    unmonitored: false,
    anomaly: 'none',
    taiMinusUtc: taiMinusUtcAt(best, time.leapTable),
    leap: time.leapAt < Infinity && inLeapGuard(time.leapTable, best) !== null ? 'inProgress' : announced,
    peers: 'agree',
    peerRounds: Math.floor(time.now / (10 * MS)),
  };
}

function* read<T>(
  call: (done: (error: Error | null, items?: readonly T[]) => void) => void,
): Story<readonly T[]> {
  const results: (readonly T[])[] = [];
  call((error, items = []) => {
    if (error !== null) throw error;
    results.push(items);
  });
  yield () => results.length > 0;
  return results.flat();
}
