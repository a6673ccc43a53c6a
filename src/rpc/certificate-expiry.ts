/**
 * Detects that a certificate has expired on a connection that is still open. It goes by the clock of the host, as the TLS
 * handshake does, because the TAA clock of the node may not know the time yet.
 */

import type { PosixSeconds } from '#base/calendar.js';

/** Checked at least this often: the host's clock may be set, and a timer of more than 2^31 ms would fire at once. */
const LONGEST_WAIT_MS = 60 * 60 * 1_000;

const leftMs = (notAfter: PosixSeconds): number => notAfter * 1_000 - Date.now();

export const hasExpired = (notAfter: PosixSeconds): boolean => leftMs(notAfter) <= 0;

/** Calls `onExpired` once, when the certificate has expired. @returns a function that cancels the wait */
export function whenExpired(notAfter: PosixSeconds, onExpired: () => void): () => void {
  let timer: NodeJS.Timeout;
  const check = (): void => {
    if (hasExpired(notAfter)) onExpired();
    else wait();
  };
  const wait = (): void => {
    timer = setTimeout(check, Math.min(leftMs(notAfter), LONGEST_WAIT_MS));
    timer.unref();
  };
  wait();
  return () => clearTimeout(timer);
}
