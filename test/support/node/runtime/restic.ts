/** Creates a backup repository in a directory for the real restic, and says whether restic is installed. */

import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';
import { createCheapRepository } from './cheap-repository.js';
import { serveRepository } from './restic-server.js';

export const hasRestic = spawnSync('restic', ['version']).status === 0;
/** For the title of a test that is skipped. */
export const WITHOUT_RESTIC = hasRestic ? '' : ' (restic is absent: install the package restic)';

export interface ResticRepository {
  /** It names the directory, which `taad offsite` writes but does not count as off-site. */
  readonly environment: NodeJS.ProcessEnv;
  /** It names the same repository at another site. */
  readonly remote: NodeJS.ProcessEnv;
  /** @returns the standard output */
  readonly restic: (...args: string[]) => Promise<string>;
}

/** @param isForBenchmark restic itself creates it, with a key that takes its usual time to open */
export async function resticRepository(directory: string, isForBenchmark = false): Promise<ResticRepository> {
  const environment = {
    PATH: process.env['PATH'],
    RESTIC_REPOSITORY: directory,
    RESTIC_PASSWORD: 'the password of the repository',
    RESTIC_CACHE_DIR: `${directory}.cache`,
  };
  const restic = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)('restic', args, { env: environment })).stdout;
  if (isForBenchmark) await restic('init');
  else createCheapRepository(directory, environment.RESTIC_PASSWORD);
  const { address } = await serveRepository(directory);
  return { environment, remote: { ...environment, RESTIC_REPOSITORY: address }, restic };
}
