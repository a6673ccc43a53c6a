/**
 * The sum of a day's corrections to the served time: the absolute values of all slews, and of all steps between two epochs. It
 * shows when many small corrections, each below every limit, add up to a large one.
 */

import { abs } from '#base/time/arithmetic.js';
import type { MonoNs } from '#base/time/types.js';
import { overlayAt, slewedBy, type Overlay } from './overlay.js';

const SLICE_NS = 900_000_000_000n;
/** Slices of a day. The current one is kept in addition, so that every correction counts for a full day. */
const SLICES = 96n;

export class Corrections {
  /** Sum of the corrections in each 15-minute slice of monotonic time. */
  readonly #sums = new Map<bigint, bigint>();
  /** The last overlay of the epoch that has ended; null once time is served again. */
  #lastPieceOfEpoch: Overlay | null = null;

  /** A piece of served time was replaced by another at `mono`. */
  slewed(piece: Overlay, mono: MonoNs): void {
    this.#add(mono, slewedBy(piece, mono));
  }

  /** The epoch in which `piece` was served has ended. */
  epochEnded(piece: Overlay, mono: MonoNs): void {
    this.slewed(piece, mono);
    this.#lastPieceOfEpoch = piece;
  }

  /** Time is served again. */
  servingBegan(piece: Overlay, mono: MonoNs): void {
    const before = this.#lastPieceOfEpoch;
    this.#lastPieceOfEpoch = null;
    if (before !== null) this.#add(mono, overlayAt(piece, mono) - overlayAt(before, mono));
  }

  /** Sum of the corrections in the last 24 hours (up to 15 minutes more), in nanoseconds. */
  total(mono: MonoNs): bigint {
    this.#forget(mono);
    return [...this.#sums.values()].reduce((sum, ns) => sum + ns, 0n);
  }

  #add(mono: MonoNs, ns: bigint): void {
    if (ns === 0n) return;
    const slice = mono / SLICE_NS;
    if (!this.#sums.has(slice)) this.#forget(mono);
    this.#sums.set(slice, (this.#sums.get(slice) ?? 0n) + abs(ns));
  }

  #forget(mono: MonoNs): void {
    const oldest = mono / SLICE_NS - SLICES;
    for (const slice of this.#sums.keys()) if (slice < oldest) this.#sums.delete(slice);
  }
}
