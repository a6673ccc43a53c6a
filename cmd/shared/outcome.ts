/**
 * How a command ends: its exit code, and the message for a caught error. Scripts branch on these
 * codes, so their meaning never changes.
 */

import { operatorMessage } from '#platform/program/failure.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { ErrorReason } from '#platform/wire/reasons.js';
import { exitCodes, type ExitCode, CliError, isDenied } from '#operations/cluster-client/errors.js';

const unreachable: readonly ErrorReason[] = [
  'UNREACHABLE',
  'DEADLINE_EXCEEDED',
  'NOT_LEADER',
  'NO_QUORUM',
  'NOT_PUBLISHED',
  'SHUTTING_DOWN',
];
/** Error codes that are about a file named by the operator. */
const fileErrorCodes = [
  'ENOENT',
  'EACCES',
  'EISDIR',
  'ELOOP',
  'ENAMETOOLONG',
  'FILE_TOO_LARGE',
  'FILE_NOT_TEXT',
  'DIRECTORY_NOT_FOUND',
  'DIRECTORY_UNUSABLE',
  'ENOTDIR',
  'CERTIFICATE_MALFORMED',
  'IDENTITY_MALFORMED',
  'KEY_FILE_MISSING',
  'KEY_FILE_MODE',
  'KEY_FILE_SIZE',
  'KEY_NAME',
  'KEY_TYPE',
  'KEY_UNREADABLE',
  'KEY_NOT_ENCRYPTED',
  'KEY_WEAKLY_PROTECTED',
  'PASSPHRASE_WRONG',
  'PASSPHRASE_EMPTY',
  'PKCS11_URI_INVALID',
  'PKCS11_LIBRARY_UNUSABLE',
  'PKCS11_KEY_TYPE',
  'PKCS11_PIN_MISSING',
  'PKCS11_PIN_WRONG',
  'GENESIS_MALFORMED',
  'GENESIS_INPUT',
  'RECOVERY_INPUT',
  'POLICY_MALFORMED',
  'LEAP_TABLE_INVALID',
  'TIME_TRANSFER_INVALID',
];

export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof CliError) return error.exitCode;
  if (error instanceof RpcError) {
    if (unreachable.includes(error.reason)) return exitCodes.notReachable;
    return isDenied(error) ? exitCodes.denied : exitCodes.failed;
  }
  const code = (error as { readonly code?: unknown } | null)?.code;
  if (code === 'PROOF_INVALID') return exitCodes.verificationFailed;
  return typeof code === 'string' && fileErrorCodes.includes(code) ? exitCodes.usage : exitCodes.failed;
}

/** The message to print. A usage error is shown without its code, which would add nothing. */
export const messageOf = (error: unknown): string =>
  error instanceof CliError && error.code === 'USAGE'
    ? (error.message.split('\n')[0] ?? '')
    : operatorMessage(error);
