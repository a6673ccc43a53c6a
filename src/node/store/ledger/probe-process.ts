/** The child process in which ./probe.ts opens a ledger and reads its newest values, as a start does. Arguments: `ENGINE DIRECTORY`. */

import { isOwnStateIntact } from '../damage/diagnosis.js';
import { promisifyCall } from '../promisify.js';
import type { DiskEngine } from '../engines/engine.js';
import { withLedger } from './idle-ledger.js';
import { endProcess } from '../process-end.js';

const [engine, location] = process.argv.slice(2) as [DiskEngine, string];

try {
  await withLedger({ location, engine, readOnly: engine === 'rocksdb' }, async (ledger) => {
    await isOwnStateIntact(ledger.databases);
    await promisifyCall((done) => ledger.newestCheckpoint(done));
  });
} catch {
  // The parent opens the ledger next, and reports any error.
}
endProcess(0);
