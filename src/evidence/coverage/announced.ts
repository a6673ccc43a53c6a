/**
 * Recognises the tokens of a unit that is registered, but that no coverage statement names yet. An evidence file carries the X.509
 * certificates of such units without proof, so anybody could have added one. So a certificate serves only to recognise such a token, whose
 * holder is then told when to check again, or whom to ask.
 */

import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { MAX_UNITS } from '../moment/units.js';
import { readUnitCertificate, type TimeStampToken } from '../time-stamp-token.js';

export type AnnouncedUnits = ReadonlySet<string>;

const digestOfName = (issuer: Uint8Array, serial: bigint): string =>
  hexOf(sha256(new TextEncoder().encode(`${hexOf(issuer)} ${serial.toString(16)}`)));

/** @param certificates DER, in the order of their registration. A device has at most `MAX_UNITS` at a time */
export function announcedUnits(certificates: readonly Uint8Array[]): AnnouncedUnits {
  const units = certificates.slice(-MAX_UNITS).flatMap((der) => readUnitCertificate(der) ?? []);
  return new Set(
    units.flatMap(({ der, issuer, serial }) => [hexOf(sha256(der)), digestOfName(issuer, serial)]),
  );
}

export function isAnnounced(units: AnnouncedUnits, { signer }: TimeStampToken): boolean {
  const { certificateHash, issuer, serial } = signer;
  if (units.size === 0) return false;
  if (certificateHash !== null && units.has(hexOf(certificateHash.value))) return true;
  return issuer !== null && serial !== null && units.has(digestOfName(issuer, serial));
}
