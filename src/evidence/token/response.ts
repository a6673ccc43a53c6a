/**
 * Reads the response to a time-stamp request (RFC 3161 §2.4.2), and the token in it. The state machine calls `readStamp` and
 * `isStampSignedBy`, so what they accept may change only with a new version, and they use no leap-second table.
 */

import { berReader, intoBer } from '#base/ber.js';
import { equalBytes } from '#base/bytes.js';
import type { SignatureVerifier, TokenHash } from '#base/crypto.js';
import { context, explicit, sequence, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { hasFeature } from '../features.js';
import { readSigner, type TimeStampToken } from '../time-stamp-token.js';
import { isSignedWith, tokenHashes } from './algorithms.js';
import { readContentInfo, reasonsIn } from './envelope.js';
import type { TimeStampRequest } from './request.js';
import { parseTstInfo, unlessMalformed, type TstInfo } from './tst-info.js';

export type TimeStampResponse =
  | { readonly status: 'granted'; readonly token: Uint8Array }
  /** `reasons` are the names of the failure bits, then the TSA's own text in quotes. Nothing of it is signed. */
  | { readonly status: 'rejected'; readonly reasons: readonly string[] };

/** The reasons of a rejection as they go on record: without the TSA's own text, which may name it. */
export const failureBitsOf = (reasons: readonly string[]): string =>
  reasons.filter((reason) => !reason.startsWith('"')).join(', ');

const GRANTED_WITH_MODIFICATIONS = 1;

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
export interface Stamp extends TstInfo {
  readonly signer: TimeStampToken['signer'];
}

/**
 * Does not verify the signature.
 * @param version of the state machine, if only the algorithms count that it judges
 * @returns null for anything but a token whose content has the signed digest; never throws
 */
export const readStamp = (token: Uint8Array, version = Infinity): Stamp | null =>
  unlessMalformed(() => {
    const outer = berReader(token);
    const envelope = readContentInfo(intoBer(outer));
    outer.end();
    if ('fault' in envelope) return null;
    const signer = readSigner(envelope, hasFeature(version, 'mlDsa'));
    return 'fault' in signer ? null : { ...parseTstInfo(envelope.content), signer };
  });

/**
 * The hash function of the request that this token must answer; null if the token is not accepted.
 * @param version of the state machine; without it, the token must suit every version
 */
export function acceptedHash({ hashOid, defect }: Stamp, version?: number): TokenHash | null {
  if (version !== undefined && !hasFeature(version, 'tokenRules')) return 'sha256';
  if (defect !== null) return null;
  return version === undefined ? 'sha256' : (tokenHashes[hashOid] ?? 'sha256');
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
