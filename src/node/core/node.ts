/**
 * A complete node on an `Environment`, and the API that its host calls. It is composed in ./components.ts, started and stopped in
 * ./lifecycle.ts, and runs its periodic tasks in ./tick.ts. The same code runs in production and in the simulator.
 *
 *    consensus ──entries──► replica ──records──► tree ──boundaries──► publication ──published──► outcomes
 *       ▲                     └──events──► issuance, sessions, proposals
 *       └──commands── node commands (measurements, clock, sessions), signed orders of people
 */

import type { Ledger } from '#audit/ledger.js';
import type { LedgerStore } from '#audit/storage.js';
import type { StateMachine } from '#state-machine/api.js';
import type { Raft } from '#raft/driver-api.js';
import { nodeId } from '#raft/types.js';
import { memberOf, votersOf } from '#evidence/members/membership.js';
import type { Refusal, SessionResponse } from '#platform/wire/messages.js';
import type { DocumentStore, Environment } from './environment.js';
import { DocumentReplicator } from './catch-up/documents.js';
import { admissionRefusal, type AdmittedCaller } from './sessions/admission.js';
import type { AdmissionCounts } from './sessions/admission-queue.js';
import type { CatchUp } from './catch-up/catch-up.js';
import type { ClockChange } from './cluster-time/clock-monitor.js';
import { ClockGossip } from './cluster-time/clock-gossip.js';
import { ClusterTime } from './cluster-time/cluster-time.js';
import { CATCHING_UP, NodeCondition, type ImpairmentDetail } from './health/condition.js';
import { ContainedFaults } from './health/contained-faults.js';
import { LeapTableMonitor, type LeapListHolder } from './cluster-time/leap-table-monitor.js';
import type { Denial } from './sessions/denials.js';
import type { MembershipReconciler } from './membership/reconciler.js';
import type { NodeCoreOptions, SessionCaller } from './node-api.js';
import { OwnMeasurements } from './sessions/own-measurements.js';
import { createNoticeRenderer, type NoticeRenderer } from './sessions/notice-renderer.js';
import { LastKnownTime } from './cluster-time/last-known.js';
import type { NodeContext, Components } from './components.js';
import type { CommandResult } from './proposing/proposals.js';
import type { Publication } from './publication.js';
import { ENDED_BY_RECOVERY } from './recovery/holds.js';
import type { Receipts } from './sessions/receipts.js';
import { Sessions } from './sessions/sessions.js';
import { SupervisedSigner } from './signing/supervised-signer.js';
import { trackStorage, type TrackedStorage } from './tracked-storage.js';
import { Spool } from './proposing/spool.js';
import type { NodeCommands } from './proposing/node-commands.js';
import { proposeUnlessUndated } from './proposing/unit-changes.js';
import { PeriodicTasks } from './tick.js';
import { impairmentDetailsOf, impairmentsOf, isFullMember } from './health/impairments.js';
import { workOf } from './health/work.js';
import { Lifecycle } from './lifecycle.js';
import { OwnEvents } from './own-events.js';

export type { NodeCoreHooks, NodeCoreOptions, Observer } from './node-api.js';
import { wouldPassForFresh } from './token-audits/late-failure.js';
import type { SignedCommandSubmission, SessionPeer, ReportedStop } from '#platform/wire/node-types.js';

export class NodeCore {
  readonly options: NodeCoreOptions;
  /** Renders notices for subscribers. */
  readonly noticeRenderer: NoticeRenderer;
  readonly #node: NodeContext;
  readonly #storage: TrackedStorage;
  readonly #periodicTasks: PeriodicTasks;
  readonly #sessions: Sessions;
  readonly #own: OwnEvents;
  readonly #lifecycle: Lifecycle;
  #repairs: NodeContext['repairs'] = () => undefined;
  readonly #growth = new Set<(size: number) => void>();

  constructor(options: NodeCoreOptions) {
    const { environment, hooks } = options;
    this.options = { ...options, hooks: { ...hooks, fatal: (error) => this.fail(error) } };
    const storage = trackStorage(environment.storage);
    this.#storage = storage;
    this.#node = this.#createContext({ ...environment, storage });
    this.#periodicTasks = new PeriodicTasks(this.#node);
    this.noticeRenderer = createNoticeRenderer(this.#node);
    this.#sessions = new Sessions(this.#node, this.noticeRenderer, () => this.canCertify());
    this.#own = new OwnEvents(this.#node);
    const shared = {
      sessions: this.#sessions,
      periodicTasks: this.#periodicTasks,
      own: this.#own,
      grown: (size: number) => {
        for (const listener of this.#growth) listener(size);
      },
    };
    this.#lifecycle = new Lifecycle(
      this.#node,
      storage,
      shared,
      environment.storage.suspect ?? null,
      hooks.fatal,
    );
  }

  #createContext(given: Environment): NodeContext {
    const components = (): Components => this.#running;
    const signer = new SupervisedSigner(given, () =>
      memberOf(this.stateMachine.membership().current, this.options.node),
    );
    const env = { ...given, signer };
    // Only voters count: a node that has yet to join, or never votes,
    // may not even be running, and its clock is not waited for.
    const clusterTime = new ClusterTime(
      env.clockReading,
      () => votersOf(components().stateMachine.membership().current).length === 1,
    );
    const lastKnown = new LastKnownTime();
    return {
      env,
      options: this.options,
      run: env.random(16),
      condition: new NodeCondition(env.logger),
      faults: new ContainedFaults(env.logger, env.mono),
      signer,
      clusterTime,
      clockGossip: new ClockGossip(env, clusterTime, this.options.timing.heartbeat),
      leapMonitor: new LeapTableMonitor(env.logger),
      lastKnown,
      spool: new Spool({
        node: this.options.node,
        store: env.storage.spool,
        mono: env.mono,
        random: env.random,
        happened: () => lastKnown.at(env.clockReading()),
        hasLeader: () => this.#lifecycle.hasLeader,
        mustWait: (...record) =>
          wouldPassForFresh(
            ...record,
            lastKnown.at(env.clockReading()),
            components().stateMachine.smallestRecentCheckpoint(),
          ),
        submit: (...command) => components().signedProposals.submit(...command),
        failed: ({ message }) => env.logger.notify({ severity: 'alarm', code: 'SPOOL_FAILED', message }),
      }),
      repairs: (from, message) => this.#repairs(from, message),
      measured: new OwnMeasurements(env.mono),
      documents: env.documents === undefined ? null : this.#createDocuments(env, env.documents, components),
      components,
    };
  }

  #createDocuments(env: Environment, store: DocumentStore, components: () => Components): DocumentReplicator {
    return new DocumentReplicator({
      store,
      node: this.options.node,
      register: () => components().stateMachine.register(),
      peers: () => components().members.peers(),
      voters: () => votersOf(components().stateMachine.membership().current).map(({ id }) => id),
      send: (to, message) => env.transport.send(to, 'bulk', 'snapshot', message),
      mono: env.mono,
      timers: env.timers,
    });
  }

  get #running(): Components {
    const { components } = this.#lifecycle;
    if (components === null) throw new Error('the node has not started');
    return components;
  }

  /** `ready` runs when this node takes part. */
  start(ready: () => void): void {
    this.#node.spool.load();
    this.#lifecycle.start(ready);
  }

  /** Hands leadership over, ends all sessions, and writes a last ledger snapshot. */
  stop(done: () => void): void {
    this.#lifecycle.stop(done);
  }

  /** Reports a fatal error, after which the process must end. */
  fail(error: Error): void {
    this.#lifecycle.fail(error);
  }

  get stateMachine(): StateMachine {
    return this.#running.stateMachine;
  }

  get ledger(): Ledger {
    return this.#running.ledger;
  }

  get isShuttingDown(): boolean {
    return this.#lifecycle.isStopping;
  }

  get raft(): Raft {
    return this.#running.raft;
  }

  get catchUp(): CatchUp {
    return this.#running.catchUp;
  }

  get publication(): Publication {
    return this.#running.publication;
  }

  get signer(): SupervisedSigner {
    return this.#node.signer;
  }

  get faults(): ContainedFaults {
    return this.#node.faults;
  }

  get receipts(): Receipts {
    return this.#running.receipts;
  }

  get nodeCommands(): NodeCommands {
    return this.#running.nodeCommands;
  }

  /** This node's site according to the applied state; empty while it is not a member. */
  get site(): string {
    return this.stateMachine.member(this.options.node)?.site ?? '';
  }

  /** Null if this node stores no documents. */
  get documents(): DocumentReplicator | null {
    return this.#node.documents;
  }

  get members(): MembershipReconciler {
    return this.#running.members;
  }

  get outcomeCounts(): OwnEvents['outcomes'] {
    return this.#own.outcomes;
  }

  get sessionCount(): number {
    return this.#sessions.count;
  }

  get shutDowns(): ReadonlyMap<string, bigint | null> {
    return this.#sessions.shutDowns;
  }

  /** What the TSAs that are connected here report of their way to each node. */
  get reach(): Sessions['reach'] {
    return this.#sessions.reach;
  }

  /** What the TSAs that are connected here say about being closed. */
  get closures(): Sessions['closures'] {
    return this.#sessions.closures;
  }

  /** The numbers of clients that are being admitted, are queued, or were told to come back later. */
  get arrivals(): AdmissionCounts {
    return this.#sessions.arrivals;
  }

  /** Whether many TSAs are being admitted. */
  get isCrowded(): boolean {
    return this.#sessions.isCrowded;
  }

  /** Cluster time of the last applied entry; 0n before the first stamp. */
  get clusterTimeNow(): bigint {
    return this.#running.replica.appliedTime;
  }

  /** Reads a detached body, also one that is applied and not yet written. */
  readonly readBody: LedgerStore['readBody'] = (hash, done) => this.#running.replica.readBody(hash, done);

  /** The reason codes for which this node does not do all of its work; empty if it is healthy. */
  impairments(): readonly string[] {
    return impairmentsOf(this.#node);
  }

  /** What was found and what to do about it: one sentence for each impairment that has one. */
  impairmentDetails(): readonly ImpairmentDetail[] {
    return impairmentDetailsOf(this.#node);
  }

  writes(): ReturnType<TrackedStorage['writes']> {
    return this.#storage.writes();
  }

  work(): ReturnType<typeof workOf> {
    return workOf(this.#node, this.#own.outcomes.certified, this.#sessions.progress);
  }

  /** Records that a person read log records about others. */
  logRead(reader: Omit<Denial, 'reason'>): void {
    this.#periodicTasks.logRead(reader);
  }

  /** Records that a caller was refused. */
  denied(denial: Denial): void {
    this.#periodicTasks.denied(denial);
  }

  /**
   * Called at the start of every RPC; null admits the caller. While this node is behind, an unknown client may have been registered since,
   * so it is sent to another node and not recorded as refused.
   */
  admission(caller: AdmittedCaller, acts = false): Refusal | null {
    const refused = admissionRefusal(this.stateMachine, caller, acts);
    const isOld = caller.role === 'client' && !this.#running.caughtUp.isReached;
    return refused !== null && isOld ? CATCHING_UP : refused;
  }

  /** Whether nobody has signed for the device since the last recovery, under any version of the state machine. */
  isHeld(device: string): boolean {
    return this.#running.holds.isHeld(device);
  }

  /** What the device told this node of its stop order after a recovery. */
  reportedStop(device: string): ReportedStop | undefined {
    return this.#sessions.reportedStop(device);
  }

  isConnected(device: string): boolean {
    return this.#sessions.isConnected(device);
  }

  /** Whether there is a quorum as far as this node can tell: it leads and is followed, or hears a leader. */
  certified(): boolean {
    const status = this.#running.raft.status();
    return status.leader !== null && !this.#node.condition.diverged;
  }

  /** Like `certified`, for full members whose keys can sign: a client that stayed with any other node would get no certificate. */
  canCertify(): boolean {
    return this.certified() && isFullMember(this.#node) && this.signer.refusal() === null;
  }

  /** Sets the receiver of the peers' messages about damage, which the host repairs. */
  onRepairMessage(listener: NodeContext['repairs']): void {
    this.#repairs = listener;
  }

  onGrowth(listener: (size: number) => void): () => void {
    this.#growth.add(listener);
    return () => this.#growth.delete(listener);
  }

  /** A client's session. The caller has been authenticated; whether it is registered is judged here. */
  openSession(
    caller: SessionCaller,
    send: (message: SessionResponse) => boolean,
    end: (reason: Refusal | null) => void,
  ): SessionPeer {
    return this.#sessions.open(caller, send, end);
  }

  /** Commits a person's signed command. `done` runs once: when it is applied here, is refused, or times out. */
  submitSigned(command: SignedCommandSubmission, done: (result: CommandResult) => void): void {
    if (this.stateMachine.approvesEndedOrder(command.statement)) {
      done(ENDED_BY_RECOVERY);
      return;
    }
    const order = { kind: 'signed', ...command } as const;
    if (!this.certified()) this.#sessions.stopAhead(order);
    const propose = (): void =>
      this.nodeCommands.signed(command, (result) => {
        // The quorum may have been lost at that very moment.
        if (result.status === 'unknown') this.#sessions.stopAhead(order);
        done(result);
      });
    proposeUnlessUndated(this.#node, command.statement, propose, done);
  }

  /** Called when the clock has a new sample or peer round, so that audits waiting for confirmation continue at once. */
  clockSampled(): void {
    this.#lifecycle.components?.issue();
  }

  /** Called when a peer's clock datagrams have just stopped, or are back. They come from a thread that answers while the node is busy. */
  peerQuiet(peer: string, isQuiet: boolean): void {
    this.#lifecycle.components?.raft.peerQuiet(nodeId(peer), isQuiet);
  }

  /** Called when the clock reports a change of its state. */
  clockChanged(change: ClockChange): void {
    this.#periodicTasks.clockChanged(change);
  }

  /** Called once by a host whose clock knows leap seconds. */
  useLeapList(holder: LeapListHolder): void {
    this.#node.leapMonitor.use(holder);
  }
}
