/** Derives the fields of `taa/verify` results that only repeat a reason code, such as `needsFinalEvidence`. The rules produce only the reason codes. */

import type { TaiNs } from '#base/time/types.js';
import type { Contradiction } from '../doubts/histories.js';
import { findReason, hasReason, type Reason } from './reason.js';

export interface RepeatedFields {
  /** When the newest doubt in force about a wrong clock with this key was reported. Only with the basis `sampled`, `hostClock` or `unknown`. */
  readonly wrongClockReportedAt?: TaiNs | undefined;
  /** The TAA has closed, and its final export or its archive can say more than this evidence. */
  readonly needsFinalEvidence?: true | undefined;
  /** Present if two doubts files contradict each other. The doubts of both then count. */
  readonly contradiction?: Contradiction | undefined;
  /** The token states an accuracy about which its coverage statement is too coarse to decide. A bracket can. */
  readonly isAccuracyUnchecked?: true | undefined;
}

export function repeatedFields(reasons: readonly Reason[]): RepeatedFields {
  const wrongClock = findReason(reasons, 'WRONG_CLOCK_REPORTED');
  const contradiction = findReason(reasons, 'DOUBTS_CONTRADICT')?.contradiction;
  return {
    ...(wrongClock && { wrongClockReportedAt: wrongClock.at }),
    ...(hasReason(reasons, 'ADD_FINAL_EVIDENCE', 'GET_GAP_PROOF') && { needsFinalEvidence: true }),
    ...(contradiction && { contradiction }),
    ...(hasReason(reasons, 'ACCURACY_UNCHECKED') && { isAccuracyUnchecked: true }),
  };
}
