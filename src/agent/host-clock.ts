/** The host's clock (CLOCK_REALTIME) as the clock under audit: most TSAs take `genTime` from it. */

import { readMono, readWall, measureWallOffsetRange } from '../clock/monotonic.js';
import type { ServedTime, TsaClock } from '../sdk/index.js';
import { builtinLeapTable, taiFromPosixNs, taiMinusUtcAt } from '../time/leap-table.js';
import { NS_PER_MS, NS_PER_S, taiNs, type TaiNs } from '../time/types.js';

/**
 * Node reads that clock in whole milliseconds, which is coarser than an audit on a LAN. Slewing moves it together with the monotonic
 * clock, so their difference is measured once, to microseconds, and again whenever a reading shows that the clock was stepped.
 */
export class HostClock implements TsaClock {
  readonly timescale = 'utc';
  #wallMinusMono = measureWallOffsetRange();
  /** Leap seconds that the nodes know and the built-in table does not. */
  #unlisted = 0n;

  now(): TaiNs {
    const [before, wall, after] = [readMono(), readWall(), readMono()];
    const known = this.#wallMinusMono;
    const lo = wall - after > known.lo ? wall - after : known.lo;
    const hi = wall + NS_PER_MS - before < known.hi ? wall + NS_PER_MS - before : known.hi;
    this.#wallMinusMono = lo <= hi ? { lo, hi } : measureWallOffsetRange();
    const posix = after + (this.#wallMinusMono.lo + this.#wallMinusMono.hi) / 2n;
    return taiNs(taiFromPosixNs(posix, builtinLeapTable) + this.#unlisted);
  }

  /** Without this, a right clock would be a second off for good after a leap second that is newer than this program. */
  learnLeapSeconds(time: ServedTime): void {
    if (time.state === 'unsynchronised') return;
    this.#unlisted = BigInt(time.taiMinusUtc - taiMinusUtcAt(time.best, builtinLeapTable)) * NS_PER_S;
  }
}
