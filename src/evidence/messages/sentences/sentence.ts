/** Types and helpers for the sentences of this folder. Each is a clause: it has no capital letter and no final stop, and never begins with a name. */

import { builtinLeapTable, type LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { wholeSecond, type Bilingual } from '../text.js';
import type { Reason, ReasonCode, ReasonWith } from '../../reasons/reason.js';
import type { Terms } from '../terms.js';

export interface Context extends Terms {
  /** The reader's present time, if it is known. */
  readonly now: TaiNs | undefined;
  /** Words the reasons that stand inside another reason. */
  readonly quote: (reasons: readonly Reason[]) => Bilingual;
}

export type Sentences = {
  readonly [Code in ReasonCode]: (reason: ReasonWith<Code>, context: Context) => Bilingual;
};

export const dateText = (time: TaiNs, leapTable: LeapTable = builtinLeapTable): Bilingual =>
  wholeSecond(time, leapTable);
