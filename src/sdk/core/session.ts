/**
 * The logic of the SDK's client, as one state machine without I/O: it takes events and returns effects, which
 * ../client.ts carries out. The client keeps a session with one node, learns the time from that node
 * (*distributed time*), has the TSA's clock audited, verifies the receipts, and controls the interlock.
 *
 * This file passes each event to the components that it concerns:
 * - ./link/node-link.ts: which node the client is connected to
 * - ./audit-exchange.ts: the messages of an audit
 * - ./pass-evidence.ts: the receipt of a passed audit
 * - ./link/slow-path.ts: audits that took too long
 * - ./own-clock-check.ts: the TSA's clock between two audits
 * - ./site-comparison.ts: whether a second site agrees with the node's time
 * - ./device-reports.ts: what the TSA reports about its tokens and units
 * - ./own-closure.ts: telling the node that the TSA refuses requests for a local cause
 * - ./tokens/token-log.ts: the record of each token
 * - ./stop-orders.ts: stop orders
 * - ./interlock.ts: whether the TSA may issue
 *
 * Invariants:
 * - When a probe arrives, the TSA's clock is read before anything else is done (T2), and again right before
 *   the reply is sent (T3).
 * - A stop order closes the interlock before the order is stored, and is acknowledged only once it is stored.
 * - A passed audit opens the interlock only once its receipt is verified and stored.
 */

import { type DurNs, type MonoNs, NS_PER_MS, clockReason, type TaiInterval } from '#base/time/types.js';
import type { HostReport } from '#evidence/host-report.js';
import type { SessionResponse } from '#platform/wire/messages.js';
import { AuditSchedule } from './audit-schedule.js';
import { AuditExchange } from './audit-exchange.js';
import { DeviceReports } from './device-reports.js';
import type { DisciplinedClock } from './disciplined-clock.js';
import { Effects } from './effects.js';
import { Endpoints } from './link/endpoints.js';
import type { ClientEffect, ClientEvent, ClientPorts, LinkFailure, OwnReading } from './events.js';
import {
  Interlock,
  storeInUse,
  type InterlockStatus,
  type LocalClocks,
  type Permission,
  type StoredStop,
} from './interlock.js';
import { NodeLink, type LiveSession } from './link/node-link.js';
import { OwnClockCheck } from './own-clock-check.js';
import { OwnClosure } from './own-closure.js';
import { PassEvidence } from './pass-evidence.js';
import { SiteComparison, type SecondSite } from './site-comparison.js';
import { SlowPath } from './link/slow-path.js';
import { stopStatement } from './statements.js';
import { StopOrderHandler } from './stop-orders.js';
import { boundOf, hull, type TimeExchange } from './time-bound.js';
import { TimeQueries } from './time-queries.js';
import { AssumedSlew } from './tokens/assumed-slew.js';
import type { Comparison } from './tokens/confirmation.js';
import { TokenLog, type TokenLogStatus } from './tokens/token-log.js';
import type { FalseTime } from './unconfirmed-times.js';

export interface SessionSettings {
  readonly cluster: string;
  /** Name and version of the TSA's software, for the records; at most 64 characters. */
  readonly software: string;
  /** Node names, nearest first. */
  readonly nodes: readonly string[];
  /** Planned time between two audits; null: as the policy says. */
  readonly auditEvery: DurNs | null;
  /** True if tokens take their time from the TSA's own clock, not from distributed time. */
  readonly hasOwnClock: boolean;
  /** False if the program cannot stop its TSA. Default: true. */
  readonly acknowledgesStops?: boolean;
  /** True on Linux, where a correction of the host's clock also slews the monotonic clock. */
  readonly canBeSlewed: boolean;
  /** Length of a tick. */
  readonly cadence: DurNs;
}

/** The client runs all its checks at least every this many ticks, to find clock disagreements and silent nodes. */
const TICKS_WHEN_ACTIVE = 5;
const TICKS_WHEN_IDLE = 20;

type Received<K extends SessionResponse['kind']> = Extract<SessionResponse, { readonly kind: K }>;

export class ClientSession {
  readonly #settings: SessionSettings;
  readonly #ports: ClientPorts;
  readonly #clock: DisciplinedClock;
  readonly #effects = new Effects();
  readonly #interlock: Interlock;
  readonly #stops: StopOrderHandler;
  readonly #endpoints: Endpoints;
  readonly #link: NodeLink;
  readonly #schedule: AuditSchedule;
  readonly #audits: AuditExchange;
  readonly #evidence: PassEvidence;
  readonly #slowPath: SlowPath;
  readonly #ownClock: OwnClockCheck;
  readonly #reports: DeviceReports;
  readonly #sites: SiteComparison;
  readonly #closure = new OwnClosure();
  readonly #slew: AssumedSlew;
  readonly #tokens: TokenLog;
  #isDraining = false;
  #closed = false;
  #lastStatus: InterlockStatus;

  constructor(settings: SessionSettings, ports: ClientPorts, clock: DisciplinedClock, stored: StoredStop) {
    const clocks = ports.clocks();
    const effects = this.#effects;
    const { cluster, software, cadence } = settings;
    this.#settings = settings;
    this.#ports = ports;
    this.#clock = clock;
    const interlock = new Interlock(stored, clocks);
    this.#interlock = interlock;
    const stops = new StopOrderHandler(interlock, stored, {
      store: (stop) => effects.add({ kind: 'storeStop', stop }),
      clear: () => effects.add({ kind: 'clearStop' }),
      acknowledge: (order) => this.#acknowledge(order),
      changed: (stop) => effects.notify({ kind: 'stop', stop }),
    });
    this.#stops = stops;
    const endpoints = new Endpoints(settings.nodes, () => (ports.random(1)[0] ?? 0) / 256);
    this.#endpoints = endpoints;
    const schedule = new AuditSchedule(settings.auditEvery, clocks.after);
    this.#schedule = schedule;
    const run = ports.random(16);
    const link = new NodeLink({ run, software, cadence, stop: () => interlock.stop }, endpoints, effects);
    this.#link = link;
    this.#reports = new DeviceReports(cluster, ports, link, effects);
    const sites = ports.sites ?? (() => new Map<string, string>());
    this.#sites = new SiteComparison({ sites, clock, interlock, schedule, endpoints, effects }, clocks.after);
    const evidence = new PassEvidence(ports, interlock, effects);
    this.#evidence = evidence;
    this.#slowPath = new SlowPath({ schedule, stops, endpoints, link, effects });
    const components = { ports, schedule, interlock, stops, endpoints, link, evidence, effects };
    const isClockSettled = (now: MonoNs): boolean =>
      !clock.isWithheld && (settings.hasOwnClock || clock.isSettled(now));
    this.#slew = new AssumedSlew(clock.ratePpb, settings.canBeSlewed);
    this.#tokens = new TokenLog(ports, effects, clock.ratePpb, this.#slew);
    const isHeldBack = (now: MonoNs): boolean =>
      this.#isDraining || this.#tokens.holdsAuditsBack(clock.proven(now)?.earliest ?? null);
    const beforeRequest = (now: MonoNs): void => this.#sendLists(now, true);
    const hostReport = (limit: DurNs, now: MonoNs): HostReport => ({
      uptime: ports.clocks().uptime ?? undefined,
      wrongClock:
        this.#sites.status === 'agrees' || !this.#sites.hasSeveralSites()
          ? this.#ownClock.provenError(limit, now)
          : undefined,
    });
    this.#audits = new AuditExchange(
      { cluster, run },
      { ...components, slowPath: this.#slowPath, isClockSettled, isHeldBack, hostReport, beforeRequest },
    );
    this.#ownClock = new OwnClockCheck(ports.ownClock, clock, interlock, schedule);
    this.#lastStatus = interlock.status(clocks);
  }

  get interlock(): Interlock {
    return this.#interlock;
  }

  get secondSite(): SecondSite {
    return this.#sites.status;
  }

  tokenLog(): TokenLogStatus {
    return this.#tokens.status(this.#ports.clocks().after);
  }

  get limit(): DurNs | null {
    return this.#ownClock.limit;
  }

  /** Has no effects, so a listener may call it. The next tick takes it up. */
  stateClosure(code: string | null): void {
    this.#closure.stated = code;
  }

  /**
   * Checks that a time-stamp may be issued now. The TSA's clock is checked again, because the token will
   * carry the clock's current time, and not that of the last tick.
   * @throws InterlockClosedError
   */
  assertMayIssue(): Permission {
    const clocks = this.#ports.clocks();
    this.#ownClock.compare(clocks.after);
    return this.#interlock.assertMayIssue(clocks);
  }

  /**
   * Call this when `assertMayIssue` has thrown. That check may have found the TSA's clock ahead, which casts
   * suspicion on earlier tokens. The suspicion must be stored at once, in case the program is killed before
   * the next tick.
   * @returns the writes to carry out, and no notifications
   */
  refused(): readonly ClientEffect[] {
    // After a suspend, the host's clock is ahead of distributed time too, but that says nothing against the
    // earlier tokens.
    if (!this.#interlock.hasUntakenJump) this.#storeContradictions();
    return this.#effects.take();
  }

  handle(event: ClientEvent): readonly ClientEffect[] {
    // Read the clocks before anything else, because the arrival times of a probe (T2) and of a time answer
    // (T4) are measurements.
    const own = event.kind === 'received' && event.message.kind === 'probe' ? this.#ports.ownClock() : null;
    const clocks = this.#ports.clocks();
    if (event.kind === 'tick') this.#interlock.tick(clocks, this.#settings.cadence, event.ticks);
    else this.#interlock.observe(clocks);
    const now = clocks.after;
    this.#handleClockJump(now);
    if (!this.#closed || isAboutStoring(event)) this.#dispatch(event, now, own);
    this.#storeContradictions();
    this.#notifyInterlockChange(clocks);
    return this.#effects.take();
  }

  /**
   * Whether this tick needs handling. Skipping idle ticks saves much work in a program with hundreds of clients.
   * @param ticks number of ticks since the last one that was handled
   */
  isDue(ticks: number, clocks: LocalClocks): boolean {
    // A jump is handled at once, because the program may read the time at any moment.
    if (ticks >= (this.#isIdle() ? TICKS_WHEN_IDLE : TICKS_WHEN_ACTIVE) || this.#interlock.hasJumped(clocks))
      return true;
    const now = clocks.after;
    const { session } = this.#link;
    if (session === null) return this.#link.isDue(now);
    const { queries, askAgainAt } = session;
    if (this.#isTimeQueryDue(queries, now) || this.#schedule.due(now) || this.#sites.isHedgeDue(now))
      return true;
    if (askAgainAt !== null && askAgainAt <= now) return true;
    // Report promptly when the interlock opens or closes, because the program may be waiting for that.
    return this.#lastStatus.open ? this.#lastStatus.permission.until <= now : this.#interlock.mayOpen(now);
  }

  /**
   * Whether the session is healthy and no response is pending. A client with its own clock is never idle, so that the clock is checked more
   * often.
   */
  #isIdle(): boolean {
    const { session } = this.#link;
    if (session === null || !this.#lastStatus.open || this.#settings.hasOwnClock || this.#tokens.hasLists)
      return false;
    return this.#schedule.underWay === null && session.queries.areAnswered && session.watch.isContent;
  }

  /** No time query is sent during a measurement, because a correction would make the readings inconsistent. */
  #isTimeQueryDue(queries: TimeQueries, now: MonoNs): boolean {
    const isWanted = queries.due(now) || this.#tokens.isComparisonDue(now) || this.#closure.hasNews;
    return isWanted && !this.#schedule.isMeasured;
  }

  #dispatch(event: ClientEvent, now: MonoNs, own: OwnReading | null): void {
    switch (event.kind) {
      case 'tick':
        this.#onTick(event.ticks, now);
        break;
      case 'received':
        if (this.#link.isCurrent(event.link)) this.#onMessage(event.message, now, own);
        break;
      case 'linkLost':
        this.#linkLost(event.link, event.failure, now);
        break;
      case 'stopStored':
        this.#stops.stored(event.order);
        break;
      case 'stopNotStored':
        this.#stops.notStored(event.order, now);
        this.#effects.error(
          'STOP_NOT_STORED',
          `stop order ${event.order} could not be stored`,
          true,
          event.cause,
        );
        break;
      case 'certificateStored':
        this.#evidence.stored(event.certificate, now);
        this.#tokens.certified(event.certificate, now);
        break;
      case 'certificateNotStored':
        this.#evidence.notStored(event.cause, now);
        break;
      case 'surveyed':
        this.#endpoints.surveyed(event.node, event, this.#link.session?.node ?? null, now);
        this.#slowPath.surveyed(event.node, event, now);
        break;
      case 'timeAnswered':
        this.#onOtherSiteAnswered(event, now);
        break;
      case 'located':
        this.#endpoints.measured(event.node, event.roundTrip);
        break;
      case 'unanswered':
        this.#endpoints.unanswered(event.node);
        break;
      case 'nodesChanged':
        this.#endpoints.setNodes(event.nodes);
        if (this.#sites.status === 'unreachable') this.#sites.scheduleNow();
        break;
      case 'storeUser':
        this.#interlock.storeUsedBy(event.other);
        if (event.other !== null) this.#effects.error('STORE_IN_USE', storeInUse(event.other), true);
        else this.#schedule.scheduleNow(now);
        this.#link.setOwnsStore(event.other === null);
        break;
      case 'slewJudged':
        this.#slew.judged(event.isLimited, now);
        if (this.#interlock.setFastSlew(event.slew)) this.#schedule.scheduleNow(now);
        break;
      case 'announce':
        this.#reports.announce(event.certificates, event.signerProblem);
        break;
      case 'tokenFault':
        this.#reports.addFault(event.fault);
        break;
      case 'auditNow':
        this.#schedule.scheduleNow(now);
        break;
      case 'wrongTokens':
        this.#reports.setWrongTokens(event.report);
        break;
      case 'journalRead':
        this.#ownClock.unconfirmed.inherit(
          this.#tokens.restore(event, this.#interlock.timeSuspended, now).map(({ time }) => time),
        );
        break;
      case 'recordTokens':
        this.#tokens.record(event.request, event.tokens, this.#interlock.timeSuspended, now);
        break;
      case 'tokensAppended':
        this.#tokens.appended(event.failure, now);
        this.#sendLists(now);
        break;
      case 'drain':
        this.#interlock.finish();
        this.#isDraining = true;
        this.#tokens.drain(now);
        this.#sendLists(now);
        break;
      case 'close':
        this.#interlock.finish();
        this.#link.hangUp();
        this.#closed = true;
        this.#evidence.finish();
        break;
    }
  }

  // ---- time passes -------------------------------------------------------------------------------------------------

  #onTick(ticks: number, now: MonoNs): void {
    this.#audits.detectOwnDelay(this.#settings.cadence, ticks, now);
    this.#stops.tick(now);
    this.#evidence.tick(now);
    this.#sites.tick(now);
    this.#ownClock.compare(now);
    const { session } = this.#link;
    if (session === null) this.#link.tick(ticks, now);
    else this.#maintainSession(session, now);
  }

  /** Reacts to a clock jump, which the interlock may have found earlier, during `assertMayIssue`. */
  #handleClockJump(now: MonoNs): void {
    const jump = this.#interlock.takeJump();
    if (jump === null) return;
    this.#effects.error('CLOCK_JUMPED', jump.detail, true);
    this.#clock.forget();
    this.#sites.forget();
    if (!jump.isStall) this.#tokens.clockJumped(now);
    this.#reportSuspectedPause();
    this.#ownClock.unconfirmed.forgetReading();
    this.#ownClock.setLimit(null);
    this.#link.session?.queries.forget(now);
    this.#schedule.scheduleNow(now);
  }

  #maintainSession(session: LiveSession, now: MonoNs): void {
    const { node, queries } = session;
    // Stay with a node that alone knows of a stop order, because any other node would lift the stop. If the
    // connection is dead, its keepalive ends it.
    if (!this.#stops.isKnownHereAlone && queries.hasTimedOut(now)) {
      this.#link.leave(now, 'DEADLINE_EXCEEDED', `${node} does not answer time queries`);
      return;
    }
    if (this.#failOverIfNeeded(session, now)) return;
    if (this.#isTimeQueryDue(queries, now)) {
      if (this.#tokens.isComparisonDue(now)) {
        // Half a tick early, or a tick that comes a moment too soon would put the comparison off by a whole tick.
        const interval = this.#slew.comparisonInterval(session.policy.limit, now);
        this.#tokens.comparisonBegun(now + interval - this.#settings.cadence / 2n);
        // The answer to this time query then begins a comparison with the other sites.
        this.#sites.scheduleNow();
      }
      const nonce = this.#ports.random(16);
      queries.asked(nonce, this.#ports.clocks().after);
      const closure = this.#closure.tell();
      this.#link.send({ kind: 'timeQuery', nonce, ...(closure !== undefined && { closure }) });
    }
    const time = this.#clock.proven(now);
    // Send no reports during a measurement, because signing them would delay the answer to a probe.
    if (time !== null && !this.#schedule.isMeasured) this.#reports.sendIfDue(session, time.earliest, now);
    this.#sendLists(now);
    this.#audits.askAgainIfDue(session, now);
    this.#audits.requestIfDue(session, now);
  }

  /**
   * Sends the lists of token hashes that are due, unless a measurement is under way.
   * @param isFlushed also sends the tokens that do not fill a list
   */
  #sendLists(now: MonoNs, isFlushed = this.#isDraining): void {
    if (isFlushed) this.#tokens.flush();
    const { session } = this.#link;
    if (session === null || this.#schedule.isMeasured) return;
    const time = this.#clock.proven(now)?.earliest ?? null;
    for (const list of this.#tokens.takeDueLists(time, this.#schedule.interval(session.policy), now))
      this.#reports.send(session.device, list);
  }

  #failOverIfNeeded({ node, policy, watch }: LiveSession, now: MonoNs): boolean {
    const stalled = this.#schedule.stalled(policy, now);
    if (this.#stops.isKnownHereAlone) {
      // Give up a stalled audit: it was requested before the stop, and so could not open the interlock
      // anyway.
      if (stalled) this.#schedule.abandon(now);
      watch.stopSearch();
      return false;
    }
    if (!this.#endpoints.has(node)) {
      this.#link.leave(now, 'SESSION_ENDED', `${node} is no longer a member of the cluster`);
      return true;
    }
    const lists = this.#tokens.isStalled(now) ? 'the token lists' : null;
    const decision = watch.decide(stalled ? 'the audit' : lists, now);
    if (decision.kind === 'leave') {
      this.#link.leave(now, decision.code, decision.detail, decision.successor);
      return true;
    }
    if (decision.kind === 'survey') this.#effects.add({ kind: 'survey' });
    const unfitReason = watch.takeUnfitReason(now);
    if (unfitReason !== null)
      this.#effects.error(unfitReason, `neither ${node} nor any other node can certify now`, true);
    return false;
  }

  // ---- messages ----------------------------------------------------------------------------------------------------

  #onMessage(message: SessionResponse, now: MonoNs, own: OwnReading | null): void {
    const { session } = this.#link;
    if (message.kind === 'welcome') this.#onWelcome(message, now);
    else if (message.kind === 'goingAway') this.#link.leave(now, message.reason, 'the node is going away');
    else if (message.kind === 'inLine') this.#onQueued(message.expected);
    // A restriction takes effect even before Welcome.
    else if (message.kind === 'stopOrder')
      this.#stops.ordered({ order: message.order, reason: message.reason });
    else if (session !== null) this.#onSessionMessage(session, message, now, own);
  }

  #onSessionMessage(
    session: LiveSession,
    message: Exclude<SessionResponse, Received<'welcome' | 'inLine' | 'goingAway' | 'stopOrder'>>,
    now: MonoNs,
    own: OwnReading | null,
  ): void {
    switch (message.kind) {
      case 'otherProgram':
        this.#effects.error(
          'CERTIFICATE_SHARED',
          `another program opened a session at ${message.node} with the certificate of this TSA`,
          false,
        );
        break;
      case 'time':
        this.#onTimeResponse(session, message, now);
        break;
      case 'probe':
        this.#audits.probed(message, own, now);
        break;
      case 'readingsRequest':
        this.#audits.signReadings(session, message, now);
        break;
      case 'outcome':
        this.#audits.outcome(session, message, now);
        break;
      case 'stopRelease':
        this.#released(message.order, now);
        break;
      case 'policyChanged':
        session.policy = message.policy;
        this.#schedule.replan(message.policy, now);
        // The answer to this query compares the TSA's clock with the new limit.
        session.queries.replan(this.#schedule.interval(message.policy), now);
        break;
      case 'tokenListOutcome':
        this.#tokens.answered(session.device, message, now);
        this.#sendLists(now);
        break;
      case 'deviceState':
        this.#tokens.setQuota(session.node, message.tokenLog, this.#endpoints.ranked().length);
        this.#reports.recorded(session, message);
        this.#interlock.setServiceEnded(message.serviceEnded === true);
        this.#effects.notify(message);
        break;
      case 'rootDistrusted': // verified by ./directory.ts
      case 'members': // verified by ./directory.ts, and comes back as `nodesChanged`
      case 'notice': // handled outside the session, in ../notice-inbox.ts
        break;
    }
  }

  #onQueued(expected: DurNs): void {
    const node = this.#link.onQueued(expected);
    if (node !== null && this.#sites.status === 'pending') this.#sites.queuedAt(node);
  }

  #onWelcome(welcome: Received<'welcome'>, now: MonoNs): void {
    const { stop: obeyed } = this.#interlock;
    // Silence is no release, because the node may have lost the record of the stop.
    if (obeyed !== null && welcome.stop === null && welcome.released?.order !== obeyed.order) {
      const detail = `${welcome.node} names neither stop order ${obeyed.order} nor its release, so the stop stands; that node may run a program that is too old`;
      this.#link.leave(now, 'STOP_NOT_ON_RECORD', detail);
      return;
    }
    const every = this.#schedule.interval(welcome.policy);
    const queries = new TimeQueries(this.#clock, every, this.#settings.hasOwnClock, now);
    const session = this.#link.onWelcome(welcome, queries, now);
    if (session === null) return;
    this.#tokens.sessionOpened(now);
    this.#schedule.replan(welcome.policy, now);
    if (welcome.stop !== null) this.#stops.ordered(welcome.stop);
    else if (obeyed === null) this.#interlock.confirmNoStop();
    else this.#released(obeyed.order, now);
    this.#audits.resume(session, now);
    this.#maintainSession(session, now);
  }

  #released(order: number, now: MonoNs): void {
    this.#stops.released(order);
    this.#schedule.scheduleNow(now);
  }

  #linkLost(link: number, failure: LinkFailure | null, now: MonoNs): void {
    // The TAA holds this device after a recovery. A lease from before the recovery may still be running, but
    // the TAA's log says that the device is stopped, so close the interlock.
    if (failure?.code === 'CLIENT_HELD' && this.#link.isCurrent(link)) {
      this.#interlock.held();
      this.#schedule.scheduleNow(now);
    }
    this.#link.lost(link, failure, now);
  }

  #onTimeResponse(session: LiveSession, message: Received<'time'>, now: MonoNs): void {
    const { node, policy, queries, watch } = session;
    this.#clock.setLimit(policy.limit);
    const answer = queries.answered(message, now);
    if (answer === null) return;
    this.#endpoints.measured(node, answer.roundTrip);
    const reason = clockReason(message.clockState) ?? (message.uncertified ? 'NO_QUORUM' : null);
    this.#endpoints.setFitness(node, reason === null, now);
    if (watch.setFitness(reason, now) && this.#schedule.onNodeRecovered(now))
      this.#audits.resume(session, now);
    if (answer.result === 'contradicts') {
      this.#interlock.timeContradicts(`the time of ${node} contradicts what was distributed before`);
      queries.restartBurst(now);
      if (!this.#clock.isWithheld) this.#sites.scheduleNow();
    }
    if (answer.result !== 'notServing' && answer.result !== 'impossible')
      this.#onClaim(session, { ...message, sent: answer.sent, arrived: now });
    if (answer.result === 'first') this.#ownClock.setLimit(null);
    if (answer.result === 'agrees' || answer.result === 'contradicts') {
      this.#ownClock.setLimit(policy.limit);
      this.#ownClock.compare(now);
    }
    this.#slowPath.timeAnswered(session, answer, now);
    if (this.#link.isCurrent(session.id)) this.#audits.requestIfDue(session, now);
  }

  /** Handles the time that the session's node has just told, before another site has confirmed it. */
  #onClaim({ node, policy }: LiveSession, exchange: TimeExchange): void {
    const { sent: askedAt, arrived: now } = exchange;
    this.#sites.claimed(node, askedAt, this.#schedule.interval(policy), now);
    const claim = this.#clock.claim(now);
    if (claim === null) return;
    if (this.#sites.hasSeveralSites()) this.#compared({ askedAt, time: claim, onlyNode: node }, now);
    else this.#compared({ askedAt, time: this.#timeOfOnlySite(claim, exchange), onlyNode: null }, now);
    this.#settleInheritedByOneSite(now);
  }

  /**
   * The claim is narrowed by earlier answers, so it may miss the true time while the clock is slewed fast. The newest answer does not. With
   * several sites, the answer of the second site serves that purpose.
   */
  #timeOfOnlySite(claim: TaiInterval, exchange: TimeExchange): TaiInterval {
    if (!this.#slew.isUnlimitedSince(exchange.arrived)) return claim;
    return hull(claim, boundOf(exchange, this.#clock.ratePpb) ?? claim);
  }

  /**
   * Checks the times of earlier tokens against the time that nodes have just told. One node alone can only
   * raise a suspicion. A fault is reported only once the time rests on two sites, or on the only site that
   * the cluster has.
   */
  #compared(comparison: Comparison, now: MonoNs): void {
    this.#tokens.compared(comparison, now);
    this.#sendLists(now);
    this.#ownClock.pause.compared(comparison.time, now);
    if (comparison.onlyNode !== null) return;
    const found = this.#ownClock.unconfirmed.settle(comparison.time, now);
    // A pause of this machine needs no report if all tokens are recorded, because the wrong ones are then
    // refuted one by one.
    if (found !== null && !(found.isPause && this.#reports.recordsAllTokens)) this.#reportFalseTime(found);
    if (found === null) this.#reportSuspectedPause();
    else this.#ownClock.pause.take();
    this.#settleInherited(comparison.time);
  }

  /** Stores every new sign that earlier tokens had a wrong time, so that a restart does not lose it. */
  #storeContradictions(): void {
    if (this.#closed) return;
    const { isAhead, pause } = this.#ownClock;
    this.#tokens.markContradicted(isAhead);
    if (isAhead) pause.suspect();
    this.#reports.setSuspected(pause.fault === null || this.#reports.recordsAllTokens ? null : pause.fault);
  }

  /**
   * Reports a suspected pause of this machine as a fault. Call it when nothing can clear the suspicion any
   * more.
   */
  #reportSuspectedPause(): void {
    const fault = this.#ownClock.pause.take();
    if (fault !== null && !this.#reports.recordsAllTokens) this.#reportFalseTime({ fault, isPause: true });
  }

  /**
   * Checks the tokens that an earlier run left unrecorded against the time of one site, if no second site can
   * be reached. The check cannot wait: those tokens are being recorded now, and the TSA's clock may be
   * corrected before a second site answers.
   */
  #settleInheritedByOneSite(now: MonoNs): void {
    const time = this.#sites.status === 'unreachable' ? this.#clock.proven(now) : null;
    if (time !== null) this.#settleInherited(time);
  }

  #settleInherited(time: TaiInterval): void {
    const own = this.#ports.ownClock();
    const { uptime } = this.#ports.clocks();
    const { session } = this.#link;
    if (own === null || uptime === null || session === null) return;
    const found = this.#ownClock.unconfirmed.settleInherited(time, own.tai, uptime, session.policy.limit);
    if (found !== null) this.#reportFalseTime(found);
  }

  #reportFalseTime(found: FalseTime): void {
    this.#reports.addOwnFault(found.fault);
    const error = `was off by at least ${found.fault.offset / NS_PER_MS} ms`;
    if (found.isPause)
      this.#effects.error('CLOCK_JUMPED', `this machine seems to have been paused: its clock ${error}`, true);
    else
      this.#effects.error(
        'FALSE_TIME_FOLLOWED',
        `the clock of this TSA followed a false time, and ${error}`,
        false,
      );
  }

  #onOtherSiteAnswered(event: Extract<ClientEvent, { kind: 'timeAnswered' }>, now: MonoNs): void {
    const majority = this.#sites.answered(event, now);
    if (majority !== null)
      this.#compared({ askedAt: majority.askedAt, time: majority.time, onlyNode: null }, now);
    else this.#settleInheritedByOneSite(now);
    const { session } = this.#link;
    if (session === null) return;
    if (majority !== null) this.#ownClock.setLimit(session.policy.limit);
    this.#ownClock.compare(now);
    if (majority?.outvoted?.node === session.node && !this.#stops.isKnownHereAlone)
      this.#link.leave(now, 'NODE_OUTVOTED', majority.outvoted.detail);
    else this.#audits.requestIfDue(session, now);
  }

  #acknowledge(order: number): void {
    if (this.#link.session === null || this.#settings.acknowledgesStops === false) return;
    const stoppedAt = this.#ports.ownClock()?.tai ?? null;
    const statement = stopStatement(this.#settings.cluster, order, stoppedAt);
    const signature = this.#ports.sign(statement);
    this.#link.send({ kind: 'stopAcknowledgement', order, statement, signature });
  }

  #notifyInterlockChange(clocks: LocalClocks): void {
    const status = this.#interlock.status(clocks);
    this.#closure.update(status, clocks.after);
    const before = this.#lastStatus;
    this.#lastStatus = status;
    if (sameStatus(before, status)) return;
    // No audit ends this closure, so a program that only waits for its permission must hear of it too.
    const slew = !status.open && status.code === 'CHRONY_SLEW' ? this.#interlock.fastSlew : null;
    if (slew !== null) this.#effects.error('CHRONY_SLEW', `${slew.reason}; ${slew.remedy}`, false);
    this.#effects.notify({ kind: 'interlock', status });
  }
}

/** A renewed permission does not count as a change of status; a different reason for being closed does. */
function sameStatus(a: InterlockStatus, b: InterlockStatus): boolean {
  if (a.open || b.open) return a.open === b.open;
  return a.code === b.code && a.reason === b.reason && a.remedy === b.remedy;
}

/** Only the results of writes are still handled after `close`. */
const isAboutStoring = ({ kind }: ClientEvent): boolean =>
  kind === 'certificateStored' || kind === 'certificateNotStored' || kind === 'tokensAppended';
