/**
 * Decides which time-stamping units behind one URL a node should measure. A load balancer chooses the unit that answers, so a node can reach
 * a particular unit only by repeating its request. A registered unit may be retired or not yet in use, so the node repeats requests only for
 * units that answered lately or are new. Times are on the monotonic clock. After a restart all units count as new.
 */

import type { Judgement } from '#state-machine/model.js';
import { hexOf } from '#base/bytes.js';
import { NS_PER_S } from '#base/time/types.js';
import { resolutionOf } from '#evidence/token/audit.js';
import type { TokenAuditResult } from './measurement.js';

/** For how many intervals a unit is sought after its last token, or after its registration. */
const SOUGHT_INTERVALS = 4n;

/** The audits that one node makes in one interval: one for each unit, as far as the budget reaches. */
export interface Round {
  /** The tokens that are left. */
  readonly budget: number;
  /** The keys that it has measured, in hexadecimal. */
  readonly measured: readonly string[];
  /** The units of which its next audit should measure one; undefined for any. */
  readonly wanted: readonly Uint8Array[] | undefined;
  /** Whether several units share the budget. */
  readonly isShared: boolean;
}

/** The keys of a device that are in force, and its audit interval. */
interface Units {
  readonly keys: readonly Uint8Array[];
  readonly interval: bigint;
}

interface UnitActivity {
  readonly registered: bigint;
  answered: bigint | null;
  passed: bigint | null;
  hasFailed: boolean;
}

export class UnitRotation {
  readonly #units = new Map<string, UnitActivity>();

  /** Call it for every token of a unit, and with the verdict of every recorded audit, whichever node measured. */
  answered(key: Uint8Array, now: bigint, verdict?: Judgement['verdict']): void {
    const unit = this.#activityOf(key, now);
    unit.answered = now;
    if (verdict === 'pass') unit.passed = now;
    if (verdict === 'pass' || verdict === 'fail') unit.hasFailed = verdict === 'fail';
  }

  /** Units that failed come first, so that a good unit does not hide them; then those that the last round did not reach. */
  begin(units: Units, budget: number, now: bigint): Round {
    const active = this.#active(units, now);
    const overdue = active.filter((key) => {
      const { passed } = this.#activityOf(key, now);
      return passed === null || now - passed > (units.interval * 3n) / 2n;
    });
    const failed = active.filter((key) => this.#activityOf(key, now).hasFailed);
    const wanted = [failed, overdue].find(({ length }) => length > 0);
    const isShared = new Set(active.map(hexOf)).size > 1;
    return { budget, measured: [], wanted: isShared ? wanted : undefined, isShared };
  }

  /** The round after one of its audits; null if it is over. */
  advance(
    units: Units,
    round: Round,
    { facts, requests, signers }: TokenAuditResult,
    now: bigint,
  ): Round | null {
    for (const key of signers) this.answered(key, now);
    const unitKey = facts?.tokenAudit?.unitKey;
    if (facts === null || unitKey === undefined) return null;
    const measured = [...round.measured, hexOf(unitKey)];
    const wanted = this.#sought(units, now).filter((key) => !measured.includes(hexOf(key)));
    const budget = round.budget - requests;
    // One token with whole seconds decides nothing.
    const needed = resolutionOf(facts.samples) < NS_PER_S ? 1 : 2;
    return wanted.length === 0 || budget < needed ? null : { budget, measured, wanted, isShared: true };
  }

  #active(units: Units, now: bigint): readonly Uint8Array[] {
    return this.#sought(units, now).filter((key) => this.#activityOf(key, now).answered !== null);
  }

  #sought({ keys, interval }: Units, now: bigint): readonly Uint8Array[] {
    return keys.filter((key) => {
      const { answered, registered } = this.#activityOf(key, now);
      return now - (answered ?? registered) < SOUGHT_INTERVALS * interval;
    });
  }

  #activityOf(key: Uint8Array, now: bigint): UnitActivity {
    const id = hexOf(key);
    const unit = this.#units.get(id) ?? { registered: now, answered: null, passed: null, hasFailed: false };
    this.#units.set(id, unit);
    return unit;
  }
}
