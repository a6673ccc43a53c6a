/** Adds many old doubts to a test TSA, so that its doubts file becomes long while none of its new tokens is in doubt. */

import { DAY, MINUTE, taiNs } from '#base/time/types.js';
import type { AuditedDevice } from './audited-device.js';

/** Each doubt covers another minute of the last month. */
export function addOldDoubts(tsa: AuditedDevice, count: number): void {
  for (let n = 0; n < count; n++) {
    const since = taiNs(tsa.cluster.now - 30n * DAY + 2n * BigInt(n) * MINUTE);
    const until = taiNs(since + MINUTE);
    tsa.order({ command: 'addDoubt', device: tsa.device, since, until, reason: 'wrong clock' });
  }
}
