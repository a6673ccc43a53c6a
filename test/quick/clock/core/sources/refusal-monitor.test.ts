/** Tests which reason a node's clock reports for a time source that gives no usable time. */

import test from 'ava';
import { RefusalMonitor } from '#clock/core/sources/refusal-monitor.js';
import { MINUTE, monoNs } from '#base/time/types.js';

function reportsTimeouts(monitor: RefusalMonitor): boolean {
  const minutes = Array.from({ length: 20 }, (_, i) => monoNs(BigInt(i + 1) * MINUTE));
  return minutes.some((mono) => monitor.refused('answered', mono));
}

test('timeouts are not reported as the reason once any address of the source has answered', (t) => {
  t.true(reportsTimeouts(new RefusalMonitor()));
  const monitor = new RefusalMonitor();
  monitor.refused('authentic', monoNs(0n));
  t.false(reportsTimeouts(monitor));
});
