/**
 * Checks the date of a measurement. The measuring node alone states it. The cluster time of the record and the time-stamps on
 * the checkpoint come from other nodes, and the date must be consistent with them.
 */

import { builtinLeapTable, taiMinusUtcAt } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';

/**
 * How far the date may be from those times. Cluster time stands still until a node whose clock serves leads (a handover
 * is tried every ten seconds), and a proposal may wait.
 */
export const DATING_TOLERANCE = 600n * NS_PER_S;

/**
 * Covers leap seconds after this release, the fraction of a second that a time-stamp omits, and the difference of two clocks
 * within policy.
 */
const STAMP_TOLERANCE = 60n * NS_PER_S;

/** TAI ns, on the measuring node's clock. */
export interface MeasuredInterval {
  readonly earliest: bigint;
  readonly latest: bigint;
}

/**
 * Whether the measurement is dated later than possible.
 * @param seen what the clock of another node showed when that node already had the record, TAI ns
 */
export const isDatedAhead = ({ latest }: MeasuredInterval, seen: bigint): boolean =>
  latest > seen + DATING_TOLERANCE;

/**
 * Whether the measurement is dated long before its record was made.
 * @param recorded cluster time of the record, TAI ns. A false reference may once have taken cluster time years ahead,
 *   and honest measurements then look too old. So it is ignored if it is later than the time-stamp of the checkpoint
 * @param seen as for `isDatedAhead`
 */
export const isBackdated = ({ earliest }: MeasuredInterval, recorded: bigint, seen: bigint): boolean =>
  earliest < recorded - DATING_TOLERANCE && recorded <= seen + STAMP_TOLERANCE;

/** Leap seconds that may have come since this release: more than there were in the fifty years before it. */
const LATER_LEAPS = 60;

/**
 * Whether the stated TAI − UTC is impossible. People read the UTC label, and the signer's certificate must be valid at
 * that time, but the measuring node alone states TAI − UTC. Without this check it could shift the label by minutes
 * although other nodes confirm the TAI instant.
 */
export const isMislabelled = ({
  latest,
  taiMinusUtc,
}: {
  readonly latest: TaiNs;
  readonly taiMinusUtc: number;
}): boolean => Math.abs(taiMinusUtc - taiMinusUtcAt(latest, builtinLeapTable)) > LATER_LEAPS;
