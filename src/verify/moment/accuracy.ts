/**
 * Compares the accuracy that a token states with what the audits measured. The *claimed* moment is `genTime` ± that accuracy. It is
 * *disproved* if an audit around it found the clock further off than that, although within the limit:
 *
 *   claimed                              [genTime]
 *   true time by the audits     [──]
 *   vouched for            [──────────── ± limit ─────────────]
 *
 * Invariant: an answer never shows a moment that its own audits disprove. The answer itself stays, because it vouches only for the limit.
 */

import { taiNs, type TaiInterval } from '../../time/types.js';
import type { VerifiedBundle } from '../certificate/bundle.js';
import type { TimeStampToken } from '../time-stamp-token.js';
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
}

export const disprovesAccuracy = (
  accuracy: bigint,
  { low, high }: Pick<DisprovedAccuracy, 'low' | 'high'>,
): boolean => low > accuracy || high < -accuracy;

/** Those of every device that may have made the token. */
export function vouchingAudits(judged: JudgedMoment): readonly VerifiedBundle[] {
  const open = judged.group.flatMap((member) => (member.state === 'closed' ? [] : (member.judged ?? [])));
  return [judged, ...open]
    .flatMap(({ clock, before, after }) =>
      clock.vouched ? [before, clock.by === 'bracket' ? after : null] : [],
    )
    .filter((audit) => audit !== null);
}

/** Widens the moment by the limit if an audit that vouches for it disproves the token's accuracy. */
export function withProvenAccuracy(
  judged: JudgedMoment,
  { accuracy: stated, resolution }: TimeStampToken,
): JudgedMoment {
  const audits = vouchingAudits(judged);
  const disproof = audits.find(({ statement }) => disprovesAccuracy(stated || resolution, statement.result));
  if (disproof === undefined) return judged;
  const { sequence, result } = disproof.statement;
  const [claimed, margin] = [judged.moment, widestLimit(...audits)];
  return {
    ...judged,
    moment: { earliest: taiNs(claimed.earliest - margin), latest: taiNs(claimed.latest + margin) },
    disprovedAccuracy: { stated, claimed, sequence, low: result.low, high: result.high },
  };
}

export const claimedMoment = ({ moment, disprovedAccuracy }: JudgedMoment): TaiInterval =>
  disprovedAccuracy?.claimed ?? moment;
