/** The audits behind each stamp in a report, so that a document can be printed with its evidence for a court. */

import type { Language } from '#base/language.js';
import { bidiIsolate, untranslated, type Line } from '#evidence/messages/text.js';
import type { DocumentResult } from '../../rows.js';
import type { DetailsBlock } from '../details/document.js';
import { stampTitle, withoutDetailsLine } from '../details/messages.js';
import { titleOf, type Paper } from '../paper.js';
import { sectionMarkup, tag, type Tag } from './markup.js';

const linesOf = ({ taa, lines }: DetailsBlock): readonly Line[] =>
  taa === null
    ? lines
    : [{ label: untranslated('TAA'), text: untranslated(taa.name), exact: taa.hash }, ...lines];

/** @param documents in the order of the table */
export function detailsMarkup(
  paper: Paper,
  documents: readonly DocumentResult[],
  language: Language,
): readonly Tag[] {
  const { details } = paper;
  if (details === undefined) return [];
  const sections = documents.flatMap((result) => {
    const stamps = details.get(result) ?? [];
    const title = bidiIsolate(titleOf(paper, result));
    return stamps.map(({ row, blocks }, i) => {
      const heading = stampTitle(title, row, i + 1, stamps.length);
      return sectionMarkup({ heading, lines: blocks.flatMap(linesOf) }, language);
    });
  });
  const without = documents.length - details.size;
  const note = without === 0 ? [] : [tag('p', {}, withoutDetailsLine(without)[language])];
  return [tag('div', { class: 'details' }, sections, note)];
}
