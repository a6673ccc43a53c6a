/** The type of a device as the console and `taactl client list` show it. The browser's code uses this type, so this file makes no gRPC calls. */

import type { DeviceCondition, EvidenceGap } from '#state-machine/audits/conditions.js';

/** `closed`: its lease runs, but it says that it refuses its customers. */
export type LiveCondition = DeviceCondition | 'closed';

export interface Device {
  readonly id: string;
  readonly name: string;
  readonly subscriber: string;
  readonly state: LiveCondition;
  /** The cause that it names for being closed, such as CHRONY_SLEW. Absent unless its state is `closed`. */
  readonly closure?: string | undefined;
  /** False while no node that answers serves time. Every age is then null, and a state that rests on a recent audit is `outdated`. */
  readonly isTimeKnown: boolean;
  /** Its stop comes from an interruption of the service, which no release lifts. */
  readonly isInterrupted: boolean;
  /** Its service has ended, or it awaits that end with all keys suspended. Its state then needs no attention. */
  readonly retired: boolean;
  /** It will be retired once a waiting order is approved. Its keys are suspended already. */
  readonly retirementProposed: boolean;
  /** The commands of the orders about it that await approval. Empty for a subscriber. */
  readonly waitingCommands: readonly string[];
  /** The length of the lease that came with `certificate`. Null if its policy gives no lease, or the node knows of none that it got. */
  readonly lastLeaseS: number | null;
  /** Why its tokens would get no Yes, whatever its state. */
  readonly evidenceGap: EvidenceGap | null;
  /** It is audited by its time-stamp tokens, and so has no interlock and no lease. */
  readonly byToken: boolean;
  /** Age of its last audit, whatever the verdict. Null if there was none, or it cannot be told. */
  readonly auditAgeS: number | null;
  readonly certificate: {
    readonly sequence: number;
    readonly at: string;
    readonly ageS: number | null;
  } | null;
  /** Null unless it may issue, or is only closed. */
  readonly leaseLeftS: number | null;
  /** The hashes in its token lists. Null if it never had a recording unit. */
  readonly recordedTokens: number | null;
  /** TSA − UTC(NICT) by the last audit. Unit: ns. */
  readonly found: { readonly low: number; readonly high: number } | null;
}
