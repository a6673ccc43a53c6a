/** Tests that a node warns early of a disk that is filling up, and says what to do. */

import { tmpdir } from 'node:os';
import test from 'ava';
import { DiskMonitor, diskSpace, spaceWarnings, type DiskSpace } from '#node/runtime/monitors/disk-space.js';
import { RebuildSpaceMonitor } from '#node/runtime/monitors/rebuild-space.js';
import { StoreError } from '#node/store/errors.js';

const GIB = 2 ** 30;

test('disk space is low below a tenth of the volume, or below 4 GiB', (t) => {
  const isTold = (free: number, total: number): boolean =>
    spaceWarnings({ free: free * GIB, total: total * GIB }).length > 0;
  t.false(isTold(10, 100));
  t.true(isTold(9.9, 100));
  t.false(isTold(4, 10));
  t.true(isTold(3.9, 10));
});

test('a node warns once a day of a disk that fills up', async (t) => {
  const told: string[] = [];
  let space: DiskSpace | null = { free: 50 * GIB, total: 100 * GIB };
  const watch = new DiskMonitor(
    () => (space === null ? Promise.reject(new Error('EIO')) : Promise.resolve(space)),
    () => [],
    { notify: ({ severity, code, message }) => told.push(`${severity} ${code} ${message}`) },
  );
  t.teardown(() => watch.close());
  const minutes = async (count: number): Promise<void> => {
    for (let i = 0; i < count; i++) await watch.check();
  };
  await minutes(1);
  t.is(watch.space?.free, 50 * GIB);
  t.deepEqual(told, []);

  space = { free: 5 * GIB, total: 100 * GIB };
  await minutes(1440);
  t.is(told.length, 1, 'once a day');
  t.regex(told[0] ?? '', /^warning DISK_SPACE only 5\.0 GiB of 100\.0 GiB are free .*: enlarge it/);
  t.deepEqual(watch.warnings, spaceWarnings(space));
  await minutes(1);
  t.is(told.length, 2);

  space = null;
  await minutes(1);
  t.is(watch.space, null, 'what is not known has no value');
});

test('a node that goes on after a read error warns of its disk', async (t) => {
  const told: string[] = [];
  const unreadable: string[] = [];
  const watch = new DiskMonitor(
    () => Promise.resolve({ free: 50 * GIB, total: 100 * GIB }),
    () => unreadable,
    { notify: ({ severity, code, message }) => told.push(`${severity} ${code} ${message}`) },
  );
  t.teardown(() => watch.close());
  await watch.check();
  t.deepEqual(watch.warnings, []);
  unreadable.push('the disk cannot read guard (EIO)');
  await watch.check();
  await watch.check();
  t.is(told.length, 1);
  t.regex(told[0] ?? '', /^warning STORAGE_READ_FAILED the disk cannot read guard \(EIO\): check the disk/);
  t.is(watch.warnings.length, 1, 'for as long as the process runs');
});

test('the free space of a volume is read', async (t) => {
  const { free, total } = await diskSpace(tmpdir());
  t.true(free >= 0 && total > 0 && free <= total);
});

test('the alarm that a second ledger does not fit stands until that check passes', async (t) => {
  const logged: string[] = [];
  let failure: Error | null = null;
  const monitor = new RebuildSpaceMonitor(
    () => (failure === null ? Promise.resolve() : Promise.reject(failure)),
    {
      notify: ({ severity, code }) => logged.push(`${severity} ${code}`),
    },
  );
  t.teardown(() => monitor.close());
  const counts = [];
  for (failure of [null, new StoreError('STORAGE_FAILED', 'no room', 'Free space'), new Error('EIO'), null]) {
    await monitor.check();
    counts.push(monitor.warnings.length);
  }
  t.deepEqual(counts, [0, 1, 1, 0]);
  t.deepEqual(logged, ['alarm STORAGE_TOO_SMALL', 'info STORAGE_TOO_SMALL']);
});
