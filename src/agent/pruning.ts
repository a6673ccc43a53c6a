/** Deletes old receipts from the SDK's store, a whole month at a time. The TAA's log keeps every receipt, and `taactl cert get` can fetch one again. */

import { opendir, rmdir, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { listDirectory } from '#sdk/store/certificate-store.js';

/**
 * @param certificates the folder `certificates` of the store
 * @param beforeMs months that had ended by then are deleted. POSIX milliseconds
 * @returns the folders that were deleted
 */
export async function pruneReceipts(
  certificates: string,
  beforeMs: number,
  signal: AbortSignal,
): Promise<string[]> {
  const deleted: string[] = [];
  for (const device of listDirectory(certificates).filter((name) => name !== 'lost+found'))
    for (const year of listDirectory(join(certificates, device)).filter((name) => /^\d{4}$/.test(name)))
      for (const month of listDirectory(join(certificates, device, year)).filter((name) =>
        /^\d\d$/.test(name),
      )) {
        // Date.UTC counts months from 0, so this is the start of the next month.
        if (Date.UTC(Number(year), Number(month)) > beforeMs) continue;
        const folder = join(certificates, device, year, month);
        // One file at a time: a month has 40,000, and a stop order must not queue behind them for Node's file threads.
        for await (const { name } of await opendir(folder)) {
          if (signal.aborted) return deleted;
          await unlink(join(folder, name));
        }
        await rmdir(folder);
        deleted.push(folder);
      }
  return deleted;
}
