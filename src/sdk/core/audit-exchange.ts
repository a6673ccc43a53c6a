/**
 * The TSA's side of one audit. The client requests an audit, answers the node's probes with readings of the
 * TSA's clock, signs those readings, and receives the outcome. The outcome may close the interlock, or make
 * the client move to another node. ./session.ts passes the messages in, and ./audit-schedule.ts decides when
 * an audit is due.
 *
 * If a node cannot finish an audit, the client resumes the audit with the next node, under the same request
 * number.
 */

import { type DurNs, type MonoNs, NS_PER_MS, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import type { HostReport } from '#evidence/host-report.js';
import type { OutcomeMessage, SessionResponse } from '#platform/wire/messages.js';
import { isErrorReason, reasonInfo, type ErrorReason } from '#platform/wire/reasons.js';
import type { AuditSchedule, AuditResult, RequestedAudit } from './audit-schedule.js';
import type { Effects } from './effects.js';
import type { Endpoints } from './link/endpoints.js';
import type { ClientPorts, OwnReading } from './events.js';
import type { Interlock } from './interlock.js';
import type { LiveSession, NodeLink } from './link/node-link.js';
import type { PassEvidence } from './pass-evidence.js';
import type { SlowPath } from './link/slow-path.js';
import { readingsStatement, withoutProbedOffset } from './statements.js';
import type { StopOrderHandler } from './stop-orders.js';

/** A tick that is this many ticks late shows that the process had to wait for the processor. */
const LATE_TICKS = 2;
/** For this long after such a wait, audits with long delays are blamed on this process, not on the node. */
const OWN_DELAY_WINDOW: DurNs = durNs(5n * NS_PER_S);
const OUTCOME_RETRY: DurNs = durNs(100n * NS_PER_MS);

/** The client's components that an audit uses. */
export interface AuditComponents {
  readonly ports: ClientPorts;
  readonly schedule: AuditSchedule;
  readonly interlock: Interlock;
  readonly stops: StopOrderHandler;
  readonly endpoints: Endpoints;
  readonly link: NodeLink;
  readonly evidence: PassEvidence;
  readonly slowPath: SlowPath;
  readonly effects: Effects;
  /**
   * False while the time from the node (*distributed time*) is not believed. Also false while that time is
   * itself the audited clock, and is still so inexact that an audit could fail.
   */
  readonly isClockSettled: (now: MonoNs) => boolean;
  /**
   * True while no audit may be requested, because a new audit certificate could make it too late to record
   * tokens that are still waiting.
   */
  readonly isHeldBack: (now: MonoNs) => boolean;
  readonly hostReport: (limit: DurNs, now: MonoNs) => HostReport;
  /** Sends whatever must reach the log before the audit does, such as waiting token lists. */
  readonly beforeRequest: (now: MonoNs) => void;
}

/** Identifies the cluster and the run in each signed statement. */
export interface StatementContext {
  readonly cluster: string;
  /** Random id of this run of the program. */
  readonly run: Uint8Array;
}

export class AuditExchange {
  readonly #statementContext: StatementContext;
  readonly #components: AuditComponents;
  readonly #schedule: AuditSchedule;
  /** Timescale of the last readings sent. It is kept because the clock may have no reading when they are signed. */
  #timescale: OwnReading['timescale'] = 'tai';
  /** Audits that failed since the last pass, although the clock agreed with distributed time. */
  #unexplainedFailures = 0;
  #tickedAt: MonoNs | null = null;
  /** When this program last had to wait for the processor. */
  #delayedAt: MonoNs | null = null;

  constructor(statementContext: StatementContext, components: AuditComponents) {
    this.#statementContext = statementContext;
    this.#components = components;
    this.#schedule = components.schedule;
  }

  /**
   * Notes if this process had to wait for the processor. Such a wait delays its probe replies, so moving to
   * another node would not help.
   */
  detectOwnDelay(cadence: DurNs, ticks: number, now: MonoNs): void {
    const latest = cadence * BigInt(ticks + LATE_TICKS);
    if (this.#tickedAt !== null && now - this.#tickedAt > latest) this.#delayedAt = now;
    this.#tickedAt = now;
  }

  requestIfDue({ policy }: LiveSession, now: MonoNs): void {
    const { interlock, ports, link, isClockSettled, isHeldBack, beforeRequest } = this.#components;
    if (!this.#schedule.due(now) || interlock.stop !== null) return;
    // A clock without a reading cannot answer a probe.
    if (ports.ownClock() === null || !isClockSettled(now) || isHeldBack(now)) return;
    beforeRequest(now);
    const audit = this.#schedule.begin(interlock.epoch, policy, now);
    link.send({ kind: 'auditRequest', request: audit.request });
  }

  /** Asks again for an outcome that was unknown. */
  askAgainIfDue(session: LiveSession, now: MonoNs): void {
    if (session.askAgainAt === null || now < session.askAgainAt) return;
    session.askAgainAt = null;
    this.resume(session, now);
  }

  /** Resumes the audit on another node or after an unknown outcome, by first asking for its outcome. */
  resume({ policy }: LiveSession, now: MonoNs): void {
    const audit = this.#schedule.underWay;
    if (audit === null) return;
    if (this.#schedule.stale(this.#components.interlock.epoch, policy, now)) {
      this.#schedule.abandon(now);
      return;
    }
    this.#schedule.resumed(now);
    this.#components.link.send({ kind: 'fetchOutcome', request: audit.request });
  }

  /**
   * Answers a probe with two readings of the TSA's clock: when the probe arrived, and when the reply leaves.
   * @param own the first reading, which was taken before anything else was done with the probe
   */
  probed(
    { request, nonce }: Extract<SessionResponse, { readonly kind: 'probe' }>,
    own: OwnReading | null,
    now: MonoNs,
  ): void {
    if (own === null || !this.#schedule.probed(request, now)) return;
    const left = this.#components.ports.ownClock();
    if (left === null) return;
    const { timescale } = own;
    this.#timescale = timescale;
    const reading = { nonce, received: own.tai, transmitted: left.tai };
    this.#schedule.answered(reading);
    this.#components.link.send({ kind: 'probeReply', ...reading, timescale });
  }

  signReadings(
    { device, policy }: LiveSession,
    {
      request,
      takesInterlock,
      takesProbedOffset,
      takesHostReport,
    }: Extract<SessionResponse, { readonly kind: 'readingsRequest' }>,
    now: MonoNs,
  ): void {
    const readings = this.#schedule.readings(request);
    if (readings === null) return;
    const report = takesInterlock === true ? this.#components.ports.interlockReport?.() : undefined;
    const statement = readingsStatement({
      cluster: this.#statementContext.cluster,
      device,
      session: this.#statementContext.run,
      request,
      timescale: this.#timescale,
      readings,
      interlock: takesProbedOffset === true ? report : report && withoutProbedOffset(report),
      host: takesHostReport === true ? this.#components.hostReport(policy.limit, now) : undefined,
    });
    const signature = this.#components.ports.sign(statement);
    this.#schedule.signed(statement, now);
    this.#components.link.send({ kind: 'signedReadings', request, statement, signature });
  }

  outcome(session: LiveSession, outcome: OutcomeMessage, now: MonoNs): void {
    const audit = this.#schedule.requested(outcome.request);
    if (audit === null || audit.settled) return;
    if (outcome.reason === 'NOT_FOUND') {
      this.#notMeasured(session, audit, now);
      return;
    }
    if (outcome.reason === 'OUTCOME_UNKNOWN') {
      if (this.#schedule.onOutcomeUnknown(outcome.request, now))
        session.askAgainAt = monoNs(now + OUTCOME_RETRY);
      return;
    }
    this.#components.effects.notify({ kind: 'verdict', verdict: { outcome, node: session.node } });
    const result = this.#resultOf(session, outcome, audit, now);
    this.#schedule.finished(audit, result, session.policy, now);
    this.#followUp(result, session, outcome, now);
  }

  #resultOf(session: LiveSession, outcome: OutcomeMessage, audit: RequestedAudit, now: MonoNs): AuditResult {
    if (outcome.verdict === 'fail') return 'failed';
    if (isErrorReason(outcome.reason) && slowReasons.has(outcome.reason)) return 'tooSlow';
    return isPass(outcome) && this.#components.evidence.verifyAndStore(session, outcome, audit, now)
      ? 'passed'
      : 'undecided';
  }

  #followUp(result: AuditResult, session: LiveSession, outcome: OutcomeMessage, now: MonoNs): void {
    const { link, stops, interlock, slowPath } = this.#components;
    if (result === 'tooSlow') slowPath.auditWasTooSlow(session, now);
    else if (result !== 'undecided') slowPath.auditWasDecided();
    switch (result) {
      case 'passed':
        this.#unexplainedFailures = 0;
        // This is the safest time to change nodes, because most of the lease is left.
        if (!stops.isKnownHereAlone && this.#schedule.underWay === null) link.moveNearer(now);
        break;
      case 'failed': {
        // A failure is reported before it is committed, and has no sequence number yet.
        const number = outcome.sequence === 0 ? '' : ` ${outcome.sequence}`;
        interlock.auditFailed(`audit${number} failed: ${outcome.reason}`);
        if (!interlock.isClockWrong) this.#seekSecondOpinion(session, outcome.reason, now);
        break;
      }
      case 'tooSlow':
      case 'undecided':
        if (this.#shouldSwitchNode(outcome, now)) this.#switchNode(session, outcome.reason, now);
        break;
    }
  }

  /**
   * Called when an audit has failed although the TSA's clock agrees with distributed time. A node can fake a
   * failure, so the client tries another node after 2, 4, 8 … such failures.
   */
  #seekSecondOpinion(session: LiveSession, reason: string, now: MonoNs): void {
    this.#unexplainedFailures += 1;
    const count = this.#unexplainedFailures;
    if (count > 1 && Number.isInteger(Math.log2(count)))
      this.#switchNode(session, reason, now, 'fails a clock that agrees with distributed time');
  }

  /** The log has no audit for this request: measure now, under the same request number. */
  #notMeasured(session: LiveSession, audit: RequestedAudit, now: MonoNs): void {
    if (this.#schedule.underWay !== audit) return;
    const { interlock, isHeldBack } = this.#components;
    if (this.#schedule.stale(interlock.epoch, session.policy, now) || isHeldBack(now)) {
      this.#schedule.abandon(now);
      this.requestIfDue(session, now);
      return;
    }
    this.#schedule.resumed(now);
    this.#components.link.send({ kind: 'auditRequest', request: audit.request });
  }

  #shouldSwitchNode(outcome: OutcomeMessage, now: MonoNs): boolean {
    if (isNodeAtFault(outcome)) return true;
    const isOwnDelay = this.#delayedAt !== null && now - this.#delayedAt < OWN_DELAY_WINDOW;
    return nodeSpecificReasons.has(outcome.reason) && !isOwnDelay && this.#schedule.countInconclusive();
  }

  #switchNode({ node }: LiveSession, reason: string, now: MonoNs, what = 'cannot audit now'): void {
    const { stops, endpoints, link } = this.#components;
    if (stops.isKnownHereAlone || !endpoints.hasAlternative(node, now)) return;
    link.leave(now, reason === '' ? 'VERIFICATION_FAILED' : reason, `${node} ${what}`);
  }
}

const isPass = ({ verdict, voided }: OutcomeMessage): boolean => verdict === 'pass' && !voided;

const slowReasons: ReadonlySet<ErrorReason> = new Set<ErrorReason>(['DELAY_TOO_LONG', 'PROBE_TIMEOUT']);

/**
 * Reasons that may be specific to this node or its network path, although the node reports that it can certify. After several in a row,
 * another node is tried.
 */
const nodeSpecificReasons: ReadonlySet<string> = new Set<ErrorReason>([
  ...slowReasons,
  'COMMAND_REFUSED',
  'OFFSET_NOT_DECIDED',
  'TOO_FEW_SAMPLES',
  // A faulty node can cause this outcome by claiming that it takes no report of the interlock.
  'TOKENS_NOT_RECORDED',
]);

/**
 * Whether the node, not this client, caused the audit to end without a result: it could not audit, could not certify its measurement, or
 * sent a pass whose receipt does not verify.
 */
function isNodeAtFault(outcome: OutcomeMessage): boolean {
  if (isPass(outcome)) return true;
  const { reason, voided } = outcome;
  if (!isErrorReason(reason) || reason === 'RATE_LIMITED') return false;
  const { about, retryable } = reasonInfo(reason);
  return retryable && (voided || about === 'call');
}
