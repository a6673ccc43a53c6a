/** Promise-based reading of the consensus log of a copied data directory. */

import type { DataDirectory } from '#node/store/index.js';

export type ConsensusLog = Pick<DataDirectory['log'], 'load' | 'read'>;
type StoredLog = Parameters<Parameters<ConsensusLog['load']>[0]>[1] & object;
export type LogEntry = NonNullable<Parameters<Parameters<ConsensusLog['read']>[3]>[1]>[number];

/** Payload bytes read at once. */
const READ_BYTES = 1 << 20;

export function outlineOf(log: ConsensusLog): Promise<StoredLog> {
  return new Promise((resolve, reject) => {
    log.load((error, storedLog) => {
      if (error !== null) reject(error);
      else resolve(storedLog as StoredLog);
    });
  });
}

/** At least one entry, from `from` on. */
export function readEntries(log: ConsensusLog, from: number, to: number): Promise<readonly LogEntry[]> {
  return new Promise((resolve, reject) => {
    log.read(from as LogEntry['index'], to as LogEntry['index'], READ_BYTES, (error, entries) => {
      if (error !== null) reject(error);
      else resolve(entries ?? []);
    });
  });
}
