/** The rows of `taactl check`. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { coveredTsa } from '../../test/support/evidence/covered-tsa.js';
import { tokenOver } from '../../test/support/verifier/documents/documents.js';
import { withStamp } from '../../test/support/verifier/documents/pdf-updates.js';
import { stampAtCluster, type CoveredDocuments, type Documents } from './documents.js';
import type { Cost, Trial } from './trial.js';

/** How many documents the totals count, if all have a good answer. */
export const countGoodAnswers = (text: string): number =>
  Number(/\b(\d+) documents?: \1 (Yes|Yes, by audits|Provisional)\./.exec(text)?.[1] ?? 0);

export async function checkOffline(trial: Trial, { path, genesis }: Documents): Promise<Cost> {
  const run = await trial.taactl('check', path, '--genesis', genesis);
  return { ...run, done: countGoodAnswers(run.output) };
}

export async function checkWithEvidenceFile(trial: Trial, input: CoveredDocuments): Promise<Cost> {
  const run = await trial.taactl(
    'check',
    input.path,
    '--evidence',
    input.evidence,
    '--genesis',
    input.genesis,
  );
  return { ...run, done: countGoodAnswers(run.output) };
}

export async function checkWithDetails(trial: Trial, { path, genesis }: Documents): Promise<Cost> {
  const run = await trial.taactl('check', path, '--genesis', genesis, '--details');
  const described = run.output.match(/^\s*audit before\b/gm)?.length ?? 0;
  return { ...run, done: Math.min(described, countGoodAnswers(run.output)) };
}

export async function checkAndSaveProofs(trial: Trial, count: number): Promise<Cost> {
  const folder = join(trial.folder, `documents-${count}`);
  mkdirSync(folder);
  await stampAtCluster(trial, folder, count, `tsa-${count}`);
  const run = await trial.taactlAtCluster('check', folder, '--save-proof');
  return { ...run, done: readdirSync(folder).filter((name) => name.endsWith('.proof')).length };
}

export async function checkPdfWithStamps(trial: Trial, stamps: number): Promise<Cost> {
  const folder = await trial.input(`pdf-${stamps}`, async (into) => {
    const { ask } = await coveredTsa(into);
    let pdf = (await stampedPdf(ask, '')) as Uint8Array;
    for (let n = 1; n < stamps; n++) pdf = await withStamp(pdf, ask);
    writeFileSync(join(into, 'contract.pdf'), pdf);
  });
  const evidence = ['--evidence', join(folder, 'tsa.evidence'), '--genesis', join(folder, 'genesis')];
  const run = await trial.taactl('check', join(folder, 'contract.pdf'), ...evidence, '--output', 'json');
  const { rows } = JSON.parse(run.output) as { readonly rows: readonly { readonly answer: string }[] };
  return { ...run, done: rows.filter(({ answer }) => ['yes', 'provisional'].includes(answer)).length };
}

/** An altered text is hashed again with other line ends, for the hint that only those differ. */
export async function checkAlteredText(trial: Trial, megabytes: number): Promise<Cost> {
  const folder = await trial.input(`text-${megabytes}`, (into) => {
    const journal = Buffer.alloc(megabytes * 1e6, '2027-01-05,invoice,12345,Example Ltd,10000\n');
    writeFileSync(join(into, 'journal.csv.tsr'), tokenOver(journal));
    journal.write('9', 0);
    writeFileSync(join(into, 'journal.csv'), journal);
  });
  const run = await trial.taactl('check', folder);
  return { ...run, done: run.output.includes('1 Altered') ? megabytes : 0 };
}
