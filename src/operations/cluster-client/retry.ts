/** Retries a call to the cluster after a transient failure. Retries are limited, and the last error is then thrown. */

import { setTimeout as delay } from 'node:timers/promises';
import { isWorthRepeating } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';

export interface RetryRule {
  readonly attempts: number;
  readonly pauseMs: (attempt: number) => number;
  readonly isPassing: (error: RpcError) => boolean;
}

const PAUSE_MS = 500;

/** About a minute and a half, in which a node can restart. */
export const THROUGH_RESTART: RetryRule = {
  attempts: 20,
  pauseMs: (attempt) => attempt * PAUSE_MS,
  isPassing: isWorthRepeating,
};

/** 14 s, which outlast an election. */
export const THROUGH_ELECTION: RetryRule = { ...THROUGH_RESTART, attempts: 8 };

/** Ten minutes, because the other calls of a bulk command compete for the same rate. */
const THROUGH_RATE_LIMIT: RetryRule = {
  attempts: 1_200,
  pauseMs: () => PAUSE_MS,
  isPassing: ({ reason }) => reason === 'RATE_LIMITED',
};

export async function retrying<T>(rule: RetryRule, call: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await call();
    } catch (error) {
      if (attempt >= rule.attempts || !(error instanceof RpcError && rule.isPassing(error))) throw error;
      await delay(rule.pauseMs(attempt));
    }
  }
}

/** Waits while the node limits the rate, for calls of which thousands are made in a row. */
export const withinRate = <T>(call: () => Promise<T>): Promise<T> => retrying(THROUGH_RATE_LIMIT, call);
