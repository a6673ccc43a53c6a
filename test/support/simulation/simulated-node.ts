/**
 * One simulated node: a host with its disk and oscillator, on which processes of the production node core start and crash. All timers and
 * I/O of a process belong to one `Life`, and have no effect after the process has died.
 */
import type { TransitionEvent } from '#clock/core/events.js';
import { NodeCore, type NodeCoreHooks } from '#node/core/node.js';
import { MemberEmptiedError } from '#node/core/membership/reconciler.js';
import type { Environment, NodeSigner, SuspectLog } from '#node/core/environment.js';
import type { Raft, RaftLimits, TimingProfile } from '#raft/driver-api.js';
import { durNs, type DurNs } from '#base/time/types.js';
import type { NodeId } from '#raft/types.js';
import type { Genesis } from '#evidence/genesis.js';
import { type Host, SimulatedClock } from './environment/clock.js';
import type { CrashPoint } from './description.js';
import { DiskFault, SimulatedDisk } from './environment/disk.js';
import type { ClockOutage } from './clock-outage.js';
import type { Invariants } from './checks/invariants.js';
import { readCosigned } from './checks/cosigned.js';
import type { SimulatedNetwork } from './environment/network.js';
import type { PeerDatagrams } from './environment/peer-datagrams.js';
import { onHsm, type HsmDescription } from './environment/hsm.js';
import type { Prng } from './prng.js';
import { type Life, type Scheduler, newLife } from './scheduler.js';
import { simulatedSign, simulatedStatements, simulatedVerifier } from './environment/signatures.js';
import { MS } from './units.js';
import { demand, Violation } from './violation.js';
import type { TokenInvariants } from './token-audits/invariants.js';
import type { SimulatedTokenTsa } from './token-audits/tsa.js';
import { StorageFailure } from '#raft/storage.js';

/** Deliberate defects for negative controls. Nothing that ships reads these. */
export interface NodeMutation {
  readonly disksLie?: boolean;
  readonly hooks?: Omit<NodeCoreHooks, 'fatal'>;
}

export interface NodeContext {
  readonly scheduler: Scheduler;
  readonly network: SimulatedNetwork;
  readonly genesis: Genesis;
  readonly timing: TimingProfile;
  readonly invariants: Invariants;
  readonly logKey: Uint8Array;
  readonly issuingKey: Uint8Array;
  /** Absent or null: the keys are files. */
  readonly hsm?: HsmDescription | null;
  readonly mutation: NodeMutation;
  readonly trace: (who: string, what: string) => void;
  /** The process found that it cannot go on, and a fault of the world explains it. */
  readonly ended: (node: SimulatedNode) => void;
  /** The process died at a point at which its crash was armed. */
  readonly crashed: (node: SimulatedNode) => void;
  readonly leads: (node: SimulatedNode) => void;
  /** Whether a quorum of ledgers has ever held that entry on disk. */
  readonly isInLedgers: (index: number) => boolean;
  /** Keeps short logs, of so many entries; null: nothing is trimmed. */
  readonly trailingEntries: number | null;
  /** How the clocks ask each other; null: they do not. */
  readonly datagrams: PeerDatagrams | null;
  /** Lets a world put monitors or further faults between each new process and its environment. */
  readonly wrap?: (environment: Environment) => Environment;
  /** The TSA that is audited by token, if the world has one. */
  readonly byToken?: { readonly tsa: SimulatedTokenTsa; readonly invariants: TokenInvariants } | null;
  readonly clockOutage?: ClockOutage | undefined;
}

/** Logs of a few entries, ledgers synced all the time: what takes an hour elsewhere takes a second here. */
const hurried = (trailingEntries: number): { readonly limits: RaftLimits; readonly ledgerSync: DurNs } => ({
  limits: {
    maxUncommittedBytes: 16 << 20,
    maxAppendBytes: 1 << 20,
    trailingEntries,
    trimBytes: 5000,
    trimIntervalNs: 400 * MS,
  },
  ledgerSync: durNs(100n * 1_000_000n),
});

export class SimulatedNode {
  readonly id: NodeId;
  readonly host: Host;
  readonly disk: SimulatedDisk;
  readonly #context: NodeContext;
  readonly #prng: Prng;
  life: Life = { ...newLife(), alive: false };
  core: NodeCore | null = null;
  clock: SimulatedClock | null = null;
  ready = false;
  role = 'follower';
  term = 0;
  /** Set while a fault has taken away something that a process needs: for as long, the process is right to end. */
  excuse: string | null = null;
  /** Its log was found damaged and it takes no part before it is whole. */
  suspect: SuspectLog | null = null;
  /** The damage of its log can be repaired in place. */
  isRepairable = false;
  /** False: it waits to be ordered in. */
  isCalled = true;
  /** Its clock serves no time, whatever its reference says. */
  isClockOut = false;
  /** It was told to end in good order, and is about to. */
  isStopping = false;
  /** It was taken out of the cluster and has stopped. */
  isGone = false;
  /** Snapshots that it has installed. */
  installs = 0;
  /** Times that it has made its log whole again. */
  repairs = 0;
  /** The kinds of fault that have hit a signature of its HSM. */
  readonly hsmFaults = new Set<string>();
  #wipes = 0;
  #ledgerRotFound = false;
  #armed: { readonly point: CrashPoint; left: number } | null = null;

  constructor(id: NodeId, host: Host, prng: Prng, context: NodeContext) {
    this.id = id;
    this.host = host;
    this.#prng = prng;
    this.#context = context;
    const { invariants } = context;
    this.disk = new SimulatedDisk(context.scheduler, prng.fork(), {
      persistBegun: (batch) => {
        invariants.writes(id, batch, this.role, this.term);
        this.#at('persistBegun');
      },
      logDurable: (batch, state, entries) => invariants.durable(id, batch, state, entries),
      persisted: () => this.#at('persisted'),
      witnessSaved: (state) => {
        invariants.witness(id, state);
        this.#at('witnessSaved');
      },
      witnessBegun: () => this.#at('witnessBegun'),
      snapshotWritten: (snapshot) => invariants.snapshot(id, snapshot),
      installed: (origin, before) => {
        context.trace(id, `installs a snapshot of entry ${origin.appliedIndex}`);
        this.installs += 1;
        invariants.installed(id, origin, before);
        this.#at('installed');
      },
      ledgerSynced: () => this.#at('ledgerSynced'),
      trimmed: (to, ledger) => invariants.trimmed(id, to, ledger, context.isInLedgers(to)),
      wroteAfterFailure: () => {
        throw new Violation('NoRetryAfterFailure', `${id} went on after a failed write`);
      },
    });
    this.disk.faults.lies = context.mutation.disksLie ?? false;
  }

  get trims(): boolean {
    return this.#context.trailingEntries !== null;
  }

  /** Of its first data directory. */
  get firstIncarnation(): Uint8Array {
    return SimulatedNode.incarnationOf(this.id);
  }

  /** Of the first data directory of the node with this name. */
  static incarnationOf(id: string): Uint8Array {
    return Uint8Array.from({ length: 16 }, (_, at) => id.charCodeAt(at % id.length));
  }

  get incarnation(): Uint8Array {
    const bytes = this.firstIncarnation;
    bytes[15] = ((bytes[15] ?? 0) + this.#wipes) & 0xff;
    return bytes;
  }

  /** It can never take part again. */
  get isLost(): boolean {
    return (this.disk.isRotten && !this.isRepairable) || this.disk.isWitnessRotten || this.#wipes > 0;
  }

  get isWiped(): boolean {
    return this.#wipes > 0;
  }

  /** Consensus on this node, while it runs. */
  get raft(): Raft | null {
    return this.ready ? (this.core?.raft ?? null) : null;
  }

  /** It is to be ordered in. @param hasReference false for a witness */
  call(hasReference: boolean): void {
    this.isCalled = true;
    this.host.hasReference = hasReference;
  }

  /** Its disk is replaced by an empty one. */
  wipe(): void {
    this.#wipes += 1;
    this.disk.wipe();
    // The damage is gone with the log.
    this.suspect = null;
    this.#context.invariants.emptied(this.id);
  }

  /** It will be started again. */
  get isDown(): boolean {
    return !this.life.alive && this.isCalled && !this.isGone && !this.isLost;
  }

  get isServing(): boolean {
    return this.core !== null && this.ready && !this.isPaused;
  }

  get isPaused(): boolean {
    return this.life.pausedUntil > this.#context.scheduler.now;
  }

  /** Dies the `nth` time that it is at this point. */
  arm(point: CrashPoint, nth: number): void {
    this.#armed = { point, left: nth };
  }

  disarm(): void {
    this.#armed = null;
  }

  boot(): void {
    if (this.life.alive || !this.isCalled || this.isGone) return;
    this.#inspectDisk();
    const life = newLife();
    this.life = life;
    this.ready = false;
    this.isStopping = false;
    this.role = 'follower';
    const { fails, full } = this.disk.faults;
    const { isRotten, isLedgerRotten, isWitnessRotten } = this.disk;
    const isSound = !isRotten && !isLedgerRotten && !isWitnessRotten && this.#wipes === 0;
    if (fails === null && !full && isSound) this.excuse = null;
    this.host.freeze(false);
    this.#context.trace(this.id, 'starts');
    this.#context.invariants.born(this.id);
    // A new process has a new monotonic clock, and knows nothing about the time.
    const running = (): NodeCore | null => (this.life === life && this.ready ? this.core : null);
    const listener = {
      looked: () => running()?.clockSampled(),
      changed: (change: TransitionEvent) => running()?.clockChanged(change),
      peerQuiet: (peer: string, isQuiet: boolean) => running()?.peerQuiet(peer, isQuiet),
    };
    const { genesis, datagrams } = this.#context;
    const peers = genesis.members.flatMap(({ id }) => (id === this.id ? [] : [id]));
    const asked = datagrams === null ? null : { node: this.id, peers, datagrams };
    const clock = new SimulatedClock(this.host, life, listener, asked);
    this.clock = clock;
    const { trailingEntries, wrap } = this.#context;
    const environment = this.#environment(life, clock);
    const core = new NodeCore({
      environment: wrap?.(environment) ?? environment,
      genesis: this.#context.genesis,
      node: this.id,
      incarnation: this.incarnation,
      timing: this.#context.timing,
      seed: this.#prng.uint32(),
      version: 'simulated',
      statements: simulatedStatements,
      hooks: this.#hooks(life),
      ...(trailingEntries === null ? {} : hurried(trailingEntries)),
    });
    this.core = core;
    core.start(() => {
      this.ready = life.alive;
    });
  }

  /** What the store does to a damaged log at a start, and what the operator then does about a damaged ledger. */
  #inspectDisk(): void {
    const { disk } = this;
    if (disk.isRotten && this.isRepairable) {
      const until = disk.loseRotten();
      this.#context.invariants.lost(this.id);
      this.suspect = {
        message: 'LOG_HOLE: entries are missing. They are fetched again',
        repair: {
          until,
          finish: (done) => {
            this.#context.trace(this.id, 'has repaired its log');
            this.suspect = null;
            this.repairs += 1;
            done(null);
          },
        },
      };
    }
    if (!disk.isLedgerRotten) this.#ledgerRotFound = false;
    else if (this.#ledgerRotFound) disk.loseLedger();
    else this.#ledgerRotFound = true;
  }

  kill(why: string): void {
    if (!this.life.alive) return;
    this.#context.trace(this.id, why);
    this.life.alive = false;
    this.core = null;
    this.clock = null;
    this.ready = false;
    this.role = 'dead';
    this.#armed = null;
    this.disk.crash();
    for (const task of this.life.atDeath) task();
    this.#context.network.died(this.id);
  }

  #at(point: CrashPoint): void {
    const armed = this.#armed;
    if (armed?.point !== point || !this.life.alive) return;
    armed.left -= 1;
    if (armed.left > 0) return;
    this.kill(`dies at ${point}`);
    this.#context.crashed(this);
  }

  /** A leaf that was just appended is still in memory, so the ledger answers at once. */
  #recentLeaf(index: number): Uint8Array {
    const found: Uint8Array[] = [];
    this.core?.ledger.leaf(index, (_, leaf) => found.push(leaf ?? new Uint8Array(0)));
    return found[0] ?? new Uint8Array(0);
  }

  #hooks(life: Life): NodeCoreHooks {
    const { invariants, mutation, trace } = this.#context;
    // A process that died within a step runs on to the end of the step, without an effect.
    const living = (task: () => void): void => {
      if (life.alive) task();
    };
    return {
      ...mutation.hooks,
      applied: (entry) =>
        living(() => {
          invariants.applied(this.id, entry, this.core?.raft.status().term ?? 0);
          this.#at('applied');
        }),
      boundary: (head) =>
        living(() => {
          invariants.boundary(this.id, head);
          this.#at('boundary');
        }),
      event: (event, entry) =>
        living(() => {
          invariants.event(this.id, event);
          this.#context.clockOutage?.applied(event, entry);
          this.#context.byToken?.invariants.event(event, (index) => this.#recentLeaf(index));
          if (event.kind === 'measured') this.#at('measured');
        }),
      role: (role, term) =>
        living(() => {
          trace(this.id, `${role} in term ${term}`);
          this.role = role;
          this.term = term;
          if (role !== 'leader') return;
          invariants.ledBy(this.id, term, this.disk.hardState);
          this.#context.leads(this);
          this.#at('becameLeader');
        }),
      step: (kind) => living(() => this.#step(kind)),
      published: (size) =>
        living(() => {
          trace(this.id, `published ${size}`);
          this.#at('published');
        }),
      removed: () => {
        if (!life.alive) return;
        this.isGone = true;
        this.kill('has been removed');
      },
      fatal: (error) => {
        if (error instanceof Violation) throw error;
        if (!life.alive) return;
        const emptied = error instanceof MemberEmptiedError && this.#wipes > 0;
        if (
          this.excuse === null ||
          !(error instanceof StorageFailure || error instanceof DiskFault || emptied)
        ) {
          throw new Violation('NoFatal', `${this.id}: ${error.stack ?? error.message}`);
        }
        this.kill(`ends: ${this.excuse}`);
        this.#context.ended(this);
      },
    };
  }

  #step(kind: string): void {
    if (kind === 'confirm' || kind === 'sign' || kind === 'propose' || kind === 'deliver') this.#at(kind);
  }

  #signer(life: Life): NodeSigner {
    const { scheduler, invariants, issuingKey, logKey, hsm = null } = this.#context;
    const signer: NodeSigner = {
      issue: (message, done) => done(null, simulatedSign(issuingKey, message)),
      cosign: (message, done) => {
        if (life.alive) invariants.signs(this.id, readCosigned(message));
        done(null, simulatedSign(logKey, message));
      },
      signCommand: (message, done) => done(null, simulatedSign(logKey, message)),
    };
    if (hsm === null) return signer;
    return onHsm(signer, hsm, { scheduler, life, prng: this.#prng.fork() }, (kind) =>
      this.hsmFaults.add(kind),
    );
  }

  #environment(life: Life, clock: SimulatedClock): Environment {
    const { scheduler, network } = this.#context;
    const prng = this.#prng.fork();
    const peers = network.attach(this.id, life, this.incarnation);
    return {
      mono: () => clock.mono(),
      random: (length) => prng.bytes(length),
      timers: scheduler.timersFor(life, this.host.rate),
      transport: {
        ...peers,
        setDirectory: (directory) => {
          peers.setDirectory(directory);
          if (directory.complete) {
            const { members, votes } = directory;
            clock.watchPeers({
              peers: members.map((peer) => ({ name: peer.node, votes: peer.votes })),
              votes,
            });
          }
        },
        send: (to, lane, kind, bytes) => {
          // SuspectIsSilent: it votes for nobody, acknowledges nothing and signs nothing.
          demand(
            this.suspect === null || (kind !== 'raft' && kind !== 'checkpoint'),
            'SuspectIsSilent',
            () => `${this.id} says ${kind} with a damaged log`,
          );
          const isSent = peers.send(to, lane, kind, bytes);
          this.#at('sent');
          return isSent;
        },
      },
      storage: {
        log: this.disk.log(life),
        ledger: this.disk.ledger(life),
        witness: this.disk.witnessStore(life),
        suspect: this.suspect,
        spool: this.disk.spoolStore(life),
      },
      signer: this.#signer(life),
      tsa: this.#context.byToken?.tsa.transportFor(this.id, life, () => clock.allowance()),
      verifier: simulatedVerifier,
      clockReading: () =>
        this.isClockOut ? { ...clock.reading(), state: 'outOfTolerance' } : clock.reading(),
      requestPeerRounds: (rounds) => clock.requestPeerRounds(rounds),
      releaseClock: () => undefined,
      releasesOnRecord: () => undefined,
      logger: {
        notify: ({ code, message, stack }) => {
          demand(code !== 'MEMBER_CONTRADICTS', 'NoContradiction', () => message);
          // The node also contains the violation that a simulated client throws when it is sent a message.
          const invariant = /\(Violation: (\w+)/.exec(message)?.[1] ?? 'NoContainedBug';
          demand(code !== 'INTERNAL_ERROR', invariant, () => stack ?? message);
        },
      },
    };
  }
}
