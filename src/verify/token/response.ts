/**
 * Reads the response to a time-stamp request (RFC 3161 §2.4.2), and the token in it. The state machine calls `readStamp` and
 * `isStampSignedBy`, so what they accept may change only with a new version, and they use no leap-second table.
 */

import { daysFromCivil } from '../../time/utc-label.js';
import { NS_PER_S } from '../../time/types.js';
import { berReader, intoBer } from '../../base/ber.js';
import { equalBytes, hexOf } from '../../base/bytes.js';
import type { SignatureVerifier } from '../../base/crypto.js';
import { context, DerError, explicit, sequence, Tag, type DerReader } from '../../base/der.js';
import { oids } from '../../base/oids.js';
import { readSigner, type TimeStampToken } from '../time-stamp-token.js';
import { isSignedWith } from './algorithms.js';
import { readContentInfo, reasonsIn } from './envelope.js';
import type { TimeStampRequest } from './request.js';

export type TimeStampResponse =
  | { readonly status: 'granted'; readonly token: Uint8Array }
  /** `reasons` are the names of the failure bits, then the TSA's own text in quotes. Nothing of it is signed. */
  | { readonly status: 'rejected'; readonly reasons: readonly string[] };

const GRANTED_WITH_MODIFICATIONS = 1;

function unlessMalformed<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof DerError) return null;
    throw error;
  }
}

/** @param bytes DER or BER @returns null for anything but a TimeStampResp; never throws */
export const readTimeStampResponse = (bytes: Uint8Array): TimeStampResponse | null =>
  unlessMalformed(() => {
    const response = intoBer(berReader(bytes));
    const status = intoBer(response);
    return status.count() > GRANTED_WITH_MODIFICATIONS
      ? { status: 'rejected', reasons: reasonsIn(status) }
      : { status: 'granted', token: response.element(Tag.sequence).bytes };
  });

/** The same token without certificates and revocation lists, which its signature does not cover; null if it is malformed. */
export const withoutCertificates = (token: Uint8Array): Uint8Array | null =>
  unlessMalformed(() => {
    const contentInfo = intoBer(berReader(token));
    const type = contentInfo.element(Tag.oid).bytes;
    const kept: Uint8Array[] = [];
    for (const signedData = intoBer(intoBer(contentInfo, context(0, true))); !signedData.done;) {
      const { tag, bytes } = signedData.any();
      if (tag !== context(0, true) && tag !== context(1, true)) kept.push(bytes);
    }
    return sequence(type, explicit(0, sequence(...kept)));
  });

/** What a token says about the request that it answers, and about the TSA's clock. */
export interface Stamp {
  /** The imprint: the OID of its hash function, and its value. */
  readonly hashOid: string;
  readonly digest: Uint8Array;
  readonly nonce: bigint | null;
  /** `genTime` in POSIX nanoseconds. 23:59:60 counts as the second after 23:59:59. */
  readonly posixNs: bigint;
  /** The value of the last digit of `genTime`, in ns. The stated accuracy is left out: it is the claim under audit. */
  readonly resolution: bigint;
  readonly signer: TimeStampToken['signer'];
}

/** Does not verify the signature. @returns null for anything but a token whose content has the signed digest; never throws */
export const readStamp = (token: Uint8Array): Stamp | null =>
  unlessMalformed(() => {
    const outer = berReader(token);
    const envelope = readContentInfo(intoBer(outer));
    outer.end();
    if ('fault' in envelope) return null;
    const signer = readSigner(envelope);
    return 'fault' in signer ? null : { ...readTstInfo(intoBer(berReader(envelope.content))), signer };
  });

function readTstInfo(info: DerReader): Omit<Stamp, 'signer'> {
  info.element(Tag.integer);
  info.element(Tag.oid);
  const imprint = intoBer(info);
  const [hashOid, digest] = [intoBer(imprint).oid(), imprint.octets()];
  info.element(Tag.integer);
  const time = readGenTime(info.element(Tag.generalizedTime).content);
  info.optional(Tag.sequence);
  info.optional(Tag.boolean);
  const nonce = info.optional(Tag.integer)?.content;
  return {
    ...time,
    hashOid,
    digest,
    // Read as unsigned, because some TSAs pad integers with zeros or drop the sign byte.
    nonce: nonce === undefined || nonce.length > 64 ? null : BigInt(`0x0${hexOf(nonce)}`),
  };
}

const GEN_TIME =
  /^(\d{4})(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])([01]\d|2[0-3])([0-5]\d)([0-5]\d|60)(?:\.(\d{1,9})\d{0,21})?Z$/;

function readGenTime(content: Uint8Array): Pick<Stamp, 'posixNs' | 'resolution'> {
  const match = GEN_TIME.exec(String.fromCharCode(...content.subarray(0, 64)));
  if (match === null) throw new DerError('genTime is no instant of UTC');
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = match.slice(1, 7).map(Number);
  const fraction = match[7] ?? '';
  const seconds = daysFromCivil(year, month, day) * 86_400 + hour * 3_600 + minute * 60 + second;
  return {
    posixNs: BigInt(seconds) * NS_PER_S + BigInt(fraction.padEnd(9, '0')),
    resolution: NS_PER_S / 10n ** BigInt(fraction.length),
  };
}

export const answersRequest = ({ hashOid, digest, nonce }: Stamp, request: TimeStampRequest): boolean =>
  hashOid === oids[request.hash ?? 'sha256'] && equalBytes(digest, request.digest) && nonce === request.nonce;

/** @param spki DER SubjectPublicKeyInfo @returns false also for an algorithm that is not judged */
export function isStampSignedBy(
  { signer }: Pick<Stamp, 'signer'>,
  spki: Uint8Array,
  verifier: SignatureVerifier,
): boolean {
  const { scheme, signed, signature } = signer;
  if ('notJudged' in scheme) return false;
  // The verifier, which the simulator replaces, knows one of the schemes that TSAs use.
  const isKnown = scheme.pssSaltBytes === undefined && scheme.hashes.includes('sha256');
  return (
    (isKnown && verifier.verify('ecdsa-p256-sha256', spki, signed, signature)) ||
    isSignedWith(scheme, spki, signed, signature)
  );
}
