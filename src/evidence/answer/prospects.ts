/**
 * Names the best answer that a provisional one about a token can become. A holder who needs a plain Yes must learn that a token cannot get
 * one while there is still time to stamp the document again.
 */

import type { JudgedMoment } from '../moment/index.js';
import { isConfirmed } from '../moment/recording.js';
import { plainYes, yesByAudits, yesBySpotChecks } from './plain-yes.js';
import { bilingual, type Bilingual } from './text.js';

/** @param bySpotChecks the reader's word for a yes without interlock */
export function prospectClause(
  token: { readonly withoutInterlock: boolean; readonly isConfirmed: boolean },
  bySpotChecks: Bilingual = yesBySpotChecks[1],
): Bilingual {
  const best = token.withoutInterlock ? bySpotChecks : token.isConfirmed ? plainYes[1] : yesByAudits[1];
  const only = best === plainYes[1] ? '' : 'only ';
  return bilingual(`can become ${only}"${best.en}"`, `確定時の判定は最良で「${best.ja}」です`);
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
