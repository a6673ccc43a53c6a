/** Tests that successive readings of a node's clock never go back in time within one epoch (a period without a disruption of the clock). */

import test from 'ava';
import type { PublishedClockState } from '#clock/core/reading.js';
import { readMono } from '#clock/monotonic.js';
import { ClockReader } from '#clock/reader.js';
import { SharedStateWriter, createSharedState } from '#clock/shared-state.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { DAY, monoNs } from '#base/time/types.js';
import { publishedAt } from '../../support/clock/published-state.js';
import { NOVEMBER_2026 } from '../../support/clock/simulated-world.js';

type Change = Partial<PublishedClockState>;

/** Whether the reader follows when the worker publishes a time that is a day earlier than the one before. */
function goesBack(first: Change, second: Change): boolean {
  const shared = createSharedState();
  const writer = new SharedStateWriter(shared);
  const reader = new ClockReader({ shared, table: builtinLeapTable });
  const readAfterPublishing = (tai: bigint, change: Change): bigint => {
    // With a heartbeat in the future, a slow machine does not look like a stalled worker.
    writer.heartbeat(monoNs(readMono() + DAY));
    writer.publish({ ...publishedAt(readMono(), tai), ...change });
    return reader.reading().best;
  };
  const before = readAfterPublishing(NOVEMBER_2026, first);
  return readAfterPublishing(NOVEMBER_2026 - DAY, second) < before;
}

test('a reader never returns an earlier time than it has served in this epoch', (t) => {
  t.false(goesBack({ state: 'synchronised' }, {}));
  t.false(goesBack({ state: 'holdover' }, {}));
});

test('a reader is not held to the time of an earlier epoch, or to a time that it never served', (t) => {
  t.true(goesBack({ epoch: 3 }, { epoch: 4 }));
  t.true(goesBack({ state: 'acquiring' }, {}));
});
