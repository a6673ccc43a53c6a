/** The objects of a PDF (ISO 32000-2 §7.3). A name is a JavaScript string, without its slash. */

import { malformed } from './errors.js';

export type Value =
  | null
  | boolean
  | number
  | WholeReal
  | string
  | PdfString
  | Reference
  | List
  | Dictionary
  | Stream;
export type List = readonly Value[];
export type Dictionary = ReadonlyMap<string, Value>;

/** Such as `90.0`, which some viewers ignore where they expect an integer. */
export interface WholeReal {
  readonly type: 'real';
  readonly value: number;
}

export interface PdfString {
  readonly type: 'string';
  readonly bytes: Uint8Array;
  /** The enclosing object, under whose key the string is encrypted. Null in a trailer or an object stream, where no string has a key. */
  readonly owner: Reference | null;
}

export interface Reference {
  readonly type: 'reference';
  readonly number: number;
  readonly generation: number;
}

/** Its data stays in the file, from `start` up to `end`. */
export interface Stream {
  readonly type: 'stream';
  readonly owner: Reference;
  readonly dictionary: Dictionary;
  readonly start: number;
  readonly end: number;
}

/** What a dictionary has under a key. */
export type Entry = Value | undefined;

/** Gives one character for each byte, so that regular expressions can search a file. */
export const latin1: { decode(bytes: Uint8Array): string } = new TextDecoder('latin1');

const typeOf = (value: Entry): string | null =>
  typeof value === 'object' && value !== null && 'type' in value ? value.type : null;

export const isList = (value: Entry): value is List => Array.isArray(value);
export const isDictionary = (value: Entry): value is Dictionary => value instanceof Map;
export const isReference = (value: Entry): value is Reference => typeOf(value) === 'reference';
export const isStream = (value: Entry): value is Stream => typeOf(value) === 'stream';
export const isString = (value: Entry): value is PdfString => typeOf(value) === 'string';

export const numberOf = (value: Entry): number | null =>
  typeof value === 'number' ? value : typeOf(value) === 'real' ? (value as WholeReal).value : null;

export const isSameReference = (a: Entry, b: Entry): boolean =>
  isReference(a) && isReference(b) && a.number === b.number && a.generation === b.generation;

/** @throws PdfError unless the value is an integer that is not negative */
export function countOf(value: Entry, key: string): number {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
  throw malformed(`/${key} is not a count`);
}

/** Visits the value and all that it contains directly. An element of an array has no key. */
export function visitValues(
  value: Entry,
  visit: (value: Entry, key: string | null) => void,
  key: string | null = null,
): void {
  visit(value, key);
  if (isList(value)) for (const element of value) visitValues(element, visit);
  else if (isDictionary(value)) for (const [name, entry] of value) visitValues(entry, visit, name);
  else if (isStream(value)) visitValues(value.dictionary, visit);
}
