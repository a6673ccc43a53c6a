/**
 * Decides which devices are on hold after a recovery. From state machine version 7 on, the replicated state lists them. Earlier versions
 * cannot record a hold, so each node derives the holds from the log: a device is held until, after the recovery, people have signed its
 * release from a stop or its registration.
 *
 * A device that has been audited since the recovery is not held either. That exception usually makes reading the log unnecessary. It also
 * keeps devices working in a cluster that was recovered long ago, by a program version without holds.
 */

import type { Ledger } from '#audit/ledger.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import type { LeafIndex } from '#audit/types.js';
import type { StateMachine } from '#state-machine/api.js';
import type { Device } from '#state-machine/model.js';
import { recordOf } from '#evidence/log/audit-records.js';
import type { CommandResult } from '../proposing/proposals.js';
import { commonOf } from '#state-machine/records/index.js';

/** The answer to an approval that apply would still accept before version 7. */
export const ENDED_BY_RECOVERY: CommandResult = {
  status: 'refused',
  reason: 'ORDER_NOT_WAITING',
  detail:
    'a recovery has ended this order, because somebody may have rejected it in the lost records; give it again',
};

type HoldsState = Pick<StateMachine, 'audit' | 'device' | 'devices' | 'unenforcedRecovery'>;

/** What has been read of the log after one recovery. */
interface Scan {
  readonly recovery: LeafIndex;
  next: LeafIndex;
  /** Devices that people have signed for. */
  readonly signedFor: Set<string>;
}

export class Holds {
  readonly #stateMachine: HoldsState;
  readonly #ledger: Pick<Ledger, 'size' | 'leaves'>;
  #scan: Scan | null = null;
  #isReading = false;

  constructor(stateMachine: HoldsState, ledger: Pick<Ledger, 'size' | 'leaves'>) {
    this.#stateMachine = stateMachine;
    this.#ledger = ledger;
  }

  /** Also true for a released device while its release has not been read yet: see `isCurrent`. */
  isHeld(id: string): boolean {
    const device = this.#stateMachine.device(id);
    if (device === undefined) return false;
    const scan = this.#currentScan();
    return scan === null ? device.held === true : this.#isUnsigned(device, scan);
  }

  /** Whether all of the log has been taken into account. */
  get isCurrent(): boolean {
    return (this.#currentScan()?.next ?? Infinity) >= this.#ledger.size;
  }

  /** Reads on in the log. To be called whenever it has grown, and now and then: a node that has just joined still fetches old records. */
  advance(): void {
    const scan = this.#currentScan();
    const { size } = this.#ledger;
    if (scan === null || scan.next >= size || this.#isReading) return;
    if (!this.#stateMachine.devices().some((device) => this.#isUnsigned(device, scan))) {
      scan.next = size;
      return;
    }
    this.#isReading = true;
    const count = Math.min(size - scan.next, TILE_WIDTH - (scan.next % TILE_WIDTH));
    this.#ledger.leaves(scan.next, count, (_error, leaves) => {
      this.#isReading = false;
      if (leaves === undefined) return;
      for (const leaf of leaves) {
        const device = signedFor(leaf);
        if (device !== null) scan.signedFor.add(device);
      }
      scan.next += count;
      this.advance();
    });
  }

  #currentScan(): Scan | null {
    const recovery = this.#stateMachine.unenforcedRecovery();
    if (recovery === null) return null;
    if (this.#scan?.recovery !== recovery) this.#scan = { recovery, next: recovery, signedFor: new Set() };
    return this.#scan;
  }

  #isUnsigned({ id, lastSequence }: Device, { recovery, signedFor }: Scan): boolean {
    return !signedFor.has(id) && (this.#stateMachine.audit(id, lastSequence)?.leaf ?? 0) < recovery;
  }
}

/** The device that people permit with this record, or null. The end of an interruption also releases devices, but nobody signs that. */
function signedFor(leaf: Uint8Array): string | null {
  const record = commonOf(recordOf(leaf));
  const permits =
    record.type === 'registration' || (record.type === 'stopRelease' && record.has('signature'));
  return permits ? (record.device ?? null) : null;
}
