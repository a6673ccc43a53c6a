/** What follows the loss of every site, on a log of real audits: the restore, the history index, and the first backup. */

import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { usageOf } from '../../test/support/node/store/bytes-read.js';
import { compared, inTurns, type Build, type Figures } from '../support/builds.js';
import { whenInterrupted } from '../support/interrupt.js';
import { print } from '../support/print.js';
import type { BulkStep, StepUsage } from './bulk-step.js';

export type BulkPlaces = Omit<BulkStep, 'step' | 'root'>;

async function runStep(step: BulkStep): Promise<StepUsage> {
  const script = join(import.meta.dirname, 'bulk-step.js');
  const running = promisify(execFile)(process.execPath, [script, JSON.stringify(step)]);
  const { stdout } = await running.finally(whenInterrupted(() => running.child.kill()));
  return JSON.parse(stdout) as StepUsage;
}

/** Each build has its own ledger, so that the backup and the index read what that build's restore wrote. */
export async function measureBulkPaths(
  placesOf: (build: Build) => BulkPlaces,
  builds: readonly Build[],
  rounds: number,
): Promise<void> {
  const outputs = {
    restore: ({ dataDirectory }: BulkPlaces) => [dataDirectory, join(dataDirectory, 'ledger')] as const,
    index: ({ dataDirectory }: BulkPlaces) =>
      [join(dataDirectory, 'history'), join(dataDirectory, 'history')] as const,
    backup: ({ to }: BulkPlaces) => [to, to] as const,
  };
  for (const step of ['restore', 'index', 'backup'] as const) {
    const results = await inTurns(builds, rounds, async (build): Promise<Figures> => {
      const [made, counted] = outputs[step](placesOf(build));
      rmSync(made, { recursive: true, force: true });
      const { records, cpuUs, peakMiB } = await runStep({ ...placesOf(build), step, root: build.root });
      return { cpuUsPerRecord: cpuUs / records, peakMiB, bytesPerRecord: usageOf(counted).bytes / records };
    });
    const figures = compared(results);
    print({ bench: 'backups', of: step, ...(builds.length > 1 ? figures : figures.this) });
  }
}
