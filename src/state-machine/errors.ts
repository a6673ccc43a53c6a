/** The errors that the state machine can throw: a malformed first policy or snapshot, and a version that this program does not know. */

import { CodedError } from '#base/errors.js';

export type StateMachineErrorCode = 'POLICY_MALFORMED' | 'STATE_MALFORMED' | 'STATE_NEWER' | 'STATE_OLDER';

/** `code` is stable; the message names the remedy. */
export class StateMachineError extends CodedError<StateMachineErrorCode> {
  override readonly name = 'StateMachineError';
}

/**
 * The cluster has raised the state machine beyond what this program can apply. The program must stop, or it would apply
 * entries wrongly.
 */
export const newerVersion = (version: number): StateMachineError =>
  new StateMachineError(
    'STATE_NEWER',
    `the cluster has raised its state machine to version ${version}, which this program does not know; run the newer program that the other nodes run`,
  );

/** The error for a cluster whose state machine version predates the first release. */
export const olderVersion = (version: number): StateMachineError =>
  new StateMachineError(
    'STATE_OLDER',
    `the cluster is at state machine version ${version}, and this program begins with version 5; run the program that it ran before, raise it there step by step (taactl node raise-version), then start this one`,
  );

/** The error for a snapshot that this program did not write, or that has been damaged. */
export function malformedState(detail: string, cause?: unknown): StateMachineError {
  return new StateMachineError(
    'STATE_MALFORMED',
    `the state image cannot be used: ${detail}; restore the data directory from another node`,
    { cause },
  );
}
