/**
 * Decides how long audits by token pause after a TSA has rate-limited a request. Many TSAs would keep blocking a client that went on
 * asking. The TSA's reply is in the `detail` of the audit's record, so all sites wait, also after a restart.
 */

import { clamp, DAY, HOUR, NS_PER_S } from '#base/time/types.js';

/** All nodes wait this long at most, because they have only one node's word. The node that was told waits up to a day. */
const MAX_BACK_OFF = HOUR;
/** A block often comes as HTTP 403, but so does a wrong password at one site. Each site gets its turn first. */
const DENIALS_WITHOUT_BACK_OFF = 3;

export const RATE_LIMIT_REMEDY =
  'The TSA limits its requests, so audits pause. taactl client history shows its answers. If its owner cannot raise the limit, spend fewer tokens with taactl client set-policy --interval and --max-tokens';

interface Outcome {
  readonly detail?: string | undefined;
}

/** The `detail` of an audit that ended with this HTTP status. */
export const httpDetail = (status: number, retryAfterSeconds: number | null): string =>
  [
    `HTTP ${status}`,
    ...(status === 429 ? ['too many requests'] : []),
    ...(retryAfterSeconds === null
      ? []
      : [`retry after ${Math.min(retryAfterSeconds, Number(DAY / NS_PER_S))} s`]),
  ].join(', ');

/** In ns; zero if the TSA named no time. */
export const retryAfterIn = ({ detail = '' }: Outcome): bigint =>
  BigInt(/^HTTP .*, retry after (\d+) s$/.exec(detail)?.[1] ?? 0) * NS_PER_S;

export const isRateLimit = ({ detail = '' }: Outcome): boolean => detail.startsWith('HTTP 429');

const isRefusal = (outcome: Outcome = {}): boolean => isRateLimit(outcome) || outcome.detail === 'HTTP 403';

/**
 * The least pause after the last audit; zero if the TSA did not refuse it. Without `Retry-After`, it doubles with each refusal in a row.
 * @param outcomeOf the audits at the present URL that the state remembers, from the last one (0) back
 */
export function backOff(outcomeOf: (age: number) => Outcome | undefined, interval: bigint): bigint {
  const last = outcomeOf(0) ?? {};
  const bounded = (pause: bigint): bigint =>
    clamp(pause, interval, interval > MAX_BACK_OFF ? interval : MAX_BACK_OFF);
  if (retryAfterIn(last) > 0n) return bounded(retryAfterIn(last));
  let refusals = 0;
  while (isRefusal(outcomeOf(refusals))) refusals++;
  const doublings = isRateLimit(last) ? refusals : refusals - DENIALS_WITHOUT_BACK_OFF;
  return doublings <= 0 ? 0n : bounded(interval << BigInt(doublings));
}
