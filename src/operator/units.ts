/** The certificates of the time-stamping units of a device. */

import { X509Certificate } from 'node:crypto';
import { posixLabel } from '../base/calendar.js';
import { hexOf } from '../base/bytes.js';
import { sha256 } from '../base/crypto.js';
import { readUnitCertificate } from '../verify/time-stamp-token.js';
import { decodeUnits, type Units } from '../verify/moment/units.js';
import type { ClusterAccess } from './connection.js';

/** A certificate's subject on one line. OpenSSL may fail to read the certificates of other authorities. */
export function subjectOf(der: Uint8Array): string {
  try {
    return new X509Certificate(der).subject.replaceAll('\n', ', ');
  } catch {
    return 'a certificate whose subject cannot be read';
  }
}

/** The subject, hash and expiry of a time-stamping unit's certificate. */
export function describeUnit(der: Uint8Array): {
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

/** Fetches the unit certificates that a device's hash refers to. */
export async function fetchUnits({ connection }: ClusterAccess, hash: Uint8Array): Promise<Units> {
  if (hash.length === 0) return [];
  const { value } = await connection.call('GetBody', { hash });
  return decodeUnits(new Uint8Array(value.body)) ?? [];
}
