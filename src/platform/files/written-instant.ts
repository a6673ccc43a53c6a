/**
 * Parses instants as people write them and programs print them: `2026-11-01`, `2026-11-01 09:30`, `date -Is`, `date`, `date -R`,
 * `journalctl`, `openssl`. The default zone is UTC, as in this program's output. Ambiguous dates are refused.
 */

import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { civilFromDays, daysFromCivil, parseUtc } from '#base/time/utc-label.js';
import { WrittenValueError } from './written-value.js';

const months = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');

const TIME = String.raw`(?<hour>\d{1,2}):(?<minute>\d{2})(?::(?<second>\d{2})(?:[.,](?<fraction>\d{1,9}))?)?`;
const ZONE = String.raw`(?<zone>Z|[A-Z]{3,4}|[+-]\d{2}(?::?\d{2})?)`;
const MONTH = String.raw`(?<month>[A-Z]{3})[A-Z]*\.?`;

const forms: readonly RegExp[] = [
  // 2026-11-01T09:30:00+09:00, 2026/11/1 9:30, 2026-11-01
  String.raw`(?<year>\d{4})([-/.])(?<month>\d{1,2})\2(?<day>\d{1,2})(?:(?:T|\s+)${TIME})?\s*${ZONE}?`,
  // 20261101T093000Z
  String.raw`(?<year>\d{4})(?<month>\d{2})(?<day>\d{2})(?:T(?<hour>\d{2})(?<minute>\d{2})(?<second>\d{2})?)?${ZONE}?`,
  // 1 Nov 2026 09:30:00 +0900
  String.raw`(?<day>\d{1,2})\s+${MONTH}\s+(?<year>\d{4})(?:\s+${TIME})?\s*${ZONE}?`,
  // Nov  1 09:30:00 2026 GMT, as openssl prints it
  String.raw`${MONTH}\s+(?<day>\d{1,2})(?:\s+${TIME})?,?\s+(?<year>\d{4})\s*${ZONE}?`,
  // Nov  1 09:30:00 JST 2026, as date prints it
  String.raw`${MONTH}\s+(?<day>\d{1,2})\s+${TIME}\s+${ZONE}\s+(?<year>\d{4})`,
].map((form) => new RegExp(`^${form}$`, 'i'));

/** 2026-11, 2026/11, Nov 2026 */
const monthForms: readonly RegExp[] = [
  String.raw`(?<year>\d{4})[-/.](?<month>\d{1,2})\s*${ZONE}?`,
  String.raw`${MONTH}\s+(?<year>\d{4})\s*${ZONE}?`,
].map((form) => new RegExp(`^${form}$`, 'i'));

const WEEKDAY = /^(mon|tue|wed|thu|fri|sat|sun)[a-z]*,?\s+/i;

/** The console repeats an instant in JST: `2026-11-01 00:30:00 UTC (09:30:00 JST)`. */
const REPEATED_IN_JST = /(?<=UTC)\s*\([\d :-]+ JST\)$/;

const normalise = (text: string): string =>
  text.normalize('NFKC').trim().replace(WEEKDAY, '').replace(REPEATED_IN_JST, '');

const matchFields = (known: readonly RegExp[], plain: string): Fields | undefined =>
  known.map((form) => form.exec(plain)?.groups).find((groups) => groups !== undefined);

type Fields = Readonly<Record<string, string | undefined>>;

/** An instant, or a whole day or month. `to` is exclusive. */
export interface WrittenSpan {
  readonly from: TaiNs;
  readonly to: TaiNs;
}

/**
 * A day without a time of day is the whole day, and a month the whole month, in their zone.
 * @param zone for a text that names none
 * @throws WrittenValueError
 */
export function readSpan(text: string, table: LeapTable, zone = 'Z'): WrittenSpan {
  const plain = normalise(text);
  // Try the day forms first: the "-24" of 2026-11-24 could be read as the zone of a month.
  const day = matchFields(forms, plain);
  const fields = day ?? matchFields(monthForms, plain);
  const at = (year: number, ofYear: number, day: number): TaiNs =>
    readInstant(`${String(year).padStart(4, '0')}-${ofYear}-${day} ${fields?.['zone'] ?? zone}`, table);
  if (fields === undefined || fields['hour'] !== undefined) {
    const from = readInstant(text, table, zone);
    return { from, to: from };
  }
  const year = Number(fields['year']);
  const ofYear = monthOf(fields);
  if (day === undefined) {
    if (ofYear < 1 || ofYear > 12)
      throw new WrittenValueError(text, 'names a month that does not exist', 'write e.g. 2026-11');
    return { from: at(year, ofYear, 1), to: ofYear === 12 ? at(year + 1, 1, 1) : at(year, ofYear + 1, 1) };
  }
  const from = readInstant(text, table, zone);
  const next = civilFromDays(daysFromCivil(year, ofYear, Number(fields['day'])) + 1);
  return { from, to: at(next.year, next.month, next.day) };
}

/** @param zone for a text that names none @throws WrittenValueError */
export function readInstant(text: string, table: LeapTable, zone = 'Z'): TaiNs {
  const plain = normalise(text);
  if (/^\d{1,2}[-/.]\d{1,2}[-/.]\d{2,4}\b/.test(plain))
    throw new WrittenValueError(text, 'could be two dates', 'write the year first, e.g. 2026-11-24');
  const fields = matchFields(forms, plain);
  const label = fields === undefined ? null : utcLabel(text, { ...fields, zone: fields['zone'] ?? zone });
  if (label === null)
    throw new WrittenValueError(text, 'is not an instant', 'write e.g. 2026-11-24T12:00:00Z or 2026-11-24');
  const found = parseUtc(label, table);
  if (found === null)
    throw new WrittenValueError(text, 'names a second that does not exist', 'correct the date or the time');
  return found;
}

/** The month's number; outside 1 … 12 if there is no such month. */
function monthOf({ month = '' }: Fields): number {
  return /^\d+$/.test(month) ? Number(month) : months.indexOf(month.toLowerCase()) + 1;
}

/**
 * Converts the fields to a UTC label; null if the date does not exist. Zone offsets are whole minutes, so the second is unchanged, even if
 * it is 60.
 */
function utcLabel(text: string, fields: Fields): string | null {
  const { year = '', day = '', hour = '0', minute = '0', second = '0', fraction = '0' } = fields;
  const number = monthOf(fields);
  if (number < 1 || number > 12 || Number(hour) > 23 || Number(minute) > 59) return null;
  const days = daysFromCivil(Number(year), number, Number(day));
  if (civilFromDays(days).day !== Number(day)) return null;
  const minutes = days * 1440 + Number(hour) * 60 + Number(minute) - offsetOf(text, fields['zone'] ?? 'Z');
  const date = civilFromDays(Math.floor(minutes / 1440));
  const ofDay = minutes - Math.floor(minutes / 1440) * 1440;
  const pad = (value: number, width = 2): string => String(value).padStart(width, '0');
  const clock = `${pad(Math.floor(ofDay / 60))}:${pad(ofDay % 60)}:${pad(Number(second))}.${fraction}`;
  return `${pad(date.year, 4)}-${pad(date.month)}-${pad(date.day)}T${clock}Z`;
}

/** Minutes ahead of UTC. */
function offsetOf(text: string, zone: string): number {
  const [, sign, hours = '', minutes = '0'] = /^([+-])(\d{2}):?(\d{2})?$/.exec(zone) ?? [];
  if (sign !== undefined) return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
  const known = { Z: 0, UTC: 0, GMT: 0, JST: 540 }[zone.toUpperCase()];
  if (known !== undefined) return known;
  throw new WrittenValueError(text, `has the zone ${zone}, which is ambiguous`, 'write it as +09:00');
}
