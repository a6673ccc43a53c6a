/** Reads the host's wall clock (CLOCK_REALTIME), and measures its offset from the monotonic clock, for nodes and for the SDK. */

/** CLOCK_REALTIME truncated to a millisecond, as POSIX nanoseconds. */
export function readWall(): bigint {
  return BigInt(Date.now()) * 1_000_000n;
}

/** A quantity known to lie in [lo, hi], nanoseconds. */
export interface Range {
  readonly lo: bigint;
  readonly hi: bigint;
}

/** Once the range is this narrow, another attempt would cost more than it gains. */
export const TARGET_WIDTH_NS = 2_000n;

/** Range of (other clock − monotonic). `read` returns the other clock rounded down to a multiple of `resolutionNs`. */
export function difference(read: () => bigint, resolutionNs: bigint): Range {
  const before = process.hrtime.bigint();
  const value = read();
  const after = process.hrtime.bigint();
  return { lo: value - after, hi: value + resolutionNs - before };
}

/**
 * POSIX time minus monotonic time, to a few microseconds, although the wall clock is read in milliseconds: a busy loop of
 * 2.5 ms at most catches the instant at which the millisecond changes.
 */
export function measureWallOffsetRange(): Range {
  let known = difference(readWall, 1_000_000n);
  const deadline = process.hrtime.bigint() + 2_500_000n;
  while (known.hi - known.lo > TARGET_WIDTH_NS && process.hrtime.bigint() < deadline) {
    const now = difference(readWall, 1_000_000n);
    const lo = now.lo > known.lo ? now.lo : known.lo;
    const hi = now.hi < known.hi ? now.hi : known.hi;
    known = lo <= hi ? { lo, hi } : now;
  }
  return known;
}
