/** The rows of `taa/verify` and `taa/sdk`. Each runs in a small program of its own, which prints how much it has done. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { serialize } from 'node:v8';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { timedScript } from '../check/timed.js';
import { registerUnit } from '../support/production.js';
import { differentDocuments } from './documents.js';
import type { Intake } from './intake-program.js';
import type { Cost, Trial } from './trial.js';
import type { Tsa } from './tsa-program.js';

async function runProgram(trial: Trial, name: string, task: Intake | Tsa): Promise<Cost> {
  const file = join(trial.folder, 'task');
  writeFileSync(file, serialize(task));
  const { output, ...usage } = await timedScript(join(import.meta.dirname, name), [file]);
  return { ...usage, done: Number(output) };
}

export function useVerifier(trial: Trial, task: Omit<Intake, 'library' | 'fingerprint'>): Promise<Cost> {
  const library = join(trial.build.root, 'dist/src/verifier/index.js');
  const { fingerprint } = hashGenesisFile(readFileSync(task.genesis));
  return runProgram(trial, 'intake-program.js', { ...task, library, fingerprint });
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
    return trial.withNodes(() => runProgram(trial, 'tsa-program.js', task));
  };
