/**
 * What an operator reads when something failed: code, sentence and remedy on one line. The stack stays in the error for
 * the log, and goes there only when the fault is in the program.
 */

import { fileProblem } from '../../files/named-file.js';
import { isDiskFull } from '../../store/errors.js';

export function operatorMessage(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const { code, path } = error as { readonly code?: unknown; readonly path?: unknown };
  const text = error.message.split('\n')[0] ?? '';
  if (typeof code !== 'string') return text;
  const problem = typeof path === 'string' ? fileProblem(code, path) : null;
  if (problem !== null) return `${code}: ${problem}`;
  return text.startsWith(code) ? text : `${code}: ${text}`;
}

/** Why a node did not start, for the journal, with the code in a field of its own. */
export function startFailure(error: unknown): Readonly<Record<string, unknown>> {
  const said = operatorMessage(error);
  const stack = stackOf(error);
  const { code } = (error instanceof Error ? error : {}) as { code?: unknown };
  return typeof code === 'string' && stack === undefined
    ? { severity: 'alarm', code, message: said.slice(`${code}: `.length) }
    : { severity: 'alarm', code: 'FATAL', message: said, stack };
}

/**
 * Conditions that the operator can see and correct have a code of ours and a remedy; anything else is a fault of the program, whose
 * stack is needed. A failing disk is both, unless it is merely full.
 */
export function stackOf(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code, cause } = error as { code?: unknown; cause?: unknown };
  if (isDiskFull(error) || (cause instanceof Error && isDiskFull(cause))) return undefined;
  return code === 'RAFT_STORAGE' || code === 'STORAGE_FAILED' || typeof code !== 'string'
    ? error.stack
    : undefined;
}
