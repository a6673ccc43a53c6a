/**
 * Names a stolen time-stamping unit for people. The report of a theft holds only a key, and the unit has left its device by then. So its
 * certificate is sought in the lists of units that the device ever had. These lists are detached bodies, and may have been erased.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { Doubt } from './doubt.js';
import { unitCertificatesIn, withoutIssuers } from '../moment/units.js';
import type { UnitCertificate } from '../time-stamp-token.js';

/** The beginning of the SHA-256 of a unit's certificate, by which findings name the unit and `taactl` takes it. */
export const shortUnitHash = (der: Uint8Array): string => hexOf(sha256(der)).slice(0, 16);

/** The units in these lists, each once. @param bodies null for a list that is not kept any more */
export function unitsInLists(bodies: readonly (Uint8Array | null)[]): readonly UnitCertificate[] {
  const units = bodies.flatMap((body) => (body === null ? [] : withoutIssuers(unitCertificatesIn(body))));
  return [...new Map(units.map((unit) => [hexOf(unit.der), unit])).values()];
}

/**
 * For example "CN=Unit 1 (SHA-256 677ed81c6b011a85)". A key with a renewed certificate has several such names, and a key without a known
 * certificate is named by its own hash.
 * @param key the SHA-256 of the key's SubjectPublicKeyInfo
 */
export function nameUnitKey(
  key: Uint8Array,
  units: readonly UnitCertificate[],
  subjectOf: (der: Uint8Array) => string,
): string {
  const names = units
    .filter(({ spki }) => equalBytes(sha256(spki), key))
    .map(({ der }) => `${subjectOf(der)} (SHA-256 ${shortUnitHash(der)})`);
  return names.length === 0 ? `SPKI SHA-256 ${hexOf(key)}` : names.join('; ');
}

/** The names of the stolen units among these doubts, by the number of each doubt. */
export function nameStolenUnits(
  doubts: readonly Pick<Doubt, 'id' | 'cause' | 'key'>[],
  units: readonly UnitCertificate[],
  subjectOf: (der: Uint8Array) => string,
): ReadonlyMap<number, string> {
  const names = new Map<number, string>();
  for (const { id, cause, key } of doubts)
    if (cause === 'unitKey' && key !== null) names.set(id, nameUnitKey(key, units, subjectOf));
  return names;
}
