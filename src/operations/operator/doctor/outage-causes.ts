/** Recognises the faults that can keep a node's clock from serving time, such as a silent reference, for `taactl clock status` and the console. */

import type { OutageCause } from '#reporting/diagnosis/clock-states.js';
import { servesTime } from '../../cluster-client/survey.js';
import type { Clock } from '../../cluster-client/messages.js';

function isReferenceSilent(clock: Clock): boolean {
  if (servesTime(clock)) return clock.carriedBy === 'standard' || clock.carriedBy === 'oscillator';
  const references = clock.sources.filter(({ role }) => role === 'reference');
  // A node that has just started has not missed an answer yet.
  return (
    references.length > 0 && references.every(({ reach, unanswered }) => reach === 0 && unanswered !== 0n)
  );
}

/** How each cause shows in a node's answer to staff. The worst comes first. */
export const outageCauses: readonly (readonly [OutageCause, isTrueOf: (clock: Clock) => boolean])[] = [
  ['referenceWrong', ({ anomaly }) => anomaly === 'confirmed'],
  ['referenceSuspected', ({ anomaly }) => anomaly === 'suspected'],
  ['referenceJumped', ({ referenceJumpNs }) => referenceJumpNs !== 0n],
  [
    'peerDisagrees',
    ({ peers, clockPeers }) =>
      peers === 'disagree' || clockPeers.some(({ verdict }) => verdict === 'disagree'),
  ],
  ['referenceSilent', isReferenceSilent],
];
