/**
 * A private temporary directory. Its contents may include personal data and take much space on a node's host, so the directory is also
 * removed when a signal ends the process.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface Scratch {
  readonly directory: string;
  /** Idempotent. */
  readonly remove: () => void;
}

interface Open {
  /** Null until the directory exists. The entry is registered first, so that a signal cannot leave the directory behind. */
  directory: string | null;
  readonly ending: () => void;
}

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
const open = new Set<Open>();

/**
 * @param within the parent directory
 * @param ending called when a signal ends the process, to stop anything that still writes there
 */
export function openScratch(
  prefix: string,
  within: string = tmpdir(),
  ending: () => void = () => undefined,
): Scratch {
  const scratch: Open = { directory: null, ending };
  const remove = (): void => drop(scratch);
  if (open.size === 0) for (const signal of signals) process.on(signal, cleanUpOnSignal);
  open.add(scratch);
  try {
    const directory = mkdtempSync(join(within, prefix));
    scratch.directory = directory;
    return { directory, remove };
  } catch (error) {
    remove();
    throw error;
  }
}

function drop(scratch: Open): void {
  if (!open.delete(scratch)) return;
  if (open.size === 0) for (const signal of signals) process.off(signal, cleanUpOnSignal);
  if (scratch.directory !== null) rmSync(scratch.directory, { recursive: true, force: true, maxRetries: 5 });
}

function cleanUpOnSignal(signal: NodeJS.Signals): void {
  for (const { ending } of open) ending();
  for (const scratch of [...open]) drop(scratch);
  // No listener is left, so the signal now has its default effect.
  process.kill(process.pid, signal);
}
