/** Which devices are retired. Findings, criteria and advice skip those devices; apply never asks. */

import type { TaiNs } from '#base/time/types.js';
import type { Device } from '../model.js';
import type { Interruption } from './interruption-state.js';
import { terminationOf } from './interruptions.js';

export interface Retirement {
  /** When a termination ends the service for the device, or has ended it; null if none is ordered. */
  readonly serviceEnd: TaiNs | null;
  /** The service has ended, or the device awaits the end with all keys suspended. */
  readonly retired: boolean;
}

/** Groups the terminations first, because each of thousands of devices may have one of its own. */
export function retirementsIn(interruptions: readonly Interruption[]): (device: Device) => Retirement {
  const byName = new Map<string, readonly Interruption[]>();
  for (const one of interruptions) byName.set(one.scope.name, [...(byName.get(one.scope.name) ?? []), one]);
  return (device) => {
    const candidates = ['', device.subscriber, device.id].flatMap((name) => byName.get(name) ?? []);
    const termination = terminationOf(candidates, device);
    if (termination === undefined) return { serviceEnd: null, retired: false };
    const isShutOut =
      device.tokenAudit === undefined && device.credentials.every(({ suspended }) => suspended);
    return { serviceEnd: termination.from, retired: termination.hasBegun || isShutOut };
  };
}
