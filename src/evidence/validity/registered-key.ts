/**
 * Checks CRLs and OCSP responses for a revocation that affects a token whose key a TAA has registered (RFC 3161 §4). No root is needed,
 * because the TAA's evidence proves which certificates belong to the unit, and a certificate's signature identifies its CA.
 */

import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { oids } from '#base/oids.js';
import { isValidAt, type ForeignCertificate } from './certificate.js';
import { isCurrent, type RevokedCertificate, type StampValidator } from './stamp.js';
import { firstLasting, isCompromise } from './status.js';

export type KeyRevocationState =
  /** Somebody else may have the key, so the token's date says nothing. */
  | { readonly is: 'compromised'; readonly revoked: RevokedCertificate }
  /** At the token's date, every certificate of the key was revoked or not valid. */
  | { readonly is: 'revoked'; readonly revoked: RevokedCertificate }
  /** Current data, from after the token, has nothing against it. */
  | { readonly is: 'clear' }
  | { readonly is: 'unknown' };

/** @param registered the certificates of the token's key that the TAAs' evidence proves. A token's own certificate could be anybody's work */
export function judgeRegisteredKey(
  validator: StampValidator,
  registered: readonly ForeignCertificate[],
  signedAt: PosixSeconds,
  now: PosixSeconds,
): KeyRevocationState {
  const states = certificatesOfSameKey(validator, registered).map((certificate) => {
    const { revocations, reports } = validator.revocationStateOf(certificate);
    const named = revocations.map((revocation) => ({ ...revocation, name: certificate.subjectName.label }));
    return { certificate, revocations: named, reports };
  });
  const all = states.flatMap(({ revocations }) => revocations).sort((a, b) => a.at - b.at);
  const compromise = all.find(isCompromise);
  if (compromise !== undefined) return { is: 'compromised', revoked: compromise };
  const remaining = states.filter(
    ({ certificate, revocations }) =>
      isValidAt(certificate, signedAt) && revocations.every(({ at }) => at > signedAt),
  );
  const revoked = firstLasting(all.filter(({ at }) => at <= signedAt).reverse());
  if (revoked !== undefined && remaining.length === 0) return { is: 'revoked', revoked };
  const isCleared = remaining.some(({ reports }) =>
    reports.some((one) => isCurrent(one, signedAt, now, now)),
  );
  return { is: isCleared ? 'clear' : 'unknown' };
}

/** Adds the certificates for time-stamping that the same CAs, or CAs under the reader's roots, have issued for that key. */
function certificatesOfSameKey(
  validator: StampValidator,
  registered: readonly ForeignCertificate[],
): readonly ForeignCertificate[] {
  const issuers = registered.flatMap((certificate) => validator.issuersOf(certificate));
  const others = validator.data.certificates.filter(
    (other) =>
      other.purposes?.includes(oids.timeStamping) === true &&
      registered.some(({ spki }) => equalBytes(spki, other.spki)) &&
      (validator.isCertified(other) || issuers.some(({ spki }) => other.isSignedBy(spki))),
  );
  return [...new Map([...registered, ...others].map((one) => [one.id, one])).values()];
}
