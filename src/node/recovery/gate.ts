/**
 * Whether a device may have a session in a cluster that was recovered. It may not while the survivor is alone, while the device is held,
 * or while it obeys a stop order whose record was lost: only people can end that stop, by entering it again and releasing it.
 */

import type { Ledger } from '../../audit/ledger.js';
import type { Authority } from '../../state-machine/api.js';
import { HOLD_REASON } from '../../state-machine/recovery/hold.js';
import { recordOf } from '../../verify/log/audit-records.js';
import type { Refusal, StopOrderMessage, StopReport } from '../../wire/messages.js';
import type { CaughtUp } from '../health/caught-up.js';
import { CATCHING_UP } from '../health/condition.js';
import type { Holds } from './holds.js';
import { hasOwnCause, type ReportedStops } from './reported-stops.js';
import { aloneRefusal } from './survivor.js';
import { recordAs } from '../../state-machine/records/index.js';

export interface GateDeps {
  readonly authority: Pick<Authority, 'checkpointPolicy' | 'device' | 'recoveries'>;
  readonly ledger: Pick<Ledger, 'size' | 'leaf'>;
  readonly holds: Pick<Holds, 'isHeld' | 'isCurrent'>;
  readonly caughtUp: Pick<CaughtUp, 'isReached'>;
  readonly reported: ReportedStops;
}

export interface Barred {
  readonly refusal: Refusal;
  /** A stop that people have ordered since the recovery. The device is told of it before it is refused. */
  readonly stop: StopOrderMessage | null;
}

const HELD: Refusal = {
  reason: 'CLIENT_HELD',
  detail:
    'the TAA was recovered after a loss of records, and holds every device until its operator releases it (taactl recovery review)',
};

const notOnRecord = ({ order }: StopOrderMessage): Refusal => ({
  reason: 'STOP_NOT_ON_RECORD',
  detail: `the record of stop order ${order} was lost; the operator of the TAA must enter the stop again (taactl recovery review) before it can be released`,
});

/** Earlier SDKs show a reason that they do not know as an internal error or a fault of the network. They show the detail as it is. */
const earlierReasons: Readonly<Record<string, string>> = {
  CLIENT_HELD: 'CLIENT_STOPPED',
  SECOND_MEMBER_NEEDED: 'NO_QUORUM',
};

const forEarlierSdk = ({ reason, detail }: Refusal): Refusal => ({
  reason: earlierReasons[reason] ?? reason,
  detail,
});

export class RecoveryGate {
  readonly #deps: GateDeps;

  constructor(deps: GateDeps) {
    this.#deps = deps;
  }

  /**
   * @param report undefined if the SDK does not report stops
   * @param done null admits the device; any stop that it reported is then either replaced by the current one, or released
   */
  judge(device: string, report: StopReport | undefined, done: (barred: Barred | null) => void): void {
    const { authority, reported, caughtUp } = this.#deps;
    const recovery = authority.recoveries().at(-1);
    if (recovery === undefined) {
      done(null);
      return;
    }
    const obeyed = report?.stop ?? null;
    if (obeyed === null) reported.forgetReplaced(device);
    this.#isOnRecord(device, obeyed, (isOnRecord) => {
      // A node that is behind cannot tell a lost stop from a new one.
      if (isOnRecord === null || (!isOnRecord && !caughtUp.isReached)) {
        done({ refusal: CATCHING_UP, stop: null });
        return;
      }
      const inForce = authority.device(device)?.stop ?? null;
      // A stop from before the recovery replaces no lost one: it may have been released in the lost records, before that was ordered.
      const own = inForce !== null && inForce.leaf > recovery.leaf && hasOwnCause(inForce) ? inForce : null;
      const lost = isOnRecord || own !== null ? null : obeyed;
      reported.note(device, { isSupported: report !== undefined, lost });
      const refusal = this.#refusal(device, lost);
      const stop = own === null ? null : { order: own.leaf, reason: own.reason };
      done(
        refusal === null ? null : { refusal: report === undefined ? forEarlierSdk(refusal) : refusal, stop },
      );
    });
  }

  #refusal(device: string, lost: StopOrderMessage | null): Refusal | null {
    const { authority, holds } = this.#deps;
    const alone = aloneRefusal(authority);
    if (alone !== null) return alone;
    if (holds.isHeld(device)) return holds.isCurrent ? HELD : CATCHING_UP;
    return lost === null ? null : notOnRecord(lost);
  }

  /** @param done true also if there is no stop, or one that needs no record; null if this node cannot read the log there yet */
  #isOnRecord(
    device: string,
    stop: StopOrderMessage | null,
    done: (isOnRecord: boolean | null) => void,
  ): void {
    const { ledger, reported } = this.#deps;
    // The hold of the newest recovery takes the place of an earlier hold.
    if (stop === null || stop.reason === HOLD_REASON || reported.isReplaced(device, stop)) done(true);
    else if (stop.order >= ledger.size) done(false);
    else
      ledger.leaf(stop.order, (_error, leaf) =>
        done(leaf === undefined ? null : isRecordOf(leaf, device, stop)),
      );
  }
}

/** Whether the leaf is the record of this stop. After a recovery, a different record may have the index of a lost one. */
function isRecordOf(leaf: Uint8Array, device: string, { reason }: StopOrderMessage): boolean {
  const stop = recordAs('stopOrder', recordOf(leaf));
  return stop?.device === device && stop.reason === reason;
}
