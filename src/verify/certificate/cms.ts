/**
 * CMS SignedData (RFC 5652), the envelope of a time-audit statement: content included, one signer, ECDSA P-256 with SHA-256,
 * signed attributes content-type, message-digest and signing-certificate-v2 (RFC 5035). There is no signing-time: it cannot
 * express 23:59:60, and the content states the time.
 *
 * Invariant: content, certificates and signature have exactly one encoding. The reader extracts these parts, assembles them
 * again, and accepts the input only if the result is identical. So nothing unsigned can be hidden in it.
 *
 * Signing takes two steps: `signedAttributes` gives the bytes to sign, `assembleSignedData` takes the signature.
 */

import { requireAllowed } from '../../base/allow-list.js';
import { equalBytes } from '../../base/bytes.js';
import { sha256, type SignatureVerifier } from '../../base/crypto.js';
import {
  DerError,
  DerReader,
  Tag,
  context,
  encode,
  explicit,
  integer,
  octetString,
  oid,
  retag,
  sequence,
  setOf,
} from '../../base/der.js';
import { oids } from '../../base/oids.js';
import { keyAlgorithm, parseCertificateCached, type Certificate } from '../../base/x509.js';
import { CodedError } from '../../base/errors.js';

export interface SignedContent {
  /** Dotted OID of the content's type. */
  readonly contentType: string;
  readonly content: Uint8Array;
  readonly signer: Certificate;
  /** Authorities between the signer and the root, signer's issuer first; the root is not carried. */
  readonly authorities: readonly Certificate[];
}

export interface SignedData extends SignedContent {
  readonly signature: Uint8Array;
}

export class CmsError extends CodedError<'CMS_MALFORMED' | 'SIGNATURE_WRONG'> {
  override readonly name = 'CmsError';
}

const algorithm = 'ecdsa-p256-sha256';
/** ECDSA-Sig-Value of P-256: two integers of up to 33 octets. Practically none is shorter than 60. */
const SHORTEST_SIGNATURE = 60;
const LONGEST_SIGNATURE = 72;
const sha256Identifier = sequence(oid(oids.sha256));
const ecdsaIdentifier = sequence(oid(oids.ecdsaSha256));

/** DER of the signed attributes as a SET OF: the bytes that the signer signs. */
export function signedAttributes(contentType: string, content: Uint8Array, signer: Certificate): Uint8Array {
  requireAllowed(keyAlgorithm(signer.spki), 'statement');
  return setOf(
    attribute(oids.contentType, oid(contentType)),
    attribute(oids.messageDigest, octetString(sha256(content))),
    attribute(oids.signingCertificateV2, sequence(sequence(sequence(octetString(sha256(signer.der)))))),
  );
}

/** ContentInfo with the signature in place. Deterministic: the same parts give the same bytes. */
export function assembleSignedData(parts: SignedData): Uint8Array {
  const { contentType, content, signer, authorities, signature } = parts;
  const attributes = signedAttributes(contentType, content, signer);
  const signerInfo = sequence(
    integer(1),
    sequence(signer.issuer, integer(signer.serial)),
    sha256Identifier,
    retag(context(0, true), attributes),
    ecdsaIdentifier,
    octetString(signature),
  );
  const certificates = setOf(signer.der, ...authorities.map((authority) => authority.der));
  const signedData = sequence(
    integer(3),
    encode(Tag.set, sha256Identifier),
    sequence(oid(contentType), explicit(0, octetString(content))),
    retag(context(0, true), certificates),
    encode(Tag.set, signerInfo),
  );
  return sequence(oid(oids.signedData), explicit(0, signedData));
}

/** Extracts the signature from the end of a CMS with one signer. Null if the last octets cannot be a DER ECDSA signature. */
export function trailingSignature(der: Uint8Array): Uint8Array | null {
  for (let length = SHORTEST_SIGNATURE; length <= LONGEST_SIGNATURE; length++) {
    const at = der.length - length;
    if (der[at - 2] === Tag.octetString && der[at - 1] === length && der[at] === Tag.sequence)
      return der.slice(at);
  }
  return null;
}

/** Extracts the parts. Does not verify the signature. @throws CmsError, CertificateError */
export function readSignedData(der: Uint8Array): SignedData {
  let parts: SignedData;
  try {
    parts = parseParts(der);
    if (keyAlgorithm(parts.signer.spki) !== algorithm)
      throw new DerError('the signer’s key is not ECDSA P-256');
  } catch (cause) {
    if (!(cause instanceof DerError)) throw cause;
    throw malformed(cause.message, cause);
  }
  if (!equalBytes(assembleSignedData(parts), der))
    throw malformed('it is not in the one form that is defined');
  return parts;
}

/** Verifies the signature over the content. @throws CmsError when it is wrong */
export function requireSignature(data: SignedData, verifier: SignatureVerifier): void {
  const signed = signedAttributes(data.contentType, data.content, data.signer);
  if (verifier.verify(algorithm, data.signer.spki, signed, data.signature)) return;
  throw new CmsError(
    'SIGNATURE_WRONG',
    'the signature is not that of the certificate’s key over this content',
  );
}

function parseParts(der: Uint8Array): SignedData {
  const contentInfo = DerReader.whole(der, Tag.sequence);
  if (contentInfo.oid() !== oids.signedData) throw new DerError('it is not CMS SignedData');
  const signedData = contentInfo.into(context(0, true)).into(Tag.sequence);
  signedData.integer();
  signedData.element(Tag.set);
  const encapsulated = signedData.into(Tag.sequence);
  const contentType = encapsulated.oid();
  const content = encapsulated.into(context(0, true)).octets().slice();
  const certificates = readCertificates(signedData.into(context(0, true)));
  const signerInfo = signedData.into(Tag.set).into(Tag.sequence);
  signerInfo.integer();
  const identifier = signerInfo.into(Tag.sequence);
  const issuer = identifier.element(Tag.sequence).bytes;
  const serial = identifier.integer();
  signerInfo.element(Tag.sequence);
  signerInfo.element(context(0, true));
  signerInfo.element(Tag.sequence);
  const signature = signerInfo.octets().slice();
  const signer = certificates.find((found) => found.serial === serial && equalBytes(found.issuer, issuer));
  if (!signer) throw new DerError('the signer’s certificate is not in it');
  const authorities = certificates.filter((found) => found !== signer);
  return { contentType, content, signer, authorities, signature };
}

function readCertificates(list: DerReader): readonly Certificate[] {
  const found: Certificate[] = [];
  while (!list.done) {
    if (found.length === 8) throw new DerError('it carries more than 8 certificates');
    found.push(parseCertificateCached(list.element(Tag.sequence).bytes));
  }
  return found;
}

const attribute = (type: string, value: Uint8Array): Uint8Array =>
  sequence(oid(type), encode(Tag.set, value));

const malformed = (detail: string, cause?: unknown): CmsError =>
  new CmsError('CMS_MALFORMED', `not a signed statement: ${detail}`, cause === undefined ? {} : { cause });
