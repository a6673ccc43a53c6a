/**
 * Compares the accuracy that a token states with what the audits measured. The *claimed* moment is `genTime` ± that accuracy. The claim is
 * *disproved* if the clock was found further off than that accuracy, although within the limit. That result may come from an audit around
 * the moment, or from the agent's probes that such an audit reports:
 *
 *   claimed                              [genTime]
 *   true time by the audits     [──]
 *   vouched for            [──────────── ± limit ─────────────]
 *
 * Invariant: an answer never shows a moment that its own audits disprove. A disproved claim widens the moment that is shown. A Yes remains a
 * Yes, because it vouches only for the limit.
 */

import { taiNs, type TaiInterval } from '#base/time/types.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import type { TimeStampToken } from '../time-stamp-token.js';
import type { AuditsAround } from './audits.js';
import type { ClockAnswer } from './clock.js';
import { widestLimit } from './facts.js';
import type { JudgedMoment } from './index.js';

/** An audit found the clock further off than a token states. Lengths are in ns. */
export interface DisprovedAccuracy {
  /** Zero if the token states no accuracy; its last digit then counts as one. */
  readonly stated: bigint;
  /** The moment as the token states it, for which the parts of the answer were judged. */
  readonly claimed: TaiInterval;
  /** The number of the audit, and its bounds of TSA − UTC. */
  readonly sequence: number;
  readonly low: bigint;
  readonly high: bigint;
  /** The bounds are those of the agent's probes, which the device signed with that audit. */
  readonly byProbes?: true;
}

/** What an audit says about the error of the clock that dates tokens. */
export type AuditedOffset = Omit<DisprovedAccuracy, 'stated' | 'claimed'>;

export const disprovesAccuracy = (
  accuracy: bigint,
  { low, high }: Pick<DisprovedAccuracy, 'low' | 'high'>,
): boolean => low > accuracy || high < -accuracy;

const vouching = <A>(
  clock: ClockAnswer,
  { before, after }: Readonly<Record<'before' | 'after', A | null>>,
): A[] =>
  (clock.vouched ? [before, clock.by === 'bracket' ? after : null] : []).filter((audit) => audit !== null);

/** The field `probedOffsets` of an answer. */
export function probedOffsetsOf(
  clock: ClockAnswer,
  around: AuditsAround,
): Pick<JudgedMoment, 'probedOffsets'> {
  const probedOffsets = vouching(clock, around).flatMap(({ sequence, interlock }) =>
    interlock?.probedOffset === undefined
      ? []
      : [{ sequence, ...interlock.probedOffset, byProbes: true as const }],
  );
  return probedOffsets.length === 0 ? {} : { probedOffsets };
}

/** The answers of every device that may have made the token. */
const answersOfMakers = (judged: JudgedMoment): readonly JudgedMoment[] => [
  judged,
  ...judged.group.flatMap((member) => (member.state === 'closed' ? [] : (member.judged ?? []))),
];

const vouchingAudits = (judged: JudgedMoment): readonly VerifiedBundle[] =>
  answersOfMakers(judged).flatMap((one) => vouching(one.clock, one));

export const auditedOffsets = (judged: JudgedMoment): readonly AuditedOffset[] => [
  ...vouchingAudits(judged).map(({ statement: { sequence, result } }) => ({
    sequence,
    low: result.low,
    high: result.high,
  })),
  ...answersOfMakers(judged).flatMap(({ probedOffsets = [] }) => probedOffsets),
];

/** Widens the moment by the limit if an audit that vouches for it disproves the token's accuracy. */
export function withProvenAccuracy(
  judged: JudgedMoment,
  { accuracy: stated, resolution }: TimeStampToken,
): JudgedMoment {
  const disproof = auditedOffsets(judged).find((offset) => disprovesAccuracy(stated || resolution, offset));
  if (disproof === undefined) return judged;
  const claimed = judged.moment;
  const margin = widestLimit(...vouchingAudits(judged));
  return {
    ...judged,
    moment: { earliest: taiNs(claimed.earliest - margin), latest: taiNs(claimed.latest + margin) },
    disprovedAccuracy: { stated, claimed, ...disproof },
  };
}

export const claimedMoment = ({ moment, disprovedAccuracy }: JudgedMoment): TaiInterval =>
  disprovedAccuracy?.claimed ?? moment;
