/**
 * Checks the closing of a cluster. The order must come 30 days after the service ended for everybody, with no doubt left open. Every `doubtRoot` record
 * (the hash of all doubts) after the order must state the closing, and none before may. No record after the order may improve the answer about a token.
 */

import { equalBytes } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { taiNs } from '#base/time/types.js';
import { closingIn, CLOSING_WAIT, type Closing } from '#evidence/doubts/closing.js';
import { areComplete, type KnownDoubts } from '#evidence/doubts/known-doubts.js';

const endedByClosing: ReadonlySet<string> = new Set([
  ...['measurement', 'certificate', 'tokenList', 'coverageRoot', 'registration', 'units', 'stopRelease'],
  ...['doubtCorrected', 'doubtWithdrawn', 'serviceClosed'],
]);

const NONE = new Uint8Array(0);

export class ClosingInLog {
  /** When each termination for all subscribers begins, by the leaf of its order. */
  private readonly terminations = new Map<number, bigint>();
  private endedAt: bigint | null = null;
  closed: Closing | null = null;

  /** @param doubts as the records so far give them @returns what is wrong with the record, or null */
  inspect(leaf: number, type: string, record: CborMap, doubts: KnownDoubts | null): string | null {
    if (this.closed !== null && endedByClosing.has(type))
      return `a closed cluster writes no record of the type ${type}`;
    if (type === 'serviceTerminated') {
      const { scope, from = 0n } = fieldsOf(type, record);
      if (scope?.of === 'all') this.terminations.set(leaf, from);
    }
    if (type === 'interruption' && fieldsOf(type, record).change === 'began')
      this.endedAt ??= this.terminations.get(fieldsOf(type, record).service ?? -1) ?? null;
    if (type === 'doubtRoot') return this.#rootFault(closingIn(record.get('closed')));
    return type === 'serviceClosed' ? this.#close(record, doubts) : null;
  }

  #close(record: CborMap, doubts: KnownDoubts | null): string | null {
    const at = taiNs(commonOf(record).time ?? 0n);
    const { successor } = fieldsOf('serviceClosed', record);
    this.closed = { at, ...(successor && { successor }) };
    if (this.endedAt === null || at < this.endedAt + CLOSING_WAIT)
      return 'the cluster closed less than 30 days after its service had ended for all subscribers';
    return doubts !== null && areComplete(doubts) && (doubts.proposed ?? []).length === 0
      ? null
      : 'the cluster closed before every doubt was entered and decided';
  }

  #rootFault(stated: Closing | null): string | null {
    return stated?.at === this.closed?.at &&
      equalBytes(stated?.successor ?? NONE, this.closed?.successor ?? NONE)
      ? null
      : 'the root of the doubts misstates the closing of the cluster';
  }
}
