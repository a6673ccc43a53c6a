/** Tests that a node's clock never serves an earlier time after a restart than before it. */

import test from 'ava';
import { HighWater } from '#clock/core/high-water.js';
import { NS_PER_S } from '#base/time/types.js';
import { NOVEMBER_2026 } from '../../../support/clock/simulated-world.js';

/** The mark of a new process, which reads what the last one stored just after it had served `NOVEMBER_2026`. */
function restarted({ wasServing }: { readonly wasServing: boolean }): HighWater {
  const mark = new HighWater(0n);
  mark.served(NOVEMBER_2026);
  return new HighWater(mark.memory(wasServing));
}

test('after a crash, the high-water mark also covers the time that was served since its last write', (t) => {
  const mark = restarted({ wasServing: true });
  t.false(mark.allows(NOVEMBER_2026 + NS_PER_S), 'the mark is written once a second');
  t.is(mark.takeExcessLead(NOVEMBER_2026), null, 'the wait needs no operator');
  t.true(mark.allows(NOVEMBER_2026 + 3n * NS_PER_S));
});

test('after a clean stop, the high-water mark allows the last served time and no earlier one', (t) => {
  const mark = restarted({ wasServing: false });
  t.deepEqual([mark.allows(NOVEMBER_2026 - 1n), mark.allows(NOVEMBER_2026)], [false, true]);
});
