/** Turns the values of an answer into the plain JSON that `Verifier` returns. */

import { builtinLeapTable, type LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';

export const utcOrNull = (time: TaiNs | null, leapTable: LeapTable = builtinLeapTable): string | null =>
  time === null ? null : formatUtc(time, leapTable);
