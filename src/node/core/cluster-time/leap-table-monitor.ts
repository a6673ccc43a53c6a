/**
 * Keeps the leap-second table of this node's clock equal to the approved table. While the tables differ, the node neither measures clocks
 * nor issues certificates. The beginning and the end of a difference are each logged once.
 */

import type { StateMachine } from '#state-machine/api.js';
import type { ApprovedLeap } from '#state-machine/model.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { Refusal } from '#platform/wire/messages.js';
import type { Logger } from '../environment.js';
import type { NodeCommands } from '../proposing/node-commands.js';

export const LEAP_TABLE_NOT_APPROVED: Refusal = {
  reason: 'LEAP_TABLE_NOT_APPROVED',
  detail: 'the leap-second table of this node is not the approved one',
};

/** The host's leap-second list. */
export interface LeapListHolder {
  /** The list that the clock uses. */
  readonly list: { readonly hash: string };
  /** Switches the clock to the approved list: at once if possible, so that an approval interrupts no audit. */
  follow(approved: ApprovedLeap): void;
}

export class LeapTableMonitor {
  readonly #logger: Logger;
  /** Null in the simulator, whose clocks know no leap seconds. */
  #holder: LeapListHolder | null = null;
  /** While the log is replayed, its approvals may be older than the list in use, and must not take a leap second away from the clock. */
  #hasCaughtUp = false;
  #isReported = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  use(holder: LeapListHolder): void {
    this.#holder = holder;
  }

  /** Before the first approval the approved table is the one that the program was built with. */
  differs(stateMachine: StateMachine): boolean {
    if (this.#holder === null) return false;
    if (this.#hasCaughtUp) this.#holder.follow(stateMachine.leap());
    return this.#holder.list.hash !== (stateMachine.leap().table?.hash ?? builtinLeapTable.hash);
  }

  /** To be called only once the node has caught up. */
  check(stateMachine: StateMachine, nodeCommands: NodeCommands): void {
    this.#hasCaughtUp = true;
    const differs = this.differs(stateMachine);
    if (differs === this.#isReported) return;
    this.#isReported = differs;
    if (!differs) {
      const message = "this node's leap-seconds.list is the approved one now";
      this.#logger.notify({ severity: 'info', code: LEAP_TABLE_NOT_APPROVED.reason, message });
      return;
    }
    const approved = stateMachine.leap().table;
    const message =
      `this node's leap-seconds.list has the check word ${this.#holder?.list.hash ?? ''}, approved is ` +
      `${approved === null ? 'none but the built-in one' : `${approved.hash} (${approved.source})`}; ` +
      `it neither measures nor issues until ${approved === null ? 'a current list is approved. See taactl clock leap. If you have the current list, run taactl clock leap approve' : 'it has read the approved list from the log'}`;
    this.#logger.notify({ severity: 'alarm', code: LEAP_TABLE_NOT_APPROVED.reason, message });
    nodeCommands.clockAnomaly('leapTableNotApproved', '', message);
  }
}
