/**
 * UTC(NICT) never steps, so a clock does not follow a jump of its reference by itself.
 *
 * Terms: the *earlier bound* is the one with which the clock last served (./carried-time.ts). The *new bound* is what the samples since
 * then say. The decision is made where the clock would start to serve again, so several samples have agreed by then.
 *
 *   serving ── a sample outside the bound ──▶ disrupted ──▶ acquiring ── enough samples ──▶ ?
 *
 * | the new bound                                                      | the clock       |
 * | overlaps the earlier bound                                         | serves          |
 * | lies outside, and no majority shows that the oscillator was steady | serves          |
 * | lies outside, but a majority of the voters serves that time        | serves          |
 * | lies outside, but monitors that could stop the clock support it    | serves          |
 * | lies outside, from at most half of the answering addresses         | keeps acquiring |
 * | lies outside otherwise: the jump counts                            | waits           |
 *
 * The wait ends when the reference returns into the earlier bound, by the same majority or monitors, by a learnt leap second, or by a
 * release. It does not end because the earlier bound, which widens by 54 ms an hour, has grown over a reference that is still off.
 */

import type { LeapTable } from '../../../time/leap-table.js';
import { canStopClock } from '../../../time/monitor-votes.js';
import type { MonoNs } from '../../../time/types.js';
import type { Bound } from '../bound.js';
import { claimAt } from '../own-view.js';
import { excludes, type Range } from '../peer-relation.js';
import type { RoundViews } from '../peers.js';
import type { MonitorView } from '../sources/monitors.js';
import type { CarriedTime } from './carried-time.js';
import { OscillatorCheck } from './oscillator-check.js';

export interface Jump {
  /** Reference − earlier time. */
  readonly byNs: bigint;
  /** The last new bound that still showed the jump; null after a reboot. */
  readonly says: Bound | null;
}

/** What the samples of this epoch amount to. */
export interface NewSamples {
  readonly bound: Bound;
  /** There are enough of them to serve time. */
  readonly areEnough: boolean;
  readonly areFromMostAddresses: boolean;
  /** Of the authenticated monitors that answer. */
  readonly monitors: readonly MonitorView[];
}

export type JumpFinding =
  | { readonly kind: 'jumped'; readonly byNs: bigint }
  | { readonly kind: 'ended'; readonly why: string };

const middleOf = ({ lo, hi }: Range): bigint => (lo + hi) / 2n;

export class JumpMonitor {
  readonly #carried: CarriedTime;
  readonly #oscillators = new OscillatorCheck();
  #jump: Jump | null;
  #isUndecided = false;
  /** What the rounds have shown since the first sample of this epoch. One lost datagram must not decide. */
  #rounds = { isSteady: false, isServedByMajority: false };

  constructor(carried: CarriedTime, jump: Jump | null) {
    this.#carried = carried;
    this.#jump = jump;
  }

  /** The jump that the clock waits after; null if there is none. */
  get jump(): Jump | null {
    return this.#jump;
  }

  get forbidsServing(): boolean {
    return this.#jump !== null || this.#isUndecided;
  }

  epochEnded(): void {
    this.#isUndecided = false;
    this.#rounds = { isSteady: false, isServedByMajority: false };
  }

  /** An operator, or a leap second, has explained the jump. */
  forget(): void {
    this.#jump = null;
    this.#isUndecided = false;
    this.#carried.distrust();
  }

  /** @param newBound null while the clock serves, or has no sample */
  onRound(views: RoundViews, newBound: Bound | null, now: MonoNs): void {
    const finding = this.#oscillators.onRound(views, now);
    if (finding === 'moved') this.#carried.distrust();
    if (newBound === null) return;
    const range = claimAt(newBound, now);
    const serving = views.voters.filter(({ serving, claim }) => serving && claim && !excludes(claim, range));
    this.#rounds.isSteady ||= finding === 'steady';
    this.#rounds.isServedByMajority ||= serving.length >= views.majority;
  }

  /** Called after every input while the clock acquires time. */
  check(samples: NewSamples, table: LeapTable, now: MonoNs): JumpFinding | null {
    this.#isUndecided = false;
    if (!samples.areEnough) return null;
    const earlier = this.#carried.trustedBound(table);
    const [before, after] = [earlier && claimAt(earlier, now), claimAt(samples.bound, now)];
    if (this.#jump !== null) return this.#checkWait(this.#jump, samples, before, now);
    if (before === null || !excludes(before, after) || !this.#rounds.isSteady) return null;
    const byNs = middleOf(after) - middleOf(before);
    if (this.#supportFor(samples, byNs, now) !== null) {
      this.#carried.distrust();
      return null;
    }
    this.#isUndecided = !samples.areFromMostAddresses;
    if (this.#isUndecided) return null;
    this.#jump = { byNs, says: samples.bound };
    return { kind: 'jumped', byNs };
  }

  #checkWait(jump: Jump, samples: NewSamples, before: Range | null, now: MonoNs): JumpFinding | null {
    const after = claimAt(samples.bound, now);
    const hasNewSample = jump.says !== samples.bound;
    const isBack =
      hasNewSample && before !== null && !excludes(before, after) && !isLikeJump(jump, after, now);
    const why = isBack
      ? 'the reference is back inside the earlier bound'
      : this.#supportFor(samples, jump.byNs, now);
    if (why === null) {
      if (hasNewSample) this.#jump = { byNs: jump.byNs, says: samples.bound };
      return null;
    }
    this.forget();
    return { kind: 'ended', why };
  }

  /** Who shows that the new bound is right, and the earlier time was not; null if nobody does. */
  #supportFor({ bound, monitors }: NewSamples, byNs: bigint, now: MonoNs): string | null {
    if (this.#rounds.isServedByMajority) return 'a majority of the voters serves the time of the reference';
    const after = claimAt(bound, now);
    const before = { lo: after.lo - byNs, hi: after.hi - byNs };
    const telling = (right: Range, wrong: Range): readonly MonitorView[] =>
      monitors.filter(
        ({ says }) => !excludes(claimAt(says, now), right) && excludes(claimAt(says, now), wrong),
      );
    const supporting = telling(after, before);
    if (!canStopClock(supporting, telling(before, after))) return null;
    return `the monitors ${supporting.map(({ name }) => name).join(', ')} agree with the reference`;
  }
}

/** Whether the reference goes on where it had jumped to. After a long silence that cannot be told any more. */
function isLikeJump({ says, byNs }: Jump, after: Range, now: MonoNs): boolean {
  if (says === null) return false;
  const expected = claimAt(says, now);
  return !excludes(expected, after) && expected.hi - expected.lo < (byNs < 0n ? -byNs : byNs);
}
