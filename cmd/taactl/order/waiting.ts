/** Formats the output, and sets the exit code, for an order that still needs signatures. */

import type { CommittedOrder } from '#operations/operator/submit-order.js';
import type { Json } from '../../shared/output/output.js';
import type { Session } from '../cli/settings.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import {
  missingSignatures,
  waitsUntilText,
  missingSignaturesText,
} from '#operations/operator/orders/waiting.js';

export interface WaitingOutput {
  readonly json: Readonly<Record<string, Json>>;
  readonly fields: readonly (readonly [string, string])[];
}

/** Null if the order took effect. Sets the exit code if it waits. */
export function noteWaiting(
  { waiting }: Pick<CommittedOrder, 'waiting'>,
  session: Session,
): WaitingOutput | null {
  if (waiting === null) return null;
  session.exitCode = exitCodes.waiting;
  const { leafIndex, approvers, untilTaiNs } = waiting;
  return {
    json: { waiting: leafIndex, missingSignatures: missingSignatures(waiting), approvers, until: untilTaiNs },
    fields: [
      ['waits for', missingSignaturesText(waiting)],
      ['who can approve', approvers.join(', ') || 'nobody now'],
      ['waits until', waitsUntilText(untilTaiNs)],
    ],
  };
}
