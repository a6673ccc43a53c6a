/**
 * Transfers leadership away from a leader that cannot write a time into log entries, because its clock serves no time or no peer confirms
 * that time. Cluster time is then frozen, and no node issues certificates. After a while the leader hands over to a node whose clock serves
 * time. If there is no such node, the leader stays, so that an operator's order to release a clock (`taactl clock release`) can still be
 * committed.
 */

import { NS_PER_S, type MonoNs } from '#base/time/types.js';

/** Most disruptions are over within this time. It is also the pause between two attempts. */
const HANDOVER_DELAY = 10n * NS_PER_S;

export class ClockHandover {
  /** When this node began to lead without time, or last tried to hand over. */
  #since: MonoNs | null = null;
  #attempts = 0;

  /**
   * Called at every tick.
   * @param candidates full members whose clocks serve time; called only when a successor is needed
   * @returns the node that should lead, or null. Each attempt picks the next candidate, because one may be unable to lead.
   */
  successor(leadsWithoutTime: boolean, mono: MonoNs, candidates: () => readonly string[]): string | null {
    if (!leadsWithoutTime) {
      this.#since = null;
      return null;
    }
    this.#since ??= mono;
    if (mono - this.#since < HANDOVER_DELAY) return null;
    this.#since = mono;
    const found = candidates();
    return found[this.#attempts++ % found.length] ?? null;
  }
}
