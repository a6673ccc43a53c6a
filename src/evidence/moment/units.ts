/**
 * The certificates of a device's time-stamping units: a CBOR map that is kept as a detached body, because certificates
 * name the TSA. Records hold only SHA-256(salt ‖ body).
 */

import { equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { asBytes, decodeMap, parse } from '#base/cbor-reader.js';
import { saltedHash } from '#base/salted-hash.js';
import { readUnitCertificate, type UnitCertificate } from '../time-stamp-token.js';

/** Maximum units of one device at a time: those in use, those about to be, and a few that have expired. */
export const MAX_UNITS = 32;
/** Key and signature alone take 7,219 bytes with ML-DSA-87. */
export const MAX_CERTIFICATE_BYTES = 16_384;
/** The most devices that may share units. The answer about a token needs the files of each. */
export const MAX_GROUP = 32;
export const MAX_UNITS_BYTES = 1 << 19;
const LIMITS = { maxBytes: MAX_UNITS_BYTES, maxDepth: 2 };

/** The DER certificates of a device's time-stamping units, as registered. */
export type Units = readonly Uint8Array[];

export const includesUnit = (units: Units, der: Uint8Array): boolean =>
  units.some((unit) => equalBytes(unit, der));

/** A list of time-stamping units as it was registered, with the salt of its hash. */
export interface SaltedUnits {
  readonly salt: Uint8Array;
  readonly body: Uint8Array;
}

/** Encodes the certificates of a device's time-stamping units. Inverse of `decodeUnits`. */
export const encodeUnits = (certificates: Units): Uint8Array => encode({ v: 1, certificates });

/** Null if the body is not a list of units. The certificates are not parsed here; an unreadable one matches no token. */
export function decodeUnits(body: Uint8Array): Units | null {
  const read = parse(() =>
    decodeMap(
      body,
      'units',
      (reader) => ({
        v: reader.uint('v'),
        certificates: reader.array(
          'certificates',
          (value, path) => asBytes(value, { min: 1, max: MAX_CERTIFICATE_BYTES }, path),
          MAX_UNITS,
        ),
      }),
      LIMITS,
    ),
  );
  return read.ok && read.value.v === 1 && read.value.certificates.length > 0 ? read.value.certificates : null;
}

/** The readable certificates of a list. */
export const unitCertificatesIn = (body: Uint8Array): readonly UnitCertificate[] =>
  (decodeUnits(body) ?? []).flatMap((der) => readUnitCertificate(der) ?? []);

/** Decodes the certificates if they match the hash from a record; otherwise null. */
export const unitsOf = (hash: Uint8Array, { salt, body }: SaltedUnits): Units | null =>
  equalBytes(saltedHash(salt, body), hash) ? decodeUnits(body) : null;

/** TSAs keep their certificate in one file with its chain. The authorities in it are no units. */
export const withoutIssuers = (chain: readonly UnitCertificate[]): readonly UnitCertificate[] =>
  chain.filter(
    ({ subject }) =>
      !chain.some((other) => equalBytes(other.issuer, subject) && !equalBytes(other.subject, subject)),
  );
