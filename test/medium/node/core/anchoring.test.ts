/**
 * Tests that a node anchors the log again after each interval. test/slow/node/core/anchoring.test.ts has the schedule over days, and the
 * faults of the outside time-stamping services.
 */

import test from 'ava';
import { HOUR } from '#base/time/types.js';
import { AnchoredCluster, GOOD } from '../../../support/node/core/anchored-cluster.js';

test('the log is anchored again when the interval has passed, and no connection to the service stays open', (t) => {
  const story = new AnchoredCluster();
  story.name([GOOD]);
  story.skip(GOOD, 6n * HOUR);
  t.is(story.records('anchor', GOOD).length, 2);
  t.is(story.openConnections, 0);
});
