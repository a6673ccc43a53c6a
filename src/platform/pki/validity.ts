/**
 * Decides when to warn that a TLS certificate from an outside CA (./key-pair.ts) is about to expire, and words the warning. The caller
 * supplies the time.
 */

import { posixLabel, type PosixSeconds } from '#base/calendar.js';
import { DAY_S } from '#base/time/types.js';

export interface ValidityPeriod {
  readonly notBefore: PosixSeconds;
  readonly notAfter: PosixSeconds;
  /** `notAfter` is that of the intermediate CA's certificate in the chain, which ends first. */
  readonly endsWithIssuer?: boolean;
}

/** `invalid`: the certificate has expired, or is not valid yet. */
export type ValidityState = 'valid' | 'ending' | 'invalid';

/**
 * Programs such as certbot renew a certificate when a third of its lifetime is left. A warning in the last sixth leaves them time to retry,
 * however short the lifetime is. For example, a certificate of 90 days warns 15 days ahead.
 */
const WARNING_SHARE = 1 / 6;
const LONGEST_WARNING_S = 30 * DAY_S;

export function validityAt({ notBefore, notAfter }: ValidityPeriod, now: PosixSeconds): ValidityState {
  if (now < notBefore || now > notAfter) return 'invalid';
  const warningS = Math.min(WARNING_SHARE * (notAfter - notBefore), LONGEST_WARNING_S);
  return notAfter - now < warningS ? 'ending' : 'valid';
}

/** Completes a sentence about the certificate. The words stay the same from day to day, so that a log has them only once. */
export function describeValidity(validity: ValidityPeriod, now: PosixSeconds): string {
  const { notBefore, notAfter, endsWithIssuer = false } = validity;
  if (now < notBefore) return `is not valid before ${posixLabel(notBefore)}, by this host's clock`;
  const end = `${now > notAfter ? 'expired' : 'expires'} at ${posixLabel(notAfter)}`;
  return endsWithIssuer ? `has in its chain the certificate of an intermediate CA that ${end}` : end;
}

/**
 * What to do about the end. A new certificate of one's own would not help while the file keeps the old chain. A root's cross-certificate
 * looks like the certificate of an intermediate CA, but peers that trust the root do not need it.
 * @param peers who verifies the certificate
 */
export const describeRenewal = (
  { endsWithIssuer = false }: ValidityPeriod,
  file: string,
  peers: 'clients' | 'servers' = 'clients',
): string =>
  endsWithIssuer
    ? `put the CA's current chain into ${file}, or remove that certificate, if ${peers} trust its CA directly`
    : `renew ${file} and its key`;
