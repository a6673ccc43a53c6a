/**
 * A linearizable read with retries. Raft refuses a read while there is no leader, as in every ordinary failover; the retry is answered by
 * the next leader. Commands are retried in the same way (./proposals.ts).
 */

import type { Raft, ReadResult } from '#raft/driver-api.js';
import { durNs, NS_PER_MS, type DurNs, type MonoNs, type Timers } from '#base/time/types.js';
import { RETRY_MAX } from './proposals.js';

/** A little less than callers usually wait (5 s), so that they receive the reason. */
export const READ_TIMEOUT = durNs(4_500n * NS_PER_MS);
const RETRY_MIN = durNs(20n * NS_PER_MS);

export interface ReadingNode {
  /** The Raft instance of the current components; null once the node stops. */
  readonly raft: () => Pick<Raft, 'readIndex'> | null;
  readonly timers: Timers;
  readonly mono: () => MonoNs;
}

/**
 * @param done runs once, after `timeout` at the latest: with `ready` when this node has applied everything that was committed when the read
 * began, or with the reason for the failure
 */
export function readWhenCurrent(
  { raft, timers, mono }: ReadingNode,
  timeout: DurNs,
  done: (status: ReadResult['status']) => void,
): void {
  const deadline = mono() + timeout;
  let wait = RETRY_MIN;
  const ask = (): void => {
    const consensus = raft();
    if (consensus === null) {
      done('notLeader');
      return;
    }
    consensus.readIndex(({ status }) => {
      if (status === 'ready' || status === 'overloaded' || mono() + wait > deadline) {
        done(status);
        return;
      }
      timers.after(wait, ask);
      wait = durNs(wait * 2n > RETRY_MAX ? RETRY_MAX : wait * 2n);
    });
  };
  ask();
}
