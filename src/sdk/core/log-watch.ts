/**
 * Verifies after each certificate that the TAA's log still extends what this TSA has seen. The *base* is the oldest receipt whose checkpoint
 * is not yet proven to be part of a later checkpoint; usually that is the newest receipt. A new receipt is compared with the earlier ones:
 *
 *   it shows a newer recovery                                    no conflict: the TAA has declared its loss
 *   it has the same size with another root                       conflict
 *   its audit was requested later, but is not later in the log   conflict
 *   a node proves that one checkpoint extends the other          only the larger one is kept
 *   the proofs of two sites fail                                 conflict
 *   no node gives a proof                                        both are kept, and compared with the next receipt
 *
 * Invariant: nothing here closes the interlock. A forked log does not make the time wrong, and closing for a fork would stop every TSA at
 * once.
 */

import { equalBytes } from '#base/bytes.js';
import { HOUR, type MonoNs } from '#base/time/types.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { verifyConsistency } from '#evidence/log/merkle.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { decodeRecoveryOrder } from '#evidence/members/recovery.js';
import type { Arrival, VerifiedCertificate } from './events.js';

/** Bounds the calls after a time without proofs. The base and the newest receipts are kept. */
const MAX_UNPROVEN = 4;
const UNCHECKED_AFTER = 24n * HOUR;
/** The base of a TSA that was switched off is old too, so every node is asked a few times before the warning. */
const ROUNDS_BEFORE_WARNING = 10;

/** The log as a verified receipt shows it. */
export interface LogView extends Pick<
  VerifiedCertificate,
  'device' | 'sequence' | 'serial' | 'measuredAt' | 'receipt'
> {
  readonly size: number;
  readonly root: Uint8Array;
  /** The orders of its recoveries, oldest first. Each expires a fixed time after it was signed. */
  readonly recoveries: readonly { readonly nonce: Uint8Array; readonly expires: bigint }[];
}

export interface FailedProof {
  readonly node: string;
  readonly path: readonly Uint8Array[];
}

export interface LogConflict {
  readonly earlier: LogView;
  readonly later: LogView;
  readonly reason: string;
  readonly proofs: readonly FailedProof[];
}

export interface LogWatchPorts {
  /** The site of each member that audits. */
  readonly sites: () => ReadonlyMap<string, string>;
  /** Requests a consistency proof. `done` is called later, with null if the node gives none. */
  readonly prove: (
    node: string,
    sizes: readonly [first: number, second: number],
    done: (path: readonly Uint8Array[] | null) => void,
  ) => void;
  /** Must not be stored before the conflicts that were reported earlier, or a crash would hide them. */
  readonly baseChanged: (base: LogView) => void;
  readonly conflict: (conflict: LogConflict) => void;
  /** @param last the last view from before the recovery */
  readonly recovered: (last: LogView) => void;
  readonly unchecked: (base: LogView) => void;
}

interface Seen extends LogView {
  /** Null if an earlier run received it. */
  readonly arrivedAt: MonoNs | null;
}

export function viewOf({ device, sequence, serial, measuredAt, receipt }: VerifiedCertificate): LogView {
  const { checkpoint: note, members = [] } = decodeReceipt(receipt);
  const checkpoint = readCheckpoint(note)?.checkpoint;
  if (checkpoint === undefined) throw new Error('a verified receipt has no checkpoint');
  const recoveries = members.flatMap(({ order, allowed }) =>
    allowed === undefined ? [] : [decodeRecoveryOrder(order.statement)],
  );
  const { size, root } = checkpoint;
  return { device, sequence, serial, measuredAt, receipt, size, root, recoveries };
}

export class LogWatch {
  readonly #ports: LogWatchPorts;
  /** Smallest first. None is proven to be part of another. */
  #seen: readonly Seen[] = [];
  #isAsking = false;
  #isDeferred = false;
  /** The nodes that have decided nothing since the base last moved, the latest last. */
  readonly #unhelpful = new Set<string>();
  #undecidedRounds = 0;

  constructor(ports: LogWatchPorts) {
    this.#ports = ports;
  }

  /** Comes before the first certificate. @param newest the stored receipt with the highest audit number */
  restore(base: LogView | null, newest: LogView | null): void {
    const first = base ?? newest;
    if (first === null) return;
    this.#keep([{ ...first, arrivedAt: null }]);
    // After a conflict, the highest number may belong to the history that was left.
    if (newest !== null && newest.measuredAt > first.measuredAt)
      this.#compare({ ...newest, arrivedAt: null }, null);
  }

  /** The nodes are crowded, so the proof for the next certificate waits for the one after it. */
  defer(): void {
    this.#isDeferred = this.#seen.length < MAX_UNPROVEN;
  }

  certified(view: LogView, { node, requestedAt, arrivedAt }: Arrival): void {
    this.#compare({ ...view, arrivedAt }, requestedAt);
    if (this.#isDeferred) this.#isDeferred = false;
    else if (!this.#isAsking) this.#proveNext(node);
  }

  /** Decides all that needs no node. @param requestedAt null if it is unknown */
  #compare(later: Seen, requestedAt: MonoNs | null): void {
    const isAfter = ({ arrivedAt }: Seen): boolean =>
      requestedAt !== null && (arrivedAt === null || arrivedAt < requestedAt);
    for (const earlier of this.#seen.toReversed()) {
      if (hasNewerRecovery(later, earlier)) {
        this.#ports.recovered(earlier);
        this.#keep([later]);
        return;
      }
      // A late certificate from before the recovery.
      if (!isAfter(earlier) && hasNewerRecovery(earlier, later)) return;
      const reason = contradiction(earlier, later, isAfter(earlier));
      if (reason === null) continue;
      this.#ports.conflict({ earlier, later, reason, proofs: [] });
      this.#keep([later]);
      return;
    }
    if (this.#seen.some(({ size }) => size === later.size)) return;
    const all = [...this.#seen, later].sort((a, b) => a.size - b.size);
    this.#keep(all.length > MAX_UNPROVEN ? all.toSpliced(1, 1) : all);
  }

  /** Begins with the newest pair, because its smaller receipt shows the most of a history that was lost. */
  #proveNext(preferred: string): void {
    const [earlier, later] = this.#seen.slice(-2);
    if (earlier === undefined || later === undefined) return;
    const turns = [...this.#unhelpful];
    const nodes = [...new Set([preferred, ...this.#ports.sites().keys()])];
    nodes.sort((a, b) => turns.indexOf(a) - turns.indexOf(b));
    this.#ask(nodes, { earlier, later, proofs: [] });
  }

  #ask([node, ...others]: readonly string[], question: Omit<LogConflict, 'reason'>): void {
    const { earlier, later, proofs } = question;
    if (node === undefined) {
      this.#endUndecided(later);
      return;
    }
    this.#isAsking = true;
    this.#ports.prove(node, [earlier.size, later.size], (path) => {
      this.#isAsking = false;
      // A recovery or a conflict has been found meanwhile.
      if (!this.#seen.some((view) => view === later)) return;
      if (path !== null && verifyConsistency(earlier.size, later.size, path, earlier.root, later.root)) {
        this.#endDecided(node, (view) => view !== earlier);
        return;
      }
      this.#unhelpful.delete(node);
      this.#unhelpful.add(node);
      // Without a suspicion the next node can wait, because a silent node may be one of several that are overloaded.
      if (path === null) this.#ask(proofs.length === 0 ? [] : others, question);
      else this.#proofFailed({ node, path }, others, question);
    });
  }

  #proofFailed(failed: FailedProof, others: readonly string[], question: Omit<LogConflict, 'reason'>): void {
    const sites = this.#ports.sites();
    const proofs = [...question.proofs, failed];
    const elsewhere = others.filter((other) => sites.get(other) !== sites.get(failed.node));
    if (proofs.length === 1 && elsewhere.length > 0) {
      this.#ask(elsewhere, { ...question, proofs });
      return;
    }
    const { earlier, later } = question;
    const reason = `by the proof of ${proofs.map(({ node }) => node).join(' and of ')}, the log of ${later.size} records does not begin with the ${earlier.size} records that this TSA has seen`;
    this.#ports.conflict({ earlier, later, reason, proofs });
    this.#endDecided(failed.node, ({ size }) => size >= later.size);
  }

  #endDecided(node: string, isKept: (view: Seen) => boolean): void {
    this.#keep(this.#seen.filter(isKept));
    this.#proveNext(node);
  }

  #endUndecided(newest: LogView): void {
    const [base = newest] = this.#seen;
    this.#undecidedRounds += 1;
    if (
      this.#undecidedRounds >= ROUNDS_BEFORE_WARNING &&
      newest.measuredAt - base.measuredAt >= UNCHECKED_AFTER
    )
      this.#ports.unchecked(base);
  }

  #keep(seen: readonly Seen[]): void {
    const [base] = seen;
    const [former] = this.#seen;
    this.#seen = seen;
    if (base === undefined || base === former) return;
    // Only here, or a node that proves everything but the base would never cause the warning.
    this.#unhelpful.clear();
    this.#undecidedRounds = 0;
    this.#ports.baseChanged(base);
  }
}

/** Two recoveries from one backup differ only in their orders, so their dates decide which is newer. */
function hasNewerRecovery(view: LogView, than: LogView): boolean {
  const own = view.recoveries.at(-1);
  const other = than.recoveries.at(-1);
  const includes = ({ recoveries }: LogView, nonce: Uint8Array): boolean =>
    recoveries.some((one) => equalBytes(one.nonce, nonce));
  if (own === undefined || includes(than, own.nonce)) return false;
  return other === undefined || includes(view, other.nonce) || own.expires >= other.expires;
}

/** @param isAfter whether the later audit was requested when the earlier receipt had arrived; otherwise it may only be late */
function contradiction(earlier: LogView, later: LogView, isAfter: boolean): string | null {
  if (later.size === earlier.size && !equalBytes(later.root, earlier.root))
    return `the TAA has signed two different logs of ${later.size} records`;
  if (!isAfter) return null;
  if (later.device === earlier.device && later.sequence <= earlier.sequence)
    return `a new audit got the number ${later.sequence}, although this TSA already had audit ${earlier.sequence}`;
  return later.serial < earlier.size
    ? `a new audit became record ${later.serial}, although the log already had ${earlier.size} records`
    : null;
}
