/** Cross-reference tables and streams (ISO 32000-2 §7.5.4 to §7.5.8), which say where each object of a revision stands. */

import { latin1Of } from '#base/bytes.js';
import { ambiguous, malformed, requireWithin } from './errors.js';
import type { PdfFile } from './file.js';
import { countOf, isDictionary, isList, isStream, type Dictionary } from './objects.js';
import type { Parser } from './parser.js';

/** In the file itself, in an object stream, or null for a free object. */
export type Location =
  | { readonly offset: number; readonly generation: number }
  | { readonly container: number; readonly index: number }
  | null;

export const isSameLocation = (a: Location | undefined, b: Location | undefined): boolean =>
  JSON.stringify(a) === JSON.stringify(b);

export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface Section extends Span {
  readonly locations: Map<number, Location>;
  readonly trailer: Dictionary;
  /** The stream that supplements the table of a hybrid file. */
  readonly supplement?: Span;
}

/** The offset that the revision which ends at `end` gives for its newest section; null if no revision ends there. */
export async function readStartXref(file: PdfFile, end: number): Promise<number | null> {
  const trimmed = await file.trimEnd(end);
  const tail = latin1Of(await file.read(trimmed - 128, trimmed));
  const digits = /startxref[ \r\n]+(\d{1,15})[ \r\n]+%%EOF$/.exec(tail)?.[1];
  return digits === undefined ? null : Number(digits);
}

/** Follows `/Prev`. @returns the newest section first @throws PdfError */
export async function readSections(file: PdfFile, newest: number): Promise<readonly Section[]> {
  if (latin1Of(await file.read(0, 5)) !== '%PDF-') throw ambiguous('bytes before the header');
  const sections = new Map<number, Section>();
  // Some writers end the chain with an offset of 0.
  for (let offset = newest; offset !== 0;) {
    if (sections.has(offset)) throw malformed('the cross-reference sections form a loop');
    const section = await readSection(file, offset);
    requireWithin('cross-reference sections', sections.set(offset, section).size);
    offset = countOf(section.trailer.get('Prev') ?? 0, 'Prev');
  }
  return [...sections.values()];
}

async function readSection(file: PdfFile, start: number): Promise<Section> {
  const table = await file.parseAt(start, (parser) =>
    parser.accept('xref') ? parseTable(parser, start) : null,
  );
  if (table === null) return readStreamSection(file, start);
  file.spend('cross-reference entries', table.locations.size);
  if (!table.trailer.has('XRefStm')) return table;
  const supplement = await readStreamSection(file, countOf(table.trailer.get('XRefStm'), 'XRefStm'));
  // An entry of the table comes first (§7.5.8.4). Viewers disagree on whether that holds for a free one.
  for (const [number, location] of supplement.locations)
    if (!table.locations.has(number)) table.locations.set(number, location);
    else if (table.locations.get(number) === null && location !== null)
      throw ambiguous(`object ${number} is listed in a stream, but free in its table`);
  return { ...table, supplement };
}

function addLocation(locations: Map<number, Location>, number: number, location: Location): void {
  if (locations.has(number)) throw malformed(`object ${number} is listed twice`);
  if (number >= 2 ** 23) throw malformed('an overlong object number');
  requireWithin('cross-reference entries', locations.set(number, location).size);
}

/** Some viewers compute where an entry stands. */
const ENTRY_BYTES = 20;

function parseTable(parser: Parser, start: number): Section {
  const locations = new Map<number, Location>();
  while (!parser.accept('trailer')) {
    const first = parser.count();
    const count = parser.count();
    parser.skipSpace();
    for (let number = first; number < first + count; number++) {
      const entry = parser.text(ENTRY_BYTES);
      if (!/^\d{10} \d{5} [fn]( \r| \n|\r\n)$/.test(entry))
        throw malformed('a cross-reference entry is not of 20 bytes');
      const offset = Number(entry.slice(0, 10));
      const generation = Number(entry.slice(11, 16));
      const isInUse = entry[17] === 'n';
      // Viewers take this for a table that should begin at 0, and renumber its entries.
      if (first === 1 && number === 1 && !isInUse) throw ambiguous('a table begins with a free object 1');
      addLocation(locations, number, isInUse ? { offset, generation } : null);
    }
  }
  const trailer = parser.value(null);
  if (!isDictionary(trailer)) throw malformed('a trailer is not a dictionary');
  return { start, end: parser.offset, locations, trailer };
}

export async function readStreamSection(file: PdfFile, start: number): Promise<Section> {
  const { value, end } = await file.objectAt(start, (length) => length);
  if (!isStream(value) || value.dictionary.get('Type') !== 'XRef')
    throw malformed(`no cross-reference section at offset ${start}`);
  const trailer = value.dictionary;
  const counts = (key: string, usual: readonly number[]): readonly number[] => {
    const list = trailer.get(key) ?? usual;
    if (!isList(list)) throw malformed(`/${key} is not an array`);
    return list.map((element) => countOf(element, key));
  };
  const widths = counts('W', []);
  const index = counts('Index', [0, countOf(trailer.get('Size'), 'Size')]);
  if (widths.length !== 3 || widths.some((width) => width > 8) || index.length % 2 !== 0)
    throw malformed('a wrong /W or /Index');
  const data = await file.decode(value);
  let at = 0;
  const readField = (width: number): number => {
    let field = 0;
    for (let i = 0; i < width; i++) field = field * 256 + (data[at++] ?? 0);
    return field;
  };
  const locations = new Map<number, Location>();
  for (let i = 0; i < index.length; i += 2) {
    const [first = 0, count = 0] = index.slice(i, i + 2);
    file.spend('cross-reference entries', count);
    for (let number = first; number < first + count && at <= data.length; number++) {
      const [type, second = 0, third = 0] = widths.map(readField);
      if (type === 1 || widths[0] === 0)
        addLocation(locations, number, { offset: second, generation: third });
      else if (type === 2) addLocation(locations, number, { container: second, index: third });
      else if (type === 0) addLocation(locations, number, null);
      else throw malformed('an unknown type of cross-reference entry');
    }
  }
  if (at !== data.length) throw malformed('a cross-reference stream has the wrong length');
  return { start, end, locations, trailer };
}
