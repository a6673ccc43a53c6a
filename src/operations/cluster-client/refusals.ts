/** Turns an expected refusal by the nodes into null, as in `log.body(hash).catch(nullIfNotFound)`. Other errors are thrown again. */

import { RpcError } from '#platform/wire/rpc-error.js';

/** Whether the nodes refused because none of them has its history index, or the old records, yet. */
export const isCatchingUp = (error: unknown): error is RpcError =>
  error instanceof RpcError && error.reason === 'CATCHING_UP';

const nullIf =
  (isExpected: (error: unknown) => boolean) =>
  (error: unknown): null => {
    if (isExpected(error)) return null;
    throw error;
  };

/** Null then means "not known", and never "nothing found". */
export const nullIfCatchingUp = nullIf(isCatchingUp);
export const nullIfNotFound = nullIf((error) => error instanceof RpcError && error.reason === 'NOT_FOUND');
export const nullIfRpcError = nullIf((error) => error instanceof RpcError);
