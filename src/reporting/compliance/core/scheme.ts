/** The types that describe a *scheme*: a set of accreditation criteria, written as data. Each scheme is one file in ./schemes. */

import type { EntryKind } from '#state-machine/register/kinds.js';
import type { CheckName } from './checks/index.js';
import type { Bilingual } from '#base/language.js';

/** The software's role in meeting a criterion. For matters of people and buildings it only files documents (`files` in Row). */
export type SoftwareRole = 'enforces' | 'performs' | 'proves';

/** What a row's colour means. Green covers only `checked`, which is seldom the whole criterion. */
export interface Scope {
  readonly checked: Bilingual;
  /** What the examiner must judge. */
  readonly left: Bilingual;
}

/** By the id of the row. */
export type Scopes = Readonly<Record<string, Scope>>;

interface ScopeLine {
  readonly label: Bilingual;
  readonly text: Bilingual;
}

/** A row's scope as the terminal, the console and the dossier show it. */
export function scopeLinesOf({ scope }: Pick<Row, 'scope'>): readonly ScopeLine[] {
  if (scope === undefined) return [];
  return [
    { label: { en: 'Conditions checked', ja: '確認した事項' }, text: scope.checked },
    { label: { en: 'Left to the examiner', ja: '審査に委ねる事項' }, text: scope.left },
  ];
}

/** One criterion. If the software has a role in it, the type requires a check, so that documents alone cannot turn it green. */
export type Row = {
  readonly id: string;
  /** As the published criteria number it, such as `(2) 1-5`. */
  readonly number: string;
  readonly title: Bilingual;
  /** Absent in a scheme that binds the TSAs, and for which the TAA has no examiner. */
  readonly scope?: Scope | undefined;
  /** The register entries that the criterion requires. */
  readonly entries: readonly { readonly kind: EntryKind; readonly stage?: string }[];
} & (
  | { readonly software: 'files'; readonly checks: readonly CheckName[] }
  | { readonly software: SoftwareRole; readonly checks: readonly [CheckName, ...CheckName[]] }
);

export interface Scheme {
  readonly title: Bilingual;
  readonly sections: readonly { readonly title: Bilingual; readonly rows: readonly Row[] }[];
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
  number: id,
  title: { en, ja },
  software,
  checks,
  entries: [],
});
