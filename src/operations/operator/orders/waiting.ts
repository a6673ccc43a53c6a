/** Counts the signatures that an order still lacks while it waits for approval, and formats the order's deadline. */

import { taiNs } from '#base/time/types.js';
import { utc } from '../time-text.js';
import type { WaitingOrder } from '../../cluster-client/messages.js';

export const missingSignatures = ({ signatures, approvedBy }: WaitingOrder): number =>
  Math.max(0, signatures - 1 - approvedBy.length);

export function missingSignaturesText(waiting: WaitingOrder): string {
  const missing = missingSignatures(waiting);
  return `${missing} more ${missing === 1 ? 'signature' : 'signatures'}: taactl approval show ${waiting.leafIndex}`;
}

/** In TAI ns. A deadline before this was set while the cluster did not know the time. */
const END_OF_1970 = 365n * 86_400_000_000_000n;

/** The deadline counts from the cluster time, which is zero until the first clock has synchronised. */
export const isBeforeFirstTime = (until: bigint): boolean => until < END_OF_1970;

export const waitsUntilText = (until: bigint): string =>
  isBeforeFirstTime(until)
    ? 'the first clock synchronises; then it lapses, and must be given again'
    : utc(taiNs(until));
