/**
 * Decides whether a leap second comes, from three inputs: the approved leap-seconds.list, the leap indicators of the NTP servers, and an
 * operator's recorded decision. All inputs that say something must agree, and the list or the operator must be among them: a leap indicator
 * can veto a leap second but never cause one. Otherwise the leap second is *doubtful*, and nothing is issued across that midnight.
 * docs/internals/clock.md has the truth table; a test compares that table with this file.
 */

/** +1: 23:59:60 is inserted, −1: 23:59:59 is left out, 0: neither. */
export type LeapChange = -1 | 0 | 1;

export const listVotes = ['none', 'insert', 'remove', 'expired'] as const;
export const indicatorVotes = ['silent', 'insert', 'remove', 'divided'] as const;
export const operatorVotes = ['silent', 'none', 'insert', 'remove'] as const;
/** `expired`: the list ends before that midnight and says nothing about it, or leaves it to an operator's entry. */
export type ListVote = (typeof listVotes)[number];
/** What most addresses announce. `silent`: at most half announce a leap second. `divided`: most do, but in both directions. */
export type IndicatorVote = (typeof indicatorVotes)[number];
export type OperatorVote = (typeof operatorVotes)[number];

export interface LeapVotes {
  readonly list: ListVote;
  readonly indicator: IndicatorVote;
  readonly operator: OperatorVote;
}

/** `unknown`: neither list nor operator says anything. `contradiction`: the inputs disagree. */
export const leapDoubtReasons = ['unknown', 'contradiction'] as const;
export type LeapDoubtReason = (typeof leapDoubtReasons)[number];

export type LeapDecision =
  | { readonly kind: 'decided'; readonly change: LeapChange }
  | { readonly kind: 'doubt'; readonly why: LeapDoubtReason };

const changeOf = { none: 0, insert: 1, remove: -1 } as const;

/** The truth table list × indicator × operator. */
export function decideLeap({ list, indicator, operator }: LeapVotes): LeapDecision {
  if (indicator === 'divided') return { kind: 'doubt', why: 'contradiction' };
  const entitled = [list, operator].filter((vote) => vote !== 'expired' && vote !== 'silent');
  const spoken = indicator === 'silent' ? entitled : [...entitled, indicator];
  const [first] = spoken;
  if (spoken.some((vote) => vote !== first)) return { kind: 'doubt', why: 'contradiction' };
  const [decided] = entitled;
  return decided === undefined
    ? { kind: 'doubt', why: 'unknown' }
    : { kind: 'decided', change: changeOf[decided] };
}
