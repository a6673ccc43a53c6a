/** The process in which ./trial.ts has a ledger opened and its young end read, as a start does: `ENGINE DIRECTORY`. */

import type { DiskEngine } from '../engines/engine.js';
import { withLedger } from './idle-ledger.js';
import { endProcess } from '../process-end.js';

const [engine, location] = process.argv.slice(2) as [DiskEngine, string];

try {
  await withLedger({ location, engine, readOnly: true }, () => Promise.resolve());
} catch {
  // The parent opens it next, and reports what is an error.
}
endProcess(0);
