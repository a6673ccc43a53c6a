/** When the subscriber's devices were not served, and why. A report before format 4 gets none of these rows and blocks. */

import { unservedCauses, type CausedSpan, type DeviceReport, type UnservedCause } from '../core/format.js';
import { intersectSpans, longestSpans } from '../core/spans.js';
import { countText, lengthText } from './figures.js';
import { fromTo, listed, MAX_ROWS } from './lists.js';
import { nameOf } from './names.js';
import type { Block } from './page.js';
import type { RenderContext } from './report-page.js';
import { cutAt, laboratoryEndOf, serviceEndOf } from './service-end.js';
import type { TaiNs } from '#base/time/types.js';

type Totals = DeviceReport['availability']['totals'];

const lengthOf = (totals: Totals): bigint => totals.reduce((sum, { length }) => sum + length, 0n);
const countOf = (totals: Totals): number => totals.reduce((sum, { count }) => sum + count, 0);

/** Rounded down, so that only a month without any interruption shows 100 %. The time before the first audit does not count. */
function availabilityText(devices: readonly DeviceReport[], { report, words }: RenderContext): string {
  const { period } = report.content;
  let [due, unserved] = [0n, 0n];
  const switchedOff = laboratoryEndOf(report);
  for (const device of devices) {
    const { registered, removed, availability } = cutAt(device, switchedOff);
    const to = [removed, switchedOff, serviceEndOf(report, device.device)].reduce<TaiNs>(
      (first, end) => (end !== null && end < first ? end : first),
      period.to,
    );
    const existed = intersectSpans({ from: registered, to }, period);
    const waited = lengthOf(availability.totals.filter(({ cause }) => cause === 'notStarted'));
    due += (existed === null ? 0n : existed.to - existed.from) - waited;
    unserved += lengthOf(availability.totals) - waited;
  }
  if (due <= 0n)
    return devices.every(({ device }) => serviceEndOf(report, device) !== null)
      ? words.retired
      : words.noValue;
  const thousandths = unserved > due ? 0n : ((due - unserved) * 100_000n) / due;
  return `${thousandths / 1_000n}.${(thousandths % 1_000n).toString().padStart(3, '0')} %`;
}

/** The share of the time in which the devices were served, and one line for each cause. */
export function availabilityRows(
  devices: readonly DeviceReport[],
  shown: RenderContext,
): readonly (readonly [string, string])[] {
  const { report, words } = shown;
  if (report.version < 4) return [];
  const totals = devices.flatMap(({ availability }) => availability.totals);
  const lineOf = (cause: UnservedCause): readonly string[] => {
    const own = totals.filter((total) => total.cause === cause);
    const length = lengthText(lengthOf(own), words);
    return own.length === 0 ? [] : [words.unservedFor(words.causes[cause], length, countOf(own))];
  };
  const lines = unservedCauses.flatMap(lineOf);
  const share = availabilityText(devices, shown);
  return [
    [
      words.availability,
      laboratoryEndOf(report) !== null && share.endsWith('%') ? words.whileLaboratoryRan(share) : share,
    ],
    [devices.length > 1 ? words.unservedSum : words.unserved, lines.join('\n') || words.none],
  ];
}

/** The line for the notice at the top of the first page. */
export function outageAlerts({ report, words }: RenderContext): readonly string[] {
  const { outages } = report.content;
  const length = outages.reduce((sum, { from, to }) => sum + to - from, 0n);
  return outages.length === 0 ? [] : [words.outagesAre(countText(outages.length), lengthText(length, words))];
}

export function availabilityBlocks(shown: RenderContext): readonly Block[] {
  const { report, names, words } = shown;
  if (report.version < 4) return [];
  const { devices, outages } = report.content;
  return [
    { kind: 'heading', text: words.availability, begins: 'part' },
    { kind: 'text', text: words.availabilityText },
    {
      kind: 'table',
      columns: [
        { title: words.device, width: 44 },
        { title: words.availability, width: 18, right: true },
        { title: words.unserved, width: 24, right: true },
        { title: words.count, width: 14, right: true },
      ],
      rows: devices.map((device) => {
        const { totals } = device.availability;
        return [
          nameOf(names, device.device),
          availabilityText([device], shown),
          totals.length === 0 ? words.none : lengthText(lengthOf(totals), words),
          countText(countOf(totals)),
        ];
      }),
    },
    ...periodList(words.outages, outages, outages.length, shown),
    ...(outages.length === 0 ? [] : [{ kind: 'text', text: words.outagesText } as const]),
  ];
}

export const unservedBlocks = ({ availability }: DeviceReport, shown: RenderContext): readonly Block[] =>
  periodList(shown.words.unservedPeriods, availability.periods, countOf(availability.totals), shown);

/** Lists the longest periods. @param count how many there were */
function periodList(
  title: string,
  periods: readonly CausedSpan[],
  count: number,
  shown: RenderContext,
): readonly Block[] {
  const { words, utc } = shown;
  const columns = [...fromTo(shown), { title: words.length, width: 16 }, { title: words.cause, width: 40 }];
  const rows = longestSpans(periods, MAX_ROWS).map(({ from, to, cause }) => [
    utc(from),
    utc(to),
    lengthText(to - from, words),
    words.causes[cause],
  ]);
  return listed(title, columns, rows, count - rows.length, shown);
}
