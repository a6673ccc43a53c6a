/** Caches the verification of a token's signature, which a check needs twice: for the stamp's result, and to validate the TSA's X.509 certificate. */

import { equalBytes } from '#base/bytes.js';
import {
  carriedCertificates,
  checkSignature,
  isNamed,
  isTokenOf,
  type TimeStampToken,
  type UnitCertificate,
} from '../time-stamp-token.js';

const provenKeys = new WeakMap<TimeStampToken, Uint8Array>();

/** Gives the result of `isTokenOf`. */
export function isSignedByUnit(token: TimeStampToken, unit: UnitCertificate): boolean {
  const proven = provenKeys.get(token);
  if (proven !== undefined && equalBytes(proven, unit.spki)) return isNamed(token.signer, unit);
  if (!isTokenOf(token, unit)) return false;
  provenKeys.set(token, unit.spki);
  return true;
}

/** Gives the result of `checkSignature` with only the certificates that the token carries. */
export const checkOwnSignature = (token: TimeStampToken): ReturnType<typeof checkSignature> =>
  carriedCertificates(token).some((unit) => isSignedByUnit(token, unit))
    ? 'sound'
    : checkSignature(token, []);
