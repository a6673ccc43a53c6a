/** Formats durations and instants for messages to people. */

import { builtinLeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { formatNs } from '#base/time/duration-text.js';
import { formatUtc } from '#base/time/utc-label.js';

const units = { m: 60_000_000_000n, h: 3_600_000_000_000n, d: 86_400_000_000_000n } as const;

/** Formats a duration, in days, hours or minutes if it is a whole number of them. */
export function formatSpan(ns: bigint): string {
  const unit = (['d', 'h', 'm'] as const).find((name) => ns >= units[name] && ns % units[name] === 0n);
  return unit === undefined ? formatNs(ns) : `${ns / units[unit]} ${unit}`;
}

/** The UTC label of a recorded instant, by the leap-second list of this program. */
export const utc = (tai: TaiNs): string => formatUtc(tai, builtinLeapTable);
