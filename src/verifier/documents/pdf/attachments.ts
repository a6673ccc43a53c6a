/** Lists and reads the files that a PDF embeds (ISO 32000-2 §7.11.4). The check of documents reads only their names. */

import { certificatePartOf, isReceiptName } from '../names.js';
import { malformed, requireWithin } from './errors.js';
import { isDictionary, isStream, type Dictionary, type Entry, type Stream } from './objects.js';
import type { Revision } from './revision.js';
import { readStructure } from './structure.js';

export interface Attachment {
  readonly name: string;
  /** Null if the PDF only names the file. */
  readonly stream: Stream | null;
}

/** Data, pictures and the editable copies that office programs embed. No stamp would be found in such a file. */
export const isPlainName = (name: string): boolean =>
  /\.(txt|[ct]sv|xml|json|png|jpe?g|gif|tiff?|od[tsp]|(doc|xls|ppt)x)$/i.test(name);

/**
 * `plain` if the name of each attachment shows that it holds no stamps, and `certificate` if the only other attachments are named like
 * those of a printed audit certificate.
 * @throws PdfError
 */
export async function attachmentsOf(
  revision: Revision,
  catalog: Dictionary,
): Promise<'none' | 'plain' | 'certificate' | 'other'> {
  const files = await findSpecifications(revision, catalog);
  if (files.length === 0) return 'none';
  const names: string[] = [];
  for (const file of files) {
    const name = (await readName(revision, file)) ?? '';
    if (!isPlainName(name) && certificatePartOf(name) === null) return 'other';
    names.push(name);
  }
  if (names.some(isReceiptName)) return 'certificate';
  return names.every(isPlainName) ? 'plain' : 'other';
}

/** A PDF may list an attachment in several places, and it is returned once. @throws PdfError */
export async function listAttachments(revision: Revision): Promise<readonly Attachment[]> {
  const catalog = await revision.dictionary(revision.trailer.get('Root'));
  const attachments = new Map<string, Attachment>();
  for (const file of await findSpecifications(revision, catalog)) {
    const name = await readName(revision, file);
    if (name === null && revision.decryption !== null) throw revision.decryption.failure();
    const stream = await findStream(revision, file);
    attachments.set(`${stream?.start} ${name}`, { name: name ?? '', stream });
  }
  return [...attachments.values()];
}

/** All attachments of a file share its limit of inflated bytes. @throws PdfError */
export async function readAttachment(revision: Revision, { stream }: Attachment): Promise<Uint8Array> {
  if (stream === null) throw malformed('an attachment has no data');
  const decrypt = await revision.decryption?.wholeDecrypter(stream, (entry) => revision.resolve(entry));
  return revision.file.decode(stream, decrypt);
}

async function findSpecifications(revision: Revision, catalog: Dictionary): Promise<readonly Entry[]> {
  const files = [
    ...(await revision.list(catalog.get('AF'))),
    ...(await readStructure(revision)).attachedFiles,
  ];
  await addLeaves(revision, (await revision.dictionary(catalog.get('Names'))).get('EmbeddedFiles'), files, 0);
  return files;
}

/** The list of a name tree has keys and values in turn. */
async function addLeaves(revision: Revision, entry: Entry, leaves: Entry[], depth: number): Promise<void> {
  requireWithin('levels of nesting', depth);
  const node = await revision.dictionary(entry);
  for (const [i, value] of (await revision.list(node.get('Names'))).entries())
    if (i % 2 === 1) requireWithin('values in one object', leaves.push(value));
  for (const kid of await revision.list(node.get('Kids'))) await addLeaves(revision, kid, leaves, depth + 1);
}

/** The last characters of a name tell its kind. Keeping only these bounds the memory, although many attachments may share one long name. */
const NAME_CHARACTERS = 256;

/** Only the ASCII characters of the result are right. @returns null if the name cannot be decrypted */
async function readName(revision: Revision, file: Entry): Promise<string | null> {
  const specification = await revision.resolve(file);
  if (!isDictionary(specification)) return '';
  const name = await revision.text(specification.get('UF') ?? specification.get('F'));
  if (name === null) return null;
  revision.file.spendOnBytes(name.length);
  // UTF-16 has a NUL before each ASCII letter. Joining makes a copy, while a slice would keep the whole name in memory.
  const characters = name.slice(-NAME_CHARACTERS).split('');
  return characters.filter((character) => character !== '\0').join('');
}

async function findStream(revision: Revision, file: Entry): Promise<Stream | null> {
  const specification = await revision.resolve(file);
  if (!isDictionary(specification)) return null;
  const embedded = await revision.dictionary(specification.get('EF'));
  const stream = await revision.resolve(embedded.get('UF') ?? embedded.get('F'));
  return isStream(stream) ? stream : null;
}
