/**
 * Reads the root certificates that a visitor gives to one of the verification page's two fields for roots.
 * No other file of the page is ever a root, because the sender of the documents could have made that file.
 */

import { equalBytes } from '#base/bytes.js';
import type { PoolOptions } from '#evidence/proof/pool.js';
import type { Reason } from '#evidence/reasons/reason.js';
import type { ForeignCertificate } from '#evidence/validity/certificate.js';
import { crlsBeside } from '#evidence/validity/containers.js';
import { unlessUnreadable } from '../documents/outcomes.js';
import { withOpenFile, type DocumentFile } from '../documents/source.js';
import type { CertificateOptions } from '../documents/validity/certificate-gatherer.js';
import { readRootsFiles } from '../examination/roots-files.js';
import { MAX_FILE_BYTES } from './given-files.js';

export interface RootFile {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** At least one. */
  readonly roots: readonly ForeignCertificate[];
}

export interface RefusedRootFile {
  readonly name: string;
  readonly reason: Reason;
}

/**
 * Takes all files of a choice, or none. For example, a visitor who misses the page and drops a sender's
 * invoice and certificate on the field must not end up trusting that certificate. Never throws.
 */
export async function readRootChoice(
  chosen: readonly DocumentFile[],
): Promise<readonly RootFile[] | RefusedRootFile> {
  const files: RootFile[] = [];
  for (const file of chosen) {
    const { name } = file;
    const bytes = await readUnlessTooLarge(file);
    if (bytes === undefined) return { name, reason: { code: 'NO_ROOT_IN_FILE' } };
    const read = readRootsFiles([bytes]);
    if ('reason' in read) return { name, reason: read.reason };
    files.push({ name, bytes, roots: read.roots });
  }
  return files;
}

const readUnlessTooLarge = (file: DocumentFile): Promise<Uint8Array | undefined> =>
  unlessUnreadable(
    withOpenFile(file, async (source) =>
      source.size > MAX_FILE_BYTES ? undefined : source.read(0, source.size),
    ),
  );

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
  const itemsOf = ({ bytes, roots }: RootFile) => [...roots.map(({ der }) => der), ...crlsBeside(bytes)];
  return { outsideDateRoots: files.flatMap(itemsOf) };
}
