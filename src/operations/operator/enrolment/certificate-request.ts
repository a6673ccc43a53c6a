/** Reads a certificate request (PKCS#10, RFC 2986). Only its key, common name and two attributes are used: the CA decides everything else. */

import { isTokenSigned, type TokenHash } from '#base/crypto.js';
import { DerError, DerReader, Tag, context, decodeUtf8, type DerElement } from '#base/der.js';
import { oids, taaOids } from '#base/oids.js';
import { textOf } from '#base/unicode.js';
import { decodePastedPem } from '#base/pem.js';
import { usageError } from '../../cluster-client/errors.js';

export interface CertificateRequest {
  /** DER SubjectPublicKeyInfo. */
  readonly spki: Uint8Array;
  /** Null if the subject has none. */
  readonly commonName: string | null;
  /** The certificates of the TSA's time-stamping units, in DER. */
  readonly units: readonly Uint8Array[];
  /** What a node or a person says about itself (./join-request.ts); null in the request of a TSA. */
  readonly joinDetails: Uint8Array | null;
}

/** A request may be signed with any of these hashes, whatever its curve: OpenSSL takes SHA-256 for P-384, too. */
const hashes: Readonly<Record<string, TokenHash>> = {
  [oids.ecdsaSha256]: 'sha256',
  [oids.ecdsaSha384]: 'sha384',
  [oids.rsaSha256]: 'sha256',
};

/**
 * The request in a file, in PEM or DER. Its signature shows that the sender has the private key.
 * @param file its path, for messages
 * @returns null if the file holds no request
 * @throws CliError usage for a request that is damaged
 */
export function certificateRequestIn(file: string, bytes: Uint8Array): CertificateRequest | null {
  const text = textOf(bytes);
  const [block, another] = decodePastedPem(text).filter(({ label }) => label.endsWith('CERTIFICATE REQUEST'));
  if (another !== undefined) throw usageError(`${file} holds several certificate requests; leave one in it`);
  let request: ReturnType<typeof decode>;
  try {
    request = decode(block?.der ?? bytes);
  } catch (cause) {
    if (!(cause instanceof DerError)) throw cause;
    if (!text.includes('CERTIFICATE REQUEST')) return null;
    throw usageError(`${file} holds a certificate request that is cut short or damaged; have it sent again`, {
      cause,
    });
  }
  const { info, subject, spki, algorithm, signature, units, joinDetails } = request;
  const hash = hashes[algorithm];
  if (hash === undefined)
    throw usageError(
      `${file} is signed with the algorithm ${algorithm}; have it made with ECDSA P-256 and SHA-256`,
    );
  if (!isTokenSigned(hash, spki, info, signature))
    throw usageError(
      `the signature of the request in ${file} is wrong, so it was changed; have it sent again`,
    );
  return { spki, commonName: subject, units, joinDetails };
}

function decode(der: Uint8Array) {
  const outer = DerReader.whole(der, Tag.sequence);
  const info = outer.element(Tag.sequence);
  const algorithm = outer.into(Tag.sequence).oid();
  const signature = outer.bits();
  outer.end();
  const fields = new DerReader(info.content);
  if (fields.integer() !== 0n) throw new DerError('only version 1 requests are read');
  const subject = commonNameIn(fields.into(Tag.sequence));
  const spki = fields.element(Tag.sequence).bytes;
  const attributes =
    fields.nextTag === context(0, true) ? fields.element(context(0, true)).content : new Uint8Array(0);
  const units = valuesOf(attributes, oids.userCertificate, Tag.sequence).map(({ bytes }) => bytes);
  const joinDetails = valuesOf(attributes, taaOids.joinDetails, Tag.octetString)[0]?.content ?? null;
  return { info: info.bytes, subject, spki, units, joinDetails, algorithm, signature };
}

function valuesOf(attributes: Uint8Array, type: string, tag: number): readonly DerElement[] {
  const found: DerElement[] = [];
  for (const reader = new DerReader(attributes); !reader.done;) {
    const attribute = reader.into(Tag.sequence);
    if (attribute.oid() !== type) continue;
    for (const values = attribute.into(Tag.set); !values.done;) found.push(values.element(tag));
  }
  return found;
}

function commonNameIn(name: DerReader): string | null {
  while (!name.done) {
    const attribute = name.into(Tag.set).into(Tag.sequence);
    if (attribute.oid() === oids.commonName) return decodeUtf8(attribute.any().content);
  }
  return null;
}
