/**
 * Words the warning that nodes and `taactl` give about a person's signing key that was reported as compromised. The key works until the
 * person is suspended.
 */

import type { Person } from '#evidence/members/people.js';

/** What the key can still do, and the remedy. @param holder a person for whom `keepsReportedKey` holds */
export function outstandingSuspensionText({ name, suspended }: Person): string {
  return suspended
    ? `The reported key of ${name} still reads, and votes on orders about people, until the suspension is confirmed. Unless taactl approval list shows that order, run taactl person suspend ${name} --reason TEXT. Then have the order approved.`
    : `The reported key of ${name} still reads and signs, because ${name} is not suspended. If taactl approval list shows the suspension, have it approved, and otherwise run taactl person suspend ${name} --reason TEXT. If too few administrators would remain, replace the key with taactl person rotate.`;
}
