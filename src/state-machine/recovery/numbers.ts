/**
 * The numbers of audits and notices after a recovery. The lost records may have used any number after the last one that survived, and
 * so may an earlier recovery from the same backup. Neither is known, so the new numbers are derived from the age of the cluster, at a
 * rate that counting does not reach. They are therefore higher than all numbers of every earlier history.
 */

import type { LeafIndex } from '#audit/types.js';
import { NS_PER_S } from '#base/time/types.js';
import type { Recovery } from './history.js';

/** A node audits a device at most ten times a second (src/node/core/sessions/audit-session.ts). */
const AUDITS_PER_SECOND = 10n;
/** Covers clocks that differ by up to a day, at that rate. */
const AUDIT_MARGIN = 1_000_000n;
/**
 * SDKs use ten digits for the number in file names. From this cluster age on (about 28 years), the first number therefore grows by only one
 * per second, which lasts as long again.
 */
const SLOWER_FROM_S = 900_000_000n;
const HIGHEST_FIRST_AUDIT = 9_900_000_000n;

/** More than a log can append. At this rate the numbers are still safe integers after a century. */
const NOTICES_PER_SECOND = 1_000_000n;
const HIGHEST_FIRST_NOTICE = 2n ** 52n;

const min = (a: bigint, b: bigint): bigint => (a < b ? a : b);
const notNegative = (age: bigint): bigint => (age < 0n ? 0n : age);

/** @param age the age of the cluster at the recovery, in ns */
export function firstAuditAt(age: bigint): number {
  const fast = (notNegative(age) * AUDITS_PER_SECOND) / NS_PER_S;
  const slow = (AUDITS_PER_SECOND - 1n) * SLOWER_FROM_S + notNegative(age) / NS_PER_S;
  return Number(min(AUDIT_MARGIN + min(fast, slow), HIGHEST_FIRST_AUDIT));
}

/** @param age the age of the cluster at the recovery, in ns */
export const firstNoticeAt = (age: bigint): number =>
  Number(min((notNegative(age) * NOTICES_PER_SECOND) / NS_PER_S, HIGHEST_FIRST_NOTICE));

/** The number of the audit that follows `last`, which is 0 for a device that was never audited. */
export const nextAudit = (recoveries: readonly Pick<Recovery, 'firstAudit'>[], last: number): number =>
  Math.max(last + 1, recoveries.at(-1)?.firstAudit ?? 0);

type NoticeStart = Pick<Recovery, 'leaf' | 'firstNotice'>;

/** The number under which SDKs and mail servers know the notice at this leaf. A later recovery does not change it. */
export function noticeNumber(recoveries: readonly NoticeStart[], leaf: LeafIndex): number {
  const recovery = recoveries.findLast((one) => one.leaf <= leaf);
  return recovery === undefined ? leaf : recovery.firstNotice + (leaf - recovery.leaf);
}

/** Inverse of `noticeNumber`; null for a number that a recovery has skipped. */
export function noticeLeaf(recoveries: readonly NoticeStart[], number: number): LeafIndex | null {
  const recovery = recoveries.findLast(({ firstNotice }) => firstNotice <= number);
  const leaf = recovery === undefined ? number : recovery.leaf + (number - recovery.firstNotice);
  return noticeNumber(recoveries, leaf) === number ? leaf : null;
}
