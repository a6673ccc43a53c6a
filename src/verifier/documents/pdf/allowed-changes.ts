/**
 * Defines the changes that a later revision of a PDF may make in order to stamp, sign or add validation data
 * (docs/reference/pdf-revisions.md). Everything else must be equal in both revisions. A rule exempts a key of a dictionary, never an
 * object: an object that the pages use is always compared, even if an exempt key also refers to it.
 */

import type { Reason } from '#evidence/reasons/reason.js';
import type { Addition } from '#evidence/reasons/table.js';
import { GraphEquality, idOf, keysOf, type FormFonts } from './equality.js';
import { ambiguous, requireWithin } from './errors.js';
import {
  isDictionary,
  isReference,
  isSameReference,
  numberOf,
  type Dictionary,
  type Entry,
  type List,
  type Reference,
} from './objects.js';
import { isRounded, PAGE_BOXES, readBox } from './page-boxes.js';
import { unescapeName } from './parser.js';
import type { Revision } from './revision.js';
import { readField, readStructure, type Structure } from './structure.js';

/** What the later revisions of a PDF added, without changing the document. */
/** Whether an entry may change from the first value to the second. */
type Rule = (a: Entry, b: Entry) => Promise<boolean> | boolean;

const anyChange: Rule = () => true;
const SIGNING_RULES = Object.fromEntries(
  ['V', 'AP', 'AS', 'MK', 'DA', 'F', 'Ff', 'Lock'].map((key) => [key, anyChange]),
);

/** A field without any of these only reserves a place, in which a viewer invites its user to sign. */
const DRAWING_KEYS = ['AP', 'MK', 'BS', 'Border'];

const numbersOf = (list: readonly Entry[]): Set<number> =>
  new Set(list.filter(isReference).map(({ number }) => number));

/**
 * Comes before any other comparison, because both revisions are read with the key of the last one. The first half of the `/ID` goes into
 * that key. @throws PdfError
 */
export async function findEncryptionDifference(before: Revision, after: Revision): Promise<Reason | null> {
  const old = before.trailer.get('Encrypt');
  const current = after.trailer.get('Encrypt');
  if (old === undefined && current === undefined) return null;
  const equality = new GraphEquality(before, after, { isNeverEncrypted: true });
  const firstId = async (revision: Revision): Promise<Entry> =>
    (await revision.list(revision.trailer.get('ID')))[0];
  const isSame =
    (await equality.areEqual(old, current, 'Encrypt')) &&
    (await equality.areEqual(await firstId(before), await firstId(after), null));
  if (!isSame) return { code: 'ENCRYPTION_DIFFERS' };
  if (equality.uncertainty !== null) throw equality.uncertainty;
  return null;
}

async function findFormFonts(revision: Revision, catalog: Dictionary): Promise<FormFonts | null> {
  const entry = (await revision.dictionary(catalog.get('AcroForm'))).get('DR');
  const resources = await revision.resolve(entry);
  const fonts = isDictionary(resources) ? resources.get('Font') : null;
  if (isReference(fonts)) return { number: fonts.number, isFontList: true };
  return isReference(entry) ? { number: entry.number, isFontList: false } : null;
}

export class Comparison {
  readonly additions = new Set<Addition>();
  readonly equality: GraphEquality;
  readonly #before: Revision;
  readonly #after: Revision;
  readonly #structure: Structure;
  readonly #signedEnds: ReadonlySet<number>;
  /** A field is listed both by its page and by the form. */
  readonly #addedFields = new Set<number>();

  private constructor(
    before: Revision,
    after: Revision,
    structure: Structure,
    layers: List,
    formFonts: FormFonts | null,
    signedEnds: ReadonlySet<number>,
  ) {
    const { pages, pageNodes, extensibleFields } = structure;
    const linkTargets = numbersOf([before.trailer.get('Root'), ...pages, ...pageNodes, ...extensibleFields]);
    this.equality = new GraphEquality(before, after, { linkTargets, layers: numbersOf(layers), formFonts });
    this.#before = before;
    this.#after = after;
    this.#structure = structure;
    this.#signedEnds = signedEnds;
  }

  static async of(before: Revision, after: Revision, signedEnds: ReadonlySet<number>): Promise<Comparison> {
    const catalog = await before.dictionary(before.trailer.get('Root'));
    const layers = await before.list((await before.dictionary(catalog.get('OCProperties'))).get('OCGs'));
    return new Comparison(
      before,
      after,
      await readStructure(before),
      layers,
      await findFormFonts(before, catalog),
      signedEnds,
    );
  }

  /** @returns the first difference that no rule allows, or null @throws PdfError */
  async findDifference(): Promise<Reason | null> {
    const old = this.#before.trailer;
    const current = this.#after.trailer;
    const { pages, pageNodes, extensibleFields } = this.#structure;
    const nodeRules = { ...this.#boxRules, ITXT: anyChange };
    const pageRules = { ...this.#boxRules, Annots: this.#gainsOnlySignatures };
    for (const node of pageNodes)
      if (!(await this.#follows(nodeRules, node, node))) return { code: 'PAGE_TREE_DIFFERS' };
    for (const [i, page] of pages.entries())
      if (!(await this.#follows(pageRules, page, page))) return { code: 'PAGE_DIFFERS', page: i + 1 };
    for (const field of extensibleFields)
      if (!(await this.#isAtMostSigned(field))) return { code: 'FORM_DIFFERS' };
    if (!(await this.#hasSameEmbeddedCopy())) return { code: 'CATALOG_DIFFERS' };
    const root = old.get('Root');
    const [a, b] = await this.#dictionaries(root, current.get('Root'));
    if (!isSameReference(a.get('Pages'), b.get('Pages'))) return { code: 'PAGE_TREE_DIFFERS' };
    if (!(await this.#hasSameForm(a.get('AcroForm'), b.get('AcroForm')))) return { code: 'FORM_DIFFERS' };
    const catalogRules = {
      AcroForm: anyChange,
      Extensions: anyChange,
      Version: anyChange,
      ITXT: anyChange,
      DSS: this.#adds('validationData'),
      Metadata: this.#adds('metadata'),
    };
    await this.#adds('metadata')(old.get('Info'), current.get('Info'));
    if (!(await this.#follows(catalogRules, root, current.get('Root')))) return { code: 'CATALOG_DIFFERS' };
    // If the catalog has moved, links still lead to its old number.
    const hasMoved = !isSameReference(root, current.get('Root'));
    return hasMoved && !(await this.#follows(catalogRules, root, root)) ? { code: 'CATALOG_DIFFERS' } : null;
  }

  /**
   * LibreOffice opens the copy of the document that `/AdditionalStreams` names, in place of the pages. It may
   * take that entry from any trailer. A signing program may leave the entry out of its own trailer.
   */
  async #hasSameEmbeddedCopy(): Promise<boolean> {
    const copiesOf = ({ sections }: Revision): readonly Entry[] =>
      sections.map(({ trailer }) => trailer.get('AdditionalStreams')).filter((entry) => entry !== undefined);
    const stamped = copiesOf(this.#before);
    const current = copiesOf(this.#after);
    const added = current.slice(0, current.length - stamped.length);
    for (const entry of [stamped[0], ...added])
      if (!(await this.equality.areEqual(stamped[0], entry, null))) return false;
    return true;
  }

  async #dictionaries(a: Entry, b: Entry): Promise<readonly [Dictionary, Dictionary]> {
    return [await this.#before.dictionary(a), await this.#after.dictionary(b)];
  }

  /** Compares two dictionaries. An entry without a rule must be equal. */
  async #follows(rules: Readonly<Record<string, Rule>>, a: Entry, b: Entry): Promise<boolean> {
    const [old, current] = await this.#dictionaries(a, b);
    for (const key of keysOf(old, current)) {
      const rule = Object.hasOwn(rules, key) ? rules[key] : undefined;
      const values = [old.get(key), current.get(key)] as const;
      if (!(await (rule?.(...values) ?? this.equality.areEqual(...values, key)))) return false;
    }
    return true;
  }

  /** Allows any change, and notes that there was one. */
  #adds(addition: Addition): Rule {
    return async (a, b) => {
      const equality = new GraphEquality(this.#before, this.#after);
      if (!(await equality.areEqual(a, b, null)) || equality.uncertainty !== null)
        this.additions.add(addition);
      return true;
    };
  }

  /** Signing programs round the size of a page when they write its dictionary again. */
  readonly #boxRules: Readonly<Record<string, Rule>> = Object.fromEntries(
    PAGE_BOXES.map((key) => [
      key,
      async (a: Entry, b: Entry) =>
        isRounded(await readBox(this.#before, a), await readBox(this.#after, b)) ||
        this.equality.areEqual(a, b, key),
    ]),
  );

  /** The old elements keep their order, which decides what is drawn on top. */
  readonly #gainsOnlySignatures: Rule = async (a, b) => {
    const old = await this.#before.list(a);
    const current = await this.#after.list(b);
    let matched = 0;
    for (const entry of current) {
      const expected = old[matched];
      const isNew = expected === undefined || (isReference(entry) && !isSameReference(expected, entry));
      if (isNew && (await this.#isAddedSignature(entry, 0))) continue;
      if (expected === undefined || !(await this.equality.areEqual(expected, entry, null))) return false;
      matched++;
    }
    return matched === old.length;
  };

  async #isAddedSignature(entry: Entry, depth: number): Promise<boolean> {
    requireWithin('levels of nesting', depth);
    if (isReference(entry) && this.#addedFields.has(idOf(entry))) return true;
    const { kind, name, dictionary, hasActions, isVisible, value } = await readField(this.#after, entry);
    const kids = await this.#after.list(dictionary.get('Kids'));
    const isSignature = kind === 'signature' || (kind === 'group' && kids.length > 0 && !isVisible);
    if (!isSignature || hasActions) return false;
    // Fields of one name share their value.
    const { otherFieldNames } = this.#structure;
    if (otherFieldNames.size > 0 && (name === null || otherFieldNames.has(null)))
      this.equality.uncertainty ??= this.#after.decryption?.failure() ?? null;
    if (otherFieldNames.has(name)) this.equality.uncertainty ??= ambiguous('two fields have the same name');
    for (const kid of kids) if (!(await this.#isAddedSignature(kid, depth + 1))) return false;
    if ((kids.length === 0 || isVisible) && !(await this.#noteSignature(dictionary, value, isVisible)))
      return false;
    if (isReference(entry)) this.#addedFields.add(idOf(entry));
    return true;
  }

  /** @returns false if the value is not that of a signature field */
  async #noteSignature(field: Dictionary, value: Entry, isVisible: boolean): Promise<boolean> {
    const signature = await this.#after.resolve(value);
    if (signature !== null && !isDictionary(signature)) return false;
    const isStamp =
      (await this.#after.resolve(signature?.get('SubFilter'))) === 'ETSI.RFC3161' ||
      (await this.#after.resolve(signature?.get('Type'))) === 'DocTimeStamp';
    if (isVisible)
      this.additions.add(isStamp ? 'visibleStamp' : await this.#visibleAddition(field, signature));
    else if (signature === null) this.additions.add('signatureField');
    else this.additions.add(isStamp ? 'stamp' : 'signature');
    return true;
  }

  /** A value that only looks like a signature, or repeats an earlier one, vouches for no picture. */
  async #visibleAddition(field: Dictionary, signature: Dictionary | null): Promise<Addition> {
    if (signature === null)
      return DRAWING_KEYS.some((key) => field.has(key)) ? 'visibleField' : 'visibleSignature';
    const [, , start, length] = (await this.#after.list(signature.get('ByteRange'))).map(numberOf);
    const end = (start ?? 0) + (length ?? 0);
    return end > this.#before.end && this.#signedEnds.has(end) ? 'visibleSignature' : 'visibleField';
  }

  async #isAtMostSigned(field: Reference): Promise<boolean> {
    const { kind, dictionary, value, isVisible } = await readField(this.#after, field);
    const { visible, notSignatures } = this.#structure;
    const rules = { Kids: this.#gainsOnlySignatures };
    if (kind !== 'signature' || value == null || notSignatures.has(field.number))
      return this.#follows(rules, field, field);
    return (
      (await this.#noteSignature(dictionary, value, isVisible || visible.has(field.number))) &&
      this.#follows({ ...rules, ...SIGNING_RULES }, field, field)
    );
  }

  async #hasSameForm(a: Entry, b: Entry): Promise<boolean> {
    const { otherFieldNames, viewerAppearances } = this.#structure;
    const hasOnlySignatures = otherFieldNames.size === 0 && viewerAppearances.size === 0;
    const formAppearance = await this.#before.text((await this.#before.dictionary(a)).get('DA'));
    const appearances = [...viewerAppearances].map((text) => (text === '' ? formAppearance : text));
    const usedNames = new Set(
      appearances.flatMap((text) => text?.split(/[\s\0/%()<>[\]]/).map(unescapeName)),
    );
    const mayUseAnyName = appearances.includes(null);
    /** A default that was missing changes the text that was waiting for it. */
    const addsDefault = (isUsed: boolean): true => {
      if (isUsed) this.equality.uncertainty ??= ambiguous('a font was added for the text of a field');
      return true;
    };
    const gainsResources = async (x: Entry, y: Entry, isCategory: boolean): Promise<boolean> => {
      const [old, current] = await this.#dictionaries(x, y);
      for (const key of keysOf(old, current)) {
        const values = [old.get(key), current.get(key)] as const;
        if (!isCategory && isDictionary(await this.#after.resolve(values[1]))) {
          if (!(await gainsResources(...values, true))) return false;
        } else if (!old.has(key)) addsDefault(mayUseAnyName || usedNames.has(key));
        else if (!(await this.equality.areEqual(...values, key))) return false;
      }
      return true;
    };
    const rules: Record<string, Rule> = {
      Fields: this.#gainsOnlySignatures,
      SigFlags: anyChange,
      NeedAppearances: (x, y) => this.equality.areEqual(x ?? false, y ?? false, 'NeedAppearances'),
      DR: (x, y) => hasOnlySignatures || gainsResources(x, y, false),
      DA: (x, y) =>
        hasOnlySignatures ||
        (x === undefined
          ? addsDefault(mayUseAnyName || viewerAppearances.has(''))
          : this.equality.areEqual(x, y, 'DA')),
    };
    return this.#follows(rules, a, b);
  }
}
