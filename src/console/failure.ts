/** What a page is told of an error. */

import { statusCodes } from '../wire/reasons.js';
import { RpcError } from '../wire/rpc-error.js';
import type { Failure, FailureKind } from './view/api.js';

const unreachable = ['UNREACHABLE', 'DEADLINE_EXCEEDED', 'NOT_LEADER', 'NO_QUORUM', 'SHUTTING_DOWN'];
const denials: readonly number[] = [statusCodes.PERMISSION_DENIED, statusCodes.UNAUTHENTICATED];

export function failureOf(error: unknown): Failure {
  if (!(error instanceof Error)) return { kind: 'failed', code: 'INTERNAL', message: String(error) };
  const code = 'code' in error && typeof error.code === 'string' ? error.code : 'INTERNAL';
  return { kind: kindOf(error, code), code, message: error.message.split('\n')[0] ?? '' };
}

function kindOf(error: Error, code: string): FailureKind {
  if (unreachable.includes(code)) return 'unreachable';
  const isDenied =
    code === 'ROLE_NOT_ALLOWED' || (error instanceof RpcError && denials.includes(error.status));
  return isDenied ? 'denied' : 'failed';
}
