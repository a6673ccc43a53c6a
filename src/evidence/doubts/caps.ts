/**
 * Bounds the doubts that a node or a TSA causes without an order, so that neither can void old evidence at will. From state machine
 * version 8 on, a doubt beyond a cap is only *proposed* (./proposals.ts).
 */

import { HOUR } from '#base/time/types.js';
import { sourceOf, type Doubt, type DoubtCause } from './doubt.js';
import { MAX_DOUBTS } from './lists.js';

export const MAX_CLOCK_DOUBTS_EACH = 512;
export const MAX_WRONG_TIME_DOUBTS_EACH = 32;
/** The most time that one `wrongTime` doubt covers outside the failure itself. A clock that is set to Japanese local time fits. */
export const MAX_WRONG_TIME_LENGTH = 12n * HOUR;
/** At version 8, further proposals about one node or device are merged into its last one. */
export const MAX_PROPOSED_EACH = 8;
/** From version 9 on, so many proposals about one node or device are kept apart. They take about 260 kB of a doubts file. */
export const MAX_UNDECIDED_EACH = 512;
/** The other half is reserved for doubts that people report. */
export const MAX_WITHOUT_ORDER = MAX_DOUBTS / 2;

const caps: Partial<Record<DoubtCause, number>> = {
  clockFault: MAX_CLOCK_DOUBTS_EACH,
  wrongTime: MAX_WRONG_TIME_DOUBTS_EACH,
};

/** The count that `MAX_DOUBTS` limits: each doubt counts once per device, and at least once. The heirs of a wrong clock do not count. */
export const countOf = (doubts: readonly Doubt[]): number =>
  doubts.reduce(
    (sum, { cause, devices }) => sum + (cause === 'wrongTime' ? 1 : Math.max(1, devices.length)),
    0,
  );

const holderOf = (doubt: Doubt): string => doubt.node ?? sourceOf(doubt);

export const isOfSameClock = (a: Doubt, b: Doubt): boolean =>
  a.cause === b.cause && holderOf(a) === holderOf(b);

export interface DoubtCapUsage {
  /** The id of the node or the device. Null, like `cause`, for the cap of the whole cluster. */
  readonly holder: string | null;
  readonly cause: DoubtCause | null;
  readonly used: number;
  readonly most: number;
}

/** A doubt that people have confirmed, corrected or withdrawn no longer counts against its node or device. */
export function doubtCapUsage(doubts: readonly Doubt[]): readonly DoubtCapUsage[] {
  const usage = new Map<string, DoubtCapUsage>();
  for (const doubt of doubts) {
    const [{ cause }, holder, most] = [doubt, holderOf(doubt), caps[doubt.cause]];
    if (most === undefined || doubt.amendment !== null) continue;
    const key = `${cause} ${holder}`;
    usage.set(key, { holder, cause, used: (usage.get(key)?.used ?? 0) + 1, most });
  }
  return [{ holder: null, cause: null, used: countOf(doubts), most: MAX_WITHOUT_ORDER }, ...usage.values()];
}

export const hasRoomFor = (doubts: readonly Doubt[], doubt: Doubt): boolean =>
  doubtCapUsage(doubts)
    .filter(({ holder, cause }) => holder === null || (cause === doubt.cause && holder === holderOf(doubt)))
    .every(({ used, most }) => used < most);
