/** Makes stamped documents. Those that come with proof files are from a log in memory, because a real cluster would take minutes. */

import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { builtinLeapTable, posixNsFromTai } from '#base/time/leap-table.js';
import { DAY, NS_PER_MS, NS_PER_S, type TaiNs } from '#base/time/types.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { TIMEOUT_MS, until } from '../../test/support/cluster/until.js';
import { coveredTsa, type CoveredTsa } from '../../test/support/evidence/covered-tsa.js';
import { addOldDoubts } from '../../test/support/evidence/old-doubts.js';
import { LongLog } from '../../test/support/evidence/long-log.js';
import { requestFor } from '../../test/support/verifier/documents/documents.js';
import { zipOf } from '../../test/support/verifier/documents/zip.js';
import { writePdfs } from '../check/pdfs.js';
import { TAACTL, timed } from '../check/timed.js';
import { registerUnit } from '../support/production.js';
import type { Trial } from './trial.js';

const TOKENS_OF_AUDIT = 10;
/** A real audit takes time to wait for. */
const TOKENS_OF_REAL_AUDIT = 50;

export interface Documents {
  /** The folder or the file to check. */
  readonly path: string;
  readonly genesis: string;
}

export interface CoveredDocuments extends Documents {
  readonly evidence: string;
}

/** Different documents, each with its token and its proof file. @param doubts about earlier times, which each proof file lists */
export async function differentDocuments(trial: Trial, count: number, doubts = 0): Promise<Documents> {
  const folder = await stampedOnce(trial, count, doubts);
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

/** PDFs of 100 kB, and the evidence file that covers their stamps. */
export function coveredPdfs(trial: Trial, count: number): Promise<CoveredDocuments> {
  return withEvidenceFile(trial, `pdfs-${count}`, (folder, { ask }) => writePdfs(folder, count, ask));
}

/** One text under many names. Every second copy has a token of its own, and the others borrow one. */
export function identicalDocuments(trial: Trial, count: number): Promise<CoveredDocuments> {
  return withEvidenceFile(trial, `identical-${count}`, (folder, { ask }) => {
    const text = Buffer.from('our terms of business');
    mkdirSync(folder);
    for (let n = 0; n < count; n++) {
      writeFileSync(join(folder, `${n}.txt`), text);
      if (n % 2 === 0) writeFileSync(join(folder, `${n}.txt.tsr`), ask(requestFor(text)));
    }
  });
}

async function withEvidenceFile(
  trial: Trial,
  name: string,
  write: (folder: string, tsa: CoveredTsa) => void | Promise<void>,
): Promise<CoveredDocuments> {
  const folder = await trial.input(name, async (into) =>
    write(join(into, 'documents'), await coveredTsa(into)),
  );
  return {
    path: join(folder, 'documents'),
    genesis: join(folder, 'genesis'),
    evidence: join(folder, 'tsa.evidence'),
  };
}

function stampedOnce(trial: Trial, count: number, doubts = 0): Promise<string> {
  return trial.input(`stamped-${count}-${doubts}`, async (folder) => {
    const documents = join(folder, 'documents');
    const zipped = join(folder, 'zipped');
    const log = stampInto(documents, count, doubts);
    const files = readdirSync(documents).map((name) => [name, readFileSync(join(documents, name))] as const);
    mkdirSync(zipped);
    writeFileSync(join(zipped, 'invoices.zip'), zipOf(files));
    const { auditor } = await log.listen(trial, folder);
    for (const path of [documents, zipped])
      await timed(process.execPath, [TAACTL, 'check', path, '--save-proof', ...auditor], [0, 6]);
  });
}

/** A TSA that records its tokens stamps the documents, and three days pass. */
function stampInto(folder: string, count: number, doubts: number): LongLog {
  const log = new LongLog();
  addOldDoubts(log, doubts);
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

/**
 * A new TSA stamps and records the documents between its audits, and then leaves, so that the nodes are idle again.
 * @returns the TSA's device
 */
export async function stampAtCluster(
  trial: Trial,
  folder: string,
  count: number,
  name: string,
): Promise<string> {
  const cluster = await trial.cluster();
  const holder = await cluster.register(name);
  const unit = await registerUnit(cluster, holder.device, { isRecording: true });
  const clock = cluster.hostClock();
  const tsa = cluster.connectTsa(holder, { clock, recordsTokens: true, auditEveryNs: 200n * NS_PER_MS });
  const ask = (request: Uint8Array): Uint8Array =>
    answerTimeStampRequest(request, unit, posixNsFromTai(clock.now() as TaiNs, builtinLeapTable));
  let audits = 0;
  tsa.on('error', () => undefined);
  tsa.on('certificate', () => (audits += 1));
  const awaitAudits = (more: number): Promise<void> => {
    const wanted = audits + more;
    return until('the TSA is audited', () => audits >= wanted);
  };
  try {
    await awaitAudits(2);
    for (let first = 0; first < count; first += TOKENS_OF_REAL_AUDIT) {
      await tsa.permitted(TIMEOUT_MS);
      const length = Math.min(TOKENS_OF_REAL_AUDIT, count - first);
      await Promise.all(
        Array.from({ length }, (_, n) => tsa.recordToken(writeInvoice(folder, first + n, ask))),
      );
      await awaitAudits(1);
    }
    await until('the tokens are on record', () => tsa.tokenLog().recorded >= count);
    await awaitAudits(2);
  } finally {
    await tsa.close();
  }
  return holder.device;
}

/** Writes a document, and its token beside it. @returns the token */
function writeInvoice(folder: string, n: number, ask: (request: Uint8Array) => Uint8Array): Uint8Array {
  const path = join(folder, `${n}.txt`);
  const token = ask(requestFor(Buffer.from(path)));
  writeFileSync(path, path);
  writeFileSync(`${path}.tsr`, token);
  return token;
}
