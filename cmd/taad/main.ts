/**
 * The daemon. `taad --config FILE` runs a node, and `--check-config FILE` checks the configuration, and says which failures such a node
 * survives. `backup` and `restore` copy the records, `recover` continues with one member after the majority was lost for good, and
 * `move-ledger` changes the ledger's storage engine. `lab` starts the laboratory, and `build-rocksdb` compiles RocksDB.
 */

import { operatorMessage, stackOf } from '#platform/program/failure.js';
import { runAction } from '../shared/output/standard-output.js';
import { actionOf } from './commands.js';

/** Node queues what a full pipe does not take, and `process.exit` would drop that end of a report. */
async function exitAfterOutput(code: number): Promise<never> {
  for (const stream of [process.stdout, process.stderr])
    if (stream.writableLength > 0) await new Promise((resolve) => stream.write('', resolve));
  process.exit(code);
}

async function main(): Promise<void> {
  // By default SIGUSR1 opens Node's debugger to every user of this host, and this process holds decrypted keys.
  process.on('SIGUSR1', () => undefined);
  const action = await actionOf(process.argv.slice(2));
  const code = await runAction('taad', action);
  // Exit explicitly, because a laboratory may leave connections and timers behind.
  if (code !== null) await exitAfterOutput(code);
}

main().catch((error: unknown) => {
  const isUsage = (error as { usage?: boolean }).usage === true;
  process.stderr.write(`taad: ${operatorMessage(error)}\n${(isUsage ? undefined : stackOf(error)) ?? ''}`);
  process.exit(isUsage ? 2 : 1);
});
