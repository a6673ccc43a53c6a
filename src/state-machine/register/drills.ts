/** The drills, and for how many days each stays valid under the policy. */

import type { EntryKind } from './kinds.js';

/** The names that `taactl drill` and the policy use. */
export const drills = ['restore', 'stop', 'site-loss', 'leap-second'] as const;
export type DrillName = (typeof drills)[number];

export type DrillKind = `drill-${DrillName}`;

export const isDrill = (kind: EntryKind): kind is DrillKind =>
  drills.some((drill) => kind === `drill-${drill}`);

/** The reason with which `taactl drill` closes its entry. */
export const PASSED = 'the drill passed';

/**
 * The file name that `taactl drill` gives to the log of an attempt.
 * @param place its position among the entry's documents, from 1
 */
export const protocolName = (place: number): string => `protocol-${place}.txt`;
export const isProtocol = (name: string): boolean => /^protocol-\d+\.txt$/.test(name);

/** A drill that is not listed is valid for a year; the leap-second drill is required only if it is listed. */
export type DrillDays = Readonly<Partial<Record<DrillName, number>>>;

/** With fewer days a drill would be due soon on the day it was held; with more, the register would drop its entry before it is due. */
export const DRILL_DAYS = { least: 31, most: 366 } as const;

/** Undefined if the kind is not a drill, or the policy does not list it. */
export function drillDaysOf(kind: EntryKind, days: DrillDays): number | undefined {
  const name = drills.find((drill) => kind === `drill-${drill}`);
  return name === undefined ? undefined : days[name];
}

/** Converts the list that GetPolicy returns. Drills that only a later program knows are left out. */
export const drillDaysIn = (
  listed: readonly { readonly drill: string; readonly days: number }[],
): DrillDays =>
  Object.fromEntries(
    listed.flatMap(({ drill, days }) => (drills.some((name) => name === drill) ? [[drill, days]] : [])),
  );
