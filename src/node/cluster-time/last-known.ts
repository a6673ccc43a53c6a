/**
 * Dates an event whose record cannot be committed yet. A clock that has just been disrupted
 * knows no time, or already another one. So the event is dated by what the clock knew last in
 * the epoch before, carried forward on the oscillator with a rate error that no oscillator
 * has. Like the fault itself, this is the node's testimony, and not a guaranteed bound.
 */

import type { Happened } from '../../authority/commands/commands.js';
import { taiNs, type ClockReading, type TaiNs } from '../../time/types.js';

/** The widest bound that a record may state: no instant of this service is outside, so truth stays inside. */
const WIDEST = 1n << 62n;
/** One part in this many: 1000 ppm. */
const RATE_ERROR = 1000n;

/** An instant that a record may state. */
export function recordable(instant: TaiNs): TaiNs {
  if (instant > WIDEST) return taiNs(WIDEST);
  return instant < -WIDEST ? taiNs(-WIDEST) : instant;
}

const knows = ({ earliest, latest }: ClockReading): boolean => earliest > -WIDEST && latest < WIDEST;

export class LastKnown {
  #known: Pick<ClockReading, 'mono' | 'epoch' | 'earliest' | 'latest'> | null = null;

  /** Told of every reading after what it changed is on record. */
  look(reading: ClockReading): void {
    if (knows(reading)) this.#known = reading;
  }

  /** The range in which it is now; ±2^62 while nothing was ever known. */
  at(reading: ClockReading): Happened {
    const known = this.#known;
    if (known === null || (known.epoch === reading.epoch && knows(reading)))
      return { earliest: recordable(reading.earliest), latest: recordable(reading.latest) };
    const elapsed = reading.mono - known.mono;
    const slack = elapsed / RATE_ERROR + 1n;
    return {
      earliest: taiNs(known.earliest + elapsed - slack),
      latest: taiNs(known.latest + elapsed + slack),
    };
  }
}
