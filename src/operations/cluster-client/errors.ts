/** Defines the exit codes of the commands, and `CliError`: a failure that a person can act on, with its exit code. */

import type { RpcError } from '#platform/wire/rpc-error.js';

export const exitCodes = {
  ok: 0,
  /** The command was understood and failed; the message says why. */
  failed: 1,
  /** The command line, a file named in it, or the configuration is wrong. */
  usage: 2,
  /** No node could be reached, or too few of them to commit. */
  notReachable: 3,
  /** Evidence does not verify. */
  verificationFailed: 4,
  /** The caller is not allowed to do this. */
  denied: 5,
  /** Everything that could be checked is in order, but some data was unavailable. */
  notFullyChecked: 6,
  /** The order is on record, and takes effect when others have signed it, too. */
  waiting: 7,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** A failure with its exit code; the message is one sentence with the remedy. */
export class CliError extends Error {
  override readonly name = 'CliError';
  readonly exitCode: ExitCode;
  readonly code: string;

  constructor(exitCode: ExitCode, code: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
    this.code = code;
  }
}

export const usageError = (message: string, options?: ErrorOptions): CliError =>
  new CliError(exitCodes.usage, 'USAGE', message, options);

/** @throws CliError usage */
export function wholeNumber(name: string, value: number, min: number, max = Number.MAX_SAFE_INTEGER): number {
  if (Number.isSafeInteger(value) && value >= min && value <= max) return value;
  const range = max === Number.MAX_SAFE_INTEGER ? `from ${min} on` : `from ${min} to ${max}`;
  throw usageError(`${name} is a whole number ${range}`);
}

const PERMISSION_DENIED = 7;
const UNAUTHENTICATED = 16;
/** Refusals by the state machine that concern the signer. */
const deniedByState = ['SIGNER_UNKNOWN', 'SIGNER_SUSPENDED', 'SIGNATURE_INVALID', 'ROLE_NOT_ALLOWED'];

/** Whether a node refused a call because of who made it. */
export const isDenied = ({ status, refusal }: RpcError): boolean =>
  status === PERMISSION_DENIED ||
  status === UNAUTHENTICATED ||
  (refusal !== null && deniedByState.includes(refusal));

export const notFoundError = (message: string): CliError =>
  new CliError(exitCodes.failed, 'NOT_FOUND', message);
