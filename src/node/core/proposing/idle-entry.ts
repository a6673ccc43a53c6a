/**
 * Decides when the leader appends an entry to an idle Raft log. There are two reasons. The newest records may not be covered by a checkpoint
 * yet, and only a further entry starts one. And an audit whose deadline has passed gets its outcome only when the next entry is applied, even
 * if the node that measured it is gone. The leader then proposes a command that makes no record of its own.
 */

import type { StateMachine } from '#state-machine/api.js';
import { clockReason } from '#state-machine/audits/verdict.js';
import { NS_PER_S, type ClockReading, type MonoNs } from '#base/time/types.js';

/** The entry is proposed once it has been needed for this long. */
const CHECKPOINT_AFTER = NS_PER_S;

export class IdleEntryTimer {
  #since: bigint | null = null;

  /** Called at every tick. @returns whether the entry is to be proposed now */
  isDue(stateMachine: StateMachine, isLeader: boolean, reading: ClockReading, now: MonoNs): boolean {
    const deadline = stateMachine.nextDeadline();
    // The stamp of the entry will be no earlier than what is certain now.
    const overdue = deadline !== null && clockReason(reading.state) === null && reading.earliest >= deadline;
    if ((stateMachine.uncovered() === 0 && !overdue) || !isLeader) {
      this.#since = null;
      return false;
    }
    if (this.#since === null) {
      this.#since = now;
      return false;
    }
    if (now - this.#since < CHECKPOINT_AFTER) return false;
    this.#since = null;
    return true;
  }
}
