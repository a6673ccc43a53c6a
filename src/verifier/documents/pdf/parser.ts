/** The syntax of PDF (ISO 32000-2 §7.2, §7.3). Viewers mend mistakes in different ways, so this parser mends none. */

import { latin1Of, shortAsciiText } from '#base/bytes.js';
import { malformed, requireWithin } from './errors.js';
import type { Dictionary, Reference, Value } from './objects.js';

const END = -1;
const LF = 0x0a;
const CR = 0x0d;
const PERCENT = 0x25;
const OPEN = 0x28;
const CLOSE = 0x29;
const SLASH = 0x2f;
const LESS = 0x3c;
const GREATER = 0x3e;
const OPEN_ARRAY = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_ARRAY = 0x5d;
const MAX_WORD_BYTES = 1_024;

const REGULAR = 0;
const SPACE = 1;
const DELIMITER = 2;
const classes = Uint8Array.from({ length: 256 }, (_, byte) => {
  const character = String.fromCharCode(byte);
  return '\0\t\n\f\r '.includes(character) ? SPACE : '()<>[]{}/%'.includes(character) ? DELIMITER : REGULAR;
});
const hexDigits = Int8Array.from({ length: 256 }, (_, byte) =>
  '0123456789abcdef'.indexOf(String.fromCharCode(byte).toLowerCase()),
);
const escapes: Readonly<Record<string, number>> = { n: LF, r: CR, t: 9, b: 8, f: 12 };

export const isWhiteSpace = (byte: number): boolean => classes[byte] === SPACE;
export const unescapeName = (name: string): string =>
  name.replace(/#(..)/g, (_, digits: string) => String.fromCharCode(parseInt(digits, 16)));
const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39;
const isOctal = (byte: number): boolean => byte >= 0x30 && byte <= 0x37;

/** Thrown if the parser needs more of the file. There is one instance, because a stack trace would cost more than the parsing. */
export const windowTooSmall = new Error('the parser needs more bytes');

export class Parser {
  valueCount = 0;
  /** Of dictionaries, arrays and strings, which take more memory than other values. */
  containerCount = 0;
  readonly #bytes: Uint8Array;
  readonly #start: number;
  readonly #isComplete: boolean;
  #at = 0;

  /** @param start where the bytes stand in the file @param isComplete no bytes follow them */
  constructor(bytes: Uint8Array, start: number, isComplete: boolean) {
    this.#bytes = bytes;
    this.#start = start;
    this.#isComplete = isComplete;
  }

  get offset(): number {
    return this.#start + this.#at;
  }

  /** Skips white space and comments. @returns the byte after them */
  skipSpace(): number {
    for (let isComment = false; ; this.#at++) {
      const byte = this.#peek();
      if (byte === PERCENT) isComment = true;
      else if (byte === LF || byte === CR) isComment = false;
      else if (byte === END || !(isComment || isWhiteSpace(byte))) return byte;
    }
  }

  /** Consumes the keyword if it comes next. */
  accept(keyword: string): boolean {
    this.skipSpace();
    const before = this.#at;
    if (this.#word() === keyword) return true;
    this.#at = before;
    return false;
  }

  expect(keyword: string): void {
    if (!this.accept(keyword)) this.#fail(`no "${keyword}"`);
  }

  /** The line end between `stream` and its data. */
  expectLineFeed(): void {
    if (this.#peek() === CR) this.#at++;
    if (this.#take() !== LF) this.#fail('no line feed');
  }

  text(length: number): string {
    for (let i = 0; i < length; i++) this.#take();
    return latin1Of(this.#bytes.subarray(this.#at - length, this.#at));
  }

  count(): number {
    this.skipSpace();
    const word = this.#word();
    return /^\d{1,15}$/.test(word) ? Number(word) : this.#fail('no number');
  }

  value(owner: Reference | null, depth = 0): Value {
    requireWithin('levels of nesting', depth);
    requireWithin('values in one object', ++this.valueCount);
    const first = this.skipSpace();
    if (classes[first] === REGULAR) return this.#simpleValue();
    this.#at++;
    if (first === SLASH) return this.#name();
    this.containerCount++;
    if (first === OPEN) return { type: 'string', bytes: this.#literalString(), owner };
    if (first === LESS)
      return this.#peek() === LESS
        ? this.#dictionary(owner, depth)
        : { type: 'string', bytes: this.#hexString(), owner };
    if (first !== OPEN_ARRAY) this.#fail('no value');
    const list: Value[] = [];
    while (this.skipSpace() !== CLOSE_ARRAY) list.push(this.value(owner, depth + 1));
    this.#at++;
    return list;
  }

  #fail(what: string): never {
    throw malformed(`${what} at offset ${this.offset}`);
  }

  #peek(): number {
    if (this.#at < this.#bytes.length) return this.#bytes[this.#at] as number;
    if (this.#isComplete) return END;
    throw windowTooSmall;
  }

  #take(): number {
    const byte = this.#peek();
    if (byte === END) this.#fail('an unfinished object');
    this.#at++;
    return byte;
  }

  #word(): string {
    const from = this.#at;
    while (classes[this.#peek()] === REGULAR)
      if (++this.#at - from > MAX_WORD_BYTES) this.#fail('an overlong word');
    return shortAsciiText(this.#bytes, from, this.#at) ?? latin1Of(this.#bytes.subarray(from, this.#at));
  }

  #simpleValue(): Value {
    const word = this.#word();
    if (word === 'null') return null;
    if (word === 'true' || word === 'false') return word === 'true';
    if (!/^[-+]?(\d{1,40}(\.\d{0,60})?|\.\d{1,60})$/.test(word)) this.#fail('no value');
    const number = Number(word);
    if (word.includes('.')) return Number.isInteger(number) ? { type: 'real', value: number } : number;
    const after = this.#at;
    if (isDigit(word.charCodeAt(0)) && isDigit(this.skipSpace())) {
      const generation = this.#word();
      if (/^\d{1,5}$/.test(generation) && this.accept('R')) {
        // In a viewer, such a number may overflow into that of another object.
        if (number >= 2 ** 31) this.#fail('an overlong object number');
        return { type: 'reference', number, generation: Number(generation) };
      }
    }
    this.#at = after;
    return number;
  }

  #name(): string {
    const word = this.#word();
    if (!word.includes('#')) return word;
    if (/#(00|(?![\da-f]{2}))/i.test(word)) this.#fail('a wrong escape in a name');
    return unescapeName(word);
  }

  #dictionary(owner: Reference | null, depth: number): Dictionary {
    const dictionary = new Map<string, Value>();
    for (this.#at++; this.skipSpace() === SLASH;) {
      this.#at++;
      const key = this.#name();
      if (dictionary.has(key)) this.#fail('a repeated key');
      dictionary.set(key, this.value(owner, depth + 1));
    }
    if (this.#take() !== GREATER || this.#take() !== GREATER) this.#fail('no key');
    return dictionary;
  }

  #hexString(): Uint8Array {
    const from = this.#at;
    const to = this.#bytes.indexOf(GREATER, this.#at);
    this.#at = to === -1 ? this.#bytes.length : to;
    this.#take();
    const bytes = new Uint8Array((to - from + 1) >> 1);
    let digits = 0;
    for (let at = from; at < to; at++) {
      const byte = this.#bytes[at] as number;
      const digit = hexDigits[byte] as number;
      if (digit >= 0)
        bytes[digits >> 1] = (bytes[digits >> 1] as number) | (digits++ & 1 ? digit : digit << 4);
      else if (!isWhiteSpace(byte)) this.#fail('a wrong hexadecimal string');
    }
    return bytes.subarray(0, (digits + 1) >> 1);
  }

  #literalString(): Uint8Array {
    const from = this.#at;
    for (let open = 1; open > 0;) {
      const byte = this.#take();
      if (byte === BACKSLASH) this.#take();
      else if (byte === OPEN) open++;
      else if (byte === CLOSE) open--;
    }
    const to = this.#at - 1;
    const bytes = new Uint8Array(to - from);
    let length = 0;
    for (this.#at = from; this.#at < to;) {
      const byte = this.#take();
      const decoded = byte === BACKSLASH ? this.#escape() : byte;
      if (decoded !== null) bytes[length++] = decoded;
    }
    this.#at++;
    return length === bytes.length ? bytes : bytes.slice(0, length);
  }

  /** @returns null for an escaped line end, which only continues the string */
  #escape(): number | null {
    const byte = this.#take();
    if (byte === CR && this.#peek() === LF) this.#at++;
    if (byte === CR || byte === LF) return null;
    if (!isOctal(byte)) return escapes[String.fromCharCode(byte)] ?? byte;
    let code = byte & 7;
    for (let digits = 1; digits < 3 && isOctal(this.#peek()); digits++) code = code * 8 + (this.#take() & 7);
    return code;
  }
}
