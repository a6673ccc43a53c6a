/**
 * Makes the first start safe on a host whose chronyd has not settled. chronyd first corrects the oscillator's frequency after about 70
 * minutes, and by the whole error of the crystal. A clock that had measured the earlier rate and relied on it would then serve a wrong
 * interval. So the clock keeps the assumption of a cold oscillator, which covers the rate before and after, until chronyd has settled.
 */

import { MINUTE, type MonoNs } from '#base/time/types.js';
import type { ClockMemory } from '../memory.js';
import type { ClockProfile } from '../profile.js';
import { maxCoveredSlewPpm } from './covered-slew.js';
import { checkHostSync, type HostView } from './host-sync.js';

/** chronyd has settled when it knows the frequency this well. */
const SETTLED_SKEW_PPM = 1;
/** A chronyd that is silent for this long is absent, not restarting. No rate is measured this soon after a start anyway. */
const MAX_SILENCE_NS = 10n * MINUTE;

export class FirstStart {
  /** The largest correction of the frequency that the cold assumption covers, beside chronyd's slew. */
  readonly #maxFrequencyPpm: number;
  #isWaiting: boolean;
  #isRateUnbounded = false;
  #heardMono: MonoNs;

  /** @param hasChronyd whether `onView` will be called */
  constructor(
    { rhoColdPpb, rhoFloorPpb }: ClockProfile,
    hasChronyd: boolean,
    { awaitsChronyd, highWaterTai }: Pick<ClockMemory, 'awaitsChronyd' | 'highWaterTai'>,
    now: MonoNs,
  ) {
    this.#maxFrequencyPpm = Number(rhoColdPpb) / 1000 - maxCoveredSlewPpm(Number(rhoFloorPpb));
    this.#isWaiting = hasChronyd && (awaitsChronyd === true || highWaterTai === 0n);
    this.#heardMono = now;
  }

  /** True until chronyd has settled or proved absent. No measured rate may be relied on meanwhile. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** True while chronyd changes the rate by more than even the cold assumption covers. No time may be served then. */
  get isRateUnbounded(): boolean {
    return this.#isWaiting && this.#isRateUnbounded;
  }

  /** @param view null if chronyd did not answer */
  onView(view: HostView | null, now: MonoNs): void {
    if (view === null) {
      if (now - this.#heardMono >= MAX_SILENCE_NS) this.#isWaiting = false;
      return;
    }
    this.#heardMono = now;
    const { skewPpm, frequencyPpm } = view.tracking;
    if (skewPpm < SETTLED_SKEW_PPM && Object.values(checkHostSync(view)).every(Boolean))
      this.#isWaiting = false;
    this.#isRateUnbounded = Math.abs(frequencyPpm) > this.#maxFrequencyPpm;
  }
}
