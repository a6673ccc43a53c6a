/** Warns of signing keys that were reported as stolen but still work. `taactl key compromise` warns too, but may be killed between its two orders. */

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
