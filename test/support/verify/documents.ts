/** The documents that ./stamp-documents.py made with foreign tools, and a check of files in memory. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '../../../src/files/package-root.js';
import { yesReasons } from '../../../src/verify/documents/judge.js';
import {
  bytesSource,
  checkDocuments,
  type CheckOptions,
  type CheckRow,
  type TokenJudge,
} from '../../../src/verify/index.js';
import { checkSignature } from '../../../src/verify/time-stamp-token.js';

export const documentsFolder = join(findPackageRoot(), 'test/fixtures/documents');
export const sample = (name: string): Buffer => readFileSync(join(documentsFolder, name));

/** Vouches for every TSA, so that only the readers stand between a file and a yes. */
export const trustingJudge: TokenJudge = (token) =>
  checkSignature(token, []) === 'sound'
    ? { answer: 'yes', reason: yesReasons.yes, tsa: null, device: 'd-1', knownAt: null }
    : null;

export type Files = Readonly<Record<string, Uint8Array>>;

export async function rowsOf(
  files: Files,
  options: CheckOptions = {},
  judge = trustingJudge,
): Promise<readonly CheckRow[]> {
  const list = Object.entries(files).map(([name, bytes]) => ({
    name,
    open: () => Promise.resolve(bytesSource(bytes)),
  }));
  const rows: CheckRow[] = [];
  for await (const row of checkDocuments(list, judge, options)) rows.push(row);
  return rows;
}

export const replaced = (bytes: Uint8Array, from: string | RegExp, to: string): Buffer =>
  Buffer.from(Buffer.from(bytes).toString('latin1').replace(from, to), 'latin1');
