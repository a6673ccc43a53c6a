/** Checks how an order about leap seconds would affect the clocks of the nodes. */

import { posixLabel } from '#base/calendar.js';
import { monthEndsBetween } from '#base/time/leap-renewal.js';
import type { LeapChange } from '#base/time/leap-votes.js';
import { usageError } from '../../cluster-client/errors.js';
import type { NodeLeap } from '../../cluster-client/clocks.js';

export const day = (posix: bigint | undefined): string =>
  posix === undefined || posix === 0n ? '-' : posixLabel(Number(posix)).slice(0, 10);

export const changes = { insert: 1, remove: -1, none: 0 } as const;
/** The name of each change, by its number in an order. */
const leapChanges = { 1: 'insert', [-1]: 'remove', 0: 'none' } as const;

/**
 * Compares an announcement with the nodes' lists that cover the same midnight, and returns the consequences.
 * @throws CliError usage for a past month that a list covers, where the announcement could no longer settle anything
 */
export function checkLeapAnnouncement(
  midnight: bigint,
  change: keyof typeof changes,
  nodes: readonly NodeLeap[],
): readonly (readonly [string, string])[] {
  const covering = nodes.filter(({ tableExpiresPosixS }) => midnight <= tableExpiresPosixS);
  if (covering.some(({ midnightPosixS }) => midnight < midnightPosixS)) {
    throw usageError(
      `--month: the midnight before ${day(midnight)} has passed, and the list of leap seconds says what happened then; enter a future month`,
    );
  }
  const follows = 'nothing is issued from an hour before that midnight until they agree';
  const other = covering.find(({ midnightPosixS, list }) => midnightPosixS === midnight && list !== change);
  if (other !== undefined) {
    return [
      [
        'CONTRADICTION',
        `the list says ${other.list}: ${follows}; to take this back, enter --change ${other.list}`,
      ],
    ];
  }
  const isLater = covering.some(({ midnightPosixS }) => midnightPosixS !== midnight);
  return isLater ? [['list', `it covers that month too; if it says something else, ${follows}`]] : [];
}

/** The consequences of an entry for one month or for several. */
export function checkLeapEntry(
  {
    midnight,
    lastMidnight = midnight,
    change,
  }: { readonly midnight: bigint; readonly lastMidnight?: bigint | undefined; readonly change: LeapChange },
  nodes: readonly NodeLeap[],
): readonly (readonly [string, string])[] {
  const midnights = monthEndsBetween(midnight, lastMidnight);
  const consequences = new Map(
    midnights.flatMap((each) => checkLeapAnnouncement(each, leapChanges[change], nodes)),
  );
  const withdrawn = (nodes[0]?.announcements ?? [])
    .filter(
      (entry) => entry.change !== 0 && entry.change !== change && midnights.includes(entry.midnightPosixS),
    )
    .map(({ midnightPosixS }) => day(midnightPosixS));
  if (withdrawn.length > 0)
    consequences.set('WITHDRAWN', `the leap second that was entered before ${withdrawn.join(', ')}`);
  return [...consequences];
}
