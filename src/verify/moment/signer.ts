/** Decides whether a registered time-stamping unit of the audited device signed a time-stamp token. */

import {
  checkSignature,
  isTokenOf,
  readUnitCertificate,
  type TimeStampToken,
  type UnitCertificate,
} from '../time-stamp-token.js';
import type { PassedAudit } from './evidence.js';
import { unitsOf, type SaltedUnits } from './units.js';

export type SignerAnswer =
  | { readonly registered: true; readonly unit: UnitCertificate }
  | {
      readonly registered: false;
      readonly because:
        /** There is no audit before the moment, which would name the units. */
        | 'NO_AUDIT_BEFORE'
        /** The device had no time-stamping units. */
        | 'NO_UNITS'
        /** The evidence lacks the units' certificates, which only a bracket holds. */
        | 'UNITS_NOT_GIVEN'
        /** None of them signed the token. */
        | 'ANOTHER_SIGNER'
        /** The certificate of the unit was not valid then. */
        | 'UNIT_NOT_VALID'
        /** The key of the certificate that the token names did not make its signature: the token is altered. */
        | 'SIGNATURE_WRONG';
    }
  | {
      readonly registered: false;
      /** The signature may be sound, but nothing here relies on its hash or its key. */
      readonly because: 'ALGORITHM_NOT_JUDGED';
      /** E.g. SHA-1, RSA-1024, brainpoolP256r1. */
      readonly algorithm: string;
    };

export function judgeSigner(
  token: TimeStampToken,
  before: PassedAudit | null,
  given: readonly SaltedUnits[],
): SignerAnswer {
  const no = (
    because: Exclude<Extract<SignerAnswer, { registered: false }>['because'], 'ALGORITHM_NOT_JUDGED'>,
  ): SignerAnswer => ({
    registered: false,
    because,
  });
  const hash = before?.standing?.units ?? null;
  const listed = hash === null ? [] : given.flatMap((one) => unitsOf(hash, one) ?? []);
  const units = listed.flatMap((der) => readUnitCertificate(der) ?? []);
  // Check the signature first, because no further evidence could change these answers.
  const signature = checkSignature(token, units);
  if (signature === 'wrong') return no('SIGNATURE_WRONG');
  if (typeof signature === 'object')
    return { registered: false, because: 'ALGORITHM_NOT_JUDGED', algorithm: signature.notJudged };
  if (before === null) return no('NO_AUDIT_BEFORE');
  if (hash === null) return no('NO_UNITS');
  if (listed.length === 0) return no('UNITS_NOT_GIVEN');
  const unit = units.find((one) => isTokenOf(token, one));
  if (unit === undefined) return no('ANOTHER_SIGNER');
  // Validity is checked at genTime itself, as other verifiers do. The token's accuracy does not affect a certificate's validity.
  const { seconds } = token;
  return unit.notBefore <= seconds && seconds <= unit.notAfter
    ? { registered: true, unit }
    : no('UNIT_NOT_VALID');
}
