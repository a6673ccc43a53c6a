/** Reads the clocks' history for a period: aggregates from the node, or individual comparisons if there are few. */

import { fetchFrozenTimes, type FrozenTimes } from '#operations/operator/frozen-times.js';
import { clockFactsOf, type ClockHistoryFact } from '#operations/auditor/clock-charts/history.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import type { RequestFields } from '../route.js';
import type { ClockEvent, ClockHistory, ClockPoint } from '../view/clocks/api.js';
import { MINUTE, type Window } from '../view/window.js';
import { label, posixMs } from './instants.js';
import { nodeNames, survey } from '#operations/cluster-client/survey.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import { gridOf, NS_PER_MS, periodOf, placeOf, trendOf } from './trend.js';

/** The most reference comparisons that are fetched individually. */
const MOST_SINGLE = 400;
/** The most comparisons, with any source, that are read to find them. */
const MOST_FETCHED = 2_048;
const MOST_EVENTS = 30;

export async function readClockHistory(
  query: RequestFields<Window & { node: string }>,
  connection: Connection,
): Promise<ClockHistory> {
  const chosen = query.text('node');
  const found = await survey(connection);
  const { period, now } = periodOf(query, found);
  const grid = gridOf(period, 5 * MINUTE);
  const reader = openLog(connection);
  const size = await reader.size();
  const start = await reader.firstAt(grid.from, size);
  const end = period.to === now ? size : await reader.firstAt(grid.to, size);
  const newest = async (type: string, node: string, limit: number): Promise<readonly ClockHistoryFact[]> => {
    const records = await findRecords(reader, { filter: { type, node }, start, end, limit, newest: true });
    return records.flatMap(({ index, leaf }) => clockFactsOf(index, leaf));
  };
  const isShown = ({ at }: { readonly at: number }): boolean => period.from <= at && at <= period.to;

  const clockOf = async (node: string) => {
    const steps = start < end ? await trendOf(connection, grid, { node, start, end }) : [];
    const isFew = steps.reduce((sum, { count }) => sum + count, 0) <= MOST_SINGLE;
    const single = isFew ? await newest('clockComparison', node, MOST_FETCHED) : null;
    const isSingle = single !== null && single.length < MOST_FETCHED;
    const points = isSingle
      ? single.flatMap(pointOf).filter(isShown)
      : steps.map((step) => ({
          at: placeOf(step, grid, period),
          label: label(step.fromTaiNs + grid.step / 2n),
          lowest: Number(step.lowestNs),
          highest: Number(step.highestNs),
          uncertainty: null,
          bound: Number(step.boundNs) || null,
        }));
    return { node, isSingle, points: points.toSorted((a, b) => a.at - b.at) };
  };
  const clocks: Awaited<ReturnType<typeof clockOf>>[] = [];
  // The calls are sequential, because a node limits concurrent requests.
  for (const node of chosen === '' ? nodeNames(found) : [chosen]) clocks.push(await clockOf(node));

  const types = ['clockTransition', 'clockAnomaly', 'nodeStarted'];
  const facts = await Promise.all(types.map((type) => newest(type, chosen, MOST_EVENTS + 1)));
  const frozenTimes = await fetchFrozenTimes(connection);
  const events = facts
    .flat()
    .flatMap((fact) => eventOf(fact, frozenTimes))
    .filter(isShown);
  return {
    period,
    now,
    step: clocks.every(({ isSingle }) => isSingle) ? 0 : Number(grid.step / NS_PER_MS),
    clocks: clocks.map(({ node, points }) => ({ node, points })),
    events: events.sort((a, b) => b.at - a.at || b.leaf - a.leaf).slice(0, MOST_EVENTS),
    hasMoreEvents: events.length > MOST_EVENTS || facts.some(({ length }) => length > MOST_EVENTS),
  };
}

function pointOf(fact: ClockHistoryFact): readonly ClockPoint[] {
  if (fact.kind !== 'comparison' || fact.role !== 'reference' || fact.time === null) return [];
  const offset = Number(fact.offsetNs);
  const bound = fact.halfWidthNs === null ? null : Number(fact.halfWidthNs);
  return [
    {
      at: posixMs(fact.time),
      label: label(fact.time),
      lowest: offset,
      highest: offset,
      uncertainty: Number(fact.uncertaintyNs),
      bound,
    },
  ];
}

/** Anomaly codes that mark the end of an anomaly. */
const recoveries = [
  'peerBack',
  'peerAgrees',
  'sourceUsable',
  'referenceCleared',
  'jumpResolved',
  'addressReadmitted',
  'persistRecovered',
  'hostClockInOrder',
  'released',
];

function eventOf(fact: ClockHistoryFact, frozenTimes: FrozenTimes): readonly ClockEvent[] {
  const time = fact.time ?? fact.committed;
  if (time === null) return [];
  const when = {
    leaf: fact.leaf,
    node: fact.node,
    at: posixMs(time),
    label: label(time),
    ...(frozenTimes.has(time) && { isFrozen: true as const }),
  };
  switch (fact.kind) {
    case 'transition':
      return [{ ...when, kind: 'transition', to: fact.to, code: fact.reason, detail: fact.detail }];
    case 'anomaly': {
      const detail = fact.detail.includes(fact.source) ? fact.detail : `${fact.source}: ${fact.detail}`;
      return [
        {
          ...when,
          kind: recoveries.includes(fact.code) ? 'recovery' : 'anomaly',
          code: fact.code,
          source: fact.source,
          detail,
        },
      ];
    }
    default:
      return [{ ...when, kind: 'started' }];
  }
}
