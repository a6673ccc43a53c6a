/**
 * Reads the time-stamp tokens (RFC 3161, RFC 5816) of audited TSAs, and checks whether a registered time-stamping unit signed one. Checking
 * the stamped data is left to src/verifier/documents.
 */

import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type TaiInterval, type TaiNs } from '#base/time/types.js';
import { berReader, intoBer } from '#base/ber.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { decodeTime, type PosixSeconds } from '#base/calendar.js';
import { sha256, shake256, tokenDigest, type TokenHash } from '#base/crypto.js';
import { DerError, DerReader, Tag, context, octetString, retag } from '#base/der.js';
import { oids } from '#base/oids.js';
import {
  isSignedWith,
  notJudged,
  schemeOf,
  SHAKE_256,
  tokenHashes,
  unjudgedKey,
  type NotJudged,
  type SignatureScheme,
} from './token/algorithms.js';
import { openEnvelope, type TokenEnvelope } from './token/envelope.js';
import { damaged, tokenFaults, type TokenFault } from './token/faults.js';
import { paddedInteger, readTstInfo } from './token/tst-info.js';

export type { TokenFault };

/** How many of a token's certificates are examined, since each may cost a verification. Real tokens carry up to about ten. */
const MAX_CARRIED = 100;

/** What `readTimeStampToken` finds in an RFC 3161 token. */
export interface TimeStampToken {
  /** `genTime` as the token writes it, e.g. 20261124120000.25Z. */
  readonly genTime: string;
  /** `genTime` in POSIX seconds, for comparison with the validity of certificates. */
  readonly seconds: PosixSeconds;
  /** When the token was made: `genTime`, widened by the stated accuracy and by the digits that it omits. */
  readonly made: TaiInterval;
  /** `genTime` in TAI, by the built-in leap seconds. */
  readonly time: TaiNs;
  /** The accuracy that it states, or zero, and the value of the last digit of `genTime`, in ns. */
  readonly accuracy: bigint;
  readonly resolution: bigint;
  readonly serial: bigint;
  /** The octets of its TSTInfo, which are the same in every encoding of the token. */
  readonly info: Uint8Array;
  readonly signer: TokenSigner;
}

/** The hash under which a token is recorded. */
export const tokenHash = ({ info }: TimeStampToken): Uint8Array => sha256(info);

interface TokenSigner {
  /** DER Name and serial number of the signer's certificate; null if the token names its key instead. */
  readonly issuer: Uint8Array | null;
  readonly serial: bigint | null;
  /** The identifier of its key; null if the token has issuer and serial number instead. */
  readonly keyId: Uint8Array | null;
  /** Hash of the signer's certificate (ESSCertIDv2); null if it is absent or uses a hash function that is not judged. */
  readonly certificateHash: { readonly name: TokenHash; readonly value: Uint8Array } | null;
  /** The certificates that the token carries. They are not signed. */
  readonly certificates: readonly Uint8Array[];
  readonly scheme: SignatureScheme | NotJudged;
  readonly signed: Uint8Array;
  readonly signature: Uint8Array;
}

/**
 * A token whose algorithm is not judged is read too, although nothing then shows that it is unaltered; `checkSignature` says so.
 * @param bytes a response of a TSA, or the token in it: DER, BER, PEM, Base64 or hexadecimal
 * @returns the token, or why it cannot be read; never throws
 */
export function readToken(bytes: Uint8Array): TimeStampToken | TokenFault {
  const envelope = openEnvelope(bytes);
  if ('fault' in envelope) return envelope;
  try {
    const signer = readSigner(envelope);
    return 'fault' in signer ? signer : { ...readInfo(envelope.content), signer };
  } catch (error) {
    if (error instanceof DerError) return damaged(error.message);
    throw error;
  }
}

/**
 * Reads the time, serial number and signer of an RFC 3161 time-stamp token.
 * @param bytes as for `readToken` @returns null for anything but a token with a hash and a scheme that are judged; never throws
 */
export function readTimeStampToken(bytes: Uint8Array): TimeStampToken | null {
  const read = readToken(bytes);
  return 'fault' in read || 'notJudged' in read.signer.scheme ? null : read;
}

/** `genTime` becomes TAI by the built-in leap seconds. */
function readInfo(content: Uint8Array): Omit<TimeStampToken, 'signer'> {
  const { genTime, posixNs, isLeapSecond, resolution, accuracy, serial } = readTstInfo(content);
  const leap = isLeapSecond ? NS_PER_S : 0n;
  const at = taiFromPosixNs(posixNs - leap, builtinLeapTable) + leap;
  const latest = taiNs(at + (accuracy > resolution ? accuracy : resolution));
  return {
    genTime,
    seconds: Number((posixNs - leap) / NS_PER_S),
    serial: paddedInteger(serial),
    made: { earliest: taiNs(at - accuracy), latest },
    time: taiNs(at),
    accuracy,
    resolution,
    info: content,
  };
}

/**
 * The state machine calls this too, so what it accepts may change only with a new version.
 * @param judgesMlDsa false for the versions before that feature @throws DerError
 */
export function readSigner(
  { signerInfo: info, content, certificates }: TokenEnvelope,
  judgesMlDsa = true,
): TokenSigner | TokenFault {
  info.element(Tag.integer);
  const id = readSignerId(info);
  const digestId = intoBer(info).oid();
  const attributes = info.element(context(0, true));
  const scheme = schemeOf(digestId, info.element(Tag.sequence).content);
  const mlDsa = 'mlDsa' in scheme ? scheme.mlDsa : undefined;
  const signature = info.octets();
  const values = attributesOf(berReader(attributes.content));
  const signedDigest = values.get(oids.messageDigest)?.octets();
  if (values.get(oids.contentType)?.oid() !== oids.timeStampToken || signedDigest === undefined)
    throw new DerError('its signed attributes are incomplete');
  const digest = digestOf(content, digestId, mlDsa !== undefined && judgesMlDsa);
  if (digest !== null && !equalBytes(signedDigest, digest)) return tokenFaults.altered;
  const certificateHash = readCertificateHash(values.get(oids.signingCertificateV2));
  return {
    ...id,
    certificateHash,
    certificates,
    scheme:
      digest === null
        ? notJudged(digestId)
        : mlDsa === undefined || judgesMlDsa
          ? scheme
          : { notJudged: mlDsa },
    signed: retag(Tag.set, attributes.bytes),
    signature,
  };
}

/** Null if the hash function is not judged. */
function digestOf(content: Uint8Array, digestId: string, isForMlDsa: boolean): Uint8Array | null {
  const name = tokenHashes[digestId];
  if (name !== undefined) return tokenDigest(name, content);
  return isForMlDsa && digestId === SHAKE_256 ? shake256(content) : null;
}

export function readSignerId(info: DerReader): Pick<TokenSigner, 'issuer' | 'serial' | 'keyId'> {
  if (info.nextTag !== Tag.sequence)
    return { issuer: null, serial: null, keyId: info.element(context(0, false)).content };
  const id = intoBer(info);
  return {
    issuer: id.element(Tag.sequence).bytes,
    serial: paddedInteger(id.element(Tag.integer).content),
    keyId: null,
  };
}

/** The values of each signed attribute. */
function attributesOf(reader: DerReader): ReadonlyMap<string, DerReader> {
  const found = new Map<string, DerReader>();
  while (!reader.done) {
    const attribute = intoBer(reader);
    const type = attribute.oid();
    if (found.has(type)) throw new DerError('a signed attribute occurs twice');
    found.set(type, intoBer(attribute, Tag.set));
  }
  return found;
}

/** Reads the certificate hash of ESSCertIDv2. SHA-256 is the default algorithm, and is not named. */
function readCertificateHash(signingCertificate: DerReader | undefined): TokenSigner['certificateHash'] {
  if (signingCertificate === undefined) return null;
  const id = intoBer(intoBer(intoBer(signingCertificate)));
  const name = tokenHashes[id.nextTag === Tag.sequence ? intoBer(id).oid() : oids.sha256];
  return name === undefined ? null : { name, value: id.octets() };
}

/** The needed fields of a time-stamping unit's certificate. Public authorities issue these under their own profiles. */
export interface UnitCertificate {
  readonly der: Uint8Array;
  readonly serial: bigint;
  readonly issuer: Uint8Array;
  readonly subject: Uint8Array;
  readonly notBefore: PosixSeconds;
  readonly notAfter: PosixSeconds;
  readonly spki: Uint8Array;
}

/**
 * Null for anything but a certificate. Its signature is not verified: whoever registered it vouches for it. The state machine calls
 * this, so what it accepts may change only with a new version.
 */
export function readUnitCertificate(der: Uint8Array): UnitCertificate | null {
  try {
    const tbs = DerReader.whole(der, Tag.sequence).into(Tag.sequence);
    tbs.optional(context(0, true));
    const serial = tbs.integer();
    tbs.element(Tag.sequence);
    const issuer = tbs.element(Tag.sequence).bytes;
    const validity = tbs.into(Tag.sequence);
    const notBefore = decodeTime(validity.any());
    const notAfter = decodeTime(validity.any());
    const subject = tbs.element(Tag.sequence).bytes;
    return { der, serial, issuer, subject, notBefore, notAfter, spki: tbs.element(Tag.sequence).bytes };
  } catch (error) {
    if (error instanceof DerError) return null;
    throw error;
  }
}

/** Whether the token names this certificate as its signer's. The signed hash takes precedence over the unsigned identifier. */
export function isNamed(
  {
    certificateHash,
    issuer,
    serial,
    keyId,
  }: Pick<TokenSigner, 'certificateHash' | 'issuer' | 'serial' | 'keyId'>,
  unit: UnitCertificate,
): boolean {
  if (certificateHash !== null)
    return equalBytes(certificateHash.value, tokenDigest(certificateHash.name, unit.der));
  if (issuer !== null) return serial === unit.serial && equalBytes(issuer, unit.issuer);
  // The extension subjectKeyIdentifier ends with an octet string within an octet string.
  return keyId !== null && hexOf(unit.der).includes(hexOf(octetString(octetString(keyId))));
}

/** Whether this unit signed the token: the token names its certificate, and its key made the signature. */
export function isTokenOf({ signer }: TimeStampToken, unit: UnitCertificate): boolean {
  const { scheme, signed, signature } = signer;
  return (
    !('notJudged' in scheme) && isNamed(signer, unit) && isSignedWith(scheme, unit.spki, signed, signature)
  );
}

export const carriedCertificates = ({ signer }: TimeStampToken): readonly UnitCertificate[] =>
  signer.certificates.slice(0, MAX_CARRIED).flatMap((der) => readUnitCertificate(der) ?? []);

/**
 * What the signature shows by itself, whoever the signer is. It is checked with the certificate that the token names, sought among
 * `units` and among those that the token carries; `noCertificate` if it is in neither.
 */
export function checkSignature(
  token: TimeStampToken,
  units: readonly UnitCertificate[],
): 'sound' | 'wrong' | 'noCertificate' | NotJudged {
  const { signer } = token;
  if ('notJudged' in signer.scheme) return signer.scheme;
  const named = [...units, ...carriedCertificates(token)].filter((one) => isNamed(signer, one));
  const [first] = named;
  if (first === undefined) return 'noCertificate';
  if (named.some((one) => isTokenOf(token, one))) return 'sound';
  const algorithm = unjudgedKey(first.spki);
  return algorithm === null ? 'wrong' : { notJudged: algorithm };
}
