/**
 * Searches for time-stamps in the parts of a PDF that a scan of its raw bytes cannot see, such as compressed object streams. Without this
 * search, a check could wrongly say "no stamp", or miss the old stamp of a PDF that was edited and stamped again.
 */

import { outcomes } from '../outcomes.js';
import type { Fault } from '../rows.js';
import { CHUNK_BYTES, readBetween, type ByteSource } from '../source.js';
import { attachmentsOf } from './attachments.js';
import { PdfError } from './errors.js';
import { PdfFile } from './file.js';
import { isDictionary, isString, latin1, visitValues, type Entry } from './objects.js';
import { Revision } from './revision.js';
import { readSecurityStore } from './security-store.js';

export interface HiddenStamps {
  /** The `/Contents` of the signatures in object streams, where an editor puts them when it saves the file anew. */
  readonly signatures: readonly Uint8Array[];
  /** The `/Contents` of the usage rights signature (ISO 32000-2 §12.8.2.3). */
  readonly usageRights: Uint8Array | null;
  /** Says which part was not opened. */
  readonly unopened: Fault | null;
  /** The items of the document security store. */
  readonly store?: readonly Uint8Array[];
}

const HIDING_PLACES = /\/(ObjStm|EmbeddedFile|FileAttachment|AF\b|UR3|DSS)/;
/** A name may spell a letter as #42. This pattern is tried only at each #, which is much rarer than a slash. */
const ESCAPE_IN_NAME = /(?<=\/[A-Za-z]{0,13})#[4-7]/y;

function mayHideStamps(text: string): boolean {
  for (let at = text.indexOf('#'); at !== -1; at = text.indexOf('#', at + 1)) {
    ESCAPE_IN_NAME.lastIndex = at;
    if (ESCAPE_IN_NAME.test(text)) return true;
  }
  return HIDING_PLACES.test(text);
}

const unopenedAttachments = {
  none: null,
  plain: outcomes.plainAttachment,
  certificate: outcomes.certificateAttached,
  other: outcomes.attachmentNotOpened,
};

/** @throws only what `source` throws */
export async function findHiddenStamps(source: ByteSource): Promise<HiddenStamps> {
  const signatures: Uint8Array[] = [];
  // A small file is scanned faster than it is parsed.
  if (source.size <= CHUNK_BYTES && !mayHideStamps(latin1.decode(await source.read(0, source.size))))
    return { signatures, usageRights: null, unopened: null };
  let unsearched = /\/(ObjStm|EmbeddedFile|FileAttachment)/;
  try {
    const revision = await Revision.last(new PdfFile(source));
    await collectSignatures(revision, signatures);
    unsearched = /\/(EmbeddedFile|FileAttachment)/;
    const catalog = await revision.dictionary(revision.trailer.get('Root'));
    const permissions = await revision.dictionary(catalog.get('Perms'));
    return {
      signatures,
      usageRights: contentsOf(await revision.resolve(permissions.get('UR3'))),
      unopened: unopenedAttachments[await attachmentsOf(revision, catalog)],
      ...(catalog.has('DSS') && { store: await readSecurityStore(revision, catalog) }),
    };
  } catch (error) {
    if (!(error instanceof PdfError)) throw error;
    const unopened = (await mentions(source, unsearched)) ? outcomes.pdfNotOpened : null;
    return { signatures, usageRights: null, unopened };
  }
}

function contentsOf(value: Entry): Uint8Array | null {
  const contents = isDictionary(value) && value.has('ByteRange') ? value.get('Contents') : null;
  return isString(contents) ? contents.bytes : null;
}

/** Searches the object streams of all revisions, because a later revision can drop a stamp or replace its stream. */
async function collectSignatures(last: Revision, signatures: Uint8Array[]): Promise<void> {
  const searched = new Set<string>();
  for (const [index, { locations }] of last.sections.entries()) {
    const containers = new Set<number>();
    for (const location of locations.values())
      if (location !== null && 'container' in location) containers.add(location.container);
    const then = containers.size === 0 ? last : last.upTo(index, last.end);
    for (const container of containers) {
      // A linearised file may list a stream only in the section that viewers read first.
      const isCurrent = [null, last.locate(container)].includes(then.locate(container));
      const stream = await (isCurrent ? last : then).objectStream(container);
      if (searched.size === searched.add(stream.span).size) continue;
      // Most streams need not be parsed.
      if (!/ByteRange|#[4-7]/.test(latin1.decode(stream.data))) continue;
      for (const [i, number] of stream.numbers.entries())
        visitValues(last.file.member(stream, i, number), (value) => {
          const contents = contentsOf(value);
          if (contents !== null) signatures.push(contents);
        });
    }
  }
}

/** Whether the bytes of the file hold one of these names at all. Needs no sound cross-references. */
async function mentions(source: ByteSource, names: RegExp): Promise<boolean> {
  for (let start = 0; start < source.size; start += CHUNK_BYTES) {
    const chunk = await readBetween(source, start, start + CHUNK_BYTES + '/FileAttachment'.length);
    if (names.test(latin1.decode(chunk))) return true;
  }
  return false;
}
