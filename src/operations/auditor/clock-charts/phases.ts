/**
 * Derives from the records of one node's clock the periods of each clock state, and the periods in which the clock's bound is known. Nothing
 * is assumed where nothing is recorded.
 */

import type { ClockHistoryFact, ComparisonFact, Period, RunFact, TransitionFact } from './history.js';
import type { TaiNs } from '#base/time/types.js';

/** Facts without a time cannot be drawn. */
export type Timed<Fact extends ClockHistoryFact> = Fact & { readonly time: TaiNs };
export const isTimed = (fact: ClockHistoryFact): fact is Timed<ClockHistoryFact> => fact.time !== null;

export const isIn = (time: TaiNs, { from, to }: Period): boolean => time >= from && time < to;

// ---- states --------------------------------------------------------------------------------------------------------

/** A phase lasts until the next one begins. Its state is null if the node was not running or nothing is recorded. */
export interface Phase {
  readonly since: TaiNs;
  readonly state: string | null;
}

/** The initial state of every process. A transition from it implies a restart, unless the clock was already known to be in this state. */
const AT_START = 'unsynchronised';

const showsState = (
  fact: Timed<ClockHistoryFact>,
): fact is Timed<ComparisonFact | TransitionFact | RunFact> =>
  fact.kind === 'comparison' || fact.kind === 'transition' || fact.kind === 'run';

function stateBefore(fact: ComparisonFact | TransitionFact | RunFact | undefined): string | null {
  if (fact?.kind === 'comparison') return fact.state;
  return fact?.kind === 'transition' && fact.from !== AT_START ? fact.from : null;
}

export function phasesOf(facts: readonly Timed<ClockHistoryFact>[], { from }: Period): readonly Phase[] {
  const stateFacts = facts.filter(showsState);
  let state = stateBefore(stateFacts[0]);
  const phases: Phase[] = [{ since: from, state }];
  const enter = (since: TaiNs, next: string | null): void => {
    phases.push({ since, state: next });
    state = next;
  };
  let lastSign = from;
  // The clock runs before its node can record the start, so that record may come after the first transitions.
  let awaitsStart = false;
  for (const fact of stateFacts) {
    const { time } = fact;
    const isStart = fact.kind === 'run' && fact.phase === 'started';
    const isFirst = fact.kind === 'transition' && fact.from === AT_START && state !== AT_START;
    if (isFirst || (isStart && !awaitsStart)) {
      // A killed process leaves no record of its end.
      enter(lastSign, null);
      enter(time, AT_START);
    }
    if (fact.kind === 'transition') enter(time, fact.to);
    if (fact.kind === 'run' && !isStart) enter(time, null);
    awaitsStart = isFirst || (awaitsStart && fact.kind !== 'run');
    lastSign = time;
  }
  return phases;
}

// ---- the bound -----------------------------------------------------------------------------------------------------

/** A gap is a pause of this many times the usual interval between comparisons. */
const GAP_FACTOR = 5n;
const LEAST_GAP_NS = 60_000_000_000n;

/** The longest pause that does not count as a gap, based on the median interval between comparisons. */
export function longestPause(times: readonly TaiNs[]): bigint {
  const intervals = times.slice(1).map((time, i) => time - (times[i] ?? time));
  const sorted = [...intervals].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  const usual = sorted[sorted.length >> 1] ?? 0n;
  return GAP_FACTOR * usual > LEAST_GAP_NS ? GAP_FACTOR * usual : LEAST_GAP_NS;
}

/** A comparison during which the clock knew its own bound. */
type Bounded = Timed<ComparisonFact> & { readonly halfWidthNs: bigint };

const isBounded = (fact: Timed<ComparisonFact>): fact is Bounded => fact.halfWidthNs !== null;

const serving: readonly (string | null)[] = ['synchronised', 'holdover'];

const ascending = (a: TaiNs, b: TaiNs): number => (a < b ? -1 : a > b ? 1 : 0);

/** Instants at which the clock had no bound, in order. */
function withoutBound(facts: readonly Timed<ClockHistoryFact>[], period: Period): readonly TaiNs[] {
  const states = phasesOf(facts, period).flatMap(({ since, state }) =>
    serving.includes(state) ? [] : [since],
  );
  const comparisons = facts.flatMap((fact) =>
    fact.kind === 'comparison' && fact.role === 'reference' && fact.halfWidthNs === null ? [fact.time] : [],
  );
  return [...states, ...comparisons].sort(ascending);
}

/**
 * The bound at each comparison with a reference, grouped into segments in which the clock always had a bound. A segment ends when the clock
 * was restarted, lost the time, or has no record for much longer than usual.
 */
export function recordedBounds(
  facts: readonly Timed<ClockHistoryFact>[],
  period: Period,
): readonly (readonly Bounded[])[] {
  const known = facts.filter(
    (fact): fact is Bounded =>
      fact.kind === 'comparison' && fact.role === 'reference' && isBounded(fact) && isIn(fact.time, period),
  );
  const pause = longestPause(known.map(({ time }) => time));
  const without = withoutBound(facts, period);
  let at = 0;
  const isContinuous = (from: TaiNs, to: TaiNs): boolean => {
    while ((without[at] ?? to) < from) at++;
    return to - from <= pause && (without[at] ?? to) >= to;
  };
  const segments: Bounded[][] = [];
  for (const next of known) {
    const segment = segments.at(-1);
    const last = segment?.at(-1);
    if (segment !== undefined && last !== undefined && isContinuous(last.time, next.time)) segment.push(next);
    else segments.push([next]);
  }
  return segments;
}
