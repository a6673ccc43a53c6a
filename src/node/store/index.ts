/** The public interface of the store module, for src/node/core and the commands. No other module knows about RocksDB or LevelDB. */

export {
  openDataDirectory,
  openForInspection,
  recordedEngine,
  type DataDirectory,
} from './data-directory.js';
export { chooseEngine, type DiskEngine } from './engines/engine.js';
export { moveLedger, type MoveProgress } from './ledger/move.js';
export { StoreError, type StoreErrorCode } from './errors.js';
export { inspectDirectory, type Inspection } from './inspection.js';
export { DocumentFiles, MAX_DOCUMENT, type DocumentPiece } from './documents.js';
export { promisifyCall } from './promisify.js';
export { endProcess, engineAbortSignals } from './process-end.js';
export { openScratch, type Scratch } from './scratch.js';
export { historyDirectoryOf, SegmentFiles } from './history-files/segment-files.js';
export { Backup, isBackup, type ReadOnlyLedger } from './backup/reader.js';
export { BackupWriter } from './backup/writer.js';
export { backupWorkDirectoryOf, RunningNode } from './running-node.js';
export {
  createRestored,
  markRecovered,
  requireRecovered,
  type RestoredOptions,
} from './restored-directory.js';
