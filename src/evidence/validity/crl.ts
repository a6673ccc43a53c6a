/**
 * Reads certificate revocation lists (RFC 5280 §5). A CRL that is not wholly understood, such as a delta CRL or an indirect one, clears no
 * certificate. The revocations that it lists for its own issuer still count.
 */

import { contentKey, remembering, rememberingEach } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { context, DerReader, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { paddedInteger, unlessMalformed } from '../token/tst-info.js';
import type { ForeignCertificate } from './certificate.js';
import { Form, isSameName, readName, readPointNames, type GeneralName, type Name } from './names.js';
import { Extensions, isTime, readSigned, readTime, type Signed } from './signed.js';
import { INVALIDITY_DATE, readRevocation, type Revocation, type Status } from './status.js';

export interface Crl extends Signed {
  /** Equal for equal bytes. */
  readonly id: string;
  readonly der: Uint8Array;
  readonly issuerName: Name;
  readonly thisUpdate: PosixSeconds;
  readonly nextUpdate: PosixSeconds | null;
  /** Reads the entries at the first call. Call it only after the signature has been verified. */
  readonly statusOf: (certificate: ForeignCertificate) => Status;
  /** Its entry for the certificate, if any. This keeps no entries in memory, so it needs no signature. */
  readonly claimsAbout: (certificate: ForeignCertificate) => readonly Status[];
}

/** About a million entries. */
export const MAX_CRL_BYTES = 50_000_000;

const CRL_NUMBER = '2.5.29.20';
const REASON_CODE = '2.5.29.21';
const DELTA_CRL_INDICATOR = '2.5.29.27';
const ISSUING_DISTRIBUTION_POINT = '2.5.29.28';
const CERTIFICATE_ISSUER = '2.5.29.29';

const readOnce = remembering(
  // A copy, because a view would keep a whole document in memory.
  (der: Uint8Array, id: string) => unlessMalformed(() => parse(new Uint8Array(der), id)),
  (_der, id) => id,
  2 * MAX_CRL_BYTES,
  // Even a small CRL takes some kilobytes once it is read.
  (der) => der.length + 16_384,
);

/** Null for anything but a CRL. A CRL that many documents carry is read once. Never throws. */
export const readCrl = (der: Uint8Array): Crl | null =>
  der.length > MAX_CRL_BYTES ? null : readOnce(der, contentKey(der));

function parse(der: Uint8Array, id: string): Crl {
  const { signed, body } = readSigned(DerReader.whole(der, Tag.sequence));
  body.optional(Tag.integer);
  body.skip(Tag.sequence);
  const issuerName = readName(body.element(Tag.sequence).bytes);
  const thisUpdate = readTime(body);
  const nextUpdate = isTime(body.nextTag) ? readTime(body) : null;
  const list = body.optional(Tag.sequence)?.content ?? new Uint8Array(0);
  const extensions = new Extensions(body.intoOptional(context(0, true))?.into(Tag.sequence));
  body.end();
  const scope = readScope(extensions);
  const isUnderstood =
    !extensions.has(DELTA_CRL_INDICATOR) &&
    extensions.unknownCritical([ISSUING_DISTRIBUTION_POINT, CRL_NUMBER, oids.authorityKeyIdentifier]) ===
      null;
  let entries: Entries | undefined;
  const statusOf = (certificate: ForeignCertificate): Status => {
    entries ??= readEntries(new DerReader(list));
    const revocation = scope.isOfAttributeCertificates ? null : entries.bySerial.get(certificate.serial);
    const isComplete = isUnderstood && entries.areUnderstood && covers(scope, certificate);
    return { thisUpdate, nextUpdate, revocation: revocation ?? null, isComplete };
  };
  const claimsAbout = rememberingEach(({ serial }: ForeignCertificate): readonly Status[] => {
    const revocation = unlessMalformed(() => findEntry(new DerReader(list), serial));
    const isListed = revocation !== null && revocation.reason !== 'removeFromCRL';
    return isListed ? [{ thisUpdate, nextUpdate, revocation, isComplete: false }] : [];
  });
  return { ...signed, id, der, issuerName, thisUpdate, nextUpdate, statusOf, claimsAbout };
}

const readSerial = (entry: DerReader): bigint => paddedInteger(entry.element(Tag.integer).content);

/** Reads what follows the serial number of an entry. */
function readEntry(entry: DerReader): { readonly revocation: Revocation; readonly extensions: Extensions } {
  const revokedAt = readTime(entry);
  const extensions = new Extensions(entry.intoOptional(Tag.sequence));
  return { revocation: readRevocation(revokedAt, extensions.value(REASON_CODE), extensions), extensions };
}

function findEntry(list: DerReader, serial: bigint): Revocation | null {
  while (!list.done) {
    const entry = list.into(Tag.sequence);
    if (readSerial(entry) === serial) return readEntry(entry).revocation;
  }
  return null;
}

interface Entries {
  readonly bySerial: ReadonlyMap<bigint, Revocation>;
  readonly areUnderstood: boolean;
}

function readEntries(list: DerReader): Entries {
  const bySerial = new Map<bigint, Revocation>();
  const readAll = (): boolean => {
    let areUnderstood = true;
    while (!list.done) {
      const entry = list.into(Tag.sequence);
      const serial = readSerial(entry);
      const { revocation, extensions } = readEntry(entry);
      // From here on, an indirect CRL lists the certificates of other CAs.
      if (extensions.has(CERTIFICATE_ISSUER)) return false;
      areUnderstood &&= extensions.unknownCritical([REASON_CODE, INVALIDITY_DATE]) === null;
      if (revocation.reason !== 'removeFromCRL') bySerial.set(serial, revocation);
    }
    return areUnderstood;
  };
  return { bySerial, areUnderstood: unlessMalformed(readAll) === true };
}

/** Which certificates of its issuer a partitioned CRL is about (§5.2.5). */
interface Scope {
  /** Null if the CRL names no distribution point. */
  readonly names: readonly GeneralName[] | null;
  readonly isOfUsers: boolean;
  readonly isOfAuthorities: boolean;
  readonly isOfSomeReasons: boolean;
  readonly isIndirect: boolean;
  readonly isOfAttributeCertificates: boolean;
}

function readScope(extensions: Extensions): Scope {
  const point = extensions.value(ISSUING_DISTRIBUTION_POINT)?.into(Tag.sequence);
  const name = point?.intoOptional(context(0, true));
  const field = (number: number): Uint8Array | undefined => point?.optional(context(number, false))?.content;
  const isSet = (number: number): boolean => (field(number)?.[0] ?? 0) !== 0;
  const scope = {
    names: name === undefined ? null : readPointNames(name),
    isOfUsers: isSet(1),
    isOfAuthorities: isSet(2),
    isOfSomeReasons: field(3) !== undefined,
    isIndirect: isSet(4),
    isOfAttributeCertificates: isSet(5),
  };
  point?.end();
  return scope;
}

/** §6.3.3 (b). */
function covers(scope: Scope, { authority, crlNames, issuerName }: ForeignCertificate): boolean {
  if (scope.isOfSomeReasons || scope.isIndirect || scope.isOfAttributeCertificates) return false;
  if (authority === null ? scope.isOfAuthorities : scope.isOfUsers) return false;
  const points = [...crlNames, { form: Form.directory, value: issuerName.key }];
  return scope.names === null || scope.names.some((name) => points.some((point) => isSameName(name, point)));
}
