/**
 * The statements that an audited device signs with the key of its TLS certificate (docs/reference/formats.md), and the check that a node command
 * about the device agrees with them. Every node makes this check during apply, and an auditor repeats it years later.
 */

import { bytesOf, concat, equalBytes } from '#base/bytes.js';
import { CborError, type CborValue, decode } from '#base/cbor.js';
import { asBytes, asInt64, decodeMap, parse, type CborReader, isMap, orNull } from '#base/cbor-reader.js';
import { sha256, type SignatureAlgorithm, type SignatureVerifier } from '#base/crypto.js';
import { readHostReport } from './host-report.js';
import { interlockIn, readInterlockReport, type InterlockReport } from './interlock-report.js';

/** The answer to one probe: its nonce, and when it was received and answered, TAI ns on the audited clock. */
export interface Reading {
  readonly nonce: Uint8Array;
  readonly received: bigint;
  readonly transmitted: bigint;
}

/** The audit that readings were signed for. */
export interface AuditOfReadings {
  readonly cluster: string;
  readonly device: string;
  readonly session: Uint8Array;
  readonly request: number;
  readonly timescale: 'tai' | 'utc';
}

/** The part of a node's measurement for which the device must vouch. */
export interface SignedMeasurement extends Omit<AuditOfReadings, 'cluster'> {
  /** t2, t3: the audited clock's part of each exchange. */
  readonly samples: readonly { readonly t2: bigint; readonly t3: bigint }[];
  readonly clientStatement: Uint8Array;
  readonly clientSignature: Uint8Array;
}

/** The node that sent the probes, the run of its process, and the seed of this audit's nonces. */
export interface Prober {
  readonly node: string;
  readonly run: Uint8Array;
  /** 16 random bytes, revealed only with the measurement. */
  readonly seed: Uint8Array;
}

const probeDomain = bytesOf('taa probe v1\0');
const MAX_PROBES = 64;

/**
 * The nonce of a probe, which the device signs with its reading. Nobody can predict it, and it is bound to this run of
 * this node, so that no other node can use what the device signed.
 * @param number of the probe, from 0
 */
export const probeNonce = (prober: Prober, number: number): Uint8Array => noncesOf(prober)(number);

/** The inputs of an audit's nonces differ in one octet, so they share one buffer. */
function noncesOf({ node, run, seed }: Prober): (number: number) => Uint8Array {
  const input = concat([probeDomain, seed, run, Uint8Array.of(0), bytesOf(node)]);
  return (number) => {
    input[probeDomain.length + seed.length + run.length] = number;
    return sha256(input).slice(0, 16);
  };
}

/** Whether the readings answer distinct probes of this prober, in order. Probes may be missing, because some are lost. */
function answerProbesOf(prober: Prober, readings: readonly Reading[]): boolean {
  const nonceOf = noncesOf(prober);
  let number = 0;
  return readings.every(({ nonce }) => {
    while (number < MAX_PROBES) if (equalBytes(nonceOf(number++), nonce)) return true;
    return false;
  });
}

/** The part of a node command that shows that the device has acknowledged a stop order. */
export interface SignedStop {
  /** Leaf of the stop order. */
  readonly order: number;
  readonly statement: Uint8Array;
  readonly signature: Uint8Array;
}

/** What the key of a TLS certificate may sign with. The statement does not name the algorithm; only one of these fits a key. */
const algorithms: readonly SignatureAlgorithm[] = [
  'ecdsa-p256-sha256',
  'ecdsa-p384-sha384',
  'rsa-pkcs1-sha256',
];

/** The readings in the statement; null if it is malformed or was made for another audit. Never throws. */
export function readingsOf(statement: Uint8Array, audit: AuditOfReadings): readonly Reading[] | null {
  const signed = readStatement(statement, (reader) => ({
    cluster: reader.text('cluster'),
    device: reader.text('device'),
    session: reader.bytes('session'),
    request: reader.uint('request'),
    timescale: reader.oneOf('timescale', ['tai', 'utc']),
    readings: reader.array('readings', readReading),
    interlock: reader.optionalMap('interlock', readInterlockReport),
    host: reader.optionalMap('host', readHostReport),
  }));
  const isOfAudit =
    signed?.cluster === audit.cluster &&
    signed.device === audit.device &&
    equalBytes(signed.session, audit.session) &&
    signed.request === audit.request &&
    signed.timescale === audit.timescale;
  return isOfAudit ? signed.readings : null;
}

/** The report that a device signed with its readings, if any. Never throws. */
export function interlockOfReadings(statement: Uint8Array): InterlockReport | null {
  const readings = statement.length === 0 ? null : orNull(() => decode(statement));
  return isMap(readings) ? interlockIn(readings) : null;
}

/**
 * Whether the device signed, with one of these keys and for this very audit, the readings that the node states. Never
 * throws.
 * @param prober the node that claims to have measured
 */
export function isMeasurementSigned(
  cluster: string,
  measured: SignedMeasurement,
  prober: Prober,
  keys: readonly Uint8Array[],
  verifier: SignatureVerifier,
): boolean {
  return (
    statesReadings(cluster, measured, prober) &&
    isSignedByOneOf(keys, measured.clientStatement, measured.clientSignature, verifier)
  );
}

/** `isMeasurementSigned` without the check of the signature. Never throws. */
export function statesReadings(cluster: string, measured: SignedMeasurement, prober: Prober): boolean {
  const { device, session, request, timescale, samples, clientStatement } = measured;
  const readings = readingsOf(clientStatement, { cluster, device, session, request, timescale });
  return (
    readings?.length === samples.length &&
    answerProbesOf(prober, readings) &&
    readings.every(
      ({ received, transmitted }, i) => received === samples[i]?.t2 && transmitted === samples[i].t3,
    )
  );
}

/** Whether the device acknowledged this very stop order with one of these keys. Never throws. */
export function isStopSigned(
  cluster: string,
  { order, statement, signature }: SignedStop,
  keys: readonly Uint8Array[],
  verifier: SignatureVerifier,
): boolean {
  const signed = readStatement(statement, (reader) => {
    reader.value('stoppedAt');
    return { cluster: reader.text('cluster'), order: reader.uint('order') };
  });
  return (
    signed?.cluster === cluster &&
    signed.order === order &&
    isSignedByOneOf(keys, statement, signature, verifier)
  );
}

/** The part of a node command that shows that the device has received a notice. */
export interface SignedNotice {
  /** Leaf of the notice. */
  readonly notice: number;
  readonly statement: Uint8Array;
  readonly signature: Uint8Array;
}

/** Whether the device acknowledged this very notice with one of these keys. Never throws. */
export function isNoticeSigned(
  cluster: string,
  { notice, statement, signature }: SignedNotice,
  keys: readonly Uint8Array[],
  verifier: SignatureVerifier,
): boolean {
  const signed = readStatement(statement, (reader) => ({
    cluster: reader.text('cluster'),
    notice: reader.uint('notice'),
  }));
  return (
    signed?.cluster === cluster &&
    signed.notice === notice &&
    isSignedByOneOf(keys, statement, signature, verifier)
  );
}

export const isSignedByOneOf = (
  keys: readonly Uint8Array[],
  statement: Uint8Array,
  signature: Uint8Array,
  verifier: SignatureVerifier,
): boolean =>
  keys.some((key) => algorithms.some((algorithm) => verifier.verify(algorithm, key, statement, signature)));

export function readStatement<T>(statement: Uint8Array, read: (reader: CborReader) => T): T | null {
  const parsed = parse(() =>
    decodeMap(statement, 'statement', (reader) => {
      if (reader.uint('v') !== 1) throw new CborError('outOfRange', 'statement.v', 'version 1 is expected');
      return read(reader);
    }),
  );
  return parsed.ok ? parsed.value : null;
}

function readReading(value: CborValue, path: string): Reading {
  if (!Array.isArray(value) || value.length !== 3) {
    throw new CborError('wrongType', path, 'a nonce and two instants are expected');
  }
  const [nonce = null, received = null, transmitted = null] = value as readonly CborValue[];
  return {
    nonce: asBytes(nonce, {}, path),
    received: asInt64(received, undefined, path),
    transmitted: asInt64(transmitted, undefined, path),
  };
}
