/** Explains a reason code, such as CLIENT_STOPPED, in a record or a past audit, for `taactl audit get` and `taactl client history`. */

import { reasonInfo, type ErrorReason } from '#platform/wire/reasons.js';

/** The usual meaning of these reasons describes the present, as an error must. By now, the condition may have ended. */
const pastConditions: Readonly<Partial<Record<ErrorReason, string>>> = {
  CLIENT_STOPPED: 'A stop order stood against this device at that time.',
  CREDENTIAL_SUSPENDED: 'The key was suspended at that time.',
  TOKENS_NOT_RECORDED:
    'The device had a unit whose tokens must be recorded, and did not state that it records them.',
  LEAP_TABLE_STALE:
    'A possible leap second was near or had just passed, and it was in doubt whether it takes place.',
  CLOCK_NOT_SYNCHRONISED: "The node's clock was not synchronised to its reference at that time.",
  CLOCK_OUT_OF_TOLERANCE: "The uncertainty of the node's clock exceeded the limit of the policy.",
  CLOCK_QUARANTINED: "The node's clock disagreed with the other nodes, and served no time.",
  CLOCK_DISPUTED:
    "This node's clock and another node's, or an address of its reference, contradicted each other, and no majority had decided yet which was wrong.",
};

export const pastMeaningOf = (reason: ErrorReason): string =>
  pastConditions[reason] ?? reasonInfo(reason).meaning;
