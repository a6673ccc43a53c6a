/**
 * Pulls a snapshot of the replicated state (./small-snapshot.ts) when the peers' Raft logs no longer hold the entries that this node lacks.
 * The snapshot comes in parts, and a second peer can continue where the first stopped. Nothing changes until its proof is verified; then
 * the caller installs the snapshot, once.
 */

import type { RecordedState } from '#audit/kept-snapshot.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import type { TreeHead } from '#audit/types.js';
import type { MonoNs } from '#base/time/types.js';
import { readStateDigestRecord } from '#evidence/log/audit-records.js';
import { equalBytes } from '#base/bytes.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import type { MembershipStep } from '#evidence/members/membership-chain.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { BulkRequest, SNAPSHOT_RETENTION, type BulkPeers } from './bulk-request.js';
import type { SnapshotMessage } from './snapshot-messages.js';
import { MAX_SNAPSHOT_BYTES } from '#audit/snapshot.js';
import { verifySnapshot } from './small-snapshot.js';

type Offer = Extract<SnapshotMessage, { kind: 'snapshot' }>;

export interface ProvenSnapshot {
  readonly snapshot: LedgerSnapshot;
  readonly term: number;
  /** The snapshot in the form in which it is served to peers. */
  readonly kept: RecordedState;
  readonly checkpoint: { readonly size: number; readonly note: Uint8Array };
}

export interface SnapshotPullDeps extends BulkPeers {
  readonly own: () => TreeHead;
  /** The last entry that this node has applied. */
  readonly appliedIndex: () => number;
  /** The checkpoint policy after these membership changes, or that of the genesis if they do not verify. */
  readonly policyAfter: (members: readonly MembershipStep[]) => CheckpointPolicy;
  readonly verifier: SignatureVerifier;
  readonly install: (snapshot: ProvenSnapshot) => void;
  /** Called if a quorum has signed a different tree from this node's. */
  readonly diverged: (detail: string) => void;
}

export class SnapshotPull {
  readonly #deps: SnapshotPullDeps;
  readonly #request: BulkRequest;
  #least: number | null = null;
  #offer: Offer | null = null;
  /** The peer that sent the offer or the last part, and when. */
  #source: { readonly peer: string; readonly at: MonoNs } | null = null;
  /** The digest of the snapshot to which `#parts` belongs. */
  #digest: Uint8Array = new Uint8Array(0);
  #parts: Uint8Array = new Uint8Array(0);
  #receivedBytes = 0;
  #stopped = false;

  constructor(deps: SnapshotPullDeps) {
    this.#deps = deps;
    this.#request = new BulkRequest(deps, () => this.#next());
  }

  get active(): boolean {
    return this.#least !== null;
  }

  /** Starts to pull a snapshot of entry `least` or a later one. */
  start(least: number): void {
    if (this.#stopped || (this.#least !== null && this.#least >= least)) return;
    this.#least = least;
    this.#request.sendNext();
  }

  tick(): void {
    // Another leader's log reached further back: what was missing came as entries.
    if (this.#least !== null && this.#deps.appliedIndex() >= this.#least) this.#forget();
    if (this.active) this.#request.tick();
  }

  #forget(): void {
    this.#least = null;
    this.#offer = null;
    this.#receivedBytes = 0;
    this.#parts = new Uint8Array(0);
  }

  lost(peer: string): void {
    this.#request.lost(peer);
  }

  stop(): void {
    this.#stopped = true;
    this.#request.stop();
  }

  receive(from: string, message: SnapshotMessage): void {
    if (this.#stopped || !this.#request.heard(from) || this.#least === null) return;
    switch (message.kind) {
      case 'snapshot':
        this.#offered(from, message);
        return;
      case 'part':
        this.#part(from, message);
        return;
      case 'none':
        // What one peer no longer has, another may offer.
        if (message.to === 'askPart' && !this.#waitsForAnother(from)) this.#offer = null;
        if (message.to === 'askPart' || message.to === 'askSnapshot') this.#request.tryNextPeer();
        return;
      default:
        return;
    }
  }

  /**
   * Perhaps only the current source still has this snapshot, and the other peers have newer ones. While the source is merely late or
   * disconnected, their refusals do not end the transfer. A source that is no longer a peer cannot be asked again.
   */
  #waitsForAnother(peer: string): boolean {
    const source = this.#source;
    if (source === null || !this.#deps.peers().includes(source.peer)) return false;
    return source.peer !== peer && this.#deps.mono() - source.at < SNAPSHOT_RETENTION;
  }

  #next(): SnapshotMessage | null {
    if (this.#least === null) return null;
    if (this.#offer !== null) return { kind: 'askPart', digest: this.#offer.digest, at: this.#receivedBytes };
    return { kind: 'askSnapshot', least: this.#least, have: this.#deps.own().size };
  }

  #offered(from: string, offer: Offer): void {
    const isOfUse = this.#lastEntryOf(offer) >= this.#needed && offer.have === this.#deps.own().size;
    if (this.#offer !== null || offer.length > MAX_SNAPSHOT_BYTES || !isOfUse) {
      this.#request.tryNextPeer();
      return;
    }
    // If the same snapshot is offered again, by another peer or after a refusal, the parts received so far are kept.
    if (this.#parts.length !== offer.length || !equalBytes(this.#digest, offer.digest)) {
      this.#parts = new Uint8Array(offer.length);
      this.#receivedBytes = 0;
      this.#digest = offer.digest;
    }
    this.#offer = offer;
    this.#source = { peer: from, at: this.#deps.mono() };
    if (this.#receivedBytes === offer.length) this.#complete(offer);
    else this.#request.answered(0);
  }

  #part(from: string, { digest, at, bytes }: Extract<SnapshotMessage, { kind: 'part' }>): void {
    const offer = this.#offer;
    if (
      offer === null ||
      !equalBytes(digest, offer.digest) ||
      at !== this.#receivedBytes ||
      bytes.length === 0
    )
      return;
    if (at + bytes.length > offer.length) {
      this.#request.tryNextPeer();
      return;
    }
    this.#parts.set(bytes, at);
    this.#receivedBytes += bytes.length;
    this.#source = { peer: from, at: this.#deps.mono() };
    // The logs may have been trimmed beyond it meanwhile: the rest of it would be fetched in vain.
    if (this.#lastEntryOf(offer) < this.#needed) this.#offer = null;
    if (this.#receivedBytes === offer.length && this.#offer !== null) this.#complete(offer);
    else this.#request.answered(bytes.length);
  }

  /** The last entry that a snapshot must hold to be of use. */
  get #needed(): number {
    return Math.max(this.#least ?? 0, this.#deps.appliedIndex() + 1);
  }

  /** The peer's unverified claim. The snapshot is verified before it is installed. */
  #lastEntryOf({ proof }: Offer): number {
    return (readStateDigestRecord(proof.leaf)?.index ?? 0) - 1;
  }

  #complete(offer: Offer): void {
    const { own, policyAfter, verifier } = this.#deps;
    if (own().size !== offer.have) {
      // Entries came from another leader meanwhile, and the proof is
      // about the tree before them: only a new proof is needed.
      this.#offer = null;
      this.#request.answered(0);
      return;
    }
    const verdict = equalBytes(sha256(this.#parts), offer.digest)
      ? verifySnapshot(this.#parts, offer.proof, own(), policyAfter, verifier)
      : ({ ok: false, fault: 'its parts do not add up to the snapshot', diverged: false } as const);
    if (verdict.ok && verdict.snapshot.appliedIndex >= this.#needed) {
      this.stop();
      const { snapshot, term, publishedSize } = verdict;
      const { leaf, leafIndex, publication } = offer.proof;
      this.#deps.install({
        snapshot,
        term,
        kept: { ...snapshot, index: snapshot.appliedIndex, term, leaf, leafIndex, proof: publication },
        checkpoint: { size: publishedSize, note: publication.note },
      });
      return;
    }
    this.#offer = null;
    this.#receivedBytes = 0;
    this.#parts = new Uint8Array(0);
    if (!verdict.ok && verdict.diverged) {
      this.stop();
      this.#deps.diverged(verdict.fault);
    } else this.#request.tryNextPeer();
  }
}
