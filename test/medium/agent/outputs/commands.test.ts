/** Tests that the agent retries a failing command that should stop the TSA, without end but with growing pauses. */

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mock } from 'node:test';
import test from 'ava';
import { Commands } from '#agent/outputs/commands.js';
import { stopped } from '../../../support/agent/snapshots.js';

test.serial(
  'the pauses after a failed closing command double up to ten seconds, and the end of the agent tries once more',
  async (t) => {
    let nowMs = 0;
    const now = mock.method(performance, 'now', () => nowMs);
    const startedAtMs: number[] = [];
    const onStart = (): void => void startedAtMs.push(nowMs);
    subscribe('child_process', onStart);
    t.teardown(() => {
      now.mock.restore();
      unsubscribe('child_process', onStart);
    });
    const commands = new Commands({ close: ['false'], open: null, timeoutMs: 60_000 }, () => undefined);
    let onEnd = (): void => undefined;
    commands.health.record = () => onEnd();

    for (; nowMs < 40_000; nowMs += 250) {
      commands.update(stopped);
      if (startedAtMs.at(-1) === nowMs) await new Promise<void>((resolve) => (onEnd = resolve));
    }
    await commands.finish();
    t.deepEqual(startedAtMs, [0, 500, 1_500, 3_500, 7_500, 15_500, 25_500, 35_500, 40_000]);
  },
);
