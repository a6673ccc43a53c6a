/** Updates findings from the replicated state: clears those about a member that was replaced, and raises a finding if copies of keys are missing. */

import { calledOff, CheckAlarm } from '../../core/health/check-alarm.js';
import { knownMembers } from '../../core/membership/reconciler.js';
import type { NodeCore } from '../../core/node.js';
import { missingKeysProblem } from '../monitors/recoverability.js';
import type { SafeMonitor } from '../monitors/safe.js';
import type { FindingBoard } from './board.js';

const CHECK_MS = 2_000;
const MEMBER_CODES = ['MEMBER_SUSPECT', 'MEMBER_CONTRADICTS'];
/** A node that is behind may not know a new member yet, and would take it for a removed one. */
const BEHIND = ['NO_QUORUM', 'CATCHING_UP', 'SHUTTING_DOWN', 'LOG_SUSPECT'];

export class StateChecks {
  readonly #core: NodeCore;
  readonly #board: FindingBoard;
  readonly #safe: Pick<SafeMonitor, 'note'>;
  readonly #missingKeys: CheckAlarm;
  readonly #timer = setInterval(() => this.check(), CHECK_MS);

  constructor(core: NodeCore, board: FindingBoard, safe: Pick<SafeMonitor, 'note'>) {
    this.#core = core;
    this.#board = board;
    this.#safe = safe;
    this.#missingKeys = new CheckAlarm('BACKUP_KEYS_MISSING', board, 'warning');
  }

  check(): void {
    if (this.#core.impairments().some((reason) => BEHIND.includes(reason))) return;
    const { stateMachine, options, catchUp } = this.#core;
    const members: readonly string[] = knownMembers(stateMachine.membership()).map(({ id }) => id);
    for (const { code, about } of MEMBER_CODES.flatMap((each) => this.#board.active(each)))
      if (!members.includes(about)) this.#board.notify(calledOff(code, about));
    this.#missingKeys.update(
      missingKeysProblem(stateMachine, options.node, this.#safe.note, catchUp.ledgerComplete),
    );
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
