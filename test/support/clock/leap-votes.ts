/**
 * Lists every combination of what the leap-second list, the NTP leap indicator and the operator say about a leap second, and gives the
 * decision of `decideLeap`.
 */

import { decideLeap, indicatorVotes, listVotes, operatorVotes } from '#base/time/leap-votes.js';
import type { LeapVotes } from '#base/time/leap-votes.js';

export const allVotes: readonly LeapVotes[] = listVotes.flatMap((list) =>
  indicatorVotes.flatMap((indicator) => operatorVotes.map((operator) => ({ list, indicator, operator }))),
);

const words = { '-1': 'remove', '0': 'none', '1': 'insert' } as const;

export function outcomeOf(votes: LeapVotes): string {
  const decision = decideLeap(votes);
  return decision.kind === 'doubt' ? `doubt: ${decision.why}` : words[`${decision.change}`];
}
