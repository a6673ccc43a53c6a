/** Reads the certificates of time-stamping units from a file, as OpenSSL and Windows write them. */

import { MAX_CERTIFICATE_BYTES } from '../verify/moment/units.js';
import { readUnitCertificate, type UnitCertificate } from '../verify/time-stamp-token.js';
import { textOf } from './named-file.js';

/** @param contents PEM or DER @returns every certificate in it; null if there is none, or one is damaged or too large for a unit */
export function unitCertificatesIn(contents: Uint8Array | string): readonly UnitCertificate[] | null {
  const bytes = Buffer.from(contents);
  const blocks = [
    ...textOf(bytes).matchAll(/-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----([^-]+)-----END/g),
  ];
  const found =
    blocks.length === 0 ? [bytes] : blocks.map(([, base64 = '']) => Buffer.from(base64, 'base64'));
  const units = found.flatMap((der) => readUnitCertificate(new Uint8Array(der)) ?? []);
  return units.length === found.length && found.every(({ length }) => length <= MAX_CERTIFICATE_BYTES)
    ? units
    : null;
}
