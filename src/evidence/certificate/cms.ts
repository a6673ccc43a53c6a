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

import { requireAllowed } from '#base/allow-list.js';
import { concat, equalBytes } from '#base/bytes.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import {
  DerError,
  DerReader,
  Tag,
  context,
  encode,
  integer,
  isWrittenAs,
  octetString,
  oid,
  retag,
  sequence,
  setOf,
  writeDer,
  type DerWriter,
} from '#base/der.js';
import { oids } from '#base/oids.js';
import { keyAlgorithm, parseCertificateCached, type Certificate } from '#base/x509.js';
import { CodedError } from '#base/errors.js';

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

export interface ReadSignedData extends SignedData {
  /** What the signature is over: see `signedAttributes`. */
  readonly attributes: Uint8Array;
}

export class CmsError extends CodedError<'CMS_MALFORMED' | 'SIGNATURE_WRONG'> {
  override readonly name = 'CmsError';
}

const algorithm = 'ecdsa-p256-sha256';
/** ECDSA-Sig-Value of P-256: two integers of up to 33 octets. Practically none is shorter than 60. */
const SHORTEST_SIGNATURE = 60;
const LONGEST_SIGNATURE = 72;
const DIGEST_BYTES = 32;
const TAG_0 = context(0, true);
const sha256Identifier = sequence(oid(oids.sha256));
const ecdsaIdentifier = sequence(oid(oids.ecdsaSha256));

/** The encoded parts that all statements of one signer share. */
interface SignerParts {
  readonly contentType: string;
  /** The signed attributes with zeros for the digest of the content, which begins at `digestAt`. */
  readonly attributes: Uint8Array;
  readonly digestAt: number;
  /** The fields of SignerInfo before the attributes. */
  readonly signerInfo: Uint8Array;
}

const signerParts = new WeakMap<Certificate, SignerParts>();

function partsOf(contentType: string, signer: Certificate): SignerParts {
  const known = signerParts.get(signer);
  if (known?.contentType === contentType) return known;
  requireAllowed(keyAlgorithm(signer.spki), 'statement');
  // The attributes differ before their values, so their order in the set does not depend on the digest.
  const attributesWith = (octet: number): Uint8Array =>
    setOf(
      attribute(oids.contentType, oid(contentType)),
      attribute(oids.messageDigest, octetString(new Uint8Array(DIGEST_BYTES).fill(octet))),
      attribute(oids.signingCertificateV2, sequence(sequence(sequence(octetString(sha256(signer.der)))))),
    );
  const attributes = attributesWith(0);
  const digestAt = attributesWith(1).findIndex((octet, at) => octet !== attributes[at]);
  const signerInfo = concat([integer(1), sequence(signer.issuer, integer(signer.serial)), sha256Identifier]);
  const parts = { contentType, attributes, digestAt, signerInfo };
  signerParts.set(signer, parts);
  return parts;
}

/** DER of the signed attributes as a SET OF: the bytes that the signer signs. */
export function signedAttributes(contentType: string, content: Uint8Array, signer: Certificate): Uint8Array {
  const { attributes, digestAt } = partsOf(contentType, signer);
  const signed = attributes.slice();
  signed.set(sha256(content), digestAt);
  return signed;
}

/** ContentInfo with the signature in place. Deterministic: the same parts give the same bytes. */
export const assembleSignedData = (parts: SignedData): Uint8Array =>
  writeDer((out) => writeSignedData(out, withAttributes(parts)));

/** The parts with their signed attributes if `der` is exactly their encoding; otherwise null. */
export function matchSignedData(der: Uint8Array, parts: SignedData): ReadSignedData | null {
  const data = withAttributes(parts);
  return isWrittenAs(der, (out) => writeSignedData(out, data)) ? data : null;
}

const withAttributes = (parts: SignedData): ReadSignedData => ({
  ...parts,
  attributes: signedAttributes(parts.contentType, parts.content, parts.signer),
});

function writeSignedData(out: DerWriter, data: ReadSignedData): void {
  const { contentType, content, signer, authorities, attributes, signature } = data;
  const within = (tag: number, write: () => void): void => {
    const from = out.begin(tag);
    write();
    out.end(from);
  };
  const signedData = (): void => {
    out.integer(3);
    out.element(Tag.set, sha256Identifier);
    within(Tag.sequence, () => {
      out.oid(contentType);
      within(TAG_0, () => out.element(Tag.octetString, content));
    });
    if (authorities.length === 0) out.element(TAG_0, signer.der);
    else out.raw(retag(TAG_0, setOf(signer.der, ...authorities.map(({ der }) => der))));
    within(Tag.set, () => within(Tag.sequence, signerInfo));
  };
  const signerInfo = (): void => {
    out.raw(partsOf(contentType, signer).signerInfo);
    // They are signed as a SET OF, but stored under [0] (RFC 5652 §5.4).
    out.element(TAG_0, attributes.subarray(new DerReader(attributes).skip(Tag.set)));
    out.raw(ecdsaIdentifier);
    out.element(Tag.octetString, signature);
  };
  within(Tag.sequence, () => {
    out.oid(oids.signedData);
    within(TAG_0, () => within(Tag.sequence, signedData));
  });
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
export function readSignedData(der: Uint8Array): ReadSignedData {
  let parts: SignedData;
  try {
    parts = parseParts(der);
    if (!hasStatementKey(parts.signer)) throw new DerError('the signer’s key is not ECDSA P-256');
  } catch (cause) {
    if (!(cause instanceof DerError)) throw cause;
    throw malformed(cause.message, cause);
  }
  const data = matchSignedData(der, parts);
  if (data === null) throw malformed('it is not in the one form that is defined');
  return data;
}

const statementSigners = new WeakSet<Certificate>();

/** Whether the certificate's key is of the one algorithm that signs statements. @throws CertificateError, DerError */
export function hasStatementKey(signer: Certificate): boolean {
  if (!statementSigners.has(signer) && keyAlgorithm(signer.spki) === algorithm) statementSigners.add(signer);
  return statementSigners.has(signer);
}

export const isSignatureValid = (data: ReadSignedData, verifier: SignatureVerifier): boolean =>
  verifier.verify(algorithm, data.signer.spki, data.attributes, data.signature);

/** Verifies the signature over the content. @throws CmsError when it is wrong */
export function requireSignature(data: ReadSignedData, verifier: SignatureVerifier): void {
  if (isSignatureValid(data, verifier)) return;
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
  signedData.skip(Tag.set);
  const encapsulated = signedData.into(Tag.sequence);
  const contentType = encapsulated.oid();
  const content = encapsulated.into(context(0, true)).octets().slice();
  const certificates = readCertificates(signedData.into(context(0, true)));
  const signerInfo = signedData.into(Tag.set).into(Tag.sequence);
  signerInfo.integer();
  const identifier = signerInfo.into(Tag.sequence);
  const issuer = identifier.element(Tag.sequence).bytes;
  const serial = identifier.integer();
  signerInfo.skip(Tag.sequence);
  signerInfo.skip(context(0, true));
  signerInfo.skip(Tag.sequence);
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
