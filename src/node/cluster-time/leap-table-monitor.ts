/**
 * Compares the leap-second table of this node's clock with the approved one. While they differ, the node neither measures nor issues. The
 * beginning and the end of a difference are each logged once.
 */

import type { Authority } from '../../authority/api.js';
import { builtinLeapTable } from '../../time/leap-table.js';
import type { Refusal } from '../../wire/messages.js';
import type { Logger } from '../environment.js';
import type { NodeCommands } from '../proposing/node-commands.js';

export const LEAP_TABLE_NOT_APPROVED: Refusal = {
  reason: 'LEAP_TABLE_NOT_APPROVED',
  detail: 'the leap-second table of this node is not the approved one',
};

export class LeapTableMonitor {
  readonly #logger: Logger;
  /** Check word of the table in use. Null in the simulator, whose clocks know no leap seconds. */
  #inUse: string | null = null;
  #isReported = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  use(hash: string): void {
    this.#inUse = hash;
  }

  /** Before the first approval the approved table is the one that the program was built with. */
  differs(authority: Authority): boolean {
    const approved = authority.leap().table?.hash ?? builtinLeapTable.hash;
    return this.#inUse !== null && this.#inUse !== approved;
  }

  check(authority: Authority, nodeCommands: NodeCommands): void {
    const differs = this.differs(authority);
    if (differs === this.#isReported) return;
    this.#isReported = differs;
    if (!differs) {
      const message = "this node's leap-seconds.list is the approved one now";
      this.#logger.notify({ severity: 'info', code: LEAP_TABLE_NOT_APPROVED.reason, message });
      return;
    }
    const approved = authority.leap().table;
    const message =
      `this node's leap-seconds.list has the check word ${this.#inUse ?? ''}, approved is ` +
      `${approved === null ? 'none but the built-in one' : `${approved.hash} (${approved.source})`}; ` +
      'it neither measures nor issues: install the approved list here, or approve this one';
    this.#logger.notify({ severity: 'alarm', code: LEAP_TABLE_NOT_APPROVED.reason, message });
    nodeCommands.clockAnomaly('leapTableNotApproved', '', message);
  }
}
