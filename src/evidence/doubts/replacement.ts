/**
 * Decides whether a new evidence file or doubts file may replace the published one, so that publishing never loses a day's coverage statement
 * or a doubt. The files' dates are ignored, because otherwise a file with a false time or from a rolled-back log could replace a good file.
 */

import type { VerifiedEvidence } from '../coverage/file.js';
import type { VerifiedDoubts } from './file.js';
import { lastOfEachHistory } from './histories.js';

/** Whether `next` continues `held`, or shows a later recovery. */
export function mayReplaceDoubts(held: VerifiedDoubts, next: VerifiedDoubts): boolean {
  if (next.recoveries.length !== held.recoveries.length)
    return next.recoveries.length > held.recoveries.length;
  // The name of a deregistered device can be given to another one.
  if (next.device !== held.device) return next.leaf >= held.leaf;
  const undated = { ...next, asOf: held.asOf };
  return lastOfEachHistory([held, undated]).every((file) => file === undated);
}

type Evidence = Pick<VerifiedEvidence, 'device' | 'doubts' | 'recoveries'> & {
  readonly statements: ReadonlyMap<number, unknown>;
};

/** Whether `next` has every day of `held` and continues the doubts of each device, or shows a later recovery. */
export function mayReplaceEvidence(held: Evidence, next: Evidence): boolean {
  if (next.recoveries !== held.recoveries) return next.recoveries > held.recoveries;
  const isSameDevice = next.device === held.device;
  if (isSameDevice && [...held.statements.keys()].some((day) => !next.statements.has(day))) return false;
  return held.doubts.every((old) =>
    next.doubts.some((now) => (!isSameDevice || now.device === old.device) && mayReplaceDoubts(old, now)),
  );
}

/** Why a current log does not continue a published file. */
export type Divergence =
  /** The file shows a recovery, and the log a later one in its place. */
  | 'repeatedRecovery'
  /** The file shows a recovery, and the log is that of the nodes which were given up. */
  | 'missedRecovery'
  | 'rollback';

/** Each recovery leaves a doubt. Two recoveries from the same copy differ in nothing but its time. */
const recoveryTimes = (files: readonly VerifiedDoubts[]): readonly bigint[] =>
  files.flatMap(({ doubts }) =>
    doubts.filter(({ cause }) => cause === 'recovery').map(({ reported }) => reported),
  );

export function divergenceOf(held: readonly VerifiedDoubts[], next: readonly VerifiedDoubts[]): Divergence {
  const known = recoveryTimes(next);
  const unknown = recoveryTimes(held).filter((time) => !known.includes(time));
  if (unknown.length === 0) return 'rollback';
  return known.some((time) => unknown.every((lost) => lost < time)) ? 'repeatedRecovery' : 'missedRecovery';
}
