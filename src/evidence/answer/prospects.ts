/**
 * Tells the holder of a document which Yes a provisional answer can become. For example, a token that was never confirmed can get only
 * "Yes, by audits". A holder who needs a plain Yes must learn that while there is still time to stamp the document again.
 */

import { countsRestrictions } from '../moment/facts.js';
import type { JudgedMoment } from '../moment/index.js';
import { isConfirmed } from '../moment/recording.js';
import { plainYes, yesByAudits, yesBySpotChecks } from './plain-yes.js';
import { nextStep } from './reason.js';
import type { Bilingual, Clause } from './text.js';

export const checkAgain = nextStep('check again with newer evidence', '新しい証拠で検証し直してください');

/** The clause continues the next step, as in "Check again after 4 January. The answer can then become Yes." */
export function prospectClause(token: {
  readonly withoutInterlock: boolean;
  readonly isConfirmed: boolean;
}): Clause {
  const [, best] = token.withoutInterlock ? yesBySpotChecks : token.isConfirmed ? plainYes : yesByAudits;
  const en = best === plainYes[1] ? best.en : `only "${best.en}"`;
  const step = nextStep(
    `the answer can then become ${en}`,
    `その時点で、判定は最良で「${best.ja}」になります`,
  );
  return { ...step, isProspect: true };
}

export type Prospects = Pick<JudgedMoment, 'missing' | 'withoutInterlock'> &
  Partial<Pick<JudgedMoment, 'record' | 'inForce'>>;

/** Empty unless the answer is provisional, and can become final. */
export function prospectsOf({
  missing,
  withoutInterlock,
  record = null,
  inForce = null,
}: Prospects): readonly Bilingual[] {
  if (missing.length === 0) return [];
  // No later evidence supplies a missing record, or settles the permission of an audit that does not count restrictions.
  const isNeverSettled = !withoutInterlock && inForce !== null && !countsRestrictions(inForce);
  if (missing.includes('record') || isNeverSettled) return [];
  return [prospectClause({ withoutInterlock, isConfirmed: isConfirmed(record) })];
}
