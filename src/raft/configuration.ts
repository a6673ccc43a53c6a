/**
 * Committed entries in the form that a state machine takes. For a
 * `config` entry: who takes part, and with which data directory.
 */

import { taiNs, type TaiNs } from '#base/time/types.js';
import { decodeMembership, incarnationBytes, type Membership } from './membership.js';
import type { Entry, Incarnation } from './types.js';

export interface ConfiguredParticipant {
  readonly id: string;
  /** 16 bytes; null while it is not known. */
  readonly incarnation: Uint8Array | null;
}

export interface DescribedConfiguration {
  /** The voters; during a change, the incoming ones. */
  readonly voters: readonly ConfiguredParticipant[];
  /** The outgoing voters during a change; otherwise null. */
  readonly outgoing: readonly string[] | null;
  readonly learners: readonly (ConfiguredParticipant & { readonly kind: 'staging' | 'standby' })[];
}

/** @throws MembershipFormatError */
export const describeConfiguration = (payload: Uint8Array): DescribedConfiguration =>
  describeMembership(decodeMembership(payload));

const describeMembership = ({ voters, outgoing, learners }: Membership): DescribedConfiguration => ({
  voters: voters.map(participant),
  outgoing: outgoing?.map(({ id }) => id) ?? null,
  learners: learners.map((learner) => ({ ...participant(learner), kind: learner.kind })),
});

const participant = ({
  id,
  incarnation,
}: {
  readonly id: string;
  readonly incarnation: Incarnation | null;
}): ConfiguredParticipant => ({
  id,
  incarnation: incarnation === null ? null : incarnationBytes(incarnation),
});

/** A committed entry as a state machine takes it. */
export interface ApplicableEntry {
  readonly index: number;
  readonly term: number;
  readonly time: TaiNs;
  readonly payload: Uint8Array;
  readonly configuration?: DescribedConfiguration;
}

/** Returns null for a noop, which the state machine does not need. @throws MembershipFormatError */
export function toApplicableEntry({ index, term, time, kind, payload }: Entry): ApplicableEntry | null {
  if (kind === 'noop') return null;
  const entry = { index, term, time: taiNs(time), payload };
  return kind === 'config' ? { ...entry, configuration: describeConfiguration(payload) } : entry;
}
