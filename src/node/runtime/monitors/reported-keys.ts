/**
 * Warns of a person's signing key that was reported as stolen, but still works because the person is not suspended. `taactl key compromise`
 * submits the report and the suspension as two orders. It gives the same warning, but may be killed between those orders.
 */

import type { StateMachine } from '#state-machine/api.js';
import { keepsReportedKey } from '#evidence/members/people.js';
import { outstandingSuspensionText } from '#platform/wire/reported-keys.js';

export const outstandingSuspensions = (
  stateMachine: Pick<StateMachine, 'people' | 'isKeyRetired'>,
): readonly string[] =>
  stateMachine
    .people()
    .filter((person) => keepsReportedKey(person) && stateMachine.isKeyRetired(person.spki))
    .map((person) => `SUSPENSION_OUTSTANDING: ${outstandingSuspensionText(person)}`);
