/** The box that opens a report: the result in one sentence, what the subscriber must do, and the month's other faults. */

import type { DeviceReport } from '../../core/format.js';
import type { RenderContext } from '../context.js';
import { auditCount, countText } from '../figures.js';
import type { ResultBox } from '../page.js';
import { faultsOf } from './faults.js';
import { Phrases } from './phrases.js';

export function resultBox(shown: RenderContext): ResultBox {
  const phrases = new Phrases(shown);
  const { say } = phrases;
  const faults = faultsOf(shown, phrases);
  const [gravest, ...others] = faults;
  const opening =
    gravest === undefined
      ? withoutFault(shown, phrases)
      : ({
          tone: 'bad',
          sentence: gravest.sentence,
          advice: faults.flatMap(({ advice }) => advice),
        } as const);
  const { tone, sentence, advice } = opening;
  const lists = [
    { title: say.whatToDo, lines: advice.length === 0 ? [say.advice.nothing] : [...new Set(advice)] },
    {
      title: say.alsoThisMonth,
      lines: [...others.map((fault) => fault.sentence), ...remarks(shown, phrases)],
    },
  ];
  return { kind: 'result', tone, sentence, lists: lists.filter(({ lines }) => lines.length > 0) };
}

function withoutFault({ report, serviceEndOf }: RenderContext, phrases: Phrases) {
  const { say, month } = phrases;
  const { devices } = report.content;
  const audited = devices.filter(({ audits }) => auditCount(audits) > 0);
  const all = audited.reduce((sum, { audits }) => sum + auditCount(audits), 0);
  const passed = audited.reduce((sum, { audits }) => sum + audits.certified, 0);
  if (passed === 0) {
    const isOver = devices.every(
      ({ device, removed }) => removed !== null || serviceEndOf(device).notOwed.length > 0,
    );
    const sentence = all === 0 ? say.noAudits(month) : say.nonePassed(month);
    return { tone: 'neutral', sentence, advice: isOver ? [] : [say.advice.notCertified] } as const;
  }
  const who = phrases.who(audited);
  const sentence =
    passed === all
      ? say.allPassed(who, countText(all), month)
      : say.noneFailed(who, countText(passed), countText(all), month);
  return { tone: 'good', sentence, advice: [] } as const;
}

/** What is no fault, but explains why a TSA has few audits or none. */
function remarks({ report, serviceEndOf }: RenderContext, phrases: Phrases): readonly string[] {
  const { devices, period } = report.content;
  const retired = devices.filter(({ device }) => serviceEndOf(device).retiredSince !== null);
  const since = retired.length === 1 ? serviceEndOf(retired[0]?.device ?? '').retiredSince : null;
  const isWaiting = ({ availability }: DeviceReport): boolean =>
    availability.periods.some(({ cause, to }) => cause === 'notStarted' && to >= period.to);
  const waiting = devices.filter(isWaiting);
  const day = since === null ? null : phrases.day(since);
  return [
    ...(retired.length === 0 ? [] : [phrases.say.retired(phrases.who(retired), day)]),
    ...(waiting.length === 0 ? [] : [phrases.say.notStarted(phrases.who(waiting))]),
  ];
}
