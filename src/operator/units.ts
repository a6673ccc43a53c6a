/** The certificates of the time-stamping units of a device. */

import { posixLabel } from '../base/calendar.js';
import { hexOf } from '../base/bytes.js';
import { sha256 } from '../base/crypto.js';
import { readUnitCertificate, type UnitCertificate } from '../verify/time-stamp-token.js';
import { decodeUnits, type Units, MAX_UNITS, encodeUnits } from '../verify/moment/units.js';
import type { ClusterAccess } from './connection.js';
import { fileKinds } from '../files/named-file.js';
import { readFileOf } from './trust.js';
import { usageError } from './errors.js';
import type { Order } from '../authority/orders/index.js';
import type { Details } from './submit-order.js';
import { lookUpDevice } from './device-lookup.js';
import { subjectOf } from '../files/certificate-chain.js';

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

/** All certificates in a file, as OpenSSL and Windows write them. */
export function readUnitCertificates(file: string): readonly UnitCertificate[] {
  const bytes = readFileOf('CERTIFICATES', file, fileKinds.pem);
  const text = Buffer.from(bytes).toString('latin1');
  const blocks = [...text.matchAll(/-----BEGIN (?:TRUSTED |X509 )?CERTIFICATE-----([^-]+)-----END/g)];
  const found =
    blocks.length === 0 ? [bytes] : blocks.map(([, base64 = '']) => Buffer.from(base64, 'base64'));
  return found.map((der) => {
    const unit = readUnitCertificate(new Uint8Array(der));
    if (unit !== null) return unit;
    throw usageError(
      `${file} is no certificate in PEM or DER; give that of the time-stamping unit (openssl x509 -in ${file} -noout -subject)`,
    );
  });
}

/**
 * The order that replaces a device's units, and its detached body.
 * @param change turns the registered units into the new ones
 * @throws CliError
 */
export async function prepareUnitsChange(
  connected: ClusterAccess,
  device: string,
  change: (known: Units) => Units,
): Promise<{ readonly order: Order; readonly details: Details | null }> {
  const { detailsOf } = await import('./submit-order.js');
  const client = await lookUpDevice(connected, device);
  const units = change(await fetchUnits(connected, client.units));
  if (units.length > MAX_UNITS)
    throw usageError(`${device} would have ${units.length} time-stamping units, and ${MAX_UNITS} are kept`);
  const details = units.length === 0 ? null : detailsOf(encodeUnits(units));
  const replaces = client.units.length === 0 ? null : new Uint8Array(client.units);
  return {
    order: { command: 'registerUnits', device: client.device, replaces, details: details?.hash ?? null },
    details,
  };
}
