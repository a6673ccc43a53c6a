/**
 * The evidence of an audit by token. The TSA runs nothing of ours, so its time-stamp tokens take the place of a device's signed readings.
 * Every node checks them during apply, and an auditor checks them again years later.
 *
 * The imprint of each request binds the token to one device, one node, one audit and one published checkpoint. A stolen node therefore
 * cannot invent a token, reuse one, or fetch one long in advance. It can still misstate when it sent the request.
 */

import { NS_PER_S } from '#base/time/types.js';
import { bytesOf, concat, hexOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { tokenDigest, type SignatureVerifier, type TokenHash } from '#base/crypto.js';
import type { TimeStampRequest } from './request.js';
import { acceptedHash, answersRequest, isStampSignedBy, readStamp, type Stamp } from './response.js';

/** Why a TSA gave no usable token. These are error reasons, see docs/reference/error-reasons.md. */
export const tsaFailures = [
  'TSA_UNREACHABLE',
  'TSA_TIMEOUT',
  'TSA_ACCESS_DENIED',
  'TSA_HTTP_ERROR',
  'TSA_REJECTED',
  'TSA_BAD_RESPONSE',
  'TSA_REPLAYED',
  'TSA_WRONG_SIGNER',
] as const;
export type TsaFailure = (typeof tsaFailures)[number];

/** The field `tokenAudit` of a measurement. It has either tokens and their key, or a failure. */
export interface TokenFacts {
  /** The signed note of the checkpoint that the imprints bind. */
  readonly checkpoint: Uint8Array;
  /** How many requests the node sent. */
  readonly requests: number;
  /** One for each sample, without certificates. */
  readonly tokens: readonly Uint8Array[];
  /** DER SubjectPublicKeyInfo of the time-stamping unit that signed all tokens. */
  readonly unitKey?: Uint8Array | undefined;
  readonly failure?: TsaFailure | undefined;
  /** A few words on the failure, such as `HTTP 503`. They name no host. */
  readonly detail?: string | undefined;
  /** The token that was replayed or had a wrong signer. It is kept for people, and is not checked. */
  readonly rejected?: Uint8Array | undefined;
}

/** What the imprints of one audit bind. */
export interface TokenBinding {
  readonly cluster: string;
  readonly node: string;
  readonly run: Uint8Array;
  readonly device: string;
  /** Changes with the URL of the device. */
  readonly session: Uint8Array;
  /** The number of the device's previous audit. */
  readonly request: number;
  /** 16 random bytes, so that the TSA cannot tell the requests from those of its other customers. */
  readonly seed: Uint8Array;
  readonly checkpoint: Uint8Array;
}

const domain = bytesOf('taa token audit v1\0');

/** @param number of the request within its audit, from 0 to 255. It is the last byte of the nonce */
export function requestOf(
  binding: TokenBinding,
  number: number,
  hash: TokenHash = 'sha256',
): TimeStampRequest {
  const { cluster, node, run, device, session, request, seed, checkpoint } = binding;
  const bound = encode({ cluster, node, run, device, session, request, seed, checkpoint, number });
  const digest = tokenDigest(hash, concat([domain, bound]));
  return { hash, digest, nonce: (BigInt(`0x${hexOf(digest.subarray(0, 7))}`) << 8n) | BigInt(number) };
}

interface TsaReadings {
  readonly t2: bigint;
  readonly t3: bigint;
}

/**
 * A token as the audited clock's part of a sample, in TAI. `genTime` is cut off, so the clock read less than t2 when the request arrived,
 * and at least t3 when the answer left.
 */
export function readingsOfStamp({ posixNs, resolution }: Stamp, taiMinusUtc: number): TsaReadings {
  const t3 = posixNs + BigInt(taiMinusUtc) * NS_PER_S;
  return { t2: t3 + resolution, t3 };
}

/** The finest step of `genTime` that the samples show, in ns. DER drops trailing zeros, so a single token may show a coarser one. */
export const resolutionOf = (samples: readonly TsaReadings[]): bigint =>
  samples.reduce((finest, { t2, t3 }) => (t2 - t3 < finest ? t2 - t3 : finest), NS_PER_S);

/** The part of a measurement for which the tokens must vouch. */
export interface TokenMeasurement extends Pick<TokenBinding, 'run' | 'device' | 'session' | 'request'> {
  readonly seed?: Uint8Array | undefined;
  readonly samples: readonly TsaReadings[];
  readonly taiMinusUtc: number;
  readonly tokenAudit: TokenFacts;
}

/**
 * Checks signature, imprint, nonce and time of each token. Whether `unitKey` is registered and the checkpoint is recent is for the caller
 * to check. Never throws.
 * @param node the node that claims to have measured
 * @param version as for `acceptedHash`
 * @returns what is wrong, as a clause; or null
 */
export function tokenFault(
  cluster: string,
  node: string,
  measured: TokenMeasurement,
  verifier: SignatureVerifier,
  version?: number,
): string | null {
  const { seed, samples, taiMinusUtc } = measured;
  const { checkpoint, requests, tokens, unitKey, failure } = measured.tokenAudit;
  if (seed === undefined || tokens.length !== samples.length) return 'its tokens do not match its samples';
  if (failure !== undefined)
    return tokens.length === 0 && unitKey === undefined ? null : 'it states both tokens and a failure';
  if (tokens.length === 0 || unitKey === undefined) return 'it states neither tokens nor a failure';
  let previous = -1;
  for (const [i, token] of tokens.entries()) {
    const stamp = readStamp(token, version ?? 0);
    if (stamp === null || !isStampSignedBy(stamp, unitKey, verifier))
      return `token ${i + 1} is not signed by the stated unit`;
    const hash = acceptedHash(stamp, version);
    if (hash === null) return `token ${i + 1} is malformed`;
    const number = Number((stamp.nonce ?? 0n) & 0xffn);
    const request = requestOf({ ...measured, cluster, node, seed, checkpoint }, number, hash);
    if (number <= previous || number >= requests || !answersRequest(stamp, request))
      return `token ${i + 1} was not requested for this audit`;
    previous = number;
    const { t2, t3 } = readingsOfStamp(stamp, taiMinusUtc);
    if (t2 !== samples[i]?.t2 || t3 !== samples[i].t3) return `token ${i + 1} states another time`;
  }
  return null;
}
