/** Converts the SDK's instants, which are TAI nanoseconds, to UTC. Simply dividing an instant by a million would give a `Date` that is 37 s ahead. */

import { builtinLeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { formatUtc, formatUtcOf as formatWithOffset } from '#base/time/utc-label.js';
import type { ServedTime } from './core/disciplined-clock.js';
import { SdkError } from './errors.js';

/** The result of `TsaClient.now`, which brings the nodes' TAI − UTC; or an instant such as `measuredAt`, for the built-in leap seconds. */
export type TimeOrInstant = ServedTime | { readonly best: TaiNs; readonly taiMinusUtc: number } | TaiNs;

/**
 * Formats a time in UTC, with nine decimals: `2016-12-31T23:59:60.000000000Z`. While `leap` is `doubtful`, it may be wrong by a second.
 * @throws SdkError TIME_UNKNOWN for a time in the state `unsynchronised`; OPTIONS_INVALID for any other value that is no time
 */
export function formatUtcOf(time: TimeOrInstant): string {
  if (typeof time === 'bigint') return formatUtc(time, builtinLeapTable);
  // A JavaScript program may pass anything, such as the missing `best` of an unsynchronised time.
  const { best, taiMinusUtc, reason } = Object(time) as {
    best?: TaiNs;
    taiMinusUtc?: number;
    reason?: string;
  };
  if (typeof best === 'bigint' && taiMinusUtc !== undefined) return formatWithOffset({ best, taiMinusUtc });
  throw reason === undefined
    ? new SdkError(
        'OPTIONS_INVALID',
        '`time` must be the result of `client.now()`, or TAI nanoseconds as a bigint',
      )
    : new SdkError('TIME_UNKNOWN', reason, { retryable: true });
}

/**
 * A time in UTC as a `Date`, rounded down to the millisecond. A `Date` cannot show 23:59:60, so during a leap second the result stays at
 * 23:59:59.999. While `leap` is `doubtful`, it may be wrong by a second.
 * @throws as `formatUtcOf`
 */
export function dateOf(time: TimeOrInstant): Date {
  return new Date(
    formatUtcOf(time)
      .replace(/\d{6}Z$/, 'Z')
      .replace(/:60\.\d+/, ':59.999'),
  );
}
