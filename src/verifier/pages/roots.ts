/**
 * Reads the root certificates that a visitor gives to one of the verification page's two fields for roots.
 * No other file of the page is ever a root, because the sender of the documents could have made that file.
 */

import { equalBytes } from '#base/bytes.js';
import type { PoolOptions } from '#evidence/proof/pool.js';
import { crlsBeside } from '#evidence/validity/containers.js';
import type { ValidationData } from '#evidence/validity/validation-data.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import { withOpenFile, type DocumentFile } from '../documents/source.js';
import type { CertificateOptions } from '../documents/validity/certificate-judge.js';
import { readRootsFiles } from '../examination/roots-files.js';
import { MAX_FILE_BYTES } from './given-files.js';

export interface RootFile {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** It has at least one certificate. */
  readonly data: ValidationData;
}

export type RootChoice =
  | { readonly files: readonly RootFile[] }
  /** The names of the files that are no files of certificates. */
  | { readonly refused: readonly string[] };

/**
 * Takes all files of a choice, or none. For example, a visitor who misses the page and drops a sender's
 * invoice and certificate on the field must not end up trusting that certificate. Never throws.
 */
export async function readRootChoice(chosen: readonly DocumentFile[]): Promise<RootChoice> {
  const files: RootFile[] = [];
  const refused: string[] = [];
  for (const file of chosen) {
    const read = await readRootFile(file);
    if (read === null) refused.push(file.name);
    else files.push(read);
  }
  return refused.length > 0 ? { refused } : { files };
}

async function readRootFile(file: DocumentFile): Promise<RootFile | null> {
  const bytes = await unlessUnreadable(
    withOpenFile(file, async (source) =>
      source.size > MAX_FILE_BYTES ? undefined : source.read(0, source.size),
    ),
  );
  if (bytes === undefined) return null;
  const read = readRootsFiles([bytes]);
  return 'reason' in read ? null : { name: file.name, bytes, data: read.validationData };
}

/** A file that is given again counts once, under whatever name. */
export function withRootFiles(files: readonly RootFile[], added: readonly RootFile[]): readonly RootFile[] {
  const all = [...files];
  for (const file of added) if (!all.some(({ bytes }) => equalBytes(bytes, file.bytes))) all.push(file);
  return all;
}

/** For the roots of TSAs without a TAA. */
export function trustedRootsIn(files: readonly RootFile[]): CertificateOptions {
  if (files.length === 0) return {};
  const read = readRootsFiles(files.map(({ bytes }) => bytes));
  return 'reason' in read ? { roots: [] } : read;
}

/** For the roots of the TAA's outside services. Without a file, no outside date is demanded. */
export function outsideRootsIn(files: readonly RootFile[]): PoolOptions {
  if (files.length === 0) return {};
  const itemsOf = ({ bytes, data }: RootFile) => [
    ...data.certificates.map(({ der }) => der),
    ...crlsBeside(bytes),
  ];
  return { outsideDateRoots: files.flatMap(itemsOf) };
}
