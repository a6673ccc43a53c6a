/** Formats durations for people. Records and messages between programs use whole nanoseconds. */

import { abs } from './arithmetic.js';

const units = { s: 1_000_000_000n, ms: 1_000_000n, us: 1_000n, ns: 1n } as const;

/** `+1.234567 ms`: nanoseconds in the unit that reads best, without losing a digit. */
export function formatNs(ns: bigint, sign = false): string {
  const magnitude = abs(ns);
  const mark = ns < 0n ? '-' : sign && ns > 0n ? '+' : '';
  const unit = (['s', 'ms', 'us'] as const).find((name) => magnitude >= units[name]) ?? 'ns';
  const size = units[unit];
  const rest = magnitude % size;
  const decimals = rest === 0n ? '' : `.${rest.toString().padStart(size.toString().length - 1, '0')}`;
  return `${mark}${magnitude / size}${decimals.replace(/0+$/, '')} ${unit}`;
}

/** `+1.235 ms`: one unit for a whole table. It is rounded away from zero, so that a bound never looks narrower than it is. */
export function formatMs(ns: bigint, sign = false): string {
  const us = (abs(ns) + units.us - 1n) / units.us;
  const mark = ns < 0n ? '-' : sign && ns > 0n ? '+' : '';
  return `${mark}${us / 1000n}.${(us % 1000n).toString().padStart(3, '0')} ms`;
}

const roughUnits = {
  en: { seconds: 's', minutes: 'min', hours: 'h', days: 'days' },
  ja: { seconds: '秒', minutes: '分', hours: '時間', days: '日' },
} as const;

/** `104 min`: rounded down to the largest unit that leaves enough digits to act on. */
export function formatRoughly(ns: bigint, language: keyof typeof roughUnits = 'en'): string {
  const seconds = ns / units.s;
  const unit = roughUnits[language];
  if (seconds < 120n) return `${seconds} ${unit.seconds}`;
  if (seconds < 3n * 3600n) return `${seconds / 60n} ${unit.minutes}`;
  return seconds < 120n * 3600n ? `${seconds / 3600n} ${unit.hours}` : `${seconds / 86_400n} ${unit.days}`;
}

/** Like `formatRoughly`, but rounded up, for a wait that must be long enough. */
export function formatAtMost(ns: bigint): string {
  const seconds = (ns + units.s - 1n) / units.s;
  return seconds < 120n ? `${seconds} s` : `${(seconds + 59n) / 60n} min`;
}

/** Rewrites every nanosecond value in a node's message in the most readable unit. */
export const formatDurationsInText = (text: string): string =>
  text.replace(/-?\b\d{4,20} ns\b/g, (length) => formatNs(BigInt(length.slice(0, -3))));
