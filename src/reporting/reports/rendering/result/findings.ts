/** Collects the items of the summary box at the top of a monthly report, whether the TAA or the subscriber caused them, and puts the gravest item first. */

import { HOUR } from '#base/time/types.js';
import { concernKinds } from '#state-machine/concerns/table.js';
import type { DeviceReport } from '../../core/format.js';
import { eventsOfMonth } from '../concern-blocks.js';
import type { RenderContext } from '../context.js';
import { isOfDrill } from '../drills.js';
import { countText } from '../figures.js';
import { drillFindings, eventFindings } from './events.js';
import type { Finding } from './finding.js';
import { lossesOf } from './losses.js';
import type { Phrases } from './phrases.js';

/** A loss of this length is graver than the order or incident behind it. A shorter loss must not hide an incident. */
const LONG_LOSS = HOUR;

export function findingsOf(shown: RenderContext, phrases: Phrases): readonly Finding[] {
  const { report } = shown;
  const drills = eventsOfMonth(shown).filter((event) => isOfDrill(event, shown));
  const events = eventsOfMonth(shown).filter((event) => !isOfDrill(event, shown));
  const ofKinds = (kinds: readonly string[]): readonly Finding[] =>
    kinds.flatMap((kind) =>
      eventFindings(
        events.filter((event) => event.kind === kind),
        shown,
        phrases,
      ),
    );
  const grave: readonly string[] = ['keyCompromised', 'doubt', 'recordsLost', 'termination'];
  // For these kinds, the time that was lost says more than the order.
  const mild: readonly string[] = ['interruption', 'keySuspended'];
  const others = [...new Set([...concernKinds, ...events.map(({ kind }) => kind)])].filter(
    (kind) => !grave.includes(kind) && !mild.includes(kind),
  );
  const losses = lossesOf(shown, phrases);
  const isComplete = report.version === 1 || report.log.doubtsComplete;
  const incomplete: Finding = { sentence: phrases.say.doubtsIncomplete, advice: [], weight: 'fault' };
  const all = [
    ...ofKinds(['keyCompromised']),
    ...wrongClocks(report.content.devices, phrases),
    ...ofKinds(['doubt']),
    ...certificatesInDoubt(report.content.devices, phrases),
    ...ofKinds(['recordsLost', 'termination']),
    ...losses.filter(({ length }) => length >= LONG_LOSS),
    ...ofKinds(others),
    ...drillFindings(drills, phrases),
    ...losses.filter(({ length }) => length < LONG_LOSS),
    ...ofKinds(mild),
    ...(isComplete ? [] : [incomplete]),
  ];
  return [
    ...all.filter(({ weight }) => weight === 'fault'),
    ...all.filter(({ weight }) => weight === 'remark'),
    ...idleTsas(shown, phrases),
  ];
}

const totalOf = (devices: readonly DeviceReport[], count: (device: DeviceReport) => number): string =>
  countText(devices.reduce((sum, device) => sum + BigInt(count(device)), 0n));

function wrongClocks(devices: readonly DeviceReport[], phrases: Phrases): readonly Finding[] {
  const { say } = phrases;
  const faults: Finding[] = [];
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
      weight: 'fault',
    });
  }
  const gated = devices.filter(({ withheldTokens }) => withheldTokens > 0);
  if (gated.length > 0) {
    const who = phrases.who(gated);
    const count = totalOf(gated, ({ withheldTokens }) => withheldTokens);
    faults.push({ sentence: say.withheld(who, count), advice: [say.advice.withheld(who)], weight: 'fault' });
  }
  return faults;
}

function certificatesInDoubt(devices: readonly DeviceReport[], phrases: Phrases): readonly Finding[] {
  const doubted = devices.filter(({ audits }) => audits.inDoubt > 0);
  if (doubted.length === 0) return [];
  const count = totalOf(doubted, ({ audits }) => audits.inDoubt);
  return [{ sentence: phrases.say.inDoubt(phrases.who(doubted), count), advice: [], weight: 'fault' }];
}

/** Explains why a TSA has few audits or none: it is retired, or it has not been started. */
function idleTsas(
  { report, serviceEndOf, unstartedOf }: RenderContext,
  phrases: Phrases,
): readonly Finding[] {
  const { devices, period } = report.content;
  const retired = devices.filter(({ device }) => serviceEndOf(device).retiredSince !== null);
  const since = retired.length === 1 ? serviceEndOf(retired[0]?.device ?? '').retiredSince : null;
  const waiting = devices.filter(
    ({ device }) => unstartedOf(device)?.to === period.to && !retired.some((one) => one.device === device),
  );
  const day = since === null || since === 0n ? null : phrases.day(since);
  const sentences = [
    ...(retired.length === 0 ? [] : [phrases.say.retired(phrases.who(retired), day)]),
    ...(waiting.length === 0 ? [] : [phrases.say.notStarted(phrases.who(waiting))]),
  ];
  return sentences.map((sentence) => ({ sentence, advice: [], weight: 'remark' }));
}
