/** All that is known about one token at one TAA. Files, servers and logs supply these facts, and ./decide/token.ts turns them into the answer. */

import type { TaiNs } from '#base/time/types.js';
import type { AuditAnchor } from '../moment/anchors.js';
import type { SourceOutcome } from './outcome.js';
import type { Theft } from '../moment/doubts/theft.js';
import type { TaaName } from './token-verdict.js';

/** What the anchors in the evidence show, for a reader who demands an outside date. */
export interface OutsideDateFacts {
  /** The best anchor on the token's record. */
  readonly anchor: AuditAnchor | undefined;
  /** Why an anchor in the evidence does not count. */
  readonly refusal: string | undefined;
  /** By when an anchor must have seen the record. */
  readonly dueAt: TaiNs;
  readonly isOverdue: boolean;
  /** The published hourly lists that may bear an anchor which the evidence lacks. */
  readonly hourlyLists?: readonly string[];
}

/** What files show that are read together, or what a log shows. */
export interface EvidenceFacts {
  /** Of two that are equally good, the earlier one lends its words. Empty if no unit in the evidence signed the token. */
  readonly outcomes: readonly SourceOutcome[];
  /** Present only if the reader demands an outside date. */
  readonly outsideDate?: OutsideDateFacts | undefined;
}

export interface TaaFacts {
  /** Absent for a question to the evidence of one TAA alone. */
  readonly taa?: TaaName;
  /** Includes the files that were made from the log for this token. */
  readonly files?: EvidenceFacts;
  /** The log alone, with the doubts that no file proves yet. */
  readonly log?: EvidenceFacts;
  /** The program itself has searched this TAA's log, so no sender has chosen its evidence. */
  readonly isFromLog?: boolean;
  /** The node that has answered cannot prove that its state is current. */
  readonly possiblyOldNode?: string | undefined;
  /** Of the keys that `keysAtStake` names. A thief chooses the date, so a theft counts even if this TAA has nothing else about the token. */
  readonly thefts?: readonly Theft[];
}
