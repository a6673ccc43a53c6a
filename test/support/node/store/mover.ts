/** Moves a ledger, as a process that a test can kill: `DIRECTORY ENGINE`. */

import type { DiskEngine } from '#node/store/engines/engine.js';
import { moveLedger } from '#node/store/ledger/move.js';

const [path, engine] = process.argv.slice(2) as [string, DiskEngine];
process.stdout.write(JSON.stringify(await moveLedger(path, engine, () => undefined)));
