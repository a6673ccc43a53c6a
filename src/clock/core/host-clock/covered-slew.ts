/** How fast chronyd may slew the oscillator of a node. */

import { tuning } from '../profile.js';

/**
 * The fastest slew rate, in parts per million, that an assumed rate error covers. The rate may have been measured at one
 * extreme of the slew and may be at the other one now, hence the half. The oscillator's own wander is subtracted first.
 */
export function maxCoveredSlewPpm(rhoFloorPpb: number): number {
  return Math.max(0, (rhoFloorPpb - Number(tuning.rhoWanderPpb)) / 2) / 1000;
}
