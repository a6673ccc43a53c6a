import { min } from '#base/time/arithmetic.js';
import type { ClockStatus } from '#clock/index.js';
import type { ClockReading } from '#base/time/types.js';

/** For how long the clock has been in holdover, nanoseconds: at least 1, and 0 in any other state or if that is not known. */
export const holdoverAge = (status: ClockStatus | null, { state, mono }: ClockReading): bigint =>
  state === 'holdover' && status !== null ? mono - status.holdoverSinceMono + 1n : 0n;

/** For how long the clock goes on serving time if no further sample of the reference comes, nanoseconds; 0 while it serves none. */
export function holdoverLeft(status: ClockStatus | null, { state, mono }: ClockReading): bigint {
  const until = status?.servesUntilMono ?? mono;
  return (state === 'synchronised' || state === 'holdover') && until > mono ? until - mono : 0n;
}

/** Time since the last accepted sample of any reference, also one of an earlier run that the standard has carried on; null if there is none. */
export function referenceAge(status: ClockStatus | null, { mono, outage }: ClockReading): bigint | null {
  const ages = (status?.sources ?? []).flatMap(({ role, lastMono }) =>
    role === 'reference' && lastMono !== null ? [mono - lastMono] : [],
  );
  return outage?.ageNs ?? (ages.length === 0 ? null : ages.reduce(min));
}

export const carriers = ['reference', 'standard', 'oscillator'] as const;

/** What keeps the clock right at present; null while it serves no time. */
export function carrierOf(
  status: ClockStatus | null,
  { state, outage }: ClockReading,
): (typeof carriers)[number] | null {
  if (state !== 'synchronised' && state !== 'holdover') return null;
  if (outage === undefined) return 'reference';
  return status?.standard?.state === 'carrying' ? 'standard' : 'oscillator';
}
