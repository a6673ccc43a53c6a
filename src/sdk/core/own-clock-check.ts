/**
 * Checks the TSA's own clock between audits: the clock must give a reading, and be within the policy's limit of the time that the nodes
 * distribute. Otherwise the interlock closes at once, however long the lease still runs.
 */

import { type DurNs, type MonoNs, NS_PER_MS } from '#base/time/types.js';
import type { HostReport } from '#evidence/host-report.js';
import type { AuditSchedule } from './audit-schedule.js';
import type { DisciplinedClock } from './disciplined-clock.js';
import type { ClientPorts } from './events.js';
import type { Interlock } from './interlock.js';
import { SuspectedPause } from './suspected-pause.js';
import { UnconfirmedTimes } from './unconfirmed-times.js';

export class OwnClockCheck {
  readonly unconfirmed: UnconfirmedTimes;
  readonly pause: SuspectedPause;
  readonly #ownClock: ClientPorts['ownClock'];
  readonly #distributed: DisciplinedClock;
  readonly #interlock: Interlock;
  readonly #audits: AuditSchedule;
  /** How far the TSA's clock may be from distributed time; null while distributed time rests on fewer than two responses. */
  #limit: DurNs | null = null;
  /** Whether the TSA's clock had a reading at the last check. */
  #hadReading = false;
  #isAhead = false;

  constructor(
    ownClock: ClientPorts['ownClock'],
    distributed: DisciplinedClock,
    interlock: Interlock,
    audits: AuditSchedule,
  ) {
    this.unconfirmed = new UnconfirmedTimes(distributed);
    this.pause = new SuspectedPause(distributed.ratePpb);
    this.#ownClock = ownClock;
    this.#distributed = distributed;
    this.#interlock = interlock;
    this.#audits = audits;
  }

  /** @param limit the policy's limit; null while distributed time is being acquired anew */
  setLimit(limit: DurNs | null): void {
    this.#limit = limit;
    if (limit === null) this.#isAhead = false;
  }

  /** Whether the TSA's clock was beyond the limit and ahead when it was last compared, as it is once it is corrected after a pause. */
  get isAhead(): boolean {
    return this.#isAhead;
  }

  get limit(): DurNs | null {
    return this.#limit;
  }

  /** Compares the TSA's clock with distributed time. This is valid even while no node answers, since the interval then only grows. */
  compare(now: MonoNs): void {
    const own = this.#ownClock();
    this.#trackAvailability(own !== null, now);
    const limit = this.#limit;
    if (own === null || limit === null) return;
    const proven = this.#distributed.proven(now);
    if (proven === null) return;
    const early = proven.earliest - own.tai;
    const late = own.tai - proven.latest;
    this.#isAhead = late >= limit;
    if (early < limit && late < limit) {
      if (this.#interlock.clockAgrees()) this.#audits.scheduleNow(now);
      if (!this.#interlock.mayOpen(now)) return;
      this.unconfirmed.add(own.tai, proven, limit, now);
      this.pause.add(own.tai, { at: now, time: (proven.earliest + proven.latest) / 2n, limit });
      return;
    }
    const by = early > late ? early : late;
    const milliseconds = (by / NS_PER_MS).toString();
    this.#interlock.clockDisagrees(
      `the clock of this TSA is off by at least ${milliseconds} ms from distributed time`,
    );
  }

  /** The bounds of the TSA's clock − distributed time, if they lie wholly outside the limit. */
  provenError(limit: DurNs, now: MonoNs): HostReport['wrongClock'] {
    const own = this.#ownClock();
    const proven = this.#distributed.proven(now);
    if (own === null || proven === null) return undefined;
    const low = own.tai - proven.latest;
    const high = own.tai - proven.earliest;
    const fits = [low, high].every((bound) => bound === BigInt.asIntN(64, bound));
    return fits && (low >= limit || high + limit <= 0n) ? { low, high } : undefined;
  }

  /** Closes the interlock when the clock stops giving readings, and requests an audit when it resumes. */
  #trackAvailability(hasReading: boolean, now: MonoNs): void {
    const had = this.#hadReading;
    this.#hadReading = hasReading;
    if (had === hasReading) return;
    if (hasReading) {
      this.#audits.scheduleNow(now);
      return;
    }
    this.#interlock.clockLost('the clock of this TSA gives no time');
    // An audit requested earlier can no longer open the interlock.
    if (this.#audits.underWay !== null) this.#audits.abandon(now);
  }
}
