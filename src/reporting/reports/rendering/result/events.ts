/**
 * Describes the events (*concerns*) of a month, such as stolen keys, stop orders and incidents, for the summary box at the top of a monthly
 * report. This file also decides which concerns are routine, and so only get a remark.
 */

import { concernKinds, type ConcernKind } from '#state-machine/concerns/table.js';
import { causeTitle } from '#state-machine/concerns/titles.js';
import type { ReportedConcern, Span } from '../../core/format.js';
import { intersectSpans, subtractSpans } from '../../core/spans.js';
import type { RenderContext } from '../context.js';
import { certifiedDays } from '../figures.js';
import { announcedPart } from './announcements.js';
import type { Finding } from './finding.js';
import type { EventFacts } from './messages.js';
import type { Phrases } from './phrases.js';
import { hasPassedSince } from './readiness.js';

/** @param events all of one kind */
export function eventFindings(
  events: readonly ReportedConcern[],
  shown: RenderContext,
  phrases: Phrases,
): readonly Finding[] {
  const [first] = events;
  if (first === undefined) return [];
  const { say } = phrases;
  const kind = concernKinds.find((known) => known === first.kind);
  if (kind === undefined) {
    const when = phrases.days(events.map(({ since, until }) => ({ from: since, to: until })));
    return [{ sentence: say.unknownEvent(first.kind, when), advice: [], weight: 'fault' }];
  }
  const finding = (
    some: readonly ReportedConcern[],
    tell: (facts: EventFacts) => string,
    weight: Finding['weight'],
  ): readonly Finding[] => {
    if (some.length === 0) return [];
    // Only the audits show whether a TSA uses its other key, so even a routine suspension may need advice.
    const advised = weight === 'fault' ? some : some.filter((event) => mayHoldTsaBack(event, shown));
    const advice = advised.length === 0 ? [] : adviceAbout(kind, advised, phrases);
    return [{ sentence: tell(factsOf(kind, some, shown, phrases)), advice, weight }];
  };
  const divided = (
    isApart: (event: ReportedConcern) => boolean,
    tell: (facts: EventFacts) => string,
    weight: Finding['weight'],
  ): readonly Finding[] => [
    ...finding(events.filter(isApart), tell, weight),
    ...finding(
      events.filter((event) => !isApart(event)),
      say.events[kind],
      'fault',
    ),
  ];
  // Any service that an old incident or an announced interruption has cost is a finding of its own (./losses.ts).
  switch (kind) {
    case 'doubt':
      return divided(({ cause }) => cause === 'unitKey', say.stolenUnit, 'fault');
    case 'incident':
      return divided(
        ({ reported }) => reported < shown.report.content.period.from,
        say.oldIncident,
        'remark',
      );
    case 'keySuspended':
      return divided((event) => !tookLastKey(event, shown), say.events[kind], 'remark');
    case 'interruption':
      return finding(events, say.events[kind], 'remark');
    case 'keyCompromised':
    case 'recordsLost':
    case 'emergency':
    case 'hold':
    case 'stop':
    case 'termination':
      return finding(events, say.events[kind], 'fault');
  }
}

/** One sentence for all stops and incidents of drills. The time that a drill has cost is a finding of its own (./losses.ts). */
export function drillFindings(events: readonly ReportedConcern[], phrases: Phrases): readonly Finding[] {
  const stops = events.filter(({ kind }) => kind !== 'incident');
  if (stops.length === 0) return [];
  const { say } = phrases;
  const when = phrases.days(stops.map(({ since, until }) => ({ from: since, to: until })));
  const lasting = stops.filter(({ until }) => until === null);
  const advice = lasting.length === 0 ? [] : [say.advice.restriction(phrases.who(lasting))];
  return [{ sentence: say.drill(phrases.who(stops), when), advice, weight: 'remark' }];
}

/**
 * Whether a suspension left a TSA without a usable key at a time of this month when the TSA was in service. The suspension of a replaced
 * key does not, because the TSA has its new key by then.
 */
function tookLastKey(suspension: ReportedConcern, shown: RenderContext): boolean {
  const { device, since } = suspension;
  const known = shown.backgroundOf(device);
  if (known === undefined) return !showsAnotherKey(suspension, shown);
  const { period } = shown.report.content;
  const started = { from: shown.unstartedOf(device)?.to ?? period.from, to: period.to };
  const inService = subtractSpans([started], shown.serviceEndOf(device).notOwed);
  return known.keyless
    .filter(({ from }) => from === since)
    .some(({ from, to }) => inService.some((span) => intersectSpans({ from, to: to ?? period.to }, span)));
}

/** Whether the event is a suspension of a key, after which the TSA has not been seen to pass an audit. */
function mayHoldTsaBack({ kind, device, since, reported }: ReportedConcern, shown: RenderContext): boolean {
  const tsa = shown.report.content.devices.find((one) => one.device === device);
  return kind === 'keySuspended' && tsa !== undefined && !hasPassedSince(tsa, since ?? reported, shown);
}

/** Without a background, only the audits can show another key: the TSA lost no service, and passed while this key stayed suspended. */
function showsAnotherKey({ device, since, until }: ReportedConcern, shown: RenderContext): boolean {
  const { devices, period } = shown.report.content;
  const tsa = devices.find((one) => one.device === device);
  if (tsa === undefined || since === null || until !== null) return false;
  const hasLoss =
    shown.report.version >= 4
      ? tsa.availability.totals.some(({ cause }) => cause === 'keySuspended')
      : tsa.uncovered > 0n;
  return !hasLoss && certifiedDays(tsa, period).some((start) => start > since);
}

function factsOf(
  kind: ConcernKind,
  events: readonly ReportedConcern[],
  shown: RenderContext,
  phrases: Phrases,
): EventFacts {
  const { say } = phrases;
  const ofTsas = events.filter(({ device }) => device !== '');
  // The subscriber's own stolen key is graver for them than one of the TAA, which the doubt that follows names.
  const named = kind === 'keyCompromised' && ofTsas.length > 0 ? ofTsas : events;
  const sites = [...new Set(named.map(({ site }) => site))];
  const isOfSites = (kind === 'emergency' || kind === 'interruption') && !sites.includes('');
  const cause = named[0]?.cause ?? '';
  return {
    who: named.length === ofTsas.length ? phrases.who(named) : isOfSites ? say.atSite(say.list(sites)) : null,
    // One record that concerns several TSAs is one event.
    count: new Set(named.map(({ leaf }) => leaf)).size,
    areLasting: events.every(({ until }) => until === null),
    when: phrases.days(events.map((event) => timeToName(event, shown))),
    cause: named.every((event) => event.cause === cause) ? causeTitle(kind, cause, shown.language) : '',
  };
}

/** The time that the sentence about an event names, in the form that `Phrases.days` takes. */
function timeToName(
  event: ReportedConcern,
  { report }: RenderContext,
): { readonly [K in keyof Span]: Span[K] | null } {
  const { kind, since, until, reported } = event;
  if (kind === 'keyCompromised' || kind === 'incident') return { from: reported, to: reported };
  if (kind === 'termination') return { from: since, to: since ?? reported };
  if (kind === 'interruption' && until !== null) return announcedPart(event, report.content);
  return { from: since, to: until };
}

/** The documents to check after a doubt are named once for all doubts (./doubted-documents.ts). */
function adviceAbout(
  kind: ConcernKind,
  events: readonly ReportedConcern[],
  phrases: Phrases,
): readonly string[] {
  const { advice } = phrases.say;
  const ofTsas = events.filter(({ device }) => device !== '');
  if (kind === 'keyCompromised') return ofTsas.length === 0 ? [] : [advice.ownKey(phrases.who(ofTsas))];
  if (kind === 'termination') return [advice.ended];
  const lasting = ofTsas.filter(({ until }) => until === null);
  if (lasting.length === 0) return [];
  if (kind === 'keySuspended') return [advice.suspendedKey(phrases.who(lasting))];
  return kind === 'stop' || kind === 'hold' ? [advice.restriction(phrases.who(lasting))] : [];
}
