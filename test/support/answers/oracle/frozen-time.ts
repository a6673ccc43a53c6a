/**
 * Computes the earliest time that the record of each simulated event may bear. While none of the TAA's clocks serves time, cluster time is
 * frozen, so some events are recorded with a time before they happened (docs/guides/audit/trust.md).
 */

import { S } from '../../simulation/units.js';
import { contains, type ClockOutage, type Fact, type Facts } from './facts.js';

/** A node that has not heard yet that its leader's clock has failed still proposes certificates and changes of units. */
const RACE = S / 2;

function mayCountEarly(fact: Fact, { from, preparedBefore }: ClockOutage): boolean {
  if (fact.kind === 'certified' || fact.kind === 'units') return fact.at <= from + RACE;
  return fact.kind === 'failed' || preparedBefore.includes(fact);
}

/** The events in the same order, each at the earliest time from which it may count. */
export function earliestEvents({ events, clockOutages }: Facts): readonly Fact[] {
  const dated: Fact[] = [];
  for (const fact of events) {
    const outage = clockOutages.find((one) => contains(one, fact.at) && mayCountEarly(fact, one));
    const previous = dated.findLast(({ device, at }) => device === fact.device && at <= (outage?.from ?? 0));
    dated.push(outage === undefined ? fact : { ...fact, at: Math.max(outage.frozenAt, previous?.at ?? 0) });
  }
  return dated;
}
