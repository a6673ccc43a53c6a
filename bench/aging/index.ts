/**
 * What a cluster costs over the years. The other benchmarks write at full speed, which hides every cost that comes with time and not with
 * records.
 */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { buildsOf } from '../support/builds.js';
import { whenInterrupted } from '../support/interrupt.js';
import { workDirectory } from '../support/machine.js';
import { optionError, optionsOf, positive } from '../support/options.js';
import { measureDeviceLimit } from './device-limit.js';
import { measureFiles, measureMerge } from './files.js';
import { measureOldIndex } from './old-index.js';
import { measureOldLedger } from './old-ledger.js';
import { measureOperations } from './operations.js';
import { measureDistance, measureReads } from './reads.js';
import { measureRestart, measureWrites } from './writes.js';

const DEFAULTS = {
  parts: 'writes,files,merge,restart,devices,index,tables,reads,distance,operations',
  years: '10',
  audits: '20000',
  rounds: '3',
  minutes: '20',
  days: '3',
  tsas: '100',
  devices: '4096',
  seconds: '120',
  version: String(SUPPORTED_VERSION),
  timing: 'wan',
  beside: '',
  dir: '/var/tmp',
};
const USAGE = Object.entries(DEFAULTS)
  .map(([name, value]) => `--${name} ${value || 'CHECKOUT'}`)
  .join(', ');

export async function aging(args: readonly string[]): Promise<void> {
  const values = optionsOf(args, DEFAULTS, USAGE);
  const number = (name: keyof typeof DEFAULTS, least = 1): number =>
    positive(name, values[name], least, USAGE);
  const cluster = { version: number('version', 5), timing: values.timing, tsas: number('tsas') };
  const minutes = number('minutes');
  const days = number('days', 0.1);
  const devices = number('devices');
  const seconds = number('seconds');
  const years = number('years', 0.01);
  const audits = number('audits', 1_000);
  const rounds = number('rounds');
  const builds = buildsOf(values.beside);
  const parts = new Map<string, (directory: string) => Promise<void>>([
    ['writes', (directory) => measureWrites({ ...cluster, directory }, minutes)],
    ['files', (directory) => measureFiles(directory, days)],
    ['merge', (directory) => measureMerge(directory, days)],
    ['restart', (directory) => measureRestart({ ...cluster, directory })],
    ['devices', (directory) => measureDeviceLimit({ ...cluster, directory }, devices, seconds)],
    ['index', (directory) => measureOldIndex(directory, builds, years)],
    ['tables', (directory) => measureOldLedger(directory, builds, years)],
    ['reads', (directory) => measureReads(directory, builds, audits)],
    [
      'distance',
      async (directory) => {
        for (const build of builds)
          await measureDistance(`${directory}-${build.name}`, build, audits, rounds);
      },
    ],
    ['operations', (directory) => measureOperations(directory, builds[0], audits)],
  ]);
  const names = values.parts.split(',');
  const unknown = names.find((name) => !parts.has(name));
  if (unknown !== undefined) throw optionError(`there is no part "${unknown}"`, USAGE);
  const directory = workDirectory(values.dir);
  const removeDirectory = (): void => rmSync(directory, { recursive: true, force: true });
  const orderly = whenInterrupted(removeDirectory);
  try {
    for (const name of names) {
      console.error(`measuring: ${name}`);
      await parts.get(name)?.(join(directory, name));
    }
  } finally {
    orderly();
    removeDirectory();
  }
}
