/** Compares the object graphs of two revisions of a PDF for strict equality. The exemptions are in ./allowed-changes.ts. */

import { equalBytes } from '#base/bytes.js';
import type { Decryption } from './decryption.js';
import { ambiguous, requireWithin, sharedFontAdded, type PdfError } from './errors.js';
import {
  isDictionary,
  isList,
  isReference,
  isSameReference,
  isStream,
  isString,
  numberOf,
  visitValues,
  type Dictionary,
  type Entry,
  type PdfString,
  type Reference,
  type Stream,
  type Value,
} from './objects.js';
import type { Revision } from './revision.js';

/**
 * Under these keys, and in arrays, a reference only points at a page, a field or the catalog. Under any other key the same dictionary may
 * serve as something else: as `/XObject`, the catalog would make its `/Metadata` a picture on the page.
 */
const LINK_KEYS = new Set([null, 'P', 'Pg', 'Page', 'Pages', 'Parent', 'Obj', 'Data', 'T']);
/** Where real numbers are expected, `1` and `1.0` are the same to every viewer. */
const REAL_KEYS = /Box$|^(Rect|Matrix|UserUnit|CA|ca|LW|BC|BG|C|Border|OpenAction|Dest)$/;

/** The object that lists the fonts of the form: the list itself, or the resources that hold it under `/Font`. */
export interface FormFonts {
  readonly number: number;
  readonly isFontList: boolean;
}

export interface EqualityOptions {
  /** The objects that the caller compares by rules of their own. */
  readonly linkTargets?: ReadonlySet<number>;
  /** The optional content groups, of which an equal copy is not the same. */
  readonly layers?: ReadonlySet<number>;
  /** A further font in this object makes equality uncertain instead of false. */
  readonly formFonts?: FormFonts | null;
  /** For the entries of the trailer, which are not encrypted even in an encrypted file. */
  readonly isNeverEncrypted?: boolean;
}

export class GraphEquality {
  /** Why equality is not certain. It does not end the walk, since a real difference is the better answer. */
  uncertainty: PdfError | null = null;
  /** The objects that were reached in both revisions, as `idOf` gives them. */
  readonly #reached = new Set<number>();
  readonly #pending: Reference[] = [];
  readonly #before: Revision;
  readonly #after: Revision;
  readonly #linkTargets: ReadonlySet<number>;
  readonly #layers: ReadonlySet<number>;
  readonly #formFonts: FormFonts | null;
  readonly #decryption: Decryption | null;

  constructor(before: Revision, after: Revision, options: EqualityOptions = {}) {
    this.#before = before;
    this.#after = after;
    this.#linkTargets = options.linkTargets ?? new Set();
    this.#layers = options.layers ?? new Set();
    this.#formFonts = options.formFonts ?? null;
    this.#decryption = options.isNeverEncrypted === true ? null : after.decryption;
  }

  hasReached(reference: Reference): boolean {
    return this.#reached.has(idOf(reference));
  }

  /** Whether the values, and all that they refer to, are equal. After a false, the instance is of no further use. */
  async areEqual(a: Entry, b: Entry, key: string | null): Promise<boolean> {
    if (!(await this.#compare(a, b, key, key ?? '', 0))) return false;
    // A list in place of recursion, because outlines and threads are chains of any length.
    for (let next = this.#pending.pop(); next !== undefined; next = this.#pending.pop()) {
      const old = await this.#before.resolve(next);
      let current = this.#isUntouched(next.number) ? old : await this.#after.resolve(next);
      if (current !== old && next.number === this.#formFonts?.number)
        current = await this.#withoutAddedFonts(old, current, this.#formFonts);
      if (!(await this.#compare(old, current, null, '', 0))) return false;
    }
    return true;
  }

  /** Only the contents of the pages could show that they do not use an added font, and contents are never parsed. */
  async #withoutAddedFonts(old: Value, current: Value, { isFontList }: FormFonts): Promise<Value> {
    if (!isDictionary(old) || !isDictionary(current)) return current;
    const oldFonts = isFontList ? old : (old.get('Font') ?? new Map<string, Value>());
    const fonts = isFontList ? current : await this.#after.resolve(current.get('Font'));
    if (!isDictionary(oldFonts) || !isDictionary(fonts)) return current;
    const kept = new Map(fonts);
    for (const [name, font] of fonts)
      if (!oldFonts.has(name) && isDictionary(await this.#after.resolve(font))) kept.delete(name);
    if (kept.size === fonts.size) return current;
    this.uncertainty ??= sharedFontAdded();
    if (isFontList) return kept;
    const resources = new Map(current).set('Font', kept);
    if (!old.has('Font') && kept.size === 0) resources.delete('Font');
    return resources;
  }

  /** An object stream can be replaced without a new entry for its members. */
  #isUntouched(number: number): boolean {
    const location = this.#before.locate(number);
    if (location !== this.#after.locate(number)) return false;
    return location === null || 'offset' in location;
  }

  readonly #follow = (value: Entry, key: string | null): void => {
    this.#before.file.spend('steps', 1);
    if (!isReference(value) || this.hasReached(value)) return;
    if (this.#linkTargets.has(value.number) && LINK_KEYS.has(key)) return;
    requireWithin('cross-reference entries', this.#reached.add(idOf(value)).size);
    this.#pending.push(value);
  };

  /** @param nearestKey the key of the value, or that of its array */
  async #compare(
    a: Entry,
    b: Entry,
    key: string | null,
    nearestKey: string,
    depth: number,
  ): Promise<boolean> {
    requireWithin('levels of nesting', depth);
    this.#before.file.spend('steps', 1);
    if (a === b || isSameReference(a, b)) {
      visitValues(a, this.#follow, key);
      return true;
    }
    if (isReference(a) || isReference(b)) {
      // Writers move values into objects of their own, and back.
      if (this.#hasIdentity(a) || this.#hasIdentity(b)) return false;
      const old = await this.#before.resolve(a);
      const current = await this.#after.resolve(b);
      if (isStream(old)) this.uncertainty ??= ambiguous('a stream was replaced by a copy');
      return this.#compare(
        a === undefined ? a : old,
        b === undefined ? b : current,
        key,
        nearestKey,
        depth + 1,
      );
    }
    if (isList(a) && isList(b)) {
      if (a.length !== b.length) return false;
      for (const [i, element] of a.entries())
        if (!(await this.#compare(element, b[i], null, nearestKey, depth + 1))) return false;
      return true;
    }
    if (isDictionary(a) && isDictionary(b)) {
      for (const name of keysOf(a, b)) {
        const old = a.get(name);
        const current = b.get(name);
        const isSignature = name === 'Contents' && a.has('ByteRange') && isString(old) && isString(current);
        const isEqual = isSignature
          ? this.#areEqualSignatures(old, current)
          : await this.#compare(old, current, name, name, depth + 1);
        if (!isEqual) return false;
      }
      return true;
    }
    if (isStream(a) && isStream(b))
      return (
        (await this.#compare(a.dictionary, b.dictionary, null, '', depth + 1)) &&
        (await this.#haveEqualData(a, b))
      );
    return this.#compareSimple(a, b, nearestKey);
  }

  #compareSimple(a: Entry, b: Entry, nearestKey: string): boolean {
    if (isString(a) && isString(b)) return this.#areEqualStrings(a, b);
    if (a == null && b == null) this.uncertainty ??= ambiguous('a null entry was added or removed');
    else if (numberOf(a) === null || numberOf(a) !== numberOf(b)) return false;
    else if (typeof a !== typeof b && !REAL_KEYS.test(nearestKey))
      this.uncertainty ??= ambiguous('a number changed between integer and real');
    return true;
  }

  #hasIdentity(value: Entry): boolean {
    return isReference(value) && (this.#linkTargets.has(value.number) || this.#layers.has(value.number));
  }

  /** Equal bytes mean the same only under the same key, and AES gives other bytes each time that the same text is written. */
  #areEqualStrings(a: PdfString, b: PdfString): boolean {
    this.#before.file.spendOnBytes(a.bytes.length);
    if (this.#haveSameKey(a, b) && equalBytes(a.bytes, b.bytes)) return true;
    if (this.#decryption === null) return false;
    const old = this.#before.plainBytes(a);
    const current = this.#after.plainBytes(b);
    return old === null || current === null ? this.#mayBeEqual() : equalBytes(old, current);
  }

  /** The `/Contents` of a signature is not encrypted. But an annotation can pose as a signature, and then a viewer decrypts it. */
  #areEqualSignatures(a: PdfString, b: PdfString): boolean {
    this.#before.file.spendOnBytes(a.bytes.length);
    return equalBytes(a.bytes, b.bytes) && (this.#haveSameKey(a, b) || this.#mayBeEqual());
  }

  async #haveEqualData(a: Stream, b: Stream): Promise<boolean> {
    const { file } = this.#before;
    if (this.#haveSameKey(a, b) && (await file.haveEqualData(a, b))) return true;
    if (this.#decryption === null) return false;
    const old = await this.#before.decrypter(a);
    const current = await this.#after.decrypter(b);
    return old === null || current === null ? this.#mayBeEqual() : file.haveEqualData(a, b, old, current);
  }

  #haveSameKey(a: PdfString | Stream, b: PdfString | Stream): boolean {
    return this.#decryption === null || a.owner === b.owner || isSameReference(a.owner, b.owner);
  }

  /** For what cannot be decrypted. */
  #mayBeEqual(): true {
    this.uncertainty ??= this.#decryption?.failure() ?? null;
    return true;
  }
}

export const idOf = ({ number, generation }: Reference): number => generation * 2 ** 31 + number;

export const keysOf = (a: Dictionary, b: Dictionary): ReadonlySet<string> =>
  new Set([...a.keys(), ...b.keys()]);
