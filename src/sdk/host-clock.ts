/** Reads the host's clock (CLOCK_REALTIME) as the clock under audit, because most TSAs take `genTime` from that clock. */

import { measureWallOffsetRange, readWall } from '#platform/files/wall-clock.js';
import { builtinLeapTable, taiFromPosixNs, taiMinusUtcAt } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import type { ServedTime } from './core/disciplined-clock.js';
import { monotonicNow } from './local-clocks.js';
import type { TsaClock } from './options.js';

/**
 * The host's clock to a few microseconds, for the option `clock`. `Date.now()` reads that clock in whole milliseconds, which is coarser
 * than an audit on a LAN.
 */
export class HostClock implements TsaClock {
  readonly timescale = 'utc';
  /** Slewing moves both clocks together, so this is measured again only when a reading shows that the host's clock was stepped. */
  #wallMinusMono = measureWallOffsetRange();
  /** Leap seconds that the nodes know and the built-in table does not. */
  #unlisted = 0n;

  /** Unit: TAI ns. */
  now(): TaiNs {
    const before = monotonicNow();
    const wall = readWall();
    const after = monotonicNow();
    const known = this.#wallMinusMono;
    const lo = wall - after > known.lo ? wall - after : known.lo;
    const hi = wall + NS_PER_MS - before < known.hi ? wall + NS_PER_MS - before : known.hi;
    this.#wallMinusMono = lo <= hi ? { lo, hi } : measureWallOffsetRange();
    const posix = after + (this.#wallMinusMono.lo + this.#wallMinusMono.hi) / 2n;
    return taiNs(taiFromPosixNs(posix, builtinLeapTable) + this.#unlisted);
  }

  /** The client calls it. Otherwise a right clock would be a second off for good after a leap second that is newer than this program. */
  learnLeapSeconds(time: ServedTime): void {
    if (time.state === 'unsynchronised') return;
    this.#unlisted = BigInt(time.taiMinusUtc - taiMinusUtcAt(time.best, builtinLeapTable)) * NS_PER_S;
  }
}
