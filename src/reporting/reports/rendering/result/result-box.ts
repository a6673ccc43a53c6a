/**
 * Builds the summary box at the top of a monthly report, for a subscriber who reads nothing else: the result in one sentence, what to do,
 * and what else happened in the month. The box is red if any of its items is a fault.
 */

import type { RenderContext } from '../context.js';
import { auditCount, countText } from '../figures.js';
import type { ResultBox } from '../page.js';
import { adviceAboutClockIncidents } from './clock-incidents.js';
import { adviceAboutDoubts } from './doubted-documents.js';
import { findingsOf } from './findings.js';
import { Phrases } from './phrases.js';
import { tsasToStart } from './readiness.js';

type Opening = Pick<ResultBox, 'tone' | 'sentence'> & { readonly advice: readonly string[] };

export function resultBox(shown: RenderContext): ResultBox {
  const phrases = new Phrases(shown);
  const { say } = phrases;
  const findings = findingsOf(shown, phrases);
  const gravest = findings.find(({ weight }) => weight === 'fault');
  const opening: Opening = gravest === undefined ? withoutFault(shown, phrases) : { ...gravest, tone: 'bad' };
  const others = findings.filter((finding) => finding !== gravest);
  const unready = tsasToStart(shown);
  const advice = new Set([
    ...adviceAboutClockIncidents(shown, phrases),
    ...opening.advice,
    ...adviceAboutDoubts(shown, phrases),
    ...others.flatMap((finding) => finding.advice),
    ...(unready.length === 0 ? [] : [say.advice.start(phrases.who(unready))]),
  ]);
  const lists = [
    { title: say.whatToDo, lines: advice.size === 0 ? [say.advice.nothing] : [...advice] },
    { title: say.alsoThisMonth, lines: others.map(({ sentence }) => sentence) },
  ];
  const { tone, sentence } = opening;
  return { kind: 'result', tone, sentence, lists: lists.filter(({ lines }) => lines.length > 0) };
}

function withoutFault(shown: RenderContext, phrases: Phrases): Opening {
  const { report, serviceEndOf } = shown;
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
    // The advice to start the TSAs says the same, and names them.
    const needsAdvice = !isOver && tsasToStart(shown).length === 0;
    return { tone: 'neutral', sentence, advice: needsAdvice ? [say.advice.notCertified] : [] };
  }
  const who = phrases.who(audited);
  const sentence =
    passed === all
      ? say.allPassed(who, countText(all), month)
      : say.noneFailed(who, countText(passed), countText(all), month);
  return { tone: 'good', sentence, advice: [] };
}
