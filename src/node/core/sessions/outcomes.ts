/**
 * Decides when a client gets the outcome of an audit. A failure or an inconclusive measurement is sent once it is committed, and a pass
 * only when a published checkpoint covers the record of its certificate. Every retry gives the same certificate, byte for byte; the receipt
 * is made against the newest published checkpoint that covers the certificate.
 */

import { durNs } from '#base/time/types.js';
import type { OutcomeMessage } from '#platform/wire/messages.js';
import type { AuditSummary } from '#state-machine/audits/summary.js';

export interface OutcomeSource {
  /** The audit as it stands now. */
  readonly current: (audit: AuditSummary) => AuditSummary | undefined;
  readonly publishedSize: () => number;
  /** Requests a checkpoint that covers all current records. */
  readonly wanted: () => void;
  /** Receipt bundle for an issued audit; null when it cannot be made (damaged storage: recorded elsewhere). */
  readonly receipt: (audit: AuditSummary, done: (receipt: Uint8Array | null) => void) => void;
}

interface Waiting {
  /** The audit as last seen: newer audits of the device may have replaced it in the state since. */
  audit: AuditSummary;
  readonly request: number;
  readonly done: (outcome: OutcomeMessage) => void;
}

export class Outcomes {
  readonly #source: OutcomeSource;
  readonly #node: string;
  readonly #waiting = new Set<Waiting>();
  readonly #unpublished = new Set<{ readonly leaf: number; readonly done: () => void }>();

  constructor(source: OutcomeSource, node: string) {
    this.#source = source;
    this.#node = node;
  }

  /**
   * Calls `done` when the outcome is final. An audit that another node is still working on is answered at once as pending: that node may be
   * gone, and the client had better ask for a new audit here. For the same reason, this node requests the publication of what another node
   * has certified. Returns a function that cancels the wait.
   */
  tell(audit: AuditSummary, request: number, done: (outcome: OutcomeMessage) => void): () => void {
    const current = this.#source.current(audit) ?? audit;
    if (current.outcome === null && current.node !== this.#node) {
      done(withoutVerdict(request, 'AUDIT_PENDING'));
      return () => undefined;
    }
    const waiting = { audit: current, request, done };
    this.#waiting.add(waiting);
    this.#answer(waiting);
    if (this.#waiting.has(waiting) && current.outcome !== null) this.#source.wanted();
    return () => this.#waiting.delete(waiting);
  }

  /** Requests a checkpoint, and calls `done` once a published one covers the leaf. Returns a function that cancels the wait. */
  whenPublished(leaf: number, done: () => void): () => void {
    const waiting = { leaf, done };
    if (leaf < this.#source.publishedSize()) done();
    else {
      this.#unpublished.add(waiting);
      this.#source.wanted();
    }
    return () => this.#unpublished.delete(waiting);
  }

  /** Called when something was applied or published: answers the clients that waited for it. */
  advance(): void {
    for (const waiting of this.#waiting) this.#answer(waiting);
    for (const waiting of this.#unpublished) {
      if (this.#source.publishedSize() <= waiting.leaf) continue;
      this.#unpublished.delete(waiting);
      waiting.done();
    }
  }

  /** Does nothing until the outcome is final and, for a certificate, published. */
  #answer(waiting: Waiting): void {
    const current = this.#source.current(waiting.audit) ?? waiting.audit;
    waiting.audit = current;
    const { outcome } = current;
    if (outcome === null) return;
    if (outcome.kind === 'certified' && this.#source.publishedSize() <= outcome.leaf) return;
    this.#waiting.delete(waiting);
    if (outcome.kind === 'certified') {
      this.#deliver(current, waiting);
      return;
    }
    const reason = outcome.kind === 'failed' ? 'OFFSET_OUTSIDE_LIMIT' : outcome.reason;
    waiting.done(outcomeMessage(current, waiting.request, reason, outcome.kind === 'voided'));
  }

  #deliver(audit: AuditSummary, waiting: Waiting): void {
    this.#source.receipt(audit, (receipt) => {
      if (receipt === null) {
        waiting.done(withoutVerdict(waiting.request, 'STORAGE_FAILED'));
        return;
      }
      waiting.done({
        ...outcomeMessage(audit, waiting.request, '', false),
        receipt,
        lease: audit.policy.lease,
      });
    });
  }
}

/** An answer to a request that got no sequence number: measure again. */
export const withoutVerdict = (request: number, reason: string, detail?: string): OutcomeMessage => ({
  kind: 'outcome',
  request,
  sequence: 0,
  verdict: 'inconclusive',
  reason,
  low: durNs(0n),
  high: durNs(0n),
  receipt: new Uint8Array(0),
  lease: durNs(0n),
  voided: false,
  ...(detail !== undefined && { detail }),
});

const outcomeMessage = (
  { sequence, judgement: { verdict, low, high } }: AuditSummary,
  request: number,
  reason: string,
  voided: boolean,
): OutcomeMessage => ({ ...withoutVerdict(request, reason), sequence, verdict, low, high, voided });
