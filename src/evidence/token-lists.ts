/**
 * The token log. A token of a *recording* unit needs its hash in a `tokenList` record. The device signs the list, and the cluster adds its
 * *window*: the times that a listed token may claim.
 *
 *     since          last certificate       record       until
 *       |<--- 15 min --->|                    |<- 60 s ->|       since: at most two days before the record
 *                                                                until: at most the end of the lease
 *
 * From state machine version 10 on, the two days run only while the cluster is *certifying*, that is, for an hour after each certificate
 * of any device. An outage of the TAA therefore costs no token its record:
 *
 *     certificates   | | | | | |                             | | | | | | | |
 *     certifying     [───────────]          outage           [──────────────▶
 *     two days            [──────]                           [────────────] record
 *                       since
 *
 * From version 11 on, a list whose first hash is 32 zero bytes is *confirmed*: after each of its tokens, two sites agreed with the time that
 * the token was checked against. Older verifiers take that *mark* for a hash, whereas a new key would make them refuse the list file.
 *
 * Invariant: `since` never decreases. So even a thief of both the unit's and the device's key cannot add a token to a time that it has passed.
 */

import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { DAY, HOUR, MINUTE } from '#base/time/types.js';
import { decodeAnyDeviceReport, type TokenList } from './device-reports.js';
import { hasFeature } from './features.js';
import { integerOf } from './log/audit-records.js';
import { HASH_BYTES } from './log/merkle.js';
import { verifyRecordProof, type RecordTrust } from './log/record-proof.js';

export { MAX_LIST_HASHES } from './device-reports.js';

export const LIST_LOOKBACK = 15n * MINUTE;
export const MAX_LIST_DELAY = 2n * DAY;
/** For how long after a certificate the cluster counts as certifying. Two days therefore need only about 48 periods. */
export const CERTIFYING_FOR = HOUR;
/** Cluster time lags, and the clock of a TSA may be ahead within its limit. */
const LIST_LEAD = MINUTE;
/** The lists that one session may have sent without an outcome. */
export const MAX_LISTS_IN_FLIGHT = 16;

export const CONFIRMED_MARK: Uint8Array = new Uint8Array(HASH_BYTES);

/** How many tokens a device may record: `rate` a second on average, and `burst` at once. */
export interface TokenQuota {
  readonly rate: number;
  readonly burst: number;
}

/** A record of type `tokenList`. Instants are TAI nanoseconds. */
export interface TokenListRecord extends Omit<TokenList, 'at'> {
  readonly device: string;
  /** Cluster time of the record. */
  readonly time: bigint;
  /** The window, with both ends. It is empty if `since` is the later one. */
  readonly since: bigint;
  readonly until: bigint;
  /** SHA-256 of the device's key that signed the list. */
  readonly key: Uint8Array;
  /** The number of its tokens, as the cluster counted them. */
  readonly count: number;
}

/**
 * The periods in which the cluster was certifying, oldest first, as far back as two days of them reach. Where this is undefined, the two
 * days have never paused: until the first certificate under state machine version 10.
 */
export type Certifying = readonly { readonly from: bigint; readonly until: bigint }[];

/** The periods after a certificate of any device was recorded at `time`. */
export function certifyingAfter(before: Certifying | undefined, time: bigint): Certifying {
  const [periods, until] = [before ?? [{ from: 0n, until: time }], time + CERTIFYING_FOR];
  const [last, start] = [periods.at(-1), delayStart(periods, time)];
  const next =
    last !== undefined && time <= last.until
      ? [...periods.slice(0, -1), { from: last.from, until }]
      : [...periods, { from: time, until }];
  return next.filter((period) => period.until > start);
}

/** The time since which the cluster has been certifying for two days; 0 if the periods are shorter than that. */
export function delayStart(certifying: Certifying | undefined, time: bigint): bigint {
  if (certifying === undefined) return time - MAX_LIST_DELAY;
  let left = MAX_LIST_DELAY;
  for (const { from, until } of certifying.toReversed()) {
    const end = until < time ? until : time;
    if (end - from >= left) return end - left;
    left -= end - from;
  }
  return 0n;
}

/** The oldest `genTime` that can count in a list that is recorded at `time`. @param certifiedAt when the device's last certificate was recorded */
export function windowStart(certifiedAt: bigint, certifying: Certifying | undefined, time: bigint): bigint {
  const [byCertificate, byDelay] = [certifiedAt - LIST_LOOKBACK, delayStart(certifying, time)];
  return byCertificate > byDelay ? byCertificate : byDelay;
}

export const windowEnd = (leaseEnd: bigint, time: bigint): bigint =>
  leaseEnd < time + LIST_LEAD ? leaseEnd : time + LIST_LEAD;

export const countsFor = (
  { since, until }: Pick<TokenListRecord, 'since' | 'until'>,
  genTime: bigint,
): boolean => since <= genTime && genTime <= until;

export const hashCount = ({ hashes }: Pick<TokenList, 'hashes'>): number => hashes.length / HASH_BYTES;

const isMarked = ({ hashes }: Pick<TokenList, 'hashes'>): boolean =>
  hashes.length > HASH_BYTES && equalBytes(hashes.subarray(0, HASH_BYTES), CONFIRMED_MARK);

/** The `count` of a list's record under this state machine version. */
export const tokenCount = (list: Pick<TokenList, 'hashes'>, version: number): number =>
  hashCount(list) - Number(hasFeature(version, 'confirmedTokens') && isMarked(list));

/** A record does not state its version, but only a cluster that knows the mark leaves it out of the count. */
export const isConfirmedList = (list: TokenListRecord): boolean =>
  isMarked(list) && list.count === hashCount(list) - 1;

export function includesHash({ hashes }: Pick<TokenList, 'hashes'>, hash: Uint8Array): boolean {
  for (let at = 0; at < hashes.length; at += HASH_BYTES)
    if (hashes[at] === hash[0] && equalBytes(hashes.subarray(at, at + HASH_BYTES), hash)) return true;
  return false;
}

/** Null for any other record. Never throws. */
export function tokenListIn(record: CborMap | null): TokenListRecord | null {
  if (record?.get('type') !== 'tokenList') return null;
  const [statement, key, count] = ['statement', 'key', 'count'].map((name) => record.get(name));
  const [time, since, until] = ['time', 'since', 'until'].map((name) => integerOf(record.get(name)));
  const signed = statement instanceof Uint8Array ? decodeAnyDeviceReport(statement) : null;
  if (signed?.report.report !== 'tokenList' || signed.device !== record.get('device')) return null;
  if (time == null || since == null || until == null || !(key instanceof Uint8Array)) return null;
  if (typeof count !== 'number') return null;
  const { earliest, latest, hashes } = signed.report;
  return { device: signed.device, time, since, until, key, count, earliest, latest, hashes };
}

/** Null unless the bytes prove a list under a published checkpoint. Never throws. */
export const verifyTokenListProof = (
  bytes: Uint8Array,
  trust: RecordTrust,
  verifier: SignatureVerifier,
): TokenListRecord | null => tokenListIn(verifyRecordProof(bytes, trust, verifier));

/** The SHA-256 of the key of each recording unit in a `measurement` or `standing` record. */
export function recordingKeysIn(record: CborMap): readonly Uint8Array[] {
  const keys = record.get('recording');
  return Array.isArray(keys) ? keys.filter((key: unknown) => key instanceof Uint8Array) : [];
}
