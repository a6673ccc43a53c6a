/**
 * Runs a program of this folder in a child process. A storage engine can abort its process on a damaged table (RocksDB fails an assertion);
 * here that becomes an error, and the caller survives.
 */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { DiskEngine } from '../engines/engine.js';
import { LedgerDamagedError } from '../errors.js';
import { engineAbortSignals } from '../process-end.js';

/**
 * @param program a file in this folder
 * @param activity what the program does, for the error message, as in `opens the ledger`
 * @returns the program's output
 * @throws LedgerDamagedError if the engine aborted the process before it printed anything
 */
export async function runInSubprocess(
  program: string,
  activity: string,
  engine: DiskEngine,
  ...rest: readonly string[]
): Promise<string> {
  const file = fileURLToPath(new URL(program, import.meta.url));
  const { signal, output, words } = await runNode([file, engine, ...rest]);
  if (output === '' && engineAbortSignals.includes(signal))
    throw new LedgerDamagedError(`${engine} ends every process that ${activity} (${signal}: ${words})`);
  return output;
}

interface ProcessResult {
  readonly signal: NodeJS.Signals | null;
  readonly output: string;
  readonly words: string;
}

const runNode = (args: readonly string[]): Promise<ProcessResult> =>
  new Promise((resolve) => {
    execFile(process.execPath, args, (error, output, stderr) => {
      const words = stderr.trim().replaceAll(/\s+/g, ' ');
      resolve({ signal: error?.signal ?? null, output, words: /Assertion .*/.exec(words)?.[0] ?? words });
    });
  });
