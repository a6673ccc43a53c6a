/** Describes how the measuring clock was confirmed, for a reader who has only the certificate. */

import { formatSpan } from '#operations/operator/time-text.js';
import { MINUTE, NS_PER_S } from '#base/time/types.js';
import type { StatedOutage } from '#evidence/certificate/outage.js';
import type { TimeAuditStatement } from '#evidence/certificate/statement.js';

export const confirmations: Readonly<Record<string, string>> = {
  reference: 'a later sample of the reference',
  peers: 'two later rounds among the nodes',
};

const peerMessages = {
  agree: 'a majority of the nodes agreed with the clock that measured',
  disagree: 'the other nodes disagreed with the clock that measured',
  unknown: 'too few other nodes answered to confirm the clock that measured',
} as const;

const anomalyMessages = {
  none: 'no monitor source contradicted the reference',
  suspected: 'a monitor source found the reference wrong',
  confirmed: 'the monitor sources found the reference wrong',
} as const;

/** Describes how the measuring clock was confirmed, for a reader who has only the certificate. */
export function confirmationFields({
  clock,
  confirmation,
  outage,
}: TimeAuditStatement): readonly (readonly [string, string])[] {
  if (confirmation === null) return [['clock confirmed by', 'not stated']];
  const anomaly = clock.unmonitored ? 'no monitor source was heard' : anomalyMessages[confirmation.anomaly];
  return [
    ['clock confirmed by', confirmations[confirmation.by] ?? confirmation.by],
    ['other nodes', peerMessages[confirmation.peers]],
    ['monitors', anomaly],
    ...(outage === undefined ? [] : [['reference', outageText(outage)] as const]),
  ];
}

function outageText({ age, standardPpb }: StatedOutage): string {
  const carrier =
    standardPpb === undefined
      ? 'the oscillator of the host'
      : `a frequency standard within ${standardPpb} ppb`;
  return `silent for ${formatSpan(age - (age % (age < MINUTE ? NS_PER_S : MINUTE)))}; ${carrier} carried the clock, and the interval allows for that`;
}
