/** `taad move-ledger`: moves the ledger of a stopped node to another storage engine, and shows the progress. */

import { moveLedger, type MoveProgress } from '../../store/index.js';
import { readConfig } from '../config/index.js';

const PROGRESS_INTERVAL_MS = 5_000;
const MIB = 2 ** 20;

/**
 * Moves the ledger to the configured engine, or else to LevelDB, which every installation can read.
 * @param print receives each line of progress
 * @returns a summary for the user
 * @throws ConfigError, StoreError
 */
export async function moveNodeLedger(configFile: string, print: (line: string) => void): Promise<string> {
  const { node, dataDirectory, storeEngine } = readConfig(configFile);
  const to = storeEngine ?? 'leveldb';
  const begun = performance.now();
  const moved = await moveLedger(dataDirectory, to, createProgressReporter(begun, print));
  if (moved.how === 'not') return `the ledger of ${node} is in ${to} already\n`;
  if (moved.how === 'returned')
    return (
      `the ledger of ${node} that was left in ${to} is in force again, because the one in ${moved.from} lacked records; ` +
      'that one stays beside it until nothing is missing. Start the node\n'
    );
  const { from, values, bytes } = moved;
  const seconds = ((performance.now() - begun) / 1000).toFixed(1);
  return (
    `the ledger of ${node} was moved from ${from} to ${to}, read back and compared: ` +
    `${values} values, ${(bytes / MIB).toFixed(1)} MiB, in ${seconds} s. Start the node\n`
  );
}

/** Prints the progress every few seconds, with an estimate of the remaining time. */
function createProgressReporter(
  begun: number,
  print: (line: string) => void,
): (progress: MoveProgress) => void {
  let printedAt = begun;
  return ({ done, total }) => {
    const now = performance.now();
    if (now - printedAt < PROGRESS_INTERVAL_MS) return;
    printedAt = now;
    const left = Math.ceil((((now - begun) / done) * (total - done)) / 1000);
    print(
      `${Math.floor((100 * done) / total)} % of ${Math.ceil(total / MIB)} MiB read, about ${left} s left\n`,
    );
  };
}
