/**
 * Begins this node's audits by token when ./schedule.ts gives this node the turn, and proposes the results. From there on, such audits are
 * confirmed and certified like all others. A failed audit waits in the spool until it is recorded. Nothing else has to survive a restart.
 */

import type { StateMachineEvent } from '#state-machine/api.js';
import { ROUNDS_TO_CONFIRM } from '#state-machine/audits/issuance.js';
import type { Device, MeasurementFacts, TokenDevice } from '#state-machine/model.js';
import { isRestricting } from '#state-machine/token-audits/evidence.js';
import { judgeTokens } from '#state-machine/token-audits/verdict.js';
import { equalBytes } from '#base/bytes.js';
import { safeText } from '#base/safe-text.js';
import { clamp, durNs, MINUTE, NS_PER_MS, NS_PER_S, type ClockReading } from '#base/time/types.js';
import { OPEN_END } from '#evidence/doubts/doubt.js';
import { hasFeature } from '#evidence/features.js';
import type { NodeContext } from '../components.js';
import { CheckAlarm } from '../health/check-alarm.js';
import { ErrorBoundary } from '../health/contained-faults.js';
import { measuringRefusal } from '../health/impairments.js';
import { MAX_DURATION, TokenAuditRun, type TokenAuditResult } from './measurement.js';
import { backOff, isRateLimit, RATE_LIMIT_REMEDY, retryAfterIn } from './back-off.js';
import { auditorsInOrder, dueIn, turnLength, turnsToWait } from './schedule.js';
import { requestProfile, type TsaProblem, type TsaTransport } from './transport.js';
import { UnitRotation, type Round } from './unit-rotation.js';
import { maxTokensFor } from '#state-machine/policy.js';

/** Audits that one node runs at once. Most of them aim at the same instant, and each response delays the others a little. */
const MAX_RUNNING = 32;
/** Turns also depend on which nodes are heard, which no event announces. */
const SCAN_EVERY = NS_PER_S;
/** A scan visits every device, so events cause no more than one in this time. */
const MIN_SCAN_PAUSE = 50n * NS_PER_MS;

/** How long a failed audit or a wrong signer is proposed before version 9. After that, its checkpoint is no longer recent. */
const PROPOSE_FOR = 2n * MINUTE;
const RETRY_PAUSE = durNs(100n * NS_PER_MS);

/** The next audit of one device. Times are monotonic. */
interface NextAudit {
  /** It is planned anew when this value changes: the last audit, the URL or the interval. */
  readonly key: string;
  due: bigint;
  /** Set if this node goes on with its own round, and so waits for no turn. */
  round: Round | null;
  /** Not null from its first request until its proposal is answered. */
  cancel: (() => void) | null;
}

export class TokenAuditScheduler {
  readonly #node: NodeContext;
  readonly #transport: TsaTransport;
  readonly #next = new Map<string, NextAudit>();
  /** The last failure that was logged for each device, so that a TSA that stays down is logged once. */
  readonly #logged = new Map<string, { readonly kind: string; readonly alarm: CheckAlarm }>();
  readonly #rotations = new Map<string, UnitRotation>();
  /** By device, the rest of this node's round, and the seed of the audit that must be on record first. */
  readonly #rounds = new Map<string, Round & { readonly after: Uint8Array }>();
  /** By URL, until when the TSA has asked this node not to ask again. */
  readonly #retryAt = new Map<string, bigint>();
  #scanned = 0n;
  #scanAt = 0n;
  /** Since when this node can audit. Without it, all nodes would begin at once after an outage. */
  #ableSince: bigint | null = null;
  #isStopped = false;

  constructor(node: NodeContext, transport: TsaTransport) {
    this.#node = node;
    this.#transport = transport;
  }

  applied(event: StateMachineEvent): void {
    const isConcerned =
      event.kind === 'measured'
        ? event.audit.facts.tokenAudit !== undefined
        : 'device' in event && event.device.tokenAudit !== undefined;
    if (isConcerned) this.#scanAt = this.#scanned + MIN_SCAN_PAUSE;
    if (event.kind !== 'measured') return;
    const { device, facts, judgement } = event.audit;
    const key = facts.tokenAudit?.unitKey;
    if (key !== undefined) this.#rotationOf(device).answered(key, this.#node.env.mono(), judgement.verdict);
  }

  #rotationOf(device: string): UnitRotation {
    const rotation = this.#rotations.get(device) ?? new UnitRotation();
    this.#rotations.set(device, rotation);
    return rotation;
  }

  #spacingOf({ tokenAudit }: AuditedDevice): bigint {
    return this.#transport.profileFor?.(tokenAudit.url)?.spacing ?? 0n;
  }

  advance(): void {
    const now = this.#node.env.mono();
    if (this.#isStopped || now < this.#scanAt) return;
    this.#scanned = now;
    this.#scanAt = now + SCAN_EVERY;
    const devices = this.#node.components().stateMachine.devices().filter(isAudited);
    const ids = new Set(devices.map(({ id }) => id));
    for (const id of this.#next.keys()) if (!ids.has(id)) this.#forget(id);
    for (const id of this.#logged.keys()) if (!ids.has(id)) this.#callOff(id);
    if (devices.length > 0) this.#scan(devices, this.#node.env.clockReading());
  }

  stop(): void {
    this.#isStopped = true;
    for (const id of this.#next.keys()) this.#forget(id);
  }

  #forget(device: string): void {
    this.#next.get(device)?.cancel?.();
    this.#next.delete(device);
  }

  #scan(devices: readonly AuditedDevice[], reading: ClockReading): void {
    const checkpoint = this.#checkpointIfAble(reading);
    if (checkpoint === null) {
      this.#ableSince = null;
      this.#scanAt = reading.mono + SCAN_EVERY / 4n;
      return;
    }
    const ableSince = (this.#ableSince ??= reading.mono);
    const planned = devices.map((device) => ({ device, next: this.#plan(device, reading) }));
    let running = planned.filter(({ next }) => next.cancel !== null).length;
    const waiting = planned.filter(({ next }) => next.cancel === null && next.due < this.#scanAt);
    // The longest overdue come first, so that TSAs that hang cannot keep the others waiting for ever.
    for (const { device, next } of waiting.sort((a, b) => Number(a.next.due - b.next.due))) {
      const wait = next.due > reading.mono || next.round !== null ? 0n : this.#waitForTurn(device, reading);
      if (wait === null) continue;
      const begins = (next.due > ableSince ? next.due : ableSince) + wait;
      if (begins > reading.mono) this.#scanAt = clamp(begins, 0n, this.#scanAt);
      else if (running++ < MAX_RUNNING) {
        const boundary = this.#boundaryOf(device, next);
        boundary.run(() => this.#begin(device, next, checkpoint, boundary));
      }
    }
  }

  /** The note that the imprints bind; null while tokens would be spent on an audit that cannot be recorded or judged. */
  #checkpointIfAble(reading: ClockReading): Uint8Array | null {
    const { raft, caughtUp, publication } = this.#node.components();
    const isAble =
      raft.status().leader !== null &&
      caughtUp.isReached &&
      !this.#node.condition.has('NOT_PUBLISHED') &&
      reading.leap !== 'inProgress' &&
      measuringRefusal(this.#node, reading) === null;
    return isAble ? (publication.newest()?.note ?? null) : null;
  }

  #plan(device: AuditedDevice, { mono, best }: ClockReading): NextAudit {
    const { stateMachine } = this.#node.components();
    const { interval } = stateMachine.policyFor(device);
    const key = `${device.lastSequence} ${interval} ${device.tokenAudit.url}`;
    const known = this.#next.get(device.id);
    if (known?.key === key) return known;
    this.#forget(device.id);
    const last = stateMachine.audit(device.id, device.lastSequence);
    const own = this.#rounds.get(device.id);
    this.#rounds.delete(device.id);
    const round =
      own !== undefined && equalBytes(own.after, last?.facts.seed ?? new Uint8Array(0)) ? own : null;
    const pause =
      last === undefined || round !== null
        ? 0n
        : dueIn(last, interval, best, this.#backOff(device, interval));
    const spacing = last === undefined ? 0n : this.#spacingOf(device);
    const due = this.#notBeforeRetry(device, mono + (pause > spacing ? pause : spacing));
    const next = { key, due, round, cancel: null };
    this.#next.set(device.id, next);
    return next;
  }

  #backOff({ id, lastSequence, tokenAudit }: AuditedDevice, interval: bigint): bigint {
    const { stateMachine } = this.#node.components();
    return backOff((age) => {
      const facts = stateMachine.audit(id, lastSequence - age)?.facts;
      return facts !== undefined && equalBytes(facts.session, tokenAudit.session)
        ? facts.tokenAudit
        : undefined;
    }, interval);
  }

  #notBeforeRetry({ tokenAudit }: AuditedDevice, due: bigint): bigint {
    const retryAt = this.#retryAt.get(tokenAudit.url) ?? due;
    return retryAt > due ? retryAt : due;
  }

  /** How long after the audit is due this node begins; null if it is not among the auditors. */
  #waitForTurn(device: AuditedDevice, { mono }: ClockReading): bigint | null {
    const { options, clusterTime, components } = this.#node;
    const { stateMachine } = components();
    const auditors = stateMachine.membership().current.members.filter(({ kind }) => kind === 'full');
    const last = stateMachine.audit(device.id, device.lastSequence);
    const lastSite = last === undefined ? null : (stateMachine.member(last.node)?.site ?? null);
    const order = auditorsInOrder(
      auditors,
      lastSite,
      device.lastSequence + parseInt(device.id.slice(-2), 16),
    );
    const serving = clusterTime.serving(mono);
    const turns = turnsToWait(options.node, order, lastSite, (node) => serving.includes(node));
    const { interval } = stateMachine.policyFor(device);
    // A second node must not ask during the pauses of the first.
    const spacing = this.#spacingOf(device);
    const turn = turnLength(interval, auditors.length) + (spacing === 0n ? 0n : MAX_DURATION + spacing);
    return turns === null ? null : BigInt(turns) * turn;
  }

  #begin(device: AuditedDevice, next: NextAudit, checkpoint: Uint8Array, boundary: ErrorBoundary): void {
    const { env, options, run, components } = this.#node;
    const { stateMachine } = components();
    const { url, session } = device.tokenAudit;
    const inForce = () => stateMachine.unitsInForce(stateMachine.device(device.id) ?? device);
    const policy = stateMachine.policyFor(device);
    const criteria = { policy, taaStop: stateMachine.policy().taaStop, barred: null };
    const last = stateMachine.audit(device.id, device.lastSequence);
    const version = stateMachine.stateMachineVersion();
    const rotation = this.#rotationOf(device.id);
    const units = {
      keys: hasFeature(version, 'unitRounds') ? inForce().map(({ spki }) => spki) : [],
      interval: policy.interval,
    };
    const round =
      next.round ?? rotation.begin(units, maxTokensFor(stateMachine.policy(), device), env.mono());
    const isSpaced = this.#spacingOf(device) > 0n;
    next.round = null;
    const plan = {
      ...requestProfile(this.#transport, url, version),
      url,
      version,
      binding: {
        cluster: options.genesis.clusterId,
        node: options.node,
        run,
        device: device.id,
        session,
        request: device.lastSequence,
        seed: env.random(16),
        checkpoint,
      },
      units: inForce,
      seekFor: policy.interval / 3n,
      wanted: round.wanted,
      isFrugal: round.isShared || isSpaced,
      limit: policy.limit,
      maxDelay: policy.maxDelay,
      maxTokens: round.budget,
      // A failed audit stops at its first token, so its interval says too little about where to aim.
      expected:
        last?.facts.tokenAudit?.unitKey === undefined || last.judgement.verdict === 'fail'
          ? null
          : last.judgement,
      judge: (facts: MeasurementFacts) => judgeTokens(facts, criteria),
    };
    const timers = boundary.guard(env.timers);
    const audit = new TokenAuditRun(
      { ...env, timers },
      guardTransport(this.#transport, boundary),
      plan,
      (result) => {
        if (result.problem !== null) this.#retryAt.set(url, env.mono() + retryAfterIn(result.problem));
        // If nothing comes to the log, this node still spends its budget only once in an interval.
        next.due = this.#notBeforeRetry(device, env.mono() + policy.interval);
        const hasPassed = result.facts !== null && plan.judge(result.facts).verdict === 'pass';
        const rest = rotation.advance(units, round, result, env.mono());
        // With pauses, a second audit would run into the next node's turn. The units then take turns from round to round.
        if (hasPassed && rest !== null && !isSpaced)
          this.#rounds.set(device.id, { ...rest, after: plan.binding.seed });
        this.#measured(device, next, result);
      },
    );
    next.cancel = () => {
      audit.cancel();
      options.observer?.tokenAudit?.('abandoned', audit.requests);
    };
    audit.advance();
  }

  /** An audit that throws is abandoned. The next waits for an interval, because tokens may cost money. */
  #boundaryOf(device: Device, next: NextAudit): ErrorBoundary {
    const { env, faults, components } = this.#node;
    const { interval } = components().stateMachine.policyFor(device);
    const job = {
      name: `the audit by token of ${device.identity} (${device.id})`,
      consequence: 'What the audit found is not on record',
    };
    return new ErrorBoundary((thrown) => {
      faults.report(job, thrown);
      faults.attempt(job, () => next.cancel?.());
      next.cancel = null;
      next.due = env.mono() + interval;
    });
  }

  #measured(device: Device, next: NextAudit, { facts, requests, problem }: TokenAuditResult): void {
    const { env, options, components } = this.#node;
    const { stateMachine } = components();
    const judgement = facts === null ? null : stateMachine.judge(facts);
    const outcome = judgement === null ? 'abandoned' : judgement.reason || judgement.verdict;
    options.observer?.tokenAudit?.(outcome, requests);
    const finished = (): void => {
      next.cancel = null;
      this.#scanAt = this.#scanned + MIN_SCAN_PAUSE;
    };
    if (facts === null || judgement === null) {
      finished();
      return;
    }
    this.#log(device, problem);
    if (isRestricting(facts, judgement) && hasFeature(stateMachine.stateMachineVersion(), 'lastingDoubts')) {
      next.cancel = () => undefined;
      components().nodeCommands.tokenFailure(facts, ({ status }) => {
        if (status !== 'accepted') this.#warnOfLoss(facts);
        finished();
      });
      return;
    }
    const { confirmBy, taaStop } = stateMachine.policy();
    const passes = judgement.verdict === 'pass';
    const retryUntil = isRestricting(facts, judgement) ? env.mono() + PROPOSE_FOR : null;
    if (passes && confirmBy === 'peers') env.requestPeerRounds(ROUNDS_TO_CONFIRM);
    // Apply takes a pass only once cluster time has passed it, and cluster time may lag by the whole width of the leader's bound.
    const cancel = env.timers.after(durNs(passes ? 2n * taaStop : 0n), () =>
      this.#propose(facts, retryUntil, finished),
    );
    // What does not pass is proposed even if another node was faster: apply decides whether it still counts.
    next.cancel = () => {
      if (passes || this.#isStopped) cancel();
    };
  }

  /** If an election made the node drop a failed audit, the passes before and after it would vouch for a clock that was seen to be wrong. */
  #propose(facts: MeasurementFacts, retryUntil: bigint | null, done: () => void): void {
    const { env, components } = this.#node;
    if (this.#isStopped) return;
    components().nodeCommands.measure(facts, ({ status }) => {
      if (status === 'accepted' || retryUntil === null) done();
      else if (status !== 'refused' && env.mono() < retryUntil && !this.#isStopped)
        env.timers.after(RETRY_PAUSE, () => this.#propose(facts, retryUntil, done));
      else {
        this.#warnOfLoss(facts);
        done();
      }
    });
  }

  #warnOfLoss(facts: MeasurementFacts): void {
    this.#node.env.logger.notify({
      severity: 'warning',
      code: 'FAILURE_NOT_RECORDED',
      about: facts.device,
      message: `an audit by token of ${facts.device} found ${facts.tokenAudit?.failure === undefined ? 'a wrong clock' : 'a wrong signer'}, and this node could not record it. Answers about this time do not show it: tell the subscriber, and enter an incident in the register`,
    });
  }

  #log({ id, identity }: Device, problem: TsaProblem | null): void {
    const kind = problem === null ? '' : `${problem.failure} ${isRateLimit(problem)}`;
    if (kind === this.#logged.get(id)?.kind) return;
    this.#callOff(id);
    if (problem === null) return;
    const cause = safeText((problem.cause ?? problem.detail).slice(0, 500));
    // A note, because a TSA that is switched off is no fault of the cluster.
    const alarm = new CheckAlarm(problem.failure, this.#node.env.logger, 'note');
    this.#logged.set(id, { kind, alarm });
    alarm.update(
      `the audit by token of ${identity} (${id}) got no usable token: ${cause}${isRateLimit(problem) ? `. ${RATE_LIMIT_REMEDY}` : ''}`,
      id,
    );
  }

  #callOff(device: string): void {
    this.#logged.get(device)?.alarm.update(null, device);
    this.#logged.delete(device);
  }
}

const guardTransport = (transport: TsaTransport, boundary: ErrorBoundary): TsaTransport => ({
  connect: (url, timeout, done) =>
    boundary
      .guard(transport)
      .connect(url, timeout, (result) => done('failure' in result ? result : boundary.guard(result))),
});

type AuditedDevice = Device & { readonly tokenAudit: TokenDevice };

/**
 * A stopped device cannot pass, and its tokens may cost money. But it may go on issuing, and a clock that was seen wrong may fall further
 * behind, so it is sampled while its doubt is open.
 */
const isAudited = (device: Device): device is AuditedDevice =>
  device.tokenAudit !== undefined &&
  device.tokenAudit.keys.length > 0 &&
  (device.stop === null || device.unitClocks?.some(({ run }) => run?.until === OPEN_END) === true);
