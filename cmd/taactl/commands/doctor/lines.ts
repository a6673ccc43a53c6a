/** The messages that `taactl doctor` and `taactl status` print below their tables. */

import type { Bilingual, Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import { deviceAdvice, type AdviceFor, gapAdvice, gapMessages } from '#console/view/devices.js';
import { flat, textOf, type Child } from '#console/view/html.js';
import { messages as overviewMessages } from '#console/view/overview/messages.js';
import { kindsOf, type DeviceTrouble } from '#operations/cluster-client/device-troubles.js';
import { joinAlike } from '#operations/operator/doctor/alike.js';
import type { DoctorFinding } from '#operations/operator/doctor/finding.js';
import type { Cause } from '#operations/operator/doctor/folding.js';
import type { Summary } from '#operations/operator/doctor/summary.js';
import { someNames } from '#operations/operator/doctor/tsa-names.js';
import { areas, type Area } from '#reporting/diagnosis/declaration.js';
import { japaneseFindings } from './japanese-findings.js';
import { messages } from './messages.js';

export interface TextStyle {
  /** Shows every finding, and not only the causes. */
  readonly isWide: boolean;
  readonly language: Language;
}

type Shown = DoctorFinding & Pick<Cause, 'absence'>;

const prefixes = { problem: '', notChecked: 'not checked: ', note: 'note: ' } as const;

const paragraph = (...lines: readonly string[]): string => lines.map(safeText).join('\n  ');

const linesOf = (advice: Child): readonly string[] =>
  flat(advice)
    .map((part) => (typeof part !== 'string' && part.name === 'br' ? '\n' : textOf(part)))
    .join('')
    .split(/ ?\n/);

/** @param alike what several nodes say with this message */
function lineOf(alike: readonly [Shown, ...Shown[]], message: string): string {
  const [{ state, absence, title, remedy, detail }] = alike;
  if (absence !== undefined)
    return paragraph(
      `${title.en}.`,
      ...(absence === 'hidden' ? [detail.en] : []),
      ...remedy.en.replaceAll('`', '').split('\n'),
    );
  const names = new Set(alike.map(({ node }) => node ?? 'cluster'));
  return paragraph(`${[...names].join(', ')}: ${prefixes[state]}${message}`);
}

/** Each line is there once, with the areas that it concerns. */
export function findingLines(findings: readonly Shown[]): ReadonlyMap<string, readonly Area[]> {
  // The title of a missing node names that node, so it keeps a line of its own.
  const said = findings.map((one) => ({
    ...one,
    text: one.absence === undefined ? one.message : one.title.en,
  }));
  return new Map(
    joinAlike(said).map(({ statements, text }) => [
      lineOf(statements, text),
      [...new Set(statements.map(({ area }) => area))],
    ]),
  );
}

export function troubleLine(
  trouble: DeviceTrouble,
  shownTo: Pick<AdviceFor, 'isOfSubscriber' | 'isBelowClientShow'>,
  language: Language = 'en',
): string {
  const names = trouble.devices.map(({ name }) => name);
  const reader = { ...shownTo, name: names[0] ?? '' };
  const [title, advice] =
    'gap' in trouble
      ? [gapMessages(trouble.gap, language).title, gapAdvice(trouble.gap, language, reader)]
      : [
          overviewMessages[language].devices[trouble.state](names.length),
          deviceAdvice(trouble.state, kindsOf(trouble.devices), language, {
            ...reader,
            isRemedyWaiting: trouble.isRemedyWaiting,
            closure: trouble.closure,
          }),
        ];
  return paragraph(messages[language].trouble(title, someNames(names, language)), ...linesOf(advice));
}

/** A message, with the areas that it concerns. */
type Message = readonly [text: string, areas: readonly Area[]];

const findingMessages: Bilingual<(causes: readonly Cause[]) => readonly Message[]> = {
  en: (causes) => [...findingLines(causes)],
  ja: (causes) => japaneseFindings(causes).map(({ lines, areas }) => [paragraph(...lines), areas]),
};

/** The problems first. `status` leaves out the areas, and advice about the set-up. */
export function messageText(
  { findings, causes, troubles }: Summary,
  command: 'status' | 'doctor',
  { isWide, language }: TextStyle,
): string {
  const say = messages[language];
  const all: readonly Cause[] = isWide ? findings.map((one) => ({ ...one, consequences: [] })) : causes;
  const shown = all.filter(({ declared }) => command === 'doctor' || declared.lifetime.kind !== 'setUp');
  const inState = (wanted: DoctorFinding['state']): readonly Message[] =>
    findingMessages[language](shown.filter(({ state }) => state === wanted));
  const tagOf = (where: readonly Area[]): string =>
    where.length === areas.length ? say.allAreas : where.map((area) => say.areaNames[area]).join(say.comma);
  const lines = [
    ...inState('problem'),
    ...troubles.map((trouble): Message => [
      troubleLine(trouble, { isOfSubscriber: false }, language),
      ['tsas'],
    ]),
    ...inState('notChecked'),
    ...inState('note'),
  ].map(([line, where]) => (command === 'status' ? line : `[${tagOf(where)}] ${line}`));
  // The table of doctor shows problems in areas that no message names.
  if (command === 'doctor' && !isWide && causes.some(({ consequences }) => consequences.length > 0))
    lines.push(say.moreInWide);
  return lines.length === 0 ? '' : `\n${lines.join('\n')}\n`;
}
