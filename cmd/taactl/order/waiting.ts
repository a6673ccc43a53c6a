/** What the answer to an order says if the order still needs signatures. */

import type { Committed } from '../../../src/operator/ordering.js';
import { taiNs } from '../../../src/time/types.js';
import type { WaitingOrder__Output } from '../../../src/wire/gen/taa/v1/WaitingOrder.js';
import { utc } from '../cli/durations.js';
import { exitCodes } from '../cli/outcome.js';
import type { Json } from '../cli/output/output.js';
import type { Session } from '../cli/settings.js';

export interface Waiting {
  readonly json: Readonly<Record<string, Json>>;
  readonly fields: readonly (readonly [string, string])[];
}

export const missingOf = ({ signatures, approvedBy }: WaitingOrder__Output): number =>
  Math.max(0, signatures - 1 - approvedBy.length);

/** Unit: TAI ns. No deadline of a cluster that knew the time lies in 1970. */
const END_OF_1970 = 365n * 86_400_000_000_000n;

/** The deadline counts from the cluster time, which is zero until the first clock has synchronised. */
export const isBeforeFirstTime = (until: bigint): boolean => until < END_OF_1970;

export const waitsUntilText = (until: bigint): string =>
  isBeforeFirstTime(until)
    ? 'the first clock synchronises; then it lapses, and must be given again'
    : utc(taiNs(until));

/** Null if the order took effect. Sets the exit code if it waits. */
export function waitingIn({ waiting }: Committed, session: Session): Waiting | null {
  if (waiting === null) return null;
  session.exitCode = exitCodes.waiting;
  const { leafIndex, approvers, untilTaiNs } = waiting;
  const missing = missingOf(waiting);
  const signatures = missing === 1 ? 'signature' : 'signatures';
  return {
    json: { waiting: leafIndex, missingSignatures: missing, approvers, until: untilTaiNs },
    fields: [
      ['waits for', `${missing} more ${signatures}: taactl approval show ${leafIndex}`],
      ['who can approve', approvers.join(', ') || 'nobody now'],
      ['waits until', waitsUntilText(BigInt(untilTaiNs))],
    ],
  };
}
