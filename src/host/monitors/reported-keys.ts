/** Warns of stolen signing keys that still work. `taactl key compromise` says so too, but may be killed between its two orders. */

import type { Authority } from '../../state-machine/api.js';
import { keepsReportedKey } from '../../verify/members/people.js';
import { outstandingSuspensionText } from '../../wire/reported-keys.js';

export const outstandingSuspensions = (
  authority: Pick<Authority, 'people' | 'isKeyRetired'>,
): readonly string[] =>
  authority
    .people()
    .filter((person) => keepsReportedKey(person) && authority.isKeyRetired(person.spki))
    .map((person) => `SUSPENSION_OUTSTANDING: ${outstandingSuspensionText(person)}`);
