/**
 * Sample filters for the point estimate. They keep valid but noisy samples from disturbing the best time. The guaranteed bound does not
 * depend on them: it uses every valid sample.
 */

import { abs } from '#base/time/arithmetic.js';
import { scaleUp } from './bound.js';
import { predict, type Estimate } from './regression.js';
import type { Sample } from './sample.js';

/** Shortest round trip of the window. */
export function leastDelay(samples: readonly Sample[]): bigint {
  let least: bigint | null = null;
  for (const { delay } of samples) if (least === null || delay < least) least = delay;
  return least ?? 0n;
}

/** Median excess of the round trips over the shortest one, nanoseconds. */
function delaySpread(samples: readonly Sample[], least: bigint): bigint {
  const excess = samples.map(({ delay }) => delay - least).sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  return excess[excess.length >> 1] ?? 0n;
}

/** Distance of a sample from the estimate's prediction for its instant. */
export function innovation(estimate: Estimate, sample: Sample): bigint {
  return sample.theta - predict(estimate, sample.mid);
}

/** Distance between the fitted line and its newest sample. After a rate change it can be milliseconds; later drift adds to it. */
export function newestResidual(estimate: Estimate, window: readonly Sample[]): bigint {
  const newest = window.at(-1);
  return newest === undefined ? 0n : abs(innovation(estimate, newest));
}

/**
 * Whether neither noise nor delay explains the distance of a sample from the line, so that something else must have moved.
 * Delay can displace a sample by half of the difference between its round trip and the shortest one before it. If the new round
 * trip is shorter, the earlier samples were the displaced ones.
 *
 * @param driftNs distance from the line that the oscillator's drift may explain
 */
export function isSuspicious(
  estimate: Estimate,
  window: readonly Sample[],
  sample: Sample,
  floorNs: bigint,
  driftNs: bigint,
): boolean {
  const off = abs(innovation(estimate, sample));
  const noise = BigInt(Math.ceil(6 * estimate.sigmaNs)) + driftNs;
  const explained = abs(sample.delay - leastDelay(window)) / 2n;
  return off > explained + (noise > floorNs ? noise : floorNs);
}

/**
 * Whether a sample's round trip is so long that it would only add noise to the line. Moderately slow samples are used with less
 * weight. Without them the estimate would be older, and a small step of the reference could hide within the drift that the
 * oscillator may have had since.
 */
export function isTooSlow(estimate: Estimate, window: readonly Sample[], sample: Sample): boolean {
  const least = leastDelay(window);
  const spread = 5n * delaySpread(window, least);
  const noise = BigInt(Math.ceil(10 * estimate.sigmaNs));
  return sample.delay > least + (spread > noise ? spread : noise);
}

/**
 * Whether these samples are possible with an oscillator whose rate error is `ratePpb` at most. What the rate does not explain
 * must be displacement by delay: half of a round trip's excess over the shortest one. The path's asymmetry cancels out, because
 * it is constant.
 */
export function delaysExplain(window: readonly Sample[], ratePpb: bigint): boolean {
  const oldest = window[0];
  const newest = window.at(-1);
  if (oldest === undefined || newest === undefined) return true;
  const least = leastDelay(window);
  const byDelay = (oldest.delay + newest.delay) / 2n - least + delaySpread(window, least);
  const byRate = scaleUp(newest.mid - oldest.mid, ratePpb);
  return abs(newest.theta - oldest.theta) <= byRate + byDelay + oldest.error + newest.error;
}
