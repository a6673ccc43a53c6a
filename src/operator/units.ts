/** The certificates of the time-stamping units of a device. */

import { X509Certificate } from 'node:crypto';
import { posixLabel } from '../base/calendar.js';
import { hexOf } from '../base/bytes.js';
import { sha256 } from '../base/crypto.js';
import { readUnitCertificate } from '../verify/time-stamp-token.js';
import { decodeUnits, type Units } from '../verify/moment/units.js';
import type { Connected } from './connection.js';

/** In one line, as OpenSSL reads it. Certificates of other authorities may hold what it cannot. */
export function subjectOf(der: Uint8Array): string {
  try {
    return new X509Certificate(der).subject.replaceAll('\n', ', ');
  } catch {
    return 'a certificate whose subject cannot be read';
  }
}

/** A certificate of a time-stamping unit, as it is named and told apart. */
export function unitOf(der: Uint8Array): {
  readonly subject: string;
  readonly sha256: string;
  readonly until: string;
} {
  const read = readUnitCertificate(der);
  return {
    subject: subjectOf(der),
    sha256: hexOf(sha256(der)),
    until: read === null ? '-' : posixLabel(read.notAfter),
  };
}

/** The certificates behind the hash that a device has. */
export async function unitsOf({ connection }: Connected, hash: Uint8Array): Promise<Units> {
  if (hash.length === 0) return [];
  const { value } = await connection.call('GetBody', { hash });
  return decodeUnits(new Uint8Array(value.body)) ?? [];
}
