/** Promise-based reading of the consensus log of a copied data directory. */

import type { DataDirectory } from '#node/store/index.js';
import type { StoredLog } from '#raft/storage.js';
import type { Entry, LogIndex } from '#raft/types.js';

export type ConsensusLog = Pick<DataDirectory['log'], 'load' | 'read'>;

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
export function readEntries(log: ConsensusLog, from: number, to: number): Promise<readonly Entry[]> {
  return new Promise((resolve, reject) => {
    log.read(from as LogIndex, to as LogIndex, READ_BYTES, (error, entries) => {
      if (error !== null) reject(error);
      else resolve(entries ?? []);
    });
  });
}
