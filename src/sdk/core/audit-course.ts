/**
 * Schedules the audits of one run: their request numbers 1, 2, 3 …, the audit in progress, its readings, and when the next is due.
 * Invariant: at most one audit is in progress, and a request number means the same audit on every node. An unknown outcome is requested
 * again under its number, and the lease counts from the first request.
 */

import type { DurNs, MonoNs } from '../../time/types.js';
import { NS_PER_MS, NS_PER_S, durNs, monoNs } from '../../time/types.js';
import type { AuditPolicyMessage } from '../../wire/messages.js';
import type { ProbeReading } from './statements.js';

/** Shortest time without progress after which an audit is taken to another node. */
const SHORTEST_PATIENCE: DurNs = durNs(2n * NS_PER_S);
/** First pause after an audit that was not passed; doubled each time, up to the planned interval. */
const FIRST_RETRY: DurNs = durNs(200n * NS_PER_MS);
/** Maximum number of probes answered per audit. */
const MAX_PROBES = 64;
/** Inconclusive audits in a row before another node is tried; doubled each time. */
const FIRST_HINDRANCES = 3;
/** Audits that are remembered, so that a late outcome can be matched with its request. */
const REMEMBERED = 16;

export interface RequestedAudit {
  readonly request: number;
  /** The interlock's epoch at the first request. */
  readonly epoch: number;
  readonly requestedAt: MonoNs;
  /** All statements that were signed for this request, on any node. */
  readonly statements: Uint8Array[];
  /** True once the outcome was received; a repeated outcome is ignored. */
  settled: boolean;
}

export type AuditResult = 'passed' | 'failed' | 'undecided';

interface UnderWay {
  readonly audit: RequestedAudit;
  readings: ProbeReading[];
  progressAt: MonoNs;
  signedAt: MonoNs | null;
  /** How often a node answered that the outcome is unknown. */
  unknown: number;
  /** The current node was asked twice and does not know the outcome. */
  lost: boolean;
}

export class AuditCourse {
  readonly #every: DurNs | null;
  readonly #remembered = new Map<number, RequestedAudit>();
  #lastRequest = 0;
  #underWay: UnderWay | null = null;
  #next: MonoNs;
  #retry: DurNs = FIRST_RETRY;
  #outcomeTakes: DurNs | null = null;
  #hindrances = 0;
  #nextTrial = FIRST_HINDRANCES;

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

  get underWay(): RequestedAudit | null {
    return this.#underWay?.audit ?? null;
  }

  /** True while the TSA's clock is being measured, until its readings are signed. */
  get isMeasured(): boolean {
    return this.#underWay !== null && this.#underWay.signedAt === null;
  }

  due(now: MonoNs): boolean {
    return this.#underWay === null && now >= this.#next;
  }

  /** @param epoch the interlock's current epoch */
  begin(epoch: number, policy: AuditPolicyMessage, now: MonoNs): RequestedAudit {
    this.#lastRequest += 1;
    const audit: RequestedAudit = {
      request: this.#lastRequest,
      epoch,
      requestedAt: now,
      statements: [],
      settled: false,
    };
    this.#underWay = { audit, readings: [], progressAt: now, signedAt: null, unknown: 0, lost: false };
    this.#remembered.set(audit.request, audit);
    this.#remembered.delete(audit.request - REMEMBERED);
    this.#next = monoNs(now + this.interval(policy));
    return audit;
  }

  /** The audit in progress is requested again, and measured from the start. */
  resumed(now: MonoNs): void {
    if (this.#underWay === null) return;
    this.#waitedInVain(this.#underWay, now);
    this.#underWay.readings = [];
    this.#underWay.signedAt = null;
    this.#underWay.progressAt = now;
    this.#underWay.lost = false;
  }

  /**
   * The node can certify again, and may now complete the audit in progress.
   * @returns whether it has to be asked for the outcome
   */
  revived(now: MonoNs): boolean {
    if (this.#underWay === null) return false;
    this.#underWay.progressAt = now;
    return this.#underWay.lost;
  }

  /** Whether a probe of this audit is to be answered. */
  probed(request: number, now: MonoNs): boolean {
    const current = this.#underWay;
    if (current?.audit.request !== request || current.readings.length >= MAX_PROBES) return false;
    current.progressAt = now;
    return true;
  }

  answered(reading: ProbeReading): void {
    this.#underWay?.readings.push(reading);
  }

  /** The readings to sign; null if there are none for this request. */
  readings(request: number): readonly ProbeReading[] | null {
    const current = this.#underWay;
    return current?.audit.request === request && current.readings.length > 0 ? current.readings : null;
  }

  signed(statement: Uint8Array, now: MonoNs): void {
    if (this.#underWay === null) return;
    this.#underWay.audit.statements.push(statement);
    this.#underWay.signedAt = now;
    this.#underWay.progressAt = now;
  }

  /** Looks up a recent audit by request number. A late outcome may belong to an audit that is no longer in progress. */
  requested(request: number): RequestedAudit | null {
    return this.#remembered.get(request) ?? null;
  }

  /** The node does not know the outcome. @returns whether to ask it once more; if not, the audit is stalled there */
  unknown(request: number, now: MonoNs): boolean {
    if (this.#underWay?.audit.request !== request) return true;
    this.#underWay.unknown += 1;
    this.#underWay.progressAt = now;
    this.#underWay.lost = this.#underWay.unknown % 2 === 0;
    return !this.#underWay.lost;
  }

  /** Records the outcome of an audit. Unless it passed, the next one is scheduled soon, since the clock may have been corrected. */
  finished(audit: RequestedAudit, result: AuditResult, policy: AuditPolicyMessage, now: MonoNs): void {
    audit.settled = true;
    const current = this.#underWay;
    if (current?.audit !== audit) return;
    // Only passes are timed: a failure is reported earlier, and a voided audit later.
    if (result === 'passed' && current.signedAt !== null) this.#learn(durNs(now - current.signedAt));
    this.#underWay = null;
    if (result !== 'undecided') {
      this.#hindrances = 0;
      this.#nextTrial = FIRST_HINDRANCES;
    }
    if (result === 'passed') {
      this.#retry = FIRST_RETRY;
      return;
    }
    this.#soon(now, this.#retry);
    const interval = this.interval(policy);
    const doubled = durNs(this.#retry * 2n);
    this.#retry = doubled > interval ? interval : doubled;
  }

  /**
   * Counts an inconclusive audit that this node or its path may have caused.
   * @returns whether to try another node. That happens less and less often, because the cause may be local
   */
  hindered(): boolean {
    this.#hindrances += 1;
    if (this.#hindrances < this.#nextTrial) return false;
    this.#nextTrial *= 2;
    return true;
  }

  /** Gives up the audit in progress: it is not requested again, but a late outcome still counts. */
  abandon(now: MonoNs): void {
    this.#underWay = null;
    this.#soon(now, durNs(0n));
  }

  /** Makes the next audit due at once, because only a new audit can open the interlock. */
  wanted(now: MonoNs): void {
    this.#soon(now, durNs(0n));
  }

  /** Whether the audit in progress is not worth resuming: it could not open the interlock, or little of its lease is left. */
  stale(epoch: number, policy: AuditPolicyMessage, now: MonoNs): boolean {
    if (this.#underWay === null) return false;
    const { requestedAt, epoch: since } = this.#underWay.audit;
    return since !== epoch || now - requestedAt > worthWaiting(policy.lease);
  }

  /** Whether the node makes no progress with the audit, so that another should be tried. */
  stalled(policy: AuditPolicyMessage, now: MonoNs): boolean {
    const current = this.#underWay;
    if (current === null) return false;
    if (current.lost) return true;
    const patience = current.signedAt === null ? SHORTEST_PATIENCE : this.#outcomePatience(policy);
    return now - current.progressAt > patience;
  }

  /** How long an outcome may take: three times the recent average of a pass, but at most half of the lease. */
  #outcomePatience({ lease }: AuditPolicyMessage): DurNs {
    const most = worthWaiting(lease);
    const expected = this.#outcomeTakes === null ? most : durNs(this.#outcomeTakes * 3n);
    const patience = expected < most ? expected : most;
    return patience < SHORTEST_PATIENCE ? SHORTEST_PATIENCE : patience;
  }

  /**
   * Raises the expected duration to the time already waited. Otherwise, if passes became slower on every node, the client would always
   * leave before the outcome came.
   */
  #waitedInVain({ signedAt }: UnderWay, now: MonoNs): void {
    if (signedAt === null || this.#outcomeTakes === null) return;
    const waited = durNs(now - signedAt);
    if (waited > this.#outcomeTakes) this.#outcomeTakes = waited;
  }

  #learn(took: DurNs): void {
    const before = this.#outcomeTakes ?? took;
    this.#outcomeTakes = durNs(before + (took - before) / 4n);
  }

  #soon(now: MonoNs, pause: DurNs): void {
    const at = monoNs(now + pause);
    if (at < this.#next) this.#next = at;
  }
}

/** A later outcome is of little use, because the lease counts from the request. */
const worthWaiting = (lease: DurNs): DurNs => durNs(lease / 2n);
