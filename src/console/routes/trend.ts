/** Splits a page's time window into trend queries that a node can answer quickly. */

import type { Connection } from '#operations/cluster-client/connection.js';
import type { RequestFields } from '../route.js';
import type { Period } from '../view/plot.js';
import { boundedSpan, DAY, MINUTE, type Window } from '../view/window.js';
import { posixMs } from './instants.js';
import type { Survey } from '#operations/cluster-client/survey.js';
import type { Answer } from '#operations/cluster-client/messages.js';
import { taiFromDate } from '#base/time/leap-table.js';

type TrendStep = Answer<'GetTrend'>['steps'][number];

export const NS_PER_MS = 1_000_000n;
/** Roughly the number of points that fit in a plot. */
const MOST_POINTS = 400;
/** The longest period per call. Other callers wait for the same thread, and a subscriber may not query much more. */
const SLICE = BigInt(31 * DAY) * NS_PER_MS;
export const SLICE_DEADLINE_MS = 30_000;
/** No cluster is older, and UTC has had whole leap seconds since long before. */
const EARLIEST = Date.UTC(2001, 0, 1);

export function periodOf(
  query: RequestFields<Window>,
  { now: tai, best }: Survey,
): { period: Period; now: number } {
  const now = tai === 0n ? Date.now() : posixMs(tai);
  const span = boundedSpan(query.number('span') || (best.laboratory ? 5 * MINUTE : DAY));
  const to = Math.max(EARLIEST, Math.min(now, query.number('end') || now));
  return { period: { from: to - span, to }, now };
}

/** Steps that cover a period. Unit: TAI ns. */
export interface Grid {
  readonly from: bigint;
  readonly to: bigint;
  readonly step: bigint;
}

/**
 * Steps start at multiples of their length, so that a moving plot does not flicker.
 * @param grainMs the step is a multiple of this
 */
export function gridOf(period: Period, grainMs: number): Grid {
  const wanted = (period.to - period.from) / MOST_POINTS;
  const stepMs = wanted > DAY / 4 ? DAY : Math.ceil(wanted / grainMs) * grainMs;
  const step = BigInt(stepMs) * NS_PER_MS;
  const from = taiFromDate(period.from);
  const to = taiFromDate(period.to);
  return { from: from - (from % step), to: to - (to % step) + step, step };
}

/** Splits a grid into slices of one call each, oldest first. */
export function slicesOf({ from, to, step }: Grid): readonly Grid[] {
  const length = SLICE - (SLICE % step);
  const slices: Grid[] = [];
  for (let at = from; at < to; at += length)
    slices.push({ from: at, to: at + length < to ? at + length : to, step });
  return slices;
}

/** @param of a device, or a node and a range of leaves */
export async function trendOf(
  connection: Connection,
  { from, to, step }: Grid,
  of: { readonly device: string } | { readonly node: string; readonly start: number; readonly end: number },
): Promise<readonly TrendStep[]> {
  const span = { fromTaiNs: from, toTaiNs: to, stepNs: step };
  return (await connection.call('GetTrend', { ...of, ...span }, SLICE_DEADLINE_MS)).value.steps;
}

/** Where a step is drawn: in its middle, but inside the period. */
export const placeOf = ({ fromTaiNs }: TrendStep, { step }: Grid, { from, to }: Period): number =>
  Math.min(to, Math.max(from, posixMs(fromTaiNs + step / 2n)));
