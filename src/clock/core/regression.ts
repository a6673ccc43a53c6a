/**
 * Estimates the best time with a weighted straight line through the recent samples, which is chrony's method. The window adapts: the
 * oldest sample is dropped while the residuals have too few runs of equal sign or follow a curve. Statistics are acceptable here, because
 * the guaranteed bound (`bound.ts`) does not depend on this estimate.
 *
 * Floats are used on differences only: offsets relative to the newest sample, ages in seconds.
 */

import { tuning } from './profile.js';
import { sampleDistance, type Sample } from './sample.js';

export interface Estimate {
  /** Instant of the newest sample used. */
  readonly mono: bigint;
  /** TAI − mono at `mono`, in nanoseconds. */
  readonly offset: bigint;
  /** Rate of TAI against mono minus one, parts per billion; 0 while `samples` is too small. */
  readonly ratePpb: number;
  /** One standard deviation of the offset, nanoseconds. */
  readonly sigmaNs: number;
  /** Bound of the rate's error according to the regression, parts per billion. Does not include wander. */
  readonly skewPpb: number;
  /** Samples in the window after the runs test; fewer than `minRegressionSamples` means that no line was fitted. */
  readonly samples: number;
}

/**
 * The normal distribution's one-sided 5 % quantile. Rounded like this, it gives the critical numbers that chrony uses. The exact 1.645 would
 * change some of them, and so the clock's windows.
 */
const RUNS_QUANTILE = 1.65;
/** Fewer points are too few for the normal approximation, and always pass the runs test. */
const MIN_RUNS_POINTS = 8;

/**
 * With no more runs of equal sign than this, a line through `points` points does not fit. This is the Wald–Wolfowitz test in its normal
 * approximation, for equally many positive and negative residuals.
 */
export function criticalRuns(points: number): number {
  if (points < MIN_RUNS_POINTS) return 0;
  const mean = points / 2 + 1;
  const variance = (points * (points - 2)) / (4 * (points - 1));
  return Math.floor(mean - RUNS_QUANTILE * Math.sqrt(variance));
}

/** Student's t, two-sided 99.9 %, for 1 … 40 degrees of freedom. */
const tTable: readonly number[] = [
  636.6, 31.6, 12.92, 8.61, 6.869, 5.959, 5.408, 5.041, 4.781, 4.587, 4.437, 4.318, 4.221, 4.14, 4.073, 4.015,
  3.965, 3.922, 3.883, 3.85, 3.819, 3.792, 3.768, 3.745, 3.725, 3.707, 3.69, 3.674, 3.659, 3.646, 3.633,
  3.622, 3.611, 3.601, 3.591, 3.582, 3.574, 3.566, 3.558, 3.551,
];

export function tQuantile(degreesOfFreedom: number): number {
  const index = Math.min(Math.max(Math.floor(degreesOfFreedom), 1), tTable.length) - 1;
  return tTable[index] ?? 636.6;
}

export interface Point {
  /** Seconds, 0 for the newest, negative before. */
  readonly t: number;
  /** Nanoseconds relative to the newest sample. */
  readonly y: number;
  /** Variance factor: 1 for the best samples, larger for worse. */
  readonly w: number;
}

export interface Line {
  /** Value at t = 0. */
  readonly intercept: number;
  /** Nanoseconds per second. */
  readonly slope: number;
  readonly sigmaIntercept: number;
  readonly sigmaSlope: number;
  readonly residuals: readonly number[];
}

type Term = (point: Point, index: number) => number;

/** A point counts less the larger its variance is. */
function weightedSum(points: readonly Point[], term: Term): number {
  let sum = 0;
  let index = 0;
  for (const point of points) sum += term(point, index++) / point.w;
  return sum;
}

const totalWeight = (points: readonly Point[]): number => weightedSum(points, () => 1);

const weightedMean = (points: readonly Point[], term: Term): number =>
  weightedSum(points, term) / totalWeight(points);

/**
 * Weighted least squares, of at least 3 points. The line passes through the centroid of the points, and its slope is the covariance of
 * time and offset divided by the variance of time. The errors of the centroid and of the slope are uncorrelated, so their variances add.
 */
export function fitLine(points: readonly Point[]): Line {
  const centroid = { t: weightedMean(points, ({ t }) => t), y: weightedMean(points, ({ y }) => y) };
  const timeSquares = weightedSum(points, ({ t }) => (t - centroid.t) ** 2);
  const products = weightedSum(points, ({ t, y }) => y * (t - centroid.t));
  const slope = timeSquares > 0 ? products / timeSquares : 0;
  const intercept = centroid.y - slope * centroid.t;
  const residualOf = ({ t, y }: Point): number => y - intercept - slope * t;
  const degreesOfFreedom = Math.max(points.length - 2, 1);
  const variance = weightedSum(points, (point) => residualOf(point) ** 2) / degreesOfFreedom;
  const sigmaSlope = timeSquares > 0 ? Math.sqrt(variance / timeSquares) : Infinity;
  const centroidVariance = variance / totalWeight(points);
  return {
    intercept,
    slope,
    sigmaSlope,
    sigmaIntercept: Math.sqrt(centroidVariance + (centroid.t * sigmaSlope) ** 2),
    residuals: points.map(residualOf),
  };
}

/** Number of runs of equal sign. */
export function countRuns(residuals: readonly number[]): number {
  let runs = 0;
  let last = 0;
  for (const residual of residuals) {
    const sign = residual < 0 ? -1 : 1;
    if (sign !== last) runs++;
    last = sign;
  }
  return runs;
}

/** Curvature in units of its own standard error. One window in twenty exceeds this by chance. */
const CURVATURE_THRESHOLD = 2;

/**
 * Whether the samples follow a curve rather than the line, which means that the oscillator's rate has changed within the
 * window. This shows long before the runs test fails. Fits the quadratic term that the line lacks, and compares it with its
 * standard error.
 */
export function isCurved(points: readonly Point[], { residuals }: Line): boolean {
  const meanTime = weightedMean(points, ({ t }) => t);
  const timeSquares = weightedSum(points, ({ t }) => (t - meanTime) ** 2);
  const timeCubes = weightedSum(points, ({ t }) => (t - meanTime) ** 3);
  const timeVariance = timeSquares / totalWeight(points);
  // The quadratic term, made orthogonal to the constant and linear ones.
  const bendOf = ({ t }: Point): number =>
    (t - meanTime) ** 2 - timeVariance - (timeCubes / timeSquares) * (t - meanTime);
  const products = weightedSum(points, (point, index) => bendOf(point) * (residuals[index] ?? 0));
  const explained = products ** 2 / weightedSum(points, (point) => bendOf(point) ** 2);
  const unexplained = weightedSum(points, (_, index) => (residuals[index] ?? 0) ** 2) - explained;
  const variance = unexplained / Math.max(points.length - 3, 1);
  return explained > CURVATURE_THRESHOLD ** 2 * variance;
}

const isStraight = (points: readonly Point[], line: Line): boolean =>
  countRuns(line.residuals) > criticalRuns(points.length) &&
  (points.length < tuning.minBendSamples || !isCurved(points, line));

function median(sorted: readonly number[]): number {
  return sorted[sorted.length >> 1] ?? 0;
}

/** The direction in which delay varies: 1 for requests, −1 for responses, 0 for both. */
type DelayDirection = -1 | 0 | 1;

/** A direction is accepted only if attributing all excess delay to it reduces the residuals to this fraction. */
const CLEARLY_BETTER = 0.5;

/**
 * If delay varies in one direction only, it displaces a sample by half of its excess, and this can be corrected: a busy or
 * sleeping host reads responses late, but sends requests in time. (chrony regresses offset on delay for the same purpose.) The
 * constant part of the asymmetry remains unknown. Jitter in both directions is not corrected, because that would only add
 * noise.
 */
function delayDirectionOf(samples: readonly Sample[], newest: Sample): DelayDirection {
  const spread = (direction: DelayDirection): number => {
    const { residuals } = fitLine(toPoints(samples, newest, direction));
    return median(residuals.map(Math.abs).sort((a, b) => a - b));
  };
  const there = spread(1);
  const back = spread(-1);
  const plain = spread(0);
  if (Math.min(there, back) >= CLEARLY_BETTER * plain) return 0;
  return there < back ? 1 : -1;
}

/** The median sample is taken to be this many spreads worse than the best. The value is chrony's (`SD_TO_DIST_RATIO` in sourcestats.c). */
const MEDIAN_EXCESS_IN_SPREADS = 0.7;
const MIN_SPREAD_NS = 1000;

/**
 * Converts samples to points weighted by their distance, as chrony weights them: a sample one spread worse than the best has a quarter of
 * its weight.
 */
function toPoints(samples: readonly Sample[], newest: Sample, direction: DelayDirection): Point[] {
  const distances = samples.map((sample) => Number(sampleDistance(sample)));
  const sorted = [...distances].sort((a, b) => a - b);
  const least = sorted[0] ?? 0;
  const measuredSpread = (median(sorted) - least) / MEDIAN_EXCESS_IN_SPREADS;
  const spread = Math.max(Math.min(measuredSpread, least), MIN_SPREAD_NS);
  const leastDelay = Math.min(...samples.map(({ delay }) => Number(delay)));
  return samples.map((sample, i) => ({
    t: Number(sample.mid - newest.mid) / 1e9,
    y: Number(sample.theta - newest.theta) - (direction * (Number(sample.delay) - leastDelay)) / 2,
    w: (1 + ((distances[i] ?? 0) - least) / spread) ** 2,
  }));
}

/** The estimate while no line can be fitted: the sample with the narrowest interval, extended at the assumed rate. */
function fromBestSample(samples: readonly Sample[], newest: Sample, assumedRatePpb: number): Estimate {
  let best = newest;
  for (const sample of samples) if (sampleDistance(sample) <= sampleDistance(best)) best = sample;
  const drift = BigInt(Math.round((Number(newest.mid - best.mid) * assumedRatePpb) / 1e9));
  return {
    mono: newest.mid,
    offset: best.theta + drift,
    ratePpb: assumedRatePpb,
    sigmaNs: Number(sampleDistance(best)),
    skewPpb: Infinity,
    samples: Math.min(samples.length, tuning.minRegressionSamples - 1),
  };
}

/**
 * @param samples ascending in time, at most `tuning.maxSamples`, not empty
 * @param assumedRatePpb used until a rate can be fitted
 * @param usableSkewPpb a fitted rate less certain than this is not used
 */
export function estimate(
  samples: readonly Sample[],
  assumedRatePpb: number,
  usableSkewPpb: number,
): Estimate {
  const newest = samples.at(-1);
  if (newest === undefined) throw new RangeError('an estimate needs a sample');
  let window = samples;
  let line: Line | null = null;
  const direction = samples.length < tuning.minDirectionSamples ? 0 : delayDirectionOf(samples, newest);
  while (window.length >= tuning.minRegressionSamples) {
    const points = toPoints(window, newest, direction);
    line = fitLine(points);
    if (isStraight(points, line)) break;
    if (window.length === tuning.minRegressionSamples) break;
    window = window.slice(1);
  }
  if (line === null) return fromBestSample(samples, newest, assumedRatePpb);
  // A nanosecond per second is a part per billion. At least 1, because residuals of rounded time stamps can all be zero.
  const skewPpb = Math.max(line.sigmaSlope * tQuantile(window.length - 2), 1);
  if (!(skewPpb <= usableSkewPpb)) return fromBestSample(window, newest, assumedRatePpb);
  return {
    mono: newest.mid,
    offset: newest.theta + BigInt(Math.round(line.intercept)),
    ratePpb: line.slope,
    sigmaNs: line.sigmaIntercept,
    skewPpb,
    samples: window.length,
  };
}

/** The estimate's prediction of TAI − mono at `mono`. */
export function predict(from: Estimate, mono: bigint): bigint {
  return from.offset + BigInt(Math.round((Number(mono - from.mono) * from.ratePpb) / 1e9));
}
