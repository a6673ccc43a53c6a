/** Parses and formats durations and instants for the command line. */

import { abs } from '#base/time/arithmetic.js';
import { readInstant } from '#platform/files/written-instant.js';
import { readDuration } from '#platform/files/written-duration.js';
import { WrittenValueError } from '#platform/files/written-value.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import type { DurNs, TaiNs } from '#base/time/types.js';
import { usageError } from '#operations/cluster-client/errors.js';

/** @param name the flag or key, for the message @throws CliError usage */
export const parseDuration = (name: string, text: string): DurNs =>
  parseArgument(name, () => readDuration(text));

/** @param name the flag, for the message @throws CliError usage */
export const parseInstant = (name: string, text: string): TaiNs =>
  parseArgument(name, () => readInstant(text, builtinLeapTable));

/** @param name the flag or key, for the message @throws CliError usage */
export function parseArgument<T>(name: string, read: () => T): T {
  try {
    return read();
  } catch (cause) {
    if (!(cause instanceof WrittenValueError)) throw cause;
    throw usageError(`${name}: ${cause.message}`, { cause });
  }
}

/** Picoseconds as nanoseconds with three decimals. */
export function formatPs(ps: bigint, sign = false): string {
  const magnitude = abs(ps);
  const mark = ps < 0n ? '-' : sign && ps > 0n ? '+' : '';
  return `${mark}${magnitude / 1_000n}.${(magnitude % 1_000n).toString().padStart(3, '0')} ns`;
}
