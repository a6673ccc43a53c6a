/** When a certificate is due for renewal, and what counts as its renewal: one rule for nodes, people and TSAs. */

import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { Certificate } from '#base/x509.js';
import { DAY_S } from '#base/time/types.js';
import { isIssuedUnder } from './roots.js';

export const WARNING_DAYS = 60;
export const ALARM_DAYS = 30;
/** The shortest life of a renewed certificate. Its first warning then comes one year after the visit to the root. */
export const RENEWAL_DAYS = 365 + WARNING_DAYS;

/** Whole days until expiry, rounded down; negative once the certificate has expired. */
export const daysLeft = (notAfter: PosixSeconds, now: PosixSeconds): number =>
  Math.floor((notAfter - now) / DAY_S);

/** A phrase that completes a sentence about the certificate; null while it has 60 days or more left. */
export function expiryWarning(left: number): string | null {
  if (left >= WARNING_DAYS) return null;
  return left < 0 ? 'has expired' : `expires in ${left} days`;
}

type Validity = Pick<Certificate, 'notBefore' | 'notAfter'>;

export const isIssuedLater = (a: Validity, b: Validity): boolean =>
  a.notBefore > b.notBefore || (a.notBefore === b.notBefore && a.notAfter > b.notAfter);

/**
 * Whether a holder should present `candidate` instead of `present`. Nothing is taken on the word of the node that sent it. A valid
 * certificate that was issued later stays, even if it ends sooner: somebody has installed it, perhaps to leave a stolen root.
 * @param roots DER certificates
 */
export const isRenewalOf = (
  candidate: Certificate,
  present: Certificate,
  roots: readonly Uint8Array[],
  now: PosixSeconds,
  verifier: SignatureVerifier,
): boolean =>
  equalBytes(candidate.spki, present.spki) &&
  candidate.uris.join() === present.uris.join() &&
  candidate.extendedKeyUsage?.toSorted().join() === present.extendedKeyUsage?.toSorted().join() &&
  candidate.notBefore <= now &&
  candidate.notAfter >= present.notAfter &&
  (isIssuedLater(candidate, present) || (present.notAfter < now && now < candidate.notAfter)) &&
  isIssuedUnder([candidate.der], roots, now, verifier);
