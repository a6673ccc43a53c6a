/**
 * Rate limits for polling a source: a token bucket that is kept over restarts, and the back-off after kiss-o'-death codes.
 *
 * No period holds more requests than one full bucket and the refill of that period: for the public servers, 54 + 24 × 16 = 438 in a day.
 *
 * Both use the host's wall clock, the only clock that continues over a restart. Only the polling rate depends on it: if it is set back,
 * nothing is refilled; if it is set forward, at most one full bucket is gained.
 */

import { tuning, type ClockProfile } from './profile.js';
import { HOUR } from '#base/time/types.js';

/** The cost of one request, in milli-tokens. */
const ONE = 1000n;

/** Polling slows down this many requests above the share for starts, so that some are left for lost packets and for contradictions. */
const LOW_MARGIN = 12;

export interface Budget {
  readonly milliTokens: bigint;
  readonly updatedWallNs: bigint;
}

/** Whether the source allows so few requests that one at each start of a crash loop would exceed them. */
export const isScarce = ({ budgetPerHour }: ClockProfile): boolean => budgetPerHour < 60;

export function fullBudget(profile: ClockProfile, wallNs: bigint): Budget {
  return { milliTokens: BigInt(profile.budgetBurst) * ONE, updatedWallNs: wallNs };
}

export function refill(budget: Budget, profile: ClockProfile, wallNs: bigint): Budget {
  const elapsed = wallNs - budget.updatedWallNs;
  // After the wall clock was set back, refilling must not pause until it has caught up.
  if (elapsed < 0n) return { milliTokens: budget.milliTokens, updatedWallNs: wallNs };
  const gained = (elapsed * BigInt(profile.budgetPerHour) * ONE) / HOUR;
  // Keep the old instant if nothing was gained. Otherwise frequent calls would never fill the bucket.
  if (gained === 0n) return budget;
  const full = BigInt(profile.budgetBurst) * ONE;
  const sum = budget.milliTokens + gained;
  return { milliTokens: sum < full ? sum : full, updatedWallNs: wallNs };
}

/** Spends one request. Null if none is left. */
export function spend(budget: Budget): Budget | null {
  return budget.milliTokens < ONE ? null : { ...budget, milliTokens: budget.milliTokens - ONE };
}

/** Gives back a request that never left the host. */
export function refund(budget: Budget): Budget {
  return { ...budget, milliTokens: budget.milliTokens + ONE };
}

/** Whether the budget is so near the share reserved for starts that it should be refilled. */
export function isLow(budget: Budget, profile: ClockProfile): boolean {
  return budget.milliTokens < BigInt(profile.budgetStartShare + LOW_MARGIN) * ONE;
}

/** Whether one more request leaves the share reserved for starts untouched, and `kept` requests beside it. */
export function hasToSpare(budget: Budget, profile: ClockProfile, kept = 0): boolean {
  return budget.milliTokens >= BigInt(profile.budgetStartShare + 1 + kept) * ONE;
}

/** Time until the budget allows this many requests, nanoseconds of wall clock. */
export function waitFor(budget: Budget, profile: ClockProfile, requests: number): bigint {
  const missing = BigInt(requests) * ONE - budget.milliTokens;
  if (missing <= 0n) return 0n;
  const perHour = BigInt(profile.budgetPerHour) * ONE;
  return (missing * HOUR + perHour - 1n) / perHour;
}

/** Number of whole requests left in the budget. */
export function questionsLeft(budget: Budget): number {
  return Number(budget.milliTokens / ONE);
}

/** Back-off towards one source. */
export interface BackOff {
  /** Factor of the polling interval, a power of two. Each RATE doubles it; it is halved after a long time without one. */
  readonly pollFactor: number;
  /** For each excluded address, the wall-clock instant from which it may be polled again. */
  readonly notBefore: Readonly<Record<string, bigint>>;
  /** Those of the excluded addresses that refused service. The others gave a wrong time. */
  readonly denied?: readonly string[];
}

export const noBackOff: BackOff = { pollFactor: 1, notBefore: {} };

/**
 * Limits the poll factor to what this profile allows, since a stored one may come from another profile. A factor of 2 is always allowed.
 */
export function limitBackOff(backOff: BackOff, profile: ClockProfile): BackOff {
  let { pollFactor } = backOff;
  while (pollFactor > 2 && BigInt(pollFactor) * profile.pollNs > tuning.maxPollNs) pollFactor /= 2;
  return { ...backOff, pollFactor };
}

/**
 * The back-off after a kiss code. RATE slows down the whole source. DENY and RSTR exclude only the address that sent them, for
 * a day: an unauthenticated packet must not do more. Other codes (NTSN and those of other modes) change nothing.
 */
export function afterKiss(
  backOff: BackOff,
  code: string,
  address: string,
  profile: ClockProfile,
  wallNs: bigint,
): BackOff {
  switch (code) {
    case 'RATE': {
      return limitBackOff({ ...backOff, pollFactor: backOff.pollFactor * 2 }, profile);
    }
    case 'DENY':
    case 'RSTR': {
      const excluded = excludeAddress(backOff, address, wallNs + tuning.denyBackOffNs);
      return { ...excluded, denied: [...(excluded.denied ?? []), address] };
    }
    default:
      return backOff;
  }
}

export function excludeAddress(backOff: BackOff, address: string, untilWallNs: bigint): BackOff {
  return {
    pollFactor: backOff.pollFactor,
    notBefore: { ...backOff.notBefore, [address]: untilWallNs },
    denied: (backOff.denied ?? []).filter((other) => other !== address),
  };
}

/** Whether the address was excluded for a wrong time. That stands after its exclusion has ended, until it is readmitted. */
export const isOnTrial = ({ notBefore, denied = [] }: BackOff, address: string): boolean =>
  notBefore[address] !== undefined && !denied.includes(address);

export function readmitAddress(backOff: BackOff, address: string): BackOff {
  if (!isOnTrial(backOff, address)) return backOff;
  const others = Object.entries(backOff.notBefore).filter(([other]) => other !== address);
  return { ...backOff, notBefore: Object.fromEntries(others) };
}

/** Lets the addresses that refused service be asked again. A server that gave a wrong time stays excluded. */
export function withoutDenials({ pollFactor, notBefore, denied = [] }: BackOff): BackOff {
  const others = Object.entries(notBefore).filter(([address]) => !denied.includes(address));
  return { pollFactor, notBefore: Object.fromEntries(others) };
}

/**
 * Halves the factor, after many responses without a RATE. From a factor of 2 the normal interval returns within three hours.
 */
export function relaxBackOff(backOff: BackOff): BackOff {
  return backOff.pollFactor > 1 ? { ...backOff, pollFactor: backOff.pollFactor / 2 } : backOff;
}

/** Whether an address may be asked. A deadline further away than the longest back-off is ignored: the wall clock was wrong. */
export function mayAsk(backOff: BackOff, address: string, wallNs: bigint): boolean {
  const until = backOff.notBefore[address];
  return until === undefined || wallNs >= until || until - wallNs > tuning.denyBackOffNs;
}
