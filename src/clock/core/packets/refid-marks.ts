/**
 * Recognises NTP refids which show that a server's time is smeared or smoothed, or comes only from its own clock. Such a server does not
 * include this in its stated error, so its responses look better than those of a correct server.
 */

import { nearMonthEnd } from '../leap/leap-policy.js';
import { refidText, type NtpPacket } from './ntp-packet.js';

/** 127.127.1.255: sent by chronyd while `smoothtime` offsets its time. The offset is at most a second, but can occur at any date. */
const CHRONY_SMOOTHED = 0x7f7f_01ff;

/** 127.127.1.x: the local clock, as a reference clock of ntpd, or as the `local` mode of chronyd. */
const LOCAL_CLOCK = 0x7f7f01;

/** 127.0.0.1: ntpd as the parent of an orphaned network; also an ordinary server of the same host, which has a root delay. */
const LOOPBACK = 0x7f00_0001;

/** Refids of a local clock at stratum 1. At a higher stratum these octets are an address. */
const localLetters: readonly string[] = ['LOCL', 'LOOP'];

/**
 * While it smears a leap second, ntpd sets its refid to 254.x.y.z. At any other time such a refid is part of a digest: one in
 * 256 stratum 2 servers that follow an IPv6 address has one.
 */
export const isSmeared = ({ refid }: Pick<NtpPacket, 'refid'>, posixNs: bigint): boolean =>
  refid === CHRONY_SMOOTHED || (refid >>> 24 === 254 && nearMonthEnd(posixNs));

/** Whether this refid, of a response or of a chronyd's report about itself, stands for the local clock. */
export const isLocalClock = (refid: number): boolean =>
  refid >>> 8 === LOCAL_CLOCK && refid !== CHRONY_SMOOTHED;

export function isFreeRunning({
  refid,
  stratum,
  rootDelay,
}: Pick<NtpPacket, 'refid' | 'stratum' | 'rootDelay'>): boolean {
  if (isLocalClock(refid)) return true;
  if (refid === LOOPBACK) return rootDelay === 0;
  return stratum === 1 && localLetters.includes(refidText(refid));
}
