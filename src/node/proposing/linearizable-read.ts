/**
 * A linearizable read for a caller who waits. Consensus refuses a read whenever there is no leader at that moment, as in every ordinary
 * failover; asked again, it is answered by the next leader. Commands wait in the same way (./proposals.ts).
 */

import type { Raft, ReadResult } from '../../raft/driver-api.js';
import { durNs, NS_PER_MS, type DurNs, type MonoNs, type Timers } from '../../time/types.js';
import { RETRY_MAX } from './proposals.js';

/** A little less than callers usually wait (5 s), so that they hear the reason. */
export const READ_PATIENCE = durNs(4_500n * NS_PER_MS);
const RETRY_MIN = durNs(20n * NS_PER_MS);

export interface ReadingNode {
  /** Of the present life of the node's parts; null once the node stops. */
  readonly raft: () => Pick<Raft, 'readIndex'> | null;
  readonly timers: Timers;
  readonly mono: () => MonoNs;
}

/** @param done runs once: with `ready` when this node has applied all that was committed when it was asked, or with why not, at the latest after `patience` */
export function readWhenCurrent(
  { raft, timers, mono }: ReadingNode,
  patience: DurNs,
  done: (status: ReadResult['status']) => void,
): void {
  const deadline = mono() + patience;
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
