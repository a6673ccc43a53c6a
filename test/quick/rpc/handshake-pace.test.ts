/** Tests that a burst of TLS handshakes is paced, so that the node's thread still has time for heartbeats. */

import test from 'ava';
import { HandshakePacer } from '#rpc/handshake-pace.js';
import { Scheduler } from '../../support/simulation/scheduler.js';

/** A thread on which a handshake takes `costMs`, and whatever else it has to do `otherMs` a turn. */
function thread(costMs: number, otherMs = 0) {
  const scheduler = new Scheduler();
  const begun: number[] = [];
  let now = 0;
  const at = (ms: number, task: () => void): void =>
    void scheduler.after(ms, () => {
      now = Math.max(now, scheduler.now);
      task();
    });
  const pace = new HandshakePacer({
    now: () => now,
    afterTurn: (task) => {
      now += otherMs;
      at(now - scheduler.now, task);
    },
    after: (ms, task) => at(now - scheduler.now + ms, task),
  });
  const connect = (): void => {
    pace.add(() => {
      begun.push(now);
      now += costMs;
      return true;
    });
  };
  const run = (ms: number): void => {
    while (scheduler.step(ms));
    now = Math.max(now, ms);
  };
  return { begun, connect, run, pace };
}

test('a few connections begin at once', (t) => {
  const { begun, connect } = thread(0);
  for (let i = 0; i < 16; i += 1) connect();
  t.deepEqual(begun, Array<number>(16).fill(0));
});

test('a crowd of handshakes is paced, so that heartbeats get their turn', (t) => {
  const { begun, connect, run } = thread(2);
  for (let i = 0; i < 500; i += 1) connect();
  run(10_000);
  t.is(begun.length, 500);
  const pauses = begun.slice(17).map((time, i) => time - (begun[i + 16] ?? 0));
  t.true(Math.min(...pauses) >= 4, 'half of the thread is left');
  t.true((begun.at(-1) ?? 0) < 2_500, 'and they go on');
});

test('clients that only probe the round trip, or give up, delay no handshake', (t) => {
  const { begun, connect, run, pace } = thread(2);
  for (let i = 0; i < 17; i += 1) connect();
  for (let i = 0; i < 1_000; i += 1) pace.add(() => false);
  connect();
  run(1_000);
  t.is(begun.length, 18);
});

test('on a busy node the pauses grow, but handshakes never stop', (t) => {
  const { begun, connect, run } = thread(2, 300);
  for (let i = 0; i < 40; i += 1) connect();
  run(60_000);
  t.is(begun.length, 40);
  const pauses = begun.slice(18).map((time, i) => time - (begun[i + 17] ?? 0));
  t.true(pauses.every((pause) => pause >= 400 && pause < 410));
});
