/**
 * The served time: a continuous, piecewise linear function from the monotonic clock to TAI. An `Overlay` is one piece of it. Corrections
 * are slewed at 100 ppm at most, so the served time never goes back or jumps. A step is possible only between two epochs, while no time is
 * served.
 */

import { abs } from '#base/time/arithmetic.js';
import { monoNs, taiNs, type MonoNs, type TaiNs } from '#base/time/types.js';
import { scaleDown } from './bound.js';
import { tuning } from './profile.js';

const PPB = 1_000_000_000n;

export interface Overlay {
  readonly mono: MonoNs;
  /** Served TAI at `mono`. */
  readonly tai: TaiNs;
  /** Rate against mono minus one, until `untilMono`: oscillator's rate plus the correction being slewed in. */
  readonly ratePpb: bigint;
  readonly untilMono: MonoNs;
  /** Rate after `untilMono`: the oscillator's rate without a correction. */
  readonly afterPpb: bigint;
}

/** Served TAI at `mono`. An instant before the overlay's start, which another thread may have read, counts as that start. */
export function overlayAt(overlay: Overlay, mono: MonoNs): TaiNs {
  const age = mono > overlay.mono ? mono - overlay.mono : 0n;
  const slewDuration = overlay.untilMono - overlay.mono;
  if (age <= slewDuration) return taiNs(overlay.tai + age + scaleDown(age, overlay.ratePpb));
  return taiNs(
    overlay.tai +
      age +
      scaleDown(slewDuration, overlay.ratePpb) +
      scaleDown(age - slewDuration, overlay.afterPpb),
  );
}

/** The part of its correction that an overlay has applied by `mono`. */
export function slewedBy(overlay: Overlay, mono: MonoNs): bigint {
  const age = mono > overlay.mono ? mono - overlay.mono : 0n;
  const slewDuration = overlay.untilMono - overlay.mono;
  return scaleDown(age < slewDuration ? age : slewDuration, overlay.ratePpb - overlay.afterPpb);
}

/** A new overlay that starts at `tai`, discontinuous with the previous one. Allowed only while no time is served. */
export function seedOverlay(mono: MonoNs, tai: TaiNs, ratePpb: bigint): Overlay {
  return { mono, tai, ratePpb, untilMono: mono, afterPpb: ratePpb };
}

/** A new overlay that slews the served time towards `target`, its correct value at `mono`, and then runs at the oscillator's rate. */
export function steer(overlay: Overlay, mono: MonoNs, target: bigint, ratePpb: bigint): Overlay {
  const tai = overlayAt(overlay, mono);
  const error = target - tai;
  const size = abs(error);
  const atLimit = (size * PPB) / tuning.maxSlewPpb;
  const duration = atLimit > tuning.minSlewNs ? atLimit : tuning.minSlewNs;
  return {
    mono,
    tai,
    ratePpb: ratePpb + (error * PPB) / duration,
    untilMono: monoNs(mono + duration),
    afterPpb: ratePpb,
  };
}
