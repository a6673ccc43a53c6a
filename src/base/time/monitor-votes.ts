/**
 * Decides whether enough monitors disagree with the reference to stop a node's clock. The clock itself, the compliance checks and
 * `taactl doctor` share this rule.
 */

export interface Monitor {
  readonly name: string;
  /** The organisation that runs the monitor; absent or empty if the configuration names none. */
  readonly operator?: string | undefined;
}

/** Two monitors without a named operator may well be one organisation's, so it takes more of them. */
const VOTES_NEEDED = 3;
const NAMED_VOTES_NEEDED = 2;

/** Monitors of one operator have one vote. A monitor that names none is its own operator. */
const votesOf = (monitors: readonly Monitor[]): number =>
  new Set(monitors.map(({ name, operator = '' }) => (operator === '' ? name : operator))).size;

/** Operators that differ only in case are one, lest a slip of the pen give one organisation the power to stop the clock. */
const namedVotesOf = (monitors: readonly Monitor[]): number =>
  new Set(monitors.flatMap(({ operator = '' }) => operator.trim().toLowerCase() || [])).size;

/**
 * Whether authenticated monitors that agree with each other against the reference stop the clock.
 * @param supporting the authenticated monitors that agree with the reference and contradict those
 */
export const canStopClock = (against: readonly Monitor[], supporting: readonly Monitor[] = []): boolean =>
  votesOf(against) >= VOTES_NEEDED ||
  (namedVotesOf(against) >= NAMED_VOTES_NEEDED && namedVotesOf(against) > votesOf(supporting));

export interface HeardMonitor extends Monitor {
  /** Uncertainty of its last comparison: half the round trip, plus the error that it states. */
  readonly uncertaintyNs: bigint;
}

/** The smallest errors of the reference that would raise an alarm, and stop the clock; null if no error would. */
export interface NoticedErrors {
  readonly alarmNs: bigint | null;
  readonly stopNs: bigint | null;
}

/**
 * A monitor contradicts the clock only when their intervals do not overlap, so the nearest monitors decide what is noticed.
 * @param heard the authenticated monitors that answer
 * @param boundNs the clock's own bound
 */
export function noticedErrors(heard: readonly HeardMonitor[], boundNs: bigint): NoticedErrors {
  const nearestFirst = heard.toSorted((a, b) => Number(a.uncertaintyNs - b.uncertaintyNs));
  const deciding = nearestFirst.find((_, at) => canStopClock(nearestFirst.slice(0, at + 1)));
  const errorOf = (monitor: HeardMonitor | undefined): bigint | null =>
    monitor === undefined ? null : monitor.uncertaintyNs + boundNs;
  return { alarmNs: errorOf(nearestFirst[0]), stopNs: errorOf(deciding) };
}
