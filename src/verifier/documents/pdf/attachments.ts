/** Lists the files that a PDF embeds (ISO 32000-2 §7.11.4). They are never opened. */

import { requireWithin } from './errors.js';
import { isDictionary, type Dictionary, type Entry } from './objects.js';
import type { Revision } from './revision.js';
import { readStructure } from './structure.js';

/** Data, pictures and the editable copies that office programs embed. No stamp would be found in such a file. */
const PLAIN_NAME = /\.(txt|[ct]sv|xml|json|png|jpe?g|gif|tiff?|od[tsp]|(doc|xls|ppt)x)$/i;

/** `plain` if the name of each attachment shows that it holds no stamps. @throws PdfError */
export async function attachmentsOf(
  revision: Revision,
  catalog: Dictionary,
): Promise<'none' | 'plain' | 'other'> {
  const files = [
    ...(await revision.list(catalog.get('AF'))),
    ...(await readStructure(revision)).attachedFiles,
  ];
  await addLeaves(revision, (await revision.dictionary(catalog.get('Names'))).get('EmbeddedFiles'), files, 0);
  for (const file of files) if (!(await isPlain(revision, file))) return 'other';
  return files.length === 0 ? 'none' : 'plain';
}

/** The list of a name tree has keys and values in turn. */
async function addLeaves(revision: Revision, entry: Entry, leaves: Entry[], depth: number): Promise<void> {
  requireWithin('levels of nesting', depth);
  const node = await revision.dictionary(entry);
  for (const [i, value] of (await revision.list(node.get('Names'))).entries())
    if (i % 2 === 1) requireWithin('values in one object', leaves.push(value));
  for (const kid of await revision.list(node.get('Kids'))) await addLeaves(revision, kid, leaves, depth + 1);
}

async function isPlain(revision: Revision, file: Entry): Promise<boolean> {
  const specification = await revision.resolve(file);
  if (!isDictionary(specification)) return false;
  const name = await revision.text(specification.get('UF') ?? specification.get('F'));
  // UTF-16 has a NUL before each letter of the extension.
  return PLAIN_NAME.test(name?.replaceAll('\0', '') ?? '');
}
