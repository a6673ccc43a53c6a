/**
 * Finds the periods in which a common view proves a site's reference wrong. An *epoch* is the start of the tracks that both receivers made at
 * one time. It is *wrong* if most of its satellites put the reference further from UTC(NICT) than any certificate may state. The mean of a
 * whole file would hide an hour's fault, and one bad track would spoil it.
 *
 * Invariant: each period reaches from the last right epoch to the end of the next one, or to the edge of the files.
 *
 *   epochs    ─ right ── right ── wrong ── wrong ── right ── right ──
 *   period                [──────────────────────────────]
 */

import type { CggttsFile } from '#base/time/cggtts.js';
import { isMeanOfSeveral, trackKeyOf } from '#base/time/common-view.js';
import { posixOfMjd } from '#base/time/transfer-text.js';

/** Tracks begin every 16 minutes. */
const EPOCH_SECONDS = 960n;

export interface WrongPeriod {
  /** POSIX seconds. */
  readonly from: bigint;
  readonly to: bigint;
  /** The largest error of an epoch, own reference − UTC(NICT), in ns. */
  readonly offset: bigint;
}

const magnitude = (value: bigint): bigint => (value < 0n ? -value : value);
const byMagnitude = (a: bigint, b: bigint): number => Number(magnitude(a) - magnitude(b));

/** @param bound in ns */
export function wrongPeriods(own: CggttsFile, nict: CggttsFile, bound: bigint): readonly WrongPeriod[] {
  const epochs = offsetsByEpoch(own, nict);
  const periods: WrongPeriod[] = [];
  for (const [i, { start, offset }] of epochs.entries()) {
    if (magnitude(offset) <= bound) continue;
    const [from, to] = [
      epochs[i - 1]?.start ?? start - EPOCH_SECONDS,
      (epochs[i + 1]?.start ?? start) + EPOCH_SECONDS,
    ];
    const last = from <= (periods.at(-1)?.to ?? from - 1n) ? periods.pop() : undefined;
    const largest = last !== undefined && byMagnitude(last.offset, offset) > 0 ? last.offset : offset;
    periods.push({ from: last?.from ?? from, to, offset: largest });
  }
  return periods;
}

/** For each epoch in order, the error that more than half of its tracks reach. */
function offsetsByEpoch(own: CggttsFile, nict: CggttsFile): readonly { start: bigint; offset: bigint }[] {
  const ofNict = new Map(nict.tracks.map((track) => [trackKeyOf(track), track.refSys]));
  const epochs = new Map<bigint, bigint[]>();
  for (const track of own.tracks) {
    const other = ofNict.get(trackKeyOf(track));
    if (other === undefined || isMeanOfSeveral(track)) continue;
    const start = posixOfMjd(track.mjd) + BigInt(track.start);
    const offsets = epochs.get(start) ?? [];
    // Tracks count in 0.1 ns.
    offsets.push((track.refSys - other) / 10n);
    epochs.set(start, offsets);
  }
  return Array.from(epochs, ([start, offsets]) => ({
    start,
    offset: offsets.sort(byMagnitude)[(offsets.length - 1) >> 1] ?? 0n,
  })).sort((a, b) => Number(a.start - b.start));
}
