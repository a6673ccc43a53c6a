/** Decides whether a registered time-stamping unit of the audited device signed a time-stamp token. */

import { equalBytes } from '#base/bytes.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { rememberingEach } from '#base/caches/remember.js';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import {
  carriedCertificates,
  checkSignature,
  type TimeStampToken,
  type UnitCertificate,
} from '../time-stamp-token.js';
import type { DeviceStateRecord, DeviceStatesDuring } from './device-state.js';
import { matchUnit } from './unit-match.js';
import { unitCertificatesIn, unitsOf, withoutIssuers, type SaltedUnits } from './units.js';

/** Whether a token was signed by a time-stamping unit that was registered for the device, and if not, why. */
export type SignerAnswer =
  /** `renewed`: the token names another certificate of the unit's key, which is not registered. */
  | { readonly registered: true; readonly unit: UnitCertificate; readonly renewed?: true }
  | {
      readonly registered: false;
      readonly because:
        /** There is no audit before the moment, which would name the units. */
        | 'NO_AUDIT_BEFORE'
        /** The device had no time-stamping units. */
        | 'NO_UNITS'
        /** The evidence lacks the units' certificates, which only a bracket and its supplement hold. */
        | 'UNITS_NOT_GIVEN'
        /** None of them signed the token. */
        | 'ANOTHER_SIGNER'
        /** The unit was registered for a part of the moment, or the evidence does not rule that out. */
        | 'REGISTRATION_UNCLEAR'
        /** No registered certificate of the key was valid at `genTime`, but one was within the accuracy, or the token names another. */
        | 'VALIDITY_UNCLEAR'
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

type SignerGap = Exclude<Extract<SignerAnswer, { registered: false }>['because'], 'ALGORITHM_NOT_JUDGED'>;

const no = (because: SignerGap): SignerAnswer => ({ registered: false, because });

/** Each token of a bracket asks for the same list. */
const certificatesOf = rememberingEach(({ body }: SaltedUnits) => unitCertificatesIn(body));

/** The units that a record names; null if their list is not given. */
export function unitsIn(
  deviceState: DeviceStateRecord | undefined,
  lists: readonly SaltedUnits[],
): readonly UnitCertificate[] | null {
  const hash = deviceState?.units ?? null;
  if (hash === null) return [];
  const list = lists.find((one) => unitsOf(hash, one) !== null);
  return list === undefined ? null : certificatesOf(list);
}

/** @param deviceStates null without an audit before the moment */
export function judgeSigner(
  token: TimeStampToken,
  deviceStates: DeviceStatesDuring | null,
  lists: readonly SaltedUnits[],
  verifier: SignatureVerifier,
): SignerAnswer {
  const distinct = new Map(
    deviceStates?.during.map((deviceState) => [deviceState.units?.join(), deviceState]),
  );
  const registered = [...distinct.values()].map((deviceState) => unitsIn(deviceState, lists));
  // An authority of a chain links no devices and may be another subscriber's, so its key must not count as a unit.
  const matches = registered.map((units) =>
    matchUnit(token.signer, token.seconds, withoutIssuers(units ?? []), verifier),
  );
  const match = matches.findLast((one) => one !== null);
  // Check the signature first, because no further evidence could change these answers.
  const signature =
    match?.isNamed === true
      ? 'sound'
      : checkSignature(
          token,
          registered.flatMap((units) => units ?? []),
        );
  if (signature === 'wrong') return no('SIGNATURE_WRONG');
  if (typeof signature === 'object')
    return { registered: false, because: 'ALGORITHM_NOT_JUDGED', algorithm: signature.notJudged };
  if (deviceStates === null) return no('NO_AUDIT_BEFORE');
  if (registered.includes(null)) return no('UNITS_NOT_GIVEN');
  if (match === undefined) {
    if (!deviceStates.lacksChange && deviceStates.during.every(({ units }) => units === null))
      return no('NO_UNITS');
    return no(deviceStates.isProven ? 'ANOTHER_SIGNER' : 'REGISTRATION_UNCLEAR');
  }
  if (!match.isValid)
    return no(match.isNamed && isNeverValid(match.unit, token) ? 'UNIT_NOT_VALID' : 'VALIDITY_UNCLEAR');
  if (!matches.every((one) => one?.isValid === true)) return no('REGISTRATION_UNCLEAR');
  return { registered: true, unit: match.unit, ...(!match.isNamed && { renewed: true }) };
}

/** For how much of a moment the given records have a key among the units of their device. */
export type KeyHeld = 'throughout' | 'partly' | 'notShown';

/** Unlike `judgeSigner`, this needs no audit and no valid certificate. For example, a device that has been idle for weeks still has its key. */
export function keyHeldDuring(
  { during }: DeviceStatesDuring,
  lists: readonly SaltedUnits[],
  key: Uint8Array | null,
): KeyHeld {
  const hasKey = (state: DeviceStateRecord): boolean =>
    key !== null && withoutIssuers(unitsIn(state, lists) ?? []).some(({ spki }) => equalBytes(spki, key));
  if (!during.some(hasKey)) return 'notShown';
  return during.every(hasKey) ? 'throughout' : 'partly';
}

function isNeverValid({ notBefore, notAfter }: UnitCertificate, { made }: TimeStampToken): boolean {
  const secondOf = (time: bigint): number => Number(posixNsFromTai(taiNs(time), builtinLeapTable) / NS_PER_S);
  // The moment of a token with whole seconds ends where the next second begins.
  return secondOf(made.earliest) > notAfter || secondOf(made.latest - 1n) < notBefore;
}

/** The key that signed the token, from any certificate in the evidence or in the token itself. A theft of it counts although it is not registered. */
export function signingKeyOf(
  token: TimeStampToken,
  lists: readonly SaltedUnits[],
  verifier: SignatureVerifier,
): Uint8Array | null {
  const certificates = [
    ...lists.flatMap(({ body }) => unitCertificatesIn(body)),
    ...carriedCertificates(token),
  ];
  return matchUnit(token.signer, token.seconds, certificates, verifier)?.unit.spki ?? null;
}
