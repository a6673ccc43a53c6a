/**
 * Tells the holder of a document which Yes a provisional answer can become. For example, a token that was never confirmed can get only
 * "Yes, by audits". A holder who needs a plain Yes must learn that while there is still time to stamp the document again.
 */

import type { JudgedMoment } from '../moment/index.js';
import { isConfirmed } from '../moment/recording.js';
import { plainYes, yesByAudits, yesBySpotChecks } from './plain-yes.js';
import { nextStep } from './reason.js';
import type { Bilingual } from './text.js';

export const checkAgain = nextStep('check again with newer evidence', '新しい証拠で検証し直してください');

/**
 * The clause continues the next step, as in "Check again after 4 January. The answer can then become Yes."
 * @param bySpotChecks the reader's word for a yes without interlock
 */
export function prospectClause(
  token: { readonly withoutInterlock: boolean; readonly isConfirmed: boolean },
  bySpotChecks: Bilingual = yesBySpotChecks[1],
): Bilingual {
  const best = token.withoutInterlock ? bySpotChecks : token.isConfirmed ? plainYes[1] : yesByAudits[1];
  const en = best === plainYes[1] ? best.en : `only "${best.en}"`;
  return nextStep(`the answer can then become ${en}`, `その時点で、判定は最良で「${best.ja}」になります`);
}

export type Prospects = Pick<JudgedMoment, 'missing' | 'withoutInterlock'> &
  Partial<Pick<JudgedMoment, 'record'>>;

/** Empty unless the answer is provisional, and can become final. No later evidence supplies a missing record. */
export function prospectsOf(
  { missing, withoutInterlock, record = null }: Prospects,
  bySpotChecks?: Bilingual,
): readonly Bilingual[] {
  if (missing.length === 0 || missing.includes('record')) return [];
  return [prospectClause({ withoutInterlock, isConfirmed: isConfirmed(record) }, bySpotChecks)];
}
