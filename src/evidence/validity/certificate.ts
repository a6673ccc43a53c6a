/** Reads the certificates of other people's CAs (RFC 5280 §4), whose profiles src/base/x509.ts would refuse. */

import { equalBytes, hexOf } from '#base/bytes.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import { context, DerError, DerReader, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { readUnitCertificate, type UnitCertificate } from '../time-stamp-token.js';
import { unlessMalformed } from '../token/tst-info.js';
import {
  Form,
  readGeneralName,
  readName,
  readNameConstraints,
  readPointNames,
  type GeneralName,
  type Name,
  type NameConstraints,
} from './names.js';
import { POLICY_EXTENSIONS, readPolicies, type Policies } from './policies.js';
import { Extensions, readSigned, type Signed } from './signed.js';

export interface ForeignCertificate extends UnitCertificate, Signed {
  /** Equal for equal bytes. */
  readonly id: string;
  readonly subjectName: Name;
  readonly issuerName: Name;
  /** Its subject key identifier, in hexadecimal. */
  readonly keyId: string | null;
  /** Subject and alternative names. */
  readonly names: readonly GeneralName[];
  /** Version 1 has no extensions, so only the reader's trust makes such a certificate an authority. */
  readonly isVersion1: boolean;
  /** Null unless it is the certificate of a CA. `pathLength` counts the CAs that may follow. */
  readonly authority: { readonly pathLength: number } | null;
  /** The first octet of `keyUsage`. Without that extension, every bit is set. */
  readonly usage: number;
  /** Null without `extKeyUsage`. */
  readonly purposes: readonly string[] | null;
  readonly arePurposesCritical: boolean;
  readonly nameConstraints: NameConstraints | null;
  readonly policies: Policies;
  /** Of the distribution points at which its own issuer lists revocations for every reason. */
  readonly crlNames: readonly GeneralName[];
  /** Where the certificate of its issuer is published. Each is a stranger's text. */
  readonly issuerAddresses: readonly string[];
  /** Where its issuer's OCSP responder answers. Each is a stranger's text. */
  readonly ocspAddresses: readonly string[];
  /** It names a distribution point of any kind, or an OCSP responder. */
  readonly namesRevocationSource: boolean;
  /** Its CA declares that it publishes no revocation data about it (`noRevAvail`, RFC 9608). */
  readonly isNeverListed: boolean;
  /** It is of an OCSP responder whose own status need not be checked (RFC 6960 §4.2.2.2.1). */
  readonly needsNoCheck: boolean;
  readonly unknownCritical: string | null;
}

export const Usage = {
  digitalSignature: 0x80,
  nonRepudiation: 0x40,
  keyCertSign: 0x04,
  cRLSign: 0x02,
} as const;
const EVERY_USAGE = 0xff;
export const ANY_PURPOSE = '2.5.29.37.0';

export const allows = ({ usage }: ForeignCertificate, anyOf: number): boolean => (usage & anyOf) !== 0;

export const isSelfIssued = ({ subjectName, issuerName }: ForeignCertificate): boolean =>
  subjectName.key === issuerName.key;

export const isValidAt = ({ notBefore, notAfter }: ForeignCertificate, at: number): boolean =>
  notBefore <= at && at <= notAfter;

const SUBJECT_KEY_IDENTIFIER = '2.5.29.14';
const NAME_CONSTRAINTS = '2.5.29.30';
const CRL_DISTRIBUTION_POINTS = '2.5.29.31';
const AUTHORITY_INFO_ACCESS = '1.3.6.1.5.5.7.1.1';
const NO_REV_AVAIL = '2.5.29.56';
const OCSP = '1.3.6.1.5.5.7.48.1';
const CA_ISSUERS = '1.3.6.1.5.5.7.48.2';
const OCSP_NO_CHECK = '1.3.6.1.5.5.7.48.1.5';

const understood: readonly string[] = [
  oids.basicConstraints,
  oids.keyUsage,
  oids.extKeyUsage,
  oids.subjectAltName,
  NAME_CONSTRAINTS,
  CRL_DISTRIBUTION_POINTS,
  OCSP_NO_CHECK,
  ...POLICY_EXTENSIONS,
];

/** Real certificates have one or two kilobytes. */
const MAX_CERTIFICATE_BYTES = 65_536;
/** Room for the largest bundles of roots, beside the certificates of the documents. */
const MAX_REMEMBERED = 2_048;

const readOnce = remembering(
  // A copy, because a view would keep a whole document in memory.
  (der: Uint8Array, id: string) => unlessMalformed(() => parse(new Uint8Array(der), id)),
  (_der, id) => id,
  MAX_REMEMBERED,
);

/** Null for anything but a certificate. Never throws. */
export const readForeignCertificate = (der: Uint8Array): ForeignCertificate | null =>
  der.length > MAX_CERTIFICATE_BYTES ? null : readOnce(der, contentKey(der));

function parse(der: Uint8Array, id: string): ForeignCertificate | null {
  const unit = readUnitCertificate(der);
  if (unit === null) return null;
  const outer = DerReader.whole(der, Tag.sequence);
  const { signed, body, algorithm } = readSigned(outer);
  // Otherwise anybody could make any number of genuine certificates from one, and exhaust the search for a path.
  outer.end();
  const isVersion1 = body.optional(context(0, true)) === undefined;
  body.skip(Tag.integer);
  if (!equalBytes(body.element(Tag.sequence).bytes, algorithm.bytes))
    throw new DerError('the two signature algorithms differ');
  while (!body.done && body.nextTag !== context(3, true)) body.any();
  const extensions = new Extensions(body.intoOptional(context(3, true))?.into(Tag.sequence));
  const subjectName = readName(unit.subject);
  const constraints = extensions.value(NAME_CONSTRAINTS)?.into(Tag.sequence);
  const usage = extensions.value(oids.keyUsage)?.element(Tag.bitString).content;
  const keyId = unlessMalformed(() => extensions.value(SUBJECT_KEY_IDENTIFIER)?.octets());
  const authority = readAuthority(extensions);
  const ocspAddresses = readAccessAddresses(extensions, OCSP);
  return {
    ...unit,
    ...signed,
    id,
    subjectName,
    issuerName: readName(unit.issuer),
    keyId: keyId == null ? null : hexOf(keyId),
    names: readNames(subjectName, extensions),
    isVersion1,
    authority,
    usage: usage === undefined ? EVERY_USAGE : (usage[1] ?? 0),
    purposes: extensions.list(oids.extKeyUsage, (purposes) => purposes.oid()),
    arePurposesCritical: extensions.isCritical(oids.extKeyUsage),
    nameConstraints: constraints === undefined ? null : readNameConstraints(constraints),
    policies: readPolicies(extensions),
    crlNames: extensions.list(CRL_DISTRIBUTION_POINTS, readCrlNames)?.flat() ?? [],
    issuerAddresses: readAccessAddresses(extensions, CA_ISSUERS),
    ocspAddresses,
    namesRevocationSource: extensions.has(CRL_DISTRIBUTION_POINTS) || ocspAddresses.length > 0,
    // RFC 9608 §3 forbids the extension in the certificate of a CA.
    isNeverListed: extensions.has(NO_REV_AVAIL) && authority === null,
    needsNoCheck: extensions.has(OCSP_NO_CHECK),
    unknownCritical: extensions.unknownCritical(understood),
  };
}

function readNames(subject: Name, extensions: Extensions): readonly GeneralName[] {
  const names = [...(extensions.list(oids.subjectAltName, (list) => readGeneralName(list.any())) ?? [])];
  if (subject.key !== '') names.push({ form: Form.directory, value: subject.key });
  // Constraints on e-mail addresses also apply to one in the subject. Only the form of such a name is compared.
  if (subject.hasEmailAddress) names.push({ form: Form.email, value: '' });
  return names;
}

function readAuthority(extensions: Extensions): ForeignCertificate['authority'] {
  const constraints = extensions.value(oids.basicConstraints)?.into(Tag.sequence);
  if (constraints?.nextTag !== Tag.boolean || !constraints.boolean()) return null;
  return { pathLength: constraints.done ? Infinity : constraints.count() };
}

function readCrlNames(points: DerReader): readonly GeneralName[] {
  const point = points.into(Tag.sequence);
  const name = point.intoOptional(context(0, true));
  // A further field limits the reasons, or names another issuer.
  return name !== undefined && point.done ? readPointNames(name) : [];
}

function readAccessAddresses(extensions: Extensions, wanted: string): readonly string[] {
  const readAddress = (descriptions: DerReader): readonly string[] => {
    const description = descriptions.into(Tag.sequence);
    const method = description.oid();
    const { form, value } = readGeneralName(description.any());
    return method === wanted && form === Form.uri ? [value] : [];
  };
  return extensions.list(AUTHORITY_INFO_ACCESS, readAddress)?.flat() ?? [];
}

/** Where the CRLs about this certificate are published. Each is a stranger's text. */
export const crlAddresses = ({ crlNames }: ForeignCertificate): readonly string[] =>
  crlNames.filter(({ form }) => form === Form.uri).map(({ value }) => value);

/** Certificates also name LDAP addresses, which no program here asks. */
export const isHttpAddress = (address: string): boolean => /^https?:\/\//i.test(address);

/** The address to tell a reader, who can open an HTTP address most easily. */
export const bestAddress = (addresses: readonly string[]): string | null =>
  addresses.find(isHttpAddress) ?? addresses[0] ?? null;

/** The first HTTP address that tells whether this certificate is revoked. */
export const revocationAddress = (certificate: ForeignCertificate): string | null =>
  [...crlAddresses(certificate), ...certificate.ocspAddresses].find(isHttpAddress) ?? null;
