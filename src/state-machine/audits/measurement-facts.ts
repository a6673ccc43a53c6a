/** Encodes and decodes the facts of a measurement for commands, records and snapshots. */

import {
  clockStates,
  leapStates,
  peerVerdicts,
  referenceAnomalies,
  type ClockReading,
} from '../../time/types.js';
import { CborError, type CborValue } from '../../base/cbor.js';
import type { CborReader } from '../../base/cbor-reader.js';
import type { StatedOutage } from '../../verify/certificate/outage.js';
import { firstVersionWith, hasFeature } from '../../verify/features.js';
import type { AuditSample, MeasurementFacts } from '../model.js';
import { MAX_CLIENT_STATEMENT, MAX_SAMPLES } from '../commands/node-commands.js';
import { asInstant, isInstant, MAX_LENGTH, readDevice, readLength, readOffset } from '../commands/values.js';
import type { RecordFields } from '../records.js';
import { readTokenFacts } from '../token-audits/encoding.js';

/** What a measurement states about an outage of the reference. */
export function outageFacts({ outage }: ClockReading): Pick<MeasurementFacts, 'outage'> {
  if (outage === undefined) return {};
  const { ageNs: age, standardPpb } = outage;
  return { outage: standardPpb === null ? { age } : { age, standardPpb } };
}

export function factsBody(
  facts: MeasurementFacts,
): Pick<RecordFields<'measurement'>, keyof MeasurementFacts> {
  return {
    ...facts,
    samples: facts.samples.map(({ t1, t2, t3, t4 }) => [t1, t2, t3, t4]),
    outage: facts.outage && { ...facts.outage },
    tokenAudit: facts.tokenAudit && { ...facts.tokenAudit },
  };
}

/** @param version of the state machine; by default one that knows every field @throws CborError */
export function readFacts(
  reader: CborReader,
  version: number = firstVersionWith.holdoverDoubts,
): MeasurementFacts {
  return {
    device: readDevice(reader),
    session: reader.bytes('session', { length: 16 }),
    request: reader.uint('request'),
    samples: reader.array('samples', readSample, MAX_SAMPLES),
    timescale: reader.oneOf('timescale', ['tai', 'utc']),
    taaLow: readLength(reader, 'taaLow'),
    taaHigh: readLength(reader, 'taaHigh'),
    clockState: reader.oneOf('clockState', clockStates),
    clockEpoch: reader.uint('clockEpoch'),
    clockSamples: reader.uint('clockSamples'),
    rhoPpb: reader.uint('rhoPpb'),
    taiMinusUtc: readOffset(reader),
    leap: reader.oneOf('leap', leapStates),
    unmonitored: reader.bool('unmonitored'),
    anomaly: reader.optionalOneOf('anomaly', referenceAnomalies),
    peers: reader.oneOf('peers', peerVerdicts),
    peerRounds: reader.uint('peerRounds'),
    run: reader.bytes('run', { length: 16 }),
    seed: reader.optionalBytes('seed', { length: 16 }),
    clientStatement: reader.bytes('clientStatement', { max: MAX_CLIENT_STATEMENT }),
    clientSignature: reader.bytes('clientSignature', { max: 1024 }),
    ...(hasFeature(version, 'holdoverDoubts') &&
      reader.has('outage') && { outage: reader.map('outage', readOutage) }),
    ...(hasFeature(version, 'tokenAudits') &&
      reader.has('tokenAudit') && { tokenAudit: reader.map('tokenAudit', readTokenFacts) }),
  };
}

const readOutage = (reader: CborReader): StatedOutage => ({
  age: readLength(reader, 'age'),
  ...(reader.has('standardPpb') && { standardPpb: reader.uint('standardPpb') }),
});

function readSample(value: CborValue, path: string): AuditSample {
  if (!Array.isArray(value) || value.length !== 4) {
    throw new CborError('wrongType', path, 'four instants are expected');
  }
  const [t1, t2, t3, t4] = (value as readonly CborValue[]).map((item) => asInstant(item, path));
  const sample = { t1, t2, t3, t4 } as AuditSample;
  if (!isJudgeable(sample)) {
    throw new CborError('outOfRange', path, 'four instants are expected whose differences fit into 64 bits');
  }
  return sample;
}

/** A duration of at most `MAX_LENGTH` is added to such a span, and the sum must still fit into 64 bits. */
const MAX_SPAN = (1n << 63n) - MAX_LENGTH;

/**
 * Whether the clock difference and the round trip of an exchange fit into 64 bits. Otherwise the verdict could produce a snapshot that no
 * node can read.
 */
export const isJudgeable = ({ t1, t2, t3, t4 }: AuditSample): boolean =>
  [t1, t2, t3, t4].every(isInstant) &&
  [t2 - t1, t3 - t4, t2 - t1 - (t3 - t4)].every((span) => -MAX_SPAN < span && span < MAX_SPAN);
