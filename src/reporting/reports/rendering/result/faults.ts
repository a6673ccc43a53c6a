/** What went wrong in a month, whoever caused it: one sentence for each kind of fault, the gravest first. */

import { HOUR } from '#base/time/types.js';
import { concernKinds, type ConcernKind } from '#state-machine/concerns/table.js';
import { causeTitle } from '#state-machine/concerns/titles.js';
import {
  unservedCauses,
  type DeviceReport,
  type ReportedConcern,
  type UnservedCause,
} from '../../core/format.js';
import { subtractSpans } from '../../core/spans.js';
import { eventsOfMonth } from '../concern-blocks.js';
import type { RenderContext } from '../context.js';
import { countText, lengthText } from '../figures.js';
import { lengthOfSpans, owedToNone } from '../service-end.js';
import type { Phrases } from './phrases.js';

export interface Fault {
  readonly sentence: string;
  /** What the subscriber should do about it. */
  readonly advice: readonly string[];
}

/** A time without service, or without a certificate. */
type Loss = Fault & { readonly length: bigint };

/** A loss of this length is graver than the order or incident behind it. A shorter loss must not hide an incident. */
const LONG_LOSS = HOUR;

export function faultsOf(shown: RenderContext, phrases: Phrases): readonly Fault[] {
  const { report } = shown;
  const events = eventsOfMonth(shown);
  const ofKinds = (kinds: readonly string[]): readonly Fault[] =>
    kinds.flatMap((kind) =>
      eventFault(
        events.filter((event) => event.kind === kind),
        shown,
        phrases,
      ),
    );
  const grave: readonly string[] = ['keyCompromised', 'doubt', 'recordsLost', 'termination'];
  // A suspended spare key or an interrupted site may have cost no service at all.
  const mild: readonly string[] = ['keySuspended', 'interruption'];
  const others = [...new Set([...concernKinds, ...events.map(({ kind }) => kind)])].filter(
    (kind) => !grave.includes(kind) && !mild.includes(kind),
  );
  const losses = [...outages(shown, phrases), ...unserved(shown, phrases), ...gaps(shown, phrases)].sort(
    (a, b) => Number(b.length - a.length),
  );
  const isComplete = report.version === 1 || report.log.doubtsComplete;
  return [
    ...ofKinds(['keyCompromised']),
    ...wrongClocks(report.content.devices, phrases),
    ...ofKinds(['doubt']),
    ...certificatesInDoubt(report.content.devices, phrases),
    ...ofKinds(['recordsLost', 'termination']),
    ...losses.filter(({ length }) => length >= LONG_LOSS),
    ...ofKinds(others),
    ...losses.filter(({ length }) => length < LONG_LOSS),
    ...ofKinds(mild),
    ...(isComplete ? [] : [{ sentence: phrases.say.doubtsIncomplete, advice: [] }]),
  ];
}

const totalOf = (devices: readonly DeviceReport[], count: (device: DeviceReport) => number): string =>
  countText(devices.reduce((sum, device) => sum + BigInt(count(device)), 0n));

function wrongClocks(devices: readonly DeviceReport[], phrases: Phrases): readonly Fault[] {
  const { say } = phrases;
  const faults: Fault[] = [];
  const failing = devices.filter(({ audits }) => audits.failed > 0);
  if (failing.length > 0) {
    const who = phrases.who(failing);
    // The list of failures may be cut off, but the days are complete.
    const days = failing.flatMap((device) => device.days.filter(({ failed }) => failed > 0));
    const when = phrases.days(days.map(({ day }) => phrases.spanOfDay(day)));
    const unstopped = failing.filter(({ withoutInterlock }) => withoutInterlock);
    const count = totalOf(failing, ({ audits }) => audits.failed);
    faults.push({
      sentence: say.failed(who, count, when, failing.length > 1),
      advice: [
        say.advice.failed(who),
        ...(unstopped.length === 0 ? [] : [say.advice.withoutInterlock(phrases.who(unstopped))]),
      ],
    });
  }
  const gated = devices.filter(({ withheldTokens }) => withheldTokens > 0);
  if (gated.length > 0) {
    const who = phrases.who(gated);
    const count = totalOf(gated, ({ withheldTokens }) => withheldTokens);
    faults.push({ sentence: say.withheld(who, count), advice: [say.advice.withheld(who)] });
  }
  return faults;
}

function certificatesInDoubt(devices: readonly DeviceReport[], phrases: Phrases): readonly Fault[] {
  const doubted = devices.filter(({ audits }) => audits.inDoubt > 0);
  if (doubted.length === 0) return [];
  const count = totalOf(doubted, ({ audits }) => audits.inDoubt);
  return [{ sentence: phrases.say.inDoubt(phrases.who(doubted), count), advice: [phrases.say.advice.doubt] }];
}

/** @param events all of one kind */
function eventFault(
  events: readonly ReportedConcern[],
  { language }: RenderContext,
  phrases: Phrases,
): readonly Fault[] {
  const [first] = events;
  if (first === undefined) return [];
  const { say } = phrases;
  const kind = concernKinds.find((known) => known === first.kind);
  const when = phrases.days(
    events.map(({ since, until, reported }) => {
      if (kind === 'keyCompromised' || kind === 'incident') return { from: reported, to: reported };
      if (kind === 'termination') return { from: since, to: since ?? reported };
      return { from: since, to: until };
    }),
  );
  if (kind === undefined) return [{ sentence: say.unknownEvent(first.kind, when), advice: [] }];
  const ofTsas = events.filter(({ device }) => device !== '');
  // The subscriber's own stolen key is graver for them than one of the TAA, which the doubt that follows names.
  const named = kind === 'keyCompromised' && ofTsas.length > 0 ? ofTsas : events;
  const sites = [...new Set(named.map(({ site }) => site))];
  const isOfSites = (kind === 'emergency' || kind === 'interruption') && !sites.includes('');
  const sentence = say.events[kind]({
    who: named.length === ofTsas.length ? phrases.who(named) : isOfSites ? say.atSite(say.list(sites)) : null,
    // One record that concerns several TSAs is one event.
    count: new Set(named.map(({ leaf }) => leaf)).size,
    when,
    cause: named.every(({ cause }) => cause === named[0]?.cause)
      ? causeTitle(kind, named[0]?.cause ?? '', language)
      : '',
  });
  return [{ sentence, advice: adviceAbout(kind, ofTsas, phrases) }];
}

function adviceAbout(
  kind: ConcernKind,
  ofTsas: readonly ReportedConcern[],
  phrases: Phrases,
): readonly string[] {
  const { advice } = phrases.say;
  if (kind === 'doubt' || kind === 'recordsLost') return [advice.doubt];
  if (kind === 'keyCompromised') return ofTsas.length === 0 ? [] : [advice.ownKey(phrases.who(ofTsas))];
  if (kind === 'termination') return [advice.ended];
  const lasting = ofTsas.filter(({ until }) => until === null);
  if (lasting.length === 0) return [];
  if (kind === 'keySuspended') return [advice.suspendedKey(phrases.who(lasting))];
  return kind === 'stop' || kind === 'hold' ? [advice.restriction(phrases.who(lasting))] : [];
}

/** An outage is no fault for a subscriber whose TSAs were all retired at the time. */
function outages({ report, words, serviceEndOf }: RenderContext, phrases: Phrases): readonly Loss[] {
  const { devices } = report.content;
  const felt = subtractSpans(report.content.outages, owedToNone(report, serviceEndOf));
  if (felt.length === 0) return [];
  const length = lengthOfSpans(felt);
  const sentence = phrases.say.outages(felt.length, lengthText(length, words), phrases.days(felt));
  const unstopped = devices.some(({ withoutInterlock }) => withoutInterlock);
  return [{ sentence, length, advice: unstopped ? [phrases.say.advice.gap] : [] }];
}

/** The TSAs with such a loss, and the longest loss of one of them. Lengths are never added up, because they could exceed the month. */
function longest(devices: readonly DeviceReport[], lengthOf: (device: DeviceReport) => bigint) {
  const affected = devices.filter((device) => lengthOf(device) > 0n);
  return { affected, length: affected.map(lengthOf).reduce((a, b) => (a > b ? a : b), 0n) };
}

function unserved({ report, words }: RenderContext, phrases: Phrases): readonly Loss[] {
  const { say } = phrases;
  // Outages and failed audits have sentences of their own, and nothing is owed before the first audit.
  const isTold = (cause: UnservedCause, { audits }: DeviceReport): boolean =>
    ['notStarted', 'outage', 'recordsLost'].includes(cause) || (cause === 'failed' && audits.failed > 0);
  return unservedCauses.flatMap((cause) =>
    [false, true].flatMap((withoutInterlock): readonly Loss[] => {
      const { affected, length } = longest(
        report.content.devices.filter(
          (one) => one.withoutInterlock === withoutInterlock && !isTold(cause, one),
        ),
        ({ availability }) => availability.totals.find((total) => total.cause === cause)?.length ?? 0n,
      );
      if (affected.length === 0) return [];
      const who = phrases.who(affected);
      // A TSA without an interlock goes on issuing, so it only misses its audits.
      const tell = withoutInterlock ? say.unaudited : say.unserved;
      const isOwn =
        cause === 'noAudit' || cause === 'inconclusive' || cause === 'noToken' || cause === 'failed';
      const advice = [
        ...(isOwn ? [say.advice[cause](who)] : []),
        ...(withoutInterlock ? [say.advice.gap] : []),
      ];
      const sentence = tell(who, lengthText(length, words), words.causes[cause], affected.length > 1);
      return [{ sentence, length, advice }];
    }),
  );
}

/** A report without availability shows a loss only by its gaps. The gap before a new TSA's first certificate is no fault. */
function gaps({ report, words }: RenderContext, phrases: Phrases): readonly Loss[] {
  if (report.version >= 4) return [];
  const { affected, length } = longest(
    report.content.devices,
    ({ uncovered, registered, audits, gaps: [first] }) =>
      first?.from === registered && audits.certified > 0 ? uncovered - (first.to - first.from) : uncovered,
  );
  if (affected.length === 0) return [];
  const sentence = phrases.say.uncovered(
    phrases.who(affected),
    lengthText(length, words),
    affected.length > 1,
  );
  return [{ sentence, length, advice: [phrases.say.advice.gap] }];
}
