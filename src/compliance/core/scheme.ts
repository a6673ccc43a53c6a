/** Criteria as data: another scheme is one more file in ./schemes. */

import type { EntryKind } from '../../register/kinds.js';
import type { CheckName } from './checks/index.js';
import type { Words } from './finding.js';

/** What the software does about a criterion. It files what is a matter of people and buildings. */
export type Part = 'enforces' | 'performs' | 'proves';

/** A row in which the software has a part cannot be written without a check, so no document alone turns it green. */
export type Row = {
  readonly id: string;
  readonly title: Words;
  /** What the register must have for it. */
  readonly entries: readonly { readonly kind: EntryKind; readonly stage?: string }[];
} & (
  | { readonly software: 'files'; readonly checks: readonly CheckName[] }
  | { readonly software: Part; readonly checks: readonly [CheckName, ...CheckName[]] }
);

export interface Scheme {
  readonly title: Words;
  readonly sections: readonly { readonly title: Words; readonly rows: readonly Row[] }[];
}
