/**
 * Ends a process that has databases open, even if its disk has failed.
 *
 * A plain process.exit while RocksDB's threads are working aborts in a C++ destructor ("pure virtual method called"), and after a failed
 * write RocksDB's close can block for ever. So the databases are closed with a timeout, after which the process sends itself SIGKILL. That
 * loses nothing: acknowledged writes are durable, and the rest were refused.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { closeAllStores } from './engines/kv.js';

const CLOSE_LIMIT_MS = 3_000;

/**
 * The signals that end a process whose engine has hit damage. Any other end (such as SIGKILL for lack of memory) says nothing about the
 * data.
 */
export const engineAbortSignals: readonly (NodeJS.Signals | null)[] = [
  'SIGABRT',
  'SIGSEGV',
  'SIGBUS',
  'SIGILL',
  'SIGFPE',
];

/**
 * Ends the process with `code`, or by SIGKILL if a database does not close within 3 s.
 * @param finalWrite a last message that is being written; the same timeout applies to it
 * @param exit for a process that `process.exit` may not end
 */
export function endProcess(
  code: number,
  finalWrite: Promise<void> = Promise.resolve(),
  exit: (code: number) => unknown = (status) => process.exit(status),
): void {
  const written = Promise.race([finalWrite.then(() => true), delay(CLOSE_LIMIT_MS, false)]);
  void Promise.all([closeAllStores(CLOSE_LIMIT_MS), written]).then((done) => {
    if (done.includes(false)) process.kill(process.pid, 'SIGKILL');
    exit(code);
  });
}
