/**
 * Decides whether a renewed *pair* of TLS certificate and key takes over from the pair in use, for the agent's gate, for SignServer and for
 * `tsaAccess`. A renewal with the wrong file must not replace a pair that works. The caller supplies the time, and asks again at each poll,
 * because a pair that is not valid yet may become valid later.
 */

import type { PosixSeconds } from '#base/calendar.js';
import { findIssuers, isSelfSigned, periodOf, type KeyPair } from './key-pair.js';
import { describeValidity, validityAt, type ValidityPeriod } from './validity.js';

export interface Renewal {
  /** Null at a start. */
  readonly inUse: KeyPair | null;
  /** The pair in the files, or why the files make no pair. */
  readonly offered: KeyPair | Error;
  /**
   * True for the gate, whose clients need the intermediate certificate. A server often knows a client's certificate by itself, and may
   * already admit only the new one.
   */
  readonly needsIntermediate: boolean;
}

export type PairRefusal =
  | { readonly kind: 'doesNotFit'; readonly error: Error }
  | { readonly kind: 'notValidNow'; readonly validity: ValidityPeriod }
  | { readonly kind: 'lostIntermediate' };

export type TakeOver = { readonly kind: 'takesOver'; readonly pair: KeyPair } | PairRefusal;

export function decideTakeOver({ inUse, offered, needsIntermediate }: Renewal, now: PosixSeconds): TakeOver {
  if (offered instanceof Error) return { kind: 'doesNotFit', error: offered };
  // Only a pair that works is worth keeping.
  if (inUse !== null && isValid(inUse.validity, now)) {
    if (!isValid(offered.validity, now)) return { kind: 'notValidNow', validity: offered.validity };
    if (needsIntermediate && hasLostIntermediate(inUse, offered, now)) return { kind: 'lostIntermediate' };
  }
  return { kind: 'takesOver', pair: offered };
}

const isValid = (period: ValidityPeriod, now: PosixSeconds): boolean => validityAt(period, now) !== 'invalid';

/** Only the chain in use can show that a certificate is missing: a leaf from an unknown CA may come directly from a root. */
function hasLostIntermediate(inUse: KeyPair, { leaf, chain }: KeyPair, now: PosixSeconds): boolean {
  const hadIntermediate = findIssuers(leaf, inUse.chain).some(
    (issuer) => !isSelfSigned(issuer) && isValid(periodOf(issuer), now),
  );
  return hadIntermediate && findIssuers(leaf, chain).length === 0;
}

/** Why the files are not in use, and what a restart would do with them. @param file that of the certificate */
export function describeRefusal(refusal: PairRefusal, file: string, now: PosixSeconds): string {
  const restart = 'A restart takes the files as they are';
  switch (refusal.kind) {
    case 'doesNotFit':
      return `${refusal.error.message}. ${restart}, and fails to use files that do not fit or cannot be read`;
    case 'notValidNow':
      return `the new certificate in ${file} ${describeValidity(refusal.validity, now)}. ${restart}`;
    case 'lostIntermediate':
      return `${file} lacks the certificate of the intermediate CA; put the full chain there, such as certbot's fullchain.pem. ${restart}`;
  }
}
