/**
 * Schedules a TSA's audits while its program runs: the request numbers 1, 2, 3 …, the audit in progress, its readings, and when the next
 * audit is due. Invariant: at most one audit is in progress, and a request number means the same audit on every node. An audit whose outcome
 * is unknown is requested again under the same number, and the lease counts from the first request.
 */

import { min } from '#base/time/arithmetic.js';
import { type DurNs, type MonoNs, NS_PER_MS, NS_PER_S, durNs, monoNs } from '#base/time/types.js';
import type { AuditPolicyMessage } from '#platform/wire/messages.js';
import type { ProbeReading } from './statements.js';

/** Shortest time without progress after which an audit is taken to another node. */
const MIN_STALL_TIMEOUT: DurNs = durNs(2n * NS_PER_S);
/** First pause after an audit that was not passed; doubled each time, up to the planned interval. */
const FIRST_RETRY: DurNs = durNs(200n * NS_PER_MS);
/** However long the pauses have grown, one more audit is due this long before the lease ends. That is enough to get its certificate. */
const LAST_ATTEMPT: DurNs = durNs(5n * NS_PER_S);
/**
 * A slow audit may fill its whole interval, and no time query is sent meanwhile. This pause before the next audit is long enough to find a
 * faster node: by a query, a survey and another query.
 */
const PAUSE_AFTER_SLOW_AUDIT: DurNs = durNs(8n * NS_PER_S);
/** Maximum number of probes answered per audit. */
const MAX_PROBES = 64;
/** Inconclusive audits in a row before another node is tried; doubled each time. */
const INCONCLUSIVE_BEFORE_SWITCH = 3;
/** Audits that are remembered, so that a late outcome can be matched with its request. */
const RECENT_AUDITS = 16;

export interface RequestedAudit {
  readonly request: number;
  /** The interlock's epoch at the first request. */
  readonly epoch: number;
  readonly requestedAt: MonoNs;
  /** The policy's time between two audits, at the first request. */
  readonly interval: DurNs;
  /** All statements that were signed for this request, on any node. */
  readonly statements: Uint8Array[];
  /** True once the outcome was received; a repeated outcome is ignored. */
  settled: boolean;
}

/** `tooSlow`: undecided, because the round trips were too long. */
export type AuditResult = 'passed' | 'failed' | 'undecided' | 'tooSlow';

interface ActiveAudit {
  readonly audit: RequestedAudit;
  readings: ProbeReading[];
  progressAt: MonoNs;
  signedAt: MonoNs | null;
  /** How often a node answered that the outcome is unknown. */
  unknown: number;
  /** The current node was asked twice and does not know the outcome. */
  lost: boolean;
}

export class AuditSchedule {
  readonly #every: DurNs | null;
  readonly #recent = new Map<number, RequestedAudit>();
  #lastRequest = 0;
  #active: ActiveAudit | null = null;
  #next: MonoNs;
  #retry: DurNs = FIRST_RETRY;
  /** When the last audit ended as too slow; null if it did not, or the path has been fast since. */
  #slowSince: MonoNs | null = null;
  /** When the lease of the last pass ends; null before the first pass, and after a failure. */
  #leaseEnd: MonoNs | null = null;
  #expectedDuration: DurNs | null = null;
  #inconclusiveInARow = 0;
  #switchThreshold = INCONCLUSIVE_BEFORE_SWITCH;

  /** @param every planned time between two audits; null to use the policy's interval */
  constructor(every: DurNs | null, now: MonoNs) {
    this.#every = every;
    this.#next = now;
  }

  /**
   * The planned interval, limited to a third of the lease or the policy's interval, whichever is longer. Otherwise the interlock would
   * close between two audits.
   */
  interval({ interval, lease }: AuditPolicyMessage): DurNs {
    if (this.#every === null) return interval;
    const third = durNs(lease / 3n);
    const longest = third > interval ? third : interval;
    return this.#every > longest ? longest : this.#every;
  }

  /**
   * Applies a policy that may have a shorter interval: the next audit is due within that interval. The remainder keeps the clients of a
   * cluster spread over it, since all of them learn the policy at the same moment.
   */
  replan(policy: AuditPolicyMessage, now: MonoNs): void {
    const interval = this.interval(policy);
    if (this.#next - now > interval) this.#next = monoNs(now + ((this.#next - now) % interval));
  }

  get underWay(): RequestedAudit | null {
    return this.#active?.audit ?? null;
  }

  /** True while the TSA's clock is being measured, until its readings are signed. */
  get isMeasured(): boolean {
    return this.#active !== null && this.#active.signedAt === null;
  }

  /** True from an audit that was too slow until the path is fast again, or the next audit begins. */
  get awaitsFastPath(): boolean {
    return this.#slowSince !== null;
  }

  /** A time query was fast enough for an audit. The pause still doubles, because the probes may be slow all the same. */
  onFastPath(policy: AuditPolicyMessage, now: MonoNs): void {
    this.#retryAfterPause(this.#slowSince ?? now, policy);
    this.#slowSince = null;
  }

  due(now: MonoNs): boolean {
    return this.#active === null && now >= this.#next;
  }

  /** @param epoch the interlock's current epoch */
  begin(epoch: number, policy: AuditPolicyMessage, now: MonoNs): RequestedAudit {
    this.#lastRequest += 1;
    this.#slowSince = null;
    const audit: RequestedAudit = {
      request: this.#lastRequest,
      epoch,
      requestedAt: now,
      interval: policy.interval,
      statements: [],
      settled: false,
    };
    this.#active = { audit, readings: [], progressAt: now, signedAt: null, unknown: 0, lost: false };
    this.#recent.set(audit.request, audit);
    this.#recent.delete(audit.request - RECENT_AUDITS);
    this.#next = monoNs(now + this.interval(policy));
    return audit;
  }

  /** The audit in progress is requested again, and measured from the start. */
  resumed(now: MonoNs): void {
    if (this.#active === null) return;
    this.#raiseExpectedDuration(this.#active, now);
    this.#active.readings = [];
    this.#active.signedAt = null;
    this.#active.progressAt = now;
    this.#active.lost = false;
  }

  /**
   * The node can certify again, and may now complete the audit in progress.
   * @returns whether it has to be asked for the outcome
   */
  onNodeRecovered(now: MonoNs): boolean {
    if (this.#active === null) return false;
    this.#active.progressAt = now;
    return this.#active.lost;
  }

  /** Whether a probe of this audit is to be answered. */
  probed(request: number, now: MonoNs): boolean {
    const current = this.#active;
    if (current?.audit.request !== request || current.readings.length >= MAX_PROBES) return false;
    current.progressAt = now;
    return true;
  }

  answered(reading: ProbeReading): void {
    this.#active?.readings.push(reading);
  }

  /** The readings to sign; null if there are none for this request. */
  readings(request: number): readonly ProbeReading[] | null {
    const current = this.#active;
    return current?.audit.request === request && current.readings.length > 0 ? current.readings : null;
  }

  signed(statement: Uint8Array, now: MonoNs): void {
    if (this.#active === null) return;
    this.#active.audit.statements.push(statement);
    this.#active.signedAt = now;
    this.#active.progressAt = now;
  }

  /** Looks up a recent audit by request number. A late outcome may belong to an audit that is no longer in progress. */
  requested(request: number): RequestedAudit | null {
    return this.#recent.get(request) ?? null;
  }

  /** The node does not know the outcome. @returns whether to ask it once more; if not, the audit is stalled there */
  onOutcomeUnknown(request: number, now: MonoNs): boolean {
    if (this.#active?.audit.request !== request) return true;
    this.#active.unknown += 1;
    this.#active.progressAt = now;
    this.#active.lost = this.#active.unknown % 2 === 0;
    return !this.#active.lost;
  }

  /**
   * Records the outcome of an audit. Unless it passed, the next one is scheduled soon, since the clock may have been corrected. After an
   * audit that was too slow, that happens only in `onFastPath`.
   */
  finished(audit: RequestedAudit, result: AuditResult, policy: AuditPolicyMessage, now: MonoNs): void {
    audit.settled = true;
    const current = this.#active;
    if (current?.audit !== audit) return;
    // Only passes are timed: a failure is reported earlier, and a voided audit later.
    if (result === 'passed' && current.signedAt !== null) this.#recordDuration(durNs(now - current.signedAt));
    this.#active = null;
    if (result === 'passed' || result === 'failed') {
      this.#leaseEnd = result === 'passed' ? monoNs(audit.requestedAt + policy.lease) : null;
      this.#inconclusiveInARow = 0;
      this.#switchThreshold = INCONCLUSIVE_BEFORE_SWITCH;
    }
    if (result === 'passed') {
      this.#retry = FIRST_RETRY;
      return;
    }
    if (result === 'tooSlow') this.#awaitFastPath(policy, now);
    else this.#retryAfterPause(now, policy);
    const untilLastAttempt = (this.#leaseEnd ?? now) - now - LAST_ATTEMPT;
    if (untilLastAttempt > 0n) this.#scheduleWithin(now, durNs(untilLastAttempt));
  }

  #awaitFastPath(policy: AuditPolicyMessage, now: MonoNs): void {
    this.#slowSince = now;
    const earliest = monoNs(now + min(PAUSE_AFTER_SLOW_AUDIT, this.interval(policy)));
    if (this.#next < earliest) this.#next = earliest;
  }

  #retryAfterPause(from: MonoNs, policy: AuditPolicyMessage): void {
    this.#scheduleWithin(from, this.#retry);
    this.#retry = min(durNs(this.#retry * 2n), this.interval(policy));
  }

  /**
   * Counts an inconclusive audit that this node or its path may have caused.
   * @returns whether to try another node. That happens less and less often, because the cause may be local
   */
  countInconclusive(): boolean {
    this.#inconclusiveInARow += 1;
    if (this.#inconclusiveInARow < this.#switchThreshold) return false;
    this.#switchThreshold *= 2;
    return true;
  }

  /** Gives up the audit in progress: it is not requested again, but a late outcome still counts. */
  abandon(now: MonoNs): void {
    this.#active = null;
    this.#scheduleWithin(now, durNs(0n));
  }

  /** Makes the next audit due at once, because only a new audit can open the interlock. */
  scheduleNow(now: MonoNs): void {
    this.#scheduleWithin(now, durNs(0n));
  }

  /** Whether the audit in progress is not worth resuming: it could not open the interlock, or little of its lease is left. */
  stale(epoch: number, policy: AuditPolicyMessage, now: MonoNs): boolean {
    if (this.#active === null) return false;
    const { requestedAt, epoch: since } = this.#active.audit;
    return since !== epoch || now - requestedAt > maxUsefulWait(policy.lease);
  }

  /** Whether the node makes no progress with the audit, so that another should be tried. */
  stalled(policy: AuditPolicyMessage, now: MonoNs): boolean {
    const current = this.#active;
    if (current === null) return false;
    if (current.lost) return true;
    const timeout = current.signedAt === null ? MIN_STALL_TIMEOUT : this.#outcomeTimeout(policy);
    return now - current.progressAt > timeout;
  }

  /** How long an outcome may take: three times the recent average of a pass, but at most half of the lease. */
  #outcomeTimeout({ lease }: AuditPolicyMessage): DurNs {
    const most = maxUsefulWait(lease);
    const expected = this.#expectedDuration === null ? most : durNs(this.#expectedDuration * 3n);
    const timeout = expected < most ? expected : most;
    return timeout < MIN_STALL_TIMEOUT ? MIN_STALL_TIMEOUT : timeout;
  }

  /**
   * Raises the expected duration to the time already waited. Otherwise, if passes became slower on every node, the client would always
   * leave before the outcome came.
   */
  #raiseExpectedDuration({ signedAt }: ActiveAudit, now: MonoNs): void {
    if (signedAt === null || this.#expectedDuration === null) return;
    const waited = durNs(now - signedAt);
    if (waited > this.#expectedDuration) this.#expectedDuration = waited;
  }

  #recordDuration(took: DurNs): void {
    const before = this.#expectedDuration ?? took;
    this.#expectedDuration = durNs(before + (took - before) / 4n);
  }

  #scheduleWithin(now: MonoNs, pause: DurNs): void {
    const at = monoNs(now + pause);
    if (at < this.#next) this.#next = at;
  }
}

/** A later outcome is of little use, because the lease counts from the request. */
const maxUsefulWait = (lease: DurNs): DurNs => durNs(lease / 2n);
