/** Reads one device's audit history for a period: aggregates for the plot, and the newest audits as rows. */

import { doubtsOfAudit, instantOf, reasonOf, resultOf } from '#reporting/history/audit-row.js';
import type { Connection } from '#operations/cluster-client/connection.js';
import { listDoubts } from '#operations/cluster-client/doubts.js';
import { fetchFrozenTimes } from '#operations/operator/frozen-times.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { commonOf } from '#state-machine/records/index.js';
import { reportMessagesIn } from '#reporting/reports/rendering/messages.js';
import { concernsDevice, isWithdrawn, type Doubt } from '#evidence/doubts/doubt.js';
import type { PastAuditMessage } from '#platform/wire/past-audits.js';
import type { RequestFields } from '../route.js';
import { translate } from '../view/language.js';
import type { Audit, DeviceHistory } from '../view/tsas/api.js';
import type { Window } from '../view/window.js';
import { label, posixMs } from './instants.js';
import { findLapses } from './lapses.js';
import { readLatestAudits } from './latest-audits.js';
import { matterOfDoubt } from './matters.js';
import { survey } from '#operations/cluster-client/survey.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';
import type { Answer } from '#operations/cluster-client/messages.js';
import { gridOf, NS_PER_MS, periodOf, placeOf, slicesOf, trendOf, type Grid } from './trend.js';

type TrendStep = Answer<'GetTrend'>['steps'][number];

const MOST_ROWS = 12;
/** How many audits are searched for times without a lease: a day of them, at one a minute. */
const MOST_EXAMINED = 1_440;

export async function readDeviceHistory(
  query: RequestFields<Window & { device: string; failed: boolean }>,
  connection: Connection,
): Promise<DeviceHistory> {
  const device = query.text('device');
  const failed = query.flag('failed');
  const found = await survey(connection);
  const logSize = Number(found.best.logSize);
  const { period, now } = periodOf(query, found);
  const grid = gridOf(period, 1);
  const slices: Slice[] = [];
  for (const slice of slicesOf(grid).toReversed())
    slices.push({ ...slice, steps: await trendOf(connection, slice, { device }) });
  const steps = slices.toReversed().flatMap((slice) => slice.steps);
  const newest = await newestAudits(connection, device, slices, false, MOST_EXAMINED);
  const rows = failed ? await newestAudits(connection, device, slices, true, MOST_ROWS) : newest;
  const end = period.to < now ? await openLog(connection, device).firstAt(grid.to, logSize) : logSize;
  const stops = await stopsBetween(connection, device, newest.at(-1)?.leaf ?? logSize, end);
  const { lapses, secondsBefore } = findLapses(
    newest.toReversed(),
    stops,
    period,
    newest.length < MOST_EXAMINED,
  );
  const listed = await listDoubts(connection);
  const doubts = listed?.doubts.filter((doubt) => !isWithdrawn(doubt) && concernsDevice(doubt, device)) ?? [];
  const shown = doubts.flatMap((doubt) => {
    const from = doubt.since === null ? 0 : posixMs(doubt.since);
    const to = posixMs(doubt.until);
    const isShown = doubt.devices.length > 0 || (from <= period.to && period.from <= to);
    return isShown ? [{ ...matterOfDoubt(doubt, new Map()), devices: [], period: { from, to } }] : [];
  });
  return {
    period,
    now,
    latest: period.to < now ? null : await readLatestAudits(connection, device, newest, logSize),
    lapses,
    doubts: shown.reverse(),
    areDoubtsKnown: listed?.complete === true,
    step: steps.some(({ count }) => count > 1) ? Number(grid.step / NS_PER_MS) : 0,
    points: steps.map((step) => ({
      at: placeOf(step, grid, period),
      label: label(step.fromTaiNs + grid.step / 2n),
      found: step.measured ? { low: Number(step.lowestNs), high: Number(step.highestNs) } : null,
      count: step.count,
      failed: step.faults,
      undecided: step.undecided,
    })),
    audits: rows.slice(0, MOST_ROWS).map((row) => ({
      ...auditOf(row, doubtsOfAudit(doubts, device, row)),
      afterLapseS: secondsBefore(row),
    })),
  };
}

/** The times of the device's stops between two leaves, oldest first. A stop with a frozen time is left out, because it may have come after the lease. */
async function stopsBetween(
  connection: Connection,
  device: string,
  start: number,
  end: number,
): Promise<readonly bigint[]> {
  const filter = { device, types: ['stopOrder'] };
  const records = await findRecords(openLog(connection), {
    filter,
    start,
    end,
    limit: MOST_EXAMINED,
    newest: true,
  });
  if (records.length === 0) return [];
  const frozenTimes = await fetchFrozenTimes(connection);
  return records
    .map(({ leaf }) => commonOf(recordOf(leaf)).time ?? 0n)
    .filter((time) => !frozenTimes.has(time));
}

type Slice = Grid & { readonly steps: readonly TrendStep[] };

/** @param slices like the result, newest first */
async function newestAudits(
  connection: Connection,
  device: string,
  slices: readonly Slice[],
  failed: boolean,
  wanted: number,
): Promise<readonly PastAuditMessage[]> {
  const rows: PastAuditMessage[] = [];
  for (const { steps, to } of slices) {
    const from = beginningOfNewest(steps, failed, wanted - rows.length);
    if (from === null) continue;
    const audits = await openLog(connection).audits({ device, failed, period: { from, to: to - 1n } });
    rows.push(...audits.slice(rows.length - wanted).reverse());
  }
  return rows;
}

/** The start of the newest steps that hold `wanted` audits, or all audits if there are fewer; null if there are none to fetch. */
function beginningOfNewest(steps: readonly TrendStep[], failed: boolean, wanted: number): bigint | null {
  let from = null as bigint | null;
  let found = 0;
  for (const step of steps.toReversed()) {
    if (found >= wanted) break;
    const count = failed ? step.faults + step.undecided : step.count;
    if (count > 0) from = step.fromTaiNs;
    found += count;
  }
  return from;
}

function auditOf(row: PastAuditMessage, doubts: readonly Doubt[]): Omit<Audit, 'afterLapseS'> {
  const { sequence, leaf, node, found } = row;
  const code = reasonOf(row);
  const reason = {
    en: translate(reportMessagesIn('en').reasons, code),
    ja: translate(reportMessagesIn('ja').reasons, code),
  };
  return {
    sequence,
    leaf,
    node,
    label: label(instantOf(row)),
    moment: label((row.end?.recorded ?? row.recorded) + NS_PER_MS),
    result: resultOf(row),
    reason: code === '' ? null : reason,
    doubts: doubts.map(({ id }) => id),
    found: found && { low: Number(found.low), high: Number(found.high) },
  };
}
