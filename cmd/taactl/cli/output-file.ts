/**
 * Guards a flag that names a file to write. A forgotten word, as in `--report invoice.html other.txt`, must not replace a document, so a
 * command replaces only what an earlier run could have written.
 */

import { statSync } from 'node:fs';
import { normalize } from 'node:path';
import { usageError } from '#operations/cluster-client/errors.js';
import { readBetween, withOpenFile } from '#verifier/documents/source.js';
import { requireWritable } from '../../shared/output/output.js';

export interface OutputKind {
  /** With its article, for messages: "a report of a check". */
  readonly name: string;
  /** How many bytes `recognises` needs. */
  readonly headBytes: number;
  readonly recognises: (head: Uint8Array) => boolean;
}

/** Whoever has redirected an output to a file has already decided about that file. */
const OPEN_DESCRIPTOR = /^\/dev\/(stdout|stderr|fd\/\d+)$/;

/** @throws CliError usage if the file cannot be written, or if writing it would destroy something */
export async function requireOutputFile(flag: string, path: string, kind: OutputKind): Promise<void> {
  requireWritable(flag, path);
  const found = OPEN_DESCRIPTOR.test(path) ? undefined : statSync(path, { throwIfNoEntry: false });
  if (found?.isFile() !== true || found.size === 0) return;
  const { diskFile } = await import('../commands/check/document-files.js');
  const head = await withOpenFile(diskFile(path), (source) => readBetween(source, 0, kind.headBytes)).catch(
    () => null,
  );
  if (head === null || !kind.recognises(head))
    throw usageError(`${flag}: ${path} exists, and is not ${kind.name}; choose another name`);
  if (await hasStamp(path))
    throw usageError(`${flag}: ${path} has a time-stamp beside it, and is not replaced; choose another name`);
}

/** Pairs the files as `taactl check` does, so that `a.tsr` of `a.pdf` does not protect a report `a.html`. */
async function hasStamp(path: string): Promise<boolean> {
  const { documentFiles } = await import('../commands/check/document-files.js');
  const { openFolder } = await import('#verifier/documents/folder.js');
  const { checkFolder } = await import('#verifier/documents/check.js');
  const { files } = documentFiles([path]);
  for await (const { file, stamps } of checkFolder(await openFolder(files), () => null, {}))
    if (file.name === normalize(path) && stamps.length > 0) return true;
  return false;
}
