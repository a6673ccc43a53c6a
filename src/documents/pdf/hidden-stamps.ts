/** Looks where a scan of a PDF's bytes cannot see a stamp, so that "no stamp" is said only if it is true. */

import { CHUNK_BYTES, readBetween, type ByteSource } from '../source.js';
import { PdfError } from './errors.js';
import { PdfFile } from './file.js';
import { isDictionary, isString, latin1, visitValues } from './objects.js';
import { Revision } from './revision.js';
import { readStructure } from './structure.js';

export interface HiddenStamps {
  /** The `/Contents` of the signatures in object streams, where an editor puts them when it saves the file anew. */
  readonly signatures: readonly Uint8Array[];
  readonly hasAttachments: boolean;
  /** False if parts that may hold a stamp could not be read. */
  readonly isOpened: boolean;
}

/** @throws only what `source` throws */
export async function findHiddenStamps(source: ByteSource): Promise<HiddenStamps> {
  const signatures: Uint8Array[] = [];
  try {
    const revision = await Revision.last(new PdfFile(source));
    await collectSignatures(revision, signatures);
    return { signatures, hasAttachments: await hasAttachments(revision), isOpened: true };
  } catch (error) {
    if (!(error instanceof PdfError)) throw error;
    return { signatures, hasAttachments: false, isOpened: !(await mayHideStamps(source)) };
  }
}

async function collectSignatures(revision: Revision, signatures: Uint8Array[]): Promise<void> {
  for (const { locations } of revision.sections)
    for (const [number, location] of locations) {
      if (location === null || 'offset' in location || revision.locate(number) !== location) continue;
      visitValues(await revision.resolve({ type: 'reference', number, generation: 0 }), (value) => {
        const contents = isDictionary(value) && value.has('ByteRange') ? value.get('Contents') : null;
        if (isString(contents)) signatures.push(contents.bytes);
      });
    }
}

async function hasAttachments(revision: Revision): Promise<boolean> {
  const catalog = await revision.dictionary(revision.trailer.get('Root'));
  const tree = await revision.dictionary(
    (await revision.dictionary(catalog.get('Names'))).get('EmbeddedFiles'),
  );
  for (const list of [tree.get('Names'), tree.get('Kids'), catalog.get('AF')])
    if ((await revision.list(list)).length > 0) return true;
  return (await readStructure(revision)).hasAttachedFile;
}

/** For a file that the strict reader refuses: whether it names an object stream or an embedded file at all. */
async function mayHideStamps(source: ByteSource): Promise<boolean> {
  for (let start = 0; start < source.size; start += CHUNK_BYTES) {
    const chunk = await readBetween(source, start, start + CHUNK_BYTES + '/FileAttachment'.length);
    if (/\/(ObjStm|EmbeddedFile|FileAttachment)/.test(latin1.decode(chunk))) return true;
  }
  return false;
}
