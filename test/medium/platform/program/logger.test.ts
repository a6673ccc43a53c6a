/** Tests the format of taad's log lines, and the messages about elections and a lost quorum. */

import { closeSync, fstatSync, openSync } from 'node:fs';
import test from 'ava';
import { formatLogLine, isJournaldStream } from '#platform/program/logger.js';
import { LeaderMonitor } from '#node/runtime/monitors/leader.js';
import { nodeId, term } from '#raft/types.js';

test('a log line keeps its released prefix, and ends with level and node', (t) => {
  t.is(
    formatLogLine(
      new Date(0),
      { severity: 'alarm', code: 'X', message: 'a\n<6>b' },
      { node: 'tokyo', isJournald: false },
    ),
    '{"at":"1970-01-01T00:00:00.000Z","severity":"alarm","code":"X","message":"a\\n<6>b","level":"error","node":"tokyo"}\n',
  );
});

test('only journald gets a priority prefix', (t) => {
  const priority = (severity: string, code = 'X'): string =>
    formatLogLine(new Date(0), { severity, code }, { node: null, isJournald: true }).slice(0, 4);
  t.deepEqual(
    [priority('info'), priority('warning'), priority('alarm'), priority('alarm', 'FATAL')],
    ['<6>{', '<4>{', '<3>{', '<2>{'],
  );
  const descriptor = openSync(import.meta.filename, 'r');
  t.teardown(() => closeSync(descriptor));
  const { dev, ino } = fstatSync(descriptor, { bigint: true });
  t.deepEqual(
    [`${dev}:${ino}`, `${dev}:${ino + 1n}`, undefined].map((stream) => isJournaldStream(descriptor, stream)),
    [true, false, false],
  );
});

/** What n1 tells when it sees these, each at its second. */
function toldOf(
  ...seen: readonly (readonly [second: number, leader: string | null, term: number])[]
): readonly string[] {
  const told: string[] = [];
  let [now = [0, null, 0] as const] = seen;
  const watch = new LeaderMonitor({
    status: () => ({ id: nodeId('n1'), leader: now[1] === null ? null : nodeId(now[1]), term: term(now[2]) }),
    logger: {
      notify: ({ severity, code, message }) => told.push(`${severity} ${code} ${message.split(':')[0]}`),
    },
    now: () => now[0] * 1000,
  });
  for (now of seen) watch.check();
  watch.close();
  return told;
}

test('an election is logged as a change of leader, not as an alarm', (t) => {
  t.deepEqual(
    toldOf(
      [0, 'n2', 1],
      [1, 'n2', 1],
      [9, null, 1],
      [12, null, 2],
      [13, 'n1', 2],
      [60, null, 2],
      [61, 'n1', 2],
    ),
    [
      'info LEADER_CHANGED n2 leads in term 1',
      'info LEADER_CHANGED n1 (this node) leads in term 2, after n2',
    ],
  );
});

test('a lost quorum is logged once, and so is its return', (t) => {
  t.deepEqual(toldOf([0, 'n2', 1], [10, null, 1], [15, null, 1], [16, null, 1], [40, 'n2', 1]).slice(1), [
    'alarm NO_QUORUM the quorum is lost (n2 led last, in term 1)',
    'info NO_QUORUM there is a quorum again, after 30 s',
  ]);
});

test('the first node to start gives its peers 30 s, and then only warns that it is alone', (t) => {
  t.deepEqual(toldOf([0, null, 0], [29, null, 0]), []);
  t.deepEqual(toldOf([0, null, 0], [30, null, 0]), ['warning NO_QUORUM no quorum since the start']);
});
