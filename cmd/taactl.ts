#!/usr/bin/env node
/** The operator's and auditor's program: `taactl --help`. */

import { packageVersion } from '../src/host/process/version.js';
import type * as Program from './taactl/program.js';
import type { exitCodes } from '../src/operator/errors.js';

const USAGE: typeof exitCodes.usage = 2;

const interruption = new AbortController();
let isOutputLost = false;
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  // The command ends like an interrupted one, by itself: it may have a private copy of a ledger to remove.
  interruption.abort();
  // A reader that closes the pipe (head) has seen enough, and the exit code stays the command's own.
  if (error.code === 'EPIPE' || isOutputLost) return;
  isOutputLost = true;
  process.stderr.write(`taactl: the output could not be written: ${error.message}\n`);
  process.exitCode = 1;
});

async function run(args: readonly string[], version: string): Promise<number> {
  // Scripts ask this to see whether the program is there; loading the parser would double the time.
  if (args.length === 1 && args[0] === '--version') {
    process.stdout.write(`${version}\n`);
    return 0;
  }
  const { cacheFile, loadWithCache } = await import('./taactl/code-cache.js');
  // The same program in one file, made by scripts/join-programs.js.
  const joined = loadWithCache(
    `${import.meta.dirname}/taactl-joined.cjs`,
    cacheFile(process.env, args[0] ?? ''),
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
  // A command line that was refused, or only explained, has compiled little of its command.
  if (exitCode !== USAGE && !args.includes('--help')) joined.keep();
  return exitCode;
}

const ended = await run(process.argv.slice(2), packageVersion());
// A loss of output counts more, whether it was told before this or is told after it.
process.exitCode ??= ended;
