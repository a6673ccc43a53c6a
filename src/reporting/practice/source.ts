/**
 * Parses and checks the source of a TAA policy, one text per language: a title (`# …`), then sections (`## …`) in Markdown (./markdown.ts).
 * A section whose heading begins with the number of an item of the accreditation criteria, such as D1.4, covers that item. `{name}` stands
 * for a value (./terms.ts), and a doubled brace for the brace itself.
 */

import { items } from './items.js';
import { variableNames, variables, type PracticeTerms, type VariableName } from './terms.js';
import type { Language } from '#base/language.js';

/** Enough for a few hundred printed pages. */
export const MAX_SOURCE_BYTES = 1_000_000;

export interface PracticeFault {
  /** Counted from 1; 0 if the fault is that something is missing. */
  readonly line: number;
  readonly problem: string;
}

export interface Line {
  readonly number: number;
  /** The columns of white space before the text. */
  readonly indent: number;
  readonly text: string;
  /** Whether the line ends with two spaces, which is one of Markdown's two line breaks. */
  readonly endsWithSpaces: boolean;
}

export interface Section {
  /** Null for an additional section that is not a required item. */
  readonly item: string | null;
  /** Empty for the text between the title and the first heading. */
  readonly heading: string;
  readonly line: number;
  readonly lines: readonly Line[];
}

export interface PracticeSource {
  readonly title: string;
  readonly sections: readonly Section[];
}

/** Matches the marks that the drafts use for what the operator must fill in. */
const blank = /\[\s*FILL IN|【\s*記入/i;
const placeholder = /\{\{|\}\}|\{[^{}]*\}|[{}]/g;

/** Normalises the full-width characters that Japanese input methods produce, such as `＃`, `Ｄ１．４` and wide spaces. */
const narrow = (text: string): string => text.normalize('NFKC');

export function readSource(text: string): PracticeSource {
  let title = '';
  const sections: (Section & { readonly lines: Line[] })[] = [
    { item: null, heading: '', line: 1, lines: [] },
  ];
  for (const [at, written] of text.split(/\r\n?|\n/).entries()) {
    const line = written.trim();
    const [, marks = '', heading = ''] = /^([#＃]{1,2})(?![#＃])\s*(.*)$/.exec(line) ?? [];
    if (marks.length === 1 && title === '' && itemIn(heading) === null) title = heading;
    else if (marks !== '') sections.push({ item: itemIn(heading), heading, line: at + 1, lines: [] });
    else
      sections.at(-1)?.lines.push({
        number: at + 1,
        indent: indentOf(written),
        text: line,
        endsWithSpaces: /[ \u3000]{2}$/.test(written),
      });
  }
  return { title, sections };
}

const indentOf = (line: string): number =>
  line.replace(/\S.*/s, '').replaceAll('\t', '    ').replaceAll('\u3000', '  ').length;

function itemIn(heading: string): string | null {
  const [, number] = /^D\s?1[.-](\d{1,2})(?![\d.]\d|\d)/i.exec(narrow(heading)) ?? [];
  return number === undefined ? null : `D1.${Number(number)}`;
}

/** The heading as readers see it. The mark of an item is left out if a chapter's own number follows, as in "D1.4 Chapter 5". */
export function shownHeading({ item, heading }: Section): string {
  const [, chapter] =
    /^\S+\s+((?:第\s?[\d０-９一二三四五六七八九十]+\s?章|Chapter\s\d).*)$/i.exec(heading) ?? [];
  return item !== null && chapter !== undefined ? chapter : heading;
}

const variableIn = (found: string): VariableName | undefined =>
  variableNames.find((name) => `{${name}}`.toLowerCase() === found.replace(/\s/g, '').toLowerCase());

const variablesIn = (lines: readonly Line[]): readonly VariableName[] =>
  lines.flatMap(({ text }) => (text.match(placeholder) ?? []).flatMap((found) => variableIn(found) ?? []));

export const variablesUsedBy = ({ sections }: PracticeSource): readonly VariableName[] => [
  ...new Set(sections.flatMap(({ lines }) => variablesIn(lines))),
];

/** Whether the text states the TAA's fingerprint without calling it that, as the drafts of release 0.12 and earlier do. */
export const misnamesFingerprint = (text: string): boolean =>
  variablesUsedBy(readSource(text)).includes('genesis') && !/fingerprint|識別値/i.test(text);

/** All faults that prevent publication, in the order of the lines. */
export function faultsOf({ title, sections }: PracticeSource): readonly PracticeFault[] {
  const missing = items
    .filter(({ id }) => !sections.some(({ item }) => item === id))
    .map(({ id, en, ja }) => ({
      line: 0,
      problem: `${id} is missing; add a section "## ${id} ${en}" (${ja})`,
    }));
  const titled = title === '' ? [{ line: 0, problem: 'the title is missing; begin with "# TITLE"' }] : [];
  const ofTitle = faultsOfHeading(title).map((problem) => ({ line: 1, problem }));
  const found = sections.flatMap((section) => [
    ...[...faultsOfHeading(section.heading), ...faultsOfItem(section, sections)].map((problem) => ({
      line: section.line,
      problem,
    })),
    ...section.lines.flatMap(({ number, text }) =>
      faultsOfLine(text).map((problem) => ({ line: number, problem })),
    ),
  ]);
  return [...titled, ...missing, ...ofTitle, ...found];
}

const faultsOfHeading = (text: string): readonly string[] =>
  /[{}]/.test(text) ? ['a heading cannot hold a {value}; put it below'] : faultsOfLine(text);

function faultsOfItem(section: Section, all: readonly Section[]): readonly string[] {
  if (section.item === null) return [];
  const item = items.find(({ id }) => id === section.item);
  if (item === undefined) return [`there is no item ${section.item}; they are D1.1 to D1.${items.length}`];
  if (all.find((other) => other.item === item.id) !== section)
    return [`${item.id} stands twice; make one section of them`];
  if (section.lines.every(({ text }) => text === '')) return [`${item.id} says nothing`];
  const stated = variablesIn(section.lines);
  return item.states
    .filter((name) => !stated.includes(name))
    .map((name) => `${item.id} must state {${name}}, so that it is the value in force`);
}

function faultsOfLine(text: string): readonly string[] {
  if (text.includes('\ufffd')) return ['the text is not in UTF-8; save the file as UTF-8'];
  if (blank.test(text)) return ['something is still to be filled in'];
  if (/｛[^｛｝]*｝/.test(text) && (narrow(text).match(placeholder) ?? []).some(variableIn))
    return ['the braces of a value are full-width; write { and }'];
  return (text.match(placeholder) ?? [])
    .filter((found) => found !== '{{' && found !== '}}' && variableIn(found) === undefined)
    .map((found) =>
      found.length === 1
        ? `a single "${found}"; write "${found}${found}" for the character itself`
        : `there is no ${found}; the values are ${variableNames.map((name) => `{${name}}`).join(', ')}`,
    );
}

/** Replaces the placeholders with the values in force. The text must have no faults. */
export const fillPlaceholders = (text: string, terms: PracticeTerms, language: Language): string =>
  text.replace(placeholder, (found) => {
    const name = variableIn(found);
    return name === undefined ? found.charAt(0) : variables[name].format(terms, language);
  });
