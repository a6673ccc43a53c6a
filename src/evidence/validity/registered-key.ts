/**
 * Decides whether a revocation affects a token whose key a TAA has registered (RFC 3161 §4). No root is
 * needed, because the TAA's evidence proves which certificates belong to the unit, and a certificate's
 * signature identifies its CA.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { isValidAt } from './certificate.js';
import { isCurrent } from './revocation.js';
import type { KeyCertificate } from './stamp.js';
import { newestReportAt, revokedAs, type RevokedCertificate } from './stamp-validity.js';
import { firstLasting, isCompromise } from './status.js';

export type KeyRevocationState =
  /** Somebody else may have the key, so the token's date says nothing. */
  | { readonly is: 'compromised'; readonly revoked: RevokedCertificate }
  /** At the token's date, every certificate of the key was revoked or not valid. */
  | { readonly is: 'revoked'; readonly revoked: RevokedCertificate }
  /** A current list, of that date, has nothing against it. */
  | { readonly is: 'clear'; readonly knownAt: PosixSeconds }
  | { readonly is: 'unknown' };

/** Any other certificate of the key may be a stranger's work. It can only stand in for a retired one. */
export const mayRevokeKey = ({ isRegistered, hasPath }: KeyCertificate): boolean => isRegistered || hasPath;

export function judgeRegisteredKey(
  certificates: readonly KeyCertificate[],
  signedAt: PosixSeconds,
  now: PosixSeconds,
): KeyRevocationState {
  const all = certificates
    .filter(mayRevokeKey)
    .flatMap(({ certificate, revocations }) => revocations.map((one) => revokedAs(certificate, one)))
    .sort((a, b) => a.at - b.at);
  const compromise = all.find(isCompromise);
  if (compromise !== undefined) return { is: 'compromised', revoked: compromise };
  const remaining = certificates.filter(
    ({ certificate, revocations }) =>
      isValidAt(certificate, signedAt) && revocations.every((one) => one.at > signedAt && !isCompromise(one)),
  );
  const revoked = firstLasting(all.filter(({ at }) => at <= signedAt).reverse());
  if (revoked !== undefined && remaining.length === 0) return { is: 'revoked', revoked };
  const cleared = remaining.find(({ reports }) => reports.some((one) => isCurrent(one, now, now)));
  return cleared === undefined ? { is: 'unknown' } : { is: 'clear', knownAt: newestReportAt(cleared, now) };
}
