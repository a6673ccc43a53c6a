/** The rows of `taa/verify` and `taa/sdk`. Each runs in a small program of its own, which prints how much it has done. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { timedScript } from '../check/timed.js';
import { registerUnit } from '../support/production.js';
import { coveredPdfs, differentDocuments } from './documents.js';
import type { Intake } from './intake-program.js';
import type { Invoices } from './invoice-program.js';
import type { Cost, Run, Trial } from './trial.js';
import type { Tsa } from './tsa-program.js';

function runProgram(trial: Trial, name: string, task: Intake | Invoices | Tsa): Promise<Run> {
  const file = join(trial.folder, 'task');
  writeFileSync(file, serialize(task));
  return timedScript(join(import.meta.dirname, name), [file]);
}

const costOf = ({ output, ...usage }: Run): Cost => ({ ...usage, done: Number(output) });

const verifierOf = (trial: Trial, genesis: string): Pick<Intake, 'library' | 'fingerprint'> => ({
  library: join(trial.build.root, 'dist/src/verifier/index.js'),
  fingerprint: hashGenesisFile(readFileSync(genesis)).fingerprint,
});

export async function useVerifier(
  trial: Trial,
  task: Omit<Intake, 'library' | 'fingerprint'>,
): Promise<Cost> {
  return costOf(
    await runProgram(trial, 'intake-program.js', { ...task, ...verifierOf(trial, task.genesis) }),
  );
}

/** Without the start of the program, and without the reading of files. */
export async function checkInvoices(trial: Trial, count: number, isYardstick: boolean): Promise<Cost> {
  const { path, genesis, evidence } = await coveredPdfs(trial, 2 * count);
  const task = { isYardstick, count, folder: path, genesis, evidence, ...verifierOf(trial, genesis) };
  const { output, peakMiB } = await runProgram(trial, 'invoice-program.js', task);
  const [done = 0, cpuSeconds = NaN] = output.split(' ').map(Number);
  return { done, cpuSeconds, peakMiB };
}

export const useLibrary =
  (work: Intake['work']) =>
  async (trial: Trial, count: number): Promise<Cost> => {
    const { path, genesis } = await differentDocuments(trial, count);
    return useVerifier(trial, { work, count, folder: path, genesis, evidence: [] });
  };

export const useSdk =
  (work: Tsa['work']) =>
  async (trial: Trial, count: number): Promise<Cost> => {
    const cluster = await trial.cluster();
    const { device, pem } = await cluster.register(`tsa-${count}`);
    const { certificate, root, key } = await registerUnit(cluster, device, { isRecording: true });
    const options = {
      cluster: cluster.files.plan.clusterId,
      trust: cluster.files.genesis,
      endpoints: cluster.clientEndpoints(),
      tls: pem,
      store: join(trial.folder, `store-${count}`),
    };
    const unit = { certificate, root, key: key.export({ type: 'pkcs8', format: 'pem' }) };
    const task = { work, count, sdk: trial.build.sdk, options, unit };
    return costOf(await trial.withNodes(() => runProgram(trial, 'tsa-program.js', task)));
  };
