/** The fields that tell a program why a file was not used as evidence. */

import { explainRefusal } from '#evidence/messages/render.js';
import type { Reason, ReasonCode } from '#evidence/reasons/reason.js';

/** Why a file was not used as evidence. */
export interface RefusalFields {
  /** For people, in English. */
  readonly reason: string;
  /** The same for programs. */
  readonly reasonCode: ReasonCode;
}

export const refusalFields = (refusal: { readonly reason: Reason }): RefusalFields => ({
  reason: explainRefusal(refusal).en,
  reasonCode: refusal.reason.code,
});
