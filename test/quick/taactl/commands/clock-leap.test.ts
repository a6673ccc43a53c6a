/** Tests that `taactl clock leap` explains the consequences of an order about leap seconds. */

import test from 'ava';
import { CliError } from '#operations/cluster-client/errors.js';
import type { NodeLeap } from '#operations/cluster-client/clocks.js';
import { checkLeapAnnouncement, checkLeapEntry } from '#operations/operator/orders/leap-checks.js';

const posix = (day: string): bigint => BigInt(Date.parse(`${day}T00:00:00Z`)) / 1000n;

/** In December 2026, with the list of Bulletin C 72. */
const node: NodeLeap = {
  node: 'tokyo',
  midnightPosixS: posix('2027-01-01'),
  list: 'none',
  indicator: 'silent',
  operator: 'silent',
  decision: 'none',
  tableHash: 'a9',
  tableSource: 'IERS Bulletin C 72',
  tableExpiresPosixS: posix('2027-06-28'),
  tableDaysLeft: 189n,
  approvedHash: 'a9',
  approvedSource: 'IERS Bulletin C 72',
  approved: true,
  followsLog: true,
  announcements: [],
};

test('an entry against the list says that nothing will be issued across that midnight, and how to take it back', (t) => {
  const [said] = checkLeapAnnouncement(posix('2027-01-01'), 'insert', [node]);
  t.regex(said?.join(' ') ?? '', /CONTRADICTION the list says none: nothing is issued .* --change none/);
  t.deepEqual(checkLeapAnnouncement(posix('2027-01-01'), 'none', [node]), []);
  t.deepEqual(checkLeapAnnouncement(posix('2027-07-01'), 'insert', [node]), [], 'the list has ended by then');
  t.regex(checkLeapAnnouncement(posix('2027-04-01'), 'insert', [node]).join(), /if it says something else/);
});

test('a month that is over is refused if a list covers it; one that passed in doubt can still be settled', (t) => {
  t.throws(() => checkLeapAnnouncement(posix('2025-07-01'), 'insert', [node]), {
    instanceOf: CliError,
    message: /before 2025-07-01 has passed/,
  });
  const later = { ...node, midnightPosixS: posix('2027-08-01') };
  t.deepEqual(checkLeapAnnouncement(posix('2027-07-01'), 'insert', [later]), []);
});

test('an entry for several months names a leap second that it withdraws', (t) => {
  const announcements = [{ midnightPosixS: posix('2029-01-01'), change: 1, reference: 'C', leafIndex: 7n }];
  const upTo = (last: string): string =>
    checkLeapEntry({ midnight: posix('2028-01-01'), lastMidnight: posix(last), change: 0 }, [
      { ...node, announcements },
    ]).join();
  t.is(upTo('2028-12-01'), '');
  t.regex(upTo('2029-01-01'), /WITHDRAWN.*2029-01-01/);
});
