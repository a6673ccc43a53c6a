/** What the token log keeps of a token, and the check that a token must pass to get there. */

import { sha256 } from '../../../base/crypto.js';
import { DerError } from '../../../base/der.js';
import { builtinLeapTable, taiFromPosixNs, taiMinusUtcAt } from '../../../time/leap-table.js';
import { NS_PER_MS, NS_PER_S, taiNs, type DurNs } from '../../../time/types.js';
import { openEnvelope } from '../../../verify/token/envelope.js';
import { readTstInfo, type TstInfo } from '../../../verify/token/tst-info.js';
import type { ServedTime } from '../disciplined-clock.js';
import { gapBetween } from '../time-bound.js';

/** The SDK does not see when a request began, so it allows this long between `genTime` and the finished token. */
const LONGEST_SIGNING = 10n * NS_PER_S;

/** A token as the token log knows it. */
export interface TokenEntry {
  /** SHA-256 of the TSTInfo, which is the same in every encoding of the token. */
  readonly hash: Uint8Array;
  /** Its `genTime`. Unit: TAI ns. */
  readonly time: bigint;
}

export interface TokenObjection {
  readonly code: 'TOKEN_INVALID' | 'TOKEN_TIME_WRONG';
  readonly detail: string;
}

/** Reads a token or a TimeStampResp that was signed just now. */
export function entryOfFreshToken(
  token: Uint8Array,
  now: Exclude<ServedTime, { readonly state: 'unsynchronised' }>,
  limit: DurNs,
): TokenEntry | TokenObjection {
  const envelope = openEnvelope(token);
  if ('fault' in envelope) return { code: 'TOKEN_INVALID', detail: envelope.en };
  let info: TstInfo;
  try {
    info = readTstInfo(envelope.content);
  } catch (error) {
    if (error instanceof DerError) return { code: 'TOKEN_INVALID', detail: error.message };
    throw error;
  }
  const leap = info.isLeapSecond ? NS_PER_S : 0n;
  // The nodes may know leap seconds that this release does not.
  const unknownLeaps = BigInt(now.taiMinusUtc - taiMinusUtcAt(now.best, builtinLeapTable)) * NS_PER_S;
  const time = taiNs(taiFromPosixNs(info.posixNs - leap, builtinLeapTable) + leap + unknownLeaps);
  const offset = gapBetween({ earliest: time, latest: taiNs(time + info.resolution) }, now);
  if (-offset < limit + LONGEST_SIGNING && offset < limit) return { hash: sha256(envelope.content), time };
  const error = offset > 0n ? `${offset / NS_PER_MS} ms ahead of` : `${-offset / NS_PER_MS} ms behind`;
  return { code: 'TOKEN_TIME_WRONG', detail: `genTime ${info.genTime} is ${error} distributed time` };
}

/** The file in the store that lists each token whose record came too late. */
export const EXPIRED_FILE = 'expired-tokens.csv';
