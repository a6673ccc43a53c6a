/** Makes time-stamp tokens and unit certificates with any key and algorithm, and re-encodes them in BER as streaming encoders do. */

import { constants, sign, type KeyObject, createPublicKey } from 'node:crypto';
import { bytesOf, concat } from '#base/bytes.js';
import * as der from '#base/der.js';
import { DerReader, explicit, integer, octetString, oid, sequence, setOf, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { signToken, type TokenSigning } from '#lab/rfc3161/token.js';

const hashIds = { ...oids, sha1: '1.3.14.3.2.26' };
const NAME = sequence(setOf(sequence(oid(oids.commonName), der.utf8String('Test TSU'))));
const SERIAL = 7;
const KEY_ID = octetString(bytesOf('twenty bytes of name'));

const time = (text: string): Uint8Array => der.encode(Tag.generalizedTime, bytesOf(text));

export interface CertificateOptions {
  readonly serial?: number;
  readonly notAfter?: string;
  /** A DER Name. By default it is the issuer's. */
  readonly subject?: Uint8Array;
}

/** Its own signature is empty: whoever registers a unit vouches for it. */
export function unitCertificate(
  key: KeyObject,
  { serial = SERIAL, notAfter = '20600101000000Z', subject = NAME }: CertificateOptions = {},
): Uint8Array {
  const algorithm = sequence(oid(oids.ecdsaSha256));
  const validity = sequence(der.encode(Tag.utcTime, bytesOf('200101000000Z')), time(notAfter));
  const spki = createPublicKey(key).export({ format: 'der', type: 'spki' });
  const extensions = explicit(3, sequence(sequence(oid(oids.subjectKeyIdentifier), octetString(KEY_ID))));
  const tbs = sequence(
    explicit(0, integer(2)),
    integer(serial),
    algorithm,
    NAME,
    validity,
    subject,
    spki,
    extensions,
  );
  return sequence(tbs, algorithm, der.bitString(new Uint8Array(0)));
}

export interface TokenOptions {
  readonly hash?: 'sha1' | 'sha256' | 'sha384' | 'sha512';
  readonly pssSaltBytes?: number;
  readonly maskHash?: 'sha1' | 'sha256';
  readonly accuracySeconds?: number | undefined;
  readonly accuracyMs?: number | undefined;
  /** The certificate that the token names. */
  readonly certificate?: CertificateOptions;
  readonly genTime?: string;
  /** SHA-256 of the document. */
  readonly digest?: Uint8Array;
  /** The encoded INTEGER. */
  readonly serial?: Uint8Array;
  readonly contentType?: string;
  readonly withoutCertificate?: boolean;
  readonly byKeyId?: boolean;
}

export function makeToken(key: KeyObject, options: TokenOptions = {}): Uint8Array {
  const { hash = 'sha256', genTime = '20261223000626Z', serial = integer(1), pssSaltBytes } = options;
  const imprint = sequence(sequence(oid(oids.sha256)), octetString(options.digest ?? new Uint8Array(32)));
  const { accuracySeconds, accuracyMs } = options;
  const parts = [
    ...(accuracySeconds === undefined ? [] : [integer(accuracySeconds)]),
    ...(accuracyMs === undefined ? [] : [der.retag(der.context(0, false), integer(accuracyMs))]),
  ];
  const accuracy = parts.length === 0 ? [] : [sequence(...parts)];
  const info = sequence(integer(1), oid('1.2.3'), imprint, serial, time(genTime), ...accuracy);
  const pss =
    pssSaltBytes === undefined ? {} : { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: pssSaltBytes };
  const signing: TokenSigning = {
    hash: { name: hash, oid: hashIds[hash] },
    signerId:
      options.byKeyId === true
        ? der.retag(der.context(0, false), KEY_ID)
        : sequence(NAME, integer(options.certificate?.serial ?? SERIAL)),
    algorithm: signatureAlgorithm(key, options),
    attributes: [],
    certificate: options.withoutCertificate === true ? null : unitCertificate(key, options.certificate),
    sign: (message) => sign(hash, message, { key, ...pss }),
  };
  return signToken(info, signing, options.contentType);
}

function signatureAlgorithm(
  key: KeyObject,
  { hash = 'sha256', maskHash, pssSaltBytes }: TokenOptions,
): Uint8Array {
  if (pssSaltBytes === undefined)
    return sequence(oid(key.asymmetricKeyType === 'ec' ? oids.ecPublicKey : oids.rsaEncryption));
  const mask = sequence(oid('1.2.840.113549.1.1.8'), sequence(oid(hashIds[maskHash ?? hash])));
  const salt = pssSaltBytes === 20 ? [] : [explicit(2, integer(pssSaltBytes))];
  const parameters = sequence(explicit(0, sequence(oid(hashIds[hash]))), explicit(1, mask), ...salt);
  return sequence(oid('1.2.840.113549.1.1.10'), parameters);
}

export const indefinite = (tag: number, ...parts: readonly Uint8Array[]): Uint8Array =>
  concat([Uint8Array.of(tag, 0x80), ...parts, Uint8Array.of(0, 0)]);

const paddedLength = (tag: number, content: Uint8Array): Uint8Array =>
  concat([Uint8Array.of(tag, 0x84, 0, 0, content.length >> 8, content.length & 0xff), content]);

/**
 * A bare token in BER: its octet strings in nested segments, its other lengths indefinite or padded. Certificates, names and signed
 * attributes stay DER.
 */
export function inBer(token: Uint8Array, lengths: 'indefinite' | 'padded'): Uint8Array {
  const wrap = (tag: number, parts: readonly Uint8Array[]): Uint8Array =>
    lengths === 'indefinite' ? indefinite(tag, ...parts) : paddedLength(tag, concat(parts));
  /** @param path the tags from the outermost element down */
  const rewrite = ({ tag, content, bytes }: der.DerElement, path: string): Uint8Array => {
    if (tag === Tag.octetString)
      return wrap(0x24, [
        octetString(content.subarray(0, 9)),
        wrap(0x24, [octetString(content.subarray(9))]),
      ]);
    const staysDer = ['30 a0 30 a0 30', '30 a0 30 31 30 30 30', '30 a0 30 31 30 a0'].includes(path);
    if ((tag & 0x20) === 0 || staysDer) return bytes;
    const parts: Uint8Array[] = [];
    for (const reader = new DerReader(content); !reader.done;) {
      const element = reader.any();
      parts.push(rewrite(element, `${path} ${element.tag.toString(16)}`));
    }
    return wrap(tag, parts);
  };
  return rewrite(new DerReader(token).any(), '30');
}
