/**
 * Tracks the range of times that the TSA may have written into tokens since two sites last agreed with the SDK's time (*distributed time*).
 * That range is reported to the TAA as a fault if two sites later show that distributed time was wrong, and that the TSA's clock was beyond
 * the limit too. Nothing is reported if the TSA's clock stayed right or the interlock stayed closed, so a lying node cannot put good tokens
 * in doubt.
 *
 * Distributed time is also wrong after a *pause*: a virtual machine resumes with all its clocks behind, and no local clock shows the pause.
 * The sites' replies before and after the pause then contradict each other. The pause may lie anywhere between those replies, so all times
 * written between them are reported. If the program is killed before the later replies arrive, its next run finds the TSA's clock behind, and
 * reports the times of the unrecorded tokens that the killed run left on disk.
 */

import { max, min } from '#base/time/arithmetic.js';
import { clamp, NS_PER_S, type DurNs, type MonoNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import type { TokenFault } from '#evidence/device-reports.js';
import type { DisciplinedClock } from './disciplined-clock.js';
import { gapBetween, type DatedInterval } from './time-bound.js';

/** Tokens may state whole seconds, and the agent's outputs go on for two seconds after a check. */
const MARGIN = 3n * NS_PER_S;

export interface FalseTime {
  readonly fault: TokenFault;
  readonly isPause: boolean;
}

export class UnconfirmedTimes {
  readonly #clock: DisciplinedClock;
  #agreed: DatedInterval | null = null;
  #written: { readonly from: TaiNs; readonly until: TaiNs } | null = null;
  /** The times of the tokens that the previous run left in the journal, until the first comparison. */
  #inherited: readonly bigint[] = [];
  /** The last moment at which the interlock was open. */
  #last: {
    readonly at: MonoNs;
    readonly own: TaiNs;
    readonly distributed: TaiInterval;
    readonly limit: DurNs;
  } | null = null;

  constructor(clock: DisciplinedClock) {
    this.#clock = clock;
  }

  /** The interlock is open, and the TSA's clock reads `own`. */
  add(own: TaiNs, distributed: TaiInterval, limit: DurNs, at: MonoNs): void {
    const { from, until } = this.#written ?? { from: own, until: own };
    this.#written = { from: own < from ? own : from, until: own > until ? own : until };
    this.#last = { at, own, distributed, limit };
  }

  inherit(times: readonly bigint[]): void {
    this.#inherited = times;
  }

  /**
   * The nodes that can be reached say that it is `time` now, and the TSA's clock reads `own`. Only the first call can find a fault.
   * @param uptime a clock that is wrong since the boot says nothing against the tokens from before the boot
   */
  settleInherited(time: TaiInterval, own: TaiNs, uptime: bigint, limit: DurNs): FalseTime | null {
    const times = this.#inherited.filter((one) => one >= time.earliest - uptime);
    this.#inherited = [];
    const offset = gapBetween({ earliest: own, latest: own }, time);
    if (times.length === 0 || -offset < limit) return null;
    const from = times.reduce(min);
    const until = times.reduce(max);
    return falseTimeOf({ from, until }, offset, time, true);
  }

  /** The monotonic clock has jumped, so earlier readings cannot be compared with the present. */
  forgetReading(): void {
    this.#agreed = null;
    this.#last = null;
  }

  /** Two sites agree that it is `time` now. */
  settle(time: TaiInterval, now: MonoNs): FalseTime | null {
    const written = this.#written;
    const last = this.#last;
    const agreed = this.#agreed;
    this.#agreed = { ...time, at: now };
    this.#written = null;
    this.#last = null;
    if (written === null || last === null) return null;
    const { at, own, distributed, limit } = last;
    const then = this.#clock.carry(this.#agreed, at);
    const offset = gapBetween({ earliest: own, latest: own }, then);
    if (gapBetween(distributed, then) === 0n || (-offset < limit && offset < limit)) return null;
    const isPause = agreed !== null && gapBetween(this.#clock.carry(agreed, now), time) !== 0n;
    return falseTimeOf(written, offset, time, isPause);
  }
}

type WrittenTimes = Pick<TokenFault, 'from' | 'until'>;

export const withMargin = ({ from, until }: WrittenTimes): WrittenTimes => ({
  from: from > MARGIN ? from - MARGIN : 0n,
  until: until + MARGIN,
});

function falseTimeOf(written: WrittenTimes, offset: bigint, time: TaiInterval, isPause: boolean): FalseTime {
  const { from, until } = withMargin(written);
  // A report that is dated after its period opens no lasting doubt. Whether the clock is still behind is left to the next audit.
  const ended = clamp(until - offset + 1n, time.earliest, time.earliest + 2n * MARGIN);
  return { fault: { at: isPause && offset < 0n ? ended : time.earliest, from, until, offset }, isPause };
}
