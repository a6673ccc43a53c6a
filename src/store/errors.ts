/**
 * Every way in which the disk can disappoint, as one closed list. The code stands in front of the message, so that a
 * log line alone says it, and the last sentence tells the operator what to do.
 */

export type StoreErrorCode =
  /** A write, sync or flush failed, now or earlier. What is on disk beyond the last acknowledged write is unknown. */
  | 'STORAGE_FAILED'
  | 'STORAGE_READ_FAILED'
  | 'STORAGE_CLOSED'
  | 'STORAGE_READ_ONLY'
  | 'STORAGE_LOCKED'
  /** Read beside a running node, which gave up a part of its log meanwhile. */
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
  /** Not taken: it did not arrive as it was sent. */
  | 'DOCUMENT_DAMAGED'
  | 'DOCUMENTS_NO_ROOM'
  | 'BACKUP_NOT_FOUND'
  | 'BACKUP_DAMAGED'
  | 'BACKUP_NEWER_VERSION'
  /** The directory that is named for a backup is not one that it may be written to. */
  | 'BACKUP_PLACE_UNFIT'
  | 'BACKUP_NOT_WRITTEN'
  | 'BACKUP_NO_ROOM'
  | 'GENESIS_REQUIRED'
  | 'GENESIS_MISMATCH';

/** Base of all errors of this room. `remedy` is one sentence for the operator. */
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

/** The others refuse an emptied directory under an old name, so that nothing else is left. */
export const REPLACE = 'replace the node by one with a new name (taactl node replace)';
const REPLACE_FORGETFUL = `This node may have forgotten what it promised: keep a copy, and ${REPLACE}`;

/** A write failed. Final for this handle: nothing is acknowledged after it, every later call fails with it again. */
export class StorageFailedError extends StoreError {
  constructor(what: string, cause: unknown) {
    super('STORAGE_FAILED', `${what}: ${messageOf(cause)}`, remedyForWrite(cause), cause);
  }
}

/** The database answered a call after close, or while it was closing. */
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

/** The log, or what guards it, is not what was written. The node must neither vote nor serve on it. */
export class LogDamagedError extends StoreError {
  declare readonly code: LogDamageCode;

  constructor(code: LogDamageCode, what: string, cause?: unknown, remedy: string = REPLACE_FORGETFUL) {
    super(code, what, remedy, cause);
  }
}

/** @param unreadable what the disk could not read, which may be why; null: nothing */
export const damageOf = (error: LogDamagedError, unreadable: string | null): LogDamagedError =>
  unreadable === null ? error : new LogDamagedError(error.code, `${error.what}; ${unreadable}`, error.cause);

/** Met by a node that runs and has to end, or while no node runs: the next start judges, and does no harm. */
export const judgedByNextStart = ({ code, what, cause }: LogDamagedError): LogDamagedError =>
  new LogDamagedError(
    code,
    what,
    cause,
    'Start the node: it looks at the whole log, takes no part meanwhile, and says whether it repairs itself or has to be replaced (taactl node replace)',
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
    super(code, what, `This node must not cosign again under its key: keep a copy, and ${REPLACE}`, cause);
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** For doors that promise an Error. */
export function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}

/** The volume is full: a condition that passes, not damage. */
export function isDiskFull(cause: unknown): boolean {
  if (/No space left|ENOSPC|EDQUOT|quota/i.test(`${messageOf(cause)} ${codeOf(cause)}`)) return true;
  // Engines wrap what the system said.
  return cause instanceof Error && cause.cause !== undefined && isDiskFull(cause.cause);
}

function remedyForWrite(cause: unknown): string {
  return isDiskFull(cause)
    ? 'The disk is full: free space on the volume of the data directory and restart the node; nothing acknowledged is lost'
    : 'Check the volume of the data directory (kernel log, SMART, mount), then restart the node; a restart verifies what is on disk';
}

/** The `code` of a Node error, or an empty string. */
export function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : '';
}
