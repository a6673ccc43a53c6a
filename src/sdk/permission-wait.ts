/** Waits until a TSA may issue, or says what keeps its interlock closed. */

import type { InterlockStatus, Permission } from './core/interlock.js';
import { SdkError } from './errors.js';
import type { Listeners } from './listeners.js';

/** Longest delay of a Node timer; a timer with a longer delay fires at once. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

export interface PermissionWaitDeps {
  readonly listeners: Listeners;
  readonly interlock: () => InterlockStatus;
  /** The last error since the interlock was open: usually the reason why it is closed. */
  readonly lastError: () => SdkError | null;
}

/**
 * @param timeoutMs in milliseconds; 0 waits without a limit
 * @throws SdkError NOT_PERMITTED_IN_TIME; at once if the client is closed
 */
export function waitForPermission(
  { listeners, interlock, lastError }: PermissionWaitDeps,
  timeoutMs: number,
): Promise<Permission> {
  return new Promise((resolve, reject) => {
    const check = (isLast: boolean): void => {
      const status = interlock();
      const isFinal = isLast || (!status.open && status.code === 'CLIENT_CLOSED');
      if (!status.open && !isFinal) return;
      clearTimeout(timer);
      listeners.remove('state', changed);
      if (status.open) resolve(status.permission);
      else reject(notPermitted(status, lastError()));
    };
    const changed = (): void => check(false);
    const timeout = Math.min(timeoutMs, LONGEST_TIMER_MS);
    const timer = timeout > 0 ? setTimeout(() => check(true), timeout) : undefined;
    listeners.addFirst('state', changed);
    changed();
  });
}

function notPermitted(
  { code, reason }: Extract<InterlockStatus, { readonly open: false }>,
  cause: SdkError | null,
): SdkError {
  const last = cause === null ? '' : `; the last error was ${cause.message}`;
  const retryable = code !== 'CLIENT_CLOSED';
  return new SdkError('NOT_PERMITTED_IN_TIME', `${code}: ${reason}${last}`, { retryable, cause });
}
