/**
 * Finds the pages and form fields of a revision of a PDF. An object is a page or a field because of its place in the object tree, not
 * because of the `/Type` that it claims.
 */

import { malformed, requireWithin } from './errors.js';
import {
  isDictionary,
  isReference,
  numberOf,
  type Dictionary,
  type Entry,
  type Reference,
  type Value,
} from './objects.js';
import type { Revision } from './revision.js';

/** A form field or an annotation; one dictionary can be both. */
export interface Field {
  readonly dictionary: Dictionary;
  /** The object numbers of the field and its ancestors. */
  readonly lineage: readonly number[];
  /** The full name, in ASCII letters and digits only, so that it is the same in each encoding. Null if it cannot be decrypted. */
  readonly name: string | null;
  /** A group only has children. */
  readonly kind: 'signature' | 'group' | 'otherField' | 'annotation';
  readonly isVisible: boolean;
  readonly hasActions: boolean;
  /** These two are inherited. */
  readonly value: Entry;
  readonly defaultAppearance: Entry;
}

export interface Structure {
  readonly pages: readonly Reference[];
  /** The inner nodes of the page tree. */
  readonly pageNodes: readonly Reference[];
  /** Groups, and signature fields without a value. */
  readonly extensibleFields: readonly Reference[];
  /** The object numbers of the fields from which something visible inherits, and something other than a signature. */
  readonly visible: ReadonlySet<number>;
  readonly notSignatures: ReadonlySet<number>;
  readonly otherFieldNames: ReadonlySet<string | null>;
  /** The `/DA` of each text that the viewer itself has to set; empty for one that takes that of the form, and null if it cannot be decrypted. */
  readonly viewerAppearances: ReadonlySet<string | null>;
  /** The file specifications of annotations. */
  readonly attachedFiles: readonly Entry[];
}

export async function readField(revision: Revision, entry: Entry): Promise<Field> {
  const chain: Dictionary[] = [];
  const lineage: number[] = [];
  const types: Value[] = [];
  const names: (string | null)[] = [];
  for (let next = entry; next != null; next = chain.at(-1)?.get('Parent')) {
    const node = await revision.dictionary(next);
    requireWithin('levels of nesting', chain.push(node));
    if (isReference(next)) lineage.push(next.number);
    if (node.has('FT')) types.push(await revision.resolve(node.get('FT')));
    names.unshift(await revision.text(node.get('T')));
  }
  const name = names.join('');
  revision.file.spend('steps', name.length);
  const dictionary = chain[0] ?? new Map<string, Value>();
  const inherited = (key: string): Entry => chain.find((node) => node.has(key))?.get(key);
  const subtype = await revision.resolve(dictionary.get('Subtype'));
  const isAnnotation = subtype !== null && subtype !== 'Widget';
  const isSignature = types.length > 0 && types.every((type) => type === 'Sig');
  const isGroup = types.length === 0 && subtype === null && !dictionary.has('Rect');
  return {
    dictionary,
    lineage,
    name: names.includes(null) ? null : name.replace(/\W/g, ''),
    kind: isAnnotation ? 'annotation' : isSignature ? 'signature' : isGroup ? 'group' : 'otherField',
    isVisible: await isVisible(revision, dictionary),
    hasActions: chain.some((node) => node.has('A') || node.has('AA')),
    value: inherited('V'),
    defaultAppearance: inherited('DA'),
  };
}

/** Flags do not count, because they differ for screen and paper. A rectangle without an area can still be stroked. */
async function isVisible(revision: Revision, widget: Dictionary): Promise<boolean> {
  if (!widget.has('Rect')) return widget.has('AP') || widget.has('Subtype');
  const corners = (await revision.list(widget.get('Rect'))).map(numberOf);
  const [left, bottom, right, top] = corners;
  if (corners.length !== 4 || corners.includes(null) || left !== right || bottom !== top) return true;
  const colours = await revision.dictionary(widget.get('MK'));
  return colours.has('BC') || colours.has('BG');
}

/** @throws PdfError */
export async function readStructure(revision: Revision): Promise<Structure> {
  const catalog = await revision.dictionary(revision.trailer.get('Root'));
  const form = await revision.dictionary(catalog.get('AcroForm'));
  const needsAppearances = (await revision.resolve(form.get('NeedAppearances'))) === true;
  const structure = {
    pages: [] as Reference[],
    pageNodes: [] as Reference[],
    extensibleFields: [] as Reference[],
    visible: new Set<number>(),
    notSignatures: new Set<number>(),
    otherFieldNames: new Set<string | null>(),
    viewerAppearances: new Set<string | null>(),
    attachedFiles: [] as Entry[],
  };
  const seenPages = new Set<number>();
  const seenFields = new Set<number>();

  async function addFields(list: Entry, depth: number): Promise<void> {
    requireWithin('levels of nesting', depth);
    for (const entry of await revision.list(list)) {
      if (isReference(entry) && seenFields.size === seenFields.add(entry.number).size) continue;
      if (!isDictionary(await revision.resolve(entry))) continue;
      const { dictionary, lineage, name, kind, isVisible, value, defaultAppearance } = await readField(
        revision,
        entry,
      );
      const subtype = await revision.resolve(dictionary.get('Subtype'));
      for (const number of lineage) {
        if (isVisible) structure.visible.add(number);
        if (kind === 'otherField' || kind === 'annotation') structure.notSignatures.add(number);
      }
      if (isReference(entry) && (kind === 'group' || (kind === 'signature' && value == null)))
        structure.extensibleFields.push(entry);
      if (kind === 'otherField') structure.otherFieldNames.add(name);
      const hasText =
        subtype === 'FreeText' ||
        (kind === 'otherField' && (value != null || dictionary.has('MK') || dictionary.has('Opt')));
      if (hasText && isVisible && (needsAppearances || !dictionary.has('AP'))) {
        const appearance = await revision.text(defaultAppearance);
        revision.file.spend('steps', appearance?.length ?? 0);
        structure.viewerAppearances.add(appearance);
      }
      if (subtype === 'FileAttachment') structure.attachedFiles.push(dictionary.get('FS'));
      await addFields(dictionary.get('Kids'), depth + 1);
    }
  }

  async function addPages(entry: Entry, depth: number): Promise<void> {
    requireWithin('levels of nesting', depth);
    if (!isReference(entry) || seenPages.has(entry.number)) throw malformed('the pages do not form a tree');
    seenPages.add(entry.number);
    const node = await revision.dictionary(entry);
    (node.has('Kids') ? structure.pageNodes : structure.pages).push(entry);
    await addFields(node.get('Annots'), 0);
    for (const kid of await revision.list(node.get('Kids'))) await addPages(kid, depth + 1);
  }

  await addPages(catalog.get('Pages'), 0);
  await addFields(form.get('Fields'), 0);
  return structure;
}
