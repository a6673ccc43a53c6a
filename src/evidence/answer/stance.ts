/** What the evidence of one TAA proves about a token apart from its answer. ./several-taas.ts weighs the answers by it. */

import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { isAboutKey, isWithdrawn, type Doubt } from '../doubts/doubt.js';
import type { Reason } from '../reasons/reason.js';
import { doubtReasons } from './doubt-reasons.js';

/** What decides how much the answer of one TAA weighs against that of another. */
export interface Stance<Objection = readonly Reason[]> {
  /** SHA-256 of the registered key that signed the token. */
  readonly key: Uint8Array;
  /** The evidence proves that the TAA served the TSA at the time of the token. */
  readonly isServed: boolean;
  /** The key records its tokens at this TAA, and the evidence does not show the record of this one. */
  readonly needsRecord: boolean;
  /** The reason of a no, also of a premature one, or of a doubt that no record can lift. */
  readonly objection: Objection | null;
  /** The date of the doubts file, which would report a theft; null without one. */
  readonly doubtsAsOf: TaiNs | null;
}

/** @param key SHA-256 of a DER SubjectPublicKeyInfo */
export const isTheftOf = (doubt: Doubt, key: Uint8Array): boolean =>
  doubt.cause === 'unitKey' && !isWithdrawn(doubt) && isAboutKey(doubt, key);

export function theftAmong(doubts: readonly Doubt[], key: Uint8Array): { readonly theftReportedAt?: TaiNs } {
  const theft = doubts.find((doubt) => isTheftOf(doubt, key));
  return theft === undefined ? {} : { theftReportedAt: theft.reported };
}

/** @param doubts those that apply to a token of this key */
export function objectionAmong(
  doubts: readonly Doubt[],
  key: Uint8Array,
  leapTable: LeapTable,
): readonly Reason[] | null {
  const doubt = doubts.find((one) => !isTheftOf(one, key));
  return doubt === undefined ? null : doubtReasons(doubt, leapTable);
}
