/** Tests the shared memory through which the agent's main thread publishes its current state to the other threads. */

import { mock } from 'node:test';
import { serialize } from 'node:v8';
import test from 'ava';
import { SharedState } from '#agent/shared-state.js';
import { clocksAt, snapshotOf, stopped } from '../../support/agent/snapshots.js';

test.serial(
  'a reader that the writer overtakes discards the half-written slot, and reads the newer snapshot',
  (t) => {
    const first = snapshotOf(clocksAt(0));
    const second = snapshotOf(clocksAt(1), { interlock: stopped });
    const writer = new SharedState();
    const reader = new SharedState(writer.buffer);
    writer.publish(first);

    // Just after the reader has loaded the version, the writer publishes again, and begins to overwrite the first snapshot.
    const load = mock.method(Atomics, 'load', (version: Int32Array) => {
      load.mock.restore();
      const loaded = Atomics.load(version, 0);
      writer.publish(second);
      const memory = Buffer.from(writer.buffer);
      const firstAt = memory.indexOf(serialize(first));
      memory.fill(0, firstAt, firstAt + 16);
      return loaded;
    });

    t.deepEqual(reader.observe().snapshot, second);
  },
);
