/**
 * The client sessions of this node. It opens them for callers that the replicated state admits, gives them the components that a
 * measurement needs, and ends them all when the node stops serving.
 *
 * An exception in a session is caught, and that session is closed, because it might otherwise miss a stop order. The Welcome message of the
 * client's next session states any stop in force.
 */

import type { StateMachineEvent } from '#state-machine/api.js';
import { SHUT_DOWN } from '#state-machine/audits/sessions.js';
import type { OrderCommand } from '#state-machine/commands/commands.js';
import { NS_PER_S, type MonoNs } from '#base/time/types.js';
import type { Refusal, SessionResponse } from '#platform/wire/messages.js';
import { tallyReports, type ReachTally } from '#platform/wire/peers/reach-tally.js';
import { admissionRefusal } from './admission.js';
import { AdmissionQueue, type AdmissionCounts } from './admission-queue.js';
import { AuditSession, type SessionNode } from './audit-session.js';
import { DistrustProofs, MembersAnnouncement } from './cluster-updates.js';
import { MOVE_LIMITS } from './moves.js';
import type { NoticeRenderer } from './notice-renderer.js';
import { ErrorBoundary } from '../health/contained-faults.js';
import { measuringRefusal } from '../health/impairments.js';
import type { Progress } from '../health/stall-timer.js';
import { RecoveryGate } from '../recovery/gate.js';
import { ReportedStops } from '../recovery/reported-stops.js';
import { SessionNotices } from './session-notices.js';
import { SessionReports } from './session-reports.js';
import type { SessionCaller } from '../node-api.js';
import type { NodeContext } from '../components.js';
import type { SessionPeer, ReportedStop } from '#platform/wire/node-types.js';

/** The cause names files and tokens, and is for the operator only. */
const NO_LOG_KEY: Refusal = {
  reason: 'SIGNER_UNAVAILABLE',
  detail: 'this node cannot sign at the moment; connect to another',
};

const FAILED: Refusal = {
  reason: 'INTERNAL',
  detail: 'the session met a bug in the node, whose operator is told',
};

/** A shorter wait is ordinary work, such as that of a stopped client which keeps connecting and asks for no audit. */
const LONG_WAIT = NS_PER_S;

export class Sessions {
  readonly #node: NodeContext;
  readonly #certified: () => boolean;
  readonly #noticeRenderer: NoticeRenderer;
  readonly #open = new Map<AuditSession, ErrorBoundary>();
  readonly #lastAudits = new Map<string, MonoNs>();
  readonly #admissionQueue: AdmissionQueue;
  readonly #moveQueue: AdmissionQueue;
  readonly #reported: ReportedStops;
  readonly #members: MembersAnnouncement;
  readonly #distrustProofs = new DistrustProofs();
  /** Devices that were told to stop by an order that is not committed yet. */
  readonly #stoppedAhead = new Set<string>();
  /** By device, the cluster time at which its owner shut it down, or null if it has connected since. Only what this process has applied. */
  readonly shutDowns = new Map<string, bigint | null>();
  #verdictsSent = 0;

  /** @param certified whether a client that stays here can get a certificate */
  constructor(node: NodeContext, noticeRenderer: NoticeRenderer, certified: () => boolean) {
    this.#node = node;
    this.#certified = certified;
    this.#noticeRenderer = noticeRenderer;
    this.#admissionQueue = new AdmissionQueue(node.env.timers, node.env.mono);
    this.#moveQueue = new AdmissionQueue(node.env.timers, node.env.mono, MOVE_LIMITS);
    this.#reported = new ReportedStops(node.env.logger);
    // A client knows the address of the node that it has reached.
    this.#members = new MembersAnnouncement((id) =>
      id === node.options.node ? null : (node.env.clientAddressOf?.(id) ?? null),
    );
  }

  get arrivals(): AdmissionCounts {
    const audited = this.#admissionQueue.counts;
    const moving = this.#moveQueue.counts;
    return {
      entering: audited.entering,
      waiting: audited.waiting + moving.waiting,
      turnedAway: audited.turnedAway + moving.turnedAway,
    };
  }

  get isCrowded(): boolean {
    return this.#admissionQueue.isCrowded;
  }

  get count(): number {
    return this.#open.size;
  }

  /** The work as clients see it: only a verdict that is sent to one is progress. */
  get progress(): Progress {
    const now = this.#node.env.mono();
    const isWaiting = [...this.#open.keys()].some(
      ({ waitingSince }) => now - (waitingSince ?? now) >= LONG_WAIT,
    );
    return { isWaiting, position: this.#verdictsSent };
  }

  /** A device has one voice, however many sessions it opens. */
  get reach(): ReachTally {
    const live = [...this.#open.keys()].filter((session) => session.live);
    const reports = new Map(live.map(({ device, reach }) => [device, reach]));
    return tallyReports(this.#node.options.node, [...reports.values()]);
  }

  /** For each device that is connected here, why it is closed; null if one of its sessions is not. */
  get closures(): ReadonlyMap<string, string | null> {
    const closures = new Map<string, string | null>();
    for (const { live, device, closure } of this.#open.keys())
      if (live && closures.get(device) !== null) closures.set(device, closure);
    return closures;
  }

  isConnected(device: string): boolean {
    for (const session of this.#open.keys()) if (session.live && session.device === device) return true;
    return false;
  }

  reportedStop(device: string): ReportedStop | undefined {
    return this.#reported.of(device);
  }

  /** The caller has been authenticated; whether it is registered is judged here. */
  open(
    caller: SessionCaller,
    send: (message: SessionResponse) => boolean,
    end: (reason: Refusal | null) => void,
  ): SessionPeer {
    const { condition, components, signer, faults } = this.#node;
    const { stateMachine } = components();
    // The opening of a session is a signed command.
    const unable = condition.unable ?? (signer.isAvailable('log') ? null : NO_LOG_KEY);
    const refused = unable ?? admissionRefusal(stateMachine, { ...caller, role: 'client' });
    const device = stateMachine.deviceByIdentity(caller.identity);
    if (refused !== null || device === undefined) {
      end(refused);
      return { receive: () => undefined, closed: () => undefined };
    }
    const ended = (reason: string): void => {
      if (!this.#open.delete(session) || session.openedAs === null) return;
      components().nodeCommands.sessionClose(device.id, session.openedAs, reason);
    };
    const write = (message: SessionResponse): boolean => {
      if (message.kind === 'outcome' && message.sequence > 0 && !message.voided) this.#verdictsSent += 1;
      if (message.kind === 'welcome' && this.isCrowded) components().signedProposals.expectCrowd();
      return send(message);
    };
    const job = {
      name: `the session of ${device.identity} (${device.id})`,
      consequence: 'The session was closed, and the TSA connects again',
    };
    let hasFailed = false;
    const boundary = new ErrorBoundary((thrown) => {
      faults.report(job, thrown);
      if (hasFailed) return;
      hasFailed = true;
      // One by one, because the bug may be in any of these steps.
      boundary.run(() => session.closed());
      boundary.run(() => ended(FAILED.reason));
      boundary.run(() => end(FAILED));
    });
    const session: AuditSession = new AuditSession(
      this.#sessionNode(boundary),
      device,
      caller,
      write,
      (reason) => {
        ended(reason.reason);
        end(reason);
      },
    );
    this.#open.set(session, boundary);
    let shutsDown = false;
    return {
      receive: (message) => {
        boundary.run(() => session.receive(message));
        if (message.kind === 'timeQuery') shutsDown = message.shutsDown === true;
      },
      closed: () =>
        boundary.run(() => {
          ended(shutsDown ? SHUT_DOWN : 'ENDED_BY_CLIENT');
          session.closed();
        }),
    };
  }

  applied(event: StateMachineEvent): void {
    this.#reported.applied(event);
    if (event.kind === 'shutDown') this.shutDowns.set(event.deviceId, event.at);
    if (event.kind === 'sessionOpened') this.shutDowns.set(event.device.id, null);
    for (const [session, boundary] of this.#open) boundary.run(() => session.applied(event));
  }

  /**
   * Restrictions act first and are recorded afterwards: the device
   * has to stop now, although nobody can commit the order yet.
   */
  stopAhead(order: OrderCommand): void {
    const { env, components, spool } = this.#node;
    const stop = components().stateMachine.orderedStop(order, env.clockReading());
    if (stop === null || this.#stoppedAhead.has(stop.device)) return;
    this.#stoppedAhead.add(stop.device);
    this.#sendStop(stop.device, stop.reason);
    spool.record(order, () => {
      this.#stoppedAhead.delete(stop.device);
      // Refused after all, e.g. because its signer was suspended where there was a quorum.
      if (components().stateMachine.device(stop.device)?.stop === null) this.#sendStop(stop.device, null);
    });
  }

  #sendStop(device: string, reason: string | null): void {
    for (const [session, boundary] of this.#open)
      if (session.device === device) boundary.run(() => session.stopAhead(reason));
  }

  /** Every client is told to go elsewhere, and why. */
  endAll(reason: Refusal): void {
    for (const [session, boundary] of [...this.#open]) boundary.run(() => session.goAway(reason));
  }

  /** Guards every component that calls a session back. */
  #sessionNode(boundary: ErrorBoundary): SessionNode {
    const { options, run, components } = this.#node;
    const { timers, storage } = this.#node.env;
    const env = {
      ...this.#node.env,
      timers: boundary.guard(timers),
      storage: { ...storage, ledger: boundary.guard(storage.ledger) },
    };
    const { stateMachine, issuance, holds, caughtUp } = components();
    const nodeCommands = boundary.guard(components().nodeCommands);
    const outcomes = boundary.guard(components().outcomes);
    const receipts = boundary.guard(components().receipts);
    const ledger = boundary.guard(components().ledger);
    const noticeRenderer = boundary.guard(this.#noticeRenderer);
    return {
      env,
      cluster: options.genesis.clusterId,
      node: options.node,
      run,
      stateMachine,
      nodeCommands,
      issuance,
      outcomes,
      notices: (...client) =>
        new SessionNotices(
          { env, cluster: options.genesis.clusterId, stateMachine, noticeRenderer, nodeCommands },
          ...client,
        ),
      reports: (...client) =>
        new SessionReports(
          {
            env,
            cluster: options.genesis.clusterId,
            stateMachine,
            nodeCommands,
            outcomes,
            receipts,
            leaderHasTime: () => components().leaderHasTime() === true,
          },
          ...client,
        ),
      recovery: new RecoveryGate({ stateMachine, holds, ledger, caughtUp, reported: this.#reported }),
      arrivals: boundary.guard(this.#admissionQueue),
      moves: boundary.guard(this.#moveQueue),
      lastAudits: this.#lastAudits,
      observer: options.observer,
      mayMeasure: (reading) => measuringRefusal(this.#node, reading),
      certified: this.#certified,
      members: () => this.#members.current(stateMachine),
      distrustProofs: () => this.#distrustProofs.current(stateMachine, components().receipts),
    };
  }
}
