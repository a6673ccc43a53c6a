/** Reads, fetches and describes the certificates of a device's time-stamping units, and prepares the orders that change the units. */

import { posixLabel } from '#base/calendar.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { readUnitCertificate, type UnitCertificate } from '#evidence/time-stamp-token.js';
import { includesUnit, decodeUnits, type Units, MAX_UNITS, encodeUnits } from '#evidence/moment/units.js';
import type { ClusterAccess } from '../cluster-client/connection.js';
import { fileKinds } from '#platform/files/named-file.js';
import { readFileOf } from './trust.js';
import { usageError } from '../cluster-client/errors.js';
import type { Order } from '#state-machine/orders/index.js';
import { fetchClients } from '../cluster-client/answers.js';
import { lookUpDevice } from '../cluster-client/device-lookup.js';
import { unitCertificatesIn } from '#platform/files/unit-certificates.js';
import { certificateRequestIn, type CertificateRequest } from './enrolment/certificate-request.js';
import type { Details } from './submit-order.js';
import { COMMENTED_OUT, isCommentedOut } from '#platform/pki/foreign-files.js';
import { subjectOf } from '#platform/files/certificate-chain.js';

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
  return decodeUnits(value.body) ?? [];
}

export interface UnitFile {
  readonly file: string;
  readonly units: readonly UnitCertificate[];
  /** Null if the file holds the certificates themselves. */
  readonly request: CertificateRequest | null;
}

/** All certificates in a file, or the units that a TSA's certificate request names. @throws CliError */
export function readUnitFile(file: string): UnitFile {
  const bytes = readFileOf('CERTIFICATES', file, fileKinds.pem);
  const certificates = unitCertificatesIn(bytes);
  const request = certificates === null ? certificateRequestIn(file, bytes) : null;
  const units = request === null ? (certificates ?? []) : requestedUnits(file, request);
  if (units.length > 0) return { file, units, request };
  if (isCommentedOut(bytes)) throw usageError(`${file} ${COMMENTED_OUT}`);
  throw usageError(
    `${file} is not a certificate in PEM or DER of at most 16 kB; give that of the time-stamping unit (openssl x509 -in ${file} -noout -subject)`,
  );
}

/**
 * Refuses a request that no device of this device's subscriber has signed. Its units would be taken from their owner, and the choice about
 * recording would be made for ever.
 * @throws CliError usage
 */
export async function requireOwnRequest(
  connected: ClusterAccess,
  device: string,
  { file, request }: UnitFile,
): Promise<void> {
  if (request === null) return;
  const { subscriber } = await lookUpDevice(connected, device);
  const ownKeys = (await fetchClients(connected.connection)).flatMap((client) =>
    client.subscriber === subscriber ? client.keys : [],
  );
  if (ownKeys.some(({ spki, suspended }) => !suspended && equalBytes(spki, request.spki))) return;
  throw usageError(
    `${file} is a request in the name ${JSON.stringify(request.commonName ?? '')}, and its key is not an active key of the subscriber ${subscriber}; give the request of ${device}, or the certificates of its units`,
  );
}

/** @throws CliError */
export const requestedUnits = (file: string, request: CertificateRequest): readonly UnitCertificate[] =>
  request.units.flatMap((der) => {
    const units = unitCertificatesIn(der);
    if (units !== null) return units;
    throw usageError(`a time-stamping unit in ${file} is not a certificate; have the request made again`);
  });

/** `known`, and those of `added` that are not among them. */
export const withUnits = (known: Units, added: Units): Units =>
  added.reduce((units, der) => (includesUnit(units, der) ? units : [...units, der]), known);

/**
 * The announced certificate with this SHA-256. Part of the hash would not do: a thief of the device's key could make a certificate for it.
 * @throws CliError
 */
export async function fetchAnnouncedUnit(
  connected: ClusterAccess,
  device: string,
  fingerprint: string,
): Promise<Uint8Array> {
  const digits = fingerprint.replaceAll(/^.*=|[:\s]/g, '').toLowerCase();
  if (!/^[0-9a-f]{64}$/.test(digits))
    throw usageError(
      'give all 64 hexadecimal digits of the SHA-256, as the TSA has told them by another channel',
    );
  const announced = await fetchUnits(connected, (await lookUpDevice(connected, device)).announcedUnits);
  const unit = announced.find((der) => hexOf(sha256(der)) === digits);
  if (unit !== undefined) return unit;
  throw usageError(
    `${device} announces ${announced.length === 0 ? 'no unit' : 'no unit with this SHA-256'}; taactl client show lists its units, and taactl client add-unit takes a certificate file`,
  );
}

export interface PreparedUnitsChange {
  readonly order: Order<'registerUnits'>;
  readonly details: Details | null;
  /** The list before and after the change. */
  readonly known: Units;
  readonly units: Units;
  readonly added: Units;
  readonly removed: Units;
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
): Promise<PreparedUnitsChange> {
  const { detailsOf } = await import('./submit-order.js');
  const client = await lookUpDevice(connected, device);
  const known = await fetchUnits(connected, client.units);
  const units = change(known);
  if (units.length > MAX_UNITS)
    throw usageError(`${device} would have ${units.length} time-stamping units, and ${MAX_UNITS} are kept`);
  const details = units.length === 0 ? null : detailsOf(encodeUnits(units));
  const replaces = client.units.length === 0 ? null : client.units;
  return {
    order: { command: 'registerUnits', device: client.device, replaces, details: details?.hash ?? null },
    details,
    known,
    units,
    added: units.filter((der) => !includesUnit(known, der)),
    removed: known.filter((der) => !includesUnit(units, der)),
  };
}
