/** Loads the sample documents that test/support/evidence/stamp-documents.py made with third-party tools, and runs a check on files in memory. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';
import { sha256 } from '#base/crypto.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_MS, type TaiNs } from '#base/time/types.js';
import { checkFolder, type CheckOptions } from '#verifier/documents/check.js';
import { openFolder } from '#verifier/documents/folder.js';
import { recordCheck, type CheckRecord } from '#verifier/documents/record.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { checkSignature } from '#evidence/time-stamp-token.js';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import type { CheckRow } from '#verifier/documents/rows.js';
import type { AskTaas, Verdict } from '#evidence/answer/token-verdict.js';

export const documentsFolder = join(findPackageRoot(), 'test/fixtures/documents');
export const sample = (name: string): Buffer => readFileSync(join(documentsFolder, name));

const vouched: Verdict = {
  answer: 'yes',
  reasons: [{ code: 'CLOCK_VOUCHED', closedAt: null }],
  tsa: null,
  device: 'd-1',
  knownAt: null,
};

/** Vouches for every TSA, so that only the readers stand between a file and a yes. */
export const trustingJudge: AskTaas = (token) => (checkSignature(token, []) === 'sound' ? vouched : null);

export const withAnswer = (verdict: Verdict, answer: Verdict['answer']): Verdict =>
  ({ ...verdict, answer }) as Verdict;

export type Files = Readonly<Record<string, Uint8Array>>;

const inMemory = (files: Files): readonly DocumentFile[] =>
  Object.entries(files).map(([name, bytes]) => ({ name, open: () => Promise.resolve(bytesSource(bytes)) }));

/** The beginning of that day of April 2026, in UTC. */
export const april = (day: number): TaiNs => taiFromDate(Date.UTC(2026, 3, day));

const unit = createUnit('Example TSA', { notBefore: 1e9, notAfter: 2e9 });

/** A TSA whose clock stands at that day of April 2026. */
export const askOn =
  (day: number) =>
  (request: Uint8Array): Uint8Array =>
    answerTimeStampRequest(request, unit, BigInt(Date.UTC(2026, 3, day)) * NS_PER_MS);

export const requestFor = (bytes: Uint8Array): Uint8Array =>
  encodeTimeStampRequest({ digest: sha256(bytes), nonce: 1n, wantsCertificate: true });

export const tokenOver = (bytes: Uint8Array, day = 1): Uint8Array => askOn(day)(requestFor(bytes));

/** A check on 30 April 2026. */
export async function recordOf(
  files: Files,
  options: CheckOptions = {},
  judge = trustingJudge,
): Promise<CheckRecord> {
  const folder = await openFolder(inMemory(files));
  const genesis = { name: 'example-taa', hash: 'ab'.repeat(32), laboratory: true, pinned: true };
  return recordCheck(folder, checkFolder(folder, judge, options), {
    checkedAt: april(30),
    from: null,
    until: null,
    ...options,
    geneses: [genesis],
    refusedEvidence: new Map(),
  });
}

/** The results of the documents in the period, with a judge in place of any evidence. */
export async function* eachResult(
  files: readonly DocumentFile[],
  judge: AskTaas,
  options: CheckOptions = {},
) {
  for await (const { result } of checkFolder(await openFolder(files), judge, options))
    if (result !== null) yield result;
}

export async function* eachRow(files: readonly DocumentFile[], judge: AskTaas, options: CheckOptions = {}) {
  for await (const { rows } of eachResult(files, judge, options)) yield* rows;
}

export async function rowsOf(
  files: Files,
  options: CheckOptions = {},
  judge = trustingJudge,
): Promise<readonly CheckRow[]> {
  const rows: CheckRow[] = [];
  for await (const row of eachRow(inMemory(files), judge, options)) rows.push(row);
  return rows;
}

export const replaced = (bytes: Uint8Array, from: string | RegExp, to: string): Buffer =>
  Buffer.from(Buffer.from(bytes).toString('latin1').replace(from, to), 'latin1');

/** Gives the last token of a PDF a length that no reader accepts. */
export function withLastStampBroken(pdf: Uint8Array): Buffer {
  const broken = Buffer.from(pdf);
  broken.write('3084ffffffff', broken.lastIndexOf('/Contents <') + '/Contents <'.length);
  return broken;
}
