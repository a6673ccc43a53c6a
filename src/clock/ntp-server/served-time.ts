/** Turns a clock reading, which is in TAI, into the fields of an NTP response: UTC, an error bound and a leap indicator. */

import { DAY, NS_PER_S, type LeapState, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { nextPossibleLeap } from '#base/time/utc-label.js';

export interface ServedTime {
  /** UTC as POSIX nanoseconds. */
  readonly posixNs: bigint;
  /** The true time is at most this far from `posixNs`. */
  readonly boundNs: bigint;
  /** The leap indicator: 1 if this UTC day ends with an inserted second, 2 if with a removed one. */
  readonly leap: 0 | 1 | 2;
}

/**
 * The refid of distributed time, 127.84.65.65 (the last three octets spell TAA). Above stratum 1 a refid is read as the address
 * of the server's own source. No client has this one, so none takes it for a loop.
 */
export const DISTRIBUTED_TIME_REFID = 0x7f54_4141;

export interface DistributedTime extends TaiInterval {
  readonly best: TaiNs;
  readonly taiMinusUtc: number;
  readonly leap: LeapState;
}

/**
 * @param leapChange by how much TAI − UTC changes at the end of this month
 * @returns null around a leap second, which an NTP time stamp cannot name, and while one is in doubt
 */
export function servedTimeOf(time: DistributedTime, leapChange: number): ServedTime | null {
  const { earliest, best, latest, taiMinusUtc, leap } = time;
  if (leap === 'inProgress' || leap === 'doubtful') return null;
  const isLeapDay = leapChange !== 0 && nextPossibleLeap(best, taiMinusUtc) - best <= DAY;
  return {
    posixNs: best - BigInt(taiMinusUtc) * NS_PER_S,
    boundNs: best - earliest > latest - best ? best - earliest : latest - best,
    leap: !isLeapDay ? 0 : leapChange > 0 ? 1 : 2,
  };
}
