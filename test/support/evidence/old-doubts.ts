/** Makes the doubts file of a TSA long, without putting any of its new tokens in doubt. */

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
