/** The revocation status that one CRL or OCSP response gives one certificate. */

import type { PosixSeconds } from '#base/calendar.js';
import { Tag, type DerReader } from '#base/der.js';
import { readTime, type Extensions } from './signed.js';

/** CRLReason of RFC 5280 §5.3.1, by its number. */
const reasons = [
  'unspecified',
  'keyCompromise',
  'cACompromise',
  'affiliationChanged',
  'superseded',
  'cessationOfOperation',
  'certificateHold',
  null,
  'removeFromCRL',
  'privilegeWithdrawn',
  'aACompromise',
] as const;

export type RevocationReason = NonNullable<(typeof reasons)[number]>;

export interface Revocation {
  /** The date of the revocation, or the earlier one since which the CA holds the certificate to be invalid. */
  readonly at: PosixSeconds;
  /** Null if the CA gives none, or one that RFC 5280 does not define. */
  readonly reason: RevocationReason | null;
}

export interface Status {
  readonly thisUpdate: PosixSeconds;
  readonly nextUpdate: PosixSeconds | null;
  readonly revocation: Revocation | null;
  /** It is understood, and would show any revocation of this certificate. Only then does its silence mean anything. */
  readonly isComplete: boolean;
}

export const asIncomplete = (status: Status): Status => ({ ...status, isComplete: false });

export const isHold = ({ reason }: Revocation): boolean => reason === 'certificateHold';

/** The first of these revocations, but a hold only if there is no other kind, because a hold can end. */
export const firstLasting = <T extends Revocation>(revocations: readonly T[]): T | undefined =>
  revocations.find((one) => !isHold(one)) ?? revocations[0];

/** Whether somebody else may have the key, and can write any date with it (RFC 3161 §4). */
export const isCompromise = ({ reason }: Revocation): boolean =>
  reason === null || reason === 'keyCompromise' || reason === 'cACompromise' || reason === 'aACompromise';

export const INVALIDITY_DATE = '2.5.29.24';

/** @param reasonCode holds the ENUMERATED, if there is one @throws DerError */
export function readRevocation(
  revokedAt: PosixSeconds,
  reasonCode: DerReader | undefined,
  extensions: Extensions,
): Revocation {
  const invalidity = extensions.value(INVALIDITY_DATE);
  return {
    at: invalidity === undefined ? revokedAt : Math.min(revokedAt, readTime(invalidity)),
    reason: reasonCode === undefined ? null : (reasons[Number(reasonCode.integer(Tag.enumerated))] ?? null),
  };
}
