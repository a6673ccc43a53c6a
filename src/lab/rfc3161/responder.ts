/** Answers one RFC 3161 request with a token, or with the reason for its rejection. It reads no clock and opens no socket. */

import { randomBytes, sign } from 'node:crypto';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import {
  DerError,
  DerReader,
  Tag,
  bitString,
  context,
  integer,
  octetString,
  oid,
  sequence,
  setOf,
  utf8String,
} from '#base/der.js';
import { oids, taaOids } from '#base/oids.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { encodeGenTime, signToken } from './token.js';
import type { TimeStampingUnit } from './unit.js';

export interface TokenProfile {
  /** Cuts `genTime` off at the second, as most TSAs do. Otherwise it has milliseconds. */
  readonly wholeSeconds?: boolean;
  /** The accuracy that tokens state, in whole milliseconds. By default they state none. */
  readonly accuracyMs?: number;
}

/** Bits of PKIFailureInfo. */
const failureBits = {
  badAlg: 0,
  badRequest: 2,
  badDataFormat: 5,
  timeNotAvailable: 14,
  unacceptedPolicy: 15,
  unacceptedExtension: 16,
} as const;

const GRANTED = 0;
const REJECTION = 2;

/** A TimeStampResp without a token. */
export function rejection(failure: keyof typeof failureBits, text: string): Uint8Array {
  const bit = failureBits[failure];
  const bits = new Uint8Array((bit >> 3) + 1);
  bits[bit >> 3] = 0x80 >> (bit & 7);
  return sequence(sequence(integer(REJECTION), sequence(utf8String(text)), bitString(bits, 7 - (bit & 7))));
}

const digestBytes = new Map<string, number>([
  [oids.sha256, 32],
  [oids.sha384, 48],
  [oids.sha512, 64],
]);

interface TimeStampRequest {
  /** DER MessageImprint and DER INTEGER, which the token repeats unchanged. */
  readonly imprint: Uint8Array;
  readonly nonce: Uint8Array | undefined;
  readonly wantsCertificate: boolean;
}

/** @returns the request, or the response that rejects it @throws DerError */
function readRequest(bytes: Uint8Array): TimeStampRequest | Uint8Array {
  const request = DerReader.whole(bytes, Tag.sequence);
  if (request.integer() !== 1n) return rejection('badRequest', 'Only version 1 is supported.');
  const imprint = request.element(Tag.sequence);
  const hashed = new DerReader(imprint.content);
  const length = digestBytes.get(hashed.into(Tag.sequence).oid());
  if (length === undefined) return rejection('badAlg', 'Use SHA-256, SHA-384 or SHA-512.');
  if (hashed.octets().length !== length) throw new DerError('the hash has the wrong length');
  hashed.end();
  if (request.nextTag === Tag.oid && request.oid() !== taaOids.testPolicy)
    return rejection('unacceptedPolicy', `The only policy is ${taaOids.testPolicy}.`);
  const nonce = request.optional(Tag.integer)?.bytes;
  // LibreOffice writes TRUE as 01, which only BER allows.
  const flag = request.optional(Tag.boolean)?.content ?? [0];
  if (flag.length !== 1) throw new DerError('certReq is not one octet');
  const wantsCertificate = flag[0] !== 0;
  if (request.nextTag === context(0, true))
    return rejection('unacceptedExtension', 'No extension is supported.');
  request.end();
  return { imprint: imprint.bytes, nonce, wantsCertificate };
}

/** Parts that are zero are left out. */
function encodeAccuracy(ms: number): Uint8Array {
  const seconds = Math.floor(ms / 1000);
  const millis = ms % 1000;
  return sequence(
    ...(seconds === 0 ? [] : [integer(seconds)]),
    ...(millis === 0 ? [] : [integer(millis, context(0, false))]),
  );
}

function issueToken(
  { imprint, nonce, wantsCertificate }: TimeStampRequest,
  { certificate, key }: TimeStampingUnit,
  posixNs: bigint,
  { wholeSeconds = false, accuracyMs }: TokenProfile,
): Uint8Array {
  const unit = readUnitCertificate(certificate);
  if (unit === null) throw new TypeError('the certificate of the time-stamping unit is malformed');
  const info = sequence(
    integer(1),
    oid(taaOids.testPolicy),
    imprint,
    // Random serial numbers stay unique over a restart without any stored state.
    integer(BigInt(`0x${hexOf(randomBytes(16))}`)),
    encodeGenTime(posixNs, wholeSeconds ? 0 : 3),
    ...(accuracyMs === undefined ? [] : [encodeAccuracy(accuracyMs)]),
    ...(nonce === undefined ? [] : [nonce]),
  );
  const certificateIds = sequence(sequence(octetString(sha256(certificate))));
  return signToken(info, {
    hash: { name: 'sha256', oid: oids.sha256 },
    signerId: sequence(unit.issuer, integer(unit.serial)),
    algorithm: sequence(oid(oids.ecdsaSha256)),
    attributes: [sequence(oid(oids.signingCertificateV2), setOf(sequence(certificateIds)))],
    certificate: wantsCertificate ? certificate : null,
    sign: (message) => sign('sha256', message, key),
  });
}

/**
 * @param request DER TimeStampReq
 * @param posixNs what the TSA's clock reads
 * @returns DER TimeStampResp
 */
export function answerTimeStampRequest(
  request: Uint8Array,
  unit: TimeStampingUnit,
  posixNs: bigint,
  profile: TokenProfile = {},
): Uint8Array {
  try {
    const read = readRequest(request);
    if (read instanceof Uint8Array) return read;
    return sequence(sequence(integer(GRANTED)), issueToken(read, unit, posixNs, profile));
  } catch (error) {
    if (!(error instanceof DerError)) throw error;
    return rejection('badDataFormat', `This is not a time-stamp request: ${error.message}.`);
  }
}
