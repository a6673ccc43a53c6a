/**
 * The end of a process that has databases open, also of one whose disk has failed.
 *
 * A plain process.exit while RocksDB's threads work aborts in a C++ destructor ("pure virtual method called"), and after a
 * failed write its close can wait for ever and hold process.exit up. So: close with a limit, and where that does not come
 * to an end, SIGKILL to ourselves. Nothing can be lost by it: what was acknowledged is durable, the rest was refused.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { closeAllStores } from './engines/kv.js';

const CLOSE_LIMIT_MS = 3_000;

/** How a process ends whose engine met damage; any other end (SIGKILL: out of memory) says nothing about what it read. */
export const endsOfDamage: readonly (NodeJS.Signals | null)[] = [
  'SIGABRT',
  'SIGSEGV',
  'SIGBUS',
  'SIGILL',
  'SIGFPE',
];

/**
 * Ends the process with `code`; by SIGKILL if a database does not close within 3 s. Does not return.
 * @param last a last word that is being written, waited for no longer than that
 */
export function endProcess(code: number, last: Promise<void> = Promise.resolve()): void {
  const written = Promise.race([last.then(() => true), delay(CLOSE_LIMIT_MS, false)]);
  void Promise.all([closeAllStores(CLOSE_LIMIT_MS), written]).then((done) => {
    if (done.includes(false)) process.kill(process.pid, 'SIGKILL');
    process.exit(code);
  });
}
