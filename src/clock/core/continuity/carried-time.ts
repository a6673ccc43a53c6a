/**
 * The bound with which the clock last served time, carried on by the oscillator. It outlives epochs and restarts of the process, so that
 * the reference can be compared with it after an outage or a jump.
 */

import { taiMinusUtcAt, type LeapTable } from '#base/time/leap-table.js';
import { NS_PER_MS, taiNs, type TaiNs } from '#base/time/types.js';
import type { Bound } from '../bound.js';
import type { InputTime } from '../inputs.js';
import type { Sample } from '../sample.js';

/** The wall clock is read in milliseconds, and a thread may be held up between its two readings. */
const SAME_OSCILLATOR_NS = 100n * NS_PER_MS;

export interface CarriedMemory {
  /** The last reference sample from which time was served. */
  readonly lastSample: TaiNs;
  /** TAI − UTC with which that sample was converted. */
  readonly taiMinusUtc: number;
  /** Null after a reboot, which starts the oscillator's count anew. */
  readonly bound: Bound | null;
  /** No evidence says that the oscillator has moved since. */
  readonly isTrusted: boolean;
  /** Wall clock − oscillator. Slewing moves both alike, so only a reboot, a suspend or a step changes it. */
  readonly wallOffsetNs: bigint;
  /** The clock has ended its service by itself since, for example for a disruption. */
  readonly hasStopped?: boolean;
  /** Present if a frequency standard has narrowed the bound since the last sample: the rate error assumed for it. */
  readonly standardPpb?: number;
}

/** Whether bounds that were stored with this memory still refer to the oscillator's present count. */
export function isSameCount({ wallOffsetNs, bound }: CarriedMemory, { mono, wallNs }: InputTime): boolean {
  const moved = wallNs - mono - wallOffsetNs;
  return -SAME_OSCILLATOR_NS <= moved && moved <= SAME_OSCILLATOR_NS && (bound?.mono ?? mono) <= mono;
}

type LastSample = Pick<CarriedMemory, 'lastSample' | 'taiMinusUtc'>;

export class CarriedTime {
  #served: LastSample | null;
  /** The newest sample of this epoch. It counts only once time is served from it. */
  #accepted: LastSample | null = null;
  #bound: Bound | null;
  #isTrusted: boolean;
  #hasStopped: boolean;
  #standardPpb: number | null;

  constructor(memory: CarriedMemory | undefined, now: InputTime) {
    this.#served = memory ?? null;
    this.#bound = memory !== undefined && isSameCount(memory, now) ? memory.bound : null;
    this.#isTrusted = memory?.isTrusted ?? false;
    this.#hasStopped = memory?.hasStopped ?? false;
    this.#standardPpb = memory?.standardPpb ?? null;
  }

  get hasStopped(): boolean {
    return this.#hasStopped;
  }

  get standardPpb(): number | null {
    return this.#standardPpb;
  }

  /** Null if the clock has never served. */
  get lastSample(): TaiNs | null {
    return this.#served?.lastSample ?? null;
  }

  get bound(): Bound | null {
    return this.#bound;
  }

  /** The bound, unless the oscillator or the leap seconds have since shown that it may be wrong. */
  trustedBound(table: LeapTable): Bound | null {
    const served = this.#served;
    if (served === null || !this.#isTrusted) return null;
    return taiMinusUtcAt(served.lastSample, table) === served.taiMinusUtc ? this.#bound : null;
  }

  onAccepted({ mid, theta }: Sample, table: LeapTable): void {
    const lastSample = taiNs(mid + theta);
    this.#accepted = { lastSample, taiMinusUtc: taiMinusUtcAt(lastSample, table) };
  }

  /** @param isAgreed a majority of the cluster agrees with this bound, which outweighs an earlier doubt about the oscillator */
  onServed(bound: Bound, isAgreed: boolean, standardPpb: number | null = null): void {
    this.#served = this.#accepted ?? this.#served;
    this.#bound = bound;
    this.#isTrusted ||= isAgreed;
    this.#hasStopped = false;
    this.#standardPpb = standardPpb;
  }

  epochEnded(): void {
    this.#accepted = null;
    this.#hasStopped = true;
  }

  trust(): void {
    this.#isTrusted = true;
  }

  distrust(): void {
    this.#isTrusted = false;
  }

  memory({ mono, wallNs }: InputTime): CarriedMemory | null {
    if (this.#served === null) return null;
    const { lastSample, taiMinusUtc } = this.#served;
    return {
      lastSample,
      taiMinusUtc,
      bound: this.#bound,
      isTrusted: this.#isTrusted,
      wallOffsetNs: wallNs - mono,
      ...(this.#hasStopped && { hasStopped: true }),
      ...(this.#standardPpb !== null && { standardPpb: this.#standardPpb }),
    };
  }
}
