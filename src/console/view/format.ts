/** Formats times, durations and numbers for the pages. */

import { h, type Tag } from './html.js';
import type { Language } from './language.js';

/** Formats a UTC label to the second. Labels come from the server, because a Date cannot represent 23:59:60. */
export const timeText = (label: string): string => `${label.slice(0, 10)} ${label.slice(11, 19)} UTC`;

const JST_AHEAD_MS = 9 * 3_600_000;

/** The time in JST, with the date only if it differs. The seconds are copied from the label, which preserves a leap second. */
function jstText(label: string): string {
  const there = labelOfMs(Date.parse(`${label.slice(0, 16)}Z`) + JST_AHEAD_MS);
  const day = there.startsWith(label.slice(0, 10)) ? '' : `${there.slice(0, 10)} `;
  return `(${day}${there.slice(11, 16)}${label.slice(16, 19)} JST)`;
}

/** A moment in both UTC and JST. */
export const momentText = (label: string): string => `${timeText(label)} ${jstText(label)}`;

/** Like `momentText`, as an element that may wrap between the two zones. */
export const time = (label: string): Tag =>
  h(
    'span',
    {},
    h('span', { class: 'time' }, timeText(label)),
    ' ',
    h('span', { class: 'time muted' }, jstText(label)),
  );

/** The time of a record. @param isFrozen cluster time may have stood still, so that the record was made later */
export function recordedTime(label: string, isFrozen: boolean | undefined, language: Language): Tag {
  if (isFrozen !== true) return time(label);
  return language === 'en' ? h('span', {}, 'not before ', time(label)) : h('span', {}, time(label), ' 以降');
}

export const labelOfMs = (posixMs: number): string => new Date(posixMs).toISOString();

const lengthUnits = [
  ['s', 1e9],
  ['ms', 1e6],
  ['µs', 1e3],
] as const;

/** Formats a duration to three significant digits. The exact value is in the evidence. */
export function length(ns: number): string {
  const rounded = Number(Math.abs(ns).toPrecision(3));
  const [unit, size] = lengthUnits.find(([, each]) => rounded >= each) ?? ['ns', 1];
  return `${ns < 0 ? '−' : ''}${count(rounded / size)}\u00a0${unit}`;
}

export const signed = (ns: number): string => `${ns > 0 ? '+' : ''}${length(ns)}`;

const spanUnits = [
  { seconds: 86_400, en: '\u00a0d', ja: '日' },
  { seconds: 3_600, en: '\u00a0h', ja: '時間' },
  { seconds: 60, en: '\u00a0min', ja: '分' },
] as const;

/** Formats a duration, rounded down, in the largest unit that fits at least twice. */
export function span(seconds: number, language: Language): string {
  const unit = spanUnits.find((each) => seconds >= 2 * each.seconds) ?? {
    seconds: 1,
    en: '\u00a0s',
    ja: '秒',
  };
  return `${Math.floor(Math.max(0, seconds) / unit.seconds)}${unit[language]}`;
}

/** Like `span`, with the next smaller unit too: whoever plans a repair needs to know that 2 d are 2 d 23 h. */
export function timeLeft(seconds: number, language: Language): string {
  const parts = spanUnits.map((unit, i) => ({
    unit,
    amount: Math.floor((seconds % (spanUnits[i - 1]?.seconds ?? Infinity)) / unit.seconds),
  }));
  const first = parts.findIndex(({ amount }) => amount > 0);
  if (seconds < 120) return span(seconds, language);
  return parts
    .slice(first, first + 2)
    .flatMap(({ unit, amount }) => (amount > 0 ? `${amount}${unit[language]}` : []))
    .join(language === 'en' ? ' ' : '');
}

/** No formatter is made at load, because that would start ICU for every command of `taactl` that imports this file. */
export const count = (value: number): string => value.toLocaleString('en');
