/** Moves a ledger to another storage engine, in a process that a test can kill. The arguments are `DIRECTORY ENGINE`. */

import type { DiskEngine } from '#node/store/engines/engine.js';
import { moveLedger } from '#node/store/ledger/move.js';

const [path, engine] = process.argv.slice(2) as [string, DiskEngine];
process.stdout.write(JSON.stringify(await moveLedger(path, engine, () => undefined)));
