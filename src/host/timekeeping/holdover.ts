import type { ClockStatus } from '../../clock/index.js';
import type { ClockReading } from '../../time/types.js';

/** For how long the clock has been in holdover, nanoseconds: at least 1, and 0 in any other state or if that is not known. */
export const holdoverAge = (status: ClockStatus | null, { state, mono }: ClockReading): bigint =>
  state === 'holdover' && status !== null ? mono - status.holdoverSinceMono + 1n : 0n;

/** For how long the clock goes on serving time if no further sample of the reference comes, nanoseconds; 0 while it serves none. */
export function holdoverLeft(status: ClockStatus | null, { state, mono }: ClockReading): bigint {
  const until = status?.servesUntilMono ?? mono;
  return (state === 'synchronised' || state === 'holdover') && until > mono ? until - mono : 0n;
}
