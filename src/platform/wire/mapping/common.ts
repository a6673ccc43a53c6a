/** Converts the types of proto/taa/v1/common.proto. */

import type { ClockState, LeapState } from '#base/time/types.js';
import { instant, message, seconds, span, type Codec } from '../codec.js';
import { EnumNames } from '../fields.js';
import type { AuditPolicy__Output } from '../gen/taa/v1/AuditPolicy.js';
import type { Instant__Output } from '../gen/taa/v1/Instant.js';
import { MalformedMessage } from '../malformed.js';
import type { AuditPolicyMessage, InstantMessage } from '../messages.js';

export const clockStates = new EnumNames({
  unsynchronised: 'CLOCK_STATE_UNSYNCHRONISED',
  acquiring: 'CLOCK_STATE_ACQUIRING',
  synchronised: 'CLOCK_STATE_SYNCHRONISED',
  holdover: 'CLOCK_STATE_HOLDOVER',
  outOfTolerance: 'CLOCK_STATE_OUT_OF_TOLERANCE',
  disrupted: 'CLOCK_STATE_DISRUPTED',
  quarantined: 'CLOCK_STATE_QUARANTINED',
} as const satisfies Record<ClockState, string>);

export const leapStates = new EnumNames({
  none: 'LEAP_STATE_NONE',
  announced: 'LEAP_STATE_ANNOUNCED',
  inProgress: 'LEAP_STATE_IN_PROGRESS',
  infoStale: 'LEAP_STATE_INFO_STALE',
  doubtful: 'LEAP_STATE_DOUBTFUL',
} as const satisfies Record<LeapState, string>);

export const timescales = new EnumNames({ tai: 'TIMESCALE_TAI', utc: 'TIMESCALE_UTC' } as const);

export const verdicts = new EnumNames({
  pass: 'VERDICT_PASS',
  fail: 'VERDICT_FAIL',
  inconclusive: 'VERDICT_INCONCLUSIVE',
} as const);

const unchecked = message<InstantMessage, Instant__Output>({
  earliest: instant,
  best: instant,
  latest: instant,
  taiMinusUtc: seconds,
});

export const boundedInstant: Codec<InstantMessage, Instant__Output> = {
  toProto: unchecked.toProto,
  fromProto: (name, proto) => {
    const found = unchecked.fromProto(name, proto);
    if (found.earliest <= found.best && found.best <= found.latest) return found;
    throw new MalformedMessage(name, 'earliest ≤ best ≤ latest does not hold');
  },
};

export const auditPolicy = message<AuditPolicyMessage, AuditPolicy__Output>({
  limit: span,
  interval: span,
  maxDelay: span,
  certificateLife: span,
  lease: span,
  voidAfter: span,
});

export const { toProto: instantToProto, fromProto: instantFromProto } = boundedInstant;
export const { toProto: auditPolicyToProto, fromProto: auditPolicyFromProto } = auditPolicy;
