/**
 * Checks every byte that was appended to a PDF after a stamp. A viewer that meets a syntax error ignores the cross-references, and uses
 * whatever looks like an object. So later revisions may hold neither such an error nor hidden objects for that viewer to find.
 */

import { latin1Of } from '#base/bytes.js';
import { CHUNK_BYTES } from '../source.js';
import { isSameLocation, readStreamSection, type Section, type Span } from './cross-references.js';
import { idOf, type GraphEquality } from './equality.js';
import { ambiguous, malformed, requireWithin, unexplained } from './errors.js';
import type { PdfFile } from './file.js';
import {
  countOf,
  isReference,
  isSameReference,
  isStream,
  latin1,
  visitValues,
  type Entry,
  type Reference,
} from './objects.js';
import type { Revision } from './revision.js';

/** The keyword of an object or of a trailer. Its surroundings count, since sentences and random bytes spell these words too. */
const KEYWORD =
  /obj(?=[\s\0\d<[(/%])(?<=([\s\0+-]\d{1,16}|[\r\n]|[\s\0\d]{16})[\s\0]{0,16}obj)|trailer(?![\s\0]{0,16}([^<%\s\0]|<\/))/g;
const KEYWORD_CONTEXT_BYTES = 64;

/** The bytes of a PDF up to its last revision. What a section adds is read once, however many stamps lie before that section. */
export class AppendedBytes {
  readonly #last: Revision;
  readonly #spans = new Map<Section, readonly Span[]>();
  /** The stretches between objects that hold only markers, as `START END`. */
  readonly #cleanGaps = new Set<string>();
  /** The last count of keywords, from that offset to the end of the file. */
  #keywords: { readonly start: number; readonly count: number } | null = null;

  constructor(last: Revision) {
    this.#last = last;
  }

  /** @throws PdfError */
  async explainAfter(before: Revision): Promise<void> {
    const after = this.#last;
    const { file } = after;
    // A viewer trusts the hints of a linearised file only while the file has the length that they state.
    const head = latin1Of(await file.read(0, 1_024));
    if (head.includes('/Linearized') && Number(/\/L\s+(\d+)/.exec(head)?.[1]) === after.end)
      throw ambiguous('the stamped revision states the later length');
    // A viewer looks no further for the last revision. It then repairs the file, and may choose an object that was replaced.
    if (!latin1Of(await file.read(after.end - 1_024, after.end)).includes('startxref'))
      throw ambiguous('too much white space after the last revision');
    const ends = new Map<number, number>();
    for (const [index, section] of after.sections.slice(0, -before.sections.length).entries())
      for (const { start, end } of await this.#spansOf(section, index))
        ends.set(start, Math.max(end, ends.get(start) ?? 0));
    file.spend('steps', ends.size);
    let offset = before.end;
    for (const [start, end] of [...ends].sort(([a], [b]) => a - b)) {
      // Some writers point at the line end before an object.
      if (start < offset && start < (await file.trimEnd(offset)))
        throw ambiguous(`the bytes at offset ${start} are used twice`);
      await this.#requireCleanGap(offset, start);
      offset = end;
    }
    const end = await file.trimEnd(after.end);
    await this.#requireCleanGap(offset, end);
    if ((await this.#countKeywords(before.end, end)) > ends.size)
      throw ambiguous('an object within another, or in a comment');
  }

  async #spansOf(section: Section, index: number): Promise<readonly Span[]> {
    const last = this.#last;
    const spans =
      this.#spans.get(section) ??
      (await readSpans(section, last.upTo(index, last.end), last.upTo(index + 1, last.end)));
    this.#spans.set(section, spans);
    return spans;
  }

  /** Reads only the bytes between this start and that of the last count. */
  async #countKeywords(start: number, end: number): Promise<number> {
    const { file } = this.#last;
    const known = this.#keywords ?? { start: end, count: 0 };
    const gained = await countKeywords(file, start, known.start);
    const lost = await countKeywords(file, known.start, start);
    this.#keywords = { start, count: known.count + gained - lost };
    return this.#keywords.count;
  }

  async #requireCleanGap(start: number, end: number): Promise<void> {
    const gap = `${start} ${end}`;
    if (this.#cleanGaps.has(gap)) return;
    await requireOnlyMarkers(this.#last.file, start, end);
    this.#cleanGaps.add(gap);
  }
}

/** Where the section and the objects that it adds stand. */
async function readSpans(section: Section, revision: Revision, previous: Revision): Promise<readonly Span[]> {
  const spans: Span[] = [section];
  const { supplement } = section;
  const isKnown = previous.sections.some((older) => older.supplement?.start === supplement?.start);
  if (supplement !== undefined && !isKnown) spans.push(supplement);
  const previousStart = previous.sections[0]?.start ?? 0;
  if (countOf(revision.trailer.get('Size'), 'Size') < countOf(previous.trailer.get('Size'), 'Size'))
    throw malformed('/Size shrinks');
  for (const [number, location] of section.locations) {
    if (location === null || !('offset' in location) || isSameLocation(location, previous.locate(number)))
      continue;
    const { value, end } = await revision.plainObject(number);
    // A cross-reference stream may be listed only by the next section.
    if (location.offset === previousStart) continue;
    if (location.offset < previousStart || location.offset > section.start)
      throw ambiguous(`object ${number} lies outside its revision`);
    spans.push({ start: location.offset, end });
    if (!isStream(value)) continue;
    const type = await revision.resolve(value.dictionary.get('Type'));
    if (type === 'XRef' && ![section.start, supplement?.start].includes(location.offset))
      await requireCopyOf(section, revision.file, location.offset);
    if (type !== 'ObjStm') continue;
    for (const member of (await revision.objectStream(number)).numbers) {
      const listed = section.locations.get(member);
      if (listed == null || 'offset' in listed || listed.container !== number)
        throw unexplained(location.offset);
    }
  }
  return spans;
}

/** In a hybrid file, PDFBox writes each section both as a table and as a stream to which nothing refers. */
async function requireCopyOf({ trailer, locations }: Section, file: PdfFile, offset: number): Promise<void> {
  const copy = await readStreamSection(file, offset);
  const isCopy =
    ['Root', 'Encrypt', 'Prev'].every(
      (key) =>
        copy.trailer.get(key) === trailer.get(key) ||
        isSameReference(copy.trailer.get(key), trailer.get(key)),
    ) && [...copy.locations].every(([number, location]) => isSameLocation(location, locations.get(number)));
  if (!isCopy) throw unexplained(offset);
}

/** Between objects stand only white space, comments, and the `startxref` that ends a revision. */
async function requireOnlyMarkers(file: PdfFile, start: number, end: number): Promise<void> {
  if (start >= end) return;
  requireWithin('bytes in one object', end - start);
  const text = latin1.decode(await file.read(start, end));
  if (/[^\0\t\n\f\r ]/.test(text.replace(/%[^\r\n]*|startxref[ \r\n]+\d+/g, ''))) throw unexplained(start);
}

async function countKeywords(file: PdfFile, start: number, end: number): Promise<number> {
  let count = 0;
  for (let at = start; at < end; at += CHUNK_BYTES) {
    const from = Math.max(0, at - KEYWORD_CONTEXT_BYTES);
    const to = Math.min(end, at + CHUNK_BYTES);
    for (const { index } of latin1
      .decode(await file.read(from, to + KEYWORD_CONTEXT_BYTES))
      .matchAll(KEYWORD))
      if (from + index >= at && from + index < to) count++;
  }
  return count;
}

/** Reads what the comparison has left out. An object may be missing only if the stamped revision misses it too. @throws PdfError */
export async function readRemainingObjects(
  before: Revision,
  after: Revision,
  equality: GraphEquality,
): Promise<void> {
  const missing = await missingObjects(after, equality);
  const missingBefore = missing.size > 0 ? await missingObjects(before, equality) : missing;
  for (const number of missing)
    if (!missingBefore.has(number)) throw malformed(`object ${number} is missing`);
}

async function missingObjects(revision: Revision, equality: GraphEquality): Promise<ReadonlySet<number>> {
  const references = new Map<number, Reference>();
  const follow = (value: Entry): void => {
    if (isReference(value) && !equality.hasReached(value))
      requireWithin('cross-reference entries', references.set(idOf(value), value).size);
  };
  const missing = new Set<number>();
  for (const key of ['Root', 'Info', 'ID']) visitValues(revision.trailer.get(key), follow);
  for (const reference of references.values())
    if (revision.locate(reference.number) === null) missing.add(reference.number);
    else visitValues(await revision.resolve(reference), follow);
  return missing;
}
