/**
 * Serves one connected TSA, which this file calls the client. The session tells the client the time, audits its clock on request, and sends
 * it the outcomes of those audits and any stop order. A node has one AuditSession for each client's stream.
 *
 * The session does no I/O of its own. It reacts to the client's messages, to timers, and to events of the state machine. The client's
 * first message is Hello, and the node answers with Welcome. The client's clock is measured in ./client-measurement.ts.
 */

import type { StateMachine, StateMachineEvent } from '#state-machine/api.js';
import { ROUNDS_TO_CONFIRM } from '#state-machine/audits/issuance.js';
import type { Audit, Device, MeasurementFacts } from '#state-machine/model.js';
import {
  durNs,
  monoNs,
  NS_PER_MS,
  NS_PER_S,
  type ClockReading,
  type DurNs,
  type MonoNs,
} from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import { isStopSigned } from '#evidence/device-statements.js';
import { isClosureCode } from '#platform/wire/closures.js';
import type {
  MembersMessage,
  ReachReport,
  Refusal,
  SessionRequest,
  SessionResponse,
  StopReport,
} from '#platform/wire/messages.js';
import type { AdmissionQueue } from './admission-queue.js';
import type { Issuance } from './issuance.js';
import { ClientMeasurement, type MeasuringNode } from './client-measurement.js';
import { ClusterUpdates } from './cluster-updates.js';
import type { Environment } from '../environment.js';
import { isBetweenAudits } from './moves.js';
import type { SessionNotices } from './session-notices.js';
import type { SessionReports } from './session-reports.js';
import { faultOfStop } from './statement-faults.js';
import type { Observer, SessionCaller } from '../node-api.js';
import { withoutVerdict, type Outcomes } from './outcomes.js';
import type { NodeCommands } from '../proposing/node-commands.js';
import type { CommandResult } from '../proposing/proposals.js';
import type { RecoveryGate, SessionStage } from '../recovery/gate.js';
import type { AuditSummary } from '#state-machine/audits/summary.js';
import { hasFeature } from '#evidence/features.js';

/**
 * A device that asks more often than this, over all its streams together, is
 * told to wait: it shares the node, and the disks of all sites, with others.
 */
const AUDIT_SPACING = durNs(100n * NS_PER_MS);
/**
 * A request may arrive this much too early, because the previous one may have been delayed on the way. The difference is added to the next
 * spacing.
 */
const AUDIT_JITTER = durNs(50n * NS_PER_MS);

/** How often, and how many times, a new session is checked until its client counts as admitted. */
const ADMISSION_CHECK_INTERVAL = durNs(NS_PER_S);
const ADMISSION_CHECKS = 5;

/** What a session needs of its node. */
export interface SessionNode extends MeasuringNode {
  readonly env: MeasuringNode['env'] & Pick<Environment, 'mono' | 'requestPeerRounds'>;
  readonly stateMachine: Pick<
    StateMachine,
    'audit' | 'auditOfRequest' | 'device' | 'member' | 'policy' | 'policyFor' | 'stateMachineVersion'
  >;
  readonly nodeCommands: Pick<NodeCommands, 'measure' | 'sessionOpen' | 'stopAcknowledged'>;
  readonly issuance: Pick<Issuance, 'foresee'>;
  readonly outcomes: Pick<Outcomes, 'tell'>;
  readonly arrivals: Pick<AdmissionQueue, 'enter' | 'dismiss'>;
  /** The queue for clients that only change their node. */
  readonly moves: Pick<AdmissionQueue, 'enter' | 'dismiss'>;
  readonly recovery: Pick<RecoveryGate, 'judge'>;
  /** When the last audit of each device began at this node, or was due if it began early. */
  readonly lastAudits: Map<string, MonoNs>;
  readonly observer?: Pick<Observer, 'certified'> | undefined;
  /** Why this node may not measure now, or null. */
  mayMeasure(reading: ClockReading): Refusal | null;
  certified(): boolean;
  /** Returns the same object for as long as the members and their addresses stay the same. */
  members(): MembersMessage;
  /** The same objects in every call. */
  distrustProofs(): readonly Uint8Array[];
  /** Creates the notice delivery for a client that accepts notices. */
  notices(device: string, spki: Uint8Array, send: (message: SessionResponse) => void): SessionNotices;
  reports(device: string, send: (message: SessionResponse) => void): SessionReports;
}

type Hello = Extract<SessionRequest, { kind: 'hello' }>;

export class AuditSession {
  readonly #node: SessionNode;
  readonly #caller: SessionCaller;
  readonly #deviceId: string;
  readonly #send: (message: SessionResponse) => boolean;
  readonly #end: (reason: Refusal) => void;
  #session: Uint8Array | null = null;
  #stopReport: StopReport = { stop: null };
  #opened = false;
  #live = false;
  /** Unit: TAI ns. */
  #liveSince = 0n;
  /** Whether the client was told, since its last audit, that another program uses the same TLS certificate. */
  #knowsOfOtherProgram = false;
  #closed = false;
  #measuring: ClientMeasurement | null = null;
  #lastAudit: MonoNs | null = null;
  #acknowledging = false;
  #isMoving = false;
  /** Releases this client's place in the admission queue. */
  #releasePlace: () => void = () => undefined;
  #cancelAdmissionCheck: () => void = () => undefined;
  #lastRequest = 0;
  /** Null while the client takes no notices. */
  #notices: SessionNotices | null = null;
  /** Null for a client that does not take the state of its device. */
  #reports: SessionReports | null = null;
  #follows = false;
  #waitingSince: MonoNs | null = null;
  #reach: ReachReport = { reached: [], failed: [] };
  #closure: string | null = null;
  /** Null before Welcome, and for a client that wants no updates about the cluster's members. */
  #updates: ClusterUpdates | null = null;
  /**
   * Requests whose outcome is still awaited, each with its cancellation:
   * a client may ask as often as it likes, and may disconnect.
   */
  readonly #awaited = new Map<number, () => void>();

  constructor(
    node: SessionNode,
    device: Device,
    caller: SessionCaller,
    send: (message: SessionResponse) => boolean,
    end: (reason: Refusal) => void,
  ) {
    this.#node = node;
    this.#deviceId = device.id;
    this.#caller = caller;
    this.#send = send;
    this.#end = end;
  }

  get device(): string {
    return this.#deviceId;
  }

  /** The client's session id once the opening is committed; null before. */
  get openedAs(): Uint8Array | null {
    return this.#opened ? this.#session : null;
  }

  get live(): boolean {
    return this.#live;
  }

  /** Since when the client has waited for the cluster, to open the session or to decide an audit; null if it does not wait. */
  get waitingSince(): MonoNs | null {
    return this.#waitingSince;
  }

  /** The client's last report of which members it can reach. */
  get reach(): ReachReport {
    return this.#reach;
  }

  /** The cause for which the client last said that it is closed; null if it said nothing of that. */
  get closure(): string | null {
    return this.#closure;
  }

  receive(message: SessionRequest): void {
    if (this.#closed) return;
    // The message may answer a probe, so its time of arrival (T4) is read first. Any delay would widen the measured interval.
    const reading =
      message.kind === 'probeReply' || message.kind === 'timeQuery' ? this.#node.env.clockReading() : null;
    if (message.kind === 'hello') {
      this.#hello(message);
      return;
    }
    if (!this.#live) {
      this.#fail(
        refusal(
          'MALFORMED_MESSAGE',
          'the first message of a session must be Hello, and Welcome must have come',
        ),
      );
      return;
    }
    switch (message.kind) {
      case 'timeQuery':
        this.#answerTime(message.nonce, reading as ClockReading);
        if (message.reach !== undefined) this.#reachReported(message.reach);
        this.#closure = codeOf(message.closure);
        // No event reports that a peer has announced another address, or that a proof is ready.
        this.#sendUpdates();
        break;
      case 'auditRequest':
        this.#auditRequested(message.request);
        break;
      case 'probeReply':
        this.#measuring?.answered(message, reading as ClockReading);
        break;
      case 'signedReadings':
        if (message.request === this.#measuring?.request)
          this.#measuring.signed(message.statement, message.signature);
        break;
      case 'stopAcknowledgement':
        this.#stopAcknowledged(message.order, message.statement, message.signature);
        break;
      case 'deviceReport':
        this.#reports?.received(message);
        break;
      case 'fetchOutcome':
        this.#outcomeAsked(message.request);
        break;
      case 'noticeAcknowledgement':
        this.#notices?.acknowledged(message);
        break;
    }
  }

  closed(): void {
    this.#closed = true;
    this.#live = false;
    // The place in the admission queue is released first, because other clients wait for it, and the later steps may throw.
    this.#finishAdmission();
    this.#notices?.close();
    this.#reports?.close();
    this.#measuring?.cancel();
    this.#measuring = null;
    for (const cancel of this.#awaited.values()) cancel();
    this.#awaited.clear();
  }

  /** The state machine changed something: stop orders and releases concern a live session at once. */
  applied(event: StateMachineEvent): void {
    if (!this.#live || this.#closed) return;
    if (event.kind === 'noticed') this.#notices?.noticed(event.subscribers);
    if (event.kind === 'policyChanged' || event.kind === 'membershipChanged') this.#sendUpdates();
    if (event.kind === 'measured') this.#tellOfOtherProgram(event.audit);
    if (!('device' in event) || event.device.id !== this.#deviceId) return;
    if (event.kind === 'deviceChanged' || event.kind === 'stopOrdered') this.#sendUpdates();
    const { stop } = event.device;
    if (event.kind === 'stopOrdered' && stop !== null)
      this.#write({ kind: 'stopOrder', order: stop.leaf, reason: stop.reason });
    else if (event.kind === 'stopReleased') this.#write({ kind: 'stopRelease', order: event.order });
    else if (event.kind === 'deviceRemoved') this.#fail(REMOVED);
    else if (event.kind === 'deviceChanged' && !holdsKey(event.device, this.#caller.spki))
      this.#fail(SUSPENDED);
    // The same program has the same session id on every node.
    else if (event.kind === 'sessionOpened' && !equalBytes(event.session, this.#session ?? event.session))
      this.#write({ kind: 'otherProgram', node: event.node });
  }

  /** The client is warned of another program at most once between two audits, so that many programs with one certificate cause no flood. */
  #tellOfOtherProgram({ node, facts }: Audit): void {
    if (facts.device !== this.#deviceId || facts.tokenAudit !== undefined) return;
    if (equalBytes(facts.session, this.#session ?? facts.session)) this.#knowsOfOtherProgram = false;
    // An audit that began before this session may be the last one of the process that this client has replaced.
    else if (!this.#knowsOfOtherProgram && (facts.samples[0]?.t1 ?? 0n) > this.#liveSince) {
      this.#knowsOfOtherProgram = true;
      this.#write({ kind: 'otherProgram', node });
    }
  }

  /** @param reason the reason of a stop order that is not committed yet, and so has no number; null if it was refused in the end */
  stopAhead(reason: string | null): void {
    if (!this.#live || this.#closed) return;
    this.#write(
      reason === null ? { kind: 'stopRelease', order: 0 } : { kind: 'stopOrder', order: 0, reason },
    );
  }

  goAway(reason: Refusal): void {
    if (this.#closed) return;
    this.#write({ kind: 'goingAway', reason: reason.reason });
    this.#fail(reason);
  }

  #hello(hello: Hello): void {
    const { session, notices, stopReport } = hello;
    if (this.#session !== null || session.length !== 16) {
      this.#fail(refusal('MALFORMED_MESSAGE', 'Hello comes once, with a session of 16 bytes'));
      return;
    }
    // Such a client may drop a stop order whose record was lost, and nobody would learn of that stop.
    if (stopReport === undefined) {
      this.#fail(NO_STOP_REPORT);
      return;
    }
    this.#session = session;
    this.#stopReport = stopReport;
    this.#follows = hello.follows === true;
    if (hello.deviceState === true)
      this.#reports = this.#node.reports(this.#deviceId, (message) => this.#write(message));
    if (notices === true)
      this.#notices = this.#node.notices(this.#deviceId, this.#caller.spki, (message) =>
        this.#write(message),
      );
    // A TSA that is on hold after a recovery may retry for days. Refusing it here keeps those attempts out of the log.
    this.#unlessBarred('hello', () => this.#enter(hello));
  }

  /** Ends the session before Welcome if lost records bar the device. */
  #unlessBarred(stage: SessionStage, proceed: () => void): void {
    this.#node.recovery.judge(this.#deviceId, this.#stopReport, stage, (barred) => {
      if (this.#closed) return;
      if (barred === null) {
        proceed();
        return;
      }
      if (barred.stop !== null) this.#write({ kind: 'stopOrder', ...barred.stop });
      this.#fail(barred.refusal);
    });
  }

  get #queue(): SessionNode['arrivals'] {
    return this.#isMoving ? this.#node.moves : this.#node.arrivals;
  }

  #enter({ session, software, patience: maxWait }: Hello): void {
    const { stateMachine, env } = this.#node;
    const device = stateMachine.device(this.#deviceId);
    this.#isMoving =
      device !== undefined && isBetweenAudits(stateMachine, device, session, env.clockReading());
    this.#releasePlace = this.#queue.enter(
      () => this.#openSession(session, software),
      (pause) => this.#fail(busy(pause)),
      maxWait === undefined
        ? null
        : { maxWait, inLine: (expected) => this.#write({ kind: 'inLine', expected }) },
    );
    // The session, or the client's move to this node, may have ended before the admission queue gave it a place.
    if (this.#closed || (this.#isMoving && this.#live)) this.#finishAdmission();
  }

  #openSession(session: Uint8Array, software: string): void {
    const device = this.#node.stateMachine.device(this.#deviceId);
    if (device === undefined) {
      this.#fail(REMOVED);
      return;
    }
    const { address } = this.#caller;
    this.#waitingSince = this.#node.env.mono();
    this.#node.nodeCommands.sessionOpen(device.id, session, software.slice(0, 64), address, (result) =>
      this.#openingDecided(result),
    );
  }

  /** Lets the next client begin, because the first audit has its verdict or will not have one soon. */
  #finishAdmission(): void {
    this.#cancelAdmissionCheck();
    this.#releasePlace();
  }

  /** Releases the place in the admission queue in any case, because a client may never ask for an audit, or its audit may be stuck. */
  #scheduleAdmissionCheck(checks: number): void {
    this.#cancelAdmissionCheck = this.#node.env.timers.after(ADMISSION_CHECK_INTERVAL, () => {
      const isAudited = this.#lastRequest > 0;
      if (isAudited && checks < ADMISSION_CHECKS) this.#scheduleAdmissionCheck(checks + 1);
      else this.#finishAdmission();
    });
  }

  /** The stop state in Welcome is true as of the entry that opened the session, so the client may rely on it. */
  #openingDecided(result: CommandResult): void {
    if (this.#closed) return;
    const device = this.#node.stateMachine.device(this.#deviceId);
    if (result.status !== 'accepted' || device === undefined) {
      const detail =
        result.status === 'refused' ? result.detail : 'the opening of the session could not be committed';
      if (result.status === 'unknown') this.#queue.dismiss();
      this.#fail(refusal(result.status === 'refused' ? 'COMMAND_REFUSED' : 'NO_QUORUM', detail));
      return;
    }
    this.#opened = true;
    // The client is judged again, because this node's state may have been out of date when Hello arrived.
    this.#unlessBarred('opened', () => this.#welcome());
  }

  #welcome(): void {
    const { node, stateMachine } = this.#node;
    const device = stateMachine.device(this.#deviceId);
    // Check the device again: the session has ignored all applied events until now.
    if (device === undefined || !holdsKey(device, this.#caller.spki)) {
      this.#fail(device === undefined ? REMOVED : SUSPENDED);
      return;
    }
    this.#live = true;
    this.#liveSince = this.#node.env.clockReading().latest;
    if (this.#isMoving) this.#finishAdmission();
    else this.#scheduleAdmissionCheck(1);
    const obeyed = this.#stopReport.stop;
    const policy = stateMachine.policyFor(device);
    this.#write({
      kind: 'welcome',
      device: device.id,
      node,
      site: stateMachine.member(node)?.site ?? '',
      policy,
      stop: device.stop === null ? null : { order: device.stop.leaf, reason: device.stop.reason },
      lastSequence: device.lastSequence,
      ...(obeyed !== null && device.stop === null ? { released: { order: obeyed.order } } : {}),
    });
    if (this.#follows) this.#updates = new ClusterUpdates(policy, (message) => this.#write(message));
    this.#sendUpdates();
    this.#notices?.sendNext();
  }

  #sendUpdates(): void {
    this.#reports?.update();
    if (this.#updates === null) return;
    const { stateMachine } = this.#node;
    const device = stateMachine.device(this.#deviceId);
    if (device !== undefined) this.#updates.updatePolicy(stateMachine.policyFor(device));
    this.#updates.updateMembers(this.#node.members());
    this.#updates.updateRoots(this.#node.distrustProofs());
  }

  #answerTime(nonce: Uint8Array, received: ClockReading): void {
    const transmitted = this.#node.env.clockReading();
    this.#write({
      kind: 'time',
      nonce,
      received,
      transmitted,
      clockState: transmitted.state,
      leap: transmitted.leap,
      uncertified: !this.#node.certified(),
    });
  }

  /** Each member counts once, whatever the client has sent. */
  #reachReported({ reached, failed }: ReachReport): void {
    const members = (names: readonly string[]): readonly string[] =>
      [...new Set(names)].filter((name) => this.#node.stateMachine.member(name) !== undefined);
    this.#reach = { reached: members(reached), failed: members(failed) };
  }

  #auditRequested(request: number): void {
    const { env, stateMachine, lastAudits } = this.#node;
    const session = this.#session;
    const device = stateMachine.device(this.#deviceId);
    if (session === null || device === undefined) return;
    if (this.#measuring !== null) {
      if (request <= this.#measuring.request) return;
      // The client abandoned the last request, because its clock briefly had no reading. Do not make it wait for the probe timeout.
      this.#measuring.end('PROBE_TIMEOUT');
    }
    const known = stateMachine.auditOfRequest(device.id, session, request);
    if (known !== undefined) {
      this.#sendOutcome(known, request);
      return;
    }
    const reading = env.clockReading();
    const mono = env.mono();
    const last = lastAudits.get(device.id);
    const due = last === undefined ? mono : monoNs(last + AUDIT_SPACING);
    const isTooSoon = due - mono > AUDIT_JITTER;
    const reason = isTooSoon ? 'RATE_LIMITED' : this.#node.mayMeasure(reading)?.reason;
    if (reason !== undefined) {
      this.#write(withoutVerdict(request, reason));
      return;
    }
    this.#lastAudit = mono;
    lastAudits.set(device.id, due > mono ? due : mono);
    this.#lastRequest = request;
    this.#measuring = new ClientMeasurement(
      this.#node,
      {
        device: device.id,
        session,
        request,
        spki: this.#caller.spki,
        maxDelay: stateMachine.policyFor(device).maxDelay,
        takesInterlock: hasFeature(stateMachine.stateMachineVersion(), 'interlockReports'),
        takesProbedOffset: hasFeature(stateMachine.stateMachineVersion(), 'probedOffsets'),
        takesHostReport: hasFeature(stateMachine.stateMachineVersion(), 'clockFindings'),
      },
      reading,
      (message) => this.#write(message),
      (result, detail) => {
        this.#measuring = null;
        if (typeof result === 'string') this.#write(withoutVerdict(request, result, detail));
        else this.#commit(result);
      },
    );
    this.#measuring.probe();
  }

  #commit(facts: MeasurementFacts): void {
    const { env, stateMachine, issuance, nodeCommands } = this.#node;
    const { session, request } = facts;
    this.#waitingSince = env.mono();
    // Start the peer rounds that will confirm the measurement now, in parallel with the commit.
    if (stateMachine.policy().confirmBy === 'peers') env.requestPeerRounds(ROUNDS_TO_CONFIRM);
    // Restrictions act first: a failure is sent at once, and recorded afterwards.
    const foreseen = issuance.foresee(facts);
    if (foreseen !== null) this.#write(foreseen);
    nodeCommands.measure(facts, (result) => {
      if (this.#closed || foreseen !== null) return;
      const audit = stateMachine.auditOfRequest(this.#deviceId, session, request);
      if (audit !== undefined) {
        // A passed audit now only waits until the node's clock is confirmed, so the next client of the admission queue may begin.
        if (audit.judgement.verdict === 'pass') this.#finishAdmission();
        this.#sendOutcome(audit, request);
      } else if (result.status === 'refused') this.#write(withoutVerdict(request, 'COMMAND_REFUSED'));
      else this.#write(withoutVerdict(request, 'OUTCOME_UNKNOWN'));
    });
  }

  #outcomeAsked(request: number): void {
    if (this.#session === null) return;
    const known = this.#node.stateMachine.auditOfRequest(this.#deviceId, this.#session, request);
    if (known === undefined) this.#write(withoutVerdict(request, 'NOT_FOUND'));
    else this.#sendOutcome(known, request);
  }

  #sendOutcome(audit: AuditSummary, request: number): void {
    if (this.#awaited.has(request)) return;
    this.#awaited.set(request, () => undefined);
    const cancel = this.#node.outcomes.tell(audit, request, (outcome) => {
      this.#awaited.delete(request);
      if (this.#closed) return;
      this.#write(outcome);
      if (outcome.receipt.length > 0 && request === this.#lastRequest && this.#lastAudit !== null) {
        this.#node.observer?.certified(durNs(this.#node.env.mono() - this.#lastAudit));
      }
    });
    // The callback above may have run already.
    if (this.#awaited.has(request)) this.#awaited.set(request, cancel);
  }

  #stopAcknowledged(order: number, statement: Uint8Array, signature: Uint8Array): void {
    const device = this.#node.stateMachine.device(this.#deviceId);
    if (device?.stop?.leaf !== order || device.stop.acknowledgedLeaf !== null) return;
    const { cluster, env, nodeCommands } = this.#node;
    if (!isStopSigned(cluster, { order, statement, signature }, [this.#caller.spki], env.verifier)) {
      const fault = faultOfStop(cluster, { order, statement, signature });
      this.#fail(refusal('MALFORMED_MESSAGE', `the stop order is not acknowledged: ${fault}`));
      return;
    }
    // Each acknowledgement costs an entry in the log that all clients share, so a client may have only one on its way.
    if (this.#acknowledging) return;
    this.#acknowledging = true;
    nodeCommands.stopAcknowledged(
      device.id,
      order,
      statement,
      signature,
      () => (this.#acknowledging = false),
    );
  }

  #write(message: SessionResponse): void {
    if (message.kind === 'welcome' || message.kind === 'outcome') this.#waitingSince = null;
    // After an inconclusive audit the client retries and keeps its place: otherwise all would retry at once, and delay each other's probes.
    if (message.kind === 'outcome' && message.verdict !== 'inconclusive') this.#finishAdmission();
    if (!this.#closed && !this.#send(message)) {
      this.#fail(refusal('SLOW_CONSUMER', 'the client does not read what it is sent'));
    }
  }

  #fail(reason: Refusal): void {
    if (this.#closed) return;
    this.closed();
    this.#end(reason);
  }
}

const refusal = (reason: string, detail: string): Refusal => ({ reason, detail });

/** A client that gives a sentence in place of a code is closed all the same, but its text goes no further. */
function codeOf(closure: string | undefined): string | null {
  if (closure === undefined) return null;
  return isClosureCode(closure) ? closure : 'OTHER';
}

const SUSPENDED = refusal('CREDENTIAL_SUSPENDED', 'the key was suspended');
const REMOVED = refusal('CLIENT_NOT_REGISTERED', 'the device was deregistered');
const NO_STOP_REPORT = refusal(
  'MALFORMED_MESSAGE',
  'Hello lacks stop_report. Upgrade the SDK; a program without the SDK always sets stop_report, empty if it obeys no stop order',
);

function busy(pause: DurNs): Refusal {
  const retryAfterMs = Number(pause / NS_PER_MS);
  const detail = `many clients connect at the same time; come back in ${retryAfterMs} ms`;
  return { reason: 'OVERLOADED', detail, retryAfterMs };
}

function holdsKey(device: Device, spki: Uint8Array): boolean {
  return device.credentials.some((credential) => !credential.suspended && equalBytes(credential.spki, spki));
}
