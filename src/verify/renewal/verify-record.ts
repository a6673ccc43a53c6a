/** Verifies an evidence record (RFC 4998 §5.3), and computes when it has to be renewed. */

import { equalBytes, hexOf } from '../../base/bytes.js';
import type { PosixSeconds } from '../../base/calendar.js';
import { tokenDigest, type TokenHash } from '../../base/crypto.js';
import { DAY_S } from '../../time/types.js';
import { isTreeStamped, leafHasher, type DataObject, type EvidenceRecord } from './evidence-record.js';
import { verifyOutsideToken, type TokenIssuer } from './outside-token.js';

/** A renewal is due this long before a certificate of the last time-stamp ends, which leaves time to find another service. */
const RENEWAL_MARGIN = 90 * DAY_S;
/** Certificates of time-stamping services can outlast their algorithms, so a renewal is also due after this long. */
const MAX_RENEWAL_INTERVAL = 5 * 365 * DAY_S;

export interface VerifiedStamp extends TokenIssuer {
  readonly time: PosixSeconds;
  readonly hash: TokenHash;
}

export interface VerifiedRecord {
  /** Oldest first. */
  readonly stamps: readonly VerifiedStamp[];
  readonly last: VerifiedStamp;
  /** The data existed at this time. It is that of the first time-stamp, unless a renewal came late. */
  readonly provenSince: PosixSeconds;
  /** True if a time-stamp was renewed only after its certificate had ended. The record then proves only the later date. */
  readonly hasLapsed: boolean;
  readonly due: PosixSeconds;
}

/**
 * Verifies the time-stamps and their links. `coverageOf` says which data they protect.
 * @param roots as for `verifyOutsideToken`
 * @returns the result, or a clause that says what is wrong
 */
export function verifyEvidenceRecord(
  { chains }: EvidenceRecord,
  roots: readonly Uint8Array[] | null,
): VerifiedRecord | string {
  const stamps: VerifiedStamp[] = [];
  for (const { hash, stamps: chain } of chains)
    for (const [at, stamp] of chain.entries()) {
      const which = `time-stamp ${stamps.length + 1}`;
      const issuer = verifyOutsideToken(stamp.token, roots);
      if (typeof issuer === 'string') return `${which} is refused: ${issuer}`;
      if (!isTreeStamped(stamp)) return `${which} is for another imprint than that of its hash tree`;
      const before = chain[at - 1];
      const link = before === undefined ? null : tokenDigest(hash, before.tokenDer);
      if (link !== null && stamp.lists[0]?.some((value) => equalBytes(value, link)) !== true)
        return `${which} does not cover the one before it`;
      const time = stamp.token.seconds;
      if (time < (stamps.at(-1)?.time ?? time)) return `${which} is dated earlier than the one before it`;
      stamps.push({ ...issuer, time, hash });
    }
  const start = stamps.findLastIndex(({ time }, at) => time > (stamps[at - 1]?.expires ?? -Infinity));
  const [first, last] = [stamps[start], stamps.at(-1)];
  if (first === undefined || last === undefined) return 'it has no time-stamp';
  const due = Math.max(last.time, Math.min(last.expires - RENEWAL_MARGIN, last.time + MAX_RENEWAL_INTERVAL));
  return { stamps, last, provenSince: first.time, hasLapsed: start > 0, due };
}

/** Returns a function that says whether every chain protects a data object. Objects of the group may be erased without affecting the others. */
export function coverageOf({ chains }: EvidenceRecord): (object: DataObject) => boolean {
  const checks = chains.map(({ hash, stamps }, at) => ({
    leafOf: leafHasher(hash, chains.slice(0, at)),
    protects: new Set(stamps[0]?.lists[0]?.map(hexOf)),
  }));
  return (object) => checks.every(({ leafOf, protects }) => protects.has(hexOf(leafOf(object))));
}
