import test from 'ava';
import { leapToday, statusAt, timeAt, type HostClocks, type Snapshot } from '#agent/core/status.js';
import { SharedState } from '#agent/shared-state.js';
import { NS_PER_MS, monoNs } from '#base/time/types.js';
import { NOON_MS, clocksAt, snapshotOf, stopped, timeOf } from '../../support/agent/snapshots.js';

function codeAt(snapshot: Snapshot, clocks: HostClocks): string {
  const status = statusAt(snapshot, clocks);
  return status.open ? 'OPEN' : status.code;
}

test('a snapshot permits for two seconds, and then gives neither permission nor time', (t) => {
  const snapshot = snapshotOf(clocksAt(0));
  t.like(statusAt(snapshot, clocksAt(1_999)), { open: true, deadline: 2_000n * NS_PER_MS });
  t.is(codeAt(snapshot, clocksAt(2_000)), 'AGENT_STALLED');
  t.is(timeAt(snapshot, clocksAt(2_000)), null);
});

test('a lease that ends before the snapshot does is the deadline', (t) => {
  const permission = { until: monoNs(700n * NS_PER_MS), device: 'd-1', sequence: 1 };
  const snapshot = snapshotOf(clocksAt(0), { interlock: { open: true, permission } });
  t.like(statusAt(snapshot, clocksAt(699)), { open: true, deadline: permission.until });
  t.is(codeAt(snapshot, clocksAt(700)), 'LEASE_EXPIRED');
});

test('an open interlock is not enough while UTC, the time or the limit is unknown', (t) => {
  const cases = [
    ['LEAP_SECOND_IN_DOUBT', { time: { ...timeOf(NOON_MS), leap: 'doubtful' } }],
    ['TIME_UNKNOWN', { time: { state: 'unsynchronised', reason: '' } }],
    ['TIME_UNKNOWN', { limit: null }],
    ['OPEN', { time: { ...timeOf(NOON_MS), state: 'holdover' } }],
    ['STOPPED', { interlock: stopped }],
  ] as const;
  for (const [code, change] of cases) t.is(codeAt(snapshotOf(clocksAt(0), change), clocksAt(1)), code);
});

test('a suspend or a step of the clock closes before the main thread has seen it; a slow reading does not', (t) => {
  const snapshot = snapshotOf(clocksAt(0));
  for (const step of [3_600_000, -200])
    t.is(codeAt(snapshot, { ...clocksAt(10), wallMs: NOON_MS + 10 + step }), 'CLOCK_JUMPED');
  t.is(codeAt(snapshot, { ...clocksAt(10), after: clocksAt(900).after }), 'OPEN');
});

test('after a stall the agent stays closed until the SDK has had time to read a stop order', (t) => {
  const resumed = snapshotOf(clocksAt(5_000), {}, snapshotOf(clocksAt(0)));
  const soon = snapshotOf(clocksAt(5_010), {}, resumed);
  const later = snapshotOf(clocksAt(5_260), {}, soon);
  t.is(codeAt(soon, clocksAt(5_300)), 'AGENT_STALLED');
  t.is(codeAt(later, clocksAt(5_300)), 'OPEN');
  t.deepEqual([resumed.closings, soon.closings, later.closings], [1, 1, 1]);
});

test('each closure is counted once', (t) => {
  let snapshot: Snapshot | null = null;
  const counts = [stopped, null, null, stopped, stopped, null, stopped].map((interlock, i) => {
    snapshot = snapshotOf(clocksAt(250 * i), interlock === null ? {} : { interlock }, snapshot);
    return snapshot.closings;
  });
  t.deepEqual(counts, [0, 0, 0, 1, 1, 1, 2]);
});

test('time that is carried forward widens by the rate error, and follows a leap second', (t) => {
  const start = Date.UTC(2017, 0, 1) - 100;
  const snapshot = snapshotOf(clocksAt(0, start));
  const then = timeOf(start);
  const now = timeAt(snapshot, clocksAt(1_500, start));
  t.like(now, {
    best: then.best + 1_500n * NS_PER_MS,
    latest: then.latest + 1_500_900_001n,
    taiMinusUtc: 37,
  });
  t.is(then.taiMinusUtc, 36);
});

test('a leap second is announced on its last day only', (t) => {
  const midnight = Date.UTC(2017, 0, 1);
  const days = [midnight - 86_400_001, midnight - 86_400_000, midnight - 1, midnight];
  t.deepEqual(
    days.map((ms) => leapToday(timeOf(ms))),
    [0, 1, 1, 0],
  );
});

test('another instance on the same memory sees the newest snapshot and the counters', (t) => {
  const writer = new SharedState();
  const reader = new SharedState(writer.buffer);
  for (const change of [{}, { interlock: { ...stopped, reason: '停'.repeat(2_000) } }, {}]) {
    const snapshot = snapshotOf(clocksAt(0), change);
    writer.publish(snapshot);
    t.deepEqual(reader.observe().snapshot, snapshot);
  }
  reader.count('wrongTime');
  t.deepEqual([writer.counted('wrongTime'), writer.counted('granted')], [1, 0]);
});
