/** Tests that a node's copy of leap-seconds.list follows the list that is approved in the log, and survives a restart. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import type { ApprovedLeap } from '#state-machine/model.js';
import { leapRefusal } from '#node/core/sessions/admission.js';
import { ConfigError } from '#platform/program/config-section.js';
import { LeapList, readLeapList, readLeapListCopy } from '#node/runtime/timekeeping/leap-list.js';
import { monthEndsBetween } from '#base/time/leap-renewal.js';
import {
  builtinLeapTable,
  taiFromDate,
  withExpiry,
  withLeap,
  type LeapTable,
} from '#base/time/leap-table.js';
import { monoNs, taiNs, type ClockReading, type LeapState } from '#base/time/types.js';
import { directoryFor } from '../../../../support/directory-for.js';

const posix = (day: string): bigint => BigInt(Date.parse(day)) / 1000n;
const redated = withExpiry(
  { ...builtinLeapTable, updatedPosix: posix('2027-01-06') },
  posix('2027-12-28'),
  'C 73',
);
const oneMore = withLeap(redated, posix('2028-01-01'), 36, posix('2028-06-28'), 'C 74');
const twoMore = withLeap(oneMore, posix('2029-01-01'), 37, posix('2029-06-28'), 'C 76');

function approvalOf({
  hash,
  updatedPosix: updated,
  expiresPosix: expires,
  entries,
  source,
}: LeapTable): ApprovedLeap {
  const taiMinusUtc = entries.at(-1)?.taiMinusUtc ?? 0;
  return { table: { hash, updated, expires, taiMinusUtc, source, leaf: 1 }, entries: [] };
}

function nodeWith(t: ExecutionContext, initial = builtinLeapTable) {
  const clockDirectory = directoryFor(t, 'leap-list-');
  const world = {
    inClock: initial,
    inLedger: null as LeapTable | null,
    leap: 'none' as LeapState,
    journal: [] as string[],
  };
  const list = new LeapList({
    initial,
    clockDirectory,
    clock: { setLeap: (leap) => (world.inClock = leap.list), reading: () => reading(world.leap, 0n) },
    readApproved: () =>
      world.inLedger === null
        ? Promise.reject(new Error('not fetched yet'))
        : Promise.resolve(world.inLedger),
    logger: { notify: ({ severity, code }) => world.journal.push(`${severity} ${code}`) },
  });
  t.teardown(() => list.close());
  return { list, world, clockDirectory };
}

test('each next bulletin reaches the clock at once, and the last one is there at the next start', async (t) => {
  const { list, world, clockDirectory } = nodeWith(t);
  t.is(readLeapListCopy(clockDirectory), null);
  for (const table of [redated, oneMore, twoMore]) {
    list.follow(approvalOf(table));
    t.deepEqual(world.inClock, table);
  }
  await list.close();
  t.is(readLeapListCopy(clockDirectory)?.hash, twoMore.hash);
});

test('a node that missed two leap seconds reads the list once its ledger has it', async (t) => {
  const { list, world } = nodeWith(t);
  list.follow(approvalOf(twoMore));
  await nextTurn();
  t.is(world.inClock, builtinLeapTable);
  world.inLedger = twoMore;
  list.poll();
  await nextTurn();
  t.is(world.inClock, twoMore);
});

test('a configured list that is not approved yet gives way to the built-in one, unless that misses a past leap second', (t) => {
  const withPastLeap = withLeap(builtinLeapTable, posix('2020-01-01'), 38, posix('2027-12-28'), 'C');
  for (const [configured, expected] of [
    [redated, builtinLeapTable],
    [withPastLeap, withPastLeap],
  ]) {
    const { list } = nodeWith(t, configured);
    list.follow({ table: null, entries: [] });
    t.is(list.list.hash, expected?.hash ?? '');
  }
});

test('an uncertain month and the pause at its end each raise one alarm, which a new list clears', (t) => {
  const { list, world } = nodeWith(t);
  list.follow({ table: null, entries: [] });
  for (world.leap of ['none', 'infoStale', 'infoStale', 'doubtful', 'doubtful', 'none'] as const) list.poll();
  t.deepEqual(world.journal, ['alarm LEAP_TABLE_STALE', 'alarm LEAP_TABLE_STALE', 'info LEAP_TABLE_STALE']);
});

test('leap entries extend a list only up to the first month that they leave out', (t) => {
  const ending = withExpiry(builtinLeapTable, posix('2026-12-28'), 'C 71');
  const { list } = nodeWith(t);
  const daysLeft = (today: string, first: string): number => {
    const entries = monthEndsBetween(posix(first), posix('2027-04-01')).map(
      (midnight) => ({ midnight, change: 0, reference: 'CGPM', leaf: 2 }) as const,
    );
    list.follow({ ...approvalOf(ending), entries });
    return list.daysLeft(taiFromDate(Date.parse(today)));
  };
  t.is(daysLeft('2026-12-01', '2027-01-01'), 121);
  t.is(daysLeft('2026-12-01', '2027-02-01'), 27);
  t.is(daysLeft('2027-01-31', '2027-02-01'), 60);
  t.is(daysLeft('2027-04-03', '2027-02-01'), -2);
});

test('at start a file that cannot be used is an error that names it', (t) => {
  t.is(readLeapList(null), builtinLeapTable);
  t.throws(() => readLeapList('/nonexistent/list'), {
    instanceOf: ConfigError,
    message: /list: it cannot be read.*leapSeconds/,
  });
});

const reading = (leap: LeapState, secondsBefore: bigint): ClockReading => {
  const at = (1_814_400_000n + 37n - secondsBefore) * 1_000_000_000n;
  return {
    earliest: taiNs(at - 1_000n),
    best: taiNs(at),
    latest: taiNs(at + 1_000n),
    mono: monoNs(0n),
    state: 'synchronised',
    epoch: 1,
    samples: 9,
    rhoPpb: 15_000,
    taiMinusUtc: 37,
    leap,
    unmonitored: false,
    anomaly: 'none',
    peers: 'agree',
    peerRounds: 0,
  };
};

test('no permission extends to a midnight whose leap second is in doubt', (t) => {
  const lease = 7_200n * 1_000_000_000n;
  t.is(leapRefusal(reading('infoStale', 7_300n), lease), null);
  t.is(leapRefusal(reading('infoStale', 7_100n), lease)?.reason, 'LEAP_TABLE_STALE');
  t.is(leapRefusal(reading('none', 100n), lease), null);
  t.is(leapRefusal(reading('announced', 100n), lease), null);
  t.is(leapRefusal(reading('doubtful', -100n), 0n)?.reason, 'LEAP_TABLE_STALE');
});
