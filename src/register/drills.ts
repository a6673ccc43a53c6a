/** The drills, and for how many days the policy lets each count. */

import type { EntryKind } from './kinds.js';

/** As `taactl drill` and the policy name them. */
export const drills = ['restore', 'stop', 'site-loss', 'leap-second'] as const;
export type DrillName = (typeof drills)[number];

export type DrillKind = `drill-${DrillName}`;

export const isDrill = (kind: EntryKind): kind is DrillKind =>
  drills.some((drill) => kind === `drill-${drill}`);

/** The reason with which `taactl drill` closes its entry. */
export const PASSED = 'the drill passed';

/** The name that `taactl drill` gives to the log of an attempt. @param place among the documents of the entry, from 1 */
export const protocolName = (place: number): string => `protocol-${place}.txt`;
export const isProtocol = (name: string): boolean => /^protocol-\d+\.txt$/.test(name);

/** One that is absent counts for a year; that of a leap second is not asked for then. */
export type DrillDays = Readonly<Partial<Record<DrillName, number>>>;

/** With fewer it would be due soon on the day on which it was held; with more the register would forget it before it is due. */
export const DRILL_DAYS = { least: 31, most: 366 } as const;

/** Undefined if it is no drill, or the policy says nothing of it. */
export function drillDaysOf(kind: EntryKind, days: DrillDays): number | undefined {
  const name = drills.find((drill) => kind === `drill-${drill}`);
  return name === undefined ? undefined : days[name];
}

/** As GetPolicy has them. One that a later program added is left out. */
export const drillDaysIn = (
  listed: readonly { readonly drill: string; readonly days: number }[],
): DrillDays =>
  Object.fromEntries(
    listed.flatMap(({ drill, days }) => (drills.some((name) => name === drill) ? [[drill, days]] : [])),
  );
