/**
 * The closed list of storage errors. Each message begins with its code, so that a log line alone identifies it, and ends with what the
 * operator should do.
 */

import { messageOf } from '#base/thrown.js';
import { isDiskFull } from '#platform/files/disk-full.js';

export type StoreErrorCode =
  /** A write, sync or flush failed, now or earlier. What is on disk beyond the last acknowledged write is unknown. */
  | 'STORAGE_FAILED'
  | 'STORAGE_READ_FAILED'
  | 'STORAGE_CLOSED'
  | 'STORAGE_READ_ONLY'
  | 'STORAGE_LOCKED'
  /** A running node removed files while another process was reading them. */
  | 'STORAGE_MOVED_ON'
  | 'STORAGE_OPEN_FAILED'
  | 'ENGINE_UNAVAILABLE'
  | 'ENGINE_MISMATCH'
  /** Bytes of the log are not what was written. */
  | 'LOG_RECORD_DAMAGED'
  /** Entries between the first and the last are missing. */
  | 'LOG_HOLE'
  /** The log ends before what the guard file proves to have been durable. */
  | 'LOG_TAIL_LOST'
  /** The term or vote on disk is older than what the guard file proves to have been durable. */
  | 'LOG_VOTE_LOST'
  | 'LEDGER_VALUE_DAMAGED'
  | 'GUARD_DAMAGED'
  | 'WITNESS_DAMAGED'
  | 'WITNESS_WOULD_GO_BACK'
  | 'DIRECTORY_DAMAGED'
  | 'DIRECTORY_UNUSABLE'
  | 'DIRECTORY_NOT_FOUND'
  | 'DIRECTORY_INCOMPLETE'
  | 'DIRECTORY_NOT_EMPTY'
  | 'DIRECTORY_NEWER_VERSION'
  | 'DIRECTORY_OLDER_VERSION'
  | 'DIRECTORY_OF_ANOTHER_CLUSTER'
  | 'DIRECTORY_OF_ANOTHER_NODE'
  | 'DIRECTORY_LOCKED'
  | 'DIRECTORY_AWAITS_RECOVERY'
  /** The document was refused, because it did not arrive intact. */
  | 'DOCUMENT_DAMAGED'
  | 'DOCUMENTS_NO_ROOM'
  | 'BACKUP_NOT_FOUND'
  | 'BACKUP_DAMAGED'
  | 'BACKUP_NEWER_VERSION'
  /** The target directory is not suitable for this backup. */
  | 'BACKUP_PLACE_UNFIT'
  | 'BACKUP_NOT_WRITTEN'
  | 'BACKUP_NO_ROOM'
  | 'ARCHIVE_NEWER_VERSION'
  | 'ARCHIVE_NO_ROOM'
  | 'GENESIS_REQUIRED'
  | 'GENESIS_MISMATCH';

/** The base of all errors of this module. `remedy` is one sentence for the operator. */
export class StoreError extends Error {
  readonly code: StoreErrorCode;
  /** What was found, without code and remedy. */
  readonly what: string;
  readonly remedy: string;

  constructor(code: StoreErrorCode, what: string, remedy: string, cause?: unknown) {
    super(`${code}: ${what}. ${remedy}`, cause === undefined ? undefined : { cause });
    this.name = new.target.name;
    this.code = code;
    this.what = what;
    this.remedy = remedy;
  }
}

/** The only remaining remedy, because the other nodes refuse an emptied directory under an old name. */
export const REPLACE_NODE_REMEDY =
  'once taactl status shows the other nodes as ok, replace the node by one with a new name (taactl node replace)';
const LOG_DAMAGE_REMEDY = `This node may have forgotten what it promised: keep a copy, and ${REPLACE_NODE_REMEDY}`;

/** A write failed. The handle acknowledges nothing after that, and every later call fails with the same error. */
export class StorageFailedError extends StoreError {
  constructor(what: string, cause: unknown) {
    super('STORAGE_FAILED', `${what}: ${messageOf(cause)}`, remedyForWrite(cause), cause);
  }
}

/** The database was called after close, or while it was closing. */
export class StorageClosedError extends StoreError {
  constructor(what: string) {
    super(
      'STORAGE_CLOSED',
      `${what} was called after close`,
      'This is a programming error: please report it',
    );
  }
}

type LogDamageCode = 'LOG_RECORD_DAMAGED' | 'LOG_HOLE' | 'LOG_TAIL_LOST' | 'LOG_VOTE_LOST' | 'GUARD_DAMAGED';

/** The Raft log or its guard file is damaged. The node must neither vote nor serve. */
export class LogDamagedError extends StoreError {
  declare readonly code: LogDamageCode;

  constructor(code: LogDamageCode, what: string, cause?: unknown, remedy: string = LOG_DAMAGE_REMEDY) {
    super(code, what, remedy, cause);
  }
}

/** @param unreadable a disk read failure that may be the cause; null if there was none */
export const withReadFailure = (error: LogDamagedError, unreadable: string | null): LogDamagedError =>
  unreadable === null ? error : new LogDamagedError(error.code, `${error.what}; ${unreadable}`, error.cause);

/** For damage found at run time or by an inspection. The remedy is to start the node, which safely examines the whole log. */
export const withRestartRemedy = ({ code, what, cause }: LogDamagedError): LogDamagedError =>
  new LogDamagedError(
    code,
    what,
    cause,
    'Start the node: it looks at the whole log, takes no part meanwhile, and says whether it repairs itself or has to be replaced',
  );

/** A value of the ledger is missing or not what was written. It can be rebuilt from the log, or fetched from peers. */
export class LedgerDamagedError extends StoreError {
  constructor(what: string, cause?: unknown) {
    super(
      'LEDGER_VALUE_DAMAGED',
      what,
      'Keep a copy for inspection, then move the directory `ledger` away while the other nodes run: the next start rebuilds it from the log, or fetches it from them where the log was trimmed; stop none of them before that is done',
      cause,
    );
  }
}

export class WitnessError extends StoreError {
  constructor(code: 'WITNESS_DAMAGED' | 'WITNESS_WOULD_GO_BACK', what: string, cause?: unknown) {
    super(
      code,
      what,
      `This node must not cosign again under its key: keep a copy, and ${REPLACE_NODE_REMEDY}`,
      cause,
    );
  }
}

function remedyForWrite(cause: unknown): string {
  return isDiskFull(cause)
    ? 'The disk is full: free space on the volume of the data directory and restart the node; nothing acknowledged is lost'
    : 'Check the volume of the data directory (kernel log, SMART, mount), then restart the node; a restart verifies what is on disk';
}
