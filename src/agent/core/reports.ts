/**
 * Queues the agent's reports of clock faults and wrong tokens until the TAA has recorded them. The TAA accepts the reports of each kind only
 * in the order of their dates, and tells the agent the date of the last report that it recorded.
 */

import { max } from '#base/time/arithmetic.js';
import { MINUTE } from '#base/time/types.js';
import type { TokenFault, WrongTokens } from '#evidence/device-reports.js';
import type { DeviceStateMessage } from '#platform/wire/messages.js';
import type { ProbingState } from './probing.js';

/** The TAA records twelve reports of a kind in an hour. */
const WRONG_TOKENS_EVERY = 5n * MINUTE;

export interface WaitingReports {
  /** Oldest first. Only the first is being sent. */
  readonly faults: readonly TokenFault[];
  /** Being sent, so it no longer changes. */
  readonly wrongTokens?: WrongTokens | undefined;
  /** The sum of those since. */
  readonly laterWrongTokens?: WrongTokens | undefined;
}

/** Drops what is on record, and chooses what to send next. @param now TAI ns; null if it is not known */
export function reportsAfter(
  waiting: WaitingReports,
  { lastFault, lastWrongTokens }: DeviceStateMessage,
  now: bigint | null,
  { isClosed, trustedAt }: ProbingState,
): WaitingReports {
  const [next, ...rest] = waiting.faults.slice(waiting.faults[0]?.at === lastFault ? 1 : 0);
  // One that another fault has overtaken, such as the SDK's own, is dated anew.
  const faults = next === undefined ? [] : [{ ...next, at: max(next.at, lastFault + 1n) }, ...rest];
  const { wrongTokens, laterWrongTokens } = waiting;
  const last = lastWrongTokens ?? 0n;
  if (wrongTokens !== undefined && wrongTokens.at > last) return { faults, wrongTokens, laterWrongTokens };
  if (laterWrongTokens === undefined || now === null) return { faults, laterWrongTokens };
  // The doubt of a report lasts until the next audit after its record. So once probes have decided about the clock, waiting would only
  // put right tokens in doubt.
  const isDecided = isClosed || (trustedAt ?? 0n) > laterWrongTokens.until;
  return isDecided || now - last >= WRONG_TOKENS_EVERY
    ? { faults, wrongTokens: { ...laterWrongTokens, at: max(now, laterWrongTokens.at) } }
    : { faults, laterWrongTokens };
}
