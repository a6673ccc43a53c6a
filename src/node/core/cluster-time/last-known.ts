/**
 * Estimates the time of an event whose record cannot be committed yet. A clock that has just been disrupted serves no time, or has already
 * jumped. So the event is dated by the last reading before the disruption, carried forward on the oscillator with a rate error larger than
 * that of any real oscillator. The result is only the node's own claim, and not a guaranteed bound.
 */

import type { Happened } from '#state-machine/commands/commands.js';
import { taiNs, type ClockReading, type TaiNs } from '#base/time/types.js';

/** The widest bound that a record may state. Every instant of the service's life is inside it, so clamping keeps a bound true. */
const WIDEST = 1n << 62n;
/** One part in this many: 1000 ppm. */
const RATE_ERROR = 1000n;

/** Clamps an instant to the range that a record may state. */
export function clampToRecordable(instant: TaiNs): TaiNs {
  if (instant > WIDEST) return taiNs(WIDEST);
  return instant < -WIDEST ? taiNs(-WIDEST) : instant;
}

const knowsTime = ({ earliest, latest }: ClockReading): boolean => earliest > -WIDEST && latest < WIDEST;

export class LastKnownTime {
  #known: Pick<ClockReading, 'mono' | 'epoch' | 'earliest' | 'latest'> | null = null;

  /** Called with every reading, after any change of state that it shows has been recorded. */
  update(reading: ClockReading): void {
    if (knowsTime(reading)) this.#known = reading;
  }

  /** The interval that contains the current time; ±2^62 if the clock has never known the time. */
  at(reading: ClockReading): Happened {
    const known = this.#known;
    if (known === null || (known.epoch === reading.epoch && knowsTime(reading)))
      return { earliest: clampToRecordable(reading.earliest), latest: clampToRecordable(reading.latest) };
    const elapsed = reading.mono - known.mono;
    const slack = elapsed / RATE_ERROR + 1n;
    return {
      earliest: taiNs(known.earliest + elapsed - slack),
      latest: taiNs(known.latest + elapsed + slack),
    };
  }
}
