/**
 * Writes OCSP requests, and reads the responses (RFC 6960 §4). ./revocation.ts decides whether the CA has
 * authorised the signer of a response.
 */

import { toBase64 } from '#base/base64.js';
import { equalBytes } from '#base/bytes.js';
import { contentKey, remembering } from '#base/caches/remember.js';
import type { PosixSeconds } from '#base/calendar.js';
import { createHasher, type HashName } from '#base/crypto.js';
import {
  context,
  DerError,
  DerReader,
  derNull,
  integer,
  octetString,
  oid,
  sequence,
  Tag,
} from '#base/der.js';
import { hashNameOf, partsOf } from '../token/algorithms.js';
import { paddedInteger, unlessMalformed } from '../token/tst-info.js';
import { readForeignCertificate, type ForeignCertificate } from './certificate.js';
import { Extensions, listOf, readSigned, readTime, type Signed } from './signed.js';
import { asIncomplete, INVALIDITY_DATE, readRevocation, type Status } from './status.js';

export interface OcspResponse extends Signed {
  /** Equal for equal bytes. */
  readonly id: string;
  readonly der: Uint8Array;
  /** Of the certificates that it is about. */
  readonly serials: readonly bigint[];
  readonly producedAt: PosixSeconds;
  /** They are not signed. */
  readonly certificates: readonly ForeignCertificate[];
  readonly statusesOf: (certificate: ForeignCertificate, issuer: ForeignCertificate) => readonly Status[];
  /** The revocations that it claims for the certificate, whoever has signed it. */
  readonly claimsAbout: (certificate: ForeignCertificate) => readonly Status[];
}

interface SingleResponse {
  readonly hash: HashName | undefined;
  readonly issuerNameHash: Uint8Array;
  readonly issuerKeyHash: Uint8Array;
  readonly serial: bigint;
  readonly status: Status;
}

const BASIC_RESPONSE = '1.3.6.1.5.5.7.48.1.1';
const SHA_1 = '1.3.14.3.2.26';
const NONCE = '1.3.6.1.5.5.7.48.1.2';
const CertStatus = { good: context(0, false), revoked: context(1, true) } as const;

/** Real responses have a few kilobytes. */
export const MAX_RESPONSE_BYTES = 262_144;
const MAX_REMEMBERED = 256;

const readOnce = remembering(
  // A copy, because a view would keep a whole document in memory.
  (der: Uint8Array, id: string) => unlessMalformed(() => parse(new Uint8Array(der), id)),
  (_der, id) => id,
  MAX_REMEMBERED,
);

/** @param der an OCSPResponse, or the BasicOCSPResponse in it, as CAdES stores it @returns null for anything else; never throws */
export const readOcspResponse = (der: Uint8Array): OcspResponse | null =>
  der.length > MAX_RESPONSE_BYTES ? null : readOnce(der, contentKey(der));

function openBasicResponse(der: Uint8Array): DerReader {
  const outer = DerReader.whole(der, Tag.sequence);
  if (outer.optional(Tag.enumerated) === undefined) return outer;
  const typed = outer.into(context(0, true)).into(Tag.sequence);
  if (typed.oid() !== BASIC_RESPONSE) throw new DerError('it is not a basic response');
  return DerReader.whole(typed.octets(), Tag.sequence);
}

function parse(der: Uint8Array, id: string): OcspResponse {
  const basic = openBasicResponse(der);
  const { signed, body } = readSigned(basic);
  const carried = basic.intoOptional(context(0, true))?.into(Tag.sequence);
  body.optional(context(0, true));
  // The responder's name is a mere hint, because its key is tried anyway.
  if (body.optional(context(1, true)) === undefined) body.skip(context(2, true));
  const producedAt = readTime(body);
  const list = body.into(Tag.sequence);
  const extensions = new Extensions(body.intoOptional(context(1, true))?.into(Tag.sequence));
  const isUnderstood = extensions.unknownCritical([NONCE]) === null;
  const singles = listOf(list, () => readSingle(list.into(Tag.sequence), isUnderstood));
  const certificates = carried && listOf(carried, () => readForeignCertificate(carried.any().bytes));
  return {
    ...signed,
    id,
    der,
    serials: singles.map(({ serial }) => serial),
    producedAt,
    certificates: certificates?.filter((one) => one !== null) ?? [],
    statusesOf: (certificate, issuer) =>
      singles.filter((single) => isAbout(single, certificate)).map((single) => statusUnder(issuer, single)),
    claimsAbout: (certificate) =>
      singles
        .filter((single) => single.status.revocation !== null && isAbout(single, certificate))
        .map(({ status }) => asIncomplete(status)),
  };
}

function readSingle(single: DerReader, isUnderstood: boolean): SingleResponse {
  const id = single.into(Tag.sequence);
  const { tag, content } = single.any();
  const thisUpdate = readTime(single);
  const next = single.intoOptional(context(0, true));
  const extensions = new Extensions(single.intoOptional(context(1, true))?.into(Tag.sequence));
  const info = tag === CertStatus.revoked ? new DerReader(content) : null;
  const isKnown = tag === CertStatus.good || tag === CertStatus.revoked;
  return {
    hash: hashNameOf(id.into(Tag.sequence).oid()),
    issuerNameHash: id.octets(),
    issuerKeyHash: id.octets(),
    serial: paddedInteger(id.element(Tag.integer).content),
    status: {
      thisUpdate,
      nextUpdate: next === undefined ? null : readTime(next),
      revocation: info && readRevocation(readTime(info), info.intoOptional(context(0, true)), extensions),
      isComplete: isKnown && isUnderstood && extensions.unknownCritical([INVALIDITY_DATE]) === null,
    },
  };
}

/** The hashes only select among the certificates of the CA that has signed, so SHA-1 does no harm here. */
function digestOf(bytes: Uint8Array, hash: HashName): Uint8Array {
  const hasher = createHasher(hash);
  hasher.update(bytes);
  return hasher.digest();
}

const isDigestOf = (bytes: Uint8Array, digest: Uint8Array, hash: HashName | undefined): boolean =>
  hash !== undefined && equalBytes(digest, digestOf(bytes, hash));

const isAbout = (single: SingleResponse, { serial, issuer }: ForeignCertificate): boolean =>
  single.serial === serial && isDigestOf(issuer, single.issuerNameHash, single.hash);

/** A sender can bring the CA's key in another encoding, with another hash. That must hide no revocation. */
const statusUnder = ({ spki }: ForeignCertificate, { status, issuerKeyHash, hash }: SingleResponse): Status =>
  isDigestOf(partsOf(spki).bits, issuerKeyHash, hash) ? status : asIncomplete(status);

/**
 * The URL that asks a responder about a certificate by GET. Responders that serve prepared answers know only
 * requests with SHA-1 and without a nonce (RFC 5019 §2.1).
 */
export function ocspRequestAddress(
  responder: string,
  certificate: ForeignCertificate,
  issuer: ForeignCertificate,
): string {
  const certificateId = sequence(
    sequence(oid(SHA_1), derNull()),
    octetString(digestOf(certificate.issuer, 'sha1')),
    octetString(digestOf(partsOf(issuer.spki).bits, 'sha1')),
    integer(certificate.serial),
  );
  const requestList = sequence(sequence(certificateId));
  const request = sequence(sequence(requestList));
  return `${responder.replace(/\/$/, '')}/${encodeURIComponent(toBase64(request))}`;
}
