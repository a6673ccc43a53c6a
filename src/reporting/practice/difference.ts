/** Compares two texts of the TAA policy, section by section. */

import { readSource, type Section } from './source.js';

export interface ChangedSection {
  readonly heading: string;
  /** Lines that only the older text has (`-`) and that only the newer has (`+`), in their order. */
  readonly lines: readonly { readonly mark: '-' | '+'; readonly text: string }[];
}

/** With more pairs of lines than this, a section is treated as completely rewritten. */
const MAX_PAIRS = 4_000_000;

export function differenceOf(older: string, newer: string): readonly ChangedSection[] {
  const was = sectionsOf(older);
  const is = sectionsOf(newer);
  return [...new Set([...is.keys(), ...was.keys()])].flatMap((name) => {
    const lines = changedLines(was.get(name) ?? [], is.get(name) ?? []);
    return lines.length === 0 ? [] : [{ heading: (is.get(name) ?? was.get(name))?.[0] ?? '', lines }];
  });
}

/** Maps each item or heading to its heading line, followed by its non-empty lines. */
function sectionsOf(text: string): ReadonlyMap<string, readonly string[]> {
  const { title, sections } = readSource(text);
  const found = new Map<string, string[]>();
  const nameOf = ({ item, heading }: Section): string => item ?? heading;
  for (const section of sections) {
    const said = [section.heading || title, ...section.lines.map((line) => line.text)];
    found.set(nameOf(section), [
      ...(found.get(nameOf(section)) ?? []),
      ...said.filter((line) => line !== ''),
    ]);
  }
  return found;
}

/** The lines that are not part of a longest common subsequence. */
function changedLines(was: readonly string[], is: readonly string[]): ChangedSection['lines'] {
  const width = is.length + 1;
  const isSmall = was.length * width <= MAX_PAIRS;
  const common = new Uint32Array(isSmall ? (was.length + 1) * width : 0);
  const at = (i: number, j: number): number => common[i * width + j] ?? 0;
  for (let i = was.length - 1; isSmall && i >= 0; i--)
    for (let j = is.length - 1; j >= 0; j--)
      common[i * width + j] = was[i] === is[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
  const lines: ChangedSection['lines'][number][] = [];
  for (let i = 0, j = 0; i < was.length || j < is.length;) {
    const old = was[i];
    const added = is[j];
    if (old === added) {
      i = i + 1;
      j = j + 1;
    } else if (old !== undefined && (added === undefined || at(i + 1, j) >= at(i, j + 1))) {
      lines.push({ mark: '-', text: old });
      i += 1;
    } else {
      lines.push({ mark: '+', text: added ?? '' });
      j += 1;
    }
  }
  return lines;
}
