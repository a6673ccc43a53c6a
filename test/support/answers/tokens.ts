/** Creates time-stamping units with real keys for simulated TSAs, and the units' responses to RFC 3161 requests. */

import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import * as der from '#base/der.js';
import { DerReader, integer, oid, sequence, Tag } from '#base/der.js';
import { oids } from '#base/oids.js';
import { encodeGenTime, signToken } from '#lab/rfc3161/token.js';
import { assembleSigned, certificateToBeSigned, encodeName } from '#platform/pki/certificate-encoding.js';
import type { SynchronousSigner } from '#platform/pki/signer.js';
import { NS_PER_S } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { MS, S } from '../simulation/units.js';
import type { Token } from './oracle/facts.js';
import type { Timeline } from './timeline.js';

export interface Unit {
  readonly name: string;
  readonly serial: number;
  readonly key: SynchronousSigner;
  readonly certificate: Uint8Array;
  /** The first instant at which the certificate is no longer valid. */
  readonly expiresAt: number;
  /** Whether its key is registered as one whose tokens are recorded. */
  readonly records: boolean;
}

export interface TokenProfile {
  readonly decimals: 0 | 3;
  /** 0 if tokens state none. */
  readonly accuracyMs: number;
  /** Otherwise the TSA writes 23:59:59 twice. */
  readonly writesLeapSecond: boolean;
}

export type Response = Pick<Token, 'bytes' | 'hash' | 'written' | 'claimed' | 'unit' | 'madeAt'>;

const ISSUER = encodeName('Simulated CA');
const MONTH = 30 * 86_400 * S;

/** Its certificate is signed with its own key, because whoever registers a unit vouches for it. */
export function createUnit(
  time: Timeline,
  serial: number,
  { key, records }: Pick<Unit, 'key' | 'records'>,
  validUntil = MONTH,
): Unit {
  const name = `unit${serial}`;
  const lastSecond = Math.floor(validUntil / S) * S;
  const toBeSigned = certificateToBeSigned({
    serial: BigInt(serial),
    issuer: ISSUER,
    subject: encodeName(name),
    notBefore: Number(time.posixNs(-MONTH) / NS_PER_S),
    notAfter: Number(time.posixNs(lastSecond) / NS_PER_S),
    spki: key.spki,
    issuerSpki: key.spki,
    authority: null,
    keyUsage: ['digitalSignature'],
    extendedKeyUsage: [oids.timeStamping],
    uris: [],
    dnsNames: [],
    addresses: [],
  });
  const certificate = assembleSigned(toBeSigned, key.algorithm, key.signNow(toBeSigned));
  // X.509 cannot name 23:59:60, so a certificate that includes 23:59:59 includes it too.
  const expiresAt = lastSecond + (time.isLeapSecond(lastSecond + S) ? 2 * S : S);
  return { name, serial, key, certificate, expiresAt, records };
}

/** What every client has stamped. */
export const DOCUMENT = { bytes: bytesOf('invoice'), digest: sha256(bytesOf('invoice')) };

export const CLIENT_REQUEST = encodeTimeStampRequest({
  digest: DOCUMENT.digest,
  nonce: 1n,
  wantsCertificate: true,
});

/** @param reading the instant that the TSA's clock shows */
export function respond(
  time: Timeline,
  request: Uint8Array,
  unit: Unit,
  reading: number,
  profile: TokenProfile,
): Response {
  const { decimals, accuracyMs, writesLeapSecond } = profile;
  const fields = DerReader.whole(request, Tag.sequence);
  fields.integer();
  const imprint = fields.element(Tag.sequence).bytes;
  const nonce = fields.element(Tag.integer).bytes;
  const genTime = encodeGenTime(time.posixNs(reading), decimals);
  const isLeap = time.isLeapSecond(reading);
  if (isLeap && writesLeapSecond) genTime.set(bytesOf('60'), 2 + 'YYYYMMDDhhmm'.length);
  const accuracy = [
    ...(accuracyMs < 1000 ? [] : [integer(Math.floor(accuracyMs / 1000))]),
    ...(accuracyMs % 1000 === 0 ? [] : [integer(accuracyMs % 1000, der.context(0, false))]),
  ];
  const info = sequence(
    ...[integer(1), oid('2.999'), imprint, integer(Math.floor(time.now)), genTime],
    ...(accuracyMs === 0 ? [] : [sequence(...accuracy)]),
    nonce,
  );
  const certificateIds = sequence(sequence(der.octetString(sha256(unit.certificate))));
  const token = signToken(info, {
    hash: { name: 'sha256', oid: oids.sha256 },
    signerId: sequence(ISSUER, integer(unit.serial)),
    algorithm: sequence(oid(oids.ecdsaSha256)),
    attributes: [sequence(oid(oids.signingCertificateV2), der.setOf(sequence(certificateIds)))],
    certificate: fields.nextTag === Tag.boolean ? unit.certificate : null,
    sign: (message) => unit.key.signNow(message),
  });
  const resolution = decimals === 0 ? S : MS;
  const from = Math.floor(reading / resolution) * resolution - (isLeap && !writesLeapSecond ? S : 0);
  return {
    bytes: sequence(sequence(integer(0)), token),
    hash: sha256(info),
    written: { from, to: from + resolution },
    claimed: { from: from - accuracyMs * MS, to: from + Math.max(resolution, accuracyMs * MS) },
    unit,
    madeAt: time.now,
  };
}
