/**
 * A *proposal* is a doubt that exceeds a cap (./caps.ts), or that rests on the word of one node or one file. People *decide* it by confirming,
 * correcting or withdrawing it. From state machine version 9 on it is in the lists meanwhile, as far as its *reach*: seven days back from its
 * record.
 *
 * Invariant: a proposed time within the reach gets no yes, and without a person's signature no older time loses its yes.
 *
 *   proposed      [─────────────────────]       [──]
 *   reach                 [──────────── 7 days ──────── record
 *   in the lists          [─────────────]       [──]        the gap keeps its yes
 *
 * The state is bounded. A clock that has no room for a further proposal gets a last one without an end, the *overflow*. That keeps the
 * invariant, whereas lengthening an earlier proposal would take the yes from a gap of any age.
 */

import { DAY, taiNs } from '#base/time/types.js';
import { hasFeature } from '../features.js';
import { isOfSameClock, MAX_UNDECIDED_EACH, MAX_WITHOUT_ORDER } from './caps.js';
import { covers, isWithdrawn, OPEN_END, spanning, type Doubt, type DoubtPeriod } from './doubt.js';
import type { DoubtLists } from './lists.js';

export const PROPOSAL_REACH = 7n * DAY;

export const proposalKinds = ['unconfirmed', 'overflow'] as const;

export interface Proposal extends Doubt {
  /** `unconfirmed`: only one site has seen the clock wrong. */
  readonly kind?: (typeof proposalKinds)[number] | undefined;
}

interface WithProposals {
  readonly doubts: readonly Doubt[];
  readonly proposed?: readonly Proposal[] | undefined;
}

/** The part of each proposal that applies while it awaits a decision. */
export function listedProposals({ proposed = [] }: WithProposals, version: number): readonly Doubt[] {
  if (!hasFeature(version, 'proposedDoubts')) return [];
  return proposed.flatMap(({ kind: _kind, ...doubt }): Doubt[] => {
    const reach = taiNs(doubt.reported - PROPOSAL_REACH);
    const since = doubt.since !== null && doubt.since > reach ? doubt.since : reach;
    return since > doubt.until ? [] : [{ ...doubt, since, proposed: true }];
  });
}

/** What doubts files hold. */
export const listedDoubts = (known: WithProposals, version: number): readonly Doubt[] => [
  ...known.doubts,
  ...listedProposals(known, version),
];

/** Only findings of audits and devices state an error, and only they overflow. A decision on such a doubt leaves it automatic. */
const withAutomatic = (doubt: Proposal): Proposal =>
  doubt.cause === 'wrongTime' && (doubt.measured !== undefined || doubt.kind === 'overflow')
    ? { ...doubt, automatic: true }
    : doubt;

/** What the tree of lists holds at this state machine version. */
export function contentsOfLists(
  { doubts, proposed = [] }: WithProposals,
  version: number,
): Omit<DoubtLists, 'seed' | 'devices'> {
  const marked = (some: readonly Proposal[]): readonly Proposal[] =>
    hasFeature(version, 'automaticDoubtMarkers') ? some.map(withAutomatic) : some;
  return {
    doubts: marked(doubts),
    guarded: hasFeature(version, 'wrongTimeDoubts') ? true : undefined,
    proposed: listedProposals({ doubts, proposed: marked(proposed) }, version),
  };
}

export const withoutProposed = (listed: readonly Doubt[]): readonly Doubt[] =>
  listed.filter(({ proposed }) => proposed !== true);

/** Adds a proposal, or restates the one with its id. @param leaf of the record that proposes it */
export function withProposal<K extends WithProposals>(known: K, leaf: number, doubt: Proposal): K {
  const { proposed = [] } = known;
  const own = proposed.filter((other) => isOfSameClock(other, doubt));
  const same = own.find(({ id }) => id === doubt.id);
  if (same !== undefined)
    return replaceProposal(known, same, { ...doubt, devices: same.devices, reported: same.reported });
  if (own.length < MAX_UNDECIDED_EACH && proposed.length < MAX_WITHOUT_ORDER)
    return { ...known, proposed: [...proposed, doubt] };
  const overflow = own.find(({ kind }) => kind === 'overflow');
  if (overflow !== undefined)
    return covers(overflow, doubt) ? known : replaceProposal(known, overflow, spanning(overflow, doubt));
  // Its id is not that of a run of failures, so the end of that run cannot shorten it.
  return {
    ...known,
    proposed: [...proposed, { ...doubt, unit: undefined, id: leaf, until: OPEN_END, kind: 'overflow' }],
  };
}

export const replaceProposal = <K extends WithProposals>(
  known: K,
  old: Proposal,
  change: Partial<Proposal>,
): K => ({
  ...known,
  proposed: known.proposed?.map((other) => (other === old ? { ...old, ...change } : other)),
});

export const withoutProposals = <K extends WithProposals>(
  known: K,
  isDropped: (one: Proposal) => boolean,
): K =>
  known.proposed?.some(isDropped) === true
    ? { ...known, proposed: known.proposed.filter((one) => !isDropped(one)) }
    : known;

/** The period that confirming a proposal puts in force. It includes the part that is in force already. Null if nothing is proposed. */
export function periodToConfirm({ doubts, proposed = [] }: WithProposals, id: number): DoubtPeriod | null {
  const proposal = proposed.find((one) => one.id === id);
  if (proposal === undefined) return null;
  return spanning(proposal, doubts.find((one) => one.id === id && !isWithdrawn(one)) ?? proposal);
}
