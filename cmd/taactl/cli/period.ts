/** Parses --since and --until for the commands that query the past. */

import type { Argv } from 'yargs';
import { readJapaneseSpan } from '#platform/files/japanese-period.js';
import { readSpan, type WrittenSpan } from '#platform/files/written-instant.js';
import { readDuration } from '#platform/files/written-duration.js';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { parseArgument } from './durations.js';
import { usageError } from '#operations/cluster-client/errors.js';
import { utc } from '#operations/operator/time-text.js';
import { optionalString } from '../../shared/options.js';

export const periodOptions = <T>(sub: Argv<T>) =>
  sub
    .option(
      'since',
      optionalString(
        'beginning: 2026-12, 2026-12-22, "2026-12-22 09:30 JST", yesterday, or a length up to now, e.g. 24h (UTC without a zone; Japan time if written in Japanese)',
      ),
    )
    .option('until', optionalString('end of the period; a day or a month is included as a whole'));

export interface PeriodFlags {
  readonly since?: string | undefined;
  readonly until?: string | undefined;
}

/** A half-open period: `to` is excluded. */
export interface GivenPeriod {
  readonly from: TaiNs | null;
  readonly to: TaiNs | null;
}

const YEAR = /^(\d{4})\s*(Z|UTC|GMT|JST)?$/i;
const LENGTH = /^(\d+(\.\d+)?\s*\p{L}+\s*)+$/u;

/** @param zone for a time that names none @throws CliError usage */
export function periodOf(
  { since, until }: PeriodFlags,
  now: TaiNs = taiFromDate(Date.now()),
  sinceFlag = '--since',
  zone = 'Z',
): GivenPeriod {
  const from = since === undefined ? null : parseArgument(sinceFlag, () => spanOf(since, now, zone)).from;
  const to = until === undefined ? null : parseArgument('--until', () => spanOf(until, now, zone)).to;
  if (from !== null && to !== null && from >= to)
    throw usageError(
      `the period ends at ${utc(to)}, before it begins at ${utc(from)}; check ${sinceFlag} and --until`,
    );
  return { from, to };
}

/** The first instant of a time, a day or a month. @throws CliError usage */
export const startOf = (flag: string, text: string): TaiNs =>
  parseArgument(flag, () => spanOf(text, taiFromDate(Date.now()), 'Z')).from;

function spanOf(text: string, now: TaiNs, defaultZone: string): WrittenSpan {
  const plain = text.normalize('NFKC').trim();
  const japanese = readJapaneseSpan(text, builtinLeapTable);
  if (japanese !== null) return japanese;
  const [, year, zoneOfYear = ''] = YEAR.exec(plain) ?? [];
  if (year !== undefined)
    return {
      from: spanOf(`${year}-01 ${zoneOfYear}`, now, defaultZone).from,
      to: spanOf(`${year}-12 ${zoneOfYear}`, now, defaultZone).to,
    };
  if (LENGTH.test(plain)) {
    const at = taiNs(now - readDuration(plain));
    return { from: at, to: at };
  }
  const [, day, zone = defaultZone] = /^(today|yesterday)\s*(\S+)?$/i.exec(plain) ?? [];
  return readSpan(
    day === undefined ? text : `${dateOf(day, zone, now)} ${zone}`,
    builtinLeapTable,
    defaultZone,
  );
}

/** The date of "today" or "yesterday" in the given zone. */
function dateOf(day: string, zone: string, now: TaiNs): string {
  const ahead =
    readSpan('2026-01-01', builtinLeapTable).from - readSpan(`2026-01-01 ${zone}`, builtinLeapTable).from;
  const back = day.toLowerCase() === 'today' ? 0n : 86_400_000_000_000n;
  return utc(taiNs(now + ahead - back)).slice(0, 10);
}
