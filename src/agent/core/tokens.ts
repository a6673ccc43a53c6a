/** The gate's helpers for RFC 3161: they find the token in a TSA's response, check that the token's time is plausible, and encode rejections. */

import { berElementAt, berReader, intoBer, sharingBerReader } from '#base/ber.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import {
  DerError,
  DerReader,
  Tag,
  bitString,
  context,
  integer,
  oid,
  sequence,
  utf8String,
} from '#base/der.js';
import { oids } from '#base/oids.js';
import type { TokenEntry } from '#sdk/core/tokens/token-entry.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { openEnvelope, type TokenEnvelope } from '#evidence/token/envelope.js';
import { nonceOf, readTstInfo, unlessMalformed } from '#evidence/token/tst-info.js';
import type { Open } from './status.js';

/** The first PKIStatus that grants no token. */
const REJECTION = 2;
const TST_INFO = oid(oids.timeStampToken);
/** Of RFC 2634 and of RFC 5035. */
const SIGNING_CERTIFICATE = [oid('1.2.840.113549.1.9.16.2.12'), oid(oids.signingCertificateV2)];

export interface Token {
  readonly kind: 'token';
  readonly serial: Uint8Array;
  /** As the token writes it, e.g. 20261124120000.25Z. */
  readonly genTime: string;
  /** The TSA's clock read from `from` to just before `to`: `genTime` leaves out digits. POSIX nanoseconds. */
  readonly from: bigint;
  readonly to: bigint;
  /** As the token states it, in ns; zero if it states none. */
  readonly accuracy: bigint;
  readonly nonce: bigint | null;
  readonly digest: Uint8Array;
  /** The octets of its TSTInfo. */
  readonly content: Uint8Array;
  /** Equal only in tokens that name the same certificate; null if that part is malformed. */
  readonly signerId: Uint8Array | null;
}

/** @param before the status when the request was sent to the TSA */
export const tokenEntryOf = ({ content, from }: Token, before: Open): Required<TokenEntry> => ({
  hash: sha256(content),
  time: from + BigInt(before.time.taiMinusUtc) * NS_PER_S,
  check: { at: before.permission.until - before.leaseLeft, time: before.time.best, limit: before.limit },
});

type Envelope = Pick<TokenEnvelope, 'content' | 'signerInfo'>;

export type TsaResponse =
  | Token
  /** A TimeStampResp without a token. */
  | { readonly kind: 'rejection' }
  | { readonly kind: 'unreadable'; readonly why: string };

/** The signature is left to ./signers.ts. Never throws. */
export function readResponse(body: Uint8Array): TsaResponse {
  try {
    const envelope = openDerResponse(body) ?? openEnvelope(body);
    if (!('fault' in envelope)) return tokenIn(envelope);
    return isStatusAlone(body) ? { kind: 'rejection' } : { kind: 'unreadable', why: envelope.en };
  } catch (error) {
    if (!(error instanceof DerError)) throw error;
    return { kind: 'unreadable', why: error.message };
  }
}

/**
 * Finds the TSTInfo of a granted response in DER without copying, as nearly every TSA sends it; null for anything else. `openEnvelope`
 * reads every form, but takes as long as all the rest of a request.
 */
function openDerResponse(body: Uint8Array): Envelope | null {
  try {
    const response = DerReader.whole(body, Tag.sequence);
    if (response.into(Tag.sequence).count() >= REJECTION) return null;
    const contentInfo = response.into(Tag.sequence);
    contentInfo.element(Tag.oid);
    const signedData = contentInfo.into(context(0, true)).into(Tag.sequence);
    signedData.element(Tag.integer);
    signedData.element(Tag.set);
    const encapsulated = signedData.into(Tag.sequence);
    if (!equalBytes(encapsulated.element(Tag.oid).bytes, TST_INFO)) return null;
    const { content } = encapsulated.into(context(0, true)).element(Tag.octetString);
    signedData.optional(context(0, true));
    signedData.optional(context(1, true));
    return { content, signerInfo: signedData.into(Tag.set).into(Tag.sequence) };
  } catch (error) {
    if (error instanceof DerError) return null;
    throw error;
  }
}

function isStatusAlone(body: Uint8Array): boolean {
  if (body[0] !== Tag.sequence) return false;
  const { content, end } = berElementAt(body, 0);
  const response = berReader(content);
  return intoBer(response).count() >= REJECTION && response.done && end === body.length;
}

/** The signed attribute that holds the hash of the signer's certificate or, if a TSA leaves that out, the identifier of the signer. */
function signerIdIn(signerInfo: DerReader): Uint8Array {
  signerInfo.element(Tag.integer);
  const identifier = signerInfo.any().bytes;
  signerInfo.element(Tag.sequence);
  for (const attributes = signerInfo.into(context(0, true)); !attributes.done;) {
    const attribute = attributes.into(Tag.sequence);
    const type = attribute.element(Tag.oid).bytes;
    if (SIGNING_CERTIFICATE.some((known) => equalBytes(known, type))) return attribute.any().bytes;
  }
  return identifier;
}

function tokenIn({ content, signerInfo }: Envelope): Token {
  const signerId = unlessMalformed(() => signerIdIn(signerInfo));
  const { serial, genTime, nonce, digest, posixNs: from, resolution, accuracy } = readTstInfo(content);
  return {
    kind: 'token',
    serial,
    genTime,
    nonce,
    digest,
    from,
    to: from + resolution,
    accuracy,
    content,
    signerId,
  };
}

/**
 * Whether the token is for another hash or nonce than the request. Many clients compare neither, and would store a token that proves
 * nothing about their document. A request that cannot be read asks for nothing that could be compared.
 */
export const answersAnotherRequest = (token: Token, request: Uint8Array): boolean =>
  unlessMalformed(() => {
    const fields = sharingBerReader(sharingBerReader(request).element(Tag.sequence).content);
    fields.element(Tag.integer);
    const imprint = sharingBerReader(fields.element(Tag.sequence).content);
    imprint.element(Tag.sequence);
    if (!equalBytes(imprint.octets(), token.digest)) return true;
    fields.optional(Tag.oid);
    const nonce = fields.optional(Tag.integer)?.content;
    return nonce !== undefined && nonceOf(nonce) !== token.nonce;
  }) === true;

export type TokenTime = Pick<Token, 'from' | 'to'>;

/** The TSA's clock − UTC(NICT) lies in [low, high). Nanoseconds. */
export interface OffsetBounds {
  readonly low: bigint;
  readonly high: bigint;
}

/**
 * The accuracy that the token states does not count, because it is the claim under audit.
 * @param before the status when the request was sent to the TSA
 * @param after the status when the response had arrived
 */
export function offsetBounds({ from, to }: TokenTime, before: Open, after: Open): OffsetBounds {
  // Across a leap second the two offsets differ, and the token may have been made under either.
  const offsets = [before.time.taiMinusUtc, after.time.taiMinusUtc];
  const earliest = before.time.earliest - BigInt(Math.max(...offsets)) * NS_PER_S;
  const latest = after.time.latest - BigInt(Math.min(...offsets)) * NS_PER_S;
  return { low: from - latest, high: to - earliest };
}

/**
 * By how much the TSA's clock was at least wrong, if that is beyond the limit of its policy: positive if it was ahead.
 * @returns nanoseconds; null if the token's time is possible
 */
export function contradiction(token: TokenTime, before: Open, after: Open): bigint | null {
  const { low, high } = offsetBounds(token, before, after);
  if (low >= after.limit) return low;
  return high + after.limit <= 0n ? high : null;
}

/** @param offset a result of `contradiction` */
export const formatOffset = (offset: bigint): string =>
  `at least ${offset > 0n ? `${offset / NS_PER_MS} ms ahead of` : `${-offset / NS_PER_MS} ms behind`} distributed time`;

/** A TimeStampResp that rejects, with one bit of PKIFailureInfo (RFC 3161 §2.4.2). */
function rejection(bit: number, text: string): Uint8Array {
  const bits = new Uint8Array((bit >> 3) + 1);
  bits[bit >> 3] = 0x80 >> (bit & 7);
  return sequence(sequence(integer(REJECTION), sequence(utf8String(text)), bitString(bits, 7 - (bit & 7))));
}

/** It gives no reason: that of a stop order is not for the TSA's customers. */
export const TIME_NOT_AVAILABLE = rejection(14, "The TSA's time source is not available.");
export const SYSTEM_FAILURE = rejection(25, 'The response of the TSA could not be checked.');
export const SIGNER_NOT_REGISTERED = rejection(
  25,
  'The certificate of the TSA is not registered or not valid.',
);
export const NOT_RECORDED = rejection(25, 'The token cannot be recorded now. Try again later.');
export const REPLY_TYPE = 'application/timestamp-reply';
