/** Builds the `enterDoubts` order, which adds doubts found in the log to the replicated state. */

import { MAX_ENTERED } from '../authority/orders/enter-doubts.js';
import type { Order } from '../authority/orders/index.js';
import { encode } from '../base/cbor.js';
import { doubtBody, type Doubt } from '../verify/doubts/doubt.js';
import type { DoubtsInLog } from '../verify/doubts/doubts-in-log.js';
import { MAX_STATEMENT } from '../verify/orders.js';

/** Bytes available for doubts; the rest of the statement is reserved for its envelope. */
const MAX_DOUBT_BYTES = MAX_STATEMENT - 1_024;
/** Devices per doubt in one order. Any further devices remain missing, so the next order adds them. */
const MAX_DEVICES_EACH = 256;

/**
 * The next order, or null if none is needed. Only an order that holds all missing doubts states that the list is complete, so orders that
 * wait for approval can take effect in any sequence.
 * @param found from the first `size` leaves of a log at version 7
 */
export function orderToEnter(found: DoubtsInLog, size: number): Order<'enterDoubts'> | null {
  const missing = found.missing();
  if (missing.length === 0 && found.recorded?.unknownUntil === null) return null;
  const doubts: Doubt[] = [];
  let [bytes, isAll] = [0, true];
  for (const whole of missing) {
    const doubt = { ...whole, devices: whole.devices.slice(0, MAX_DEVICES_EACH) };
    bytes += encode(doubtBody(doubt)).length;
    const fits = bytes <= MAX_DOUBT_BYTES && doubts.length < MAX_ENTERED;
    if (fits) doubts.push(doubt);
    isAll &&= fits && doubt.devices.length === whole.devices.length;
  }
  return { command: 'enterDoubts', doubts, logSize: isAll ? size : null };
}
