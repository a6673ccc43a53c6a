/** The child process in which ./inspection.ts reads a ledger. Arguments: `ENGINE DIRECTORY LEDGER-INDEX`. */

import type { DiskEngine } from '../engines/engine.js';
import { StoreError } from '../errors.js';
import { extentOf, withLedger } from './idle-ledger.js';
import type { LedgerAnswer } from './inspection.js';
import { endProcess } from '../process-end.js';

const [engine, location, ledgerIndex] = process.argv.slice(2) as [DiskEngine, string, string];
const guard = { state: { ledgerIndex: Number(ledgerIndex) }, note: () => undefined };

async function answer(): Promise<LedgerAnswer> {
  try {
    const ledger = await withLedger({ location, engine, readOnly: true, guard }, async (store) => {
      await store.verifyAll();
      return extentOf(store);
    });
    return { ledger };
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    const { code, what, remedy } = error;
    return { error: { code, what, remedy } };
  }
}

process.stdout.write(JSON.stringify(await answer()));
endProcess(0);
