/**
 * One accepted exchange as two statements about the offset TAI − mono of the local clock:
 *
 *   the request left after m1 and arrived at t2    ⇒  offset at m1 ≤ t2 − m1 + e   (`hi`)
 *   the response left at t3 and arrived before m4  ⇒  offset at m4 ≥ t3 − m4 − e   (`lo`)
 *
 * They hold whatever the network, the scheduler or the garbage collector did in between, provided that m1 was read before the
 * request left, m4 after the response arrived, and the server is within `e` of the truth. This is θ ± δ/2 of RFC 5905 §8,
 * except that each limit is kept at the instant at which it is true, so that no term for the local rate is needed.
 */

import { taiFromPosixNs, type LeapTable } from '#base/time/leap-table.js';
import { monoNs, type MonoNs } from '#base/time/types.js';
import { nsFromLog2, nsFromShort, type DecodedNtp } from './packets/ntp-packet.js';
import { tuning } from './profile.js';
import type { Exchange, ExchangeTimes } from './packet-tests.js';

export interface Sample {
  readonly m1: MonoNs;
  readonly m4: MonoNs;
  /** Midpoint of m1 and m4, to which the point estimate `theta` refers. */
  readonly mid: MonoNs;
  /** Lower limit of TAI − mono at m4. */
  readonly lo: bigint;
  /** Upper limit of TAI − mono at m1. */
  readonly hi: bigint;
  /** Point estimate of TAI − mono at `mid`. */
  readonly theta: bigint;
  /** Round trip, not negative. */
  readonly delay: bigint;
  /** The error of the server and the time stamps, already included in `lo` and `hi`. */
  readonly error: bigint;
  readonly leapIndicator: number;
  readonly stratum: number;
  /** For a frequency standard only. */
  readonly refid?: number;
}

/** The error that the server states: half its root delay, its root dispersion, and its precision; at least 1 µs. */
function serverError(decoded: DecodedNtp): bigint {
  const { packet } = decoded;
  const claim =
    (nsFromShort(packet.rootDelay) + 1n) / 2n +
    nsFromShort(packet.rootDispersion) +
    nsFromLog2(packet.precision);
  return claim < tuning.minSampleErrorNs ? tuning.minSampleErrorNs : claim;
}

/** @param leastErrorNs what the operator assumes of the server, if the server states less */
export function makeSample(
  exchange: Exchange,
  decoded: DecodedNtp,
  times: ExchangeTimes,
  table: LeapTable,
  leastErrorNs = 0n,
): Sample {
  const t2 = taiFromPosixNs(times.t2, table);
  const t3 = taiFromPosixNs(times.t3, table);
  const stated = serverError(decoded);
  return sampleOf(exchange, decoded, { ...times, t2, t3 }, stated > leastErrorNs ? stated : leastErrorNs);
}

/** A sample of a frequency standard's own count, in place of TAI. The error that it states concerns its time, which is not used. */
export const makeStandardSample = (
  exchange: Exchange,
  decoded: DecodedNtp,
  times: ExchangeTimes,
): Sample => ({
  ...sampleOf(exchange, decoded, times, nsFromLog2(decoded.packet.precision) + tuning.minSampleErrorNs),
  refid: decoded.packet.refid,
});

function sampleOf(
  { m1, m4 }: Exchange,
  decoded: DecodedNtp,
  times: ExchangeTimes,
  serverErrorNs: bigint,
): Sample {
  const { t2, t3 } = times;
  // One nanosecond more, because the time stamps were rounded down to a nanosecond.
  const error = serverErrorNs + 1n;
  const delay = times.delay > 0n ? times.delay : 0n;
  return {
    m1,
    m4,
    mid: monoNs((m1 + m4) / 2n),
    lo: t3 - m4 - error,
    hi: t2 - m1 + error,
    theta: (t2 - m1 + (t3 - m4)) / 2n,
    delay,
    error,
    leapIndicator: decoded.packet.leap,
    stratum: decoded.packet.stratum,
  };
}

/** Half of the sample's interval, as a distance for weighting. */
export function sampleDistance(sample: Sample): bigint {
  return sample.delay / 2n + sample.error;
}
