/** Verifies an evidence record (RFC 4998 §5.3), and computes when it has to be renewed. */

import { equalBytes, hexOf } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { recordDigest } from '#base/crypto.js';
import { DAY_S } from '#base/time/types.js';
import {
  isTreeStamped,
  leafHasher,
  type ArchiveTimeStamp,
  type DataObject,
  type EvidenceRecord,
  type RecordHash,
} from './evidence-record.js';
import { refusal, verifyOutsideToken, type Refusal, type TokenIssuer } from './outside-token.js';

/** A renewal is due this long before a certificate of the last time-stamp ends, which leaves time to find another service. */
const RENEWAL_MARGIN = 90 * DAY_S;
/** Certificates of time-stamping services can outlast their algorithms, so a renewal is also due after this long. */
const MAX_RENEWAL_INTERVAL = 5 * 365 * DAY_S;

export interface VerifiedStamp extends TokenIssuer {
  /** Its position in the record, from 1. */
  readonly number: number;
  readonly time: PosixSeconds;
  readonly hash: RecordHash;
}

export interface VerifiedRecord {
  /** Oldest first. They begin after the last one that was refused. */
  readonly stamps: readonly VerifiedStamp[];
  readonly last: VerifiedStamp;
  /** The data existed at this time. It is that of the first time-stamp, unless a renewal came late. */
  readonly provenSince: PosixSeconds;
  /** True if a time-stamp was renewed only after its certificate had ended. The record then proves only the later date. */
  readonly hasLapsed: boolean;
  readonly due: PosixSeconds;
}

export interface RecordVerdict {
  /** Null if the record is damaged, or its last time-stamp is refused. */
  readonly verified: VerifiedRecord | null;
  /** One for each time-stamp that does not count. */
  readonly refusals: readonly Refusal[];
}

/**
 * Verifies the time-stamps and their links. `coverageOf` says which data they protect. A time-stamp that cannot be relied on costs the
 * record its date, but the later ones still prove theirs.
 * @param roots as for `verifyOutsideToken`
 */
export function verifyEvidenceRecord(
  { chains }: EvidenceRecord,
  roots: readonly Uint8Array[] | null,
): RecordVerdict {
  const linked = chains.flatMap(({ stamps }) =>
    stamps.map((stamp, at) => ({ stamp, before: stamps[at - 1] })),
  );
  const refusals: Refusal[] = [];
  let stamps: VerifiedStamp[] = [];
  for (const [at, { stamp, before }] of linked.entries()) {
    // If the next time-stamp is refused, this one is dropped with it.
    const renewedAt = linked[at + 1]?.stamp.token.seconds ?? null;
    const issuer = linkFault(stamp, before) ?? verifyStamp(stamp, stamps.at(-1), roots, renewedAt);
    if ('cause' in issuer) {
      refusals.push(refusal(issuer.cause, `time-stamp ${at + 1} ${issuer.reason}`));
      if (issuer.cause === 'damaged') return { verified: null, refusals };
      stamps = [];
    } else stamps.push({ ...issuer, number: at + 1, time: stamp.token.seconds, hash: stamp.hash });
  }
  return { verified: summarise(stamps), refusals };
}

/** @param before the previous time-stamp of the same chain */
function linkFault(stamp: ArchiveTimeStamp, before: ArchiveTimeStamp | undefined): Refusal | null {
  if (!isTreeStamped(stamp)) return refusal('damaged', 'is for another imprint than that of its hash tree');
  if (before === undefined) return null;
  const link = recordDigest(stamp.hash, before.tokenDer);
  return stamp.lists[0]?.some((value) => equalBytes(value, link)) === true
    ? null
    : refusal('damaged', 'does not cover the one before it');
}

function verifyStamp(
  { token, hash }: ArchiveTimeStamp,
  previous: VerifiedStamp | undefined,
  roots: readonly Uint8Array[] | null,
  renewedAt: PosixSeconds | null,
): TokenIssuer | Refusal {
  const issuer = verifyOutsideToken(token, roots, renewedAt);
  if ('cause' in issuer) return refusal(issuer.cause, `is refused: ${issuer.reason}`);
  if (token.hash === null)
    return refusal('unsupported', `has the hash algorithm ${hash}, which is not accepted`);
  return token.seconds < (previous?.time ?? -Infinity)
    ? refusal('untrusted', 'is dated earlier than the one before it')
    : issuer;
}

function summarise(stamps: readonly VerifiedStamp[]): VerifiedRecord | null {
  const start = stamps.findLastIndex(({ time }, at) => time > (stamps[at - 1]?.expires ?? -Infinity));
  const first = stamps[start];
  const last = stamps.at(-1);
  if (first === undefined || last === undefined) return null;
  const due = Math.max(last.time, Math.min(last.expires - RENEWAL_MARGIN, last.time + MAX_RENEWAL_INTERVAL));
  return { stamps, last, provenSince: first.time, hasLapsed: start > 0, due };
}

/** Returns a function that says whether every chain protects a data object. Objects of the group may be erased without affecting the others. */
export function coverageOf({ chains }: EvidenceRecord): (object: DataObject) => boolean {
  const checks = chains.map(({ hash, stamps }, at) => ({
    leavesOf: leafHasher(hash, chains.slice(0, at)),
    protects: new Set(stamps[0]?.lists[0]?.map(hexOf)),
  }));
  return (object) =>
    checks.every(({ leavesOf, protects }) => leavesOf(object).some((leaf) => protects.has(hexOf(leaf))));
}
