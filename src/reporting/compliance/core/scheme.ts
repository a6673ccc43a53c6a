/** Accreditation criteria as data. Each scheme is one file in ./schemes. */

import type { EntryKind } from '#state-machine/register/kinds.js';
import type { CheckName } from './checks/index.js';
import type { LocalisedText } from './finding.js';

/** The software's role in meeting a criterion. For matters of people and buildings it only files documents (`files` in Row). */
export type SoftwareRole = 'enforces' | 'performs' | 'proves';

/** One criterion. If the software has a role in it, the type requires a check, so that documents alone cannot turn it green. */
export type Row = {
  readonly id: string;
  readonly title: LocalisedText;
  /** The register entries that the criterion requires. */
  readonly entries: readonly { readonly kind: EntryKind; readonly stage?: string }[];
} & (
  | { readonly software: 'files'; readonly checks: readonly CheckName[] }
  | { readonly software: SoftwareRole; readonly checks: readonly [CheckName, ...CheckName[]] }
);

export interface Scheme {
  readonly title: LocalisedText;
  readonly sections: readonly { readonly title: LocalisedText; readonly rows: readonly Row[] }[];
}

/** A criterion that needs no entry of the register. */
export const checkedRow = (
  id: string,
  software: SoftwareRole,
  en: string,
  ja: string,
  ...checks: [CheckName, ...CheckName[]]
): Row => ({
  id,
  title: { en, ja },
  software,
  checks,
  entries: [],
});
