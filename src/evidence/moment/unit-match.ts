/**
 * The one rule by which audits, the gate of the agent and the verifier decide whether a registered time-stamping unit signed a token. A unit
 * is identified by its key, so a certificate that was renewed for the same key is the same unit. A unit counts while one of its registered
 * certificates is valid.
 */

import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { isNamed, type TimeStampToken, type UnitCertificate } from '../time-stamp-token.js';
import { isStampSignedBy } from '../token/response.js';

type Signer = TimeStampToken['signer'];

/** What the rule needs of a certificate. The replicated state holds only this, because the rest names the TSA. */
export type UnitKey = Pick<UnitCertificate, 'spki' | 'serial' | 'notBefore' | 'notAfter'>;

export interface UnitMatch<U> {
  /** The registered certificate of the key that signed the token. */
  readonly unit: U;
  /** Whether that certificate was valid at `genTime`. Otherwise the token does not count. */
  readonly isValid: boolean;
  /** False if the token names another certificate of the same key, which is not registered. */
  readonly isNamed: boolean;
}

/** @param genTime of the token @returns null if none of the units has the key that signed it */
export function matchUnit<U extends UnitKey>(
  signer: Signer,
  genTime: PosixSeconds,
  units: readonly U[],
  verifier: SignatureVerifier,
): UnitMatch<U> | null {
  const matches = units.map((unit) => ({
    unit,
    isValid: unit.notBefore <= genTime && genTime <= unit.notAfter,
    isNamed: isCertificate(unit) ? isNamed(signer, unit) : signer.serial === unit.serial,
  }));
  // A token that names an expired certificate is not saved by a newer one. The order also makes one verification enough for most tokens.
  matches.sort((a, b) => Number(b.isNamed) - Number(a.isNamed) || Number(b.isValid) - Number(a.isValid));
  return matches.find(({ unit }) => isSignedBy(signer, unit.spki, verifier)) ?? null;
}

/** Several files may hold a token's unit, and a token is judged again once its list has been found. Its key is verified only once. */
const provenKeys = new WeakMap<Signer, { readonly spki: Uint8Array; readonly verifier: SignatureVerifier }>();

function isSignedBy(signer: Signer, spki: Uint8Array, verifier: SignatureVerifier): boolean {
  const proven = provenKeys.get(signer);
  if (proven?.verifier === verifier && equalBytes(proven.spki, spki)) return true;
  if (!isStampSignedBy({ signer }, spki, verifier)) return false;
  provenKeys.set(signer, { spki, verifier });
  return true;
}

const isCertificate = (unit: UnitKey): unit is UnitCertificate => 'der' in unit;
