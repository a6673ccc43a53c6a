import test from 'ava';
import { AlarmAges } from '#node/runtime/metrics/alarm-ages.js';

test('an alarm has an age until it is called off, and every notice goes on to the journal', (t) => {
  const journal: string[] = [];
  let now = 1_000;
  const alarms = new AlarmAges({ notify: ({ message }) => void journal.push(message) }, () => now);
  const tell = (severity: 'info' | 'warning' | 'alarm', code: string, message: string): void =>
    alarms.notify({ severity, code, message });
  tell('alarm', 'MEMBER_SUSPECT', 'first');
  tell('warning', 'DISK_SPACE', 'second');
  tell('alarm', 'NO_QUORUM', 'third');
  now += 90_000;
  t.deepEqual(alarms.ages, { MEMBER_SUSPECT: 90, NO_QUORUM: 90 });
  tell('info', 'NO_QUORUM', 'fourth');
  tell('alarm', 'MEMBER_SUSPECT', 'fifth');
  now += 1_000;
  t.deepEqual(alarms.ages, { MEMBER_SUSPECT: 1 });
  t.deepEqual(journal, ['first', 'second', 'third', 'fourth', 'fifth']);
});
