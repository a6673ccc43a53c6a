/** Builds the section of a monthly report that shows when the subscriber's TSAs were not served, and why. */

import type { DeviceReport } from '../core/format.js';
import { addSpan, longestSpans, subtractSpans } from '../core/spans.js';
import { shownAvailability, type ShownAvailability } from './drills.js';
import { lengthText } from './figures.js';
import { fromTo, listed, MAX_ROWS } from './lists.js';
import type { Block } from './page.js';
import type { RenderContext } from './context.js';
import { cutOut, laboratoryOffSpans, lengthOfSpans, owedToNone, registeredWithout } from './service-end.js';

type Totals = DeviceReport['availability']['totals'];

const lengthOf = (totals: Totals): bigint => totals.reduce((sum, { length }) => sum + length, 0n);
const countOf = (totals: ShownAvailability['totals']): number =>
  totals.reduce((sum, { count }) => sum + count, 0);

/** Rounded down, so that only a month without any interruption shows 100 %. The time before the first audit does not count. */
export function availabilityText(devices: readonly DeviceReport[], shown: RenderContext): string {
  const { report, words, serviceEndOf } = shown;
  const { period } = report.content;
  const switchedOff = laboratoryOffSpans(report);
  let due = 0n;
  let unserved = 0n;
  for (const device of devices) {
    const leftOut = [...serviceEndOf(device.device).notOwed];
    for (const span of switchedOff) addSpan(leftOut, span);
    const { totals } = cutOut(device, leftOut).availability;
    const waited = lengthOf(totals.filter(({ cause }) => cause === 'notStarted'));
    due += lengthOfSpans(registeredWithout(device, period, leftOut)) - waited;
    unserved += lengthOf(totals) - waited;
  }
  if (due <= 0n) {
    const ends = devices.map(({ device }) => serviceEndOf(device));
    if (ends.every(({ retiredSince }) => retiredSince !== null)) return words.retired;
    return ends.every(({ ended }) => ended !== null) ? words.ended : words.noValue;
  }
  if (!shown.hasAvailability) return words.notRecorded;
  const thousandths = unserved > due ? 0n : ((due - unserved) * 100_000n) / due;
  return `${thousandths / 1_000n}.${(thousandths % 1_000n).toString().padStart(3, '0')} %`;
}

/** The time without service that the availability counts, and so without the time before the first audit. */
export function unservedText(
  { device, availability }: DeviceReport,
  { report, words, hasAvailability, unstartedOf }: RenderContext,
): string {
  if (!hasAvailability) return words.notRecorded;
  if (unstartedOf(device)?.to === report.content.period.to) return words.notStarted;
  const totals = availability.totals.filter(({ cause }) => cause !== 'notStarted');
  return totals.length === 0 ? words.none : lengthText(lengthOf(totals), words);
}

export function availabilityRow(
  devices: readonly DeviceReport[],
  shown: RenderContext,
): readonly [string, string] {
  const { report, words } = shown;
  const share = availabilityText(devices, shown);
  return [
    devices.length > 1 ? words.availabilityOfAll : words.availability,
    laboratoryOffSpans(report).length > 0 && share.endsWith('%') ? words.whileLaboratoryRan(share) : share,
  ];
}

/** One line for each cause. */
export function unservedRow(device: DeviceReport, shown: RenderContext): readonly [string, string] {
  const { words } = shown;
  const lines = shownAvailability(device, shown).totals.map(({ cause, length, count }) =>
    words.unservedFor(words.causes[cause], lengthText(length, words), count),
  );
  return [words.unserved, lines.join('\n') || unservedText(device, shown)];
}

export function outageBlocks(shown: RenderContext): readonly Block[] {
  const { words } = shown;
  const unowed = owedToNone(shown.report, shown.serviceEndOf);
  const outages = shown.report.content.outages.filter((outage) => subtractSpans([outage], unowed).length > 0);
  if (outages.length === 0) return [];
  return [
    ...periodList(words.outages, outages, outages.length, shown),
    { kind: 'text', text: words.outagesText },
  ];
}

export function unservedBlocks(device: DeviceReport, shown: RenderContext): readonly Block[] {
  const { periods, totals } = shownAvailability(device, shown);
  return periodList(shown.words.unservedPeriods, periods, countOf(totals), shown);
}

/** Lists the longest periods. @param count how many there were */
function periodList(
  title: string,
  periods: ShownAvailability['periods'],
  count: number,
  shown: RenderContext,
): readonly Block[] {
  const { words, recorded } = shown;
  const columns = [...fromTo(shown), { title: words.length, width: 16 }, { title: words.cause, width: 40 }];
  const rows = longestSpans(periods, MAX_ROWS).map(({ from, to, cause }) => [
    recorded(from),
    recorded(to),
    lengthText(to - from, words),
    words.causes[cause],
  ]);
  return listed(title, columns, rows, count - rows.length, shown);
}
