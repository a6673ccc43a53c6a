/**
 * Formats an error for the operator: code, message and remedy on one line. The stack is logged separately, and only for a fault in the
 * program.
 */

import { isDiskFull } from '../files/disk-full.js';
import { fileProblem } from '../files/named-file.js';

export function operatorMessage(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code, path, syscall } = error as Partial<Record<'code' | 'path' | 'syscall', unknown>>;
  const text = error.message.split('\n')[0] ?? '';
  if (typeof code !== 'string') return text;
  if (syscall === 'uv_cwd' && code === 'ENOENT')
    return `${code}: the current folder has been deleted; change to a folder that exists`;
  if (syscall !== undefined && isDiskFull(code)) {
    const file = typeof path === 'string' ? path : 'a file';
    return `${code}: ${file} could not be written, because its disk is full; free space there, or write to another disk`;
  }
  const problem = typeof path === 'string' ? fileProblem(code, path) : null;
  if (problem !== null) return `${code}: ${problem}`;
  return text.startsWith(code) ? text : `${code}: ${text}`;
}

/** The log event for a failed start, with the error code in a separate field. */
export function startFailure(error: unknown): Readonly<Record<string, unknown>> {
  const said = operatorMessage(error);
  const stack = stackOf(error);
  const { code } = (error instanceof Error ? error : {}) as { code?: unknown };
  return typeof code === 'string' && stack === undefined
    ? { severity: 'alarm', code, message: said.slice(`${code}: `.length) }
    : { severity: 'alarm', code: 'FATAL', message: said, stack };
}

/**
 * The stack to log, if any. Conditions that the operator can correct have a code and a remedy, and need none; anything else is a bug. A
 * failure of apply or storage gets both, unless the disk is merely full.
 */
export function stackOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code, cause } = error as { code?: unknown; cause?: unknown };
  if (isDiskFull(error) || (cause instanceof Error && isDiskFull(cause))) return undefined;
  return typeof code !== 'string' || ['APPLY_FAILED', 'RAFT_STORAGE', 'STORAGE_FAILED'].includes(code)
    ? error.stack
    : undefined;
}
