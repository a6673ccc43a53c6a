/**
 * Decides whether a device may have a session after the cluster has lost records. After a recovery, a device is refused while the survivor
 * is the only member, or while the device is on hold. A device is also refused while it obeys a stop order whose record is lost, for
 * example because all nodes were rolled back to a snapshot. Only people can end that stop, by entering the order again and releasing it.
 */

import type { Ledger } from '#audit/ledger.js';
import type { StateMachine } from '#state-machine/api.js';
import { HOLD_REASON } from '#state-machine/recovery/hold.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { Refusal, StopOrderMessage, StopReport } from '#platform/wire/messages.js';
import type { CaughtUp } from '../health/caught-up.js';
import { CATCHING_UP } from '../health/condition.js';
import type { Holds } from './holds.js';
import { hasOwnCause, type ReportedStops } from './reported-stops.js';
import { aloneRefusal } from './survivor.js';
import { recordAs } from '#state-machine/records/index.js';

export interface GateDeps {
  readonly stateMachine: Pick<StateMachine, 'checkpointPolicy' | 'device' | 'recoveries'>;
  readonly ledger: Pick<Ledger, 'size' | 'leaf'>;
  readonly holds: Pick<Holds, 'isHeld' | 'isCurrent'>;
  readonly caughtUp: Pick<CaughtUp, 'isReached'>;
  readonly reported: ReportedStops;
}

/** At `hello` the node may lag behind the cluster. At `opened` it has applied the opening of this session, and all before. */
export type SessionStage = 'hello' | 'opened';

export interface Barred {
  readonly refusal: Refusal;
  /** A stop that people have ordered in place of the lost one. The device is told of it before it is refused. */
  readonly stop: StopOrderMessage | null;
}

const HELD: Refusal = {
  reason: 'CLIENT_HELD',
  detail:
    'the TAA was recovered after a loss of records, and holds every device until its operator releases it (taactl recovery review)',
};

const notOnRecord = ({ order }: StopOrderMessage): Refusal => ({
  reason: 'STOP_NOT_ON_RECORD',
  detail: `the record of stop order ${order} was lost; the operator of the TAA must enter the stop again before it can be released`,
});

export class RecoveryGate {
  readonly #deps: GateDeps;

  constructor(deps: GateDeps) {
    this.#deps = deps;
  }

  /** @param done null admits the device; any stop that it reported is then either replaced by the current one, or released */
  judge(
    device: string,
    { stop: obeyed }: StopReport,
    stage: SessionStage,
    done: (barred: Barred | null) => void,
  ): void {
    const { stateMachine, reported, caughtUp } = this.#deps;
    if (obeyed === null) reported.forgetReplaced(device);
    this.#isOnRecord(device, obeyed, (isOnRecord) => {
      const stop = this.#replacement(device, isOnRecord === true);
      const lost = isOnRecord === true || stop !== null ? null : obeyed;
      // A node that is behind, or still fetches old records, cannot tell a lost stop from a released one. The device tries another node.
      if (lost !== null && (isOnRecord === null || (stage === 'hello' && !caughtUp.isReached))) {
        done({ refusal: CATCHING_UP, stop: null });
        return;
      }
      const wasRecovered = stateMachine.recoveries().length > 0;
      const hold = wasRecovered ? this.#hold(device) : null;
      // Only the first attempt goes on to its opening, so that retries write no records.
      if (stage === 'hello' && hold === null && lost !== null && !reported.isLost(device, lost)) {
        done(null);
        return;
      }
      reported.note(device, { lost }, wasRecovered);
      const refusal = hold ?? (lost && notOnRecord(lost));
      done(refusal && { refusal, stop });
    });
  }

  /**
   * The stop in force, unless it may have been released in the lost records before the reported stop was ordered. That is so if it dates
   * from before the recovery, or if the device has acknowledged it and now obeys another.
   */
  #replacement(device: string, isReportedOnRecord: boolean): StopOrderMessage | null {
    const { stateMachine } = this.#deps;
    const stop = stateMachine.device(device)?.stop ?? null;
    if (stop === null || !hasOwnCause(stop) || stop.leaf <= (stateMachine.recoveries().at(-1)?.leaf ?? 0))
      return null;
    return isReportedOnRecord || stop.acknowledgedLeaf === null
      ? { order: stop.leaf, reason: stop.reason }
      : null;
  }

  #hold(device: string): Refusal | null {
    const { stateMachine, holds } = this.#deps;
    const alone = aloneRefusal(stateMachine);
    if (alone !== null) return alone;
    if (holds.isHeld(device)) return holds.isCurrent ? HELD : CATCHING_UP;
    return null;
  }

  /** @param done true also if there is no stop, or one that needs no record; null if this node cannot read the log there yet */
  #isOnRecord(
    device: string,
    stop: StopOrderMessage | null,
    done: (isOnRecord: boolean | null) => void,
  ): void {
    const { ledger } = this.#deps;
    if (stop === null || this.#needsNoLookup(device, stop)) done(true);
    else if (stop.order >= ledger.size) done(false);
    else
      ledger.leaf(stop.order, (_error, leaf) =>
        done(leaf === undefined ? null : this.#isRecordOf(leaf, device, stop)),
      );
  }

  #needsNoLookup(device: string, stop: StopOrderMessage): boolean {
    const { stateMachine, reported } = this.#deps;
    const inForce = stateMachine.device(device)?.stop;
    if (inForce?.leaf === stop.order && inForce.reason === stop.reason) return true;
    if (reported.isReplaced(device, stop)) return true;
    // The hold of the newest recovery takes the place of an earlier hold. Order 0 was carried out before its commit, and names no record.
    return stateMachine.recoveries().length > 0 ? stop.reason === HOLD_REASON : stop.order === 0;
  }

  /** Whether the leaf is the record of this stop. A different record may have the index of a lost one. */
  #isRecordOf(leaf: Uint8Array, device: string, { reason }: StopOrderMessage): boolean {
    const { stateMachine } = this.#deps;
    const stop = recordAs('stopOrder', recordOf(leaf));
    if (stop?.device === undefined || stop.reason !== reason) return false;
    // A TSA that was registered anew still stores the stop of its former device.
    const isOfFormerDevice =
      stateMachine.device(stop.device) === undefined || stateMachine.device(device)?.lastSequence === 0;
    return stop.device === device || isOfFormerDevice;
  }
}
