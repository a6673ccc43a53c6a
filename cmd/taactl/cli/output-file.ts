/**
 * Checks a flag that names an output file. A user who forgets the file name, as in `--report invoice.html other.txt`, must not overwrite the
 * invoice. So a command replaces an existing file only if that file looks like the command's own output.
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

/**
 * Whether a token matches the file, or bears its full name. `taactl check` also compares `a.tsr` with the report `a.html` once
 * `a.pdf` is gone. That guess must not keep the report of the loss from being written.
 */
async function hasStamp(path: string): Promise<boolean> {
  const { documentFiles } = await import('../commands/check/document-files.js');
  const { matchFolder } = await import('#verifier/documents/matching/matches.js');
  const { files } = documentFiles([path]);
  const { links } = await matchFolder({ files, containers: new Map() });
  const output = files.find(({ name }) => name === normalize(path));
  const stamps = (output && links.get(output)) ?? [];
  return stamps.some(({ hashed, bearsFullName }) => hashed !== null || bearsFullName);
}
