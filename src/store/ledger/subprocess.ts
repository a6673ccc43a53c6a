/**
 * Runs a program of this room in a child process. A storage engine can abort its whole process over a damaged table (RocksDB fails an
 * assertion): here that is a finding, and the caller goes on.
 */

import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { DiskEngine } from '../engines/engine.js';
import { LedgerDamagedError } from '../errors.js';
import { endsOfDamage } from '../process-end.js';

/**
 * @param program a file beside this one
 * @param does what the engine ends every process for, as in `opens the ledger`
 * @returns what it printed
 * @throws LedgerDamagedError if the engine ended it before it printed anything
 */
export async function runAside(
  program: string,
  does: string,
  engine: DiskEngine,
  ...rest: readonly string[]
): Promise<string> {
  const file = fileURLToPath(new URL(program, import.meta.url));
  const { signal, output, words } = await ended([file, engine, ...rest]);
  if (output === '' && endsOfDamage.includes(signal))
    throw new LedgerDamagedError(`${engine} ends every process that ${does} (${signal}: ${words})`);
  return output;
}

interface Ended {
  readonly signal: NodeJS.Signals | null;
  readonly output: string;
  readonly words: string;
}

const ended = (args: readonly string[]): Promise<Ended> =>
  new Promise((resolve) => {
    execFile(process.execPath, args, (error, output, stderr) => {
      const words = stderr.trim().replaceAll(/\s+/g, ' ');
      resolve({ signal: error?.signal ?? null, output, words: /Assertion .*/.exec(words)?.[0] ?? words });
    });
  });
