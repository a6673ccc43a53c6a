/**
 * Simulates three nodes that run the production code on virtual time, with disks that lose unsynced writes. A test drives the nodes step by
 * step, whereas the simulator in test/support/simulation draws its events from a seed.
 */

import type { Order } from '#state-machine/orders/index.js';
import { NodeCore } from '#node/core/node.js';
import type { NodeCoreHooks, NodeCoreOptions } from '#node/core/node.js';
import type { NodeSigner, SuspectLog } from '#node/core/environment.js';
import type { PeerMessageKind } from '#platform/wire/peers/peer-network.js';
import { LAN_TIMING } from '#raft/timing.js';
import type { FormerLedger } from '#audit/storage.js';
import type { TreeHead } from '#audit/types.js';
import { durNs } from '#base/time/types.js';
import { decode, type CborMap } from '#base/cbor.js';
import { checkpointPolicy, logOrigin } from '#evidence/log/checkpoint-policy.js';
import type { Genesis } from '#evidence/genesis.js';
import { Host, Reference, SimulatedClock } from '../../simulation/environment/clock.js';
import { SimulatedDisk } from '../../simulation/environment/disk.js';
import { CLUSTER, makeGenesis, orderCommand } from '../../simulation/genesis.js';
import { SimulatedNetwork } from '../../simulation/environment/network.js';
import { Prng } from '../../simulation/prng.js';
import { newLife, Scheduler, type Life } from '../../simulation/scheduler.js';
import {
  simulatedSign,
  simulatedStatements,
  simulatedVerifier,
} from '../../simulation/environment/signatures.js';
import type { TsaTransport } from '#node/core/token-audits/transport.js';

export const MS = 1_000_000n;
export const S = 1000n * MS;

export class SmallNode {
  readonly id: string;
  readonly disk: SimulatedDisk;
  core: NodeCore | null = null;
  ready = false;
  readonly host: Host;
  clock: SimulatedClock | null = null;
  life = { ...newLife(), alive: false };
  readonly boundaries = new Map<number, string>();
  published = 0;
  /** Its clock serves no time, whatever its reference says. */
  isClockOut = false;
  /** What the clock of this node was told of operators' releases, over all its lives. */
  readonly releases: { what: string; number: number; how: 'new' | 'onRecord' }[] = [];
  /** What its store found at the next start. */
  suspect: SuspectLog | null = null;
  /** The ledger that its program cannot read at the next start. */
  former: FormerLedger | null = null;
  /** Puts a token between the node and its keys at the next start. */
  wrapSigner = (signer: NodeSigner): NodeSigner => signer;

  /** Which of the messages that it sends are lost. */
  losesMessage: (kind: PeerMessageKind, bytes: Uint8Array) => boolean = () => false;

  /** How its next process reaches TSAs that are audited by token. */
  tsa: ((life: Life) => TsaTransport) | null = null;

  constructor(id: string, disk: SimulatedDisk, host: Host) {
    this.id = id;
    this.disk = disk;
    this.host = host;
  }

  get head(): TreeHead {
    if (this.core === null) throw new Error(`${this.id} is down`);
    return this.core.ledger.head();
  }
}

/** Logs of a few entries, ledgers synced twice a second: what takes an hour elsewhere takes seconds here. */
const HURRIED: Partial<NodeCoreOptions> = {
  limits: {
    maxUncommittedBytes: 16 << 20,
    maxAppendBytes: 1 << 20,
    trailingEntries: 8,
    trimBytes: 2000,
    trimIntervalNs: 1e9,
  },
  ledgerSync: durNs(500n * MS),
};

export class SmallCluster {
  readonly scheduler = new Scheduler();
  readonly network: SimulatedNetwork;
  readonly reference: Reference;
  readonly genesis: Genesis;
  readonly nodes: readonly SmallNode[];
  readonly #prng: Prng;
  readonly #options: Partial<NodeCoreOptions>;
  readonly fatal: string[] = [];
  readonly notices: string[] = [];
  /** Unless the story plants a bug, one that a node contains ends the story like a fatal error. */
  hasPlantedBug = false;
  readonly #logKeys: ReadonlyMap<string, Uint8Array>;

  constructor(seed: number, options: Partial<NodeCoreOptions> = {}, genesis = makeGenesis(3)) {
    this.genesis = genesis;
    this.#prng = new Prng(seed);
    this.#options = { ...HURRIED, ...options };
    this.network = new SimulatedNetwork(this.scheduler, this.#prng.fork());
    this.#logKeys = new Map(
      checkpointPolicy({
        origin: logOrigin(CLUSTER),
        nodes: this.genesis.members.map(({ id, site, logKey }) => ({ name: id, site, key: logKey })),
        ...this.genesis.trust,
      }).nodes.map(({ name, spki }) => [name, spki]),
    );
    this.reference = new Reference(this.scheduler);
    const nothing = (): void => undefined;
    const silent = {
      persistBegun: nothing,
      logDurable: nothing,
      persisted: nothing,
      witnessSaved: nothing,
      snapshotWritten: nothing,
      wroteAfterFailure: nothing,
    };
    this.nodes = this.genesis.members.map(({ id }) => {
      const disk = new SimulatedDisk(this.scheduler, this.#prng.fork(), silent);
      const oscillator = { ratePpb: 10_000, coldNs: 60n * S };
      return new SmallNode(id, disk, new Host(this.scheduler, this.#prng.fork(), this.reference, oscillator));
    });
    for (const node of this.nodes) this.boot(node);
  }

  node(id: string): SmallNode {
    const found = this.nodes.find((node) => node.id === id);
    if (found === undefined) throw new Error(`no node ${id}`);
    return found;
  }

  get leader(): SmallNode | undefined {
    return this.nodes.find((node) => node.ready && node.core?.raft.status().role === 'leader');
  }

  boot(node: SmallNode): void {
    const life = newLife();
    node.life = life;
    node.ready = false;
    const clock = new SimulatedClock(node.host, life, {
      looked: () => node.core?.clockSampled(),
      changed: (change) => {
        if (node.ready) node.core?.clockChanged(change);
      },
    });
    node.clock = clock;
    const prng = this.#prng.fork();
    const member = this.genesis.members.find(({ id }) => id === node.id);
    if (member === undefined) throw new Error('unreachable');
    const hooks: NodeCoreHooks = {
      boundary: ({ size, root }) => node.boundaries.set(size, Buffer.from(root).toString('hex')),
      published: (size) => (node.published = size),
      fatal: (error) => this.fatal.push(`${node.id}: ${error.stack ?? error.message}`),
    };
    const network = this.network.attach(node.id, life);
    node.core = new NodeCore({
      environment: {
        mono: () => clock.mono(),
        random: (length) => prng.bytes(length),
        timers: this.scheduler.timersFor(life, node.host.rate),
        transport: {
          ...network,
          send: (to, lane, kind, bytes) =>
            node.losesMessage(kind, bytes) || network.send(to, lane, kind, bytes),
        },
        storage: {
          log: node.disk.log(life),
          ledger: Object.assign(node.disk.ledger(life), { former: node.former }),
          witness: node.disk.witnessStore(life),
          suspect: node.suspect,
          spool: node.disk.spoolStore(life),
        },
        signer: node.wrapSigner({
          issue: (message, done) => done(null, simulatedSign(member.issuingKey, message)),
          cosign: (message, done) =>
            done(null, simulatedSign(this.#logKeys.get(node.id) as Uint8Array, message)),
          signCommand: (message, done) =>
            done(null, simulatedSign(this.#logKeys.get(node.id) as Uint8Array, message)),
        }),
        tsa: node.tsa?.(life),
        verifier: simulatedVerifier,
        requestPeerRounds: () => undefined,
        releaseClock: (what, number) => node.releases.push({ what, number, how: 'new' }),
        releasesOnRecord: (releases) =>
          node.releases.push(...releases.map((release) => ({ ...release, how: 'onRecord' as const }))),
        clockReading: () =>
          node.isClockOut ? { ...clock.reading(), state: 'outOfTolerance' } : clock.reading(),
        logger: {
          notify: ({ code, message, stack }) => {
            this.notices.push(`${node.id} ${code} ${message}`);
            if (code === 'INTERNAL_ERROR' && !this.hasPlantedBug)
              this.fatal.push(`${node.id}: ${stack ?? message}`);
          },
        },
      },
      genesis: this.genesis,
      node: node.id,
      incarnation: new Uint8Array(16).fill(node.id.charCodeAt(1)),
      timing: LAN_TIMING,
      seed: this.#prng.uint32(),
      version: 'simulated',
      statements: simulatedStatements,
      hooks,
      ...this.#options,
    });
    node.core.start(() => (node.ready = true));
  }

  kill(node: SmallNode): void {
    node.life.alive = false;
    node.core = null;
    node.ready = false;
    node.disk.crash();
    for (const task of node.life.atDeath) task();
    this.network.died(node.id);
  }

  run(time: bigint): void {
    const until = this.scheduler.now + Number(time);
    while (this.scheduler.step(until));
  }

  /** Runs until the condition holds; throws when it does not within the time. */
  until(condition: () => boolean, time: bigint, what: string): void {
    const end = this.scheduler.now + Number(time);
    while (!condition()) {
      if (this.fatal.length > 0) throw new Error(this.fatal.join('\n'));
      if (this.scheduler.now >= end) throw new Error(`not within ${time / MS} ms: ${what}`);
      const until = this.scheduler.now + 10e6;
      while (this.scheduler.step(until));
      if (this.scheduler.now < until) this.scheduler.after(until - this.scheduler.now, () => undefined);
    }
  }

  /** @returns the leaf of the record of an accepted order of the administrator */
  order(act: Order, nonce: number, detached: { body?: Uint8Array; bodySalt?: Uint8Array } = {}): number {
    const leaves: (number | null)[] = [];
    this.leader?.core?.submitSigned(
      { ...orderCommand(act, new Uint8Array(16).fill(nonce)), ...detached },
      (result) => {
        if (result.status !== 'accepted') throw new Error(JSON.stringify(result));
        leaves.push(result.leaf);
      },
    );
    this.until(() => leaves.length > 0, 10n * S, `${act.command} is committed`);
    return leaves[0] ?? -1;
  }

  /** Until there is a leader and the start of every node is on record. */
  begin(): void {
    const started = (): boolean =>
      this.nodes.every(({ id }) => this.leader?.core?.stateMachine.programOf(id) !== undefined);
    this.until(started, 30n * S, 'starts are on record');
  }

  /** The records of a type in the log, as the leader has them. */
  records(type: string): readonly CborMap[] {
    const { core } = this.leader ?? {};
    const found: CborMap[] = [];
    let isRead = false;
    core?.ledger.leaves(0, core.ledger.size, (error, leaves) => {
      if (error !== null) throw error;
      const records = (leaves ?? []).map((leaf) => decode(leaf) as CborMap);
      found.push(...records.filter((record) => record.get('type') === type));
      isRead = true;
    });
    this.until(() => isRead, 10n * S, 'the log is read');
    return found;
  }

  /** Appends laboratory records, `perEntry` a log entry, until the tree has grown by `count`. */
  append(count: number, perEntry = 10): void {
    this.until(() => this.leader !== undefined, 10n * S, 'a leader');
    const before = this.leader?.head.size ?? 0;
    let sent = 0;
    while (sent < count) {
      this.until(() => this.leader !== undefined, 10n * S, 'a leader');
      const items = Array.from({ length: Math.min(perEntry, count - sent) }, (_, i) => {
        const item = new Uint8Array(12);
        new DataView(item.buffer).setUint32(0, before + sent + i);
        return item;
      });
      let answered: string | null = null;
      this.leader?.core?.nodeCommands.labAppend(items, (result) => (answered = result.status));
      this.until(() => answered !== null, 10n * S, 'an append is answered');
      sent += items.length;
    }
  }
}
