/** Builds NTP samples with a chosen offset, for the tests of single rules of the clock. */

import { decodeNtp, encodeRequest, type NtpPacket } from '#clock/core/packets/ntp-packet.js';
import { makeSample, type Sample } from '#clock/core/sample.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { monoNs, taiNs } from '#base/time/types.js';

/**
 * The answer of a server that is reached at once, and whose error is a microsecond unless `stated` says more.
 * @param offset TAI − mono, according to the server
 */
export function exactSample(mono: bigint, offset: bigint, stated: Partial<NtpPacket> = {}): Sample {
  const bytes = encodeRequest(1n);
  const decoded = decodeNtp(bytes);
  if (!decoded.ok) throw new Error(decoded.reason);
  const posix = posixNsFromTai(taiNs(mono + offset), builtinLeapTable);
  return makeSample(
    { m1: monoNs(mono), m4: monoNs(mono), nonce: 1n, bytes, authentication: 'none' },
    { ...decoded, packet: { ...decoded.packet, stratum: 1, precision: -30, ...stated } },
    { t2: posix, t3: posix, delay: 0n },
    builtinLeapTable,
  );
}
