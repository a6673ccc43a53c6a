/** Records in the audit log that this node's clock is in holdover while its reference is silent (src/state-machine/members/outages.ts). */

import type { Holdover } from '#state-machine/commands/node-commands.js';
import { isRunningOut } from '#state-machine/members/outages.js';
import type { OutageEnd } from '#clock/core/events.js';
import { isServing } from '#clock/core/peer-relation.js';
import { halfWidthOf } from '#clock/core/reading.js';
import { durNs, MINUTE, taiNs, type ClockReading, type MonoNs } from '#base/time/types.js';
import type { NodeCommands } from '../proposing/node-commands.js';

/** As often as the comparisons that are missing, so that a monthly report does not take an idle cluster for a stopped one. */
export const HOLDOVER_REPORT_INTERVAL = 4n * MINUTE;

export const isHoldingOver = ({ state, outage }: ClockReading): boolean =>
  outage !== undefined && isServing(state);

export class HoldoverReports {
  readonly #commands: () => Pick<NodeCommands, 'clockHoldover' | 'clockOutage'>;
  /** The holdover at the last check; null if there was none. */
  #seen: Holdover | null = null;
  /** The last report of this holdover that is on record or on its way there. */
  #reported: { readonly holdover: Holdover; readonly mono: MonoNs } | null = null;

  constructor(commands: () => Pick<NodeCommands, 'clockHoldover' | 'clockOutage'>) {
    this.#commands = commands;
  }

  /** Call it about once a second. @param servesUntil as in the clock's status; it matters only while `isHoldingOver` */
  check(reading: ClockReading, servesUntil: MonoNs | null): void {
    const { outage, best, mono } = reading;
    if (outage === undefined || !isServing(reading.state) || servesUntil === null) {
      this.#finish();
      return;
    }
    const present = halfWidthOf(reading);
    const earlier = this.#seen?.halfWidth ?? 0n;
    const holdover = {
      lastSample: taiNs(best - outage.ageNs),
      at: best,
      servesUntil: taiNs(best + servesUntil - mono),
      halfWidth: durNs(present > earlier ? present : earlier),
      standardPpb: outage.standardPpb ?? undefined,
    };
    this.#seen = holdover;
    if (!this.#isDue(holdover, mono)) return;
    const reported = { holdover, mono };
    this.#reported = reported;
    this.#commands().clockHoldover(holdover, ({ status }) => {
      if (status !== 'accepted' && status !== 'refused' && this.#reported === reported) this.#reported = null;
    });
  }

  /** The reference answers again. */
  ended({ lastSample, ended, source, address, comparison, contradicted }: OutageEnd): void {
    this.#finish();
    const outage = { lastSample, ended, source, address, comparison: comparison ?? undefined, contradicted };
    this.#commands().clockOutage(outage);
  }

  #isDue(holdover: Holdover, mono: MonoNs): boolean {
    const last = this.#reported;
    return (
      last === null ||
      mono - last.mono >= HOLDOVER_REPORT_INTERVAL ||
      (holdover.standardPpb === undefined) !== (last.holdover.standardPpb === undefined) ||
      (isRunningOut(holdover) && !isRunningOut(last.holdover))
    );
  }

  /** The last report states the largest bound of the whole holdover. */
  #finish(): void {
    if (this.#seen !== null && this.#seen !== this.#reported?.holdover)
      this.#commands().clockHoldover(this.#seen, () => undefined);
    this.#seen = null;
    this.#reported = null;
  }
}
