/**
 * Detects that a certificate has expired on a connection that is still open. It goes by the clock of the host, as the TLS
 * handshake does, because the TAA clock of the node may not know the time yet.
 */

import type { PosixSeconds } from '../base/calendar.js';

/** Checked at least this often: the host's clock may be set, and a timer of more than 2^31 ms would fire at once. */
const LONGEST_WAIT_MS = 60 * 60 * 1_000;

const leftMs = (notAfter: PosixSeconds): number => notAfter * 1_000 - Date.now();

export const hasEnded = (notAfter: PosixSeconds): boolean => leftMs(notAfter) <= 0;

/** Calls `onExpired` once, when the certificate has expired. @returns a function that cancels the wait */
export function whenEnded(notAfter: PosixSeconds, ended: () => void): () => void {
  let timer: NodeJS.Timeout;
  const look = (): void => {
    if (hasEnded(notAfter)) ended();
    else wait();
  };
  const wait = (): void => {
    timer = setTimeout(look, Math.min(leftMs(notAfter), LONGEST_WAIT_MS));
    timer.unref();
  };
  wait();
  return () => clearTimeout(timer);
}
