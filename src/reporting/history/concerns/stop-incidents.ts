/**
 * Lets the incident of a stop speak of that stop. The state machine records the cause `emergencyStop` both for one TSA and for the whole
 * service, and dates the incident by its record, which may come later than the stop.
 */

import { ANY_STOP, DEVICE_STOP } from '#state-machine/concerns/titles.js';
import type { Concern } from './concern.js';

type Told = Pick<Concern, 'leaf' | 'device' | 'cause' | 'since' | 'reported'> & { readonly kind: string };

/** The same concerns, in which the incident of a TSA's stop names that TSA, and begins with the stop. */
export function withStopsOfIncidents<Item extends Told>(concerns: readonly Item[]): readonly Item[] {
  const stops = concerns
    .filter(({ kind }) => kind === 'stop' || kind === 'emergency')
    .toSorted((a, b) => a.leaf - b.leaf);
  const stopsByTime = Map.groupBy(stops, ({ reported }) => reported);
  return concerns.map((concern) => {
    const { kind, cause, leaf, since, reported } = concern;
    if (kind !== 'incident' || cause !== 'emergencyStop') return concern;
    // An incident is opened right after its stop. A list of recent concerns may lack the stop of an incident that stayed open.
    const stop = stopsByTime.get(reported)?.findLast((one) => one.leaf < leaf);
    if (stop === undefined) return { ...concern, cause: ANY_STOP };
    if (stop.kind !== 'stop') return concern;
    // A beginning that people have given to the incident stays.
    return {
      ...concern,
      cause: DEVICE_STOP,
      device: stop.device,
      since: since === reported ? stop.since : since,
    };
  });
}
