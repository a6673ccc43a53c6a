/** The objects of a PDF as they were when the file had a given length. Every method may throw `PdfError`. */

import { readSections, readStartXref, type Location, type Section } from './cross-references.js';
import { Decryption, type Decrypter } from './decryption.js';
import { ambiguous, malformed, requireWithin } from './errors.js';
import type { IndirectObject, ObjectStream, PdfFile } from './file.js';
import {
  countOf,
  isDictionary,
  isList,
  isReference,
  isStream,
  isString,
  latin1,
  type Dictionary,
  type Entry,
  type List,
  type PdfString,
  type Stream,
  type Value,
} from './objects.js';
import { Parser } from './parser.js';

/** A look-up awaits, which takes longer than reading a value. */
const LOOK_UP_STEPS = 5;
/** Setting up a cipher. */
const DECRYPTION_STEPS = 100;

export class Revision {
  readonly file: PdfFile;
  readonly end: number;
  /** The newest first. */
  readonly sections: readonly Section[];
  readonly trailer: Dictionary;
  /** That of the last revision, since viewers apply it to the objects of all. Null if the file is not encrypted. */
  readonly decryption: Decryption | null;
  /** By the span of their data. All revisions share them. */
  readonly #objectStreams: Map<string, ObjectStream>;
  readonly #containers = new Map<number, ObjectStream>();
  /** What `locate` has found, because a search passes a section for each later revision. */
  readonly #locations = new Map<number, Location>();

  private constructor(
    file: PdfFile,
    end: number,
    sections: readonly Section[],
    decryption: Decryption | null,
    objectStreams = new Map<string, ObjectStream>(),
  ) {
    if (sections[0] === undefined) throw malformed('it has no cross-reference section');
    if (sections.some((section) => Math.max(section.end, section.supplement?.end ?? 0) > end))
      throw malformed('a cross-reference section lies outside its revision');
    this.file = file;
    this.end = end;
    this.sections = sections;
    this.trailer = sections[0].trailer;
    this.decryption = decryption;
    this.#objectStreams = objectStreams;
  }

  /** The revision that viewers show. */
  static async last(file: PdfFile): Promise<Revision> {
    const { size } = file.source;
    const newest = await readStartXref(file, size);
    if (newest === null) throw malformed('its last bytes are not the end of a revision');
    const sections = await readSections(file, newest);
    if (sections[0]?.trailer.has('Encrypt') !== true) return new Revision(file, size, sections, null);
    const locked = new Revision(file, size, sections, Decryption.locked);
    // The strings of a catalog inside the trailer would have no key.
    if (!isReference(locked.trailer.get('Root'))) throw malformed('/Root is not a reference');
    return new Revision(file, size, sections, await Decryption.of(locked.trailer, locked.#resolve));
  }

  /** The revision that ends at `end`, on which this one must build. */
  async earlier(end: number): Promise<Revision> {
    const newest = await readStartXref(this.file, end);
    if (newest === null) throw malformed('the stamp does not end where a revision ends');
    const index = this.sections.findIndex(({ start }) => start === newest);
    if (index === -1) throw ambiguous('they do not build on the stamped revision');
    return this.upTo(index, end);
  }

  /** The revision whose newest section is the one with this index. */
  upTo(index: number, end: number): Revision {
    return new Revision(this.file, end, this.sections.slice(index), this.decryption, this.#objectStreams);
  }

  locate(number: number): Location {
    const known = this.#locations.get(number);
    this.file.spend('steps', known === undefined ? 1 + (this.sections.length >> 3) : 1);
    if (known !== undefined) return known;
    for (const { locations } of this.sections) {
      const location = locations.get(number);
      if (location === undefined) continue;
      this.#locations.set(number, location);
      return location;
    }
    return null;
  }

  /** Follows a reference. A missing entry or object is null. */
  async resolve(value: Entry, depth = 0): Promise<Value> {
    this.file.spend('steps', LOOK_UP_STEPS);
    if (!isReference(value)) return value ?? null;
    requireWithin('levels of nesting', depth);
    const { number, generation } = value;
    const location = this.locate(number);
    if (location === null) return null;
    if (number >= countOf(this.trailer.get('Size'), 'Size'))
      throw malformed(`object ${number} lies beyond /Size`);
    if (generation !== ('offset' in location ? location.generation : 0))
      throw malformed(`object ${number} has another generation`);
    const object =
      'offset' in location
        ? (await this.plainObject(number, depth)).value
        : this.file.member(await this.objectStream(location.container, depth), location.index, number);
    if (isReference(object)) throw ambiguous(`object ${number} is only a reference`);
    return object;
  }

  readonly #resolve = (value: Entry): Promise<Value> => this.resolve(value);

  /** @returns null if the string cannot be decrypted */
  plainBytes(string: PdfString): Uint8Array | null {
    if (this.decryption === null) return string.bytes;
    this.file.spend('steps', DECRYPTION_STEPS);
    this.file.spendOnBytes(string.bytes.length);
    return this.decryption.string(string);
  }

  /** Anything but a string is an empty one. @returns null if the string cannot be decrypted */
  async text(value: Entry): Promise<string | null> {
    const resolved = await this.resolve(value);
    if (!isString(resolved)) return '';
    const bytes = this.plainBytes(resolved);
    return bytes && latin1.decode(bytes);
  }

  /** For a stream of an encrypted file. @returns null if the stream cannot be decrypted */
  async decrypter(stream: Stream): Promise<Decrypter | null> {
    this.file.spend('steps', DECRYPTION_STEPS);
    return (await this.decryption?.decrypter(stream, this.#resolve)) ?? null;
  }

  /** A missing dictionary is an empty one. */
  async dictionary(value: Entry): Promise<Dictionary> {
    const resolved = (await this.resolve(value)) ?? new Map<string, Value>();
    if (!isDictionary(resolved)) throw malformed('another object stands in place of a dictionary');
    return resolved;
  }

  /** A missing array is an empty one. */
  async list(value: Entry): Promise<List> {
    const resolved = (await this.resolve(value)) ?? [];
    if (!isList(resolved)) throw malformed('another object stands in place of an array');
    this.file.spend('steps', resolved.length);
    return resolved;
  }

  /** An object that is not in an object stream. */
  async plainObject(number: number, depth = 0): Promise<IndirectObject> {
    const location = this.locate(number);
    if (location !== null && 'offset' in location) {
      const object = await this.file.objectAt(location.offset, (length) => this.resolve(length, depth + 1));
      if (object.number === number && object.generation === location.generation && object.end <= this.end)
        return object;
    }
    throw malformed(`object ${number} is not where it is listed`);
  }

  async objectStream(number: number, depth = 0): Promise<ObjectStream> {
    const known = this.#containers.get(number);
    if (known !== undefined) return known;
    const { value, generation } = await this.plainObject(number, depth);
    if (!isStream(value) || value.dictionary.get('Type') !== 'ObjStm' || generation !== 0)
      throw malformed(`object ${number} is not an object stream`);
    const decrypt = await this.decryption?.wholeDecrypter(value, (entry) => this.resolve(entry, depth + 1));
    const span = `${value.start} ${value.end}`;
    const stream =
      this.#objectStreams.get(span) ??
      indexObjectStream(span, value.dictionary, await this.file.decode(value, decrypt));
    this.#objectStreams.set(span, stream);
    this.#containers.set(number, stream);
    return stream;
  }
}

/** Viewers find a member by its index, its number or its turn, so all three must agree. */
function indexObjectStream(span: string, dictionary: Dictionary, data: Uint8Array): ObjectStream {
  const count = countOf(dictionary.get('N'), 'N');
  const first = countOf(dictionary.get('First'), 'First');
  requireWithin('values in one object', count);
  const parser = new Parser(data.subarray(0, first), 0, true);
  const numbers: number[] = [];
  const offsets: number[] = [];
  for (let i = 0; i < count; i++) {
    numbers.push(parser.count());
    offsets.push(first + parser.count());
  }
  const hasGap = new Parser(data.subarray(first, offsets[0]), 0, true).skipSpace() >= 0;
  if (
    hasGap ||
    new Set(numbers).size !== count ||
    offsets.some((offset, i) => offset <= (offsets[i - 1] ?? -1))
  )
    throw malformed('an object stream has a wrong index');
  return { span, data, numbers, offsets };
}
