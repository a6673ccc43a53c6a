/**
 * Holds the components of a node, such as consensus and the client sessions. They are recreated whenever the node's state is replaced: at
 * start, when a snapshot is installed, and when a damaged Raft log has been repaired. They reach each other through this class, but only once
 * consensus has started.
 */

import { Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot, LedgerOrigin } from '#audit/storage.js';
import type { StateMachine, StateMachineEvent } from '#state-machine/api.js';
import { bootstrapStateMachine, restoreStateMachine } from '#state-machine/state-machine.js';
import { isServing } from '#clock/core/peer-relation.js';
import { createRaft } from '#raft/driver.js';
import type { Raft, RaftOptions } from '#raft/driver-api.js';
import { incarnationOf } from '#raft/membership.js';
import type { LogBase } from '#raft/storage.js';
import { DEFAULT_LIMITS } from '#raft/timing.js';
import { logIndex, nodeId, term, type Entry } from '#raft/types.js';
import { durNs } from '#base/time/types.js';
import { hasFeature } from '#evidence/features.js';
import { memberOf } from '#evidence/members/membership.js';
import type { DocumentReplicator } from './catch-up/documents.js';
import type { Environment } from './environment.js';
import { Erasures } from './catch-up/erasures.js';
import { knownMembership } from './membership/initial.js';
import { CatchUp, digestPace, type CatchUpDeps } from './catch-up/catch-up.js';
import { CaughtUp } from './health/caught-up.js';
import type { ClockGossip } from './cluster-time/clock-gossip.js';
import type { ClusterTime } from './cluster-time/cluster-time.js';
import type { NodeCondition } from './health/condition.js';
import { ErrorBoundary, type ContainedFaults } from './health/contained-faults.js';
import { asError } from '#base/thrown.js';
import { Issuance } from './sessions/issuance.js';
import { noteRecordsSought } from './catch-up/former-ledger.js';
import type { LastKnownTime } from './cluster-time/last-known.js';
import type { LeapTableMonitor } from './cluster-time/leap-table-monitor.js';
import type { RecordedState } from '#audit/kept-snapshot.js';
import type { LogRepairDeps } from './catch-up/log-repair.js';
import { policyAfter } from '#evidence/members/member-history.js';
import { knownMembers, MemberEmptiedError, MembershipReconciler } from './membership/reconciler.js';
import type { NodeCoreOptions } from './node-api.js';
import { Outcomes } from './sessions/outcomes.js';
import { ParticipantMonitor } from './membership/participant-monitor.js';
import type { OwnMeasurements } from './sessions/own-measurements.js';
import { raftTransport } from './peer-messages.js';
import { Proposals } from './proposing/proposals.js';
import { Publication } from './publication.js';
import { isReady } from './health/readiness.js';
import { Holds } from './recovery/holds.js';
import { Receipts } from './sessions/receipts.js';
import { LEDGER_SYNC_INTERVAL, Replica } from './replica.js';
import { SignedProposals } from './proposing/signed-proposals.js';
import type { ProvenSnapshot } from './catch-up/snapshot-pull.js';
import type { SupervisedSigner } from './signing/supervised-signer.js';
import type { Spool } from './proposing/spool.js';
import { NodeCommands } from './proposing/node-commands.js';
import { TokenAuditScheduler } from './token-audits/scheduler.js';
import { EarlierUnits } from './proposing/earlier-units.js';
import { Anchoring } from './anchoring.js';

/** The context that outlives the components, because it belongs to the node and not to one of its states. */
export interface NodeContext {
  readonly env: Environment;
  readonly options: NodeCoreOptions;
  /** The random id of this process. */
  readonly run: Uint8Array;
  readonly condition: NodeCondition;
  readonly faults: ContainedFaults;
  /** The same object as `env.signer`, with the health of the keys. */
  readonly signer: SupervisedSigner;
  readonly clusterTime: ClusterTime;
  readonly clockGossip: ClockGossip;
  readonly leapMonitor: LeapTableMonitor;
  readonly lastKnown: LastKnownTime;
  readonly spool: Spool;
  /** Outlives the components, so that a running audit continues with a new state. */
  readonly measured: OwnMeasurements;
  /** Null if this node stores no documents. */
  readonly documents: DocumentReplicator | null;
  readonly repairs: NonNullable<CatchUpDeps['repairs']>;
  /** Returns the current components. */
  readonly components: () => Components;
}

/** Callbacks for events in the components that concern the whole node. */
export interface ComponentCallbacks {
  readonly event: (event: StateMachineEvent, entry: Entry) => void;
  readonly grown: (size: number) => void;
  readonly install: (snapshot: ProvenSnapshot) => void;
}

/** The initial state of the components, as loaded from disk. */
export interface LoadedState {
  readonly snapshot: LedgerSnapshot | null;
  readonly origin: LedgerOrigin | null;
  readonly kept: RecordedState | null;
  /** Null unless the log is damaged and can be repaired in place. */
  readonly repair: LogRepairDeps | null;
}

export class Components {
  readonly #node: NodeContext;
  readonly #callbacks: ComponentCallbacks;
  readonly stateMachine: StateMachine;
  readonly ledger: Ledger;
  readonly raft: Raft;
  readonly caughtUp: CaughtUp;
  readonly proposals: Proposals;
  readonly signedProposals: SignedProposals;
  readonly nodeCommands: NodeCommands;
  readonly publication: Publication;
  readonly receipts: Receipts;
  readonly issuance: Issuance;
  readonly replica: Replica;
  readonly outcomes: Outcomes;
  readonly catchUp: CatchUp;
  readonly members: MembershipReconciler;
  readonly holds: Holds;
  readonly #tokenAudits: TokenAuditScheduler | null;
  readonly #earlierUnits: EarlierUnits;
  readonly #anchoring: Anchoring | null;
  readonly erasures = new Erasures();

  constructor(node: NodeContext, loaded: LoadedState, callbacks: ComponentCallbacks) {
    this.#node = node;
    this.#callbacks = callbacks;
    const { env, run, spool, measured, options } = node;
    const { genesis, statements } = options;
    const { snapshot, origin } = loaded;
    this.ledger = Ledger.restore(snapshot, env.storage.ledger);
    const deps = { verifier: env.verifier, statements };
    const initial = snapshot === null ? bootstrapStateMachine(genesis, deps) : null;
    for (const leaf of initial?.leaves ?? []) this.ledger.append(leaf);
    const stateMachine =
      initial?.authority ?? restoreStateMachine((snapshot as LedgerSnapshot).state, genesis, deps);
    this.stateMachine = stateMachine;
    this.raft = createRaft(this.#raftOptions(snapshot?.appliedIndex ?? 0, origin));
    this.caughtUp = new CaughtUp(this.raft);
    const proposals = new Proposals(this.raft, env.timers, env.mono, (duration) =>
      options.observer?.committed(duration),
    );
    this.proposals = proposals;
    const version = (): number => stateMachine.stateMachineVersion();
    const signedProposals = new SignedProposals(
      proposals,
      env.signer,
      version,
      () => this.replica.appliedIndex,
    );
    this.signedProposals = signedProposals;
    this.nodeCommands = new NodeCommands(
      options.node,
      run,
      env.random,
      { proposals, signedProposals },
      spool,
      version,
      measured,
    );
    this.publication = this.#createPublication();
    this.receipts = new Receipts(stateMachine, this.ledger, this.publication, statements, node.faults);
    this.issuance = this.#createIssuance();
    this.replica = this.#createReplica(loaded);
    this.outcomes = this.#createOutcomes();
    this.catchUp = this.#createCatchUp(loaded);
    this.members = this.#createMembers();
    this.holds = new Holds(stateMachine, this.ledger);
    this.#tokenAudits = env.tsa === undefined ? null : new TokenAuditScheduler(node, env.tsa);
    this.#earlierUnits = new EarlierUnits(node);
    this.#anchoring = env.tsa === undefined ? null : new Anchoring(node, env.tsa);
    node.documents?.restored();
  }

  /** Called after anything that may have made a next step possible. */
  advance(): void {
    this.outcomes.advance();
    this.issue();
    this.members.advance();
    this.holds.advance();
    this.#tokenAudits?.advance();
    this.#earlierUnits.advance();
    this.#anchoring?.advance();
  }

  /**
   * Whether the leader stamps its entries, so that a record which is proposed now gets the present time. Null if no leader is known, or it
   * has not been heard yet. Certificates, token lists and changes of units are proposed only if this is true: a Yes rests on their times.
   */
  leaderHasTime(): boolean | null {
    const { env, options, clusterTime } = this.#node;
    const { leader } = this.raft.status();
    if (leader === null) return null;
    return leader === options.node
      ? clusterTime.stamps(this.replica.appliedTime)
      : clusterTime.peerStamps(leader, env.mono());
  }

  /** Waits until the node has caught up: otherwise audits that later entries have confirmed would look pending, and be voided. */
  issue(): void {
    if (this.caughtUp.isReached) this.issuance.advance();
  }

  /** Stops the components: they no longer use the disk or send messages. */
  halt(): void {
    this.#tokenAudits?.stop();
    this.#anchoring?.stop();
    this.catchUp.stop();
    this.publication.stop();
    this.raft.stop();
  }

  #raftOptions(appliedIndex: number, origin: LedgerOrigin | null): RaftOptions {
    const { env, options, clockGossip, clusterTime, condition } = this.#node;
    const { genesis, node, incarnation, timing, seed, hooks } = options;
    const participants = new ParticipantMonitor(node, env.logger);
    return {
      id: nodeId(node),
      clusterId: genesis.clusterId,
      incarnation: incarnationOf(incarnation),
      membership: knownMembership(this.stateMachine.membership(), genesis, appliedIndex),
      store: env.storage.log,
      transport: raftTransport(env.transport, {
        checkpoint: (from, bytes) => this.publication.receive(from, bytes),
        clock: (from, bytes) => clockGossip.receive(from, bytes),
        snapshot: (from, bytes) => this.catchUp.receive(from, bytes),
        lost: (peer) => {
          this.catchUp.lost(peer);
          this.#node.documents?.lost(peer);
        },
      }),
      timers: env.timers,
      mono: env.mono,
      seed,
      timing,
      limits: options.limits ?? DEFAULT_LIMITS,
      appliedIndex: logIndex(appliedIndex),
      installed: origin === null ? null : baseOf(origin),
      ready: () => this.#isReady(),
      lacksHistory: () => this.#hasEarlyVoting() && !this.catchUp.ledgerComplete,
      stamp: (previous) => clusterTime.stamp(previous),
      apply: (entries) => this.#apply(entries),
      mayLead: () => condition.unable === null && !condition.diverged && !this.catchUp.behind,
      onEvent: (event) => {
        if (event.kind === 'role') hooks.role?.(event.role, event.term);
        if (event.kind === 'snapshotNeeded') this.catchUp.requestSnapshot(event.firstIndex);
        if (event.kind === 'persisted') options.observer?.synced(durNs(event.durationNs));
        participants.onEvent(event);
      },
      onFatal: hooks.fatal,
    };
  }

  #hasEarlyVoting(): boolean {
    return hasFeature(this.stateMachine.stateMachineVersion(), 'earlyVoting');
  }

  #isReady(): boolean {
    const { env, options, condition } = this.#node;
    if (!this.#node.signer.isAvailable('log') || env.losesLargeMessages?.() === true) return false;
    const { commitIndex, appliedIndex } = this.raft.status();
    return isReady({
      kind: memberOf(this.stateMachine.membership().current, options.node)?.kind,
      hasEssentials: this.catchUp.hasEssentials,
      diverged: condition.diverged,
      publishedSize: this.publication.publishedSize,
      backlog: commitIndex - appliedIndex,
      clockServes: isServing(env.clockReading().state),
    });
  }

  #apply(entries: readonly Entry[]): void {
    const { env, options, clusterTime } = this.#node;
    for (const entry of entries) options.hooks.applied?.(entry);
    this.replica.apply(entries);
    const last = entries.at(-1);
    if (last !== undefined) clusterTime.observed(last.time, env.mono());
    this.advance();
  }

  #createPublication(): Publication {
    const { env, options } = this.#node;
    const { node, hooks } = options;
    const { stateMachine } = this;
    const members = {
      policyAt: (size: number) => stateMachine.checkpointPolicy(size),
      names: () => knownMembers(stateMachine.membership()).map(({ id }) => id),
    };
    return new Publication(env, members, node, this.ledger, () => stateMachine.policy().taaStop, {
      published: (size, note) => {
        this.replica.keepCheckpoint(size, note);
        if (this.catchUp.proven !== null) this.replica.keepSnapshot(this.catchUp.proven);
        hooks.published?.(size);
        this.outcomes.advance();
      },
      diverged: (detail) => this.#diverged(detail),
      fork: (peer, evidence) => this.nodeCommands.forkEvidence(peer, evidence),
      complete: () => this.catchUp.ledgerComplete,
      fatal: hooks.fatal,
    });
  }

  /** Reports that this node's tree differs from the one that others signed. */
  #diverged(detail: string): void {
    if (this.#node.condition.note('LEDGER_DIVERGED', detail)) this.nodeCommands.diverged(detail);
  }

  #createIssuance(): Issuance {
    const { env, options, run, measured, leapMonitor, signer } = this.#node;
    return new Issuance(env, this.stateMachine, options.node, run, this.nodeCommands, {
      step: (kind, audit) => options.hooks.step?.(kind, audit),
      mayIssue: (reading) =>
        this.leaderHasTime() === true &&
        signer.refusal() === null &&
        reading.leap !== 'doubtful' &&
        !leapMonitor.differs(this.stateMachine),
      isOwn: (facts) => measured.has(facts),
    });
  }

  #createOutcomes(): Outcomes {
    const { node, hooks } = this.#node.options;
    // A session asks for the checkpoint, but must not contain a throw of the cosigner, whose state all clients share.
    const shared = new ErrorBoundary((thrown) => hooks.fatal(asError(thrown)));
    return new Outcomes(
      {
        current: (audit) => this.stateMachine.audit(audit.device, audit.sequence),
        publishedSize: () => this.publication.publishedSize,
        wanted: () => shared.run(() => this.publication.wanted()),
        receipt: (audit, done) => {
          hooks.step?.('deliver', audit);
          this.receipts.of(audit, (_error, receipt) => done(receipt ?? null));
        },
      },
      node,
    );
  }

  /** Gives Raft the ledger's position. Called when the durable index changes, and when the ledger becomes complete. */
  #reportLedgerPosition(): void {
    this.raft.ledgerPosition(logIndex(this.replica.durableIndex), this.catchUp.ledgerComplete);
  }

  #createReplica({ snapshot, kept }: LoadedState): Replica {
    const { env, options } = this.#node;
    const { hooks, ledgerSync = LEDGER_SYNC_INTERVAL } = options;
    const from = {
      appliedIndex: snapshot?.appliedIndex ?? 0,
      appliedTime: snapshot?.appliedTime ?? 0n,
      keptIndex: kept?.index ?? 0,
    };
    const { stateMachine, ledger } = this;
    return new Replica(stateMachine, ledger, env.storage.ledger, env.mono, env.timers, from, ledgerSync, {
      boundary: (head) => {
        hooks.boundary?.(head);
        this.publication.boundary(head);
      },
      event: (event, entry) => {
        hooks.event?.(event, entry);
        this.proposals.applied(event, entry);
        this.#tokenAudits?.applied(event);
        if (event.kind === 'membershipChanged') this.members.changed();
        if (event.kind === 'membershipAnomaly')
          env.logger.notify({ severity: 'alarm', code: 'MEMBERSHIP_ANOMALY', message: event.detail });
        this.#callbacks.event(event, entry);
      },
      grown: this.#callbacks.grown,
      recorded: (state) => this.catchUp.recorded(state),
      synced: () => this.#reportLedgerPosition(),
      fatal: hooks.fatal,
    });
  }

  #createCatchUp({ snapshot, origin, kept, repair }: LoadedState): CatchUp {
    const { env, options, condition } = this.#node;
    const { genesis, hooks } = options;
    const { replica, ledger } = this;
    return new CatchUp({
      environment: env,
      store: env.storage.ledger,
      ledger,
      origin,
      kept,
      begun: snapshot !== null,
      pace: digestPace(options.limits ?? DEFAULT_LIMITS),
      rate: options.pullRate,
      peers: () => this.members.peers(),
      hasEarlyVoting: () => this.#hasEarlyVoting(),
      policyAfter: (steps) => policyAfter(genesis, steps, env.verifier),
      members: (size) => this.stateMachine.membershipSteps(size),
      newest: () => this.publication.newest(),
      appliedIndex: () => replica.appliedIndex,
      appliedBytes: () => replica.appliedBytes,
      log: () => this.raft.status(),
      readLog: (from, to, maxBytes, done) => env.storage.log.read(from, to, maxBytes, done),
      repair,
      proposeDigest: () => this.nodeCommands.stateDigest(),
      install: this.#callbacks.install,
      recordsSought: (remedy) => noteRecordsSought(condition, options.node, remedy),
      completed: () => this.#reportLedgerPosition(),
      repairs: this.#node.repairs,
      documents: (from, message) => this.#node.documents?.receive(from, message),
      diverged: (detail) => this.#diverged(detail),
      fatal: hooks.fatal,
    });
  }

  #createMembers(): MembershipReconciler {
    const { env, options } = this.#node;
    const { node, genesis, hooks } = options;
    const { verifier, mono, transport: network, logger } = env;
    return new MembershipReconciler(
      {
        node,
        genesis,
        verifier,
        mono,
        network,
        logger,
        newest: () => this.publication.newest(),
        removed: (detail) => hooks.removed?.(detail),
        emptied: (detail) => hooks.fatal(new MemberEmptiedError(detail)),
      },
      this.stateMachine,
      this.raft,
      this.nodeCommands,
    );
  }
}

export const baseOf = ({ appliedIndex, appliedTerm, time }: LedgerOrigin): LogBase => ({
  index: logIndex(appliedIndex),
  term: term(appliedTerm),
  time,
});
