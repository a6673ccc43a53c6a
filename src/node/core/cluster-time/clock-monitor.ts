/**
 * Records in the audit log every change of state of this node's clock, such as from synchronised to holdover, with the reason from the
 * clock's event. If the clock stops serving time, the node stops auditing at once and does not wait for that record, because the code that
 * measures TSAs and issues certificates reads the clock directly.
 *
 * Some changes have no event: if the clock's worker thread dies, only the clock's readings show a worse state. So this file also watches the
 * readings, and records a change without a reason if no event has explained it within half a second.
 */

import { isServing } from '#clock/core/peer-relation.js';
import { formatDurationsInText } from '#base/time/duration-text.js';
import { NS_PER_MS, type ClockReading, type ClockState, type MonoNs } from '#base/time/types.js';
import type { Logger } from '../environment.js';
import type { NodeCommands } from '../proposing/node-commands.js';

/** A change of the clock's state. `reason` is null, and `detail` empty, if the clock sent no event for it. */
export interface ClockChange {
  readonly from: ClockState;
  readonly to: ClockState;
  /** The epoch that holds from then on. */
  readonly epoch: number;
  readonly reason: string | null;
  readonly detail: string;
}

/** A reading may show a change before its event arrives, on a busy host by this much. */
const EVENT_DUE_NS = 500n * NS_PER_MS;

const isAlarming = (state: ClockState): boolean =>
  state === 'disrupted' || state === 'outOfTolerance' || state === 'quarantined';

const RELEASE =
  'people release it. See taactl clock sources. If an independent clock shows that the reference is right, run taactl clock release';

function remedyOf({ to, reason }: ClockChange): string {
  if (to === 'quarantined' || reason === 'excessRate') return ` until ${RELEASE}`;
  if (reason !== 'disputed') return '';
  return `. Two monitors may end the dispute within minutes; if taactl clock status says "not by itself", it lasts until ${RELEASE}`;
}

/** Outlives the node's components, because recreating them does not change the clock. */
export class ClockStateMonitor {
  readonly #logger: Logger;
  /** The state according to the last record. */
  #state: ClockState = 'unsynchronised';
  /** The epoch according to the last record; null before the first. */
  #epoch: number | null = null;
  /** Since when readings have differed from `#state`; null if they agree. */
  #differsSince: MonoNs | null = null;
  /** Whether the operator was last told that this node has stopped measuring. */
  #alarmed = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Handles a change that the clock reported. @param reading the current reading, which may be newer than the change */
  changed(change: ClockChange, reading: ClockReading, nodeCommands: NodeCommands): void {
    const { from, to, reason, detail } = change;
    this.#state = to;
    this.#epoch = change.epoch;
    this.#differsSince = null;
    nodeCommands.clockTransition(change, reading);
    if (this.#alarmed && isServing(to)) {
      this.#alarmed = false;
      this.#logger.notify({
        severity: 'info',
        code: 'CLOCK_STATE',
        message: `the clock is back: it went from ${from} to ${to}`,
      });
    }
    if (!isAlarming(to)) return;
    this.#alarmed = true;
    const why = [reason, detail].filter((text) => text !== null && text !== '').join(': ');
    this.#logger.notify({
      severity: 'alarm',
      code: 'CLOCK_STATE',
      message: `the clock went from ${from} to ${to}${why === '' ? '' : ` (${formatDurationsInText(why)})`}; nothing is measured or issued here${remedyOf(change)}`,
    });
  }

  /** Whether the reading shows a new epoch, whose event has not arrived yet. */
  isAheadOfRecords({ epoch }: ClockReading): boolean {
    return this.#epoch !== null && epoch > this.#epoch;
  }

  check(reading: ClockReading, nodeCommands: NodeCommands): void {
    const { state, epoch, mono } = reading;
    if (state === this.#state) {
      this.#differsSince = null;
      return;
    }
    this.#differsSince ??= mono;
    if (mono - this.#differsSince < EVENT_DUE_NS) return;
    this.changed({ from: this.#state, to: state, epoch, reason: null, detail: '' }, reading, nodeCommands);
  }
}
