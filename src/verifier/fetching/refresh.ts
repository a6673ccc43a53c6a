/** Decides when long-running verifiers (the verification page and `Verifier`) download a published folder's index file or an evidence file again. */

import { HOUR, type TaiNs } from '#base/time/types.js';

/**
 * A TAA publishes at once after a theft, so the default `interval` is how long a reader may overlook one. A present time that goes back
 * counts too. Otherwise one check with a wrong date would keep a file fresh until that date.
 */
export const isDueAgain = (askedAt: TaiNs, now: TaiNs, interval: bigint = HOUR): boolean =>
  now - askedAt >= interval || askedAt - now >= interval;
