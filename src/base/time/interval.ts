/** Intervals for a duration that is only known to lie between two bounds, in nanoseconds. */

export interface DurInterval {
  readonly lo: bigint;
  readonly hi: bigint;
}

/** Whether the whole of `a` lies inside the open limits (−limit, limit). */
export function insideLimit(a: DurInterval, limit: bigint): boolean {
  return -limit < a.lo && a.hi < limit;
}

/** Whether the whole of `a` lies outside the open limits (−limit, limit). */
export function outsideLimit(a: DurInterval, limit: bigint): boolean {
  return a.hi <= -limit || a.lo >= limit;
}

/** Describes the gap between two disjoint intervals, e.g. "at least 5 ns ahead of". The caller appends the name of `b`. */
export function describeGap(a: DurInterval, b: DurInterval): string {
  const [least, side] = a.lo > b.hi ? [a.lo - b.hi, 'ahead of'] : [b.lo - a.hi, 'behind'];
  return `at least ${least.toString()} ns ${side}`;
}
