/** Reads the certificates of time-stamping units from a file, as OpenSSL and Windows write them. */

import { MAX_CERTIFICATE_BYTES } from '#evidence/moment/units.js';
import { readUnitCertificate, type UnitCertificate } from '#evidence/time-stamp-token.js';
import { splitCertificates } from './certificate-chain.js';

/** @param contents PEM or DER @returns every certificate in it; null if there is none, or one is damaged or too large for a unit */
export function unitCertificatesIn(contents: Uint8Array | string): readonly UnitCertificate[] | null {
  const found = splitCertificates(Buffer.from(contents));
  const units = found.flatMap((der) => readUnitCertificate(der) ?? []);
  return units.length === found.length && found.every(({ length }) => length <= MAX_CERTIFICATE_BYTES)
    ? units
    : null;
}
