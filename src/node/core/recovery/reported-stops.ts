/**
 * Remembers the stop orders that devices have reported to this node after a loss of records. They need not be saved to disk, because a
 * refused device tries again at one node after the other, and reports its stop each time.
 */

import type { StateMachineEvent } from '#state-machine/api.js';
import type { Stop } from '#state-machine/model.js';
import { HOLD_REASON, isOrderedStop } from '#state-machine/recovery/hold.js';
import type { StopOrderMessage } from '#platform/wire/messages.js';
import type { Logger } from '../environment.js';
import { CheckAlarm } from '../health/check-alarm.js';
import type { ReportedStop } from '#platform/wire/node-types.js';

/** The longest reason that a stop order can have. */
const MAX_REASON = 256;

/** Whether people stopped the device for a cause of its own. Before version 7 they also sign a stop only to end a hold. */
export const hasOwnCause = (stop: Stop): boolean => isOrderedStop(stop) && stop.reason !== HOLD_REASON;

export class ReportedStops {
  readonly #alarm: CheckAlarm;
  readonly #reports = new Map<string, ReportedStop>();
  /** By device: the number of the lost stop that people have entered again since it was reported. */
  readonly #replaced = new Map<string, number>();

  constructor(logger: Logger) {
    this.#alarm = new CheckAlarm('STOP_NOT_ON_RECORD', logger);
  }

  of(device: string): ReportedStop | undefined {
    return this.#reports.get(device);
  }

  /** @param wasRecovered the review of a recovery also lists the devices that report no lost stop */
  note(device: string, { lost }: ReportedStop, wasRecovered: boolean): void {
    if (lost === null && !wasRecovered && !this.#reports.has(device)) return;
    this.#reports.set(device, {
      lost: lost && { order: lost.order, reason: lost.reason.slice(0, MAX_REASON) },
    });
    const remedy = wasRecovered
      ? 'enter it again with taactl recovery review'
      : 'the nodes seem to have been put back to a snapshot; see "The log was rolled back" in docs/guides/recovery.md. If taactl client show lacks the stop, enter it again with taactl client stop';
    this.#alarm.update(
      lost && `device ${device} obeys stop order ${lost.order}, whose record was lost; ${remedy}`,
      device,
    );
  }

  isLost(device: string, { order }: StopOrderMessage): boolean {
    return this.#reports.get(device)?.lost?.order === order;
  }

  /** Whether people have stopped the device again since it reported this stop. The release of their order then ends both. */
  isReplaced(device: string, { order }: StopOrderMessage): boolean {
    return this.#replaced.get(device) === order;
  }

  /** The device has dropped the stop that it reported, so a stop with the same number would be another one. */
  forgetReplaced(device: string): void {
    this.#replaced.delete(device);
  }

  applied(event: StateMachineEvent): void {
    if (event.kind === 'deviceRemoved') {
      this.#reports.delete(event.device.id);
      this.#replaced.delete(event.device.id);
      this.#alarm.update(null, event.device.id);
    }
    // A stopped device requests no audit, so another node has seen the stop entered again and released.
    if (event.kind === 'measured') this.#endAlarm(event.audit.device);
    if (event.kind !== 'stopOrdered') return;
    const { id, stop } = event.device;
    const lost = this.#reports.get(id)?.lost ?? null;
    if (lost === null || stop === null || !hasOwnCause(stop)) return;
    this.#replaced.set(id, lost.order);
    this.#endAlarm(id);
  }

  #endAlarm(device: string): void {
    if (this.#reports.get(device)?.lost == null) return;
    this.#reports.set(device, { lost: null });
    this.#alarm.update(null, device);
  }
}
