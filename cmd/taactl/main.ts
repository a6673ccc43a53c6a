/** The main module of `taactl`, the command-line program for operators and auditors. */

import { join } from 'node:path';
import { packageVersion } from '#platform/program/version.js';
import { requireWholeOutput } from '../shared/output/standard-output.js';
import type * as Program from './program.js';
import type { exitCodes } from '#operations/cluster-client/errors.js';

const USAGE: typeof exitCodes.usage = 2;

const asksForHelp = (arg: string): boolean => ['--help', '-h', 'help'].includes(arg);

const interruption = new AbortController();
requireWholeOutput('taactl');
// Abort instead of exiting, so that the command can clean up: it may have a private copy of a ledger to remove.
process.stdout.on('error', () => interruption.abort());

async function run(args: readonly string[], version: string): Promise<number> {
  // Scripts use --version to test that the program is installed; loading the parser would double the time.
  if (args.length === 1 && args[0] === '--version') {
    process.stdout.write(`${version}\n`);
    return 0;
  }
  const { cacheFile, loadWithCache } = await import('./code-cache.js');
  const [first = ''] = args;
  const isOverview = args.length === 1 && asksForHelp(first);
  // The same program in one file, made by scripts/join-programs.js.
  const joined = loadWithCache(
    join(import.meta.dirname, '..', 'taactl-joined.cjs'),
    cacheFile(process.env, isOverview ? 'help' : first),
  );
  const exitCode = await (joined.exports as typeof Program).runTaactl(
    { arguments: args, version },
    {
      stdout: process.stdout,
      stderr: process.stderr,
      environment: process.env,
      interrupted: () => {
        process.once('SIGINT', () => interruption.abort());
        return interruption.signal;
      },
    },
  );
  // After a usage error or a command's --help, too little of the command has been compiled to be worth caching.
  if (exitCode !== USAGE && (isOverview || !args.some(asksForHelp))) joined.saveCache();
  return exitCode;
}

process.exitCode = await run(process.argv.slice(2), packageVersion());
