/** Describes the time that a subscriber's TSAs spent without service, for the summary box of a monthly report: one sentence for each cause. */

import { max } from '#base/time/arithmetic.js';
import { MINUTE } from '#base/time/types.js';
import { unservedCauses, type DeviceReport } from '../../core/format.js';
import { subtractSpans, type Spans } from '../../core/spans.js';
import type { RenderContext } from '../context.js';
import { shownAvailability, isDrillPeriod, type ShownCause } from '../drills.js';
import { lengthText } from '../figures.js';
import { lengthOfSpans, owedToNone } from '../service-end.js';
import { announcedTime, stopsService } from './announcements.js';
import type { Finding } from './finding.js';
import type { Phrases } from './phrases.js';

/** A time without service, or without a certificate. */
export type Loss = Finding & { readonly length: bigint };

/**
 * A TSA that loses less than this in a month, all causes added, gets a remark and no fault. For example, a restart for an upgrade costs
 * some seconds. Three minutes of silence and three minutes of inconclusive audits together are a fault.
 */
const SMALLEST_FAULT = 5n * MINUTE;

/** The box divides the time that the report puts down to interruptions. */
type Cause = ShownCause | 'announced' | 'resuming';

const causes: readonly Cause[] = ['announced', 'resuming', ...unservedCauses, 'drill', 'noClock'];

/** The longest loss comes first. */
export const lossesOf = (shown: RenderContext, phrases: Phrases): readonly Loss[] =>
  [...outages(shown, phrases), ...unserved(shown, phrases), ...gaps(shown, phrases)].sort((a, b) =>
    Number(b.length - a.length),
  );

function weightOf({ availability }: DeviceReport): Finding['weight'] {
  const counted = availability.totals.filter(({ cause }) => cause !== 'notStarted');
  return counted.reduce((sum, { length }) => sum + length, 0n) < SMALLEST_FAULT ? 'remark' : 'fault';
}

/** An outage of the TAA is left out while all the subscriber's TSAs were retired. */
function outages({ report, words, serviceEndOf }: RenderContext, phrases: Phrases): readonly Loss[] {
  const { say } = phrases;
  const { devices } = report.content;
  const felt = subtractSpans(report.content.outages, owedToNone(report, serviceEndOf));
  // An outage lasts at least five minutes, but less of it may fall into this month.
  const isShort = lengthOfSpans(felt) < SMALLEST_FAULT && devices.every((one) => weightOf(one) === 'remark');
  const advice = devices.some(({ withoutInterlock }) => withoutInterlock) ? [say.advice.gap] : [];
  const lossOf = (spans: Spans, tell: typeof say.outages): readonly Loss[] => {
    if (spans.length === 0) return [];
    const length = lengthOfSpans(spans);
    const sentence = tell(spans.length, lengthText(length, words), phrases.days(spans));
    return [{ sentence, length, advice, weight: isShort ? 'remark' : 'fault' }];
  };
  const unannounced = subtractSpans(felt, announcedTime(report.content, ''));
  return [
    ...lossOf(unannounced, say.outages),
    ...lossOf(subtractSpans(felt, unannounced), say.announcedOutages),
  ];
}

/** How long a TSA was without service for each cause, except for the causes that other sentences tell. */
function lengthsByCause(device: DeviceReport, shown: RenderContext): ReadonlyMap<Cause, bigint> {
  const { report } = shown;
  const { totals, periods } = shownAvailability(device, shown);
  const lengths = new Map<Cause, bigint>(totals.map(({ cause, length }) => [cause, length]));
  // Outages and failed audits have sentences of their own, and nothing is owed before the first audit.
  for (const told of ['notStarted', 'outage', 'recordsLost'] as const) lengths.delete(told);
  if (device.audits.failed > 0) lengths.delete('failed');

  const interrupted = periods.filter(({ cause }) => cause === 'interruption');
  if (interrupted.length === 0) return lengths;
  const { concerns, period } = report.content;
  const unannounced = subtractSpans(interrupted, announcedTime(report.content, device.device));
  // A TSA needs a new audit after an interruption, and the report adds the wait for that audit to the interruption.
  const resuming = concerns
    .filter(({ kind }) => kind === 'interruption' || kind === 'emergency')
    .filter((concern) => stopsService(concern, device.device))
    .reduce(
      (rest, { since, until }) =>
        subtractSpans(rest, [{ from: since ?? period.from, to: until ?? period.to }]),
      unannounced,
    );
  const announced = lengthOfSpans(interrupted) - lengthOfSpans(unannounced);
  lengths.set('announced', announced);
  lengths.set('resuming', lengthOfSpans(resuming));
  lengths.set('interruption', (lengths.get('interruption') ?? 0n) - announced - lengthOfSpans(resuming));
  return lengths;
}

/** The TSAs with such a loss, and the longest loss of one of them. Lengths are never added up, because they could exceed the month. */
function longest(
  devices: readonly DeviceReport[],
  lengthOf: (device: DeviceReport) => bigint,
): { readonly affected: readonly DeviceReport[]; readonly length: bigint } {
  const affected = devices.filter((device) => lengthOf(device) > 0n);
  return { affected, length: affected.map(lengthOf).reduce(max, 0n) };
}

function unserved(shown: RenderContext, phrases: Phrases): readonly Loss[] {
  const { devices } = shown.report.content;
  const lengths = new Map(devices.map((device) => [device, lengthsByCause(device, shown)]));
  const losses: Loss[] = [];
  for (const cause of causes)
    for (const withoutInterlock of [false, true]) {
      const { affected, length } = longest(
        devices.filter((device) => device.withoutInterlock === withoutInterlock),
        (device) => lengths.get(device)?.get(cause) ?? 0n,
      );
      if (affected.length > 0) losses.push(lossOfCause(cause, affected, length, shown, phrases));
    }
  return losses;
}

/** @param affected either all or none of them have an interlock */
function lossOfCause(
  cause: Cause,
  affected: readonly DeviceReport[],
  length: bigint,
  { words }: RenderContext,
  phrases: Phrases,
): Loss {
  const { say } = phrases;
  const who = phrases.who(affected);
  const withoutInterlock = affected.some((device) => device.withoutInterlock);
  // A TSA without an interlock goes on issuing, so it only misses its audits.
  const tell = withoutInterlock ? say.unaudited : say.unserved;
  const why = cause === 'announced' || cause === 'resuming' ? say.causes[cause] : words.causes[cause];
  const isOwn = cause === 'noAudit' || cause === 'inconclusive' || cause === 'noToken' || cause === 'failed';
  return {
    sentence: tell(who, lengthText(length, words), why, affected.length > 1),
    advice: [...(isOwn ? [say.advice[cause](who)] : []), ...(withoutInterlock ? [say.advice.gap] : [])],
    weight: affected.some((device) => weightOf(device) === 'fault') ? 'fault' : 'remark',
    length,
  };
}

/** A report without availability shows a loss only by its gaps between certificates. */
function gaps(shown: RenderContext, phrases: Phrases): readonly Loss[] {
  const { report, words, hasAvailability } = shown;
  if (report.version >= 4) return [];
  const uncovered = (device: DeviceReport): bigint => device.uncovered - gapBeforeStart(device);
  const { affected, length } = longest(report.content.devices, uncovered);
  if (affected.length === 0) return [];
  const sentence = phrases.say.uncovered(
    phrases.who(affected),
    lengthText(length, words),
    affected.length > 1,
  );
  const isOnlyOfDrills = affected.every((tsa) => {
    const ofDrills = tsa.gaps.filter((gap) => isDrillPeriod(tsa.device, gap, shown));
    return lengthOfSpans(ofDrills) === uncovered(tsa);
  });
  if (isOnlyOfDrills && length < SMALLEST_FAULT) return [{ sentence, length, advice: [], weight: 'remark' }];
  // If the cluster records availability and found no loss, a doubt caused the gap. The advice about that doubt covers more than the gap.
  const hasDoubt = report.content.concerns.some(({ kind, withdrawn }) => kind === 'doubt' && !withdrawn);
  const advice = hasAvailability && hasDoubt ? [] : [phrases.say.advice.gap];
  return [{ sentence, length, advice, weight: 'fault' }];
}

/** Without the log, only a gap that begins with the registration shows when a new TSA was not yet in service. */
function gapBeforeStart({ registered, audits, gaps: [first] }: DeviceReport): bigint {
  return first?.from === registered && audits.certified > 0 ? first.to - first.from : 0n;
}
