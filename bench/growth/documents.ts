/** Stamped documents with their proof files, as a recipient gets them. No cluster runs: the TAA's log is in memory. */

import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DAY, NS_PER_S } from '#base/time/types.js';
import { LongLog } from '../../test/support/evidence/long-log.js';
import { requestFor } from '../../test/support/verifier/documents/documents.js';
import { zipOf } from '../../test/support/verifier/documents/zip.js';
import { TAACTL, timed } from '../check/timed.js';
import type { Trial } from './trial.js';

export const TOKENS_OF_AUDIT = 10;

export interface Documents {
  /** The folder or the file to check. */
  readonly path: string;
  readonly genesis: string;
}

/** Different documents, each with its token and its proof file. */
export async function differentDocuments(trial: Trial, count: number): Promise<Documents> {
  const folder = await stampedOnce(trial, count);
  return { path: join(folder, 'documents'), genesis: join(folder, 'genesis') };
}

/** The same documents and tokens in a ZIP file, with one proof file for all. */
export async function zippedDocuments(trial: Trial, count: number): Promise<Documents> {
  const folder = await stampedOnce(trial, count);
  return { path: join(folder, 'zipped'), genesis: join(folder, 'genesis') };
}

/** One document with its token and its proof file, in a folder for each customer. */
export async function copiesOfDocument(trial: Trial, count: number): Promise<Documents> {
  const { path: original, genesis } = await differentDocuments(trial, 1);
  const path = await trial.input(`copies-${count}`, (folder) => {
    for (let n = 0; n < count; n++) cpSync(original, join(folder, `customer-${n}`), { recursive: true });
  });
  return { path, genesis };
}

function stampedOnce(trial: Trial, count: number): Promise<string> {
  return trial.input(`stamped-${count}`, async (folder) => {
    const documents = join(folder, 'documents');
    const zipped = join(folder, 'zipped');
    const log = stampInto(documents, count);
    const files = readdirSync(documents).map((name) => [name, readFileSync(join(documents, name))] as const);
    mkdirSync(zipped);
    writeFileSync(join(zipped, 'invoices.zip'), zipOf(files));
    const ends: (() => unknown)[] = [];
    try {
      const { auditor } = await log.listen({ teardown: (end) => void ends.push(end) }, folder);
      for (const path of [documents, zipped])
        await timed(process.execPath, [TAACTL, 'check', path, '--save-proof', ...auditor], [0, 6]);
    } finally {
      for (const end of ends) await end();
    }
  });
}

/** A TSA that records its tokens stamps the documents, and three days pass. */
function stampInto(folder: string, count: number): LongLog {
  const log = new LongLog();
  log.registerUnit(true);
  log.audits(2);
  mkdirSync(folder);
  for (let first = 0; first < count; first += TOKENS_OF_AUDIT) {
    const tokens: Uint8Array[] = [];
    for (let n = first; n < Math.min(count, first + TOKENS_OF_AUDIT); n++) {
      log.wait(6n * NS_PER_S);
      tokens.push(writeInvoice(folder, n, log.ask));
    }
    log.recordTokens(tokens);
    log.audit();
  }
  log.audits(12);
  log.wait(3n * DAY);
  log.audits(2);
  return log;
}

/** Writes a document, and its token beside it. @returns the token */
export function writeInvoice(
  folder: string,
  n: number,
  ask: (request: Uint8Array) => Uint8Array,
): Uint8Array {
  const path = join(folder, `${n}.txt`);
  const token = ask(requestFor(Buffer.from(path)));
  writeFileSync(path, path);
  writeFileSync(`${path}.tsr`, token);
  return token;
}
