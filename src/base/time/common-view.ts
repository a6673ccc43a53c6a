/**
 * GNSS common view: when two receivers track the same satellite at the same time, the satellite's clock and most of the path
 * delay cancel in the difference of their readings; what remains is the difference of their references (Allan and Weiss,
 * 1980).
 *
 * Integers only: sums in 0.1 ns, results rounded to the picosecond, so that every node gets the same result, also years later.
 */

import type { CggttsFile, CggttsTrack } from './cggtts.js';
import { posixOfMjd, type FileRules } from './transfer-text.js';

const PS_PER_TENTH_NS = 100n;

export interface CommonView {
  /**
   * Satellite system and code combination of the compared tracks, e.g. `G L3P`; `G` before version 2E. Null under the older rules
   * (`definition`), which combined all signals.
   */
  readonly signal: string | null;
  /** Number of tracks common to both receivers. */
  readonly count: number;
  readonly satellites: number;
  readonly epochs: number;
  /** Start of the first and of the last common track, POSIX seconds. */
  readonly from: bigint;
  readonly to: bigint;
  /** NICT's reference − own reference, mean over the tracks, picoseconds. */
  readonly nictMinusOwnPs: bigint;
  /** Sample standard deviation of a single difference, picoseconds; 0 for one track. */
  readonly spreadPs: bigint;
}

export const trackKeyOf = ({ satellite, mjd, start, combination }: CggttsTrack): string =>
  `${satellite}/${mjd}/${start}/${combination}`;

/** Accumulates the differences for one signal. */
class Differences {
  readonly signal: string | null;
  readonly #satellites = new Set<string>();
  readonly #epochs = new Set<bigint>();
  count = 0n;
  #sum = 0n;
  #squares = 0n;

  constructor(signal: string | null) {
    this.signal = signal;
  }

  add({ satellite, mjd, start }: CggttsTrack, difference: bigint): void {
    this.count += 1n;
    this.#sum += difference;
    this.#squares += difference * difference;
    this.#satellites.add(satellite);
    this.#epochs.add(posixOfMjd(mjd) + BigInt(start));
  }

  result(): CommonView {
    const sorted = [...this.#epochs].sort((a, b) => (a < b ? -1 : 1));
    return {
      signal: this.signal,
      count: Number(this.count),
      satellites: this.#satellites.size,
      epochs: this.#epochs.size,
      from: sorted[0] ?? 0n,
      to: sorted.at(-1) ?? 0n,
      nictMinusOwnPs: roundedQuotient(this.#sum * PS_PER_TENTH_NS, this.count),
      spreadPs: spreadOf(this.count, this.#sum, this.#squares),
    };
  }
}

const signalOf = ({ satellite, combination }: CggttsTrack): string =>
  `${satellite.replace(/\d+$/, '')} ${combination}`.trim();

/** Dual-frequency combinations are called L3; the ionospheric delay cancels in them. */
const isIonosphereFree = ({ signal }: Differences): boolean => signal?.includes(' L3') ?? false;

/** Sorts the best signal first: ionosphere-free, then most tracks, then by name. */
function byQuality(a: Differences, b: Differences): number {
  if (isIonosphereFree(a) !== isIonosphereFree(b)) return isIonosphereFree(a) ? -1 : 1;
  if (a.count !== b.count) return a.count > b.count ? -1 : 1;
  return (a.signal ?? '') < (b.signal ?? '') ? -1 : 1;
}

/**
 * Some receivers give the mean of all satellites in view as number 99. Two receivers see different satellites, so errors do not cancel in
 * it.
 */
export const isMeanOfSeveral = ({ satellite }: CggttsTrack): boolean => satellite.endsWith('99');

/**
 * Compares two receivers by the best signal that both have. Only one signal is used, because each has its own receiver delay, and files
 * list signals whose delay was never calibrated. Before version 6 of the state machine (rules `definition`) all signals were averaged.
 *
 * Null when the files have no track in common. If a file repeats a track, the first one counts.
 */
export function commonView(own: CggttsFile, nict: CggttsFile, rules: FileRules): CommonView | null {
  const seen = new Map<string, bigint>();
  for (const track of own.tracks) if (!seen.has(trackKeyOf(track))) seen.set(trackKeyOf(track), track.refSys);
  const signals = new Map<string | null, Differences>();
  for (const track of nict.tracks) {
    const mine = seen.get(trackKeyOf(track));
    if (mine === undefined || (rules === 'practice' && isMeanOfSeveral(track))) continue;
    seen.delete(trackKeyOf(track));
    const signal = rules === 'definition' ? null : signalOf(track);
    const differences = signals.get(signal) ?? new Differences(signal);
    differences.add(track, track.refSys - mine);
    signals.set(signal, differences);
  }
  return [...signals.values()].sort(byQuality)[0]?.result() ?? null;
}

/** √((n Σd² − (Σd)²) / (n (n − 1))), rounded down to the picosecond. */
function spreadOf(count: bigint, sum: bigint, squares: bigint): bigint {
  if (count < 2n) return 0n;
  const variance =
    ((count * squares - sum * sum) * PS_PER_TENTH_NS * PS_PER_TENTH_NS) / (count * (count - 1n));
  return squareRoot(variance);
}

/** To the nearest, halves away from zero; `divisor` positive. */
function roundedQuotient(dividend: bigint, divisor: bigint): bigint {
  const doubled = 2n * (dividend < 0n ? -dividend : dividend) + divisor;
  const magnitude = doubled / (2n * divisor);
  return dividend < 0n ? -magnitude : magnitude;
}

/** The whole part of a square root, by Newton's method. */
export function squareRoot(value: bigint): bigint {
  if (value < 2n) return value;
  let root = 1n << BigInt((value.toString(2).length + 1) >> 1);
  for (;;) {
    const next = (root + value / root) >> 1n;
    if (next >= root) return root;
    root = next;
  }
}
