/** The data that the SDK keeps of a token in order to record it with the TAA, and the check that a token must pass before it is recorded. */

import { sha256 } from '#base/crypto.js';
import { DerError } from '#base/der.js';
import { builtinLeapTable, taiFromPosixNs, taiMinusUtcAt } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S, clamp, monoNs, taiNs, type DurNs } from '#base/time/types.js';
import { openEnvelope } from '#evidence/token/envelope.js';
import { readTstInfo, type TstInfo } from '#evidence/token/tst-info.js';
import type { ServedTime } from '../disciplined-clock.js';
import { carry, gapBetween, type DatedInterval } from '../time-bound.js';

/** The longest time between `genTime` and the finished token, whenever the request began. */
const LONGEST_SIGNING = 10n * NS_PER_S;

/** The distributed time against which a program found that a token's `genTime` lies between the request and the answer. */
export interface TimeCheck {
  /** `process.hrtime.bigint()` at any moment from the request to the answer. */
  readonly at: bigint;
  /** `best` of distributed time at that moment. Unit: TAI ns. */
  readonly time: bigint;
  /** By how much `genTime` was allowed to be off: the policy's limit. Unit: ns. */
  readonly limit: bigint;
  /** The check would have passed a `genTime` from before the request. Such a token can be refuted, but not confirmed. */
  readonly allowsBackdating?: true;
}

/** The bounds of the time of the check − the time of the nodes. */
export function errorOfCheck(
  check: TimeCheck,
  time: DatedInterval,
  ratePpb: bigint,
): { readonly low: bigint; readonly high: bigint } {
  const then = carry(time, monoNs(check.at), ratePpb);
  return { low: check.time - then.latest, high: check.time - then.earliest };
}

/** A token as the token log knows it. */
export interface TokenEntry {
  /** SHA-256 of the TSTInfo, which is the same in every encoding of the token. */
  readonly hash: Uint8Array;
  /** Its `genTime`. Unit: TAI ns. */
  readonly time: bigint;
  /** Without it the token is recorded, and neither confirmed nor refuted. */
  readonly check?: TimeCheck;
}

/** What a later run needs to compare a token about which no node has answered. It is of use only within the same boot. */
export interface OpenComparison {
  readonly hash: Uint8Array;
  readonly check: TimeCheck;
  /** `Interlock.timeSuspended` at the check. */
  readonly timeSuspended: bigint;
}

/** What the store notes about a journalled token for the next run: two sites have confirmed its time, or the nodes had no objection. */
export const tokenNotes = ['tolerated', 'confirmed'] as const;
export type TokenNote = (typeof tokenNotes)[number];

export interface TokenObjection {
  readonly code: 'TOKEN_INVALID' | 'TOKEN_TIME_WRONG';
  readonly detail: string;
}

/**
 * Reads a token or a TimeStampResp that was signed just now.
 * @param clocks the monotonic clock at `now`, and at the start of the request if that is known
 */
export function entryOfFreshToken(
  token: Uint8Array,
  now: Exclude<ServedTime, { readonly state: 'unsynchronised' }>,
  limit: DurNs,
  { at, requestedAt }: { readonly at: bigint; readonly requestedAt?: bigint | undefined },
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
  const signing = requestedAt === undefined ? LONGEST_SIGNING : clamp(at - requestedAt, 0n, LONGEST_SIGNING);
  const check: TimeCheck = {
    at,
    time: now.best,
    limit,
    ...(requestedAt === undefined && { allowsBackdating: true }),
  };
  if (-offset < limit + signing && offset < limit) return { hash: sha256(envelope.content), time, check };
  const error = offset > 0n ? `${offset / NS_PER_MS} ms ahead of` : `${-offset / NS_PER_MS} ms behind`;
  return { code: 'TOKEN_TIME_WRONG', detail: `genTime ${info.genTime} is ${error} distributed time` };
}

/** The file in the store that lists each token that was refuted, or whose record came too late or was lost. */
export const EXPIRED_FILE = 'expired-tokens.csv';
/** The folder in the store that lists the tokens about whose record the nodes have not decided yet. */
export const UNCHECKED_FOLDER = 'unchecked-tokens';
