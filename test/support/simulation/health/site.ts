/** A simulated node with the production health checks, and with faults that last until they are healed. */
import { currentCriticalSites } from '#node/runtime/backends/node-status.js';
import { AlarmAges } from '#node/runtime/metrics/alarm-ages.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { reportOf } from '#node/runtime/findings/node-report.js';
import { joinFindings } from '#node/runtime/findings/shown.js';
import { PeerMonitor } from '#node/runtime/monitors/peers.js';
import { knownMembers } from '#node/core/membership/reconciler.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { NodeWarning } from '#platform/wire/facts/findings.js';
import type { NodeReport } from '#reporting/diagnosis/alarm-mail/alarms.js';
import { LinkMonitor } from '#node/runtime/monitors/links.js';
import { ProgressMonitor } from '#node/runtime/monitors/progress.js';
import { ReplicationMonitor } from '#node/runtime/monitors/replication.js';
import { ServiceMonitor, type ServiceFigures } from '#node/runtime/monitors/service.js';
import type { Environment, NodeSigner, SigningKey } from '#node/core/environment.js';
import type { ClockStatus } from '#clock/index.js';
import type { NodeCore } from '#node/core/node.js';
import type { PeerNetwork } from '#platform/wire/peers/peer-network.js';
import { nodeId } from '#raft/types.js';
import type { Host } from '../environment/clock.js';
import { diskFiles, type DiskFile } from '../environment/disk.js';
import type { Prng } from '../prng.js';
import { SimulatedNode, type NodeContext } from '../simulated-node.js';
import { MS, S } from '../units.js';

/** What a link with a wrong MTU still passes. Simulated signatures are short, so this is less than a real packet. */
const SMALL_BYTES = 600;

export class Site {
  readonly node: SimulatedNode;
  readonly alarms: AlarmAges;
  readonly board: FindingBoard;
  /** The peers that receive nothing from here, and those that receive only small messages. */
  readonly cutTowards = new Set<string>();
  readonly smallTowards = new Set<string>();
  readonly brokenKeys = new Map<SigningKey, 'absent' | 'silent' | 'wrong'>();
  readonly hungFiles = new Set<DiskFile | 'probe'>();
  /** A firewall drops whatever TSAs send here. */
  isClientPortClosed = false;
  /** What the index of past audits would report, which is not simulated. */
  indexWarnings: readonly NodeWarning[] = [];
  /** A holdover that only `report` sees, because a simulated clock needs hours to get into one. */
  holdover: { readonly ageS: number; readonly leftS: number } | null = null;
  readonly #hungWrites: (() => void)[] = [];
  readonly #context: NodeContext;
  readonly #peers: () => readonly Site[];
  /** Changes when the stutter ends. */
  #stutters = 0;
  #links!: LinkMonitor;
  #replication!: ReplicationMonitor;
  #progress!: ProgressMonitor;
  #service!: ServiceMonitor;
  #silences!: PeerMonitor;
  /** The process that `#service` watches. */
  #watched: NodeCore | null = null;

  constructor(id: string, host: Host, prng: Prng, context: NodeContext, sites: readonly Site[]) {
    this.#context = context;
    this.#peers = () => sites.filter((site) => site !== this);
    this.alarms = new AlarmAges({ notify: ({ code, message }) => context.trace(id, `${code} ${message}`) });
    this.board = new FindingBoard(this.alarms, () => context.scheduler.now / MS);
    this.node = new SimulatedNode(nodeId(id), host, prng, { ...context, wrap: (env) => this.#wrap(env) });
  }

  /** The reasons of `/readyz`. */
  get unready(): readonly string[] {
    const found = [this.#replication.impairment ?? [], this.#progress.impairments].flat();
    return [...(this.node.core?.impairments() ?? ['UNREACHABLE']), ...found.map(({ reason }) => reason)];
  }

  /** All that `taactl doctor` would hold against this node. */
  get findings(): readonly string[] {
    const warnings = [...this.#links.warnings, ...this.#progress.warnings].map(({ message }) => message);
    return [...this.unready, ...warnings, ...Object.keys(this.alarms.ages), ...this.criticalSites];
  }

  get criticalSites(): readonly string[] {
    const { core } = this.node;
    return core === null ? [] : currentCriticalSites(core, this.#links.broken, this.#progress, this.#service);
  }

  get service(): ServiceFigures {
    return this.#service.figures;
  }

  get shutDowns(): ServiceMonitor['shutDowns'] {
    return this.#service.shutDowns;
  }

  get closures(): ServiceMonitor['closures'] {
    return this.#service.closures;
  }

  get shutDownTimes(): ServiceMonitor['shutDownTimes'] {
    return this.#service.shutDownTimes;
  }

  get reportsLostService(): boolean {
    return this.node.life.alive && this.board.active('SERVICE_LOST').length > 0;
  }

  /** What the node passes to its mailer of alarms. */
  report(): NodeReport {
    const { core } = this.node;
    if (core === null) throw new Error('the node does not run');
    const link = [...this.#silences.warnings, ...this.#links.warnings];
    const warnings = { link, disk: this.#progress.warnings, index: this.indexWarnings };
    const { environment } = core.options;
    const { holdover } = this;
    const now = environment.clockReading();
    const reading = holdover === null ? now : ({ ...now, state: 'holdover' } as const);
    const clockStatus = holdover && {
      holdoverSinceMono: now.mono - BigInt(holdover.ageS * S),
      servesUntilMono: now.mono + BigInt(holdover.leftS * S),
    };
    const options = { ...core.options, environment: { ...environment, clockReading: () => reading } };
    return reportOf({
      core: { options, stateMachine: core.stateMachine },
      raft: core.raft,
      served: {
        impairments: () => this.unready,
        explainedImpairments: [...core.impairmentDetails(), ...this.#progress.impairments],
        findings: (logged = []) => joinFindings({ warnings, notes: {} }, logged, this.unready),
        clockStatus: clockStatus as ClockStatus | null,
      },
      service: this.#service,
      logged: this.board.all,
    });
  }

  /** Ends the process as `systemctl stop` does: first the core, then the monitors. */
  stop(): void {
    const { core, life } = this.node;
    this.node.isStopping = true;
    core?.stop(() => {
      if (!life.alive) return;
      this.#service.close();
      this.node.kill('has stopped');
    });
  }

  /** To be called once the node has started. */
  startMonitors(): void {
    const { core, life, disk } = this.node;
    const { scheduler } = this.#context;
    if (core === null) throw new Error('the node does not run');
    this.#replication = new ReplicationMonitor({
      raft: () => core.raft,
      isCatchingUp: () => core.impairments().includes('CATCHING_UP'),
      peers: () =>
        this.#peers().map((peer) => ({ peer: peer.node.id, lane: 'control', sending: this.#reaches(peer) })),
      links: this.#links,
      port: 7401,
      logger: this.alarms,
      now: () => scheduler.now / MS,
    });
    this.#checkEvery(S, this.#replication);
    this.#progress = new ProgressMonitor({
      core,
      dataDirectory: '/var/lib/taad',
      probeDisk: (done) =>
        this.#write('probe', () => scheduler.inLife(life, MS + disk.faults.stall, () => done(null))),
      clockPeers: () => this.node.clock?.peers ?? [],
      replication: this.#replication,
      links: this.#links,
    });
    this.#watchSilences();
    this.startServiceMonitor();
  }

  /** A second call stands for a restart, after which the monitor knows only what the board has kept. */
  startServiceMonitor(): void {
    const { core } = this.node;
    if (core === null) throw new Error('the node does not run');
    if (this.#watched === core) this.#service.close();
    this.#watched = core;
    const replication = this.#replication;
    const links = this.#links;
    this.#service = new ServiceMonitor({ core, findings: this.board, replication, links });
  }

  /** As after a restart of the node, which does not apply the records of earlier shutdowns again. */
  restartServiceMonitor(): void {
    (this.node.core?.shutDowns as Map<string, unknown> | undefined)?.clear();
    this.startServiceMonitor();
  }

  freeze(): void {
    for (const file of [...diskFiles, 'probe'] as const) this.hungFiles.add(file);
  }

  /** The volume is frozen, but thaws for a moment at every multiple of `period`. Unit: ns. */
  stutter(period: number, moment: number): void {
    const { scheduler } = this.#context;
    const stutter = (this.#stutters += 1);
    const cycle = (): void => {
      if (stutter !== this.#stutters) return;
      this.freeze();
      scheduler.after(period - (scheduler.now % period), () => {
        if (stutter !== this.#stutters) return;
        this.#thaw();
        scheduler.after(moment, cycle);
      });
    };
    cycle();
  }

  heal(): void {
    const { disk, host, clock } = this.node;
    for (const faults of [this.cutTowards, this.smallTowards, this.brokenKeys]) faults.clear();
    disk.heal();
    this.#stutters += 1;
    this.#thaw();
    this.isClientPortClosed = false;
    host.reachable = true;
    if (!host.isBeyondSpecification) return;
    host.setRateError(null);
    clock?.assumptionBroke();
  }

  #watchSilences(): void {
    const dialled = (): readonly string[] => {
      const view = this.node.core?.stateMachine.membership();
      return (view === undefined ? [] : knownMembers(view))
        .map(({ id }) => id)
        .filter((id) => id !== this.node.id);
    };
    const silences = new PeerMonitor(dialled, this.alarms, () => this.#context.scheduler.now / MS);
    this.#silences = silences;
    const check = (): void => {
      for (const peer of dialled()) {
        const isHeard = this.#peers().some((site) => site.node.id === peer && site.#reaches(this));
        const lost = {
          kind: 'lost',
          wasOpen: true,
          error: new RpcError('UNREACHABLE', 'connect ECONNREFUSED'),
        } as const;
        silences.onEvent({ peer, lane: 'control', ...(isHeard ? { kind: 'opened' } : lost) });
      }
      silences.check();
    };
    this.#checkEvery(5 * S, { check, close: () => silences.close() });
  }

  #thaw(): void {
    this.hungFiles.clear();
    for (const write of this.#hungWrites.splice(0)) write();
  }

  #reaches({ node }: Site): boolean {
    return this.node.life.alive && node.life.alive && !this.cutTowards.has(node.id);
  }

  #write(file: DiskFile | 'probe', write: () => void): void {
    if (this.hungFiles.has(file)) this.#hungWrites.push(write);
    else write();
  }

  /** Replaces a monitor's real timer by a simulated one. */
  #checkEvery(interval: number, monitor: Pick<LinkMonitor, 'check' | 'close'>): void {
    monitor.close();
    this.#context.scheduler.inLife(this.node.life, interval, () => {
      monitor.check();
      this.#checkEvery(interval, monitor);
    });
  }

  #wrap(env: Environment): Environment {
    const { log, ledger, witness } = env.storage;
    const send: PeerNetwork['send'] = (to, lane, kind, bytes) =>
      !this.cutTowards.has(to) &&
      ((this.smallTowards.has(to) && bytes.length > SMALL_BYTES) ||
        env.transport.send(to, lane, kind, bytes));
    this.#links = new LinkMonitor({
      node: this.node.id,
      connections: () => new Map(this.#peers().map((peer) => [peer.node.id, peer.#reaches(this)])),
      send,
      logger: this.alarms,
    });
    this.#checkEvery(2 * S, this.#links);
    return {
      ...env,
      logger: this.board,
      transport: { ...env.transport, send, onMessage: this.#links.attach(env.transport) },
      signer: this.#onTokens(env.signer),
      storage: {
        ...env.storage,
        log: { ...log, persist: (batch, done) => this.#write('log', () => log.persist(batch, done)) },
        witness: {
          ...witness,
          save: (state, done) => this.#write('witness', () => witness.save(state, done)),
        },
        ledger: {
          ...ledger,
          write: (writes, done) => this.#write('ledger', () => ledger.write(writes, done)),
          sync: (done) => this.#write('ledger', () => ledger.sync(done)),
        },
      },
    };
  }

  #onTokens(signer: NodeSigner): NodeSigner {
    const through =
      (key: SigningKey, purpose: 'issue' | 'cosign' | 'signCommand'): NodeSigner['issue'] =>
      (message, done) =>
        void this.#context.scheduler.inLife(this.node.life, MS, () => {
          const fault = this.brokenKeys.get(key);
          if (fault === undefined) signer[purpose](message, done);
          else if (fault === 'absent') done(new Error('the token is not present'));
          else if (fault === 'wrong') done(null, new Uint8Array(64));
        });
    return {
      issue: through('issuing', 'issue'),
      cosign: through('log', 'cosign'),
      signCommand: through('log', 'signCommand'),
      tokenOf: (key) => key,
    };
  }
}
