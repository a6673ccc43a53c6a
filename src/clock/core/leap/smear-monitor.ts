/**
 * Finds servers that smear a leap second and therefore do not give UTC. Near a leap second of the table, a reference that
 * smears is refused, and a monitor that smears does not count as evidence against the reference.
 */

import { abs } from '#base/time/arithmetic.js';
import type { LeapTable } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, type TaiNs } from '#base/time/types.js';
import type { Bound } from '../bound.js';
import { inSmearWindow, isFirmRate, isSmearRate, recentLeap } from './leap-policy.js';
import { looksSmeared, type MonitorView } from '../sources/monitors.js';

/** Tolerance around one second: a smear has barely begun by the first sample after midnight. */
const NEAR_SECOND_NS = 100n * NS_PER_MS;

export class SmearMonitor {
  /** Last rate of the oscillator while no leap second was near, ppb. */
  #rateBefore: number | null;
  readonly #smearing = new Set<string>();
  /** When a sample of each address last agreed with the clock. */
  readonly #agreed = new Map<string, TaiNs>();

  /** @param driftPpb from an earlier run; null if none is known */
  constructor(driftPpb: number | null) {
    this.#rateBefore = driftPpb;
  }

  /** The oscillator has changed, or an operator has released the clock: the earlier rate no longer counts. */
  forgetRate(): void {
    this.#rateBefore = null;
  }

  /**
   * Takes every rate that was fitted to the reference's samples. @returns a message if the reference seems to smear, otherwise
   * null
   */
  checkRate(table: LeapTable, tai: TaiNs, driftPpb: number, skewPpb: number): string | null {
    const isFirm = isFirmRate(skewPpb);
    if (!inSmearWindow(table, tai)) {
      if (isFirm) this.#rateBefore = driftPpb;
      return null;
    }
    // A clock that starts on such a day can only compare with its own first reliable fit.
    if (isFirm) this.#rateBefore ??= driftPpb;
    if (this.#rateBefore === null || !isSmearRate(this.#rateBefore, driftPpb, skewPpb)) return null;
    const change = (driftPpb - this.#rateBefore).toFixed(0);
    return `within a day of a leap second the oscillator seems to change by ${change} ppb: the reference seems to smear it`;
  }

  /**
   * Whether a contradicting sample comes from a server that skipped the last leap second: its first sample afterwards is a whole second
   * off. Some servers only begin to smear then, and after a disruption the clock would follow them for hours. If the address has agreed
   * since the leap second, this clock has moved instead.
   *
   * @param offsetNs served time − sample
   */
  hasMissedLeap(table: LeapTable, tai: TaiNs, address: string, offsetNs: bigint): boolean {
    const leap = recentLeap(table, tai);
    const off = abs(offsetNs);
    const fromSecond = off > NS_PER_S ? off - NS_PER_S : NS_PER_S - off;
    return leap !== null && fromSecond <= NEAR_SECOND_NS && (this.#agreed.get(address) ?? leap) <= leap;
  }

  /** Records that a sample of this address agreed with the clock. */
  recordAgreement(address: string, tai: TaiNs): void {
    this.#agreed.set(address, tai);
  }

  /** Whether a monitor source smears, and whether that is new. It is reported once per monitor and leap second. */
  checkMonitor(
    table: LeapTable,
    tai: TaiNs,
    view: MonitorView,
    own: Bound | null,
  ): { readonly smears: boolean; readonly isNew: boolean } {
    const smears =
      own !== null && view.disagreements > 0 && inSmearWindow(table, tai) && looksSmeared(view, own);
    const isNew = smears && !this.#smearing.has(view.name);
    if (smears) this.#smearing.add(view.name);
    else this.#smearing.delete(view.name);
    return { smears, isNew };
  }
}
