/**
 * Drives the cosigner: writes its witness states to disk, sends its cosignatures to the peers, and passes published checkpoints to waiting
 * callers. The rules are in src/audit/cosigner.ts; this file only carries out its effects.
 */

import { Cosigner } from '#audit/cosigner.js';
import type { CosignerEffect, CosignerInput } from '#audit/cosigner-api.js';
import type { Ledger } from '#audit/ledger.js';
import type { WitnessState } from '#audit/storage.js';
import type { TreeHead } from '#audit/types.js';
import type { ClockReading } from '#base/time/types.js';
import { posixSeconds } from '#base/calendar.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { TICK, type Environment } from './environment.js';

export interface PublicationListener {
  readonly published: (size: number, note: Uint8Array) => void;
  /** This node's tree is not the one that was signed: it stays up for inspection only. */
  readonly diverged: (detail: string) => void;
  /** A peer provably signed another tree. */
  readonly fork: (peer: string, evidence: Uint8Array) => void;
  readonly fatal: (error: Error) => void;
  /** False while what a snapshot left out is being fetched: older trees cannot be computed yet. */
  readonly complete: () => boolean;
}

/** The signers and recipients of checkpoints, according to the applied state. */
export interface PublicationMembers {
  /** The policy that says whose cosignatures publish a checkpoint of this size. */
  readonly policyAt: (size: number) => CheckpointPolicy;
  /** Names of all members, in force or ordered. */
  readonly names: () => readonly string[];
}

interface Waiting {
  readonly size: number;
  readonly done: (size: number, note: Uint8Array) => void;
}

export class Publication {
  readonly #env: Environment;
  readonly #members: PublicationMembers;
  readonly #node: string;
  readonly #ledger: Ledger;
  readonly #listener: PublicationListener;
  /** Half-width above which a time-stamp would not be within policy. Unit: ns. */
  readonly #clockLimit: () => bigint;
  #cosigner: Cosigner | null = null;
  #newest: { size: number; note: Uint8Array } | null = null;
  readonly #waiting = new Set<Waiting>();
  /** The newest request for a signature of each form. */
  readonly #signing = new Map<string, CosignerEffect>();
  #stopped = false;

  constructor(
    env: Environment,
    members: PublicationMembers,
    node: string,
    ledger: Ledger,
    clockLimit: () => bigint,
    listener: PublicationListener,
  ) {
    this.#env = env;
    this.#members = members;
    this.#node = node;
    this.#ledger = ledger;
    this.#clockLimit = clockLimit;
    this.#listener = listener;
  }

  /** @param boundary size of the last boundary that the tree has passed */
  start(boundary: number, ready: () => void): void {
    const { witness, ledger } = this.#env.storage;
    witness.load((failed, state) => {
      if (failed !== null) {
        this.#listener.fatal(failed);
        return;
      }
      ledger.newestCheckpoint((error, note) => {
        if (error !== null) {
          this.#listener.fatal(error);
          return;
        }
        this.#ledger.headAt(boundary, (unreadable, head) => {
          if (unreadable !== null && (unreadable.piece !== null || !this.#listener.complete())) {
            // The tree is still being filled or repaired: start without a boundary, and use the next one.
            this.#open(state ?? null, note ?? null, null);
            ready();
            return;
          }
          if (unreadable !== null || head === undefined) {
            this.#listener.fatal(unreadable ?? new Error(`the tree of ${boundary} leaves cannot be read`));
            return;
          }
          this.#open(state ?? null, note ?? null, boundary === 0 ? null : head);
          ready();
        });
      });
    });
  }

  get publishedSize(): number {
    return this.#newest?.size ?? 0;
  }

  newest(): { readonly size: number; readonly note: Uint8Array } | null {
    return this.#newest;
  }

  /** Size of the largest tree that a node has cosigned, as far as this node has heard. */
  cosignedSize(node: string): number {
    return this.#cosigner?.status().cosigned.get(node) ?? 0;
  }

  /** Calls back once when a published checkpoint covers `size` leaves; at once if one does. Returns the cancellation. */
  whenPublished(size: number, done: (size: number, note: Uint8Array) => void): () => void {
    const newest = this.#newest;
    if (newest !== null && newest.size >= size) {
      done(newest.size, newest.note);
      return () => undefined;
    }
    const waiting = { size, done };
    this.#waiting.add(waiting);
    this.wanted();
    return () => this.#waiting.delete(waiting);
  }

  /** The tree reached a point that every node reaches, after the same entry. */
  boundary(head: TreeHead): void {
    this.#step({ kind: 'boundary', head });
    // A caller may be waiting for a record that has only just been appended.
    if (this.#waiting.size > 0) this.wanted();
  }

  /** Requests a checkpoint that covers all current records. */
  wanted(): void {
    this.#step({ kind: 'wanted' });
  }

  receive(from: string, bytes: Uint8Array): void {
    this.#step({ kind: 'message', from, bytes });
  }

  /** Signs, saves and sends nothing more. */
  stop(): void {
    this.#stopped = true;
  }

  /** @param signerLatency the time that one signature of the log key takes */
  tick(signerLatency = 0n): void {
    // A peer with a token like ours may have to finish a checkpoint before it signs ours: four signatures in all.
    this.#step({ kind: 'tick', signerTicks: Number((4n * signerLatency) / TICK) });
  }

  #open(witness: WitnessState | null, published: Uint8Array | null, boundary: TreeHead | null): void {
    const checkpoint = published === null ? null : readCheckpoint(published);
    if (published !== null && checkpoint !== null) {
      this.#newest = { size: checkpoint.checkpoint.size, note: published };
    }
    this.#cosigner = new Cosigner({
      self: this.#node,
      policyAt: this.#members.policyAt,
      verifier: this.#env.verifier,
      witness,
      published,
      size: this.#ledger.size,
      boundary,
      onDemand: true,
    });
    this.#step({ kind: 'tick' });
  }

  #step(input: CosignerInput): void {
    if (this.#cosigner === null || this.#stopped) return;
    for (const effect of this.#cosigner.step(input, this.#seconds())) this.#perform(effect);
  }

  #perform(effect: CosignerEffect): void {
    switch (effect.kind) {
      case 'saveWitness':
        this.#env.storage.witness.save(effect.state, (error) => {
          if (error !== null) this.#listener.fatal(error);
          else this.#step({ kind: 'witnessSaved', size: effect.state.size });
        });
        break;
      case 'sign':
        this.#sign(effect);
        break;
      case 'broadcast':
        for (const name of this.#members.names()) if (name !== this.#node) this.#send(name, effect.bytes);
        break;
      case 'send':
        this.#send(effect.to, effect.bytes);
        break;
      case 'needRoot':
        this.#ledger.headAt(effect.size, (error, head) => {
          if (error === null && head !== undefined) this.#step({ kind: 'rootAt', head });
          // The cosigner asks again at every tick: it signs nothing before it has compared what it had signed.
          else if (error?.piece === null && this.#listener.complete())
            this.#listener.diverged(`the tree of ${effect.size} leaves cannot be read`);
        });
        break;
      case 'published':
        this.#published(effect.size, effect.note);
        break;
      case 'diverged':
        this.#listener.diverged(
          `at ${effect.own.size} leaves this node's tree has another root than its ${effect.by} says; replace the node`,
        );
        break;
      case 'wrongLogKey':
        this.#listener.diverged(
          'the log key is not the one that is registered for this node; restore the right key',
        );
        break;
      case 'forkEvidence':
        this.#listener.fork(effect.peer, effect.peerNote);
        break;
    }
  }

  #sign(effect: Extract<CosignerEffect, { kind: 'sign' }>): void {
    const { size, form } = effect;
    this.#signing.set(form, effect);
    this.#env.signer.cosign(effect.message, (error, signature) => {
      // After a failure the same size is signed again with another time, which a late answer to the first attempt does not cover.
      if (this.#signing.get(form) !== effect) return;
      if (error !== null || signature === undefined) this.#step({ kind: 'signFailed', size });
      else this.#step({ kind: 'signed', size, form, signature });
    });
  }

  #send(to: string, bytes: Uint8Array): void {
    this.#env.transport.send(to, 'control', 'checkpoint', bytes);
  }

  #published(size: number, note: Uint8Array): void {
    this.#newest = { size, note };
    const ready = [...this.#waiting].filter((waiting) => waiting.size <= size);
    for (const waiting of ready) this.#waiting.delete(waiting);
    this.#listener.published(size, note);
    for (const waiting of ready) waiting.done(size, note);
  }

  /** POSIX seconds for a time-stamped cosignature; null while the clock is not within policy. */
  #seconds(): number | null {
    const reading: ClockReading = this.#env.clockReading();
    if (reading.state !== 'synchronised' && reading.state !== 'holdover') return null;
    if ((reading.latest - reading.earliest) / 2n > this.#clockLimit()) return null;
    return posixSeconds(reading.best, reading.taiMinusUtc);
  }
}
