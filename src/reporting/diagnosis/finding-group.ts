/** The type that groups all findings of one kind into one list item, as the console and the Japanese output of `taactl doctor` show them. */

import type { Bilingual } from '#base/language.js';
import type { Area, Severity } from './declaration.js';

/** What was found, beyond title and remedy. A text is empty if the title says it all. */
export interface Detail extends Bilingual {
  /** The English text was not worded here, because nodes and errors speak only English. A reader of Japanese is offered that text too. */
  readonly isUntranslated?: true;
}

export interface FindingGroup {
  readonly state: Severity;
  readonly codes: readonly string[];
  readonly title: Bilingual;
  /** Commands and keys stand between backticks. */
  readonly remedy: Bilingual;
  /** The nodes, sites or TSAs that the findings are about. */
  readonly names: readonly string[];
  readonly areas: readonly Area[];
  readonly isOfClocks: boolean;
  /** The titles of the findings that follow from these. */
  readonly consequences: readonly Bilingual[];
  /** Each detail once, with the nodes that it is true of. */
  readonly details: readonly { readonly nodes: readonly string[]; readonly says: Detail }[];
}
