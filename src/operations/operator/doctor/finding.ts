/** One finding of the diagnosis that `taactl doctor`, `taactl status` and the console share. src/reporting/diagnosis declares its kind. */

import type { Bilingual } from '#base/language.js';
import { catalogue, wordingOf, type FindingName } from '#reporting/diagnosis/catalogue.js';
import { areas, type Area, type Declaration, type Severity } from '#reporting/diagnosis/declaration.js';
import type { Detail } from '#reporting/diagnosis/finding-group.js';

export interface DoctorFinding {
  readonly area: Area;
  /** Null if it concerns the whole cluster. */
  readonly node: string | null;
  readonly state: Severity;
  /** An error reason, the code or subject of a node's warning, or a word of doctor's own. It never holds data of subscribers. */
  readonly code: string;
  /** Cause and remedy in English, for a terminal. It may name subscribers. */
  readonly message: string;
  readonly declared: Declaration;
  readonly title: Bilingual;
  readonly remedy: Bilingual;
  readonly detail: Detail;
  /** The nodes, sites or TSAs that it is about. */
  readonly names: readonly string[];
  /** For a link, a peer or a doubt: the `kind` that the node has stated, as in `#platform/wire/facts/findings.js`. */
  readonly kind?: string;
  /** For a time source: its name. */
  readonly source?: string;
}

export const isOneOf = ({ declared }: DoctorFinding, ...kinds: readonly FindingName[]): boolean =>
  kinds.some((kind) => catalogue[kind] === declared);

export const byArea = (findings: readonly DoctorFinding[]): readonly DoctorFinding[] =>
  areas.flatMap((area) => findings.filter((finding) => finding.area === area));

/** One cause, such as a node that does not answer, may leave many areas unchecked. */
export const inAreas = (finding: DoctorFinding, where: readonly Area[]): readonly DoctorFinding[] =>
  where.map((area) => ({ ...finding, area }));

export type State = Exclude<Severity, 'note'> | 'ok';

export const stateOf = (findings: readonly DoctorFinding[]): State =>
  (['problem', 'notChecked'] as const).find((wanted) => findings.some(({ state }) => state === wanted)) ??
  'ok';

export const NO_DETAIL: Detail = { en: '', ja: '' };

/** The English message is made of the detail, while the Japanese message begins with the title. This detail only says the title again. */
export const restatingTitle = (en: string): Detail => ({ en, ja: '' });

/** @param ja what the fields beside the message allow to be said in Japanese */
export const nodeWords = (message: string, ja = ''): Detail => ({ en: message, ja, isUntranslated: true });

/** A finding whose sentence already has its remedy, as those of the nodes do. */
export const reported = (declared: Declaration, node: string | null, detail: Detail): DoctorFinding => ({
  area: declared.area,
  node,
  state: declared.severity,
  code: declared.code,
  message: detail.en,
  declared,
  ...wordingOf(declared),
  detail,
  names: node === null ? [] : [node],
});

/** @param detail what was found, without a remedy; if empty, the code and the title say it */
export function found(
  kind: FindingName | Declaration,
  node: string | null,
  detail = NO_DETAIL,
): DoctorFinding {
  const finding = reported(typeof kind === 'string' ? catalogue[kind] : kind, node, detail);
  const { code, title, remedy } = finding;
  const sentences = [detail.en || `${code}: ${title.en}`, remedy.en.replaceAll('`', '')];
  return { ...finding, message: sentences.filter(Boolean).join('. ') };
}
