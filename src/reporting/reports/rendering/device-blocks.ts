/** Builds the section of a monthly report about one TSA: a plot of the month, and the TSA's failed audits, gaps between audits and stops. */

import { kindTitle } from '#state-machine/concerns/titles.js';
import { HOLD_REASON } from '#state-machine/recovery/hold.js';
import { safeText } from '#base/safe-text.js';
import { daysOf } from '#base/time/month.js';
import type { DeviceReport, Standard } from '../core/format.js';
import { anomaliesText } from './anomalies.js';
import { availabilityRow, unservedBlocks, unservedRow } from './availability-blocks.js';
import { countText, lengthText, rangeText } from './figures.js';
import { fromTo, listed } from './lists.js';
import { monthPlot } from './month-plot.js';
import { nameOf } from './names.js';
import { isolated, type Block, type ReportColumn } from './page.js';
import type { RenderContext } from './context.js';
import { formatNs } from '#base/time/duration-text.js';

export const hasIncident = ({ failures, gaps, stops, withheldTokens, availability }: DeviceReport): boolean =>
  failures.length + gaps.length + stops.length + withheldTokens > 0 ||
  // An outage is listed once for all devices, and must not use up the pages of those with trouble of their own.
  availability.totals.some(({ cause }) => cause !== 'outage');

export function deviceBlocks(device: DeviceReport, shown: RenderContext): readonly Block[] {
  const { names, words } = shown;
  const name = isolated(nameOf(names, device.device));
  // A list may fall on the next sheet, above another TSA's section.
  const named = (block: Block): Block =>
    block.kind === 'heading' ? { ...block, text: words.listOf(name, block.text) } : block;
  const isPlotted = device.days.length > 0 || hasIncident(device);
  return [
    { kind: 'heading', text: words.details(name), begins: 'section' },
    { kind: 'facts', rows: factsOf(device, shown) },
    ...(isPlotted ? [{ kind: 'drawing', drawing: plotOf(device, shown) } as const] : []),
    ...[unservedBlocks, failures, gaps, stops].flatMap((list) => list(device, shown)).map(named),
  ];
}

function factsOf(device: DeviceReport, shown: RenderContext): readonly (readonly [string, string])[] {
  const { names, words, recorded } = shown;
  const units = names.devices.get(device.device)?.units ?? [];
  const { ended, retiredSince } = shown.serviceEndOf(device.device);
  return [
    [words.deviceId, device.device],
    ...(device.withoutInterlock ? [[words.method, words.byToken] as const] : []),
    ...units.map((unit, i): readonly [string, string] => [i === 0 ? words.units : '', unit]),
    [words.registered, recorded(device.registered, ' UTC')],
    ...(device.removed === null ? [] : [[words.removed, recorded(device.removed, ' UTC')] as const]),
    ...(retiredSince === null ? [] : [[words.retiredSince, recorded(retiredSince, ' UTC')] as const]),
    ...(ended === null ? [] : [[words.serviceEnded, recorded(ended, ' UTC')] as const]),
    ...standardRows(device.standards, words.ownStandard, shown),
    [words.deviceAudits, words.counted(device.audits)],
    ...device.ntp.map(({ node, days, responses, bound }, i): readonly [string, string] => [
      i === 0 ? words.ntp : '',
      words.ntpOf(node, days, countText(responses), formatNs(bound)),
    ]),
    [words.anomalies, anomaliesText([device], shown)],
    ...recordedTokensRows([device], shown),
    availabilityRow([device], shown),
    unservedRow(device, shown),
  ];
}

export function recordedTokensRows(
  devices: readonly DeviceReport[],
  { words }: RenderContext,
): readonly (readonly [string, string])[] {
  const count = devices.reduce((sum, { recordedTokens }) => sum + recordedTokens, 0);
  return count === 0 ? [] : [[words.recordedTokens, words.recordedTokensOf(countText(count))]];
}

function plotOf(device: DeviceReport, { report, words, reference }: RenderContext) {
  const { content, month } = report;
  return monthPlot({
    title: words.plotOfDevice(reference),
    days: daysOf(month),
    period: content.period,
    values: device.days.map(({ day, offset, failed }) => ({ day, offset, failed: failed > 0 })),
    // As in the table of results, the time before the first audit is no time without service.
    unserved: device.availability.periods.filter(({ cause }) => cause !== 'notStarted'),
    gaps: device.gaps,
    stops: device.stops,
    dayName: words.dayOfMonth,
    legend: [
      ...(report.version < 4 ? [] : [['unserved', words.legendUnserved] as const]),
      ['gap', words.legendGap],
      ['stop', words.legendStop],
      ['failed', words.legendFailed],
    ],
  });
}

function failures(device: DeviceReport, shown: RenderContext): readonly Block[] {
  const { words, recorded } = shown;
  const columns: readonly ReportColumn[] = [
    ...fromTo(shown),
    { title: words.count, width: 8, right: true },
    { title: words.reason, width: 23 },
    { title: words.range(shown.reference), width: 25, right: true },
  ];
  const rows = device.failures.map(({ from, to, count, result, reason, offset }) => [
    recorded(from),
    recorded(to),
    countText(count),
    words.reasons[result === 'failed' ? result : reason] ?? reason,
    rangeText(offset, words),
  ]);
  return listed(words.failures, columns, rows, device.moreFailures, shown);
}

function gaps(device: DeviceReport, shown: RenderContext): readonly Block[] {
  const { words, recorded } = shown;
  const columns = [...fromTo(shown), { title: words.length, width: 56 }];
  const rows = device.gaps.map(({ from, to }) => [
    recorded(from),
    recorded(to),
    lengthText(to - from, words),
  ]);
  return listed(words.gaps, columns, rows, device.moreGaps, shown);
}

function stops(device: DeviceReport, shown: RenderContext): readonly Block[] {
  const { words, recorded } = shown;
  const columns = [
    ...fromTo(shown),
    { title: words.order, width: 14, right: true },
    { title: words.why, width: 42 },
  ];
  const rows = device.stops.map(({ from, to, order, reason }) => [
    recorded(from),
    recorded(to),
    order.toString(),
    reason === HOLD_REASON ? kindTitle('hold', shown.language) : safeText(reason),
  ]);
  return listed(words.stops, columns, rows, 0, shown);
}

export const standardRows = (
  standards: readonly Standard[],
  title: string,
  { words, utc, reference }: RenderContext,
): readonly (readonly [string, string])[] =>
  standards.map(({ since, limit, interval }, i) => {
    const says = words.standardIs(reference, formatNs(limit), lengthText(interval, words));
    return i === 0 ? [title, says] : ['', `${words.since(`${utc(since)} UTC`)}${says}`];
  });
