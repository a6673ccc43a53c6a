/** Encodes and decodes the facts of a measurement for commands, records and snapshots. */

import { CborError } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import type { ClockReading, TaiNs } from '#base/time/types.js';
import { isInstant, MAX_LENGTH } from '../commands/values.js';
import type { AuditSample, MeasurementFacts } from '../model.js';
import { factFields } from '../records/audits.js';
import { parseFields, type Written } from '../records/fields.js';

/** What a measurement states about an outage of the reference. */
export function outageFacts({ outage }: ClockReading): Pick<MeasurementFacts, 'outage'> {
  if (outage === undefined) return {};
  const { ageNs: age, standardPpb } = outage;
  return { outage: standardPpb === null ? { age } : { age, standardPpb } };
}

export const factsBody = (facts: MeasurementFacts): Written<typeof factFields> => ({
  ...facts,
  samples: facts.samples.map(({ t1, t2, t3, t4 }) => [t1, t2, t3, t4]),
});

/** @param version of the state machine; by default one that knows every field @throws CborError */
export function readFacts(reader: CborReader, version?: number): MeasurementFacts {
  const facts = parseFields(factFields, reader, version);
  return { ...facts, samples: facts.samples.map(sampleOf) };
}

function sampleOf(instants: readonly TaiNs[]): AuditSample {
  const [t1, t2, t3, t4] = instants;
  const sample = { t1, t2, t3, t4 } as AuditSample;
  if (instants.length === 4 && isJudgeable(sample)) return sample;
  throw new CborError(
    'outOfRange',
    'samples',
    'four instants are expected whose differences fit into 64 bits',
  );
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
