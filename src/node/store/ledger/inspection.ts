/** Reads every value of a ledger in a child process (./inspection-process.ts), because an engine may abort on damage. */

import { runInSubprocess } from './subprocess.js';
import type { DiskEngine } from '../engines/engine.js';
import { StoreError, type StoreErrorCode } from '../errors.js';
import type { LedgerExtent } from './idle-ledger.js';

/** What the process prints, as JSON. */
export type LedgerAnswer =
  | { readonly ledger: LedgerExtent }
  | { readonly error: { readonly code: StoreErrorCode; readonly what: string; readonly remedy: string } };

/**
 * @param ledger the directory of both databases
 * @param ledgerIndex what the guard knows to have been durable
 * @throws StoreError at the first damage
 */
export async function inspectLedger(
  ledger: string,
  engine: DiskEngine,
  ledgerIndex: number,
): Promise<LedgerExtent> {
  const does = 'reads the ledger';
  const output = await runInSubprocess('inspection-process.js', does, engine, ledger, String(ledgerIndex));
  if (output === '')
    throw new StoreError(
      'STORAGE_READ_FAILED',
      'the process that read the ledger was ended',
      'Check the memory of this machine, and look again',
    );
  const answer = JSON.parse(output) as LedgerAnswer;
  if ('ledger' in answer) return answer.ledger;
  const { code, what, remedy } = answer.error;
  throw new StoreError(code, what, remedy);
}
