/**
 * Defines the *banner*, the summary box of the verification page, which shows an answer and one next step. The banner has at most three
 * sentences, because a visitor who reads nothing else must know what to do. All further details appear below the banner.
 */

import { bilingual, type Bilingual } from '#evidence/messages/text.js';
import { someNames } from '../../documents/output/report/check-report.js';
import type { Headline } from '../../documents/output/report/markup.js';
import type { ServerWarning } from '../../fetching/faults.js';
import type { Offer } from '../fetched-files.js';

/** What the button of a step does. */
export type Action =
  | { readonly is: 'cancel' | 'checkAgain' | 'clearPeriod' | 'showRoots' }
  | { readonly is: 'remove'; readonly files: readonly string[] };

export const actionWords: Readonly<Record<Action['is'], Bilingual>> = {
  cancel: bilingual('Cancel', '中止'),
  checkAgain: bilingual('Check again', 'もう一度検証'),
  clearPeriod: bilingual('Show all dates', '期間の指定を解除'),
  showRoots: bilingual('Go to the roots', 'ルート証明書の欄へ'),
  remove: bilingual('Remove', '外す'),
};

/** A line below the banner. A later step has a button of its own, because the banner's button acts on other files. */
export interface Detail extends Bilingual {
  readonly action?: Action | undefined;
}

export interface Banner extends Headline {
  readonly details?: readonly Detail[];
  readonly action?: Action | undefined;
  /** Takes the place of the banner and its details in a printout, whose reader has no buttons to press. */
  readonly onPaper?: Headline;
}

/** What the page can do for its visitor. */
export interface Means {
  /** Null if the page has nothing to fetch. */
  readonly offer: Offer | null;
  /** The words on the button that fetches. */
  readonly fetchButton: Bilingual;
  /** The page stands at the TAA's address, where newer evidence will appear. */
  readonly isPublished: boolean;
  readonly warnings: readonly ServerWarning[];
  /** Whether the visitor has given a file of this name. A file inside a ZIP file cannot be removed. */
  readonly isGiven: (name: string) => boolean;
}

/** One thing to do. */
export interface Step {
  /** One sentence, or two if `isWhole`. */
  readonly text: Bilingual;
  /** The text says itself what is wrong, and leaves no room for another sentence. */
  readonly isWhole?: boolean;
  readonly details?: readonly Bilingual[];
  readonly action?: Action | undefined;
}

export function aboutFiles(files: readonly string[], text: Bilingual): Bilingual {
  if (files.length === 0) return text;
  const { en, ja } = someNames(files);
  return bilingual(`${en}: ${text.en}`, `${ja}：${text.ja}`);
}

export const joinLines = (lines: readonly Bilingual[]): Bilingual =>
  bilingual(lines.map(({ en }) => en).join('\n'), lines.map(({ ja }) => ja).join('\n'));

/**
 * @param finding one sentence, which gives way to a step that says itself what is wrong
 * @param steps the first is the next step, and the others become details
 */
export function bannerWith(
  { tone, title }: Pick<Headline, 'tone' | 'title'>,
  finding: Bilingual | null,
  steps: readonly (Step | null)[],
  details: readonly (Bilingual | null)[],
): Banner {
  const [step, ...later] = steps.filter((one) => one !== null);
  const lines = [step?.isWhole === true ? null : finding, step?.text ?? null].filter((line) => line !== null);
  const below = [
    ...(step?.details ?? []),
    step?.isWhole === true ? finding : null,
    ...later.flatMap((one) => [{ ...one.text, action: one.action }, ...(one.details ?? [])]),
    ...details,
  ];
  return {
    tone,
    title,
    lead: joinLines(lines),
    details: below.filter((line) => line !== null).filter(({ en }) => en !== ''),
    action: step?.action,
  };
}
