/**
 * Tells the holder of a document which Yes a provisional answer can become. For example, a token that was never confirmed can get only
 * "Yes, by audits". A holder who needs a plain Yes must learn that while there is still time to stamp the document again.
 */

import { countsRestrictions } from '../moment/facts.js';
import type { JudgedMoment } from '../moment/index.js';
import { isConfirmed } from '../moment/recording.js';
import type { Reason } from '../reasons/reason.js';
import { shownAnswer } from '../moment/rules/answer.js';

export const bestProspect = (withoutInterlock: boolean, isTokenConfirmed: boolean): Reason => ({
  code: 'CAN_BECOME_YES',
  answer: withoutInterlock ? 'yesWithoutInterlock' : shownAnswer('yes', isTokenConfirmed),
});

export type Prospects = Pick<JudgedMoment, 'missing' | 'withoutInterlock'> &
  Partial<Pick<JudgedMoment, 'record' | 'inForce' | 'signer'>>;

/** Empty unless the answer is provisional, and can become final. */
export function prospectReasons({
  missing,
  withoutInterlock,
  record = null,
  inForce = null,
  signer,
}: Prospects): readonly Reason[] {
  // Only a token is confirmed or not, so what the answer about a time can become needs no mention.
  if (missing.length === 0 || signer === null) return [];
  // No later evidence supplies a missing record, or settles the permission of an audit that does not count restrictions.
  const isNeverSettled = !withoutInterlock && inForce !== null && !countsRestrictions(inForce);
  if (missing.includes('record') || isNeverSettled) return [];
  return [bestProspect(withoutInterlock, isConfirmed(record))];
}
