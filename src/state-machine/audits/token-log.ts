/**
 * A device's account of token lists (src/evidence/token-lists.ts). Lists stay in the ledger for ever, so each device has a quota, which is
 * enforced by the generic cell rate algorithm. The device enforces the same quota before a token leaves. The cluster is a little more
 * generous, so that it has room for every token that did leave.
 */

import type { CborReader } from '#base/cbor-reader.js';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import type { TokenList } from '#evidence/device-reports.js';
import { hasFeature } from '#evidence/features.js';
import { certifyingAfter, hashCount, type Certifying, type TokenQuota } from '#evidence/token-lists.js';
import type { ApplyContext } from '../apply-context.js';
import type { TokenLog } from '../model.js';

const DEFAULT_TOKEN_QUOTA: TokenQuota = { rate: 100, burst: 100_000 };
export const MAX_TOKEN_QUOTA: TokenQuota = { rate: 10_000, burst: 10_000_000 };

/** A record takes as much room as this many hashes, so no list costs less. */
const MIN_LIST_COST = 16;
/** The cluster allows a quarter more than the rate, for lists that are short or sent twice. */
const CHARGED_SECOND = (NS_PER_S * 4n) / 5n;
/** The tokens of a whole lease arrive at once after an outage. */
const BACKLOG = 5n * MINUTE;

export const newTokenLog = (time: bigint): TokenLog => ({
  ...DEFAULT_TOKEN_QUOTA,
  certifiedAt: time,
  lastAt: 0n,
  refilledAt: 0n,
  count: 0,
  isPublic: false,
});

/** Charges the list to the quota. */
export function withList(log: TokenLog, list: TokenList, time: bigint): TokenLog {
  const cost = (BigInt(Math.max(hashCount(list), MIN_LIST_COST)) * CHARGED_SECOND) / BigInt(log.rate);
  const refilledAt = (log.refilledAt > time ? log.refilledAt : time) + cost;
  return { ...log, lastAt: list.at, refilledAt };
}

export const isOverQuota = ({ refilledAt, rate, burst }: TokenLog, time: bigint): boolean =>
  refilledAt - time > (BigInt(burst) * NS_PER_S) / BigInt(rate) + BACKLOG;

/** Notes that a certificate was recorded, for whichever device. */
export function noteCertifying({ state, time }: ApplyContext): void {
  if (hasFeature(state.version, 'outageGrace')) state.certifying = certifyingAfter(state.certifying, time);
}

/** @param reader of a whole snapshot @throws CborError */
export const readCertifying = (reader: CborReader): { certifying?: Certifying } =>
  reader.has('certifying')
    ? {
        certifying: reader.maps('certifying', (period) => ({
          from: period.int64('from'),
          until: period.int64('until'),
        })),
      }
    : {};

/** @throws CborError */
export const readTokenLog = (reader: CborReader): TokenLog => ({
  rate: reader.uint('rate'),
  burst: reader.uint('burst'),
  certifiedAt: reader.int64('certifiedAt'),
  lastAt: reader.int64('lastAt'),
  refilledAt: reader.int64('refilledAt'),
  count: reader.uint('count'),
  isPublic: reader.bool('isPublic'),
});
